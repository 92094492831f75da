package dev.ritsem.tool.cli.record;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.registryclient.SchemaDecoder.Decoded;
import dev.ritsem.wire.registryclient.SchemaSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * How a record is written, by the property names of Kafka's console consumer, and in its order:
 * timestamp, partition, offset, headers, key, value. Without a deserializer, keys and values go out
 * as the bytes they are; in JSON, one object a line, as UTF-8 text or Base64.
 */
final class RecordFormat {

  static final String KEY_DESERIALIZER = "key.deserializer";
  static final String VALUE_DESERIALIZER = "value.deserializer";

  private static final Set<String> KNOWN =
      Set.of(
          "print.timestamp",
          "print.partition",
          "print.offset",
          "print.headers",
          "print.key",
          "print.value",
          "key.separator",
          "line.separator",
          "headers.separator",
          "null.literal",
          KEY_DESERIALIZER,
          VALUE_DESERIALIZER);

  private final Map<String, String> properties;
  private final OutputOption.Format format;
  private final @Nullable SchemaDecoder schemas;
  private final @Nullable Deserializer<?> keys;
  private final @Nullable Deserializer<?> values;
  private final PrintWriter err;

  /** The problems that were printed. */
  private final Set<String> problems = new HashSet<>();

  /**
   * @param schemas decodes keys and values; null without a schema registry
   * @param err for the reasons why a value was not decoded
   * @throws ToolException if a property or deserializer is unknown
   */
  RecordFormat(
      Map<String, String> properties,
      OutputOption.Format format,
      @Nullable SchemaDecoder schemas,
      PrintWriter err) {
    Set<String> unknown = new TreeSet<>(properties.keySet());
    unknown.removeAll(KNOWN);
    unknown.removeIf(SchemaSettings::contains);
    if (!unknown.isEmpty()) {
      throw new ToolException(
          ExitCode.USAGE,
          "unknown property %s; valid properties are %s".formatted(unknown, new TreeSet<>(KNOWN)));
    }
    this.properties = Map.copyOf(properties);
    this.format = format;
    this.schemas = schemas;
    this.keys = deserializer(properties.get(KEY_DESERIALIZER));
    this.values = deserializer(properties.get(VALUE_DESERIALIZER));
    this.err = err;
  }

  private static @Nullable Deserializer<?> deserializer(@Nullable String className) {
    if (className == null) {
      return null;
    }
    try {
      return Utils.newInstance(className, Deserializer.class);
    } catch (ClassNotFoundException | ClassCastException | KafkaException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s is not a Kafka deserializer; use --schema-registry to decode Avro, Protobuf and JSON"
              .formatted(className),
          e);
    }
  }

  void write(ConsumerRecord<byte[], byte[]> record, OutputStream out) throws IOException {
    if (format != OutputOption.Format.TABLE) {
      out.write(bytes(format.element(json(record))));
      return;
    }
    List<byte[]> line = new ArrayList<>();
    if (prints("print.timestamp", false)) {
      add(line, timestampName(record.timestampType()) + ":" + record.timestamp());
    }
    if (prints("print.partition", false)) {
      add(line, "Partition:" + record.partition());
    }
    if (prints("print.offset", false)) {
      add(line, "Offset:" + record.offset());
    }
    if (prints("print.headers", false)) {
      add(line, headers(record));
    }
    if (prints("print.key", false)) {
      add(line, decoded(record, record.key(), keys));
    }
    if (prints("print.value", true)) {
      add(line, decoded(record, record.value(), values));
    }
    line.add(bytes(properties.getOrDefault("line.separator", "\n")));
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    line.forEach(joined::writeBytes);
    joined.writeTo(out);
  }

  private boolean prints(String property, boolean byDefault) {
    return Boolean.parseBoolean(properties.getOrDefault(property, Boolean.toString(byDefault)));
  }

  private void add(List<byte[]> line, String text) {
    add(line, bytes(text));
  }

  private void add(List<byte[]> line, byte @Nullable [] field) {
    if (!line.isEmpty()) {
      line.add(bytes(properties.getOrDefault("key.separator", "\t")));
    }
    line.add(field == null ? bytes(properties.getOrDefault("null.literal", "null")) : field);
  }

  private byte @Nullable [] decoded(
      ConsumerRecord<?, ?> record,
      byte @Nullable [] field,
      @Nullable Deserializer<?> deserializer) {
    return deserializer == null || field == null
        ? decoded(field)
        : bytes(String.valueOf(deserializer.deserialize(record.topic(), record.headers(), field)));
  }

  /** As JSON, if the bytes have a schema that can be read. */
  private byte @Nullable [] decoded(byte @Nullable [] field) {
    if (schemas == null || field == null) {
      return field;
    }
    Set<Integer> missing = new HashSet<>();
    Decoded decoded = schemas.decode(ByteBuffer.wrap(field), missing);
    if (!missing.isEmpty()) {
      schemas.read(missing).toCompletableFuture().join();
      decoded = schemas.decode(ByteBuffer.wrap(field), missing);
    }
    if (decoded == null) {
      return field;
    }
    if (decoded.json() == null) {
      String problem = "Could not decode with schema %s: ".formatted(decoded.schema());
      if (problems.add(problem + decoded.problem())) {
        err.println(problem + decoded.problem());
        err.flush();
      }
      return field;
    }
    return bytes(decoded.json());
  }

  /** A string, or an object with the Base64 form of bytes that are not valid UTF-8. */
  private static @Nullable Object jsonValue(byte @Nullable [] field) {
    if (field == null) {
      return null;
    }
    String text = text(field);
    return Arrays.equals(bytes(text), field)
        ? text
        : new JsonObject().with("base64", Base64.getEncoder().encodeToString(field));
  }

  private String headers(ConsumerRecord<byte[], byte[]> record) {
    StringBuilder text = new StringBuilder();
    for (Header header : record.headers()) {
      text.append(text.isEmpty() ? "" : properties.getOrDefault("headers.separator", ","))
          .append(header.key())
          .append(':')
          .append(header.value() == null ? "null" : text(header.value()));
    }
    return text.isEmpty() ? "NO_HEADERS" : text.toString();
  }

  private JsonObject json(ConsumerRecord<byte[], byte[]> record) {
    List<JsonObject> headers = new ArrayList<>();
    for (Header header : record.headers()) {
      headers.add(
          new JsonObject().with("key", header.key()).with("value", jsonValue(header.value())));
    }
    return new JsonObject()
        .with("topic", record.topic())
        .with("partition", record.partition())
        .with("offset", record.offset())
        .with("timestamp", record.timestamp())
        .with("timestampType", timestampName(record.timestampType()))
        .with("key", jsonValue(decoded(record, record.key(), keys)))
        .with("value", jsonValue(decoded(record, record.value(), values)))
        .with("headers", headers);
  }

  private static String timestampName(TimestampType type) {
    return switch (type) {
      case CREATE_TIME -> "CreateTime";
      case LOG_APPEND_TIME -> "LogAppendTime";
      case NO_TIMESTAMP_TYPE -> "NoTimestamp";
    };
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
