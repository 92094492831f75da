package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.broker.server.share.KeyOrder.RecordKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of a partition's records to the members of one share group, like Kafka's
 * SharePartition (KIP-932). Decides who acquires which records, and what an acknowledgement, a
 * time-out or the end of a session does to them. Not thread-safe; has no clock and no I/O.
 *
 * <p>Changes are stored by the share coordinator, one write at a time: {@link #takeWrite} has all
 * changes since the last one. Invariants: a record is held by one member at a time; its delivery
 * count never falls; a final record is never delivered again; the start offset moves only after the
 * share coordinator has stored it.
 */
final class SharePartitionCore {
  /** The result of {@link #nextDeadlineMs} while no record is acquired. */
  static final long NEVER = Long.MAX_VALUE;

  /** The result of {@link #acknowledge} if nothing has to be written. */
  static final long NO_WRITE = 0;

  /** A range in flight, with its copy in a write. */
  private static final int RANGE_BYTES = 200;

  /** An unfinished record in the order of keys, with a queue of its own. */
  private static final int KEYED_RECORD_BYTES = 320;

  private final InFlightRecords records;
  private ShareLimits limits;

  /** Null if the group is not ordered by key. */
  private @Nullable KeyOrder keyOrder;

  /** Whether records are in delivery that were acquired without regard to their keys. */
  private boolean isDraining;

  /** False if no record waits for the dead-letter topic. */
  private boolean mayHaveDeadLetters = true;

  /** Records below are deleted from the log. */
  private long logStartOffset;

  /** Number of the last write that was taken, from 1. */
  private long lastWrite;

  private boolean isWriting;
  private long startInWrite;

  /** Whether the start offset must be sent to the share coordinator. */
  private boolean isStartDirty;

  /**
   * @param startOffset of the stored state, or the one that was decided now
   * @param logEnd not the high watermark: that of a new leader may be below delivered records
   */
  SharePartitionCore(ShareState stored, long startOffset, long logEnd, ShareLimits limits) {
    this.records = new InFlightRecords(startOffset);
    this.limits = limits;
    this.keyOrder = limits.isOrderedByKey() ? new KeyOrder(startOffset) : null;
    this.isStartDirty = stored.startOffset() != startOffset;
    stored.batches().forEach(batch -> load(batch, logEnd));
  }

  /**
   * The coordinator also stores what no leader writes: a lock, a range whose end overflows, or dead
   * letters for records that do not exist. Those could be their own records, without end.
   */
  private void load(StateBatch batch, long logEnd) {
    long first = Math.max(batch.firstOffset(), records.startOffset());
    long last = Math.min(batch.lastOffset(), Long.MAX_VALUE - 1);
    DeliveryState state =
        batch.state() == DeliveryState.ACQUIRED ? DeliveryState.AVAILABLE : batch.state();
    if (state == DeliveryState.ARCHIVING) {
      last = Math.min(last, logEnd - 1);
    }
    if (first <= last) {
      records.add(new InFlightRange(first, last, state, batch.deliveryCount()));
    }
  }

  /** A change for the share coordinator. */
  record Write(long startOffset, int deliveryCompleteCount, List<StateBatch> batches) {}

  /** The limits of the group's present settings. */
  void limits(ShareLimits next) {
    limits = next;
    if (next.isOrderedByKey() != (keyOrder != null)) {
      keyOrder = next.isOrderedByKey() ? new KeyOrder(records.startOffset()) : null;
      isDraining = next.isOrderedByKey();
    }
  }

  boolean isOrderedByKey() {
    return keyOrder != null;
  }

  long startOffset() {
    return records.startOffset();
  }

  /** Whether the next records may be acquired: released ones always, new ones within the limit. */
  boolean mayAcquire() {
    KeyOrder order = keyOrder;
    if (order != null) {
      isDraining &= records.all().stream().anyMatch(InFlightRange::isInDelivery);
      return !isDraining && (order.firstReady() != null || mayReadKeys(order));
    }
    return records.firstAvailable() < records.endOffset() || records.span() < limits.inFlightMax();
  }

  /** The offset from which to read the log for {@link #acquire}. */
  long nextFetchOffset() {
    KeyOrder order = keyOrder;
    if (order != null) {
      return Math.max(Objects.requireNonNullElse(order.firstReady(), order.end()), logStartOffset);
    }
    return Math.max(records.firstAvailable(), logStartOffset);
  }

  /** Whether there is room for enough new records, so that no batch is read for each of them. */
  private boolean mayReadKeys(KeyOrder order) {
    long room = limits.inFlightMax() - (order.end() - records.startOffset());
    return room >= Math.max(1, limits.inFlightMax() / 4);
  }

  /** The log has deleted the records below: those that no member holds are given up. */
  void logStartsAt(long offset) {
    if (offset > logStartOffset) {
      logStartOffset = offset;
      records.splitAt(offset); // of a held range, only the rest may be released
      giveUp(records.startOffset(), offset - 1);
    }
  }

  /**
   * Acquires records for a member.
   *
   * @param from the {@link #nextFetchOffset} at which the log was read
   * @param batches that were read, in order; not looked at further than necessary
   * @return the ranges in order; empty if there is nothing to acquire
   */
  List<AcquiredRange> acquire(AcquireRequest request, long from, LogBatches batches, long nowMs) {
    Acquisition acquisition = new Acquisition(records, limits, request, nowMs);
    long next = from;
    for (LogBatch batch : batches) {
      if (batch.lastOffset() < next) {
        continue;
      }
      // Compaction has removed what lies between two batches.
      giveUp(next, batch.firstOffset() - 1);
      next = Math.max(next, batch.firstOffset());
      if (!batch.isForConsumers()) {
        giveUp(next, batch.lastOffset());
        if (keyOrder != null && mayReadKeys(keyOrder)) {
          keyOrder.knownTo(batch.lastOffset() + 1);
        }
      } else if (keyOrder == null) {
        acquisition.takeFrom(batch, next);
      } else {
        readKeys(keyOrder, next, batch, batches);
        acquisition.takeFirstOfKeys(keyOrder, next, batch.lastOffset());
      }
      boolean hasUnknownKeys = keyOrder != null && keyOrder.end() <= batch.lastOffset();
      if (!acquisition.hasRoom() || hasUnknownKeys) {
        break;
      }
      next = batch.lastOffset() + 1;
    }
    return acquisition.finish();
  }

  /** Adds the records of a batch to the queues of their keys, unless that was done before. */
  private void readKeys(KeyOrder order, long from, LogBatch batch, LogBatches batches) {
    if (batch.lastOffset() < order.end() || !mayReadKeys(order)) {
      return;
    }
    long next = Math.max(from, order.end());
    long end = Math.min(batch.lastOffset() + 1, records.startOffset() + limits.inFlightMax());
    List<RecordKey> keys = batches.keys(batch, next, end);
    if (keys == null) {
      return;
    }
    for (RecordKey record : keys) {
      giveUp(next, record.offset() - 1);
      next = record.offset() + 1;
      InFlightRange range = records.at(record.offset());
      if (range == null || range.isAvailable()) {
        order.add(record);
      }
    }
    giveUp(next, end - 1);
    order.knownTo(end);
  }

  /** Archives records that are not acquired and do not exist for this group. */
  private void giveUp(long first, long last) {
    long next = Math.max(first, records.startOffset());
    while (next <= last) {
      InFlightRange range = records.at(next);
      if (range == null) {
        long end = Math.min(last, records.nextRangeFrom(next) - 1);
        records.addArchived(next, end);
        finished(next, end);
        next = end + 1;
      } else {
        long end = Math.min(last, range.last);
        if (range.isAvailable()) {
          records.within(next, end).forEach(one -> one.state = DeliveryState.ARCHIVED);
          finished(next, end);
        }
        next = end + 1;
      }
    }
  }

  private void finished(long first, long last) {
    if (keyOrder != null) {
      keyOrder.finished(first, last);
    }
  }

  /**
   * The result of an acknowledgement.
   *
   * @param error all ranges are refused together
   * @param write the number of the write that has to be stored before the response; {@link
   *     #NO_WRITE} if there is none
   */
  record Acknowledged(ErrorCode error, long write) {}

  /** Applies a member's acknowledgements, all of them or none. */
  Acknowledged acknowledge(String memberId, List<AcknowledgedRange> ranges, long nowMs) {
    for (AcknowledgedRange range : ranges) {
      ErrorCode error = check(memberId, range);
      if (error != ErrorCode.NONE) {
        return new Acknowledged(error, NO_WRITE);
      }
    }
    long write = NO_WRITE;
    for (AcknowledgedRange range : ranges) {
      write = Math.max(write, apply(memberId, range, nowMs));
    }
    return new Acknowledged(ErrorCode.NONE, write);
  }

  private ErrorCode check(String memberId, AcknowledgedRange acknowledged) {
    if (acknowledged.lastOffset() >= records.endOffset()) {
      return ErrorCode.INVALID_REQUEST;
    }
    long next = Math.max(acknowledged.firstOffset(), records.startOffset());
    while (next <= acknowledged.lastOffset()) {
      InFlightRange range = records.at(next);
      if (range == null || !(range.isHeldBy(memberId) || isRepeated(memberId, range))) {
        return ErrorCode.INVALID_RECORD_STATE;
      }
      next = range.last + 1;
    }
    return ErrorCode.NONE;
  }

  /** Whether the same member has settled the range before, and has perhaps had no response. */
  private static boolean isRepeated(String memberId, InFlightRange range) {
    return range.state != DeliveryState.ACQUIRED && memberId.equals(range.memberId);
  }

  /** Returns the number of the write that stores the new states. */
  private long apply(String memberId, AcknowledgedRange acknowledged, long nowMs) {
    long write = NO_WRITE;
    long next = Math.max(acknowledged.firstOffset(), records.startOffset());
    while (next <= acknowledged.lastOffset()) {
      AcknowledgeType type = acknowledged.typeOf(next);
      long end = next;
      while (end < acknowledged.lastOffset()
          && (acknowledged.types().size() == 1 || acknowledged.typeOf(end + 1) == type)) {
        end = acknowledged.types().size() == 1 ? acknowledged.lastOffset() : end + 1;
      }
      for (InFlightRange range : List.copyOf(records.within(next, end))) {
        if (range.isHeldBy(memberId)) {
          apply(type, range, nowMs);
        }
        write = Math.max(write, writeOf(range));
      }
      next = end + 1;
    }
    return write;
  }

  private void apply(AcknowledgeType type, InFlightRange range, long nowMs) {
    switch (type) {
      case RENEW -> range.lockedUntilMs = nowMs + limits.lockDurationMs();
      case RELEASE -> release(range);
      case ACCEPT -> settle(range, DeliveryState.ACKNOWLEDGED);
      case REJECT -> {
        range.isRejected = true;
        settle(range, givenUp());
      }
      case GAP -> settle(range, DeliveryState.ARCHIVED);
    }
  }

  private long writeOf(InFlightRange range) {
    if (range.isDirty) {
      return lastWrite + 1;
    }
    return range.isInWrite ? lastWrite : NO_WRITE;
  }

  private void settle(InFlightRange range, DeliveryState state) {
    records.endHolding(range);
    range.state = state;
    range.isDirty = true;
  }

  private void release(InFlightRange range) {
    records.endHolding(range);
    range.memberId = null;
    range.isDirty = true;
    if (range.last < logStartOffset) {
      range.state = DeliveryState.ARCHIVED;
    } else if (range.deliveryCount >= limits.deliveryCountLimit()) {
      range.state = givenUp();
    } else {
      range.state = DeliveryState.AVAILABLE;
      records.becameAvailable(range.first);
      if (keyOrder != null) {
        keyOrder.released(range.first, range.last);
      }
    }
  }

  /** The state of records that are not delivered any more. */
  private DeliveryState givenUp() {
    mayHaveDeadLetters |= limits.hasDeadLetters();
    return limits.hasDeadLetters() ? DeliveryState.ARCHIVING : DeliveryState.ARCHIVED;
  }

  /**
   * The first records that have to be written to the dead-letter topic. Their state is stored, so
   * that a new leader writes them if this one does not.
   */
  List<GivenUpRecord> deadLetters(int max) {
    List<GivenUpRecord> letters = new ArrayList<>();
    if (!mayHaveDeadLetters) {
      return letters;
    }
    mayHaveDeadLetters = false;
    for (InFlightRange range : records.all()) {
      mayHaveDeadLetters |= range.state == DeliveryState.ARCHIVING;
      if (range.state == DeliveryState.ARCHIVING && !range.isDirty && !range.isInWrite) {
        // A new leader does not know whether a member rejected the record.
        boolean isRejected = range.isRejected || range.deliveryCount < limits.deliveryCountLimit();
        for (long next = range.first; next <= range.last && letters.size() < max; next++) {
          letters.add(new GivenUpRecord(next, range.deliveryCount, isRejected));
        }
      }
    }
    return letters;
  }

  /** Dead letters have been written, in order. Consecutive ones do not split their range. */
  void archive(List<GivenUpRecord> letters) {
    int first = 0;
    for (int i = 0; i < letters.size(); i++) {
      long last = letters.get(i).offset();
      if (i + 1 == letters.size() || letters.get(i + 1).offset() != last + 1) {
        records
            .within(letters.get(first).offset(), last)
            .forEach(range -> settle(range, DeliveryState.ARCHIVED));
        first = i + 1;
      }
    }
  }

  /** Releases all that a member holds, because its session has ended; false if it has nothing. */
  boolean releaseAll(String memberId) {
    List<InFlightRange> held = records.heldBy(memberId);
    held.forEach(this::release);
    return !held.isEmpty();
  }

  /** Releases the records whose lock has timed out; returns how many. */
  long releaseExpired(long nowMs) {
    long released = 0;
    for (InFlightRange range : records.all()) {
      if (range.state == DeliveryState.ACQUIRED && range.lockedUntilMs <= nowMs) {
        release(range);
        released += range.size();
      }
    }
    return released;
  }

  /** When to call {@link #releaseExpired} next; {@link #NEVER} if no record is acquired. */
  long nextDeadlineMs() {
    long next = NEVER;
    for (InFlightRange range : records.all()) {
      if (range.state == DeliveryState.ACQUIRED) {
        next = Math.min(next, range.lockedUntilMs);
      }
    }
    return next;
  }

  /** Whether {@link #takeWrite} has something to store. */
  boolean hasWrite() {
    return !isWriting
        && (isStartDirty
            || records.finalUpTo() > records.startOffset()
            || records.all().stream().anyMatch(range -> range.isDirty));
  }

  /** Whether no record is held or waits for its letter, and all changes are stored. */
  boolean isIdle() {
    return !isWriting
        && !hasWrite()
        && records.all().stream().noneMatch(range -> range.state.isUnsettled());
  }

  /** All changes since the last write. {@link #written} follows, before the next one is taken. */
  Write takeWrite() {
    isWriting = true;
    isStartDirty = false;
    lastWrite++;
    startInWrite = records.finalUpTo();
    List<StateBatch> changes = new ArrayList<>();
    long complete = 0;
    for (InFlightRange range : records.all()) {
      boolean isAboveStart = range.first >= startInWrite;
      if (isAboveStart && range.state.isFinal()) {
        complete += range.size();
      }
      if (range.isDirty) {
        range.isDirty = false;
        range.isInWrite = true;
        if (isAboveStart) {
          changes.add(stored(range));
        }
      }
    }
    return new Write(startInWrite, (int) Math.min(complete, Integer.MAX_VALUE), changes);
  }

  /**
   * An acquired record is stored in its previous state, because the next leader does not know its
   * member.
   */
  private static StateBatch stored(InFlightRange range) {
    return range.state == DeliveryState.ACQUIRED
        ? new StateBatch(
            range.first, range.last, DeliveryState.AVAILABLE, (short) (range.deliveryCount - 1))
        : new StateBatch(range.first, range.last, range.state, range.deliveryCount);
  }

  /**
   * The write has ended.
   *
   * @param isStored otherwise its changes become part of the next one
   * @return its number
   */
  long written(boolean isStored) {
    isWriting = false;
    isStartDirty |= !isStored;
    for (InFlightRange range : records.all()) {
      if (range.isInWrite) {
        range.isInWrite = false;
        range.isDirty |= !isStored;
        if (isStored && !range.isDirty && range.state != DeliveryState.ACQUIRED) {
          range.memberId = null;
        }
        if (range.isSettled()) {
          finished(range.first, range.last);
        }
      }
    }
    if (isStored) {
      records.moveStart(startInWrite);
      records.joinSettled();
      if (keyOrder != null) {
        keyOrder.knownTo(records.startOffset());
      }
    }
    return lastWrite;
  }

  /** About how much heap it would take after these acknowledgements, at most. */
  long heapBytesAfter(List<AcknowledgedRange> ranges) {
    long splits = ranges.stream().mapToLong(AcknowledgedRange::splitsMax).sum();
    long keyed = keyOrder == null ? 0 : keyOrder.size();
    return (records.all().size() + splits) * RANGE_BYTES + keyed * KEYED_RECORD_BYTES;
  }

  /** The number of offsets in flight, with finished ones in between. */
  long inFlightCount() {
    return records.span();
  }

  /** How many records up to the end of the log are not finished. */
  long lag(long logEnd) {
    long finished = 0;
    for (InFlightRange range : records.all()) {
      finished += range.state.isFinal() ? range.size() : 0;
    }
    return Math.max(0, logEnd - records.startOffset() - finished);
  }

  /** The ranges in flight, for tests and metrics. */
  Collection<InFlightRange> inFlight() {
    return records.all();
  }
}
