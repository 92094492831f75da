package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;

/**
 * The segments of one partition in the remote storage, the counterpart of Kafka's
 * RemoteLogMetadataCache. Thread-safe.
 *
 * <p>Segments may overlap, because a new leader has other segment borders and copies records again.
 * Reads then get the segment that was finished last and reaches at least as far.
 *
 * <p>A repeated record changes nothing: a writer repeats a record if it does not know whether the
 * first one was appended.
 */
final class PartitionSegments {
  /** Repetitions come soon after the first record. */
  private static final int DELETED_MAX = 64;

  /** The segments that are not deleted, in the order in which their copies began. */
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> segments = Shrinking.linkedMap();

  private final Map<Integer, EpochSegments> epochs = Shrinking.map();

  /** The last deleted segments, whose first records may be repeated. */
  private final Set<Uuid> deleted = new LinkedHashSet<>();

  private long deletedUpTo;

  /**
   * Applies the next record.
   *
   * @return false if it was ignored, because the segment is not known or has gone further
   */
  synchronized boolean apply(RemoteLogMetadata metadata) {
    if (metadata instanceof RemoteLogSegmentMetadata started) {
      return start(started);
    }
    if (metadata instanceof RemoteLogSegmentMetadataUpdate update) {
      return update(update);
    }
    return metadata instanceof RemotePartitionDeleteMetadata deletion && delete(deletion);
  }

  private boolean start(RemoteLogSegmentMetadata started) {
    RemoteLogSegmentId id = started.remoteLogSegmentId();
    if (started.state() != RemoteLogSegmentState.COPY_SEGMENT_STARTED
        || segments.containsKey(id)
        || deleted.contains(id.id())) {
      return false;
    }
    segments.put(id, started);
    started
        .segmentLeaderEpochs()
        .keySet()
        .forEach(epoch -> epochs.computeIfAbsent(epoch, first -> new EpochSegments()).all.add(id));
    return true;
  }

  private boolean update(RemoteLogSegmentMetadataUpdate update) {
    RemoteLogSegmentId id = update.remoteLogSegmentId();
    RemoteLogSegmentMetadata known = segments.get(id);
    if (known == null || !RemoteLogSegmentState.isValidTransition(known.state(), update.state())) {
      return false;
    }
    RemoteLogSegmentMetadata updated = known.createWithUpdates(update);
    segments.put(id, updated);
    if (known.state() != update.state()) {
      if (known.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
        deletedUpTo = Math.max(deletedUpTo, known.endOffset() + 1);
      }
      updated
          .segmentLeaderEpochs()
          .forEach((epoch, start) -> changed(epoch, start, endOfEpoch(updated, epoch), updated));
      if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
        forget(id);
      }
    }
    return true;
  }

  private void changed(int epoch, long start, long end, RemoteLogSegmentMetadata segment) {
    EpochSegments known = epochs.get(epoch);
    if (known == null) {
      return;
    }
    RemoteLogSegmentId id = segment.remoteLogSegmentId();
    switch (segment.state()) {
      case COPY_SEGMENT_FINISHED -> known.finish(id, start, end);
      case DELETE_SEGMENT_STARTED -> known.readable.remove(start, id);
      case DELETE_SEGMENT_FINISHED -> known.all.remove(id);
      case COPY_SEGMENT_STARTED ->
          throw new IllegalStateException("the upload of " + id + " has already started");
    }
  }

  private void forget(RemoteLogSegmentId id) {
    segments.remove(id);
    deleted.add(id.id());
    if (deleted.size() > DELETED_MAX) {
      deleted.remove(deleted.iterator().next());
    }
  }

  private boolean delete(RemotePartitionDeleteMetadata deletion) {
    if (deletion.state() != RemotePartitionDeleteState.DELETE_PARTITION_FINISHED) {
      return false;
    }
    segments.clear();
    epochs.clear();
    return true;
  }

  /** The last offset that a segment has of an epoch. */
  private static long endOfEpoch(RemoteLogSegmentMetadata segment, int epoch) {
    Map.Entry<Integer, Long> next = segment.segmentLeaderEpochs().higherEntry(epoch);
    return next == null ? segment.endOffset() : next.getValue() - 1;
  }

  /** The finished segment that has the offset in this epoch. */
  synchronized Optional<RemoteLogSegmentMetadata> find(int epoch, long offset) {
    EpochSegments known = epochs.get(epoch);
    Map.Entry<Long, RemoteLogSegmentId> floor =
        known == null ? null : known.readable.floorEntry(offset);
    return floor == null
        ? Optional.empty()
        : Optional.ofNullable(segments.get(floor.getValue()))
            .filter(segment -> offset <= endOfEpoch(segment, epoch));
  }

  /**
   * The first finished segment from an offset on that has aborted transactions, as long as the
   * segments of this epoch follow each other.
   */
  synchronized Optional<RemoteLogSegmentMetadata> findWithTransactionIndex(int epoch, long offset) {
    Optional<RemoteLogSegmentMetadata> found = find(epoch, offset);
    while (found.isPresent() && found.get().isTxnIdxEmpty()) {
      found = find(epoch, found.get().endOffset() + 1);
    }
    return found;
  }

  /** The last offset of this epoch that was ever copied; stays when segments are deleted. */
  synchronized Optional<Long> highestOffset(int epoch) {
    EpochSegments known = epochs.get(epoch);
    return known == null || known.highest < 0 ? Optional.empty() : Optional.of(known.highest);
  }

  /** See {@link SegmentHistory#deletedUpTo}. */
  synchronized long deletedUpTo() {
    return deletedUpTo;
  }

  /** How many segments are not deleted. */
  synchronized int size() {
    return segments.size();
  }

  /** A copy of all segments that are not deleted. */
  synchronized List<RemoteLogSegmentMetadata> all() {
    return List.copyOf(segments.values());
  }

  /** A copy of the segments with records of an epoch, by start offset. */
  synchronized List<RemoteLogSegmentMetadata> all(int epoch) {
    EpochSegments known = epochs.get(epoch);
    Collection<RemoteLogSegmentId> ids = known == null ? List.of() : known.all;
    List<RemoteLogSegmentMetadata> found = new ArrayList<>(ids.size());
    for (RemoteLogSegmentId id : ids) {
      RemoteLogSegmentMetadata segment = segments.get(id);
      if (segment != null) {
        found.add(segment);
      }
    }
    found.sort(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset));
    return found;
  }

  /** The segments with records of one leader epoch. */
  private static final class EpochSegments {
    private final Set<RemoteLogSegmentId> all = Shrinking.linkedSet();

    /** What reads find, by the offset at which this epoch begins in the segment. */
    private final NavigableMap<Long, RemoteLogSegmentId> readable = new TreeMap<>();

    /** Never falls; -1 if no segment was finished. */
    private long highest = -1;

    void finish(RemoteLogSegmentId id, long start, long end) {
      if (end >= highest) {
        readable.tailMap(start, true).clear();
        highest = end;
      }
      readable.put(start, id);
    }
  }
}
