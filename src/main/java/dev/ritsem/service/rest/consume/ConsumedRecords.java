package dev.ritsem.service.rest.consume;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.service.rest.format.RecordText;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.registryclient.SchemaPrefix;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.ReadRecords.ReadRecord;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The records of one response to a consumer: {@code
 * [{"topic":"rides","key":"42","value":{"km":5},"partition":0,"offset":17}]}.
 */
final class ConsumedRecords {
  private static final JsonFactory JSON = UntrustedJson.factory().build();
  private static final int UNSUITABLE = 422;
  private static final int UNAVAILABLE = 503;

  private final EmbeddedFormat format;

  /** Decodes keys and values; null if they are as they are. */
  private final @Nullable SchemaDecoder schemas;

  private final int bytesMax;
  private final ByteArrayBuilder bytes = new ByteArrayBuilder();

  /**
   * @param schemas decode keys and values; null if they are as they are
   * @param bytesMax of the response, unless its first record is larger
   */
  ConsumedRecords(EmbeddedFormat format, @Nullable SchemaDecoder schemas, int bytesMax) {
    this.format = format;
    this.schemas = schemas;
    this.bytesMax = bytesMax;
    bytes.write('[');
  }

  boolean isEmpty() {
    return bytes.size() == 1;
  }

  boolean isFull() {
    return !isEmpty() && room() <= 0;
  }

  /** The bytes of the response so far. */
  int size() {
    return bytes.size();
  }

  int room() {
    return bytesMax - bytes.size();
  }

  /** Reads the schemas that some records need. The stage does not fail. */
  CompletionStage<Void> prepare(ReadRecords read) {
    if (schemas == null) {
      return CompletableFuture.completedFuture(null);
    }
    // Without decoding, which for all records takes far longer than for those that fit.
    return schemas.read(
        read.records().stream()
            .flatMap(one -> Stream.of(one.record().key(), one.record().value()))
            .map(SchemaPrefix::idOf)
            .filter(id -> id != 0)
            .distinct()
            .toList());
  }

  /**
   * Adds a record.
   *
   * @return false if it does not fit or cannot be written in this format, so the response ends
   *     before it
   * @throws HttpException if the first one cannot be written, or not yet
   */
  boolean add(TopicPartition partition, ReadRecord one) {
    ByteArrayBuilder text = new ByteArrayBuilder();
    Set<Integer> missingSchemas = new HashSet<>();
    String problem =
        one.isWhole()
            ? write(partition, one.record(), text, missingSchemas)
            : "is too large for HTTP";
    if (problem == null) {
      if (!isEmpty()) {
        // A comma comes before it, and a bracket behind.
        if (text.size() + 2 > room()) {
          return false;
        }
        bytes.write(',');
      }
      bytes.write(text.toByteArray());
      return true;
    }
    if (!isEmpty()) {
      return false;
    }
    String record =
        "record at offset %s of partition %s of %s"
            .formatted(one.record().offset(), partition.partition(), partition.topic());
    throw missingSchemas.isEmpty()
        ? new HttpException(
            UNSUITABLE,
            "The %s %s. Skip it with /positions, or use the binary format"
                .formatted(record, problem))
        : new HttpException(
            UNAVAILABLE,
            "The %s cannot be decoded yet: the schema registry or this node is busy or unavailable. Poll again"
                .formatted(record));
  }

  /** Writes a record; returns why it is not possible, or null. */
  private @Nullable String write(
      TopicPartition partition,
      LogRecord record,
      ByteArrayBuilder text,
      Set<Integer> missingSchemas) {
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      json.writeStringField("topic", partition.topic());
      if (!write(json, "key", record.key(), missingSchemas)
          || !write(json, "value", record.value(), missingSchemas)) {
        return schemas == null
            ? "is not " + format.describe()
            : "has no registered schema that you may read, does not match its schema, or is too large as JSON";
      }
      json.writeNumberField("partition", partition.partition());
      json.writeNumberField("offset", record.offset());
      json.writeNumberField("timestamp", record.timestamp());
      if (!record.headers().isEmpty()) {
        json.writeArrayFieldStart("headers");
        for (RecordHeader header : record.headers()) {
          json.writeStartObject();
          json.writeStringField("key", header.key());
          json.writeFieldName("value");
          json.writeRawValue(EmbeddedFormat.BINARY.write(header.value()));
          json.writeEndObject();
        }
        json.writeEndArray();
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    return null;
  }

  private boolean write(
      JsonGenerator json, String name, @Nullable ByteBuffer part, Set<Integer> missingSchemas)
      throws IOException {
    String text =
        schemas == null || part == null
            ? format.write(part)
            : decoded(schemas, part, missingSchemas);
    if (text != null) {
      json.writeFieldName(name);
      json.writeRawValue(text);
    }
    return text != null;
  }

  private static @Nullable String decoded(
      SchemaDecoder schemas, ByteBuffer part, Set<Integer> missingSchemas) {
    try {
      SchemaDecoder.Decoded decoded = schemas.decode(part, missingSchemas);
      String json = decoded == null ? null : decoded.json();
      return json == null ? null : RecordText.json(json);
    } catch (PeakMemory.NoMemoryNow passing) {
      // Like a schema that is pending: the response ends here, and the next poll tries again.
      missingSchemas.add(SchemaPrefix.idOf(part));
      return null;
    }
  }

  /** The whole response. Called once, at the end. */
  byte[] json() {
    bytes.write(']');
    return bytes.toByteArray();
  }
}
