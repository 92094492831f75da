package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/**
 * The segments of a partition in the remote storage that belong to its log, in the order of their
 * offsets. They can overlap, because each leader had its own segment boundaries, and there can be
 * gaps. Immutable.
 *
 * <p>After an unclean election the storage can have two versions of the same offsets. Only a
 * segment whose leader epochs are those of the log counts as a copy, as in Kafka's
 * isRemoteSegmentWithinLeaderEpochs. A segment of an abandoned history is still read up to the
 * offset at which it diverges, because it may be the last copy of the records before.
 */
final class RemoteSegments {
  static final RemoteSegments NONE = new RemoteSegments(List.of(), new OffsetRange(0, 0), Map.of());

  /** A segment whose records are those of the log below an offset. */
  private record Usable(RemoteLogSegmentMetadata segment, long endOffset) {
    boolean isWhole() {
      return endOffset > segment.endOffset();
    }

    boolean contains(long offset) {
      return segment.startOffset() <= offset && offset < endOffset;
    }
  }

  private final List<Usable> candidates;
  private final OffsetRange notLocal;
  private final Map<RemoteLogSegmentId, List<OffsetRange>> damage;

  /** The candidates that better ones do not replace. */
  private final List<Usable> usable;

  private final List<RemoteLogSegmentMetadata> all;
  private final Map<RemoteLogSegmentId, Long> abandonedFrom = new HashMap<>();
  private final OffsetSet known = new OffsetSet();
  private final List<OffsetRange> gaps;
  private final List<OffsetRange> skipped;
  private final List<OffsetRange> damaged;
  private final long endOffset;
  private final int endEpoch;

  /**
   * @param notLocal from the log start offset to the local log start offset
   */
  private RemoteSegments(
      List<Usable> candidates,
      OffsetRange notLocal,
      Map<RemoteLogSegmentId, List<OffsetRange>> damage) {
    this.candidates = candidates;
    this.notLocal = notLocal;
    this.damage = damage;
    this.usable = withoutReplaced(candidates);
    this.all = usable.stream().map(Usable::segment).toList();
    for (Usable one : usable) {
      known.add(one.segment().startOffset(), one.endOffset());
      if (!one.isWhole()) {
        abandonedFrom.put(one.segment().remoteLogSegmentId(), one.endOffset());
      }
    }
    this.gaps = known.absent(notLocal.from(), notLocal.to());
    this.skipped =
        usable.isEmpty() ? List.of() : known.absent(notLocal.from(), usable.getLast().endOffset());
    this.damaged = withoutIntactCopy();
    this.endOffset = endOfCopies(notLocal.to());
    this.endEpoch = find(endOffset - 1).map(last -> epochAt(last, endOffset - 1)).orElse(-1);
  }

  /**
   * Selects the segments of a log.
   *
   * @param known all segments that the metadata has
   */
  static RemoteSegments of(List<RemoteLogSegmentMetadata> known, LogView log) {
    List<Usable> own = new ArrayList<>();
    for (RemoteLogSegmentMetadata segment : known) {
      if (segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
        Usable one = new Usable(segment, divergesAt(segment, log));
        if (one.endOffset() > log.logStartOffset()
            && (one.isWhole() || hasUsefulPrefix(one, log))) {
          own.add(one);
        }
      }
    }
    return new RemoteSegments(List.copyOf(own), notLocal(log), Map.of());
  }

  private static OffsetRange notLocal(LogView log) {
    return new OffsetRange(log.logStartOffset(), log.localLogStartOffset());
  }

  /** The same segments with these damaged offsets in their objects. */
  RemoteSegments withDamage(Map<RemoteLogSegmentId, List<OffsetRange>> found, LogView log) {
    return found.equals(damage) ? this : new RemoteSegments(candidates, notLocal(log), found);
  }

  /**
   * A damaged object stays until it expires. Its replacement is newer, so every replica prefers
   * that, even if it does not know of the damage.
   */
  private List<Usable> withoutReplaced(List<Usable> segments) {
    List<Usable> bestFirst = new ArrayList<>(segments);
    bestFirst.sort(
        Comparator.comparing((Usable one) -> damageIn(one).isEmpty())
            .thenComparing(Usable::isWhole)
            .thenComparingLong(one -> one.segment().eventTimestampMs())
            .reversed());
    OffsetSet intact = new OffsetSet();
    List<Usable> needed = new ArrayList<>();
    for (Usable one : bestFirst) {
      if (intact.firstAbsentFrom(Math.max(notLocal.from(), one.segment().startOffset()))
          < one.endOffset()) {
        needed.add(one);
        addIntact(one, intact);
      }
    }
    needed.sort(
        Comparator.comparingLong((Usable one) -> one.segment().startOffset())
            .thenComparingLong(Usable::endOffset));
    return List.copyOf(needed);
  }

  private List<OffsetRange> damageIn(Usable one) {
    return damage.getOrDefault(one.segment().remoteLogSegmentId(), List.of());
  }

  private void addIntact(Usable one, OffsetSet intact) {
    intact.addExcept(one.segment().startOffset(), one.endOffset(), damageIn(one));
  }

  private List<OffsetRange> withoutIntactCopy() {
    OffsetSet expected = new OffsetSet().add(notLocal.from(), notLocal.to());
    OffsetSet intact = new OffsetSet();
    for (Usable one : usable) {
      expected.add(Math.max(notLocal.from(), one.segment().startOffset()), one.endOffset());
      addIntact(one, intact);
    }
    return expected.ranges().stream()
        .flatMap(range -> intact.absent(range.from(), range.to()).stream())
        .toList();
  }

  /** An equal leader epoch at one offset proves that all records before it are equal. */
  private static boolean hasUsefulPrefix(Usable one, LogView log) {
    long last = one.endOffset() - 1;
    return one.segment().startOffset() < log.localLogStartOffset()
        && one.contains(last)
        && log.epochAt(last) >= 0;
  }

  /** The first offset at which a segment has another record than the log, or else its end. */
  static long divergesAt(RemoteLogSegmentMetadata segment, LogView log) {
    long low = segment.startOffset();
    long high = Math.min(segment.endOffset() + 1, log.logEndOffset());
    if (agrees(segment, log, high - 1)) {
      return high;
    }
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (agrees(segment, log, middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return high;
  }

  private static boolean agrees(RemoteLogSegmentMetadata segment, LogView log, long offset) {
    int inLog = log.epochAt(offset);
    return inLog < 0 || inLog == epochAt(segment, offset);
  }

  private static int epochAt(RemoteLogSegmentMetadata segment, long offset) {
    int found = -1;
    for (Map.Entry<Integer, Long> epoch : segment.segmentLeaderEpochs().entrySet()) {
      if (epoch.getValue() <= offset) {
        found = epoch.getKey();
      }
    }
    return found;
  }

  /** A gap before the local records does not end the copies: no upload could ever close it. */
  private long endOfCopies(long localStartOffset) {
    OffsetSet copied = new OffsetSet();
    long endBeforeLocal = 0;
    for (Usable one : usable) {
      if (one.isWhole()) {
        addIntact(one, copied);
      }
      if (one.segment().startOffset() < localStartOffset) {
        endBeforeLocal = Math.max(endBeforeLocal, Math.min(one.endOffset(), localStartOffset));
      }
    }
    long end = copied.firstAbsentFrom(localStartOffset);
    return end > localStartOffset ? end : endBeforeLocal;
  }

  /** See {@link dev.ritsem.broker.log.read.RemoteLog#endOffset}. */
  long endOffset() {
    return endOffset;
  }

  /** The leader epoch of the last record before the end; -1 if there is none. */
  int endEpoch() {
    return endEpoch;
  }

  List<RemoteLogSegmentMetadata> all() {
    return all;
  }

  /** The offsets of the log that are neither local nor in a known segment. */
  List<OffsetRange> gaps() {
    return gaps;
  }

  /** That of the log when these were selected; earlier segments are left out. */
  long logStartOffset() {
    return notLocal.from();
  }

  /** The first offset from a given one on that no segment has. */
  long firstUnknownFrom(long offset) {
    return known.firstAbsentFrom(offset);
  }

  /** The offsets without a segment that have a later one, although leaders upload in order. */
  List<OffsetRange> skipped() {
    return skipped;
  }

  /** The {@link #gaps}, and the offsets that only damaged objects have. */
  List<OffsetRange> damaged() {
    return damaged;
  }

  boolean isDamaged(RemoteLogSegmentMetadata segment) {
    return damage.containsKey(segment.remoteLogSegmentId());
  }

  /**
   * The offset from which a segment must not be read; Long.MAX_VALUE if all of it is of the log.
   */
  long abandonedFrom(RemoteLogSegmentMetadata segment) {
    return abandonedFrom.getOrDefault(segment.remoteLogSegmentId(), Long.MAX_VALUE);
  }

  /** False if the log has been truncated into a segment since it was selected. */
  boolean isStillOf(LogView log, RemoteLogSegmentMetadata segment) {
    return divergesAt(segment, log) >= Math.min(abandonedFrom(segment), segment.endOffset() + 1);
  }

  /** The best segment with an offset. The leader epoch decides only if the log has lost its own. */
  Optional<RemoteLogSegmentMetadata> find(long offset) {
    return usable.stream()
        .takeWhile(one -> one.segment().startOffset() <= offset)
        .filter(one -> one.contains(offset))
        .max(
            Comparator.comparingInt((Usable one) -> epochAt(one.segment(), offset))
                .thenComparing(
                    one -> damageIn(one).stream().noneMatch(range -> range.contains(offset)))
                .thenComparing(Usable::isWhole)
                .thenComparingLong(one -> one.segment().eventTimestampMs())
                .thenComparingLong(Usable::endOffset))
        .map(Usable::segment);
  }
}
