package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.copy.SourceBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.broker.metadata.link.MirrorStop;
import dev.ritsem.broker.metadata.link.MirrorStop.Reason;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.wire.calls.LinksReport.Progress;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a mirror partition does next. Its position is the end of its log, so a new
 * leader needs nothing else. Has no threads and no clock; all times are in ms since the epoch.
 */
final class MirrorPartitionCore {
  /** For so long one leader of the source must deny our records. A deposed one does not last. */
  static final long DIVERGENCE_MS = 10_000;

  static final long UNKNOWN = -1;

  private static final int FETCH_BYTES_MAX = 4 << 20;
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(2));

  private final TopicIdPartition id;
  private Mirror mirror;

  /** The source's leader; null if it must be looked up. */
  private @Nullable BrokerId leader;

  private int leaderEpoch;
  private long sourceStart;
  private long sourceEnd = UNKNOWN;

  /** The source has refused the position, and its log start offset tells why. */
  private boolean needsStart;

  /** The source has accepted a position of this log. */
  private boolean isAccepted;

  private long deniedSinceMs = UNKNOWN;
  private int deniedInEpoch;
  private @Nullable MirrorStop stop;

  /** The next read waits for this high watermark, so that the followers stay in sync. */
  private long awaitedOffset;

  private int failures;
  private long pausedUntilMs;
  private String problem = "";
  private long missedRecords;

  /** The source's end at some time; once it is committed, the mirror is as current as that. */
  private long sampleEnd = UNKNOWN;

  private long sampleMs;
  private long currentAtMs = UNKNOWN;

  /** The leader's log when a request is made. */
  record Position(int leaderEpoch, LogView log, LogConfig config) {
    long offset() {
      return log.logEndOffset();
    }
  }

  MirrorPartitionCore(TopicIdPartition id, Mirror mirror) {
    this.id = id;
    this.mirror = mirror;
  }

  TopicIdPartition id() {
    return id;
  }

  Mirror mirror() {
    return mirror;
  }

  void mirrorIs(Mirror newest) {
    mirror = newest;
  }

  @Nullable BrokerId leader() {
    return leader;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  boolean needsStart() {
    return needsStart;
  }

  /** Why it must stop, until the metadata say so too. */
  @Nullable MirrorStop stop() {
    return stop;
  }

  boolean isReady(long nowMs) {
    // The clock may have been set back.
    return stop == null
        && (nowMs >= pausedUntilMs || pausedUntilMs - nowMs > BACKOFF.pauseMs(failures));
  }

  boolean awaitsFollowers(Position at) {
    return at.log().highWatermark() < Math.min(awaitedOffset, at.offset());
  }

  void ledBy(BrokerId broker, int epoch) {
    leader = broker;
    leaderEpoch = epoch;
  }

  /** A request or an append has failed. The leader is looked up again after a pause. */
  void failed(String why, long nowMs) {
    problem = why;
    leader = null;
    needsStart = false;
    pausedUntilMs = nowMs + BACKOFF.pauseMs(++failures);
  }

  /** With the epoch of the last batch, the source checks that it has the same records (KIP-595). */
  FetchPartition request(Position at) {
    boolean continues = at.offset() > sourceStart && at.offset() > at.log().logStartOffset();
    return new FetchPartition()
        .setPartition(id.partition())
        .setCurrentLeaderEpoch(leaderEpoch)
        .setFetchOffset(Math.max(at.offset(), sourceStart))
        .setLastFetchedEpoch(continues ? at.log().latestEpoch() : -1)
        .setPartitionMaxBytes(FETCH_BYTES_MAX);
  }

  void outOfRange() {
    needsStart = true;
  }

  /** The source's log start offset, after it has refused the position. */
  void startsAt(long offset, Position at, long nowMs) {
    needsStart = false;
    if (offset - at.offset() > MirrorAppend.GAP_MAX) {
      stop(Reason.BAD_OFFSETS, at);
    } else if (offset > at.offset() && mayHaveOwnRecords(at)) {
      stop(Reason.UNCONFIRMED, at);
    } else if (offset > at.offset() && deniedSinceMs == UNKNOWN) {
      sourceStart = offset;
    } else if (sourceStart > at.offset()) {
      // Another leader starts earlier.
      sourceStart = 0;
    } else {
      denied(at, nowMs);
    }
  }

  private boolean mayHaveOwnRecords(Position at) {
    return mirror.isUnconfirmed() && !isAccepted && at.offset() > at.log().logStartOffset();
  }

  /** The source's leader lacks records that the mirror has. */
  void denied(Position at, long nowMs) {
    if (deniedSinceMs == UNKNOWN || deniedInEpoch != leaderEpoch) {
      deniedSinceMs = nowMs;
      deniedInEpoch = leaderEpoch;
    }
    if (nowMs - deniedSinceMs >= DIVERGENCE_MS) {
      stop(Reason.DIVERGED, at);
    } else {
      failed(
          "the source's leader lacks records before offset %s; checking again"
              .formatted(at.offset()),
          nowMs);
    }
  }

  private void stop(Reason reason, Position at) {
    stop = new MirrorStop(id.partition(), reason, at.offset());
    problem = stop.describe();
  }

  /**
   * The source has accepted the position. Returns what to append; null if there is nothing.
   *
   * @param askedMs when the request was sent
   */
  @Nullable MirrorAppend fetched(
      Position at,
      ByteBuffer bytes,
      long logStartOffset,
      long highWatermark,
      long askedMs,
      long nowMs) {
    isAccepted = true;
    deniedSinceMs = UNKNOWN;
    sourceStart = Math.max(logStartOffset, 0);
    sourceEnd = highWatermark;
    sample(at.log(), askedMs);
    SourceBatches batches = SourceBatches.of(bytes, at.offset(), at.leaderEpoch());
    if (batches.stop() != null) {
      stop(batches.stop(), at);
    } else if (batches.isCompacted() && mayHaveMissedDeletions(at, nowMs)) {
      stop(Reason.COMPACTED, at);
    } else if (batches.isTooNew()) {
      failed("waiting for a higher leader epoch than the source's", nowMs);
    } else {
      return toAppend(at, batches.usable());
    }
    return null;
  }

  private @Nullable MirrorAppend toAppend(Position at, ByteBuffer batches) {
    // The source may start within a batch that was not in this response.
    long startOffset =
        batches.hasRemaining() || sourceEnd <= sourceStart
            ? sourceStart
            : Math.min(sourceStart, at.offset());
    if (batches.hasRemaining()
        || startOffset > at.offset()
        || Math.min(startOffset, at.log().highWatermark()) > at.log().logStartOffset()) {
      return new MirrorAppend(at.leaderEpoch(), at.offset(), startOffset, batches);
    }
    succeeded();
    return null;
  }

  /**
   * The source keeps a tombstone for delete.retention.ms after it has removed the value that the
   * mirror has.
   */
  private boolean mayHaveMissedDeletions(Position at, long nowMs) {
    return at.config().compacts()
        && at.offset() > Math.max(sourceStart, at.log().logStartOffset())
        && nowMs - Math.max(currentAtMs, mirror.caughtUpAtMs()) >= at.config().deleteRetentionMs();
  }

  /** Returns how many offsets the source had deleted before they were copied. */
  long appended(MirrorAppend read, long endOffset) {
    awaitedOffset = read.fromOffset();
    long missed =
        read.fromOffset() == 0
            ? 0
            : Math.max(0, Math.min(read.sourceStartOffset(), endOffset) - read.fromOffset());
    missedRecords += missed;
    succeeded();
    return missed;
  }

  private void succeeded() {
    failures = 0;
    problem = "";
  }

  private void sample(LogView log, long askedMs) {
    followCommits(log);
    if (sampleEnd == UNKNOWN) {
      sampleEnd = sourceEnd;
      sampleMs = askedMs;
      followCommits(log);
    }
  }

  private void followCommits(LogView log) {
    if (sampleEnd != UNKNOWN && log.highWatermark() >= sampleEnd) {
      currentAtMs = sampleMs;
      sampleEnd = UNKNOWN;
    }
  }

  Progress progress(LogView log, long nowMs) {
    followCommits(log);
    return new Progress(
        id.topic(),
        id.partition(),
        log.highWatermark(),
        sourceEnd == UNKNOWN
            ? UNKNOWN
            : Math.max(0, sourceEnd - Math.max(log.highWatermark(), sourceStart)),
        currentAtMs == UNKNOWN ? UNKNOWN : Math.max(0, nowMs - currentAtMs),
        missedRecords,
        stop != null,
        problem);
  }
}
