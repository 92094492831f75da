package dev.ritsem.broker.log.damage;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The intact and the damaged parts of a segment. Checksums leave out base offsets and leader
 * epochs, and a misdirected write puts valid batches in the wrong place. So the intact batches are
 * the largest set of valid ones that can all be right, and the rest is damage. No single batch
 * decides about those behind it.
 */
public final class DamageMap {
  private final long segmentBase;
  private final SegmentBounds bounds;
  private final List<BatchRun> found;
  private final List<BatchRun> intact;

  private DamageMap(long segmentBase, SegmentBounds bounds, List<BatchRun> found) {
    this.segmentBase = segmentBase;
    this.bounds = bounds;
    this.found = found;
    this.intact =
        believed(found.stream().filter(this::isPossible).toList(), /* mayChooseAgain= */ true);
  }

  /** Reads the whole file. Blocks. */
  public static DamageMap of(DiskFile file, long segmentBase, SegmentBounds bounds)
      throws IOException {
    return new DamageMap(segmentBase, bounds, BatchSearch.runsIn(file, segmentBase, bounds));
  }

  /** In order. */
  List<BatchRun> intact() {
    return intact;
  }

  /** In order. Damage at the end of the file reaches up to the end offset of the bounds. */
  public List<Damage> damage() {
    return between(intact);
  }

  /** The offset after the last intact batch. */
  public long nextOffset() {
    return intact.isEmpty() ? segmentBase : intact.getLast().nextOffset();
  }

  /** Whether the intact batches use up the offsets of a closed segment before its bytes. */
  public boolean endsEarly() {
    return nextOffset() == bounds.endOffset()
        && !intact.isEmpty()
        && intact.getLast().endPosition() < bounds.sizeInBytes();
  }

  /**
   * Whether the file ends with a batch below the kept offset that follows a gap, and is not
   * believed.
   */
  public boolean endsWithMovedBatch() {
    return found.stream()
        .anyMatch(run ->
            run.endPosition() == bounds.sizeInBytes()
                && run.baseOffset() > nextOffset()
                && run.nextOffset() <= bounds.keptOffset()
                && run.evidence() == BatchRun.Evidence.NONE);
  }

  /** Whether intact batches follow damage that has an offset or later ones. */
  public boolean resumesAfter(long offset) {
    return damage().stream()
        .anyMatch(one -> one.offsets().to() > offset && one.endPosition() < bounds.sizeInBytes());
  }

  /** Whether a damaged range has a valid batch that may be flushed or committed. */
  public boolean mayHideKeptBatch(Damage damage) {
    return found.stream()
        .filter(run -> run.position() >= damage.position() && run.position() < damage.endPosition())
        .anyMatch(run ->
            Math.max(run.baseOffset(), damage.offsets().from())
                < Math.min(run.nextOffset(), bounds.keptOffset()));
  }

  private boolean isPossible(BatchRun run) {
    return !run.isContradicted() && (run.position() == 0 || run.baseOffset() > segmentBase);
  }

  private static List<BatchRun> largestConsistent(List<BatchRun> runs) {
    long[] weights = new long[runs.size()];
    int[] predecessors = new int[runs.size()];
    int best = -1;
    for (int i = 0; i < runs.size(); i++) {
      BatchRun run = runs.get(i);
      predecessors[i] = -1;
      weights[i] = weightOf(run, 0);
      for (int j = 0; j < i; j++) {
        long weight = weights[j] + weightOf(run, runs.get(j).endPosition());
        if (weight > weights[i] && runs.get(j).mayPrecede(run)) {
          predecessors[i] = j;
          weights[i] = weight;
        }
      }
      best = best < 0 || weights[i] > weights[best] ? i : best;
    }
    List<BatchRun> chosen = new ArrayList<>();
    for (int i = best; i >= 0; i = predecessors[i]) {
      chosen.add(runs.get(i));
    }
    Collections.reverse(chosen);
    return chosen;
  }

  /**
   * The number of batches counts first; the evidence decides between equal numbers. The weakest is
   * whether the damage before the run could have been a batch.
   *
   * @param previousEnd the position at which the run before it ends
   */
  private static long weightOf(BatchRun run, int previousEnd) {
    int damagedBytes = run.position() - previousEnd;
    return 8L * run.batches()
        + (run.isConfirmed() ? 4 : 0)
        + (run.epochDisputed() ? 0 : 2)
        + (damagedBytes > 0 && damagedBytes < RecordBatch.HEADER_BYTES ? 0 : 1);
  }

  /**
   * The largest consistent set, without the runs for which it is not enough that nothing
   * contradicts them.
   *
   * @param mayChooseAgain whether the runs get another chance that misplaced ones have outnumbered
   */
  private List<BatchRun> believed(List<BatchRun> possible, boolean mayChooseAgain) {
    List<BatchRun> runs = new ArrayList<>(largestConsistent(possible));
    if (!runs.isEmpty() && !mayBeLast(runs.getLast())) {
      runs.removeLast();
    }
    if (between(runs).isEmpty()) {
      return List.copyOf(runs);
    }
    if (bounds.compacted()) {
      return withoutCopies(runs);
    }
    // Damage leaves room for batches whose base offset or position is wrong.
    runs.removeIf(run -> !run.isConfirmed());
    Set<BatchRun> misplaced = misplaced(runs);
    Predicate<BatchRun> isInPlace = run -> !misplaced.contains(run);
    return mayChooseAgain && !misplaced.isEmpty()
        ? believed(possible.stream().filter(isInPlace).toList(), /* mayChooseAgain= */ false)
        : runs.stream().filter(isInPlace).toList();
  }

  /** The runs between a gap and damage. Those that only a new epoch separates count as one. */
  private Set<BatchRun> misplaced(List<BatchRun> runs) {
    Set<BatchRun> misplaced = new HashSet<>();
    for (int first = 0, last = 0; last < runs.size(); last++) {
      if (last == runs.size() - 1 || !runs.get(last).isContinuedBy(runs.get(last + 1))) {
        if (liesBetweenGapAndDamage(runs, first, last)) {
          misplaced.addAll(runs.subList(first, last + 1));
        }
        first = last + 1;
      }
    }
    return misplaced;
  }

  /**
   * A misdirected copy of other batches can pass for the result of a compaction. So a gap is not
   * believed beside a run whose original may lie in the damage.
   */
  private List<BatchRun> withoutCopies(List<BatchRun> consistent) {
    Set<BatchRun> chosen = Set.copyOf(consistent);
    List<BatchRun> rejected =
        found.stream().filter(run -> isPossible(run) && !chosen.contains(run)).toList();
    int damagedBytes = bounds.sizeInBytes() - consistent.stream().mapToInt(BatchRun::bytes).sum();
    List<BatchRun> runs = new ArrayList<>(consistent);
    for (int index = 0; index < runs.size(); ) {
      BatchRun run = runs.get(index);
      if (run.bytes() <= damagedBytes
          && liesBetweenGapAndDamage(runs, index, index)
          && rejected.stream().anyMatch(run::sharesOffsetsWith)) {
        runs.remove(index);
        // The run before it now borders on damage.
        index = Math.max(0, index - 1);
      } else {
        index++;
      }
    }
    return List.copyOf(runs);
  }

  /**
   * Whether offsets without bytes are missing on one side of some runs, and damage is on the other.
   */
  private boolean liesBetweenGapAndDamage(List<BatchRun> runs, int firstIndex, int lastIndex) {
    BatchRun first = runs.get(firstIndex);
    BatchRun last = runs.get(lastIndex);
    BatchRun before = firstIndex == 0 ? null : runs.get(firstIndex - 1);
    BatchRun after = lastIndex == runs.size() - 1 ? null : runs.get(lastIndex + 1);
    boolean followsDamage = first.position() > (before == null ? 0 : before.endPosition());
    boolean precedesDamage =
        last.endPosition() < (after == null ? bounds.sizeInBytes() : after.position());
    boolean followsGap = first.baseOffset() > (before == null ? segmentBase : before.nextOffset());
    boolean precedesGap = after != null && last.nextOffset() < after.baseOffset();
    return followsDamage != precedesDamage && (followsDamage ? precedesGap : followsGap);
  }

  /**
   * A wrong offset or epoch in the last batch would make this log win every election. The next
   * segment confirms the offset in a closed one, which is only doubted if it was committed.
   */
  private boolean mayBeLast(BatchRun last) {
    boolean isEpochPlausible = last.batches() > 1 || !last.epochDisputed();
    return bounds.endOffset() == SegmentBounds.OPEN_END
        ? isEpochPlausible && last.isConfirmed()
        : isEpochPlausible || !bounds.endsLog() || last.nextOffset() > bounds.keptOffset();
  }

  private List<Damage> between(List<BatchRun> runs) {
    List<Damage> damage = new ArrayList<>();
    int position = 0;
    long offset = segmentBase;
    for (BatchRun run : runs) {
      if (run.position() > position) {
        damage.add(new Damage(new OffsetRange(offset, run.baseOffset()), position, run.position()));
      }
      position = run.endPosition();
      offset = run.nextOffset();
    }
    if (position < bounds.sizeInBytes()) {
      damage.add(
          new Damage(new OffsetRange(offset, bounds.endOffset()), position, bounds.sizeInBytes()));
    }
    return damage;
  }
}
