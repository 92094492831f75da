package dev.ritsem.service.rest.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.browse.DecodedBytes;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Events in the forms of <a href="https://cloudevents.io">CloudEvents 1.0</a>, from HTTP into
 * records and back. In the binary mode the attributes are headers: {@code ce-id} in HTTP, {@code
 * ce_id} in a record. In the structured mode the body, or the value, has all.
 */
public final class CloudEvents {
  public static final String IN_HTTP = "ce-";
  private static final String IN_RECORD = "ce_";
  private static final String CONTENT_TYPE = "content-type";
  public static final String STRUCTURED = "application/cloudevents+json";
  public static final String BATCH = "application/cloudevents-batch+json";
  private static final Set<String> REQUIRED = Set.of("id", "source", "specversion", "type");

  /** The attribute that can become the key. */
  private static final String KEY = "partitionkey";

  private CloudEvents() {}

  /**
   * The events of a request as records; empty if it has none.
   *
   * @param type the header Content-Type; may be empty
   * @param attributes the headers that begin with {@link #IN_HTTP}, without that
   * @param keyed whether their partition keys become the keys of the records
   * @throws HttpException if an attribute is missing
   */
  public static Optional<List<RecordToWrite>> read(
      String type, Map<String, String> attributes, byte[] body, boolean keyed) {
    if (type.startsWith(STRUCTURED)) {
      RecordToWrite event = BodyParser.read(body, json -> single(json, keyed));
      return Optional.of(List.of(event));
    }
    if (type.startsWith(BATCH)) {
      return Optional.of(BodyParser.read(body, json -> batch(json, keyed)));
    }
    return attributes.isEmpty()
        ? Optional.empty()
        : Optional.of(List.of(binary(type, attributes, body, keyed)));
  }

  private static RecordToWrite single(BodyParser json, boolean keyed) throws IOException {
    requireEvent(json.nextToken() == JsonToken.START_OBJECT);
    RecordToWrite event = structured(json.value(), keyed);
    requireEvent(json.nextToken() == null);
    return event;
  }

  private static void requireEvent(boolean isExpected) {
    if (!isExpected) {
      throw HttpException.badRequest("a CloudEvent must be a JSON object");
    }
  }

  /** The events keep their bytes, with all digits of their numbers. */
  private static List<RecordToWrite> batch(BodyParser json, boolean keyed) throws IOException {
    List<RecordToWrite> records = new ArrayList<>();
    requireBatch(json.nextToken() == JsonToken.START_ARRAY);
    while (json.nextToken() != JsonToken.END_ARRAY) {
      ProduceBody.checkCount(records.size());
      records.add(structured(json.value(), keyed));
    }
    requireBatch(json.nextToken() == null);
    return records;
  }

  private static void requireBatch(boolean isExpected) {
    if (!isExpected) {
      throw HttpException.badRequest("a batch must be a JSON array of CloudEvents");
    }
  }

  private static RecordToWrite structured(ByteBuffer json, boolean keyed) {
    Optional<ByteBuffer> key = BodyParser.read(json, CloudEvents::checkedKey);
    return new RecordToWrite(
        null,
        keyed ? key.orElse(null) : null,
        json,
        List.of(header(CONTENT_TYPE, STRUCTURED + "; charset=UTF-8")),
        null);
  }

  /**
   * Checks that an event has the required attributes, and reads only its partition key. An event
   * can be large, and a tree of it many times as large.
   */
  private static Optional<ByteBuffer> checkedKey(BodyParser json) throws IOException {
    Set<String> required = new HashSet<>();
    ByteBuffer key = null;
    requireEvent(json.nextToken() == JsonToken.START_OBJECT);
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      boolean isText = json.nextToken() == JsonToken.VALUE_STRING;
      if (REQUIRED.contains(name)) {
        required.add(name);
      } else if (name.equals(KEY) && isText) {
        key = json.utf8();
      }
      json.skipChildren();
    }
    requireAll(required);
    return Optional.ofNullable(key);
  }

  private static RecordToWrite binary(
      String type, Map<String, String> attributes, byte[] body, boolean keyed) {
    requireAll(attributes.keySet());
    List<RecordHeader> headers = new ArrayList<>();
    attributes.forEach((name, value) -> headers.add(header(IN_RECORD + name, decoded(value))));
    if (!type.isEmpty()) {
      headers.add(header(CONTENT_TYPE, type));
    }
    String key = attributes.get(KEY);
    return new RecordToWrite(
        null,
        keyed && key != null ? UTF_8.encode(decoded(key)) : null,
        body.length == 0 ? null : ByteBuffer.wrap(body),
        headers,
        null);
  }

  /** Headers of HTTP have other characters than ASCII as percent signs and digits. */
  private static String decoded(String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest("invalid attribute encoding: " + value);
    }
  }

  private static void requireAll(Set<String> names) {
    if (!names.containsAll(REQUIRED)) {
      throw HttpException.badRequest(
          "a CloudEvent requires the attributes id, source, specversion and type");
    }
  }

  private static RecordHeader header(String name, String value) {
    return new RecordHeader(name, UTF_8.encode(value));
  }

  /** A record as an event in structured mode, in UTF-8; null if it is none. */
  public static byte @Nullable [] json(LogRecord record) {
    Map<String, String> headers = new TreeMap<>();
    for (RecordHeader header : record.headers()) {
      String text = text(header.value());
      if (text != null) {
        headers.put(LetterCase.lower(header.key()), text);
      }
    }
    ByteBuffer value = record.value();
    String type = headers.getOrDefault(CONTENT_TYPE, "");
    if (type.startsWith(STRUCTURED)) {
      String text = text(value);
      String event = text == null ? null : RecordText.json(text);
      return event == null ? null : event.getBytes(UTF_8);
    }
    return headers.containsKey(IN_RECORD + "specversion") ? json(headers, type, value) : null;
  }

  /** Whether a record has an attribute as a header that {@link #json} cannot show as text. */
  public static boolean hasUnreadableAttribute(LogRecord record) {
    return record.headers().stream()
        .filter(header -> isAttribute(LetterCase.lower(header.key())))
        .anyMatch(header -> header.value() != null && text(header.value()) == null);
  }

  private static boolean isAttribute(String header) {
    return header.startsWith(IN_RECORD) || header.equals(CONTENT_TYPE);
  }

  private static byte[] json(Map<String, String> headers, String type, @Nullable ByteBuffer value) {
    ByteArrayBuilder event = new ByteArrayBuilder();
    try (JsonGenerator json = RecordText.generator(event)) {
      json.writeStartObject();
      for (Map.Entry<String, String> header : headers.entrySet()) {
        if (header.getKey().startsWith(IN_RECORD)) {
          json.writeStringField(header.getKey().substring(IN_RECORD.length()), header.getValue());
        }
      }
      if (!type.isEmpty()) {
        json.writeStringField("datacontenttype", type);
      }
      if (value != null) {
        writeData(json, type, value);
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write to memory", e);
    }
    return event.toByteArray();
  }

  private static void writeData(JsonGenerator json, String type, ByteBuffer value)
      throws IOException {
    String text = text(value);
    String data = text != null && isJson(type) ? RecordText.json(text) : null;
    if (data != null) {
      json.writeFieldName("data");
      json.writeRawValue(data);
    } else if (text != null) {
      json.writeStringField("data", text);
    } else {
      json.writeBinaryField("data_base64", Utils.toArray(value));
    }
  }

  /** Null if the bytes are no UTF-8, or if much of them are control characters. */
  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    String text = bytes == null ? null : RecordText.utf8(bytes);
    return text == null || DecodedBytes.hasManyLongEscapes(text) ? null : text;
  }

  /** Data without a type is JSON. */
  private static boolean isJson(String type) {
    String plain = type.split(";", 2)[0].strip();
    return plain.isEmpty() || plain.endsWith("/json") || plain.endsWith("+json");
  }
}
