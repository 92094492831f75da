package dev.ritsem.service.rest.format;

import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads records in the form of REST Proxy v3, one JSON object after the other: {@code
 * {"key":{"type":"STRING","data":"42"},"value":{"type":"JSON","data":{"km":5}}}}.
 */
public final class TypedBody {
  /** The fields that a key or value may have besides its data. */
  private static final Set<String> FIELDS =
      Set.of("type", "subject", "subject_name_strategy", "schema", "schema_id", "schema_version");

  private final BodyParser json;
  private final ProduceBody common;

  /** A key or value. */
  private record Part(TypedRecord.Form form, @Nullable ByteBuffer bytes) {
    static final Part NONE = new Part(TypedRecord.Form.NONE, null);
  }

  private TypedBody(BodyParser json) {
    this.json = json;
    this.common = new ProduceBody(json, EmbeddedFormat.JSON, null);
  }

  /**
   * Reads all records.
   *
   * @throws HttpException if something is wrong; says where
   */
  public static List<TypedRecord> parse(byte[] body) {
    return BodyParser.read(body, json -> new TypedBody(json).records());
  }

  private List<TypedRecord> records() throws IOException {
    List<TypedRecord> records = new ArrayList<>();
    while (json.nextToken() != null) {
      if (!json.hasToken(JsonToken.START_OBJECT)) {
        throw HttpException.badRequest(
            "the body must be a sequence of JSON objects, one per record");
      }
      ProduceBody.checkCount(records.size());
      records.add(oneRecord());
    }
    if (records.isEmpty()) {
      throw HttpException.badRequest("the body has no record");
    }
    return records;
  }

  private TypedRecord oneRecord() throws IOException {
    Part key = Part.NONE;
    Part value = Part.NONE;
    Integer partition = null;
    Long timestampMs = null;
    List<RecordHeader> headers = List.of();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (json.hasToken(JsonToken.VALUE_NULL)) {
        continue;
      }
      switch (name) {
        case "key" -> key = part();
        case "value" -> value = part();
        case "partition_id" -> partition = json.getIntValue();
        case "timestamp" -> timestampMs = time(json.getText());
        case "headers" -> headers = common.headers();
        default -> json.skipChildren();
      }
    }
    return new TypedRecord(
        new RecordToWrite(partition, key.bytes(), value.bytes(), headers, timestampMs),
        key.form(),
        value.form());
  }

  private static long time(String text) {
    try {
      return Math.max(0, Instant.parse(text).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw HttpException.badRequest(
          "timestamp must be a time such as 2026-12-22T10:00:00Z, not " + text);
    }
  }

  /** The type may stand behind the data. */
  private Part part() throws IOException {
    if (!json.hasToken(JsonToken.START_OBJECT)) {
      throw HttpException.badRequest(
          "key and value must be objects with type and data: {\"type\":\"JSON\",\"data\":…}");
    }
    Map<String, String> fields = new HashMap<>();
    ByteBuffer data = null;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      JsonToken value = json.nextToken();
      if (name.equals("data") && value != JsonToken.VALUE_NULL) {
        data = json.value();
      } else if (FIELDS.contains(name) && value != JsonToken.VALUE_NULL) {
        fields.put(name, json.getText());
      }
      json.skipChildren();
    }
    return data == null ? Part.NONE : part(fields, data);
  }

  private static Part part(Map<String, String> fields, ByteBuffer data) {
    String type = fields.getOrDefault("type", "");
    return switch (type) {
      case "BINARY" ->
          new Part(new TypedRecord.Form(type, null), read(EmbeddedFormat.BINARY, data));
      case "STRING" -> new Part(new TypedRecord.Form(type, null), read(EmbeddedFormat.TEXT, data));
      case "JSON" -> new Part(new TypedRecord.Form(type, null), data);
      case "AVRO", "PROTOBUF" -> withSchema(SchemaType.valueOf(type), fields, data);
      case "JSONSCHEMA" -> withSchema(SchemaType.JSON, fields, data);
      case "" -> withSchema(null, fields, data);
      default ->
          throw HttpException.badRequest(
              "type must be BINARY, JSON, STRING, AVRO, JSONSCHEMA or PROTOBUF, not " + type);
    };
  }

  private static ByteBuffer read(EmbeddedFormat format, ByteBuffer data) {
    return BodyParser.read(
        data,
        part -> {
          part.nextToken();
          return format.read(part);
        });
  }

  private static Part withSchema(
      @Nullable SchemaType type, Map<String, String> fields, ByteBuffer data) {
    if (Stream.of("schema", "schema_id", "schema_version").filter(fields::containsKey).count() > 1
        || (type == null && fields.containsKey("schema"))) {
      throw HttpException.badRequest(
          "specify the schema with one of schema_id, schema_version, or schema with its type");
    }
    try {
      SchemaChoice schema =
          new SchemaChoice(
              type,
              fields.get("subject"),
              SchemaChoice.Strategy.valueOf(
                  fields.getOrDefault("subject_name_strategy", "TOPIC_NAME")),
              number(fields.get("schema_id")),
              number(fields.get("schema_version")),
              fields.get("schema"));
      return new Part(new TypedRecord.Form(null, schema), data);
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest(
          "schema_id and schema_version must be numbers, and subject_name_strategy must be one of "
              + List.of(SchemaChoice.Strategy.values()));
    }
  }

  private static @Nullable Integer number(@Nullable String text) {
    return text == null ? null : Integer.valueOf(text);
  }
}
