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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves another replica's requests for a damaged range, whatever the role of this one: a partition
 * whose logs are all damaged, or that has no leader, is repaired too. The records are verified and
 * read on another thread while the request waits. The requester checks that they belong to its
 * history.
 *
 * <p>A first batch that is larger than {@link #REPAIR_BYTES_MAX} is only measured at first, and
 * copied once the connection is charged for it.
 */
final class RepairReads implements FollowerFetchTarget {
  private static final Logger logger = LoggerFactory.getLogger(RepairReads.class);

  private final ReplicaHandle partition;

  private final PeerReads reads;
  private final ProgressWaiters waiters = new ProgressWaiters();

  // Used on the connection's thread.
  private @Nullable Read read;
  private int allowedBytes = REPAIR_BYTES_MAX;

  private final class Read implements Runnable {
    private final long offset;
    private final int maxBytes;
    private final int copiedBytesMax = allowedBytes;

    /** The size of a first batch that was too large to copy, or 0. Set before {@link #batches}. */
    private volatile int neededBytes;

    /** Null until the read has ended. */
    private volatile @Nullable ByteBuffer batches;

    Read(FollowerFetchRequest fetch) {
      this.offset = fetch.fetchOffset();
      this.maxBytes = Math.min(REPAIR_BYTES_MAX, fetch.maxBytes());
    }

    @Override
    public void run() {
      ByteBuffer found = ByteBuffer.allocate(0);
      try {
        Log log = partition.log();
        if (log != null) {
          found = log.integrity().readForRepair(offset, maxBytes, this::mayCopy);
        }
      } catch (RuntimeException e) {
        logger.debug(
            "{}: cannot read offset {} for a repair", partition.id().topicPartition(), offset, e);
      } finally {
        batches = found;
        waiters.fireNews();
      }
    }

    private boolean mayCopy(int bytes) {
      if (bytes > copiedBytesMax) {
        neededBytes = bytes;
      }
      return neededBytes == 0;
    }
  }

  RepairReads(ReplicaHandle partition, PeerReads reads) {
    this.partition = partition;
    this.reads = reads;
  }

  @Override
  public String topic() {
    return partition.id().topic();
  }

  @Override
  public FollowerFetchResponse answer(
      FollowerId follower, FollowerFetchRequest fetch, int maxBytes) {
    Read begun = read;
    if (begun == null || begun.offset != fetch.fetchOffset()) {
      return begin(follower, fetch);
    }
    ByteBuffer batches = begun.batches;
    if (batches == null || maxBytes == 0) {
      return records(fetch, RecordsSlice.EMPTY);
    }
    if (begun.neededBytes > 0) {
      allowedBytes = begun.neededBytes;
      return begin(follower, fetch);
    }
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

  private FollowerFetchResponse begin(FollowerId follower, FollowerFetchRequest fetch) {
    linkLost(follower);
    read = new Read(fetch);
    reads.add(read);
    return records(fetch, RecordsSlice.EMPTY);
  }

  @Override
  public int extraBytes() {
    return allowedBytes - REPAIR_BYTES_MAX;
  }

  @Override
  public Waiter awaitAppend(FollowerFetchRequest fetch, Runnable listener) {
    Read awaited = read;
    return waiters.register(() -> awaited != null && awaited.batches != null, listener);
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
    if (read != null) {
      reads.withdraw(read);
      read = null;
    }
  }
}
