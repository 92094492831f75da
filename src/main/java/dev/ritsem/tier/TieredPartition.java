package dev.ritsem.tier;

import dev.ritsem.log.ClosedSegment;
import dev.ritsem.log.LogTiering;
import dev.ritsem.log.LogView;
import dev.ritsem.log.RemoteLogState;
import dev.ritsem.log.RemoteLogState.Delay;
import dev.ritsem.protocol.WireIds;
import dev.ritsem.replication.Partition;
import dev.ritsem.replication.PartitionView;
import dev.ritsem.replication.Role;
import dev.ritsem.tier.metadata.TopicSegmentMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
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
  private static final long DELETE_RECORDS_S_MAX = 60;

  private final Partition partition;
  private final TopicIdPartition name;
  private final TieredLog log;
  private final RemoteLogMetadataManager metadata;
  private final SegmentTransfer transfer;

  /** What the metadata knew last. */
  private volatile RemoteLogState inStorage = RemoteLogState.NONE;

  private volatile int readAgainInEpoch = -1;

  TieredPartition(
      Partition partition,
      TieredLog log,
      RemoteLogMetadataManager metadata,
      SegmentTransfer transfer) {
    this.partition = partition;
    this.log = log;
    this.metadata = metadata;
    this.transfer = transfer;
    this.name =
        new TopicIdPartition(
            WireIds.uuid(partition.id().topicId()),
            partition.id().partition(),
            partition.id().topic());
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
        RemoteSegments.of(all.stream().filter(one -> !isOfEarlierEpoch(one)).toList(), view);
    log.changed(readable);
    inStorage = stateOf(all, readable, view);
    return true;
  }

  private RemoteLogState stateOf(
      List<RemoteLogSegmentMetadata> all, RemoteSegments readable, LogView view) {
    RemoteLogState.Part toDelete = RemoteLogState.Part.NONE;
    for (RemoteLogSegmentMetadata segment : all) {
      if (isExpired(segment, view)) {
        toDelete = toDelete.plus(new RemoteLogState.Part(1, segment.segmentSizeInBytes()));
      }
    }
    long bytes = 0;
    for (RemoteLogSegmentMetadata segment : readable.all()) {
      bytes += segment.segmentSizeInBytes();
    }
    return new RemoteLogState(all.size(), bytes, RemoteLogState.Part.NONE, toDelete, null);
  }

  private boolean isExpired(RemoteLogSegmentMetadata segment, LogView view) {
    return isOfEarlierEpoch(segment)
        || segment.endOffset() < view.logStartOffset()
        || segment.state() == RemoteLogSegmentState.DELETE_SEGMENT_STARTED;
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
        known.segments(), known.bytes(), notCopied(), known.toDelete(), delay);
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
    return (metadata instanceof TopicSegmentMetadata own ? own.waitsFor(name) : Optional.empty())
        .map(Object::toString)
        .orElse("the metadata of its remote segments is being read");
  }

  /** Without those of later tiered epochs, which a node that is cut off does not know. */
  private List<RemoteLogSegmentMetadata> known() throws RemoteStorageException {
    List<RemoteLogSegmentMetadata> known = new ArrayList<>();
    Iterator<RemoteLogSegmentMetadata> all = metadata.listRemoteLogSegments(name);
    all.forEachRemaining(known::add);
    known.removeIf(segment -> SegmentIds.tieredEpoch(segment) > log.tieredEpoch());
    return known;
  }

  /** As the leader: the oldest segment that is due to be copied. */
  Optional<ClosedSegment> nextToCopy(long nowMs) {
    PartitionView view = partition.view();
    LogTiering tiering = partition.tiering();
    LogView now = view.log();
    if (tiering == null || now == null || view.role() != Role.LEADER) {
      return Optional.empty();
    }
    return CopyChoice.next(
        tiering.closedSegments(firstNotCopied(now)), tiering.activeBytes(), view.config(), nowMs);
  }

  /** Copies a segment; returns whether the metadata is still loaded afterwards. */
  boolean copy(ClosedSegment segment)
      throws RemoteStorageException, IOException, InterruptedException {
    transfer.copy(name, segment, log.tieredEpoch());
    return refresh();
  }

  private long firstNotCopied(LogView now) {
    return Math.max(now.logStartOffset(), log.endOffset());
  }

  /**
   * As the leader: raises the log start beyond what has expired, and deletes what lies before it.
   * The start is raised first, so that no reader looks for a deleted segment.
   */
  void expire(long nowMs) throws RemoteStorageException, IOException, InterruptedException {
    PartitionView view = partition.view();
    LogTiering tiering = partition.tiering();
    LogView now = view.log();
    RemoteSegments segments = log.segments();
    if (tiering == null || now == null || segments == null) {
      return;
    }
    if (segments.isEmpty()
        && now.localLogStartOffset() > now.logStartOffset()
        && readsAgain(view)) {
      return;
    }
    long first =
        new RemoteRetention(view.config(), nowMs)
            .firstToKeep(
                segments.isEmpty() ? now.localLogStartOffset() : segments.startOffset(),
                segments,
                tiering.closedSegments(segments.endOffset()),
                tiering.activeBytes());
    if (first > now.logStartOffset()) {
      partition
          .deleteRecords(Math.min(first, now.highWatermark()))
          .toCompletableFuture()
          .orTimeout(DELETE_RECORDS_S_MAX, TimeUnit.SECONDS)
          .join();
    }
    deleteUnreachable();
  }

  /**
   * A node that was cut off may not know the copies of the leader before it, and a higher log start
   * would have them deleted. So each leader reads the metadata once more before it gives records
   * up.
   */
  private boolean readsAgain(PartitionView view) {
    if (view.leaderEpoch() == readAgainInEpoch || !(metadata instanceof TopicSegmentMetadata own)) {
      return false;
    }
    readAgainInEpoch = view.leaderEpoch();
    own.readAgain(name);
    return true;
  }

  private void deleteUnreachable()
      throws RemoteStorageException, IOException, InterruptedException {
    LogView now = partition.view().log();
    if (now == null) {
      return;
    }
    for (RemoteLogSegmentMetadata segment : known()) {
      boolean unfinished = segment.state() == RemoteLogSegmentState.COPY_SEGMENT_STARTED;
      if ((isExpired(segment, now) || unfinished) && !transfer.mayBeCopied(segment)) {
        transfer.delete(segment);
      }
    }
    boolean unused = refresh();
  }

  /**
   * Deletes all segments up to this tiered epoch, because the topic is deleted or the epoch has
   * ended. {@link DeletedTieredTopics} finds those that another leader may still copy.
   */
  void deleteAll() throws RemoteStorageException, IOException, InterruptedException {
    boolean unused = transfer.deleteAll(known());
  }
}
