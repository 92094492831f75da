package dev.ritsem.broker.replication.journal;

import dev.ritsem.broker.replication.journal.JournalScan.Found;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the segments of a journal into its index, and compares them with the {@link
 * JournalCheckpoint}. Only bytes that were never acknowledged count as an interrupted write. Any
 * other unreadable bytes are damage, and the entries around them are kept.
 *
 * <p>A lost event keeps its sequence number, so the replay of its persistence id meets a gap.
 */
final class JournalRecovery {
  private static final Logger logger = LoggerFactory.getLogger(JournalRecovery.class);

  private final JournalIndex index;

  /** The checkpoint's values. */
  private final Map<String, Long> acknowledged;

  private final List<JournalSegment> damaged = new ArrayList<>();
  private final Set<String> missing = new TreeSet<>();
  private boolean checkpointLacksSegments;
  private long nextOffset;

  JournalRecovery(JournalIndex index, Map<String, Long> acknowledged) {
    this.index = index;
    this.acknowledged = acknowledged;
  }

  /**
   * @param segments all that have a file, oldest first
   */
  void run(List<JournalSegment> segments) throws IOException {
    acknowledged.keySet().stream().filter(JournalSegment::isSegment).forEach(missing::add);
    missing.forEach(name -> nextOffset = JournalSegment.baseOffsetOf(name) + 1);
    long afterAllNames = nextOffset;
    for (JournalSegment segment : segments) {
      missing.remove(segment.name());
      read(segment);
    }
    if (hasLostBytes()) {
      // The next segment must not get the name of a damaged or missing one.
      nextOffset = Math.max(nextOffset + 1, afterAllNames);
      doubtIdsWithoutCheckpoint();
    }
    acknowledged.forEach((key, value) -> {
      if (!JournalSegment.isSegment(key)) {
        index.reserve(key, value);
      }
    });
  }

  private void read(JournalSegment segment) throws IOException {
    JournalScan scan = segment.scan();
    checkpointLacksSegments |= scan.fileBytes() > 0 && !acknowledged.containsKey(segment.name());
    boolean isDamaged =
        scan.intactBytes() < acknowledged.getOrDefault(segment.name(), (long) scan.fileBytes());
    List<Found> entries = isDamaged ? scan.entries() : scan.intactEntries();
    entries.forEach(found -> index.apply(found.entry(), found.location()));
    nextOffset = segment.baseOffset() + entries.size();
    if (isDamaged) {
      damaged.add(segment);
      segment.recovered(scan.fileBytes());
      return;
    }
    if (scan.intactBytes() < scan.fileBytes()) {
      logger.info(
          "{}: removing the last {} bytes, which belong to no acknowledged write",
          segment,
          scan.fileBytes() - scan.intactBytes());
    }
    segment.recovered(scan.intactBytes());
    segment.rewriteFrom(Math.toIntExact(acknowledged.getOrDefault(segment.name(), 0L)));
    segment.seal();
  }

  /** The lost bytes may have contained the newest event of any id that the checkpoint lacks. */
  private void doubtIdsWithoutCheckpoint() {
    for (String id : index.persistenceIds()) {
      if (!acknowledged.containsKey(id)) {
        index.reserve(id, index.highestSequenceNr(id) + 1);
      }
    }
  }

  /** Whether any segment is damaged or missing. */
  boolean hasLostBytes() {
    return !damaged.isEmpty() || missing.stream().anyMatch(this::wasNeeded);
  }

  /** False for a segment that was still empty, or that a compaction was about to delete. */
  boolean wasNeeded(String segmentName) {
    return acknowledged.getOrDefault(segmentName, 0L) > 0;
  }

  List<JournalSegment> damaged() {
    return damaged;
  }

  /** The names of the segments that only the checkpoint has. */
  Set<String> missing() {
    return missing;
  }

  boolean checkpointLacksSegments() {
    return checkpointLacksSegments;
  }

  /** The offset of the next entry. */
  long nextOffset() {
    return nextOffset;
  }
}
