package dev.ritsem.replication.role;

import dev.ritsem.log.Log;
import dev.ritsem.log.LogView;
import dev.ritsem.log.RemoteStart;
import dev.ritsem.log.config.LogConfig;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.LeaderEpoch;
import dev.ritsem.model.WireException;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.peer.FollowedPartition;
import dev.ritsem.replication.peer.FollowerFetchRequest;
import dev.ritsem.replication.peer.FollowerFetchResponse;
import dev.ritsem.replication.role.FollowerTruncation.Repair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A follower: fetches from the leader, appends the records, takes over the leader's high watermark
 * and log start offset, and truncates records that the leader does not have. Exists for one leader
 * epoch.
 *
 * <p>A fetch request confirms that the follower has all records before the fetch offset. So the
 * follower sends none while a required flush or a truncation is pending, and has at most one
 * request in flight.
 */
public final class FollowerReplica implements ReplicaRole {
  private static final Logger logger = LoggerFactory.getLogger(FollowerReplica.class);

  /** Pause after a refused request or damaged records; doubled each time up to the maximum. */
  private static final long RETRY_DELAY_MIN_MS = 20L;

  private static final long RETRY_DELAY_MAX_MS = 500L;

  private final Log log;
  private final LeaderEpoch leaderEpoch;
  private final int bytesMax;
  private final Owner owner;
  private final FollowedPartition link;
  private LogConfig config;
  private long retryDelayMs = RETRY_DELAY_MIN_MS;

  /** Whether the leader is connected. */
  private boolean connected;

  /** Whether a request is in flight. */
  private boolean fetching;

  /** Whether the next request is delayed, because the last one brought no usable response. */
  private boolean pausing;

  /** Whether a truncation is not durable yet. Until then only the truncation changes the log. */
  private boolean truncating;

  /**
   * The next fetch offset at least: the leader has deleted all records before it, and this empty
   * log begins where the batch with that offset does.
   */
  private long fetchOffsetMin;

  /** Whether the appended records must be flushed before the next request. */
  private boolean awaitsFlush;

  /**
   * @param bytesMax how much to fetch at once (replica.fetch.max.bytes)
   * @param follow subscribes to the partition at the leader; its events must be passed to this
   *     replica later, on the owner's thread
   */
  public FollowerReplica(
      Log log,
      LeaderEpoch leaderEpoch,
      LogConfig config,
      int bytesMax,
      Owner owner,
      Function<FollowerReplica, FollowedPartition> follow) {
    this.log = log;
    this.leaderEpoch = leaderEpoch;
    this.config = config;
    this.bytesMax = Math.max(1, bytesMax);
    this.owner = owner;
    this.awaitsFlush = tooManyUnflushed();
    this.link = follow.apply(this);
  }

  public LeaderEpoch leaderEpoch() {
    return leaderEpoch;
  }

  /** The connection to the leader was opened, or was lost with the request in flight. */
  public void connectionChanged(boolean nowConnected) {
    connected = nowConnected;
    fetching = false;
    pausing = false;
    fetchNext();
  }

  private void fetchNext() {
    if (awaitsFlush || log.flushDue()) {
      owner.flushSoon();
    }
    if (!connected || fetching || pausing || truncating || awaitsFlush) {
      return;
    }
    fetching = true;
    LogView view = log.view();
    link.fetch(
        new FollowerFetchRequest(
            log.id().topicId(),
            log.id().partition(),
            leaderEpoch.value(),
            Math.max(view.logEndOffset(), fetchOffsetMin),
            view.latestEpoch(),
            view.highWatermark(),
            bytesMax));
  }

  /** The leader's response; its records are the caller's to release, after this. */
  public void responded(FollowerFetchResponse response) {
    if (response.endsFetch()) {
      fetching = false;
    }
    if (response instanceof FollowerFetchResponse.Refused) {
      // Mostly the two know different leader epochs for a moment, or the leader is starting.
      pause();
      return;
    }
    if (response.leaderEpoch() == leaderEpoch.value() && !truncating) {
      try {
        apply(response);
      } catch (RuntimeException | Error fault) {
        if (fault instanceof WireException refusal
            && refusal.error() == ErrorCode.CORRUPT_MESSAGE) {
          // Damaged on the way, or on the leader's disk. This log is unchanged.
          logger.error(
              "{}: the leader sent damaged records; fetching them again",
              log.id().topicPartition(),
              fault);
          pause();
        } else {
          owner.fail("the leader's response cannot be applied to the log", fault);
        }
        return;
      }
      owner.viewChanged();
    }
    fetchNext();
  }

  private void pause() {
    pausing = true;
    owner.wakeAfter(retryDelayMs);
    retryDelayMs = Math.min(RETRY_DELAY_MAX_MS, retryDelayMs * 2);
  }

  private void apply(FollowerFetchResponse response) {
    if (response instanceof FollowerFetchResponse.Records records) {
      append(records);
      retryDelayMs = RETRY_DELAY_MIN_MS;
    } else if (response instanceof FollowerFetchResponse.Restart restart) {
      beginAfterCopied(restart.start());
    } else {
      truncate((FollowerFetchResponse.Diverging) response);
    }
    awaitsFlush = tooManyUnflushed();
  }

  private void append(FollowerFetchResponse.Records response) {
    if (response.records().sizeInBytes() > 0) {
      try {
        ByteBuffer batches = response.records().toByteBuffer();
        if (beginWithWholeBatch(batches, response.logStartOffset())) {
          return;
        }
        log.appendAsFollower(batches);
      } catch (IOException e) {
        throw new UncheckedIOException("the records of a fetch response cannot be read", e);
      }
    }
    log.advanceHighWatermark(response.highWatermark());
    LogView view = log.view();
    if (response.logStartOffset() > view.logStartOffset()) {
      log.deleteRecordsBefore(Math.min(response.logStartOffset(), view.highWatermark()));
    }
  }

  /**
   * DeleteRecords can move the leader's log start offset into a batch. A follower whose log ends at
   * that offset gets the whole batch. All its records are deleted at the leader, so its log begins
   * again where the batch does, and the batch is fetched once more.
   *
   * @return whether the log begins again
   */
  private boolean beginWithWholeBatch(ByteBuffer batches, long leadersLogStartOffset) {
    long logEndOffset = log.view().logEndOffset();
    if (leadersLogStartOffset >= logEndOffset && RecordBatch.fits(batches, batches.position())) {
      long baseOffset = RecordBatch.at(batches, batches.position()).baseOffset();
      if (baseOffset < logEndOffset) {
        truncate(() -> log.truncateFullyAndStartAt(baseOffset));
        fetchOffsetMin = leadersLogStartOffset;
        return true;
      }
    }
    return false;
  }

  private void beginAfterCopied(RemoteStart start) {
    start.verify();
    logger.info(
        "{}: the records before offset {} are in the remote storage; replicating from there on",
        log.id().topicPartition(),
        start.startOffset());
    truncate(() -> log.truncateFullyAndStartAt(start));
  }

  private void truncate(FollowerFetchResponse.Diverging response) {
    LogView before = log.view();
    Repair repair = FollowerTruncation.repair(before, response);
    if (repair instanceof Repair.StartAt start) {
      logger.warn(
          "{}: log end offset {} is below the leader's log start offset {}; replacing the whole"
              + " log",
          log.id().topicPartition(),
          before.logEndOffset(),
          start.offset());
      truncate(() -> log.truncateFullyAndStartAt(start.offset()));
    } else if (repair instanceof Repair.TruncateTo truncate) {
      report(before, truncate.offset(), response);
      truncate(() -> log.truncateTo(truncate.offset()));
    }
  }

  private void truncate(Runnable truncation) {
    truncating = true;
    fetchOffsetMin = 0;
    owner.truncate(truncation);
  }

  private void report(LogView before, long offset, FollowerFetchResponse.Diverging response) {
    if (offset < before.highWatermark()) {
      logger.error(
          "{}: COMMITTED RECORDS ARE REMOVED: the leader of epoch {} has epoch {} only up to offset"
              + " {}; truncating from {} to {}, below the high watermark {}. This happens after an"
              + " unclean leader election, or when disks have lost what was written",
          log.id().topicPartition(),
          leaderEpoch,
          response.epoch(),
          response.endOffset(),
          before.logEndOffset(),
          offset,
          before.highWatermark());
    } else if (offset < before.logEndOffset()) {
      logger.info(
          "{}: truncated from offset {} to {}, as the leader of epoch {} has it",
          log.id().topicPartition(),
          before.logEndOffset(),
          offset,
          leaderEpoch);
    }
  }

  /** The truncation is durable: the follower can append again. */
  public void truncated() {
    truncating = false;
    awaitsFlush = tooManyUnflushed();
    owner.viewChanged();
    fetchNext();
  }

  @Override
  public void reconfigure(LogConfig next) {
    config = next;
  }

  @Override
  public void flushed() {
    awaitsFlush = tooManyUnflushed();
    fetchNext();
  }

  @Override
  public void timeReached() {
    pausing = false;
    fetchNext();
  }

  @Override
  public void end(ErrorCode reason, String message) {
    link.cancel();
  }

  private boolean tooManyUnflushed() {
    long unflushedMax = config.flushMessages();
    return unflushedMax < Long.MAX_VALUE
        && log.view().logEndOffset() - log.recoveryPoint() >= unflushedMax;
  }
}
