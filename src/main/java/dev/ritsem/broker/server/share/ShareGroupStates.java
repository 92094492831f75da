package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Portions;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ListShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateFenced;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates and deletes the delivery state of share groups, in steps between the group's coordinator
 * and the share coordinator. If a step fails, the group remembers what was begun, and the request
 * can be repeated. Thread-safe.
 */
public final class ShareGroupStates {
  private static final int BYTES_AT_A_TIME = 256 * 1024;
  private static final int REQUEST_BYTES = 1024;

  /** What is held for a partition until the last one has its result. */
  private static final int RESULT_BYTES = 300;

  private static final long PENDING_BYTES_MAX = OperationLimit.SHARE_INITIALIZATIONS.bytes();

  /** Of one account. Each holds all partitions of its group, however small the request is. */
  private static final int DELETIONS_AT_A_TIME = 2;

  /** As many as one request may name. Beyond these, only accounts that have few may add one. */
  private static final int SHARED_DELETIONS_MAX = 10_000;

  private static final int FEW_DELETIONS = 100;

  /** The bytes of the initializations in progress, by account. */
  private final Limiter<String> pending = new Limiter<>();

  /** Those that run or wait, by account. They outlive their clients' connections. */
  private final Limiter<String> deletions = new Limiter<>();

  private final Limiter<String> runningDeletions = new Limiter<>();

  private final GroupCoordinator groups;
  private final SharePersister persister;
  private final Executor executor;

  /**
   * @param executor begins the deletions that had to wait
   */
  public ShareGroupStates(GroupCoordinator groups, SharePersister persister, Executor executor) {
    this.executor = executor;
    this.groups = groups;
    this.persister = persister;
  }

  /** The results of one request for several partitions. */
  private record Results(Map<SharePartitionKey, ErrorCode> errors) {
    Map<TopicId, Set<Integer>> partitions(boolean succeeded) {
      Map<TopicId, Set<Integer>> partitions = new HashMap<>();
      errors.forEach((key, error) -> {
        if (error == ErrorCode.NONE == succeeded) {
          partitions.computeIfAbsent(key.topicId(), first -> new TreeSet<>()).add(key.partition());
        }
      });
      return partitions;
    }
  }

  /**
   * Creates or resets state, and reports it to the group.
   *
   * @param account pays for the state
   * @param startOffset of each partition
   * @return the error of each partition
   */
  public CompletionStage<Map<SharePartitionKey, ErrorCode>> initialize(
      String groupId,
      ShareStateChange change,
      String account,
      ToLongFunction<SharePartitionKey> startOffset) {
    List<SharePartitionKey> keys = keys(groupId, change.partitions());
    long bytes =
        Math.min(PENDING_BYTES_MAX / 4, keys.size() * (RESULT_BYTES + requestBytes(groupId)));
    boolean isAdmitted =
        pending.tryAcquireWithReserve(account, bytes, PENDING_BYTES_MAX, PENDING_BYTES_MAX / 4);
    return forEach(
            keys,
            key ->
                isAdmitted
                    ? persister.initialize(
                        key, change.stateEpoch(), startOffset.applyAsLong(key), account)
                    : CompletableFuture.completedFuture(ErrorCode.COORDINATOR_NOT_AVAILABLE))
        .thenCompose(results -> reportFencing(groupId, results, account).thenApply(done -> results))
        .whenComplete((results, failure) -> pending.release(account, isAdmitted ? bytes : 0))
        .thenCompose(results -> {
          AwaitedResponse<ErrorCode> noted = new AwaitedResponse<>();
          groups.tell(
              new ShareStateInitialized(
                  groupId, results.partitions(true), results.partitions(false), noted));
          return noted.thenApply(done -> results.errors());
        });
  }

  /**
   * Tells the group the epoch of one partition's state that has fenced it, if there is any. If that
   * fails, the next attempt is fenced too, and asks again.
   */
  private CompletionStage<ErrorCode> reportFencing(
      String groupId, Results results, String account) {
    return results.errors().entrySet().stream()
        .filter(result -> result.getValue() == ErrorCode.FENCED_STATE_EPOCH)
        .findAny()
        .map(fenced ->
            persister
                .summary(fenced.getKey(), account)
                .thenCompose(stored -> {
                  AwaitedResponse<ErrorCode> noted = new AwaitedResponse<>();
                  groups.tell(new ShareStateFenced(groupId, stored.stateEpoch(), noted));
                  return noted;
                })
                .exceptionally(SharePersister::errorOf))
        .orElse(CompletableFuture.completedFuture(ErrorCode.NONE));
  }

  /**
   * Deletes the state of topics of an empty group, when it is the account's turn.
   *
   * @param topics null for all
   * @return the error of each topic that had state
   */
  public CompletionStage<Map<TopicId, ErrorCode>> delete(
      String groupId, @Nullable Set<TopicId> topics, String account) {
    if (!deletions.tryAcquire(account, 1, SHARED_DELETIONS_MAX, Long.MAX_VALUE)
        && !deletions.tryAcquire(account, 1, Long.MAX_VALUE, FEW_DELETIONS)) {
      return CompletableFuture.failedFuture(
          new WireException(
              ErrorCode.COORDINATOR_NOT_AVAILABLE, "Too many deletions are waiting."));
    }
    return runningDeletions
        .acquireWhenFree(account, DELETIONS_AT_A_TIME, executor)
        .thenCompose(acquired -> deleteNow(groupId, topics, account))
        .whenComplete((errors, failure) -> {
          deletions.release(account, 1);
          runningDeletions.release(account, 1);
        });
  }

  private CompletionStage<Map<TopicId, ErrorCode>> deleteNow(
      String groupId, @Nullable Set<TopicId> topics, String account) {
    AwaitedResponse<Map<TopicId, TopicPartitions>> marked = new AwaitedResponse<>();
    groups.tell(new DeleteShareStates(groupId, topics, marked.paidBy(account)));
    return marked.thenCompose(partitions ->
        forEach(keys(groupId, partitions), key -> persister.delete(key, account))
            .thenCompose(results -> deleted(groupId, partitions.keySet(), results)));
  }

  /**
   * Deletes all state of a group that is about to be deleted. A group of another type has none, and
   * does not wait for a turn.
   *
   * @return NONE, or why the group must stay
   */
  public CompletionStage<ErrorCode> deleteAll(String groupId, String account) {
    AwaitedResponse<Map<TopicId, TopicPartitions>> found = new AwaitedResponse<>();
    groups.tell(new ListShareState(groupId, found.paidBy(account)));
    return found
        .thenCompose(state -> delete(groupId, null, account))
        .thenApply(errors ->
            errors.values().stream()
                .filter(error -> error != ErrorCode.NONE)
                .findFirst()
                .orElse(ErrorCode.NONE))
        .exceptionally(fault -> {
          ErrorCode error = SharePersister.errorOf(fault);
          return error == ErrorCode.GROUP_ID_NOT_FOUND ? ErrorCode.NONE : error;
        });
  }

  private CompletionStage<Map<TopicId, ErrorCode>> deleted(
      String groupId, Set<TopicId> topics, Results results) {
    Map<TopicId, ErrorCode> errors = new HashMap<>();
    topics.forEach(topic -> errors.put(topic, ErrorCode.NONE));
    results
        .errors()
        .forEach((key, error) -> {
          if (error != ErrorCode.NONE) {
            errors.put(key.topicId(), error);
          }
        });
    Set<TopicId> gone = new TreeSet<>(errors.keySet());
    gone.removeIf(topic -> errors.get(topic) != ErrorCode.NONE);
    AwaitedResponse<ErrorCode> noted = new AwaitedResponse<>();
    groups.tell(new ShareStateDeleted(groupId, gone, noted));
    return noted.thenApply(done -> errors);
  }

  /** Each request has a copy of the group ID. */
  private static long requestBytes(String groupId) {
    return REQUEST_BYTES + HeapSize.of(groupId);
  }

  private static List<SharePartitionKey> keys(
      String groupId, Map<TopicId, TopicPartitions> topics) {
    List<SharePartitionKey> keys = new ArrayList<>();
    topics.forEach((id, topic) ->
        topic.partitions().forEach(one -> keys.add(new SharePartitionKey(groupId, id, one))));
    return keys;
  }

  private static CompletionStage<Results> forEach(
      List<SharePartitionKey> keys,
      Function<SharePartitionKey, CompletionStage<ErrorCode>> request) {
    Map<SharePartitionKey, ErrorCode> errors = new ConcurrentHashMap<>();
    Function<SharePartitionKey, CompletionStage<?>> noted =
        key ->
            request
                .apply(key)
                .exceptionally(SharePersister::errorOf)
                .thenAccept(error -> errors.put(key, error));
    long each = requestBytes(keys.isEmpty() ? "" : keys.get(0).groupId());
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (List<SharePartitionKey> portion :
        Portions.of(keys, (int) Math.max(1, BYTES_AT_A_TIME / each))) {
      done = done.thenCompose(before -> Portions.all(portion, noted));
    }
    return done.thenApply(all -> new Results(errors));
  }
}
