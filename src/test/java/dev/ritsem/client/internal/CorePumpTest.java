package dev.ritsem.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.stream.stage.AsyncCallback;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future;

/** What wakes a core. */
class CorePumpTest {
  private final ManualClock clock = new ManualClock(1_000);
  private final BlockingQueue<CorePump.Signal> signals = new LinkedBlockingQueue<>();

  /** A core that waits for one time, and counts how often it was polled since. */
  private static final class Waiting implements ClientCore {
    private long wakeAtMs;
    private int woken;

    Waiting(long wakeAtMs) {
      this.wakeAtMs = wakeAtMs;
    }

    @Override
    public void poll(long nowMs, Consumer<OutgoingRequest> out) {
      if (nowMs >= wakeAtMs) {
        woken++;
      }
    }

    @Override
    public long wakeAtMs() {
      return woken > 0 ? Long.MAX_VALUE : wakeAtMs;
    }

    @Override
    public void onResponse(OutgoingRequest request, ApiMessage answer, long nowMs) {
      throw new AssertionError("nothing was asked");
    }

    @Override
    public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
      throw new AssertionError("nothing was asked");
    }
  }

  private final class Callback implements AsyncCallback<CorePump.Signal> {
    @Override
    public void invoke(CorePump.Signal signal) {
      signals.add(signal);
    }

    @Override
    public Future<Done> invokeWithFeedback(CorePump.Signal signal) {
      throw new AssertionError("there are no answers");
    }
  }

  private static final class Nowhere implements Transport {
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      throw new AssertionError("nothing is sent");
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return List.of();
    }

    @Override
    public void listen(Consumer<TransportEvent> listener) {}

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedFuture(null);
    }
  }

  @Test
  void aTimerThatFiresEarlyIsScheduledAgain() throws Exception {
    ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    try {
      Waiting core = new Waiting(clock.nowMs() + 2);
      CorePump<Waiting> pump = new CorePump<>(core, new Nowhere(), clock, timers, new Callback());
      pump.poll();
      for (int early = 0; early < 3; early++) {
        pump.accept(signal());
        pump.poll();
        assertThat(core.woken).isZero();
      }

      clock.advanceMs(2);
      pump.accept(signal());
      pump.poll();

      assertThat(core.woken).isOne();
    } finally {
      timers.shutdownNow();
    }
  }

  @Test
  void aCoreHasOneTimerAtMostAndNoneAfterItsStage() {
    ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
    timers.setRemoveOnCancelPolicy(true);
    try {
      long hourMs = 3_600_000;
      Waiting core = new Waiting(clock.nowMs() + 20 * hourMs);
      CorePump<Waiting> pump = new CorePump<>(core, new Nowhere(), clock, timers, new Callback());
      for (int i = 0; i < 10; i++) {
        pump.arm();
        core.wakeAtMs -= hourMs;
      }
      assertThat(timers.getQueue()).hasSize(1);

      pump.cancelTimer();
      assertThat(timers.getQueue()).isEmpty();
    } finally {
      timers.shutdownNow();
    }
  }

  private CorePump.Signal signal() throws InterruptedException {
    CorePump.@Nullable Signal next = signals.poll(60, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("nobody wakes the core");
    }
    return next;
  }
}
