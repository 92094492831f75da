package dev.ritsem.service.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.client.internal.browse.FoundRecord;
import dev.ritsem.service.rest.format.ReadableRecord;
import dev.ritsem.service.rest.format.RecordText;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The response to a read by key. Values and headers have the form of a {@link ReadableRecord}.
 *
 * @param schemas null to return all values in Base64
 */
record KeyPageReply(KeyRead read, @Nullable SchemaDecoder schemas, Clock clock) {
  /** A page ends at this size, because a schema can expand a few bytes into much more JSON. */
  static final int PAGE_BYTES = 1_000_000;

  /** Decoding takes several times a value's size, so larger values are returned in Base64. */
  private static final int DECODED_BYTES_MAX = 4_000_000;

  private static final int OK = 200;

  /** A response with the first {@code records} of a page. */
  private record WrittenPage(HttpReply reply, int records) {}

  /** The bytes that count toward the reader's quota. */
  long storedBytes(KeyPage page) {
    return read.key().length
        + page.records().stream()
            .mapToLong(record -> logRecord(record, record.value()).bytesInMemory())
            .sum();
  }

  /**
   * Writes the page, and writes it again if it needs schemas that were not cached. It does not grow
   * then, because later records may need other schemas.
   */
  CompletionStage<HttpReply> of(KeyPage page, Executor threads) {
    return CompletableFuture.completedFuture(page)
        .thenComposeAsync(same -> writeNow(page, threads), threads);
  }

  private CompletionStage<HttpReply> writeNow(KeyPage page, Executor threads) {
    Set<Integer> missing = new TreeSet<>();
    WrittenPage first = write(page, page.records().size(), missing);
    int seen = first.records();
    return schemas == null || missing.isEmpty()
        ? CompletableFuture.completedFuture(first.reply())
        : schemas.read(missing).thenApplyAsync(done -> write(page, seen, missing).reply(), threads);
  }

  private WrittenPage write(KeyPage page, int recordsMax, Set<Integer> missing) {
    TimeSlice time = new TimeSlice(clock, TimeSlice.RESPONSE_NANOS);
    int written = 0;
    ByteArrayBuilder body = new ByteArrayBuilder();
    try (JsonGenerator json = RecordText.generator(body)) {
      json.writeStartObject();
      json.writeNumberField("partition", read.partition());
      json.writeNumberField("last_sequence", page.lastSequence());
      if (page.erasedTo() > 0) {
        json.writeNumberField("erased_to", page.erasedTo());
      }
      json.writeArrayFieldStart("records");
      long reached = page.lastSequence();
      for (KeyPage.KeyRecord record : page.records().subList(0, recordsMax)) {
        write(json, record, missing);
        written++;
        reached = record.sequence();
        if (body.size() >= PAGE_BYTES || time.isOver()) {
          break;
        }
      }
      json.writeEndArray();
      if (reached < page.lastSequence()) {
        json.writeNumberField("next", reached + 1);
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    return new WrittenPage(
        new HttpReply.Document(OK, HttpReply.JSON, ByteBuffer.wrap(body.toByteArray()), Map.of()),
        written);
  }

  private void write(JsonGenerator json, KeyPage.KeyRecord stored, Set<Integer> missing)
      throws IOException {
    byte[] value = stored.value();
    boolean raw = value != null && (schemas == null || value.length > DECODED_BYTES_MAX);
    LogRecord record = logRecord(stored, raw ? null : value);
    FoundRecord readable =
        FoundRecord.of(
            new TopicPartition(read.topic(), read.partition()), record, schemas, missing);
    json.writeStartObject();
    json.writeNumberField("sequence", stored.sequence());
    json.writeNumberField("offset", stored.offset());
    json.writeNumberField("timestamp", stored.timestamp());
    if (raw) {
      json.writeBinaryField("valueBase64", value);
    } else {
      ReadableRecord.writeValue(json, record, readable);
    }
    ReadableRecord.writeHeaders(json, record, readable);
    json.writeEndObject();
  }

  private static LogRecord logRecord(KeyPage.KeyRecord record, byte @Nullable [] value) {
    return new LogRecord(
        record.offset(),
        record.timestamp(),
        null,
        Utils.wrapNullable(value),
        record.headers().stream()
            .map(header -> new RecordHeader(header.key(), Utils.wrapNullable(header.value())))
            .toList());
  }
}
