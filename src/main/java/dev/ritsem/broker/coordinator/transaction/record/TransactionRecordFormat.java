package dev.ritsem.broker.coordinator.transaction.record;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.CoordinatorEventFormat;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.LeadershipProbe;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionChanged;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionalIdRemoved;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The format of transactional ids in {@code __transaction_state}, byte for byte that of Kafka with
 * transaction.version 1 or above: keys TransactionLogKey, values TransactionLogValue version 1
 * (transaction-coordinator's {@code common/message/*.json}). A key starts with its record type, a
 * value with its version (two bytes each). Values of version 0, without tagged fields, can be read.
 * Keys of other types are read as null.
 *
 * <p>The last epoch is an additional tagged field, which Kafka 4.3 skips (KAFKA-20357).
 */
public final class TransactionRecordFormat implements CoordinatorEventFormat<TransactionEvent> {
  private static final int KEY_TYPE = 0;
  private static final int FIRST_FLEXIBLE = 1;
  private static final int NEWEST = 1;

  private static final int PREVIOUS_PRODUCER_ID_TAG = 0;
  private static final int NEXT_PRODUCER_ID_TAG = 1;
  private static final int CLIENT_TRANSACTION_VERSION_TAG = 2;
  private static final int LAST_PRODUCER_EPOCH_TAG = 4;

  @Override
  public String entityId(TransactionEvent event) {
    return event.transactionalId();
  }

  @Override
  public boolean isReplaceable(ByteBuffer key) {
    return true;
  }

  @Override
  public byte[] key(TransactionEvent event) {
    return new FieldWriter(false).int16(KEY_TYPE).string(event.transactionalId()).toBytes();
  }

  @Override
  public byte @Nullable [] value(TransactionEvent event, int bytesMax) {
    return event instanceof TransactionChanged changed
        ? FieldWriter.encode(true, bytesMax, out -> write(changed.metadata(), out))
        : null;
  }

  private static void write(TransactionMetadata metadata, FieldWriter out) {
    out.int16(NEWEST)
        .int64(metadata.producerId())
        .int16(metadata.producerEpoch())
        .int32(metadata.timeoutMs())
        .int8(metadata.state().number());
    if (metadata.state() == TransactionState.EMPTY) {
      out.arrayLength(FieldWriter.NULL_LENGTH);
    } else {
      writePartitions(metadata.partitions(), out);
    }
    out.int64(metadata.lastUpdateMs())
        .int64(metadata.startMs())
        .taggedFields(taggedFields(metadata));
  }

  private static void writePartitions(Set<TopicPartition> partitions, FieldWriter out) {
    Map<String, List<Integer>> byTopic = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      byTopic
          .computeIfAbsent(partition.topic(), first -> new ArrayList<>())
          .add(partition.partition());
    }
    out.arrayLength(byTopic.size());
    byTopic.forEach((topic, numbers) -> {
      out.string(topic).arrayLength(numbers.size());
      numbers.forEach(out::int32);
      out.endOfStructure();
    });
  }

  /** The tagged fields whose value is not the default. */
  private static SortedMap<Integer, byte[]> taggedFields(TransactionMetadata metadata) {
    SortedMap<Integer, byte[]> fields = new TreeMap<>();
    if (metadata.previousProducerId() != TransactionMetadata.NO_PRODUCER_ID) {
      fields.put(PREVIOUS_PRODUCER_ID_TAG, FieldWriter.ofLong(metadata.previousProducerId()));
    }
    if (metadata.nextProducerId() != TransactionMetadata.NO_PRODUCER_ID) {
      fields.put(NEXT_PRODUCER_ID_TAG, FieldWriter.ofLong(metadata.nextProducerId()));
    }
    if (metadata.transactionVersion() != 0) {
      fields.put(
          CLIENT_TRANSACTION_VERSION_TAG,
          new FieldWriter(true).int16(metadata.transactionVersion()).toBytes());
    }
    if (metadata.lastProducerEpoch() != TransactionMetadata.NO_EPOCH) {
      fields.put(
          LAST_PRODUCER_EPOCH_TAG,
          new FieldWriter(true).int16(metadata.lastProducerEpoch()).toBytes());
    }
    return fields;
  }

  @Override
  public @Nullable TransactionEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    if (key.getShort() != KEY_TYPE) {
      return null;
    }
    String transactionalId = new FieldReader(key, false).string();
    if (value != null) {
      return new TransactionChanged(transactionalId, metadata(value));
    }
    return transactionalId.isEmpty()
        ? new LeadershipProbe()
        : new TransactionalIdRemoved(transactionalId);
  }

  private static TransactionMetadata metadata(ByteBuffer value) {
    int version = value.getShort();
    if (version < 0 || version > NEWEST) {
      throw new IllegalArgumentException(
          "unknown transaction record version "
              + version
              + "; the latest supported version is "
              + NEWEST);
    }
    FieldReader in = new FieldReader(value, version >= FIRST_FLEXIBLE);
    long producerId = in.int64();
    short producerEpoch = in.int16();
    int timeoutMs = in.int32();
    TransactionState state = TransactionState.logged(in.int8());
    Set<TopicPartition> partitions = new HashSet<>();
    in.nullableArray(() -> readPartitions(in, partitions));
    long lastUpdateMs = in.int64();
    long startMs = in.int64();
    Tagged tagged = new Tagged();
    in.taggedFields(tag -> tagged.read(tag, in));
    return new TransactionMetadata(
        producerId,
        tagged.previousProducerId,
        tagged.nextProducerId,
        producerEpoch,
        tagged.lastProducerEpoch,
        timeoutMs,
        state,
        state.isClosed() ? Set.of() : partitions,
        startMs,
        lastUpdateMs,
        tagged.transactionVersion);
  }

  private static String readPartitions(FieldReader in, Set<TopicPartition> partitions) {
    String topic = in.string();
    in.array(in::int32).forEach(number -> partitions.add(new TopicPartition(topic, number)));
    in.endOfStructure();
    return topic;
  }

  /** The tagged fields of a value, initially with their defaults. */
  private static final class Tagged {
    private long previousProducerId = TransactionMetadata.NO_PRODUCER_ID;
    private long nextProducerId = TransactionMetadata.NO_PRODUCER_ID;
    private int transactionVersion;
    private short lastProducerEpoch = TransactionMetadata.NO_EPOCH;

    void read(int tag, FieldReader in) {
      switch (tag) {
        case PREVIOUS_PRODUCER_ID_TAG -> previousProducerId = in.int64();
        case NEXT_PRODUCER_ID_TAG -> nextProducerId = in.int64();
        case CLIENT_TRANSACTION_VERSION_TAG -> transactionVersion = in.int16();
        case LAST_PRODUCER_EPOCH_TAG -> lastProducerEpoch = in.int16();
        default -> {} // unknown fields are skipped
      }
    }
  }
}
