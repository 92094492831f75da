package dev.ritsem.broker.server.share;

import dev.ritsem.broker.coordinator.share.DeliveryState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request of a member for records: acquires them until its limits are reached. */
final class Acquisition {
  private final InFlightRecords records;
  private final ShareLimits limits;
  private final AcquireRequest request;
  private final long nowMs;
  private final List<AcquiredRange> acquired = new ArrayList<>();
  private long count;
  private boolean isComplete;

  /** The latest acquired range, if it may contain a poison record. */
  private @Nullable InFlightRange suspect;

  Acquisition(InFlightRecords records, ShareLimits limits, AcquireRequest request, long nowMs) {
    this.records = records;
    this.limits = limits;
    this.request = request;
    this.nowMs = nowMs;
  }

  /** Returns what was acquired, in order. */
  List<AcquiredRange> finish() {
    for (AcquiredRange delivery : acquired) {
      if (delivery.deliveryCount() == 1) {
        records
            .within(delivery.firstOffset(), delivery.lastOffset())
            .forEach(range -> range.firstDelivery = delivery);
      }
    }
    return acquired;
  }

  boolean hasRoom() {
    return !isComplete && count < request.maxRecords();
  }

  /** Acquires from one batch of the log: all of it unless the limit is strict. */
  void takeFrom(LogBatch batch, long first) {
    long last = batch.lastOffset();
    long next = first;
    while (next <= last && !isComplete) {
      if (request.isStrict() && !hasRoom()) {
        return;
      }
      InFlightRange range = records.at(next);
      if (suspect != null && !failedTogether(suspect, range)) {
        isComplete = true;
      } else if (range == null) {
        long end = Math.min(last, records.nextRangeFrom(next) - 1);
        next = takeNew(next, end);
      } else {
        long end = Math.min(last, range.last);
        next =
            range.isAvailable()
                ? takeAgain(range, next, end, last - batch.firstOffset() + 1)
                : end + 1;
      }
    }
  }

  /** Acquires those records of one batch that are the next ones of their keys. */
  void takeFirstOfKeys(KeyOrder order, long first, long last) {
    for (long offset : order.ready(first, last)) {
      if (!hasRoom()) {
        return;
      }
      InFlightRange range = records.at(offset);
      if (range == null) {
        records.add(new InFlightRange(offset, offset, DeliveryState.AVAILABLE, (short) 0));
      } else if (isSuspicious(range.deliveryCount)) {
        isComplete = true;
        if (count > 0) {
          return;
        }
      }
      records.within(offset, offset).forEach(this::take);
      order.acquired(offset);
    }
  }

  private long takeNew(long first, long last) {
    long room = limits.inFlightMax() - (first - records.startOffset());
    boolean isBehindEnd = first >= records.endOffset();
    if (isBehindEnd && room <= 0) {
      isComplete = true;
      return first;
    }
    long end = last;
    if (request.isStrict()) {
      end = Math.min(last, first + request.maxRecords() - count - 1);
      end = isBehindEnd ? Math.min(end, first + room - 1) : end;
    }
    InFlightRange fresh = new InFlightRange(first, end, DeliveryState.AVAILABLE, (short) 0);
    records.add(fresh);
    take(fresh);
    return end + 1;
  }

  /**
   * Takes a released range. One that was delivered several times may have a record that makes
   * consumers fail: it is delivered in smaller and smaller parts, separately from others.
   */
  private long takeAgain(InFlightRange range, long first, long last, long batchSize) {
    long end = last;
    boolean isSuspect = isSuspicious(range.deliveryCount);
    if (isSuspect) {
      if (count > 0 && suspect == null) {
        isComplete = true;
        return first;
      }
      AcquiredRange whole = range.firstDelivery;
      long size = whole == null ? batchSize : whole.lastOffset() - whole.firstOffset() + 1;
      long endOfPart = first + partOf(size, range.deliveryCount) - count - 1;
      isComplete = endOfPart <= last;
      end = Math.min(last, endOfPart);
    }
    if (request.isStrict()) {
      end = Math.min(end, first + request.maxRecords() - count - 1);
    }
    records.within(first, end).forEach(this::take);
    suspect = isSuspect ? records.at(end) : null;
    return end + 1;
  }

  private static boolean failedTogether(InFlightRange acquired, @Nullable InFlightRange next) {
    return next != null
        && next.firstDelivery != null
        && next.firstDelivery.equals(acquired.firstDelivery)
        && next.deliveryCount == acquired.deliveryCount - 1;
  }

  private void take(InFlightRange range) {
    records.hold(range, request.memberId());
    range.deliveryCount = (short) Math.min(range.deliveryCount + 1, Short.MAX_VALUE);
    range.lockedUntilMs = nowMs + limits.lockDurationMs();
    count += range.size();
    addAcquired(range);
  }

  /** Joins neighbours with the same count until they have the wanted size. */
  private void addAcquired(InFlightRange range) {
    int newest = acquired.size() - 1;
    AcquiredRange before = newest < 0 ? null : acquired.get(newest);
    if (before != null
        && before.lastOffset() + 1 == range.first
        && before.deliveryCount() == range.deliveryCount
        && before.lastOffset() - before.firstOffset() + 1 < request.batchSize()) {
      acquired.set(
          newest, new AcquiredRange(before.firstOffset(), range.last, range.deliveryCount));
    } else {
      acquired.add(new AcquiredRange(range.first, range.last, range.deliveryCount));
    }
  }

  /** From this count on a range may contain a record that makes consumers fail. */
  private int suspiciousCount() {
    return Math.max(2, (limits.deliveryCountLimit() + 1) / 2);
  }

  private boolean isSuspicious(int deliveryCount) {
    return deliveryCount >= suspiciousCount();
  }

  private long partOf(long size, int deliveryCount) {
    boolean isLastDelivery =
        limits.deliveryCountLimit() > 2 && deliveryCount >= limits.deliveryCountLimit() - 1;
    return isLastDelivery ? 1 : Math.max(1, size >> (deliveryCount - suspiciousCount() + 1));
  }
}
