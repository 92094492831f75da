package dev.ritsem.broker.log.repair;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.recovery.ReplayTurn;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.ScanBuffer;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the transactions that are open where the damaged ranges of a log begin. Blocks. */
final class UndecidedTransactions {

  /**
   * An open transaction.
   *
   * @param lastBatch null if it is deleted, offloaded to tiered storage, or part of a patch
   */
  record Undecided(long producerId, short producerEpoch, @Nullable LastBatch lastBatch) {}

  /** Where the newest batch of a transaction is. */
  record LastBatch(Segment segment, Damage range) {}

  private final ProducerSnapshots snapshots;
  private final Log log;
  private final PublishedView view;
  private final Map<Long, Undecided> byProducer = new TreeMap<>();
  private final Set<Segment> verified = new HashSet<>();

  /** The batches below this offset are accounted for; -1 before the first range. */
  private long readUpTo = -1;

  UndecidedTransactions(Disk disk, Log log) {
    this.snapshots = new ProducerSnapshots(disk, log.directory(), log.id());
    this.log = log;
    this.view = log.published();
  }

  /**
   * The transactions that are open after the batches of a patch, those without a last batch first.
   * Patches come in the order of their offsets, and an incomplete one must end these transactions.
   */
  List<Undecided> after(SegmentPatch patch) throws IOException {
    long upTo = patch.offsets().from();
    if (readUpTo < 0) {
      readUpTo = beginAtSnapshot(upTo);
    }
    for (int i = view.floor(readUpTo); i <= view.floor(upTo); i++) {
      requireNoUnknownDamage(i);
      read(view.segments().get(i), upTo);
    }
    patch.forEachBatch(batch -> add(batch, null));
    List<Undecided> open =
        byProducer.values().stream()
            .sorted(Comparator.comparing(one -> one.lastBatch() != null))
            .toList();
    if (!patch.isComplete()) {
      byProducer.clear();
    }
    readUpTo = patch.offsets().to();
    return open;
  }

  /** A damaged header would hide the batches behind it, and so their transactions. */
  private void requireNoUnknownDamage(int index) throws IOException {
    Segment segment = view.segments().get(index);
    List<Damage> known = segment.health().damage();
    if (verified.add(segment) && !known.containsAll(view.verify(index).damage())) {
      throw newDamage(segment);
    }
  }

  private static CorruptFileException newDamage(Segment segment) {
    return new CorruptFileException(segment.file().path(), "it has more damage than was known");
  }

  /** Returns the offset from which on the records must be read. */
  private long beginAtSnapshot(long upTo) throws IOException {
    NavigableSet<Long> offsets = snapshots.offsets();
    long firstBase = view.history().firstBase();
    offsets.add(firstBase);
    // A snapshot can outlast its segment, and with it the markers of its open transactions.
    for (long offset :
        offsets.subSet(firstBase, true, Math.max(firstBase, upTo), true).descendingSet()) {
      List<ProducerListing> transactions = openInSnapshot(offset);
      if (transactions != null) {
        long from = offset;
        for (ProducerListing producer : transactions) {
          from = Math.min(from, producer.transactionFirstOffset());
          open(producer.producerId(), producer.producerEpoch(), null);
        }
        return from;
      }
    }
    return 0;
  }

  private @Nullable List<ProducerListing> openInSnapshot(long offset) throws IOException {
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      List<ProducerState> stored = snapshots.read(offset, view.history(), turn);
      if (stored == null) {
        return null;
      }
      ProducerStates producers = new ProducerStates(log.id().topicPartition());
      stored.stream().filter(ProducerState::hasOpenTransaction).forEach(producers::restore);
      return producers.listing();
    }
  }

  private void read(Segment segment, long upTo) throws IOException {
    long replaceableFrom = Math.max(view.logStartOffset(), view.copiedUpTo());
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches =
          segment.scanner(file, 0, segment.sizeInBytes(), ScanBuffer.ofThisThread());
      while (batches.next() && batches.batch().baseOffset() < upTo) {
        if (batches.batch().baseOffset() >= readUpTo) {
          if (!batches.hasValidChecksum()) {
            segment.health().suspect();
            throw newDamage(segment);
          }
          RecordBatch batch = batches.batch();
          OffsetRange offsets = new OffsetRange(batch.baseOffset(), batch.nextOffset());
          Damage range = new Damage(offsets, batches.position(), batches.endPosition());
          add(batch, offsets.from() >= replaceableFrom ? new LastBatch(segment, range) : null);
        }
      }
    } finally {
      segment.file().release();
    }
  }

  private void add(RecordBatch batch, @Nullable LastBatch place) {
    if (batch.isControl()) {
      byProducer.remove(batch.producerId());
    } else if (batch.isTransactional()) {
      open(batch.producerId(), batch.producerEpoch(), place);
    }
  }

  private void open(long producerId, short producerEpoch, @Nullable LastBatch place) {
    byProducer.put(producerId, new Undecided(producerId, producerEpoch, place));
  }
}
