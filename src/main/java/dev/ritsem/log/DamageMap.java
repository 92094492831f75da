package dev.ritsem.log;

import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.model.OffsetRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The intact and the damaged parts of a segment. Checksums leave out base offsets and leader
 * epochs, and a misdirected write puts valid batches in the wrong place. So the intact batches are
 * the largest set of valid ones that can all be right, and the rest is damage. No single batch
 * decides about those behind it.
 */
final class DamageMap {
  private final long segmentBase;
  private final SegmentBounds bounds;
  private final List<BatchRun> found;
  private final List<BatchRun> intact;

  private DamageMap(long segmentBase, SegmentBounds bounds, DiskFile file) throws IOException {
    this.segmentBase = segmentBase;
    this.bounds = bounds;
    this.found = BatchSearch.runsIn(file, segmentBase, bounds);
    List<BatchRun> consistent = largestConsistent(found.stream().filter(this::isPossible).toList());
    this.intact = believed(consistent, showsFaultyDisk(between(consistent), file));
  }

  /** Reads the whole file. Blocks. */
  static DamageMap of(DiskFile file, long segmentBase, SegmentBounds bounds) throws IOException {
    return new DamageMap(segmentBase, bounds, file);
  }

  /** In order. */
  List<BatchRun> intact() {
    return intact;
  }

  /** In order. Damage at the end of the file reaches up to the end offset of the bounds. */
  List<Damage> damage() {
    return between(intact);
  }

  /** The offset after the last intact batch. */
  long nextOffset() {
    return intact.isEmpty() ? segmentBase : intact.get(intact.size() - 1).nextOffset();
  }

  /** Whether a damaged range has a valid batch that may be flushed or committed. */
  boolean mayHideKeptBatch(Damage damage) {
    return found.stream()
        .filter(run -> run.position() >= damage.position() && run.position() < damage.endPosition())
        .anyMatch(
            run ->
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
      int before = -1;
      for (int j = 0; j < i; j++) {
        if ((before < 0 || weights[j] > weights[before]) && runs.get(j).mayPrecede(runs.get(i))) {
          before = j;
        }
      }
      predecessors[i] = before;
      weights[i] = weightOf(runs.get(i)) + (before < 0 ? 0 : weights[before]);
      best = best < 0 || weights[i] > weights[best] ? i : best;
    }
    List<BatchRun> chosen = new ArrayList<>();
    for (int i = best; i >= 0; i = predecessors[i]) {
      chosen.add(runs.get(i));
    }
    Collections.reverse(chosen);
    return chosen;
  }

  /** The number of batches counts first; the evidence decides between equal numbers. */
  private static long weightOf(BatchRun run) {
    return 4L * run.batches() + (run.isConfirmed() ? 2 : 0) + (run.epochDisputed() ? 0 : 1);
  }

  /** Whether there is more damage than a last write that did not complete. */
  private static boolean showsFaultyDisk(List<Damage> damage, DiskFile file) throws IOException {
    return damage.size() > 1
        || (damage.size() == 1 && !InterruptedWrite.isTornEnd(damage.get(0), file));
  }

  /** Leaves out the runs for which it is not enough that nothing contradicts them. */
  private List<BatchRun> believed(List<BatchRun> consistent, boolean diskIsFaulty) {
    List<BatchRun> runs = new ArrayList<>(consistent);
    if (!runs.isEmpty() && !mayBeLast(runs.get(runs.size() - 1))) {
      runs.remove(runs.size() - 1);
    }
    if (diskIsFaulty && !bounds.compacted()) {
      // Gaps may be wrong base offsets or positions now, and not the result of a former compaction.
      runs.removeIf(run -> !run.isConfirmed());
      return IntStream.range(0, runs.size())
          .filter(index -> !liesBetweenGapAndDamage(runs, index))
          .mapToObj(runs::get)
          .toList();
    }
    return List.copyOf(runs);
  }

  /** Whether offsets without bytes are missing on one side of a run, and damage is on the other. */
  private boolean liesBetweenGapAndDamage(List<BatchRun> runs, int index) {
    BatchRun run = runs.get(index);
    BatchRun before = index == 0 ? null : runs.get(index - 1);
    BatchRun after = index == runs.size() - 1 ? null : runs.get(index + 1);
    boolean followsDamage = run.position() > (before == null ? 0 : before.endPosition());
    boolean precedesDamage =
        run.endPosition() < (after == null ? bounds.sizeInBytes() : after.position());
    boolean followsGap = run.baseOffset() > (before == null ? segmentBase : before.nextOffset());
    boolean precedesGap = after != null && run.nextOffset() < after.baseOffset();
    return followsDamage != precedesDamage && (followsDamage ? precedesGap : followsGap);
  }

  /** No later batch limits the offsets and the epoch of the last run. */
  private boolean mayBeLast(BatchRun run) {
    if (bounds.endOffset() == SegmentBounds.OPEN_END) {
      // With a wrong offset or epoch, this log would win every election.
      return run.isConfirmed() && (run.batches() > 1 || !run.epochDisputed());
    }
    return run.isConfirmed() || bounds.compacted() || run.endPosition() == bounds.sizeInBytes();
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
