package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Dispatches requests to this broker in the JVM, and sends those to others. */
final class NodeBrokerClient implements BrokerClient {
  /** A request without a response fails after one to two of these intervals. */
  private static final long EXPIRY_MS = 4_000;

  private final BrokerId self;
  private final String clientId;
  private final BrokerClient others;
  private final Timers timers;
  private volatile @Nullable LocalBroker local;

  /** One timer serves all: one for each request would wake up the timer's thread each time. */
  private final Set<Open> open = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isTimerSet = new AtomicBoolean();
  private volatile int interval;

  /** A request to this broker without a response, and the interval in which it was sent. */
  private record Open(CompletableFuture<ApiMessage> response, int interval) {}

  NodeBrokerClient(BrokerId self, BrokerClient others, Timers timers) {
    this.self = self;
    this.clientId = "broker-" + self;
    this.others = others;
    this.timers = timers;
  }

  /** Sets where requests to this broker go; until then they fail. */
  void serve(LocalBroker dispatching) {
    local = dispatching;
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    if (!broker.equals(self)) {
      return others.send(broker, api, request, highestVersion);
    }
    LocalBroker serving = local;
    if (serving == null) {
      return CompletableFuture.failedFuture(new DisconnectException("This broker is starting"));
    }
    try {
      return sendHere(serving, api, request, highestVersion);
    } catch (DisconnectException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private CompletionStage<ApiMessage> sendHere(
      LocalBroker serving, ApiKeys api, ApiMessage request, short highestVersion) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    Runnable abandon =
        serving.dispatchOwn(
            api,
            highestVersion,
            clientId,
            request,
            reply -> {
              if (!response.complete(reply)) {
                // It comes too late, and its records may lie in a file that was deleted meanwhile.
                WireRecords.releaseAll(reply);
              }
            });
    Open added = new Open(response, interval);
    open.add(added);
    setTimer();
    return response.whenComplete((done, failure) -> {
      open.remove(added);
      if (failure != null) {
        abandon.run();
      }
    });
  }

  @Override
  public BrokerClient withOwnConnections() {
    BrokerClient own = others.withOwnConnections();
    return (broker, api, request, highestVersion) ->
        (broker.equals(self) ? this : own).send(broker, api, request, highestVersion);
  }

  private void setTimer() {
    if (isTimerSet.compareAndSet(false, true)) {
      try {
        timers.afterMs(EXPIRY_MS, this::expire);
      } catch (RejectedExecutionException stopped) {
        isTimerSet.set(false);
        for (Open one : open) {
          one.response()
              .completeExceptionally(new DisconnectException("This broker has stopped", stopped));
        }
      }
    }
  }

  private void expire() {
    int ended = interval;
    interval = ended + 1;
    for (Open one : open) {
      if (one.interval() < ended) {
        one.response()
            .completeExceptionally(new TimeoutException("This broker did not respond in time"));
      }
    }
    isTimerSet.set(false);
    if (!open.isEmpty()) {
      setTimer();
    }
  }
}
