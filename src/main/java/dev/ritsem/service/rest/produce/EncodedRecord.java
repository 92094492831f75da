package dev.ritsem.service.rest.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.RecordText;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.wire.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record after its schemas were applied.
 *
 * @param record as it is stored; as it was sent if there is a fault
 * @param keySchema null if the key has none; likewise {@code valueSchema}
 * @param fault why it cannot be written; null if it can
 */
public record EncodedRecord(
    TypedRecord sent,
    RecordToWrite record,
    @Nullable Version keySchema,
    @Nullable Version valueSchema,
    @Nullable HttpException fault) {
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int UNAVAILABLE = 503;

  /** The size of a result without the names of its topic and subjects. */
  private static final int RESULT_BYTES = 300;

  /** An object with its array. {@link RecordToWrite#objectBytes} leaves room for the others. */
  private static final int PART_BYTES = 100;

  /** A registered schema. */
  public record Version(SchemaType type, String subject, int version, int id) {}

  /**
   * The response of REST Proxy v3 for a record without a fault, such as {@code
   * {"error_code":200,"cluster_id":"…","topic_name":"rides","partition_id":0,"offset":17}}.
   */
  public Map<String, Object> result(
      String clusterId, String topic, WrittenRecord written, FailureReasons reasons) {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (written.isStored()) {
      fields.put("error_code", OK);
      fields.put("cluster_id", clusterId);
      fields.put("topic_name", topic);
      fields.put("partition_id", written.partition());
      fields.put("offset", written.offset());
      describe(sent.key(), keySchema, record.key()).ifPresent(key -> fields.put("key", key));
      describe(sent.value(), valueSchema, record.value())
          .ifPresent(value -> fields.put("value", value));
    } else {
      ErrorCode error = written.error();
      fields.put(
          "error_code",
          error.retriable() && error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
              ? UNAVAILABLE
              : BAD_REQUEST);
      fields.put("message", reasons.next(written.message()));
    }
    return fields;
  }

  /** About the size of its line in a response of REST Proxy v3, without a reason. */
  public int resultBytes(String topic) {
    return RESULT_BYTES + topic.length() + subjectBytes(keySchema) + subjectBytes(valueSchema);
  }

  /**
   * About the heap that it takes beside the record that was sent.
   *
   * @param previous may share its schemas, or the reason why they cannot be used
   */
  long bytesAfter(@Nullable EncodedRecord previous) {
    long bytes = PART_BYTES + (fault == null ? record.bytes() : 0);
    if (fault != null && (previous == null || !fault.equals(previous.fault))) {
      bytes += heapBytes(String.valueOf(fault.getMessage()));
    }
    if (keySchema != null && (previous == null || !isSame(keySchema, previous.keySchema))) {
      bytes += heapBytes(keySchema.subject());
    }
    if (valueSchema != null && (previous == null || !isSame(valueSchema, previous.valueSchema))) {
      bytes += heapBytes(valueSchema.subject());
    }
    return bytes;
  }

  @SuppressWarnings("ReferenceEquality") // an equal copy takes memory of its own
  private static boolean isSame(Version one, @Nullable Version other) {
    return one == other;
  }

  private static long heapBytes(String text) {
    return PART_BYTES + (long) Character.BYTES * text.length();
  }

  private static int subjectBytes(@Nullable Version schema) {
    return schema == null ? 0 : RecordText.quoted(schema.subject()).getBytes(UTF_8).length;
  }

  private static Optional<Map<String, Object>> describe(
      TypedRecord.Form form, @Nullable Version schema, @Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return Optional.empty();
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    if (schema == null) {
      fields.put("type", form.type());
    } else {
      fields.put("type", schema.type() == SchemaType.JSON ? "JSONSCHEMA" : schema.type().name());
      fields.put("subject", schema.subject());
      fields.put("schema_id", schema.id());
      fields.put("schema_version", schema.version());
    }
    fields.put("size", bytes.remaining());
    return Optional.of(fields);
  }
}
