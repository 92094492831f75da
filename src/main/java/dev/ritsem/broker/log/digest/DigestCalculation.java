package dev.ritsem.broker.log.digest;

import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordChecksums;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The calculation of a digest from the batches of a log, which are passed in order, once for each
 * pass. The digest is a sum of hashes, so it does not depend on segment boundaries:
 *
 * <ul>
 *   <li>A batch that was not compacted adds its offset, size, leader epoch and checksum, and so
 *       depends on each of its bytes.
 *   <li>Where compaction is possible, each key adds its latest committed record, unless that is a
 *       tombstone. A transaction is committed if its commit marker is within the scope.
 * </ul>
 *
 * <p>The first pass finds the outcomes of the transactions. Each further pass collects as many keys
 * as fit into {@link LatestRecords}. Not thread-safe.
 */
public final class DigestCalculation {
  private final DigestScope scope;
  private final int keysMax;
  private final boolean readsAllKeys;

  /**
   * The open transactions by producer ID. They are numbered in the order of their first batches.
   */
  private final Map<Long, Integer> openTransactions = new HashMap<>();

  private final BitSet committedTransactions = new BitSet();
  private int transactions;

  /** Null in the first pass. */
  private @Nullable LatestRecords latest;

  private long nextOffset;
  private long compactedBefore;
  private boolean hasRewrittenBatches;
  private long keysEnd;
  private long sum;

  /**
   * @param keysMax how many keys are held in memory at once
   * @param readsAllKeys false to end after one pass over the keys, with a digest of those that fit
   */
  public DigestCalculation(DigestScope scope, int keysMax, boolean readsAllKeys) {
    this.scope = scope;
    this.keysMax = keysMax;
    this.readsAllKeys = readsAllKeys;
    this.keysEnd = scope.keys().to();
    this.nextOffset = scope.offsets().from();
  }

  /**
   * Adds the next batch that overlaps the scope. The caller has verified its checksum.
   *
   * @param batch only its header is read, unless the scope {@linkplain DigestScope#includesState
   *     includes the state}
   * @return the size of the records that were read, without compression
   */
  public long add(RecordBatch batch) {
    if (latest == null) {
      addHeader(batch);
    }
    if (!scope.includesState()) {
      return 0;
    }
    LatestRecords records = latest;
    if (batch.isControl()) {
      endTransaction(batch);
    } else if (isCommitted(batch) && records != null) {
      return RecordChecksums.visit(
          batch,
          (offset, key, tombstone, checksum) ->
              addRecord(records, offset, key, tombstone, checksum));
    }
    return 0;
  }

  private void addHeader(RecordBatch batch) {
    if (batch.recordsCount() <= batch.lastOffsetDelta() || batch.hasDeleteHorizon()) {
      hasRewrittenBatches = true;
      compactedBefore = batch.nextOffset();
    } else if (batch.baseOffset() > nextOffset) {
      compactedBefore = batch.baseOffset();
    }
    nextOffset = batch.nextOffset();
    if (batch.lastOffset() >= scope.compactedBefore()) {
      long sizeAndEpoch = (long) batch.partitionLeaderEpoch() << Integer.SIZE | batch.sizeInBytes();
      sum += mix(mix(salted(batch.nextOffset()) + sizeAndEpoch) + batch.storedCrc());
    }
  }

  private void endTransaction(RecordBatch control) {
    EndTransactionMarker marker = EndTransactionMarker.in(control);
    Integer number = marker == null ? null : openTransactions.remove(control.producerId());
    if (marker != null && number != null && marker.outcome() == ControlRecordType.COMMIT) {
      committedTransactions.set(number);
    }
  }

  private boolean isCommitted(RecordBatch batch) {
    return !batch.isTransactional()
        || committedTransactions.get(
            openTransactions.computeIfAbsent(batch.producerId(), producer -> transactions++));
  }

  private void addRecord(
      LatestRecords records,
      long offset,
      @Nullable ByteBuffer key,
      boolean tombstone,
      long checksum) {
    if (!scope.offsets().contains(offset)) {
      return;
    }
    long hash = mix(salted(offset) + checksum);
    if (key != null) {
      records.put(key, tombstone ? LatestRecords.DELETED : hash);
    } else if (!scope.ignoresKeyless() && records.range().from() == scope.keys().from()) {
      sum += hash;
    }
  }

  /** Ends a pass, and returns whether the batches must be passed once more. */
  public boolean endPass() {
    openTransactions.clear();
    transactions = 0;
    if (latest == null) {
      if (nextOffset < scope.offsets().to()) {
        compactedBefore = scope.offsets().to();
      }
      latest = new LatestRecords(scope.keys(), keysMax);
      return scope.includesState();
    }
    sum += latest.sum();
    keysEnd = latest.range().to();
    KeyHashRange next = latest.range().next();
    if (next == null || keysEnd == scope.keys().to() || !readsAllKeys) {
      return false;
    }
    latest = new LatestRecords(next.endingAt(Math.min(next.to(), scope.keys().to())), keysMax);
    return true;
  }

  /**
   * The digest, after the last pass.
   *
   * @param hasCompactionMarks whether the log's other files show that it was compacted
   */
  public LogDigest result(boolean hasCompactionMarks) {
    boolean wasCompacted = hasCompactionMarks || hasRewrittenBatches;
    return new LogDigest(
        scope.offsets(), LogDigest.NOT_COPIED, keysEnd, wasCompacted, compactedBefore, sum);
  }

  private long salted(long offset) {
    return mix(mix(offset + 1) + scope.keys().salt());
  }

  /** The finalizer of SplitMix64: each bit of the input changes about half of the output. */
  static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
