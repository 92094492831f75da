package dev.ritsem.broker.server.forwarding;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.ResponseMemory;
import dev.ritsem.wire.routing.BrokerClient;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The turns in which a node works on the responses that it has requested for its users. Responses
 * arrive on event loops, and a user can make them slow to decode and to process. Thread-safe.
 *
 * @param memory is charged with the responses that wait for their turn
 */
public record UserResponses(UserThreads threads, SharedBudget<String> memory) {
  /** A caller keeps a response, and about as much in what it derives from it. */
  private static final int COPIES = 2;

  /** Records and schemas pass through in steps, each of which is charged while it lasts. */
  private static final Set<ApiKeys> IN_STEPS =
      EnumSet.of(ApiKeys.FETCH, ApiKeys.PRODUCE, ApiKeys.ENVELOPE);

  /** The APIs that change nothing, besides those that list or describe. */
  private static final Set<ApiKeys> LOOKUPS =
      EnumSet.of(ApiKeys.METADATA, ApiKeys.FIND_COORDINATOR, ApiKeys.OFFSET_FETCH);

  /** Runs other work in the turns of an account. */
  public Executor turnsOf(String account) {
    return threads.of(account);
  }

  /** The same brokers, for envelopes only. Their stages complete or fail in the account's turn. */
  public BrokerClient inTurnsOf(String account, BrokerClient brokers) {
    return (broker, api, request, version) -> {
      CompletableFuture<ApiMessage> result = new CompletableFuture<>();
      Callbacks.onComplete(
          brokers.send(broker, api, request, version),
          (response, failure) -> {
            if (response instanceof EnvelopeResponseData envelope) {
              completeInTurn(account, envelope, result);
            } else {
              Throwable cause =
                  failure == null ? new IllegalStateException(api + " is no envelope") : failure;
              turnsOf(account).execute(() -> result.completeExceptionally(cause));
            }
          });
      return result;
    };
  }

  /**
   * The brokers with the permissions of a user. Their responses are decoded in its turn, and
   * charged to {@link RequestAccess#responses}.
   */
  public BrokerClient brokersOf(
      BrokerClient connections, BrokerId self, RequestAccess user, String clientId) {
    return charging(
        user.responses(),
        new UserBrokers(inTurnsOf(user.account(), connections), self, user, clientId));
  }

  /** The same brokers, whose decoded responses are charged, or fail if the memory refuses them. */
  public static BrokerClient charging(ResponseMemory kept, BrokerClient brokers) {
    return (broker, api, request, version) ->
        brokers
            .send(broker, api, request, version)
            .thenApply(response -> {
              if (!IN_STEPS.contains(api)) {
                kept.keep(COPIES * HeapSize.ofMessage(response), !onlyReads(api));
              }
              return response;
            });
  }

  private static boolean onlyReads(ApiKeys api) {
    return LOOKUPS.contains(api)
        || api.name().startsWith("LIST_")
        || api.name().contains("DESCRIBE");
  }

  private void completeInTurn(
      String account, EnvelopeResponseData response, CompletableFuture<ApiMessage> result) {
    ByteBuffer data = response.responseData();
    AtomicReference<@Nullable ApiMessage> waiting = new AtomicReference<>(response);
    SharedBudget<String>.Claim claim =
        memory.claim(account, data == null ? 0 : data.capacity(), () -> waiting.set(null));
    turnsOf(account)
        .execute(() -> {
          claim.release();
          ApiMessage kept = waiting.getAndSet(null);
          if (kept == null) {
            result.completeExceptionally(
                new DisconnectException("The node had no memory for the response"));
          } else {
            result.complete(kept);
          }
        });
  }
}
