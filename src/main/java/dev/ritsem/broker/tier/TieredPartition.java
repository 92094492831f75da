package dev.ritsem.broker.tier;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.IndexCrcs;
import dev.ritsem.broker.log.LogTiering;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.log.read.RemoteLogState.Delay;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.tier.metadata.SegmentHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a tiered topic, in one tiered epoch: what its leader copies, expires and deletes.
 * Each method blocks, and runs on one thread at a time.
 */
final class TieredPartition {
  /** A replica that ends before it has journaled the new log start offset does not respond. */
  private static final Duration DELETE_RECORDS_LIMIT = Duration.ofSeconds(60);

  /** After this time an upload that the metadata has confirmed but does not list is repeated. */
  private static final long UNLISTED_MS_MAX = TimeUnit.HOURS.toMillis(1);

  private final Partition partition;
  private final TopicIdPartition name;
  private final TieredLog log;
  private final RemoteLogMetadataManager metadata;
  private final SegmentTransfer transfer;
  private final BlockingWaits waits;

  /** What the metadata knew last. */
  private volatile RemoteLogState inStorage = RemoteLogState.NONE;

  private volatile int readAgainInEpoch = -1;

  /** The copies that were unfinished and overdue before the metadata was last read again. */
  private volatile Set<RemoteLogSegmentId> overdue = Set.of();

  /** The last upload, until the metadata lists it as finished. */
  private volatile @Nullable Upload unlisted;

  private record Upload(RemoteLogSegmentId id, long finishedMs) {}

  TieredPartition(
      Partition partition,
      TieredLog log,
      RemoteLogMetadataManager metadata,
      SegmentTransfer transfer,
      BlockingWaits waits) {
    this.partition = partition;
    this.log = log;
    this.metadata = metadata;
    this.transfer = transfer;
    this.waits = waits;
    this.name = log.name();
  }

  Partition partition() {
    return partition;
  }

  TopicIdPartition name() {
    return name;
  }

  TieredLog log() {
    return log;
  }

  /** Looks up which segments are in the storage. False while the metadata is not loaded. */
  boolean refresh() throws RemoteStorageException {
    LogView view = partition.view().log();
    if (view == null || !metadata.isReady(name)) {
      return false;
    }
    List<RemoteLogSegmentMetadata> all = known();
    RemoteSegments readable =
        log.changed(all.stream().filter(one -> !isOfEarlierEpoch(one)).toList(), view);
    Upload last = unlisted;
    if (last != null
        && all.stream()
            .anyMatch(one -> one.remoteLogSegmentId().equals(last.id()) && !isUnfinished(one))) {
      unlisted = null;
    }
    inStorage = stateOf(all, readable, view);
    return true;
  }

  private RemoteLogState stateOf(
      List<RemoteLogSegmentMetadata> all, RemoteSegments readable, LogView view) {
    RemoteLogState.Part toDelete = RemoteLogState.Part.NONE;
    for (RemoteLogSegmentMetadata segment : all) {
      if (isExpired(segment, view.logStartOffset())) {
        toDelete = toDelete.plus(new RemoteLogState.Part(1, segment.segmentSizeInBytes()));
      }
    }
    long bytes = 0;
    for (RemoteLogSegmentMetadata segment : readable.all()) {
      bytes += segment.segmentSizeInBytes();
    }
    return new RemoteLogState(
        all.size(), bytes, RemoteLogState.Part.NONE, toDelete, null, List.of());
  }

  private boolean isExpired(RemoteLogSegmentMetadata segment, long logStartOffset) {
    return isOfEarlierEpoch(segment)
        || segment.endOffset() < logStartOffset
        || segment.state() == RemoteLogSegmentState.DELETE_SEGMENT_STARTED;
  }

  private static boolean isUnfinished(RemoteLogSegmentMetadata segment) {
    return segment.state() == RemoteLogSegmentState.COPY_SEGMENT_STARTED;
  }

  /** Whether tiering was switched off since the segment was copied. */
  private boolean isOfEarlierEpoch(RemoteLogSegmentMetadata segment) {
    return SegmentIds.tieredEpoch(segment) < log.tieredEpoch();
  }

  /**
   * How far the copy is, as its leader knows it. Reads only what is in memory.
   *
   * @param delay null if copies go on
   */
  RemoteLogState state(@Nullable Delay delay) {
    RemoteLogState known = inStorage;
    return new RemoteLogState(
        known.segments(), known.bytes(), notCopied(), known.toDelete(), delay, damaged());
  }

  /** Without the offsets that were deleted since the segments were looked up. */
  private List<OffsetRange> damaged() {
    RemoteSegments segments = log.segments();
    LogView now = partition.view().log();
    if (segments == null || now == null) {
      return List.of();
    }
    long start = now.logStartOffset();
    return segments.damaged().stream()
        .filter(range -> range.to() > start)
        .map(range -> new OffsetRange(Math.max(start, range.from()), range.to()))
        .toList();
  }

  private RemoteLogState.Part notCopied() {
    PartitionView view = partition.view();
    LogTiering tiering = partition.tiering();
    LogView now = view.log();
    return now == null || tiering == null || view.config().isCopyDisabled()
        ? RemoteLogState.Part.NONE
        : tiering.closedFrom(firstNotCopied(now));
  }

  /**
   * The offset of an open transaction before which all is copied, if closed segments wait for it.
   */
  OptionalLong openTransaction() {
    LogView now = partition.view().log();
    LogTiering tiering = partition.tiering();
    return now != null
            && tiering != null
            && now.lastStableOffset() < now.highWatermark()
            && notCopied().segments() > 0
            && tiering.closedSegments(firstNotCopied(now)).isEmpty()
        ? OptionalLong.of(now.lastStableOffset())
        : OptionalLong.empty();
  }

  /** What the metadata of the remote segments waits for. */
  String metadataProblem() {
    return (metadata instanceof SegmentHistory own ? own.waitsFor(name) : Optional.<String>empty())
        .orElse("its remote segment metadata is loading");
  }

  private List<RemoteLogSegmentMetadata> known() throws RemoteStorageException {
    return known(metadata, name, log.tieredEpoch());
  }

  /** Without those of later tiered epochs, which a node that is cut off does not know. */
  static List<RemoteLogSegmentMetadata> known(
      RemoteLogMetadataManager metadata, TopicIdPartition name, int tieredEpoch)
      throws RemoteStorageException {
    List<RemoteLogSegmentMetadata> known = new ArrayList<>();
    Iterator<RemoteLogSegmentMetadata> all = metadata.listRemoteLogSegments(name);
    all.forEachRemaining(known::add);
    known.removeIf(segment -> SegmentIds.tieredEpoch(segment) > tieredEpoch);
    return known;
  }

  /** The oldest segment that is due to be copied. */
  Optional<ClosedSegment> nextToCopy(long nowMs) {
    PartitionView view = partition.view();
    LogTiering tiering = partition.tiering();
    LogView now = view.log();
    if (tiering == null || now == null || awaitsListing(nowMs)) {
      return Optional.empty();
    }
    if (view.role() != Role.LEADER) {
      return view.role() == Role.FOLLOWER && !view.config().isCopyDisabled()
          ? replacement(tiering, now)
          : Optional.empty();
    }
    return NextUpload.next(
        tiering.closedSegments(firstNotCopied(now)), tiering.activeBytes(), view.config(), nowMs);
  }

  /**
   * A follower uploads only records whose object it has found damaged, and those without an object
   * that it must discard or that the leader has skipped. The leader may not have them any more.
   */
  private Optional<ClosedSegment> replacement(LogTiering tiering, LogView now) {
    OffsetRange discarded = log.deletionCheck().wanted();
    List<OffsetRange> needed = new ArrayList<>(damaged());
    needed.add(discarded);
    RemoteSegments segments = log.segments();
    needed.addAll(segments == null ? List.of() : segments.skipped());
    for (OffsetRange range : needed) {
      long from = Math.max(range.from(), now.localLogStartOffset());
      CopiesOfRange copies =
          from < range.to() ? log.copiesOf(new OffsetRange(from, range.to())) : null;
      if (copies != null && copies.intactUpTo() < range.to()) {
        // A lagging log may end in a transaction that was decided long ago.
        return tiering.closedSegmentWith(
            copies.intactUpTo(),
            Math.min(now.highWatermark(), Math.max(now.lastStableOffset(), discarded.to())));
      }
    }
    return Optional.empty();
  }

  /** Whether the metadata does not list the last upload yet, so the next would repeat it. */
  boolean awaitsListing(long nowMs) {
    Upload last = unlisted;
    return last != null && nowMs - last.finishedMs() < UNLISTED_MS_MAX;
  }

  /**
   * Why the leader's upload must wait for memory. A follower's only repairs, and never waits.
   * Uploads go in order, so a segment counts as large if those that wait are large on average.
   */
  Optional<MemoryBudget.Refusal> refusalOf(ClosedSegment segment) {
    if (partition.view().role() != Role.LEADER) {
      return Optional.empty();
    }
    RemoteLogState.Part waiting = notCopied();
    int averageBytes = (int) (waiting.bytes() / Math.max(1, waiting.segments()));
    return partition.admitUpload(Math.max(segment.sizeInBytes(), averageBytes), transfer.self());
  }

  /**
   * Charges the segments in memory. The metadata has them long before the next {@link #refresh},
   * and also has those of other tiered epochs. Does not block; for the timer's thread.
   */
  void charge() {
    int read = metadata instanceof SegmentHistory history ? history.segmentCount(name) : 0;
    partition.chargeRemote(Math.max(read, log.segmentCount()));
  }

  /** Copies a segment; returns whether the metadata is still loaded afterwards. */
  boolean copy(ClosedSegment segment)
      throws RemoteStorageException, IOException, InterruptedException {
    LogTiering tiering = partition.tiering();
    if (tiering == null) {
      return false;
    }
    IndexCrcs indexes = tiering.verify(segment);
    RemoteLogSegmentMetadata copied = transfer.copy(name, segment, indexes, log.tieredEpoch());
    unlisted = new Upload(copied.remoteLogSegmentId(), copied.eventTimestampMs());
    return refresh();
  }

  private long firstNotCopied(LogView now) {
    return Math.max(now.logStartOffset(), log.endOffset());
  }

  /**
   * As the leader: raises the log start beyond what has expired, and deletes what lies before it.
   * The start is raised first, so that no reader looks for a deleted segment.
   *
   * @return whether more is to be deleted in another slice
   */
  boolean expire(long nowMs) throws RemoteStorageException, IOException, InterruptedException {
    PartitionView view = partition.view();
    LogTiering tiering = partition.tiering();
    LogView now = view.log();
    RemoteSegments segments = log.segments();
    if (tiering == null || now == null || segments == null) {
      return false;
    }
    if (!segments.gaps().isEmpty() && readsAgain(view)) {
      return false;
    }
    List<RemoteLogSegmentMetadata> known = known();
    long first =
        new RemoteRetention(view.config(), nowMs)
            .firstToKeep(
                firstNotDeleted(now, segments, known),
                segments,
                tiering.closedSegments(segments.endOffset()),
                tiering.activeBytesFrom(segments.endOffset()));
    long start = Math.max(now.logStartOffset(), Math.min(first, now.highWatermark()));
    if (!view.config().deletes()) {
      start = now.logStartOffset();
    } else if (start > now.logStartOffset()
        || known.stream().anyMatch(one -> one.endOffset() < now.logStartOffset())) {
      commitLogStartOffset(start);
    }
    return deleteUnreachable(known, start);
  }

  /**
   * The log start offset, or the end of the records after it that an earlier leader has deleted: a
   * replica can miss that decision. Offsets that are merely not known never count as deleted.
   */
  private long firstNotDeleted(
      LogView now, RemoteSegments segments, List<RemoteLogSegmentMetadata> known)
      throws RemoteStorageException {
    long start = now.logStartOffset();
    if (segments.gaps().isEmpty() || !segments.gaps().get(0).contains(start)) {
      return start;
    }
    long deletedUpTo = metadata instanceof SegmentHistory history ? history.deletedUpTo(name) : 0;
    for (RemoteLogSegmentMetadata segment : known) {
      if (isOfEarlierEpoch(segment)) {
        deletedUpTo = Math.max(deletedUpTo, segment.endOffset() + 1);
      }
    }
    return Math.max(start, Math.min(deletedUpTo, segments.gaps().get(0).to()));
  }

  /** Objects are deleted only below an offset that the next leader has, too. */
  private void commitLogStartOffset(long offset) throws IOException, InterruptedException {
    String problem = "the log start offset %s was not confirmed".formatted(offset);
    DeleteRecordsResult result =
        waits.await(partition.deleteRecords(offset), DELETE_RECORDS_LIMIT, problem);
    if (result.error() != ErrorCode.NONE) {
      throw new IOException(problem + ": " + result.error());
    }
  }

  /**
   * A node that was cut off may not know the copies of the previous leader. So each leader reads
   * the metadata once more before it moves the log start offset across a gap.
   */
  private boolean readsAgain(PartitionView view) {
    if (view.leaderEpoch() == readAgainInEpoch || !(metadata instanceof SegmentHistory history)) {
      return false;
    }
    readAgainInEpoch = view.leaderEpoch();
    history.readAgain(name);
    return true;
  }

  /**
   * A copy that looks abandoned may have finished in a record that this node has not read yet. So
   * it is deleted only if it is still unfinished after the metadata was read again.
   */
  private boolean deleteUnreachable(List<RemoteLogSegmentMetadata> known, long logStartOffset)
      throws RemoteStorageException, IOException, InterruptedException {
    List<RemoteLogSegmentMetadata> unreachable = new ArrayList<>();
    Set<RemoteLogSegmentId> toConfirm = new HashSet<>();
    for (RemoteLogSegmentMetadata segment : known) {
      if (transfer.mayBeCopied(segment)) {
        continue;
      }
      boolean confirmed =
          overdue.contains(segment.remoteLogSegmentId()) || !(metadata instanceof SegmentHistory);
      if (isExpired(segment, logStartOffset) || (isUnfinished(segment) && confirmed)) {
        unreachable.add(segment);
      } else if (isUnfinished(segment)) {
        toConfirm.add(segment.remoteLogSegmentId());
      }
    }
    boolean hasMore = transfer.deleteSlice(unreachable);
    var _ = refresh();
    if (hasMore) {
      return true;
    }
    if (!toConfirm.isEmpty() && metadata instanceof SegmentHistory history) {
      history.readAgain(name);
    }
    overdue = toConfirm;
    return false;
  }

  /**
   * Deletes all segments up to this tiered epoch, because the topic is deleted or the epoch has
   * ended. {@link DeletedTieredTopics} finds those that another leader may still copy.
   *
   * @return whether more is to be deleted in another slice
   */
  boolean deleteAll() throws RemoteStorageException, IOException, InterruptedException {
    return transfer.deleteSlice(transfer.mark(known()));
  }
}
