package dev.ritsem.client.internal;

import akka.actor.ActorSystem;
import akka.stream.stage.AsyncCallback;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMeters;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.EventLoops;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * Runs a core in a graph stage: it sends the core's requests over a transport, and passes responses
 * and timers to the core through an asynchronous callback of the stage.
 *
 * @param <C> type of the core
 */
public final class CorePump<C extends ClientCore> {
  /** Longest wait for the responses to the last requests. */
  private static final long LAST_WAIT_MS = 2_000;

  private static final long SAMPLE_INTERVAL_MS = 1_000;

  /** An event from outside of the stage. */
  public sealed interface Signal {}

  /** A response or a failure; the other one is null. The latency is measured only for metrics. */
  record Arrival(
      OutgoingRequest request,
      @Nullable ApiMessage response,
      @Nullable Throwable failure,
      long latencyNanos)
      implements Signal {}

  /**
   * A timer.
   *
   * @param atMs the time that it was set for. The clock can be behind it; then another timer is set
   */
  record Timer(long atMs) implements Signal {}

  /** A poll that the stage requested. */
  record Wake() implements Signal {}

  /** The time to sample the metrics of a pump, which its stage may have replaced since. */
  record SampleDue(CorePump<?> pump) implements Signal {}

  private static final Wake WAKE = new Wake();

  private final C core;
  private final Transport transport;
  private final Clock clock;
  private final ScheduledExecutorService timers;
  private final AsyncCallback<Signal> signals;
  private long timerAtMs = Long.MAX_VALUE;
  private @Nullable ScheduledFuture<?> scheduled;
  private boolean pollRequested;

  /** Null if metrics are disabled, or the pump is closed. */
  private @Nullable StreamMeters meters;

  private @Nullable ScheduledFuture<?> nextSample;

  CorePump(
      C core,
      Transport transport,
      Clock clock,
      ScheduledExecutorService timers,
      AsyncCallback<Signal> signals) {
    this.core = core;
    this.transport = transport;
    this.clock = clock;
    this.timers = timers;
    this.signals = signals;
  }

  /**
   * Opens the transport of a client. The stage then polls.
   *
   * @param core makes the core from the brokers to connect to first
   */
  public static <C extends ClientCore> CorePump<C> open(
      ClientConfig config,
      ActorSystem system,
      Function<List<BrokerAddress>, C> core,
      AsyncCallback<Signal> signals) {
    EventLoops eventLoops = ClientThreads.of(system);
    Transport transport = config.open(eventLoops);
    CorePump<C> pump =
        new CorePump<>(
            core.apply(transport.bootstrap()),
            transport,
            config.clock(),
            eventLoops.timers(),
            signals);
    pump.meters =
        StreamMeters.open(
            system, config.get(ConnectionKeys.CLIENT_ID), config.get(ConsumerKeys.GROUP_ID));
    pump.addReporter(pump.core::report);
    pump.sample();
    return pump;
  }

  /** Adds metrics that the stage keeps outside of its core. */
  public void addReporter(Consumer<MetricSample> reporter) {
    if (meters != null) {
      meters.addReporter(reporter);
    }
  }

  private void sample() {
    if (meters != null) {
      meters.sample();
      nextSample =
          timers.schedule(
              () -> signals.invoke(new SampleDue(this)), SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void measure(Arrival arrival) {
    if (meters == null) {
      return;
    }
    String api = arrival.request().api().name;
    if (arrival.failure() == null) {
      meters.onResponse(api, arrival.latencyNanos());
    } else {
      meters.onFailure(api);
    }
  }

  private void closeMeters() {
    if (nextSample != null) {
      nextSample.cancel(false);
    }
    if (meters != null) {
      meters.close();
      meters = null;
    }
  }

  public C core() {
    return core;
  }

  /** Passes a signal to the core. The stage then checks the core, and polls. */
  public void accept(Signal signal) {
    switch (signal) {
      case Arrival arrival -> {
        measure(arrival);
        ApiMessage response = arrival.response();
        if (response != null) {
          core.onResponse(arrival.request(), response, clock.nowMs());
        } else if (arrival.failure() != null) {
          core.onFailure(arrival.request(), arrival.failure(), clock.nowMs());
        }
      }
      case Timer timer -> timerAtMs = timer.atMs() == timerAtMs ? Long.MAX_VALUE : timerAtMs;
      case SampleDue due -> due.pump().sample();
      default -> pollRequested = false;
    }
  }

  /**
   * Polls after the events that the stage has already received, so that a burst becomes one
   * request.
   */
  public void requestPoll() {
    if (!pollRequested) {
      pollRequested = true;
      signals.invoke(WAKE);
    }
  }

  /** Sends the requests that are due. */
  public void poll() {
    core.poll(clock.nowMs(), this::send);
    arm();
  }

  /** Sets a timer for the next poll of the core. */
  public void arm() {
    long wake = core.wakeAtMs();
    long now = clock.nowMs();
    // A clock that jumps forward passes the time of a timer that still runs.
    if (wake < timerAtMs || (wake < Long.MAX_VALUE && timerAtMs <= now)) {
      if (timerAtMs > now) {
        cancelTimer();
      }
      timerAtMs = wake;
      long delay = wake <= now ? 0 : wake - now;
      Timer timer = new Timer(wake);
      scheduled = timers.schedule(() -> signals.invoke(timer), delay, TimeUnit.MILLISECONDS);
    }
  }

  void cancelTimer() {
    if (scheduled != null) {
      scheduled.cancel(false);
    }
  }

  /**
   * Closes the transport. The timer would keep an ended stage in memory for minutes.
   *
   * @param last requests whose responses are waited for, such as those that tell a group of the
   *     end, so that it rebalances at once
   */
  public CompletionStage<Void> close(List<OutgoingRequest> last) {
    cancelTimer();
    closeMeters();
    return last.isEmpty()
        ? transport.close()
        : answers(last).thenCompose(done -> transport.close());
  }

  private CompletableFuture<Void> answers(List<OutgoingRequest> requests) {
    // Not a timer of the event loops, which drop their timers when the actor system terminates.
    CompletableFuture<Void> answered =
        new CompletableFuture<Void>().completeOnTimeout(null, LAST_WAIT_MS, TimeUnit.MILLISECONDS);
    try {
      Callbacks.onComplete(
          CompletableFuture.allOf(
              requests.stream()
                  .map(last ->
                      transport.send(last.broker(), last.purpose(), last.api(), last.body()))
                  .map(answer -> answer.toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new)),
          (done, failure) -> answered.complete(null));
    } catch (RejectedExecutionException e) {
      // The threads have ended; the session will.
      answered.complete(null);
    }
    return answered;
  }

  private void send(OutgoingRequest request) {
    boolean timed = meters != null;
    long sentNanos = timed ? clock.nanoTime() : 0;
    CompletionStage<ApiMessage> response =
        transport.send(
            request.broker(),
            request.purpose(),
            request.api(),
            request.body(),
            request.highestVersion());
    Callbacks.onComplete(
        response,
        (message, failure) ->
            arrive(request, message, failure, timed ? clock.nanoTime() - sentNanos : 0));
  }

  private void arrive(
      OutgoingRequest request,
      @Nullable ApiMessage response,
      @Nullable Throwable failure,
      long latencyNanos) {
    Throwable cause = failure == null ? null : CompletionCause.of(failure);
    Arrival arrival = new Arrival(request, response, cause, latencyNanos);
    if (response instanceof FetchResponseData || response instanceof ShareFetchResponseData) {
      // If the stage has ended meanwhile, the buffers are released here. Looked after on the
      // stage's thread: Scala's future as a Java one would take another thread for every response.
      signals
          .invokeWithFeedback(arrival)
          .onComplete(
              delivered -> {
                if (delivered.isFailure()) {
                  WireRecords.releaseAll(response);
                }
                return delivered;
              },
              ExecutionContext.parasitic$.MODULE$);
    } else {
      signals.invoke(arrival);
    }
  }
}
