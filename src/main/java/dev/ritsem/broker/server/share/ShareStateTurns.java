package dev.ritsem.broker.server.share;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.Limiter;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queues of each account's loads and repeated writes of share state, of which one small request
 * can cause thousands. A turn ends when its call succeeds, or else after a fixed time. So calls
 * that fail have a limited rate, and a coordinator that does not respond cannot block the calls to
 * other coordinators. Thread-safe; does not block.
 */
final class ShareStateTurns {
  /** Of one account. */
  private static final int TURNS_AT_A_TIME = 50;

  private static final long TURN_MS_MAX = 100;

  /** Each share partition has at most one turn that waits, and is charged for it. */
  private final Limiter<String> loads = new Limiter<>();

  /** These do not wait behind loads, because acknowledgments wait for them. */
  private final Limiter<String> writes = new Limiter<>();

  private final ShareTimer timer;

  ShareStateTurns(ShareTimer timer) {
    this.timer = timer;
  }

  /**
   * Creates a turn, which still has to be queued.
   *
   * @param call must not block; receives what it runs after a success
   */
  Turn ofLoad(String account, Consumer<Runnable> call) {
    return new Turn(loads, account, call);
  }

  /** The same for a repeated write. */
  Turn ofWrite(String account, Consumer<Runnable> call) {
    return new Turn(writes, account, call);
  }

  /** One call. Cancelling it has no effect once it has begun. */
  final class Turn implements Waiter {
    private final Limiter<String> running;
    private final String account;
    private final Runnable admit = this::begin;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /** Null once it has begun or is cancelled, because it refers to a share partition. */
    private volatile @Nullable Consumer<Runnable> call;

    private volatile Waiter pause = () -> {};

    private Turn(Limiter<String> running, String account, Consumer<Runnable> call) {
      this.running = running;
      this.account = account;
      this.call = call;
    }

    void queueAfter(long pauseMs) {
      if (pauseMs == 0) {
        queue();
      } else {
        pause = timer.runIn(pauseMs, this::queue);
      }
    }

    private void queue() {
      if (call != null) {
        running.runWhenFree(account, TURNS_AT_A_TIME, admit);
      }
    }

    private void begin() {
      Waiter limit = timer.runIn(TURN_MS_MAX, this::end);
      Consumer<Runnable> wanted = call;
      call = null;
      if (wanted != null) {
        wanted.accept(() -> {
          limit.cancel();
          end();
        });
      }
    }

    private void end() {
      if (hasEnded.compareAndSet(false, true)) {
        running.release(account, 1);
      }
    }

    @Override
    public void cancel() {
      call = null;
      pause.cancel();
      var _ = running.withdraw(account, TURNS_AT_A_TIME, admit);
    }
  }
}
