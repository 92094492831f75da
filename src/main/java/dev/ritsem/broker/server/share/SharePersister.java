package dev.ritsem.broker.server.share;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The client of the share coordinator, like Kafka's DefaultStatePersister. Each request goes to the
 * broker that coordinates the share partition. It fails with a {@link WireException} of the
 * coordinator's error, or with another exception if no response arrives; retrying is up to the
 * caller. Thread-safe; does not block.
 */
public final class SharePersister {
  /** Of the group IDs in an account's unanswered requests. Each is copied several times. */
  public static final long PENDING_CHARACTERS_MAX = 2 << 20;

  /** A connection takes 1,000 calls. Beyond these, it is left to accounts that have few. */
  private static final int SHARED_CALLS_MAX = 750;

  private static final int FEW_CALLS = 50;

  private final Limiter<String> pendingCharacters = new Limiter<>();
  private final Map<CallRoute, Limiter<String>> pendingCalls = new ConcurrentHashMap<>();
  private final CoordinatorLocator coordinators;
  private final BrokerClient brokers;

  /** Each has a connection of its own. */
  private record CallRoute(BrokerId coordinator, ApiKeys api) {}

  public SharePersister(CoordinatorLocator coordinators, BrokerClient brokers) {
    this.coordinators = coordinators;
    this.brokers = brokers;
  }

  private <T extends ApiMessage, R> CompletionStage<R> ask(
      SharePartitionKey key,
      ApiKeys api,
      ApiMessage request,
      Class<T> type,
      Function<T, R> result) {
    return coordinators
        .locate(key.text())
        .thenCompose(coordinator -> brokers.send(coordinator.id(), api, request))
        .thenApply(response -> result.apply(type.cast(response)));
  }

  /** The same for an account, which may have thousands of share partitions, and tries again. */
  private <T extends ApiMessage, R> CompletionStage<R> askFor(
      String account,
      SharePartitionKey key,
      ApiKeys api,
      ApiMessage request,
      Class<T> type,
      Function<T, R> result) {
    PayerTag.add(request, account);
    int characters = key.groupId().length();
    if (!pendingCharacters.tryAcquire(
        account, characters, Long.MAX_VALUE, PENDING_CHARACTERS_MAX)) {
      return CompletableFuture.failedFuture(new WireException(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }
    return coordinators
        .locate(key.text())
        .thenCompose(coordinator -> sendFor(account, new CallRoute(coordinator.id(), api), request))
        .thenApply(response -> result.apply(type.cast(response)))
        .whenComplete((response, failure) -> pendingCharacters.release(account, characters));
  }

  private CompletionStage<ApiMessage> sendFor(String account, CallRoute route, ApiMessage request) {
    Limiter<String> calls = pendingCalls.computeIfAbsent(route, first -> new Limiter<>());
    if (!calls.tryAcquire(account, 1, SHARED_CALLS_MAX, Long.MAX_VALUE)
        && !calls.tryAcquire(account, 1, Long.MAX_VALUE, FEW_CALLS)) {
      return CompletableFuture.failedFuture(new WireException(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }
    // As a stage, so that the call is also released if sending throws.
    return CompletableFuture.completedFuture(request)
        .thenCompose(call -> brokers.send(route.coordinator(), route.api(), call))
        .whenComplete((response, failure) -> calls.release(account, 1));
  }

  /** The error of a failed request, for which the coordinator counts as not available. */
  static ErrorCode errorOf(Throwable fault) {
    return CompletionCause.of(fault) instanceof WireException refused
        ? refused.error()
        : ErrorCode.COORDINATOR_NOT_AVAILABLE;
  }

  /** Whether a request with this error may succeed soon. */
  static boolean isTemporary(ErrorCode error) {
    return switch (error) {
      case COORDINATOR_NOT_AVAILABLE,
          COORDINATOR_LOAD_IN_PROGRESS,
          NOT_COORDINATOR,
          REQUEST_TIMED_OUT,
          NETWORK_EXCEPTION,
          REPLICA_NOT_AVAILABLE ->
          true;
      default -> false;
    };
  }

  private static void check(short error, @Nullable String message) {
    ErrorCode code = ErrorCode.of(error);
    if (code != ErrorCode.NONE) {
      throw new WireException(code, message == null ? code.name() : message);
    }
  }

  /** Creates or resets the state, at the expense of an account. */
  public CompletionStage<ErrorCode> initialize(
      SharePartitionKey key, int stateEpoch, long startOffset, String account) {
    InitializeShareGroupStateRequestData request =
        new InitializeShareGroupStateRequestData()
            .setGroupId(key.groupId())
            .setTopics(
                List.of(
                    new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(WireIds.uuid(key.topicId()))
                        .setPartitions(
                            List.of(
                                new InitializeShareGroupStateRequestData.PartitionData()
                                    .setPartition(key.partition())
                                    .setStateEpoch(stateEpoch)
                                    .setStartOffset(startOffset)))));
    return askFor(
        account,
        key,
        ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
        request,
        InitializeShareGroupStateResponseData.class,
        response -> {
          var result = response.results().get(0).partitions().get(0);
          check(result.errorCode(), result.errorMessage());
          return ErrorCode.NONE;
        });
  }

  /** Reads the state as a leader, which fences earlier leaders. */
  CompletionStage<ShareState> read(SharePartitionKey key, int leaderEpoch, String account) {
    ReadShareGroupStateRequestData request =
        new ReadShareGroupStateRequestData()
            .setGroupId(key.groupId())
            .setTopics(
                List.of(
                    new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(WireIds.uuid(key.topicId()))
                        .setPartitions(
                            List.of(
                                new ReadShareGroupStateRequestData.PartitionData()
                                    .setPartition(key.partition())
                                    .setLeaderEpoch(leaderEpoch)))));
    return askFor(
        account,
        key,
        ApiKeys.READ_SHARE_GROUP_STATE,
        request,
        ReadShareGroupStateResponseData.class,
        response -> {
          var result = response.results().get(0).partitions().get(0);
          check(result.errorCode(), result.errorMessage());
          return new ShareState(
              result.stateEpoch(),
              leaderEpoch,
              result.startOffset(),
              ShareState.NO_COUNT,
              result.stateBatches().stream()
                  .map(batch ->
                      new StateBatch(
                          batch.firstOffset(),
                          batch.lastOffset(),
                          DeliveryState.of(batch.deliveryState()),
                          batch.deliveryCount()))
                  .toList());
        });
  }

  /** Writes a change of the state as a leader. */
  CompletionStage<ErrorCode> write(
      SharePartitionKey key,
      int stateEpoch,
      int leaderEpoch,
      SharePartitionCore.Write change,
      String account) {
    WriteShareGroupStateRequestData request =
        new WriteShareGroupStateRequestData()
            .setGroupId(key.groupId())
            .setTopics(
                List.of(
                    new WriteShareGroupStateRequestData.WriteStateData()
                        .setTopicId(WireIds.uuid(key.topicId()))
                        .setPartitions(
                            List.of(
                                new WriteShareGroupStateRequestData.PartitionData()
                                    .setPartition(key.partition())
                                    .setStateEpoch(stateEpoch)
                                    .setLeaderEpoch(leaderEpoch)
                                    .setStartOffset(change.startOffset())
                                    .setDeliveryCompleteCount(change.deliveryCompleteCount())
                                    .setStateBatches(
                                        change.batches().stream()
                                            .map(SharePersister::batch)
                                            .toList())))));
    return askFor(
        account,
        key,
        ApiKeys.WRITE_SHARE_GROUP_STATE,
        request,
        WriteShareGroupStateResponseData.class,
        response -> {
          var result = response.results().get(0).partitions().get(0);
          check(result.errorCode(), result.errorMessage());
          return ErrorCode.NONE;
        });
  }

  private static WriteShareGroupStateRequestData.StateBatch batch(StateBatch batch) {
    return new WriteShareGroupStateRequestData.StateBatch()
        .setFirstOffset(batch.firstOffset())
        .setLastOffset(batch.lastOffset())
        .setDeliveryState(batch.state().number())
        .setDeliveryCount(batch.deliveryCount());
  }

  /** Deletes the state. */
  public CompletionStage<ErrorCode> delete(SharePartitionKey key, String account) {
    DeleteShareGroupStateRequestData request =
        new DeleteShareGroupStateRequestData()
            .setGroupId(key.groupId())
            .setTopics(
                List.of(
                    new DeleteShareGroupStateRequestData.DeleteStateData()
                        .setTopicId(WireIds.uuid(key.topicId()))
                        .setPartitions(
                            List.of(
                                new DeleteShareGroupStateRequestData.PartitionData()
                                    .setPartition(key.partition())))));
    return askFor(
        account,
        key,
        ApiKeys.DELETE_SHARE_GROUP_STATE,
        request,
        DeleteShareGroupStateResponseData.class,
        response -> {
          var result = response.results().get(0).partitions().get(0);
          check(result.errorCode(), result.errorMessage());
          return ErrorCode.NONE;
        });
  }

  /** Reads the state without its batches, for administrators. The caller limits their number. */
  public CompletionStage<ShareState> summary(SharePartitionKey key, String account) {
    ReadShareGroupStateSummaryRequestData request =
        new ReadShareGroupStateSummaryRequestData()
            .setGroupId(key.groupId())
            .setTopics(
                List.of(
                    new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                        .setTopicId(WireIds.uuid(key.topicId()))
                        .setPartitions(
                            List.of(
                                new ReadShareGroupStateSummaryRequestData.PartitionData()
                                    .setPartition(key.partition())
                                    .setLeaderEpoch(-1)))));
    PayerTag.add(request, account);
    return ask(
        key,
        ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
        request,
        ReadShareGroupStateSummaryResponseData.class,
        response -> {
          var result = response.results().get(0).partitions().get(0);
          check(result.errorCode(), result.errorMessage());
          return new ShareState(
              result.stateEpoch(),
              result.leaderEpoch(),
              result.startOffset(),
              result.deliveryCompleteCount(),
              List.of());
        });
  }
}
