package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * For requests of which each broker answers a part: a broker that stands still does not hide what
 * the others say. The stages fail with a {@link TimeoutException}. Thread-safe.
 */
public final class TimeLimitedBrokers implements BrokerClient {
  private static final int RESPONSE_MS_MAX = 3_000;

  /** For a broker that already owes a response for longer than that. */
  private static final int SILENT_MS_MAX = 200;

  private final BrokerClient brokers;

  /** Brokers that have not responded in time, nor later. */
  private final Set<BrokerId> silent = ConcurrentHashMap.newKeySet();

  public TimeLimitedBrokers(BrokerClient brokers) {
    this.brokers = brokers;
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    CompletableFuture<ApiMessage> response =
        brokers.send(broker, api, request, highestVersion).toCompletableFuture();
    int limitMs = silent.contains(broker) ? SILENT_MS_MAX : RESPONSE_MS_MAX;
    return response
        .copy()
        .orTimeout(limitMs, TimeUnit.MILLISECONDS)
        .whenComplete((value, failure) -> {
          if (failure instanceof TimeoutException && silent.add(broker)) {
            Callbacks.onComplete(response, (late, gone) -> silent.remove(broker));
          }
        });
  }

  @Override
  public Node node(BrokerId broker) {
    return brokers.node(broker);
  }
}
