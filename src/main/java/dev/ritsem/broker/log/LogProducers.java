package dev.ritsem.broker.log;

import dev.ritsem.broker.log.producer.AppendAges;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.recovery.SnapshotAges;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a log knows about its idempotent producers, and when it forgets them. For the writer's
 * thread, unless a method says otherwise.
 */
public final class LogProducers {
  private static final Logger LOG = LoggerFactory.getLogger(LogProducers.class);

  private final Log log;
  private final ProducerStates states;
  private final ProducerSnapshots snapshots;
  private final AppendAges appendAges;
  private boolean wereMany;

  /** The time of the last early expiry until it is written; otherwise 0. */
  private long unwrittenExpiryMs;

  LogProducers(Log log, ProducerStates states, ProducerSnapshots snapshots, AppendAges appendAges) {
    this.log = log;
    this.states = states;
    this.snapshots = snapshots;
    this.appendAges = appendAges;
  }

  public List<ProducerListing> listing() {
    return states.listing();
  }

  /** Whether a batch would add a producer. */
  public boolean isNew(RecordBatch batch) {
    return states.isNew(batch);
  }

  /** Whether a batch is the first of a producer that a snapshot had between two transactions. */
  public boolean isResumed(RecordBatch batch) {
    return states.isResumed(batch);
  }

  /** Of how many producers the log has only markers. */
  public int countWithoutRecords() {
    return states.countWithoutRecords();
  }

  /** Whether an idempotent producer has appended this batch before. */
  public boolean isDuplicate(RecordBatch batch) {
    return states.findDuplicate(batch) != null;
  }

  /**
   * The sequence with which a producer's next batch has to begin, in the epoch of the given one. 0
   * if the log does not know the producer.
   */
  public int expectedSequence(RecordBatch batch) {
    return states.expectedSequence(batch.producerId(), batch.producerEpoch());
  }

  /**
   * Whether a producer's transaction is open in this log in this epoch: then its batches are
   * appended without further ado. Any thread; true at one moment and perhaps not at the next.
   */
  public boolean hasOpenTransaction(long producerId, short producerEpoch) {
    return states.open().has(producerId, producerEpoch);
  }

  /** The same in any epoch. */
  public boolean hasOpenTransaction(long producerId) {
    return states.open().has(producerId);
  }

  /** A client's batch was refused for a lack of memory or space. */
  public void refusedEarly(RecordBatch batch) {
    states.refusedEarly(batch);
  }

  /** See {@link ProducerStates#shed}. */
  public void shed(BooleanSupplier isCrowded) {
    states.shed(isCrowded);
  }

  /**
   * Forgets producers that have been silent for too long. That is an hour if they are many, or
   * memory is short.
   */
  public int expire(boolean isCrowded) {
    int expired = states.expire(log.nowMs(), log.config().producerIdExpirationMs(), isCrowded);
    return expired + expireEarly(isCrowded);
  }

  /**
   * Forgets only those that were silent for an hour, if it is needed. The time of day can jump, so
   * {@link AppendAges} must have shown that hour, now or {@linkplain SnapshotAges before a
   * restart}.
   */
  public int expireEarly(boolean isCrowded) {
    // Asked even if producers are few: it makes the marks that a later shortage needs.
    long oldBefore = appendAges.oldBefore(log.config().earlyExpirationMs());
    if (unwrittenExpiryMs > 0) {
      ActiveFile.requireOwnDirectory(log);
      writeExpiryTime();
    }
    if (!states.areMany(isCrowded)) {
      wereMany = false;
      return 0;
    }
    if (!wereMany) {
      // The snapshots begin here. Out of step with the marks, each would be confirmed later.
      appendAges.mark();
      wereMany = true;
    }
    ActiveFile.requireOwnDirectory(log);
    SnapshotAges ages = snapshotAges();
    try {
      ages.note(logEndOffset(), states.all());
    } catch (IOException e) {
      // A full disk must not take the log offline. Earlier snapshots still count.
      LOG.warn("{} cannot be written: {}", snapshots.at(logEndOffset()), e.getMessage());
    }
    if (!states.areTooMany(isCrowded)) {
      return 0;
    }
    try {
      long nowMs = log.nowMs();
      long confirmed = ages.confirmUpTo(oldBefore, logEndOffset());
      int expired = states.expireEarly(nowMs, confirmed);
      if (confirmed > 0) {
        unwrittenExpiryMs = nowMs;
        writeExpiryTime();
      }
      if (expired > 0) {
        log.producersExpired();
      }
      return expired;
    } catch (IOException e) {
      LOG.warn("{}: no producers expire early, because {}", log.directory(), e.getMessage());
      return 0;
    }
  }

  /** Writes the time of the last early expiry if it is due. A failure leaves it due. */
  void writeExpiryTime() {
    if (unwrittenExpiryMs == 0) {
      return;
    }
    try {
      snapshots.expiredEarlyAt(unwrittenExpiryMs);
      unwrittenExpiryMs = 0;
    } catch (IOException e) {
      LOG.warn("{}: expired producers may return, because {}", log.directory(), e.getMessage());
    }
  }

  /** Writes the snapshot at the log end. */
  void writeSnapshot() throws IOException {
    snapshotAges().write(logEndOffset(), states.all());
  }

  private SnapshotAges snapshotAges() {
    return new SnapshotAges(
        log.disk(),
        snapshots,
        log.published().history(),
        log.nowMs(),
        log.config().earlyExpirationMs());
  }

  private long logEndOffset() {
    return log.published().logEndOffset();
  }
}
