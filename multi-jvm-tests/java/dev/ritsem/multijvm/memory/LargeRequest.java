package dev.ritsem.multijvm.memory;

import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A request of any API, made from its schema. The arrays at one depth are long, and name either the
 * attacker's topic again and again, or things that do not exist yet.
 */
final class LargeRequest {
  private static final int[] LENGTHS = {100, 3_000, 40_000};
  private static final int DEPTHS = 2;
  private static final int NAME_LENGTH = 40;

  private final Attacker attacker;
  private final int longDepth;
  private final int length;
  private final boolean repeats;
  private int count;

  /** Each variant of a few dozen comes back with the numbers. */
  private LargeRequest(Attacker attacker, int variant) {
    this.attacker = attacker;
    this.repeats = variant % 2 == 0;
    this.longDepth = variant / 2 % DEPTHS;
    this.length = LENGTHS[variant / 2 / DEPTHS % LENGTHS.length];
  }

  static int variants() {
    return 2 * DEPTHS * LENGTHS.length;
  }

  /** Encoded, because Kafka's classes need quadratic time to hold a name that is repeated. */
  static ByteBuffer of(ApiKeys api, short version, Attacker attacker, int variant) {
    Schema schema = api.messageType.requestSchemas()[version];
    Object body = new LargeRequest(attacker, variant).value(schema, "", 0);
    ByteBuffer bytes = ByteBuffer.allocate(schema.sizeOf(body));
    schema.write(bytes, body);
    return bytes.flip();
  }

  private Object value(Type type, String field, int depth) {
    if (type instanceof TaggedFields) {
      return new TreeMap<Integer, Object>();
    } else if (type instanceof Schema schema) {
      Struct struct = new Struct(schema);
      for (BoundField one : schema.fields()) {
        struct.set(one, value(one.def.type, one.def.name, depth));
      }
      return struct;
    } else if (type.isArray()) {
      return Stream.generate(() -> value(type.arrayElementType().orElseThrow(), field, depth + 1))
          .limit(depth == longDepth ? length : 1)
          .toArray();
    }
    return primitive(type.toString(), field);
  }

  private Object primitive(String type, String field) {
    if (type.endsWith("STRING")) {
      return repeats ? Attacker.TOPIC : attacker.name(NAME_LENGTH);
    } else if (type.endsWith("RECORDS")) {
      return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    }
    return switch (type) {
      case "UUID" -> attacker.topicId();
      case "BOOLEAN" -> true;
      case "INT8" -> (byte) number(field);
      case "INT16" -> (short) number(field);
      case "UINT16", "INT32" -> number(field);
      case "UINT32", "INT64" -> (long) number(field);
      case "FLOAT64" -> 1.0;
      default -> ByteBuffer.allocate(1);
    };
  }

  private int number(String field) {
    if (field.contains("partition") || field.equals("index")) {
      return repeats ? 0 : count++;
    } else if (field.endsWith("_ms")) {
      // A node that waits stops reading, and the attacker would wait with it.
      return 500;
    }
    return switch (field) {
      case "replica_id", "current_leader_epoch", "generation_id_or_member_epoch", "timestamp" -> -1;
      case "session_id",
          "session_epoch",
          "share_session_epoch",
          "member_epoch",
          "key_type",
          "fetch_offset",
          "isolation_level" ->
          0;
      case "resource_type" -> 2;
      default -> 1;
    };
  }
}
