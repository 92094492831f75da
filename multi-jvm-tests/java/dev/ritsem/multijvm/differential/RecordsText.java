package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Record batches as JSON: what a request is to carry, and what a response carried. */
final class RecordsText {
  /** The field that holds how a batch is damaged; any text that is no {@link Damage} means none. */
  static final String BATCH = "$batch";

  private static final long TIMESTAMP = 1_700_000_000_000L;
  private static final int CRC_AT = 17;

  /** Ways in which records are not what a broker takes. */
  enum Damage {
    NONE,
    EMPTY,
    BAD_CRC,
    CUT,
    TWO_BATCHES,
    OLD_FORMAT
  }

  private RecordsText() {}

  static boolean isDescription(JsonNode node) {
    return node.has(BATCH);
  }

  /** The bytes of a described batch, whose references are resolved. */
  static BinaryNode build(JsonNode batch) {
    Damage damage = Damage.valueOf(batch.get(BATCH).textValue());
    byte[] bytes = bytes(batch, damage == Damage.OLD_FORMAT ? (byte) 1 : 2);
    return BinaryNode.valueOf(
        switch (damage) {
          case NONE, OLD_FORMAT -> bytes;
          case EMPTY -> new byte[0];
          case CUT -> Arrays.copyOf(bytes, bytes.length - 1);
          case BAD_CRC -> {
            bytes[CRC_AT]++;
            yield bytes;
          }
          case TWO_BATCHES -> {
            byte[] twice = Arrays.copyOf(bytes, bytes.length * 2);
            System.arraycopy(bytes, 0, twice, bytes.length, bytes.length);
            yield twice;
          }
        });
  }

  private static byte[] bytes(JsonNode batch, byte magic) {
    boolean isModern = magic == 2;
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(4_096),
            magic,
            Compression.of(
                    isModern
                        ? CompressionType.forName(batch.get("codec").textValue())
                        : CompressionType.NONE)
                .build(),
            TimestampType.CREATE_TIME,
            0,
            TIMESTAMP,
            isModern ? batch.get("producerId").longValue() : -1,
            isModern ? batch.get("producerEpoch").shortValue() : -1,
            isModern ? batch.get("sequence").intValue() : -1,
            // Without a producer no transaction can be written down.
            isModern
                && batch.get("transactional").booleanValue()
                && batch.get("producerId").longValue() >= 0,
            -1);
    IntStream.range(0, batch.get("count").intValue())
        .mapToObj(i ->
            new SimpleRecord(
                TIMESTAMP + i,
                batch.get("keyed").booleanValue() ? utf8("key-" + i) : null,
                utf8("value-" + i)))
        .forEach(builder::append);
    ByteBuffer built = builder.build().buffer();
    byte[] bytes = new byte[built.remaining()];
    built.get(bytes);
    return bytes;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** What fetched bytes hold, batch by batch. */
  static ArrayNode describe(byte[] bytes) {
    ArrayNode batches = JsonNodeFactory.instance.arrayNode();
    for (MutableRecordBatch batch :
        MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
      ObjectNode node = batches.addObject();
      node.put("baseOffset", batch.baseOffset());
      node.put("lastOffset", batch.lastOffset());
      node.put("magic", batch.magic());
      node.put("codec", batch.compressionType().name);
      node.put("partitionLeaderEpoch", batch.partitionLeaderEpoch());
      node.put("producerId", batch.producerId());
      node.put("producerEpoch", batch.producerEpoch());
      node.put("baseSequence", batch.baseSequence());
      node.put("isTransactional", batch.isTransactional());
      node.put("isControl", batch.isControlBatch());
      ArrayNode records = node.putArray("records");
      for (Record record : batch) {
        records.add(
            record.offset()
                + ":"
                + text(record.key(), batch.isControlBatch())
                + "="
                + text(record.value(), batch.isControlBatch()));
      }
    }
    return batches;
  }

  private static String text(ByteBuffer bytes, boolean isControl) {
    if (bytes == null) {
      return "null";
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return isControl ? Arrays.toString(copy) : new String(copy, StandardCharsets.UTF_8);
  }
}
