package dev.ritsem.service.rest.format;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.ritsem.client.internal.browse.DecodedBytes;
import dev.ritsem.client.internal.browse.FoundRecord;
import dev.ritsem.wire.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes records as JSON for people and browsers: {@code
 * {"partition":0,"offset":17,"timestamp":1700000000000,"key":"42","value":{"km":5}}}. A key is a
 * text. A value is JSON if it can be, also if a schema belongs to it; else a text. Bytes that are
 * neither are in base64, as {@code keyBase64} or {@code valueBase64}.
 */
public final class ReadableRecord {
  private ReadableRecord() {}

  /**
   * Writes a record.
   *
   * @param readable the same record, decoded
   */
  public static void write(JsonGenerator json, LogRecord record, FoundRecord readable)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("partition", readable.partition());
    json.writeNumberField("offset", record.offset());
    json.writeNumberField("timestamp", record.timestamp());
    write(json, "key", record.key(), readable.key(), false);
    writeValue(json, record, readable);
    writeHeaders(json, record, readable);
    json.writeEndObject();
  }

  public static void writeValue(JsonGenerator json, LogRecord record, FoundRecord readable)
      throws IOException {
    write(json, "value", record.value(), readable.value(), true);
  }

  public static void writeHeaders(JsonGenerator json, LogRecord record, FoundRecord readable)
      throws IOException {
    if (!record.headers().isEmpty()) {
      json.writeArrayFieldStart("headers");
      for (int i = 0; i < record.headers().size(); i++) {
        json.writeStartObject();
        json.writeStringField("key", record.headers().get(i).key());
        write(
            json,
            "value",
            record.headers().get(i).value(),
            readable.headers().get(i).value(),
            false);
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }

  /** Writes the place of a record that is too large to be shown. */
  public static void writeTooLarge(JsonGenerator json, FoundRecord readable) throws IOException {
    json.writeStartObject();
    json.writeNumberField("partition", readable.partition());
    json.writeNumberField("offset", readable.offset());
    json.writeStringField("error", "the record is too large for HTTP; use a Kafka client");
    json.writeEndObject();
  }

  private static void write(
      JsonGenerator json,
      String name,
      @Nullable ByteBuffer bytes,
      DecodedBytes decoded,
      boolean mayBeJson)
      throws IOException {
    if (bytes == null) {
      json.writeNullField(name);
    } else if (decoded.format().equals("hex")) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.duplicate().get(copy);
      json.writeBinaryField(name + "Base64", copy);
    } else {
      String text = mayBeJson || decoded.schema() != null ? RecordText.json(decoded.text()) : null;
      json.writeFieldName(name);
      if (text == null) {
        json.writeString(decoded.text());
      } else {
        json.writeRawValue(text);
      }
    }
  }
}
