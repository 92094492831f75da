package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordsSlice;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves another replica's requests for a damaged range, whatever the role of this one: a partition
 * whose logs are all damaged, or that has no leader, is repaired too. The records are verified and
 * read on another thread while the request waits. The requester checks that they belong to its
 * history.
 */
final class RepairReads implements FollowerFetchTarget {
  private static final Logger logger = LoggerFactory.getLogger(RepairReads.class);

  private final ReplicaHandle partition;

  // Used on the connection's thread. A request that replaces another one waits for its read.
  private long offset;
  private @Nullable CompletableFuture<ByteBuffer> read;

  RepairReads(ReplicaHandle partition) {
    this.partition = partition;
  }

  @Override
  public String topic() {
    return partition.id().topic();
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    CompletableFuture<ByteBuffer> begun = read;
    if (begun == null || (begun.isDone() && offset != fetch.fetchOffset())) {
      offset = fetch.fetchOffset();
      read = begin(offset, Math.min(REPAIR_BYTES_MAX, fetch.maxBytes()));
      return records(fetch, RecordsSlice.EMPTY);
    }
    if (!begun.isDone() || maxBytes == 0) {
      return records(fetch, RecordsSlice.EMPTY);
    }
    ByteBuffer batches = begun.getNow(ByteBuffer.allocate(0));
    return batches.hasRemaining()
        ? records(fetch, new MemoryRecordsSlice(batches))
        : new FollowerFetchResponse.Refused(
            fetch.topicId(),
            fetch.partition(),
            FollowerFetchRequest.NO_EPOCH,
            ErrorCode.KAFKA_STORAGE_ERROR);
  }

  private static FollowerFetchResponse records(FollowerFetchRequest fetch, RecordsSlice records) {
    return new FollowerFetchResponse.Records(
        fetch.topicId(), fetch.partition(), 0, 0, 0, 0, records);
  }

  private CompletableFuture<ByteBuffer> begin(long from, int maxBytes) {
    IdleState idle = partition.idle();
    CompletableFuture<Void> opened =
        idle == null || idle.log().isUnwritten()
            ? CompletableFuture.completedFuture(null)
            : idle.whenOpen();
    return opened
        .thenApplyAsync(
            open -> read(from, maxBytes), partition.home().reads(partition.id().topic()))
        .exceptionally(
            failure -> {
              logger.debug(
                  "{}: cannot read offset {} for a repair",
                  partition.id().topicPartition(),
                  from,
                  failure);
              return ByteBuffer.allocate(0);
            });
  }

  private ByteBuffer read(long from, int maxBytes) {
    Log log = partition.log();
    return log == null ? ByteBuffer.allocate(0) : log.integrity().readForRepair(from, maxBytes);
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    CompletableFuture<Void> notified = Objects.requireNonNull(read).thenRun(listener);
    return () -> notified.cancel(false);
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
    read = null;
  }
}
