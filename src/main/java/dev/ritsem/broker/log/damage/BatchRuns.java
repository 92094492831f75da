package dev.ritsem.broker.log.damage;

import dev.ritsem.broker.log.damage.BatchRun.Evidence;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the batches that a {@link BatchSearch} finds into runs, and notes the evidence for their
 * offsets. A base offset is confirmed if the records before it add up to it, or if the next header
 * continues it. It is contradicted if it leaves a gap where a batch is known to have ended.
 */
final class BatchRuns {
  /** Choosing among the runs takes quadratic time. */
  private static final int RUNS_MAX = 8_192;

  /**
   * Each batch of a compacted segment can be a run. They are joined once this many later ones are
   * in order with them.
   */
  private static final int RUNS_BEFORE_JOINING = 8;

  private final long segmentBase;
  private final SegmentBounds bounds;
  private final List<BatchRun> runs = new ArrayList<>();
  private final List<BatchRun> enclosed = new ArrayList<>();

  /** The offset at which the next batch begins if the log has no gap there. */
  private long expectedOffset;

  /** Whether damage may hide records that {@link #expectedOffset} does not count. */
  private boolean mayLackRecords;

  /** The confirmed run with the highest offsets. */
  private @Nullable BatchRun furthest;

  /** Whether a batch may have followed a real gap, which that offset does not count either. */
  private boolean mayLackGap;

  /** How many of the last runs touch each other, in the order of their offsets. */
  private int inOrder;

  BatchRuns(long segmentBase, SegmentBounds bounds) {
    this.segmentBase = segmentBase;
    this.bounds = bounds;
    this.expectedOffset = segmentBase;
  }

  /** In the order of their positions. */
  List<BatchRun> list() {
    return Stream.concat(runs.stream(), enclosed.stream())
        .sorted(Comparator.comparingInt(BatchRun::position))
        .toList();
  }

  boolean isFull() {
    return runs.size() + enclosed.size() >= RUNS_MAX;
  }

  /** Lets the header at a position confirm the run before it; returns the offset it should have. */
  long visit(RecordBatch header, int position) {
    BatchRun last = runContinuedBy(header, position);
    if (last != null && !last.isContradicted()) {
      runs.set(runs.size() - 1, last.with(Evidence.CONFIRMED));
      expectedOffset = last.nextOffset();
      mayLackRecords = false;
      furthest = furthest != null && furthest.nextOffset() > last.nextOffset() ? furthest : last;
      mayLackGap = false;
    }
    return expectedOffset;
  }

  /** Adds a visited batch with a valid checksum. */
  void add(RecordBatch batch, int position) {
    Evidence evidence = evidenceFor(batch, position);
    mayLackGap |= evidence == Evidence.NONE;
    expectedOffset += batch.lastOffsetDelta() + 1L;
    add(batch, position, evidence);
  }

  /**
   * Notes a batch that may be part of a record's value, if it could also be a committed batch.
   *
   * @return whether it could
   */
  boolean addEnclosed(RecordBatch batch, int position) {
    boolean mayBeKept =
        bounds.allow(batch, segmentBase) && batch.baseOffset() < bounds.keptOffset();
    if (mayBeKept) {
      enclosed.add(BatchRun.of(batch, position, Evidence.CONTRADICTED, false));
    }
    return mayBeKept;
  }

  /**
   * Counts a visited batch whose checksum is wrong.
   *
   * @param isWhole whether it is known to end where the next batch may begin
   */
  void addDamaged(RecordBatch header, boolean isWhole) {
    // The two fields agree unless one is damaged, or the batch is compacted.
    boolean hasCount = header.recordsCount() == header.lastOffsetDelta() + 1L;
    expectedOffset += hasCount ? header.recordsCount() : 0;
    mayLackRecords |= !hasCount || !isWhole;
  }

  private Evidence evidenceFor(RecordBatch batch, int position) {
    BatchRun last = runContinuedBy(batch, position);
    long kept = bounds.keptOffset();
    if (last != null) {
      return last.evidence();
    }
    // Compaction may have removed that batch, here from a closed segment, or on the leader.
    boolean isUncompacted = bounds.endOffset() == SegmentBounds.OPEN_END && !bounds.compacted();
    boolean mustContinue = isUncompacted && !mayLackRecords && !mayLackGap;
    if (mustContinue && expectedOffset < kept && kept <= batch.baseOffset()) {
      return Evidence.CONTRADICTED;
    }
    if (isTooFarAhead(batch, position)) {
      return Evidence.CONTRADICTED;
    }
    // A file may have been cut behind a batch whose damaged offset happens to fit.
    boolean endsAsKnown =
        !mustContinue
            && position + batch.sizeInBytes() == bounds.sizeInBytes()
            && (batch.nextOffset() == kept || batch.nextOffset() == bounds.endOffset());
    boolean isCounted = !mayLackRecords && batch.baseOffset() == expectedOffset;
    return isCounted || endsAsKnown ? Evidence.CONFIRMED : Evidence.NONE;
  }

  /**
   * Whether a batch that nothing vouches for skips more offsets than there are bytes since the last
   * confirmed one. A misdirected write can bring such batches from another log.
   */
  private boolean isTooFarAhead(RecordBatch batch, int position) {
    long offsets = batch.baseOffset() - (furthest == null ? segmentBase : furthest.nextOffset());
    int bytes = position - (furthest == null ? 0 : furthest.endPosition());
    return bounds.endOffset() == SegmentBounds.OPEN_END
        && !bounds.compacted()
        && batch.baseOffset() > bounds.keptOffset()
        && batch.baseOffset() != expectedOffset
        && !mayLackGap
        && offsets > bytes;
  }

  private @Nullable BatchRun runContinuedBy(RecordBatch header, int position) {
    BatchRun last = runs.isEmpty() ? null : runs.getLast();
    return last != null
            && last.endPosition() == position
            && last.nextOffset() == header.baseOffset()
        ? last
        : null;
  }

  private void add(RecordBatch batch, int position, Evidence evidence) {
    if (!bounds.allow(batch, segmentBase)) {
      return;
    }
    BatchRun run = BatchRun.of(batch, position, evidence, bounds.epochs().dispute(batch));
    BatchRun continued = runContinuedBy(batch, position);
    if (continued != null && continued.lastEpoch() == run.firstEpoch()) {
      runs.set(runs.size() - 1, continued.joinedWith(run));
      return;
    }
    BatchRun last = runs.isEmpty() ? null : runs.getLast();
    boolean follows = last != null && last.touches(run) && last.mayPrecede(run);
    inOrder = run.isContradicted() ? 0 : follows ? inOrder + 1 : 1;
    runs.add(run);
    // The first of them stays apart, because damage may border on it.
    if (inOrder > RUNS_BEFORE_JOINING + 2) {
      int second = runs.size() - inOrder + 1;
      runs.set(
          second, runs.get(second).joinedWith(runs.remove(second + 1)).with(Evidence.CONFIRMED));
      inOrder--;
    }
  }
}
