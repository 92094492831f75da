package dev.ritsem.service.rest.consume;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The brokers of one HTTP consumer, with the requests that they have not answered yet. These
 * outlive the group member that has sent them. Thread-safe.
 */
final class UnansweredRequests implements BrokerClient {
  /** A broker that hangs must not block the consumer for longer. */
  private static final long WAIT_MAX_MS = 5_000;

  private final BrokerClient brokers;
  private final AtomicLong sent = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> open = new ConcurrentHashMap<>();

  UnansweredRequests(BrokerClient brokers) {
    this.brokers = brokers;
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    CompletionStage<ApiMessage> response = brokers.send(broker, api, request, highestVersion);
    long number = sent.getAndIncrement();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    open.put(number, ended);
    Callbacks.onComplete(
        response,
        (message, failure) -> {
          open.remove(number);
          ended.complete(null);
        });
    return response;
  }

  /** Completes when the requests sent so far have ended, or after a few seconds. Never fails. */
  CompletionStage<Void> ended() {
    return CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, WAIT_MAX_MS, TimeUnit.MILLISECONDS);
  }
}
