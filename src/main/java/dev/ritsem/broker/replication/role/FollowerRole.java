package dev.ritsem.broker.replication.role;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectories.Owner;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest.Purpose;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.role.FollowerTruncation.Repair;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A follower: fetches from the leader, appends the records, takes over the leader's high watermark
 * and log start offset, and truncates records that the leader does not have. Exists for one leader
 * epoch.
 *
 * <p>A fetch request confirms that the follower has all records before the fetch offset. So the
 * follower sends none while a required flush or a truncation is pending, and has at most one
 * request in flight. If the leader turns that into a stream, the follower confirms records as they
 * become safe. It leaves the stream as soon as it cannot append a response to the end of its log.
 *
 * <p>It never truncates below its high watermark, because it may have the last copy of those
 * records, unless the election was unclean or an operator has accepted the loss. Even then it sets
 * them aside.
 */
public final class FollowerRole implements ReplicaRole {
  private static final Logger logger = LoggerFactory.getLogger(FollowerRole.class);

  /** The pause after a refused request or damaged records. */
  public static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(20), Duration.ofMillis(500));

  /** Memory returns slowly, and each attempt transfers the records again. */
  private static final Backoff MEMORY_BACKOFF =
      Backoff.of(Duration.ofMillis(20), Duration.ofSeconds(5));

  private final Log log;
  private final LeaderEpoch leaderEpoch;
  private final int bytesMax;
  private final Owner owner;
  private final FollowedPartition link;
  private LogConfig config;
  private int failures;

  /** Whether the leader is connected. */
  private boolean connected;

  /** The request in flight; null if there is none. */
  private @Nullable FollowerFetchRequest fetch;

  /** Whether records have arrived for {@link #fetch}, and the leader sends more. */
  private boolean streaming;

  /** The offset of {@link #fetch}, or of its last confirmation. */
  private long confirmedOffset;

  /** Whether the next request is delayed, because the last one brought no usable response. */
  private boolean pausing;

  /** Whether a truncation is not durable yet. Until then only the truncation changes the log. */
  private boolean truncating;

  /** The second step of the truncation; null if it has none. */
  private @Nullable Runnable nextTruncation;

  /**
   * The next fetch offset at least: the leader has deleted all records before it, and this empty
   * log begins where the batch with that offset does.
   */
  private long fetchOffsetMin;

  /** Whether the appended records must be flushed before the next request. */
  private boolean awaitsFlush;

  /** The log start offset that must be journaled before the next request. */
  private long awaitedLogStart;

  /** Whether the last records had a wrong checksum. */
  private boolean refetches;

  /** Whether a restart from the remote storage is delayed, which is logged once. */
  private boolean awaitsVerifiedCopies;

  /** That of the leader's last response; {@code Long.MAX_VALUE} before the first. */
  private long leaderHighWatermark = Long.MAX_VALUE;

  /** That of the first response. Later records cannot be those that a short log has lost. */
  private long leaderEndOffset = Long.MAX_VALUE;

  /** This log's high watermark in the last request. */
  private long reportedHighWatermark;

  private int uncleanEpoch;
  private @Nullable LogReport reported;

  /**
   * @param bytesMax how much the leader may send before it is confirmed (replica.fetch.max.bytes)
   * @param follow subscribes to the partition at the leader; its events must be passed to this
   *     replica later, on the owner's thread
   */
  public FollowerRole(
      Log log,
      LeaderEpoch leaderEpoch,
      LogConfig config,
      int bytesMax,
      Owner owner,
      Function<FollowerRole, FollowedPartition> follow) {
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

  /**
   * Sets what the partition's registration says about losses.
   *
   * @param newUncleanEpoch see {@link PartitionRecovery#uncleanEpoch}
   * @param report this replica's, made since its broker registered; null if there is none
   */
  public void assigned(int newUncleanEpoch, @Nullable LogReport report) {
    uncleanEpoch = newUncleanEpoch;
    reported = report;
    acceptEndIfCaughtUp();
  }

  /**
   * The leader may have less than a short log once had. The controller must know of the loss first.
   */
  private void acceptEndIfCaughtUp() {
    long end = log.view().logEndOffset();
    if (log.integrity().isShort()
        && !truncating
        && end >= leaderHighWatermark
        // The high watermark of a new leader may be from an old checkpoint.
        && end >= Math.min(leaderEndOffset, log.integrity().requiredEnd())
        && reported != null
        && reported.covers(reported.brokerEpoch(), end)) {
      log.integrity().acceptEnd();
    }
  }

  /** The connection to the leader was opened, or was lost with the request in flight. */
  public void connectionChanged(boolean nowConnected) {
    connected = nowConnected;
    endFetch();
    pausing = false;
    fetchNext();
  }

  private void fetchNext() {
    if (awaitsFlush || log.flushDue()) {
      owner.flushSoon();
    }
    if (streaming) {
      confirm();
    } else if (mayFetch()) {
      LogView view = log.view();
      confirmedOffset = Math.max(view.logEndOffset(), fetchOffsetMin);
      reportedHighWatermark = view.highWatermark();
      fetch = request(refetches ? Purpose.REFETCH : Purpose.REPLICATE, view, view.latestEpoch());
      refetches = false;
      link.fetch(fetch);
    }
  }

  private boolean mayFetch() {
    return connected
        && fetch == null
        && !pausing
        && !truncating
        && !awaitsFlush
        && log.integrity().durableLogStartOffset() >= awaitedLogStart;
  }

  private void confirm() {
    LogView view = log.view();
    long safeEnd = awaitsFlush ? log.recoveryPoint() : view.logEndOffset();
    if (safeEnd > confirmedOffset) {
      confirmedOffset = safeEnd;
      link.fetch(request(Purpose.CONFIRM, view, view.epochAt(safeEnd - 1)));
    }
  }

  private FollowerFetchRequest request(Purpose purpose, LogView view, int lastEpoch) {
    return new FollowerFetchRequest(
        log.id().topicId(),
        log.id().partition(),
        leaderEpoch.value(),
        confirmedOffset,
        lastEpoch,
        view.highWatermark(),
        bytesMax,
        log.integrity().durableLogStartOffset(),
        purpose,
        view.purgeMark().from(confirmedOffset),
        /* digest= */ null);
  }

  private void endFetch() {
    fetch = null;
    streaming = false;
  }

  /** Whether the request is still in flight. Responses to any other must be dropped. */
  @SuppressWarnings("ReferenceEquality") // A request that is repeated begins another stream.
  public boolean awaits(FollowerFetchRequest request) {
    return request == fetch;
  }

  /** The leader's response; its records are the caller's to release, after this. */
  public void responded(FollowerFetchResponse response) {
    boolean isInStream = streaming;
    if (response.endsFetch()) {
      endFetch();
    } else if (response.payload().sizeInBytes() > 0) {
      streaming = true;
    }
    if (response instanceof FollowerFetchResponse.Refused) {
      // Mostly the two know different leader epochs for a moment, or the leader is starting.
      pause();
      return;
    }
    if (response.leaderEpoch() != leaderEpoch.value()
        || truncating
        || response instanceof FollowerFetchResponse.StreamEnded
        || (isInStream && !continuesLog(response))) {
      endFetch();
    } else {
      try {
        apply(response);
      } catch (RuntimeException | Error fault) {
        HeapExhaustion.report(fault);
        if (fault instanceof WireException refusal
            && refusal.error() == ErrorCode.CORRUPT_MESSAGE) {
          // Damaged on the way, or on the leader's disk. This log is unchanged.
          logger.error(
              "{}: the leader sent damaged records; fetching them again",
              log.id().topicPartition(),
              fault);
          refetches = true;
          pause();
        } else {
          endFetch();
          owner.fail("the leader's response cannot be applied to the log", fault);
        }
        return;
      }
      owner.viewChanged();
    }
    fetchNext();
  }

  /** The leader has not seen where this log ends, so a gap may be records that are missing. */
  private boolean continuesLog(FollowerFetchResponse response) {
    if (!(response instanceof FollowerFetchResponse.Records records)) {
      return false;
    }
    if (records.isEmpty()) {
      return true;
    }
    ByteBuffer batches = batchesOf(records);
    return RecordBatch.fits(batches, batches.position())
        && RecordBatch.at(batches, batches.position()).baseOffset() == log.view().logEndOffset();
  }

  private static ByteBuffer batchesOf(FollowerFetchResponse.Records response) {
    try {
      return response.records().toByteBuffer();
    } catch (IOException e) {
      throw new UncheckedIOException("the records of a fetch response cannot be read", e);
    }
  }

  private void pause() {
    pause(BACKOFF);
  }

  private void pause(Backoff backoff) {
    endFetch();
    pausing = true;
    owner.wakeAfter(backoff.pauseMs(++failures));
  }

  private void apply(FollowerFetchResponse response) {
    OptionalLong damagedBatch = log.integrity().batchWithEpochAfter(leaderEpoch.value());
    if (damagedBatch.isPresent()) {
      replaceLastBatch(damagedBatch.getAsLong());
    } else if (response instanceof FollowerFetchResponse.Records records && lacksMemory(records)) {
      followOffsets(records.highWatermark(), records.logStartOffset(), records.logEndOffset());
      pause(MEMORY_BACKOFF);
    } else if (response instanceof FollowerFetchResponse.Records records && !hasRoomFor(records)) {
      // The log start offset must still arrive: it frees space.
      followOffsets(records.highWatermark(), records.logStartOffset(), records.logEndOffset());
      pause();
    } else if (response instanceof FollowerFetchResponse.Records records) {
      append(records);
      failures = 0;
    } else if (response instanceof FollowerFetchResponse.StartMoved moved) {
      followOffsets(moved.highWatermark(), moved.logStartOffset(), log.view().logEndOffset());
      awaitedLogStart = log.view().logStartOffset();
    } else if (response instanceof FollowerFetchResponse.Restart restart) {
      beginAfterCopied(restart.start());
    } else if (response instanceof FollowerFetchResponse.Purged purged) {
      continueFrom(purged.mark());
    } else if (response instanceof FollowerFetchResponse.Unverifiable) {
      setUncommittedAside(log.view());
    } else if (!isOutdated((FollowerFetchResponse.Diverging) response)) {
      truncate((FollowerFetchResponse.Diverging) response);
    }
    awaitsFlush = tooManyUnflushed();
  }

  private boolean lacksMemory(FollowerFetchResponse.Records response) {
    return !response.isEmpty() && !owner.hasMemoryFor(response);
  }

  private boolean hasRoomFor(FollowerFetchResponse.Records response) {
    int bytes = response.records().sizeInBytes();
    return bytes == 0 || owner.takesCopies(bytes);
  }

  /** Its true epoch is unknown, so the logs can only be compared without it. */
  private void replaceLastBatch(long baseOffset) {
    logger.error(
        "{}: the batch at offset {} has a leader epoch that the partition never had; setting it aside and replicating it again. Check the disk",
        log.id().topicPartition(),
        baseOffset);
    log.integrity().doubtEnd();
    truncate(() -> log.setAsideFrom(baseOffset));
  }

  private void append(FollowerFetchResponse.Records response) {
    if (!response.isEmpty()) {
      ByteBuffer batches = batchesOf(response);
      if (beginWithWholeBatch(batches, response.logStartOffset())) {
        return;
      }
      requireEpochsUpTo(leaderEpoch, batches);
      markCopies(batches, response.highWatermark());
      log.appendAsFollower(batches);
    }
    followOffsets(response.highWatermark(), response.logStartOffset(), response.logEndOffset());
  }

  /**
   * Marks the records that were committed without this replica, or written by an earlier leader.
   */
  private void markCopies(ByteBuffer batches, long leadersHighWatermark) {
    long from = log.view().logEndOffset();
    // All epochs of a mirror are those of its source.
    boolean isOld =
        !config.isMirror()
            && RecordBatch.fits(batches, batches.position())
            && RecordBatch.at(batches, batches.position()).partitionLeaderEpoch()
                < leaderEpoch.value();
    // A comparison reaches the end of the earlier epochs in any case.
    long to = Math.max(leadersHighWatermark, isOld ? from + 1 : 0);
    if (from < to) {
      log.copyMark().add(new OffsetRange(from, to));
    }
  }

  /**
   * A batch's checksum leaves out its epoch, and one that is too high would hide all later epochs.
   */
  private static void requireEpochsUpTo(LeaderEpoch newest, ByteBuffer batches) {
    for (int at = batches.position(); RecordBatch.fits(batches, at); ) {
      RecordBatch batch = RecordBatch.at(batches, at);
      if (batch.partitionLeaderEpoch() > newest.value()) {
        throw new WireException(
            ErrorCode.CORRUPT_MESSAGE,
            "The batch at offset %s has leader epoch %s"
                .formatted(batch.baseOffset(), batch.partitionLeaderEpoch()));
      }
      at += batch.sizeInBytes();
    }
  }

  private void followOffsets(long highWatermark, long logStartOffset, long logEndOffset) {
    // Records that await their flush must not look lost after a power loss.
    log.advanceHighWatermark(
        tooManyUnflushed() ? Math.min(highWatermark, log.recoveryPoint()) : highWatermark);
    LogView view = log.view();
    if (logStartOffset > view.logStartOffset()) {
      log.deleteRecordsBefore(Math.min(logStartOffset, view.highWatermark()));
    }
    leaderHighWatermark = highWatermark;
    leaderEndOffset = Math.min(leaderEndOffset, logEndOffset);
    log.integrity().setDiverged(null);
    acceptEndIfCaughtUp();
  }

  /**
   * DeleteRecords can move the log start offset into a batch. A follower whose log ends at that
   * offset gets the whole batch. All its records are deleted, here or at the leader, so its log
   * begins again where the batch does, and the batch is fetched once more.
   *
   * @return whether the log begins again
   */
  private boolean beginWithWholeBatch(ByteBuffer batches, long leadersLogStartOffset) {
    long logEndOffset = log.view().logEndOffset();
    if (Math.max(leadersLogStartOffset, log.logStartOffset()) >= logEndOffset
        && RecordBatch.fits(batches, batches.position())) {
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
    if (!log.tiering().prepareRestart(start)) {
      if (!awaitsVerifiedCopies) {
        logger.info(
            "{}: the leader's log continues at offset {}; keeping the local records until their remote copies are verified",
            log.id().topicPartition(),
            start.startOffset());
      }
      awaitsVerifiedCopies = true;
      pause();
      return;
    }
    awaitsVerifiedCopies = false;
    logger.info(
        "{}: the records before offset {} are in remote storage; replicating from" + " that offset",
        log.id().topicPartition(),
        start.startOffset());
    startAt(start.startOffset(), () -> log.truncateFullyAndStartAt(start));
  }

  private void continueFrom(PurgeMark leaders) {
    LogView view = log.view();
    if (view.logEndOffset() < leaders.offset() && view.sizeInBytes() > 0) {
      logger.warn(
          "{}: the log ends at offset {}, and the leader has removed tombstones or transaction markers up to offset {}; moving the log to a directory whose name ends in -stray and replicating it again",
          log.id().topicPartition(),
          view.logEndOffset(),
          leaders.offset() - 1);
    }
    truncate(() -> log.cleaning().continueFrom(leaders));
  }

  /**
   * A request waits at the leader while the high watermark advances. If the leader then deletes its
   * records, it cannot compare those above the high watermark in the request, although it has
   * already confirmed them.
   */
  private boolean isOutdated(FollowerFetchResponse.Diverging response) {
    return response.epoch() == LeaderEpoch.NONE.value()
        && response.endOffset() == log.view().logEndOffset()
        && reportedHighWatermark < log.view().highWatermark();
  }

  private void setUncommittedAside(LogView before) {
    logger.info(
        "{}: compaction on the leader removed the end of epoch {}; setting the records from offset {} aside and replicating them again",
        log.id().topicPartition(),
        before.latestEpoch(),
        before.highWatermark());
    // The high watermark may be old, and a leader of an unclean election may lack these records.
    boolean mayBeLastCopy =
        mayLose(new OffsetRange(before.highWatermark(), before.logEndOffset()), before);
    cut(before.highWatermark(), mayBeLastCopy ? log::setAsideFrom : log::replaceFrom);
  }

  private void truncate(FollowerFetchResponse.Diverging response) {
    LogView before = log.view();
    Repair repair = FollowerTruncation.repair(before, response);
    switch (repair) {
      case Repair.StartAt start -> {
        logger.warn(
            "{}: the log ends at offset {}, and the leader's begins at {}; replacing the whole log",
            log.id().topicPartition(),
            before.logEndOffset(),
            start.offset());
        Runnable restart = () -> log.truncateFullyAndStartAt(start.offset());
        if (before.sizeInBytes() > 0 && before.logEndOffset() == start.offset()) {
          // The log may be in sync, so it must still end there if this is interrupted.
          nextTruncation = restart;
          truncate(() -> log.prepareRestartAt(start.offset()));
        } else {
          startAt(start.offset(), restart);
        }
      }
      case Repair.TruncateTo truncate ->
          truncateTo(truncate.offset(), before, response.endOffset());
    }
  }

  /** A log that ends at the offset may be in sync, so it must look short if this is interrupted. */
  private void startAt(long offset, Runnable restart) {
    LogView before = log.view();
    if (before.sizeInBytes() > 0 && before.logEndOffset() < offset) {
      nextTruncation = restart;
      truncate(() -> log.prepareTruncation(before.logStartOffset()));
    } else {
      truncate(restart);
    }
  }

  /**
   * @param leadersNextEpoch where the leader's first epoch after the common one begins
   */
  private void truncateTo(long offset, LogView before, long leadersNextEpoch) {
    if (offset >= before.highWatermark() || before.highWatermark() == before.logStartOffset()) {
      if (offset < before.logEndOffset()) {
        logger.info(
            "{}: truncating from offset {} to {}, where the log diverges from the leader of epoch {}",
            log.id().topicPartition(),
            before.logEndOffset(),
            offset,
            leaderEpoch);
      }
      cut(offset, log::truncateTo);
      return;
    }
    OffsetRange committed = new OffsetRange(offset, before.highWatermark());
    if (config.compacts() && leadersNextEpoch >= committed.to()) {
      // A leader that has copied a compacted log knows no epoch whose records were all removed.
      logger.info(
          "{}: compaction on the leader removed the epochs of offsets {}; setting these"
              + " records aside and replicating them again",
          log.id().topicPartition(),
          committed);
      LongConsumer removal = mayLose(committed, before) ? log::setAsideFrom : log::replaceFrom;
      truncate(() -> removal.accept(offset));
      return;
    }
    if (mayLose(committed, before)) {
      logger.error(
          "{}: the leader of epoch {} lacks the committed offsets {} after an unclean election; moving them to a directory whose name ends in -stray",
          log.id().topicPartition(),
          leaderEpoch,
          committed);
      // Compaction may have removed earlier records in favor of the lost ones.
      long from = config.compacts() ? Math.min(offset, before.logStartOffset()) : offset;
      truncate(() -> log.setAsideFrom(from));
      return;
    }
    if (log.integrity().requiredEnd() == LogManifest.UNKNOWN_END
        && log.integrity().isAllDamaged(committed)) {
      // The log cannot trust its own history, so the damage may hide that another epoch has begun.
      logger.warn(
          "{}: the log diverges from the leader at the damaged offsets {}; setting them aside and replicating them again",
          log.id().topicPartition(),
          committed);
      truncate(() -> log.setAsideFrom(offset));
      return;
    }
    if (before.isGap(committed) && !log.integrity().needsVerification()) {
      // The batches behind the gap may be misplaced, and hide that earlier ones are lost.
      logger.warn(
          "{}: the log has no batch at the committed offsets {}, where it diverges from the leader; moving it to a directory whose name ends in -stray and replicating it again",
          log.id().topicPartition(),
          committed);
      truncate(() -> log.setAsideFrom(before.logStartOffset()));
      return;
    }
    if (log.integrity().diverged() == null) {
      logger.error(
          "{}: the leader of epoch {} lacks the committed offsets {}. This replica"
              + " keeps them and stays out of sync; to discard them, run 'ritsem elect"
              + " --accept-data-loss'",
          log.id().topicPartition(),
          leaderEpoch,
          committed);
    }
    log.integrity().setDiverged(committed);
    pause();
  }

  /** Removes uncommitted records; flushed ones only after the journal has released them. */
  private void cut(long offset, LongConsumer removal) {
    if (offset < log.recoveryPoint() || log.integrity().isSuspect()) {
      nextTruncation = () -> removal.accept(offset);
      truncate(() -> log.prepareTruncation(offset));
    } else {
      truncate(() -> removal.accept(offset));
    }
  }

  private boolean mayLose(OffsetRange committed, LogView view) {
    return (uncleanEpoch > 0 && view.epochAt(committed.to() - 1) < uncleanEpoch)
        || config.value(TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE)
        || (reported != null && reported.lossAccepted() && reported.diverged() != null);
  }

  private void truncate(Runnable truncation) {
    // The leader may hold the request, whose offset is about to be wrong.
    endFetch();
    truncating = true;
    fetchOffsetMin = 0;
    awaitedLogStart = 0;
    owner.truncate(truncation);
  }

  /** The truncation is durable: the follower can append again, or requests the next step. */
  public void truncated() {
    Runnable next = nextTruncation;
    if (next != null) {
      nextTruncation = null;
      truncate(next);
      return;
    }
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
    log.integrity().setDiverged(null);
  }

  private boolean tooManyUnflushed() {
    long unflushedMax = config.flushMessages();
    return unflushedMax < Long.MAX_VALUE
        && log.view().logEndOffset() - log.recoveryPoint() >= unflushedMax;
  }
}
