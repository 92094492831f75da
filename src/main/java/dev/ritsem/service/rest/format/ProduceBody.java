package dev.ritsem.service.rest.format;

import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.wire.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records in the body of a request, such as {@code
 * {"records":[{"key":"42","value":{"km":5},"partition":0}]}}. Values in JSON and texts are not
 * copied, so the body must stay as it is until they are written.
 */
public final class ProduceBody {
  /** Each takes some memory besides its bytes. */
  static final int RECORDS_MAX = 10_000;

  private static final int HEADERS_MAX = 100_000;

  private static final int TOO_MANY_PARTS = 413;

  private final BodyParser json;
  private final EmbeddedFormat format;
  private final @Nullable Integer partition;

  /** The number of headers in all records. */
  private int headerCount;

  ProduceBody(BodyParser json, EmbeddedFormat format, @Nullable Integer partition) {
    this.json = json;
    this.format = format;
    this.partition = partition;
  }

  /**
   * Reads all records.
   *
   * @param partition for records that name none; null if their keys decide
   * @throws HttpException if something is wrong; says where
   */
  public static List<RecordToWrite> parse(
      byte[] body, EmbeddedFormat format, @Nullable Integer partition) {
    return BodyParser.read(body, json -> new ProduceBody(json, format, partition).records());
  }

  /** Lines that are a record each; empty ones do not count. They are not copied. */
  public static List<ByteBuffer> lines(byte[] body) {
    List<ByteBuffer> lines = new ArrayList<>();
    int start = 0;
    for (int i = 0; i <= body.length; i++) {
      if (i == body.length || body[i] == '\n') {
        int end = i > start && body[i - 1] == '\r' ? i - 1 : i;
        if (end > start) {
          checkCount(lines.size());
          lines.add(ByteBuffer.wrap(body, start, end - start));
        }
        start = i + 1;
      }
    }
    return lines;
  }

  /** Refuses one record more than a request can have. */
  static void checkCount(int count) {
    if (count == RECORDS_MAX) {
      throw new HttpException(
          TOO_MANY_PARTS,
          String.format(Locale.ROOT, "a request can contain at most %,d records", RECORDS_MAX));
    }
  }

  private List<RecordToWrite> records() throws IOException {
    List<RecordToWrite> records = List.of();
    require(json.nextToken() == JsonToken.START_OBJECT);
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (name.equals("records")) {
        records = array();
      } else {
        json.skipChildren();
      }
    }
    require(json.nextToken() == null && !records.isEmpty());
    return records;
  }

  private static void require(boolean isExpected) {
    if (!isExpected) {
      throw HttpException.badRequest(
          "the body must be an object with records: {\"records\":[{\"value\":…}]}");
    }
  }

  private List<RecordToWrite> array() throws IOException {
    require(json.hasToken(JsonToken.START_ARRAY));
    List<RecordToWrite> records = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      checkCount(records.size());
      require(json.hasToken(JsonToken.START_OBJECT));
      records.add(oneRecord());
    }
    return records;
  }

  private RecordToWrite oneRecord() throws IOException {
    ByteBuffer key = null;
    ByteBuffer value = null;
    Integer own = partition;
    Long timestampMs = null;
    List<RecordHeader> headers = List.of();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (json.hasToken(JsonToken.VALUE_NULL)) {
        continue;
      }
      switch (name) {
        case "key" -> key = format.read(json);
        case "value" -> value = format.read(json);
        case "partition" -> own = json.getIntValue();
        case "timestamp" -> timestampMs = timestamp();
        case "headers" -> headers = headers();
        default ->
            throw HttpException.badRequest(
                "a record accepts only key, value, partition, timestamp and headers, not " + name);
      }
    }
    return new RecordToWrite(own, key, value, headers, timestampMs);
  }

  private long timestamp() throws IOException {
    long timestampMs = json.getLongValue();
    if (timestampMs < 0) {
      throw HttpException.badRequest(
          "a timestamp must be in milliseconds since the epoch, not " + timestampMs);
    }
    return timestampMs;
  }

  /** Headers: {@code [{"key":"h","value":"eA=="}]}. */
  List<RecordHeader> headers() throws IOException {
    if (!json.hasToken(JsonToken.START_ARRAY)) {
      throw HttpException.badRequest("headers must be an array: [{\"key\":…,\"value\":…}]");
    }
    List<RecordHeader> headers = new ArrayList<>();
    while (json.nextToken() == JsonToken.START_OBJECT) {
      String key = "";
      ByteBuffer value = null;
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        json.nextToken();
        if (name.equals("key") || name.equals("name")) {
          key = json.getText();
        } else if (name.equals("value") && !json.hasToken(JsonToken.VALUE_NULL)) {
          value = ByteBuffer.wrap(json.getBinaryValue());
        }
      }
      if (headerCount++ == HEADERS_MAX) {
        throw new HttpException(
            TOO_MANY_PARTS,
            String.format(
                Locale.ROOT, "a request can contain at most %,d record headers", HEADERS_MAX));
      }
      headers.add(new RecordHeader(key, value));
    }
    return headers;
  }
}
