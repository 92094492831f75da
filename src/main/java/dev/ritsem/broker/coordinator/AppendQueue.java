package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.coordinator.PendingWrite.Entry;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queue of appends to one coordinator partition. A write is appended whole or not at all. Not
 * thread-safe; has no I/O.
 *
 * <p>While one batch is in flight, the writes that fit into one batch collect for the next. Records
 * of another producer's transaction and markers need a batch of their own. It is appended as soon
 * as the log has stored the batch before, and both wait for the replicas together. A marker follows
 * another marker at once, because nothing is built on one, and a user can end thousands of
 * transactions at a time.
 *
 * <p>When a write is refused, later writes of the same entity are void, because they were built on
 * it, and are dropped. They are all waiting here: only the newest batch can be a refused write,
 * because the next one is appended only after the log has stored it.
 */
final class AppendQueue {
  /** Maximum number of batches that wait for the replicas. */
  static final int IN_FLIGHT_MAX = 100;

  /** Each batch takes trips through the event loop, and all that is behind it waits for them. */
  static final int SEPARATE_WRITES_MAX = 32;

  private static final int ROOM_FOR_HEADER_BYTES = 512;

  private final Compression codec;
  private final ObjLongConsumer<String> charge;
  private final Deque<Item> waiting = new ArrayDeque<>();

  /** By account, the waiting writes that cannot share a batch with ordinary ones. */
  private final Limiter<String> separateWrites = new Limiter<>();

  private long waitingBytes;
  private long inFlightBytes;
  private int waitingMarkers;
  private long lastNumber;

  /** Batches that were handed out and are not settled, oldest first. */
  private final Deque<InFlight> inFlight = new ArrayDeque<>();

  /**
   * @param charge gets the account and the size of each write, and the negative size once it is
   *     gone
   */
  AppendQueue(Compression codec, ObjLongConsumer<String> charge) {
    this.charge = charge;
    this.codec = codec;
  }

  /** An item to append; exactly one field is set. */
  record Item(@Nullable PendingWrite write, @Nullable Marker marker) {
    boolean fitsBehind(Item first) {
      return write != null
          && first.write != null
          && !write.isRefused()
          && !first.write.isRefused()
          && write.producerId() == first.write.producerId()
          && write.producerEpoch() == first.write.producerEpoch()
          && Objects.equals(write.guard(), first.write.guard());
    }
  }

  /**
   * The end of a transaction.
   *
   * @param done completed with NONE when the marker is committed
   */
  record Marker(TransactionEnd end, CompletableFuture<ErrorCode> done) {}

  /**
   * Items that are appended together.
   *
   * @param number unique in this queue
   * @param error NONE, or why the items cannot be appended; there are no batches then
   */
  record Batch(long number, List<Item> items, @Nullable ValidatedBatches batches, ErrorCode error) {
    private long sizeInBytes() {
      return batches == null ? 0 : batches.sizeInBytes();
    }

    private boolean isMarker() {
      return items.get(0).marker() != null;
    }

    /** All items of a batch have the same guard. */
    @Nullable VerificationGuard guard() {
      PendingWrite write = items.get(0).write();
      return write == null ? null : write.guard();
    }

    /** Who pays if the batch adds a producer to the log; null outside of a transaction. */
    @Nullable String account() {
      PendingWrite write = items.get(0).write();
      return write != null && write.isTransactional() ? write.account() : null;
    }

    /** See {@link AppendRequest#markerVersion}. */
    short markerVersion() {
      Marker marker = items.get(0).marker();
      return marker == null ? 0 : marker.end().transactionVersion();
    }
  }

  /** A batch that was handed out. */
  private static final class InFlight {
    private final Batch batch;

    /** Whether the log has stored the batch. Only a marker has a successor before that. */
    private boolean isStored;

    /** The result; null before it is known. */
    private @Nullable ErrorCode error;

    InFlight(Batch batch) {
      this.batch = batch;
    }
  }

  /**
   * The result of a batch.
   *
   * @param error from the log
   */
  record Settled(Batch batch, AppendOutcome outcome, ErrorCode error) {}

  void offer(PendingWrite write) {
    Item item = new Item(write, null);
    waiting.add(item);
    countWaiting(item, 1);
    charge.accept(write.account(), write.sizeInBytes());
  }

  /**
   * @param change 1 if the item begins to wait, -1 if it no longer does
   */
  private void countWaiting(Item item, int change) {
    PendingWrite write = item.write();
    if (write == null) {
      waitingMarkers += change;
      return;
    }
    waitingBytes += (long) change * write.sizeInBytes();
    if (write.isTransactional() || write.isRefused()) {
      separateWrites.acquire(write.account(), change);
    }
  }

  private Item takeOldest() {
    Item oldest = waiting.remove();
    countWaiting(oldest, -1);
    return oldest;
  }

  /** Whether the account should add no writes until some of its own have been appended. */
  boolean isCrowdedBy(String account) {
    return separateWrites.heldBy(account) >= SEPARATE_WRITES_MAX;
  }

  private void release(Item item) {
    PendingWrite write = item.write();
    if (write != null) {
      charge.accept(write.account(), -write.sizeInBytes());
    }
  }

  void offer(Marker marker) {
    Item item = new Item(null, marker);
    waiting.add(item);
    countWaiting(item, 1);
  }

  /** Number of waiting markers, without those in flight. */
  int waitingMarkers() {
    return waitingMarkers;
  }

  /** Bytes of waiting keys and values, without those in flight. */
  long waitingBytes() {
    return waitingBytes;
  }

  /** The same with the batches in flight. */
  long heldBytes() {
    return waitingBytes() + inFlightBytes;
  }

  /** Whether the result of a batch is still unknown. */
  boolean awaitsAnswers() {
    return inFlight.stream().anyMatch(one -> one.error == null);
  }

  /** Whether the log may yet store a batch that it does not have now. */
  boolean awaitsLog() {
    return inFlight.stream().anyMatch(one -> one.error == null && !one.isStored);
  }

  /** Whether {@link #next} returns a batch. */
  boolean hasNext() {
    Item first = waiting.peek();
    InFlight newest = inFlight.peekLast();
    return first != null
        && inFlight.size() < IN_FLIGHT_MAX
        && (newest == null || mayFollow(first, newest));
  }

  private static boolean mayFollow(Item item, InFlight newest) {
    return newest.isStored
        ? !item.fitsBehind(newest.batch.items().get(0))
        : item.marker() != null && newest.batch.isMarker();
  }

  /**
   * Takes the next batch, which is in flight until it is settled. Null if there is none, or if it
   * has to wait for the batch before.
   *
   * @param batchBytesMax the topic's maximum batch size
   */
  @Nullable Batch next(int batchBytesMax, long nowMs) {
    Item first = waiting.peek();
    if (first == null || !hasNext()) {
      return null;
    }
    Batch next =
        first.marker() == null
            ? writes(first, batchBytesMax, nowMs)
            : marker(first.marker().end(), nowMs);
    inFlight.add(new InFlight(next));
    inFlightBytes += next.sizeInBytes();
    return next;
  }

  private Batch writes(Item first, int batchBytesMax, long nowMs) {
    PendingWrite oldest = first.write();
    if (oldest != null && oldest.isRefused()) {
      return new Batch(++lastNumber, List.of(takeOldest()), null, oldest.refusal());
    }
    List<Item> items = new ArrayList<>();
    long bytes = ROOM_FOR_HEADER_BYTES;
    for (Item item = first; item != null && item.fitsBehind(first); item = waiting.peek()) {
      PendingWrite write = item.write();
      long more = write == null ? 0 : storedBytesMax(write);
      if (!items.isEmpty() && bytes + more > batchBytesMax) {
        break;
      }
      bytes += more;
      items.add(takeOldest());
    }
    try {
      return new Batch(++lastNumber, items, build(items, batchBytesMax, nowMs), ErrorCode.NONE);
    } catch (BatchRejected tooLarge) {
      return new Batch(++lastNumber, items, null, ErrorCode.RECORD_LIST_TOO_LARGE);
    } catch (RuntimeException | Error fault) {
      HeapExhaustion.report(fault);
      items.forEach(this::release);
      throw fault;
    }
  }

  /** The most that a batch of so many records takes, with so many bytes of keys and values. */
  static long batchBytes(long records, long bytes) {
    return ROOM_FOR_HEADER_BYTES
        + records * BatchBuilder.sizeInBytesMax(null, null, List.of())
        + bytes;
  }

  private static long storedBytesMax(PendingWrite write) {
    long bytes = 0;
    for (Entry entry : write.entries()) {
      bytes += BatchBuilder.sizeInBytesMax(ByteBuffer.wrap(entry.key()), valueOf(entry), List.of());
    }
    return bytes;
  }

  private ValidatedBatches build(List<Item> items, int batchBytesMax, long nowMs) {
    int bytes = ROOM_FOR_HEADER_BYTES;
    for (Item item : items) {
      bytes += item.write() == null ? 0 : (int) storedBytesMax(item.write());
    }
    try (BatchBuilder builder =
        new BatchBuilder(codec, CompressionLevels.DEFAULTS, bytes, batchBytesMax)) {
      for (Item item : items) {
        PendingWrite write = item.write();
        if (write != null) {
          if (write.isTransactional()) {
            builder
                .producer(write.producerId(), write.producerEpoch(), RecordBatch.NO_SEQUENCE)
                .transactional(true);
          }
          for (Entry entry : write.entries()) {
            builder.append(nowMs, ByteBuffer.wrap(entry.key()), valueOf(entry), List.of());
          }
        }
      }
      return BatchValidator.validate(
          builder.build(),
          BatchRules.INTERNAL.withMaxMessageBytes(batchBytesMax),
          nowMs,
          Origin.COORDINATOR);
    }
  }

  private static @Nullable ByteBuffer valueOf(Entry entry) {
    byte[] value = entry.value();
    return value == null ? null : ByteBuffer.wrap(value);
  }

  private Batch marker(TransactionEnd end, long nowMs) {
    return new Batch(
        ++lastNumber,
        List.of(takeOldest()),
        AppendRequest.ending(end, nowMs, 0, AppendRequest.ANY_EPOCH).batches(),
        ErrorCode.NONE);
  }

  /** The log has stored the batch; the replicas have not acknowledged it yet. */
  void stored(Batch batch) {
    inFlight.stream()
        .filter(one -> one.batch.number() == batch.number())
        .forEach(one -> one.isStored = true);
  }

  /**
   * The result of a batch arrived. It is used once the results of all earlier batches are known.
   */
  void answered(Batch batch, ErrorCode error) {
    for (InFlight one : inFlight) {
      if (one.batch.number() == batch.number()) {
        one.error = error;
        one.isStored = AppendOutcome.of(error) != AppendOutcome.REFUSED;
      }
    }
  }

  /**
   * Removes the oldest batch if its result is known; the caller notifies its items before the next
   * call. If the batch was refused, waiting writes of the same entities are dropped.
   */
  @Nullable Settled settle() {
    InFlight oldest = inFlight.peek();
    ErrorCode error = oldest == null ? null : oldest.error;
    if (oldest == null || error == null) {
      return null;
    }
    inFlight.remove();
    inFlightBytes -= oldest.batch.sizeInBytes();
    oldest.batch.items().forEach(this::release);
    AppendOutcome outcome = AppendOutcome.of(error);
    if (outcome == AppendOutcome.REFUSED && !oldest.batch.isMarker()) {
      voidAfter(oldest.batch);
    }
    return new Settled(oldest.batch, outcome, error);
  }

  private void voidAfter(Batch refused) {
    Set<String> entityIds = new HashSet<>();
    for (Item item : refused.items()) {
      if (item.write() != null) {
        entityIds.add(item.write().entityId());
      }
    }
    Predicate<Item> isVoid =
        item -> item.write() != null && entityIds.contains(item.write().entityId());
    waiting.stream().filter(isVoid).forEach(this::release);
    waiting.stream().filter(isVoid).forEach(item -> countWaiting(item, -1));
    waiting.removeIf(isVoid);
  }

  /**
   * Puts the newest batch back, because the reason of its refusal no longer holds. A marker that
   * others have followed is refused instead, and its transaction coordinator sends it again.
   */
  void retry(Batch batch) {
    if (inFlight.getLast().batch.number() != batch.number()) {
      if (!batch.isMarker()) {
        throw new IllegalStateException("a batch was appended after a rejected batch");
      }
      answered(batch, ErrorCode.NOT_ENOUGH_REPLICAS);
      return;
    }
    inFlight.removeLast();
    inFlightBytes -= batch.sizeInBytes();
    for (int i = batch.items().size() - 1; i >= 0; i--) {
      Item item = batch.items().get(i);
      waiting.addFirst(item);
      countWaiting(item, 1);
    }
  }

  /** Fails all markers, waiting and in flight, because the coordinator stops. */
  void close(ErrorCode error) {
    inFlight.forEach(one -> waiting.addAll(one.batch.items()));
    for (Item item : waiting) {
      release(item);
      if (item.marker() != null) {
        item.marker().done().complete(error);
      }
    }
    waiting.clear();
    inFlight.clear();
  }
}
