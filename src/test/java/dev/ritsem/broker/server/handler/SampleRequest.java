package dev.ritsem.broker.server.handler;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * A request of any API and version that names one topic, group and transactional id. It changes
 * nothing, because it leaves no time, validates only, or has an invalid number.
 */
final class SampleRequest {
  static final String TOPIC = "named";
  private static final int BYTES_MAX = 4_096;

  private static final Set<String> EMPTY_LISTS =
      Set.of(
          "forgotten_topics_data",
          "assignments",
          "replicas",
          "owned_partitions",
          "acknowledgement_batches");

  /** Nullable texts without which a request is refused before its permissions are checked. */
  private static final Set<String> NEEDED_TEXTS =
      Set.of("transactional_id", "name", "protocol_type", "protocol_name", "value");

  /** APIs whose requests have a name beside the topic's id. */
  private static final Set<ApiKeys> BY_NAME = Set.of(ApiKeys.METADATA, ApiKeys.DELETE_TOPICS);

  /** APIs whose requests need every text, although it is nullable. */
  private static final Set<ApiKeys> IN_SHARE_GROUPS =
      Set.of(ApiKeys.SHARE_FETCH, ApiKeys.SHARE_ACKNOWLEDGE);

  private final ApiKeys api;
  private final Uuid topicId;
  private final boolean withNulls;

  private SampleRequest(ApiKeys api, Uuid topicId, boolean withNulls) {
    this.api = api;
    this.topicId = topicId;
    this.withNulls = withNulls;
  }

  /** The bytes of a request, with its length before it. */
  public static ByteBuffer bytes(ApiKeys api, short version, Uuid topicId) {
    return bytes(api, version, new SampleRequest(api, topicId, false));
  }

  /** The same with null for each list that may be null, which often means everything. */
  public static ByteBuffer bytesWithNullLists(ApiKeys api, short version, Uuid topicId) {
    return bytes(api, version, new SampleRequest(api, topicId, true));
  }

  private static ByteBuffer bytes(ApiKeys api, short version, SampleRequest request) {
    Schema schema = api.messageType.requestSchemas()[version];
    Object body = request.value(schema, "");
    ByteBuffer frame = ByteBuffer.allocate(BYTES_MAX).position(Integer.BYTES);
    frame.putShort(api.id).putShort(version).putInt(1).putShort((short) -1);
    if (api.requestHeaderVersion(version) > 1) {
      frame.put((byte) 0);
    }
    schema.write(frame, body);
    frame.putInt(0, frame.position() - Integer.BYTES);
    return frame.flip();
  }

  private @Nullable Object value(Type type, String name) {
    if (type instanceof TaggedFields) {
      return new TreeMap<Integer, Object>();
    }
    if (type instanceof Schema schema) {
      Struct struct = new Struct(schema);
      for (BoundField field : schema.fields()) {
        struct.set(field, value(field.def.type, field.def.name));
      }
      return struct;
    }
    if (type.isArray() && type.isNullable() && withNulls) {
      return null;
    }
    if (type.isArray()) {
      return EMPTY_LISTS.contains(name)
          ? new Object[0]
          : new Object[] {value(type.arrayElementType().orElseThrow(), name)};
    }
    return switch (type.toString()) {
      case "STRING", "COMPACT_STRING" -> text(name);
      case "NULLABLE_STRING", "COMPACT_NULLABLE_STRING" ->
          NEEDED_TEXTS.contains(name) || IN_SHARE_GROUPS.contains(api) ? text(name) : null;
      case "UUID" -> BY_NAME.contains(api) ? Uuid.ZERO_UUID : topicId;
      case "BOOLEAN" -> name.equals("validate_only");
      case "INT8" -> (byte) number(name);
      case "INT16" -> (short) number(name);
      case "UINT16", "INT32" -> (int) number(name);
      case "UINT32", "INT64" -> number(name);
      case "FLOAT64" -> 1.0;
      case "RECORDS", "NULLABLE_RECORDS", "COMPACT_RECORDS", "COMPACT_NULLABLE_RECORDS" ->
          MemoryRecords.withTransactionalRecords(
              Compression.NONE, 1, (short) 0, 0, new SimpleRecord(new byte[1]));
      default -> ByteBuffer.allocate(1);
    };
  }

  private static String text(String name) {
    return switch (name) {
      case "name", "topic", "topic_name", "topic_names", "topics", "resource_name" -> TOPIC;
      case "subscribed_topic_names" -> TOPIC;
      default -> "x";
    };
  }

  private static long number(String name) {
    return switch (name) {
      case "replica_id", "session_epoch", "current_leader_epoch", "producer_id", "member_epoch" ->
          -1;
      case "share_session_epoch",
          "timeout_ms",
          "max_wait_ms",
          "key_type",
          "partition_index",
          "transaction_timeout_ms" ->
          0;
      case "broker_id" -> 77;
      case "resource_type", "operation" -> 2;
      default -> 1;
    };
  }
}
