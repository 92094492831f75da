package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.wire.record.RecordsSlice;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves one connection's requests for the digest of a replica. A request waits while the digest is
 * computed. Used on the connection's thread.
 */
final class DigestReads implements FollowerFetchTarget {
  private final ReplicaHandle partition;

  /** Not callbacks of the digest: those of repeated requests would stay until it is done. */
  private final ProgressWaiters waiters = new ProgressWaiters();

  private @Nullable FollowerFetchRequest request;
  private CompletableFuture<Optional<LogDigest>> digest = new CompletableFuture<>();

  DigestReads(ReplicaHandle partition) {
    this.partition = partition;
  }

  @Override
  public String topic() {
    return partition.id().topic();
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    if (!fetch.equals(request)) {
      linkLost(follower);
      request = fetch;
      digest =
          partition
              .comparer()
              .digest(partition.id(), fetch.leaderEpoch(), Objects.requireNonNull(fetch.digest()));
      Callbacks.onSuccess(digest, waiters::fireNews);
    }
    if (!digest.isDone()) {
      return new FollowerFetchResponse.Records(
          fetch.topicId(), fetch.partition(), fetch.leaderEpoch(), 0, 0, 0, RecordsSlice.EMPTY);
    }
    LogDigest result = digest.getNow(Optional.empty()).orElse(null);
    return result == null
        ? new FollowerFetchResponse.Refused(
            fetch.topicId(),
            fetch.partition(),
            FollowerFetchRequest.NO_EPOCH,
            ErrorCode.REPLICA_NOT_AVAILABLE)
        : new FollowerFetchResponse.Digest(
            fetch.topicId(), fetch.partition(), fetch.leaderEpoch(), result);
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    return waiters.register(digest::isDone, listener);
  }

  @Override
  public @Nullable Waiter awaitLeadership(FollowerFetchRequest fetch, Runnable listener) {
    return null;
  }

  @Override
  public Waiter awaitProgress(long seenHighWatermark, long seenLogStartOffset, Runnable listener) {
    return () -> {};
  }

  @Override
  public void linkLost(FollowerId follower) {
    request = null;
    digest.complete(Optional.empty());
  }
}
