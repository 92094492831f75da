package dev.ritsem.broker.coordinator;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loader of a coordinator partition, like Kafka's CoordinatorLoader. Replays the partition from
 * its start to the high watermark into new state machines. Blocks on file reads.
 *
 * <p>It skips values that were replaced or deleted later. Otherwise it would briefly hold as much
 * as the partition ever did, on top of what other partitions hold now.
 *
 * @param <E> events
 * @param <M> the state machines
 */
final class PartitionLoader<E, M extends CoordinatorStateMachine<E, ?>> {
  private static final Logger logger = LoggerFactory.getLogger(PartitionLoader.class);

  private final CoordinatorEventFormat<E> format;
  private final StateMachineFactory<M> factory;
  private final int bufferBytes;
  private final BooleanSupplier cancelled;

  /** Without blank ones: the log may hold far more deleted entities than the heap could. */
  private final Map<String, M> machines = new HashMap<>();

  /** By producer id: the entities with events of its open transaction. */
  private final Map<Long, Set<String>> openTransactions = new HashMap<>();

  private long recordCount;
  private long unknownCount;

  /**
   * @param cancelled checked between reads; true stops the loading
   */
  PartitionLoader(
      CoordinatorEventFormat<E> format,
      StateMachineFactory<M> factory,
      int bufferBytes,
      BooleanSupplier cancelled) {
    this.format = format;
    this.factory = factory;
    this.bufferBytes = bufferBytes;
    this.cancelled = cancelled;
  }

  /**
   * The content of a partition.
   *
   * @param machines by entity, without empty ones
   * @param openTransactions by producer id, the entities that wait for its end
   * @param endOffset up to which it was read
   */
  record Loaded<M>(
      Map<String, M> machines,
      Map<Long, Set<String>> openTransactions,
      long recordCount,
      long endOffset) {}

  /**
   * Loads all committed records.
   *
   * @throws UnreadableRecord if the format or a state machine refuses a record
   * @throws RuntimeException if the log cannot be read
   */
  Loaded<M> load(LogView log) {
    long end = log.highWatermark();
    long[] current = currentOffsets(log, end);
    read(log, end, (batch, record) -> replay(batch, record, current));
    if (unknownCount > 0) {
      logger.warn("Skipped {} records of unknown types", unknownCount);
    }
    machines.values().removeIf(CoordinatorStateMachine::isEmpty);
    return new Loaded<>(machines, openTransactions, recordCount, end);
  }

  private long[] currentOffsets(LogView log, long end) {
    CurrentRecords current = new CurrentRecords();
    read(log, end, (batch, record) -> note(batch, record, current));
    return current.offsets();
  }

  private void note(RecordBatch batch, LogRecord record, CurrentRecords current) {
    ByteBuffer key = record.key();
    if (key != null && batch.isControl()) {
      ControlRecordType type = ControlRecordType.of(key);
      if (type.endsTransaction()) {
        current.transactionEnded(batch.producerId(), type == ControlRecordType.COMMIT);
      }
    } else if (key != null && format.isReplaceable(key)) {
      if (isDeletion(batch, record)) {
        current.deleted(key);
      } else {
        current.written(key, producerOf(batch), record.offset());
      }
    }
  }

  private static boolean isDeletion(RecordBatch batch, LogRecord record) {
    return record.value() == null && !batch.isTransactional();
  }

  private static long producerOf(RecordBatch batch) {
    return batch.isTransactional() ? batch.producerId() : CoordinatorStateMachine.NO_PRODUCER;
  }

  /** The entities whose last committed record is not a tombstone, without loading their state. */
  Set<String> entityIds(LogView log) {
    Set<String> entityIds = new HashSet<>();
    read(
        log,
        log.highWatermark(),
        (batch, record) -> {
          ByteBuffer key = record.key();
          E event = key == null || batch.isControl() ? null : format.decode(key, record.value());
          if (event != null && record.value() == null) {
            entityIds.remove(format.entityId(event));
          } else if (event != null) {
            entityIds.add(format.entityId(event));
          }
        });
    return entityIds;
  }

  private void read(LogView log, long end, BiConsumer<RecordBatch, LogRecord> reader) {
    long offset = log.logStartOffset();
    while (offset < end && !cancelled.getAsBoolean()) {
      if (log.mayBlock(offset)) {
        // This verifies the records, so that damage is repaired before the next attempt.
        log.readAhead(offset, bufferBytes);
      }
      LogRead read = log.read(offset, bufferBytes, true, end);
      if (read.isEmpty()) {
        log.requireGap(new OffsetRange(offset, end));
        break;
      }
      offset = read.replay(batch -> read(batch, read.fetchOffset(), reader));
    }
  }

  private void read(RecordBatch batch, long fromOffset, BiConsumer<RecordBatch, LogRecord> reader) {
    try (RecordIterator records = RecordIterator.outlines(batch, format.valueBytesMax())) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        if (record.offset() >= fromOffset) {
          accept(reader, batch, record);
        }
      }
    }
  }

  private static void accept(
      BiConsumer<RecordBatch, LogRecord> reader, RecordBatch batch, LogRecord record) {
    try {
      reader.accept(batch, record);
    } catch (RuntimeException fault) {
      throw new UnreadableRecord(record.offset(), fault);
    }
  }

  private void replay(RecordBatch batch, LogRecord record, long[] current) {
    ByteBuffer key = record.key();
    if (key == null && format.valueBytesMax() < Integer.MAX_VALUE) {
      unknownCount++;
      return;
    }
    if (key == null) {
      throw new IllegalStateException("it has no key");
    }
    if (batch.isControl()) {
      endTransaction(batch.producerId(), ControlRecordType.of(key));
      return;
    }
    recordCount++;
    // A tombstone may also delete a value with an older form of its key.
    if (!isDeletion(batch, record)
        && format.isReplaceable(key)
        && Arrays.binarySearch(current, record.offset()) < 0) {
      return;
    }
    E event = format.decode(key, record.value());
    if (event == null) {
      unknownCount++;
      return;
    }
    // One copy for the runtime, the state machine and the events that it keeps.
    String entityId = format.entityId(event).intern();
    long producerId = producerOf(batch);
    machines.computeIfAbsent(entityId, factory::create).replay(event, producerId);
    if (producerId != CoordinatorStateMachine.NO_PRODUCER) {
      openTransactions.computeIfAbsent(producerId, first -> new HashSet<>()).add(entityId);
    } else {
      forgetIfBlank(entityId);
    }
  }

  private void forgetIfBlank(String entityId) {
    machines.computeIfPresent(entityId, (id, machine) -> machine.isBlank() ? null : machine);
  }

  private void endTransaction(long producerId, ControlRecordType type) {
    @Nullable Set<String> entityIds =
        type.endsTransaction() ? openTransactions.remove(producerId) : null;
    if (entityIds != null) {
      for (String entityId : entityIds) {
        M machine = machines.get(entityId);
        if (machine != null) {
          machine.transactionEnded(producerId, type == ControlRecordType.COMMIT);
          forgetIfBlank(entityId);
        }
      }
    }
  }
}
