package dev.ritsem.broker.replication.dispatch;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.MonitorableThreadFactory;
import com.typesafe.config.Config;
import dev.ritsem.base.concurrent.UnorderedTask;
import dev.ritsem.broker.akkainternal.Mailboxes;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes an event loop available as a dispatcher, so that an actor and the sockets of its loop share
 * one thread: messages from a socket's handler to the actor are processed after the handler,
 * without waking another thread. Measured, the hand-off between threads is the largest single cost
 * of a request (docs/internals/threads.md).
 *
 * <p>Akka creates this from the configuration that {@link ActorDispatchers#config} writes; which
 * executor is meant comes from the system's {@link EventLoopsSetup}.
 */
public final class EventLoopDispatcherConfigurator extends ExecutorServiceConfigurator {
  static final String LOOP_INDEX = "event-loop-index";

  /** The index of the loop that has no partitions. */
  static final int ASIDE = -1;

  private final EventLoopsSetup loops;
  private final ExecutorService loop;

  public EventLoopDispatcherConfigurator(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    this.loops =
        prerequisites
            .settings()
            .setup()
            .get(EventLoopsSetup.class)
            .orElseThrow(() ->
                new IllegalStateException(
                    "the actor system was started without an EventLoopsSetup"));
    this.loop = loops.loop(config.getInt(LOOP_INDEX));
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(
      String id, ThreadFactory threadFactory) {
    UncaughtExceptionHandler onError =
        ((MonitorableThreadFactory) threadFactory).exceptionHandler();
    return () -> new Borrowed(loops, loop, onError);
  }

  /** The turns of one actor are equal. */
  private record MailboxTurn(Borrowed executor, Runnable mailbox) implements UnorderedTask {
    @Override
    public void run() {
      executor.run(mailbox);
    }

    @Override
    public String name() {
      return Mailboxes.actorName(mailbox);
    }
  }

  /**
   * A wrapper that ignores a shutdown. Akka shuts down a dispatcher's executor when its last actor
   * stops and requests another for the next one; the loop must continue.
   */
  private static final class Borrowed extends AbstractExecutorService {
    private final EventLoopsSetup loops;
    private final ExecutorService loop;
    private final UncaughtExceptionHandler onError;
    private final AtomicBoolean returned = new AtomicBoolean();

    Borrowed(EventLoopsSetup loops, ExecutorService loop, UncaughtExceptionHandler onError) {
      this.loops = loops;
      this.loop = loop;
      this.onError = onError;
      loops.use();
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(Mailboxes.isMailbox(task) ? new MailboxTurn(this, task) : () -> run(task));
    }

    /**
     * An error such as OutOfMemoryError ends the actor system, as on Akka's own threads. The loop
     * would log it, and the actor would continue in an unknown state.
     */
    private void run(Runnable task) {
      try {
        task.run();
      } catch (Throwable e) {
        onError.uncaughtException(Thread.currentThread(), e);
      }
    }

    @Override
    public void shutdown() {
      if (returned.compareAndSet(false, true)) {
        loops.giveBack();
      }
    }

    @Override
    public List<Runnable> shutdownNow() {
      shutdown();
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return returned.get();
    }

    @Override
    public boolean isTerminated() {
      return returned.get();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return returned.get();
    }
  }
}
