package dev.ritsem.broker.coordinator.transaction.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.EventFormatContract;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionChanged;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionalIdRemoved;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The records of {@code __transaction_state}. {@code
 * multi-jvm-tests/external/TransactionRecords.java} wrote the file; TransactionRecordsIT verifies
 * it.
 */
class TransactionRecordFormatTest extends EventFormatContract<TransactionEvent> {
  private static final long PRODUCER_ID = 4_000_000_000L;
  private static final long TIME_MS = 1_700_000_000_000L;
  private static final Set<TopicPartition> PARTITIONS =
      Set.of(
          new TopicPartition("orders", 300),
          new TopicPartition("orders", 0),
          new TopicPartition("orders", 2),
          new TopicPartition("__consumer_offsets", 49));
  private static final int RANDOM = 500;

  private final TransactionRecordFormat format = new TransactionRecordFormat();

  TransactionRecordFormatTest() {
    super(new TransactionRecordFormat(), "transaction-records-kafka-4.4.0.txt");
  }

  @Override
  protected List<String> entityIds() {
    return List.of("id", "id-ä");
  }

  @Override
  protected Map<String, TransactionEvent> expected() {
    Map<String, TransactionEvent> events = new LinkedHashMap<>();
    events.put("empty", changed("id", TransactionState.EMPTY, 0));
    events.put("ongoing", changed("id", TransactionState.ONGOING, 2));
    events.put(
        "prepare-commit-in-the-last-epoch",
        new TransactionChanged(
            "id-ä",
            metadata(
                TransactionState.PREPARE_COMMIT,
                PRODUCER_ID,
                PRODUCER_ID + 1,
                Short.MAX_VALUE,
                2)));
    events.put("prepare-abort", changed("id", TransactionState.PREPARE_ABORT, 2));
    events.put("complete-commit", changed("id", TransactionState.COMPLETE_COMMIT, 2));
    events.put("complete-abort", changed("id", TransactionState.COMPLETE_ABORT, 2));
    events.put("removed", new TransactionalIdRemoved("id"));
    events.put("read-empty", old(TransactionState.EMPTY));
    events.put("read-ongoing", old(TransactionState.ONGOING));
    events.put("read-complete-commit", old(TransactionState.COMPLETE_COMMIT));
    return events;
  }

  private static TransactionChanged changed(String id, TransactionState state, int version) {
    return new TransactionChanged(
        id, metadata(state, PRODUCER_ID, TransactionMetadata.NO_PRODUCER_ID, (short) 3, version));
  }

  private static TransactionChanged old(TransactionState state) {
    return new TransactionChanged(
        "id",
        metadata(
            state,
            TransactionMetadata.NO_PRODUCER_ID,
            TransactionMetadata.NO_PRODUCER_ID,
            (short) 3,
            0));
  }

  private static TransactionMetadata metadata(
      TransactionState state, long previousId, long nextId, short epoch, int version) {
    return new TransactionMetadata(
        PRODUCER_ID,
        previousId,
        nextId,
        epoch,
        TransactionMetadata.NO_EPOCH,
        60_000,
        state,
        state.isClosed() ? Set.of() : PARTITIONS,
        state == TransactionState.EMPTY ? -1 : TIME_MS,
        TIME_MS + 5,
        version);
  }

  @Test
  void readsItsOwnRecords() {
    Seeds.forEach(
        getClass(),
        RANDOM,
        seed -> {
          TransactionMetadata metadata = random(Seeds.random(seed));
          TransactionChanged event = new TransactionChanged("id", metadata);
          ByteBuffer value = ByteBuffer.wrap(Objects.requireNonNull(format.value(event)));
          assertThat(format.decode(ByteBuffer.wrap(format.key(event)), value)).isEqualTo(event);
          assertThat(value.hasRemaining()).isFalse();
        });
  }

  private static TransactionMetadata random(Random random) {
    TransactionState state = TransactionState.logged(random.nextInt(6));
    Set<TopicPartition> partitions = new HashSet<>();
    for (int i = random.nextInt(200); !state.isClosed() && i > 0; i--) {
      partitions.add(new TopicPartition("topic-" + random.nextInt(5), random.nextInt(1_000)));
    }
    return new TransactionMetadata(
        random.nextLong() >>> 1,
        random.nextBoolean() ? -1 : random.nextLong() >>> 1,
        random.nextBoolean() ? -1 : random.nextLong() >>> 1,
        (short) random.nextInt(Short.MAX_VALUE + 1),
        (short) (random.nextInt(Short.MAX_VALUE + 2) - 1),
        random.nextInt(),
        state,
        partitions,
        random.nextLong(),
        random.nextLong(),
        random.nextInt(3));
  }

  @Test
  void unknownTaggedFieldsAreSkipped() {
    TransactionChanged event = changed("id", TransactionState.ONGOING, 2);
    byte[] value = Objects.requireNonNull(format.value(event));
    // The last bytes are: two tagged fields, 0 of eight bytes and 2 of two bytes.
    int taggedBytes = 1 + 2 + Long.BYTES + 2 + Short.BYTES;
    byte[] more = {9, 3, 1, 2, 3};
    ByteBuffer longer = ByteBuffer.allocate(value.length + more.length).put(value).put(more);
    longer.put(value.length - taggedBytes, (byte) 3).flip();

    assertThat(format.decode(ByteBuffer.wrap(format.key(event)), longer)).isEqualTo(event);
  }

  @Test
  void unknownKeysAreNull() {
    for (int type : new int[] {1, 2, -1, Short.MAX_VALUE}) {
      ByteBuffer key = ByteBuffer.allocate(20).putShort(0, (short) type);
      assertThat(format.decode(key, null)).as("type " + type).isNull();
    }
  }

  @Test
  void unknownVersionsAndStatesAreErrors() {
    TransactionChanged event = changed("id", TransactionState.ONGOING, 2);
    byte[] value = Objects.requireNonNull(format.value(event));
    ByteBuffer version = ByteBuffer.wrap(value.clone()).putShort(0, (short) 2);
    int stateAt = Short.BYTES + Long.BYTES + Short.BYTES + Integer.BYTES;
    ByteBuffer state = ByteBuffer.wrap(value.clone()).put(stateAt, (byte) 6);

    assertThatThrownBy(() -> format.decode(ByteBuffer.wrap(format.key(event)), version))
        .hasMessageContaining("version 2");
    assertThatThrownBy(() -> format.decode(ByteBuffer.wrap(format.key(event)), state))
        .hasMessageContaining("state 6");
  }

  @Test
  void aTruncatedValueIsAnError() {
    TransactionChanged event = changed("id", TransactionState.ONGOING, 2);
    byte[] value = Objects.requireNonNull(format.value(event));
    for (int length = 0; length < value.length; length++) {
      ByteBuffer cut = ByteBuffer.wrap(value, 0, length);
      assertThatThrownBy(() -> format.decode(ByteBuffer.wrap(format.key(event)), cut))
          .isInstanceOf(RuntimeException.class);
    }
  }
}
