package dev.ritsem.broker.log.repair;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.repair.UndecidedTransactions.LastBatch;
import dev.ritsem.broker.log.repair.UndecidedTransactions.Undecided;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The patches that give up damaged ranges whose loss an operator has accepted. Such a range may
 * have contained the abort marker of any transaction that was open before it, and the producer's
 * next commit must not commit that transaction. So each gets an abort marker at one of the lost
 * offsets.
 *
 * <p>If a range has too few offsets, it remains for now, and the markers of the other transactions
 * replace their own last batches first. Blocks.
 */
public final class DamageDiscard {

  private static final Logger LOG = LoggerFactory.getLogger(DamageDiscard.class);

  private final Disk disk;
  private final Log log;

  public DamageDiscard(Log log) {
    this.disk = log.disk();
    this.log = log;
  }

  /**
   * Gives up the records that patches still lack, and aborts the transactions that were open there.
   * Blocks.
   *
   * @param lost the first ones of {@link SegmentPatch#forDamageOf}
   * @return the patches to apply; the ranges that they leave out need another round
   */
  public List<SegmentPatch> of(List<SegmentPatch> lost) {
    UndecidedTransactions transactions = new UndecidedTransactions(disk, log);
    List<SegmentPatch> ready = new ArrayList<>();
    for (SegmentPatch patch : lost) {
      if (patch.offsets().from() < log.view().purgeMark().offset() && patch.mayBeCompactedLess()) {
        // Its source may have sent values whose tombstones are purged here.
        patch.clear();
      }
      List<Undecided> open = openAfter(patch, transactions);
      int room = (int) Math.min(open.size(), patch.missing().size());
      if (room < open.size() && !patch.isComplete()) {
        return ready.isEmpty() ? abortInPlace(open.subList(room, open.size()), patch) : ready;
      }
      LOG.warn(
          "{}: discarding the damaged offsets {} because an operator accepted the data loss",
          log.id().topicPartition(),
          patch.missing());
      skip(patch, open.subList(0, room));
      ready.add(patch);
    }
    return ready;
  }

  private List<Undecided> openAfter(SegmentPatch patch, UndecidedTransactions transactions) {
    try {
      return transactions.after(patch);
    } catch (IOException e) {
      throw new LogIoException("find the open transactions in", log.directory(), e);
    }
  }

  private List<SegmentPatch> abortInPlace(List<Undecided> transactions, SegmentPatch lost) {
    if (transactions.stream().anyMatch(one -> one.lastBatch() == null)) {
      LOG.error(
          "{}: cannot discard the damaged offsets {}: too many open transactions have no records in"
              + " the local log. Delete the records up to these offsets instead",
          log.id().topicPartition(),
          lost.missing());
      return List.of();
    }
    List<SegmentPatch> patches = new ArrayList<>();
    for (Undecided transaction : transactions) {
      LastBatch last = Objects.requireNonNull(transaction.lastBatch());
      SegmentPatch patch =
          new SegmentPatch(disk, log, log.published(), last.segment(), last.range());
      skip(patch, List.of(transaction));
      patches.add(patch);
    }
    patches.sort(Comparator.comparingLong(patch -> patch.offsets().from()));
    return List.copyOf(patches);
  }

  private void skip(SegmentPatch patch, List<Undecided> aborted) {
    for (Undecided transaction : aborted) {
      LOG.warn(
          "{}: aborting the transaction of producer {} at offsets {}, because its marker may be lost",
          log.id().topicPartition(),
          transaction.producerId(),
          patch.missing());
    }
    patch.skipRest(aborted);
  }
}
