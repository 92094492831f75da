package dev.ritsem.service.rest.produce;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.service.rest.format.RecordText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to written records, with a place for each: {@code
 * {"offsets":[{"partition":0,"offset":17,"error_code":null,"error":null}]}}. Clients of REST
 * proxies read all these members, also those without a value.
 */
public final class ProduceReply {
  private static final int CHARS_PER_RECORD = 80;

  /** The codes of REST proxies: the same request would fail again, or may succeed. */
  private static final int FINAL = 1;

  private static final int RETRIABLE = 2;

  private ProduceReply() {}

  /** For records without schemas. */
  public static HttpReply.Document of(int status, String type, List<WrittenRecord> records) {
    return of(status, type, records, null, null);
  }

  /**
   * The response.
   *
   * @param keySchema the id of the schema of all keys; null if they have none
   */
  public static HttpReply.Document of(
      int status,
      String type,
      List<WrittenRecord> records,
      @Nullable Integer keySchema,
      @Nullable Integer valueSchema) {
    StringBuilder json = new StringBuilder(records.size() * CHARS_PER_RECORD);
    json.append("{\"offsets\":[");
    FailureReasons reasons = new FailureReasons();
    String separator = "";
    for (WrittenRecord record : records) {
      append(json.append(separator), record, reasons);
      separator = ",";
    }
    json.append("],\"key_schema_id\":").append(keySchema);
    json.append(",\"value_schema_id\":").append(valueSchema).append('}');
    return new HttpReply.Document(
        status, type, ByteBuffer.wrap(json.toString().getBytes(StandardCharsets.UTF_8)), Map.of());
  }

  private static void append(StringBuilder json, WrittenRecord record, FailureReasons reasons) {
    if (record.isStored()) {
      json.append("{\"partition\":").append(record.partition());
      json.append(",\"offset\":").append(record.offset());
      json.append(",\"error_code\":null,\"error\":null}");
    } else {
      String message = RecordText.quoted(reasons.next(record.message()));
      json.append("{\"partition\":null,\"offset\":null,\"error_code\":");
      json.append(isRetriable(record.error()) ? RETRIABLE : FINAL);
      json.append(",\"error\":")
          .append(message)
          .append(",\"message\":")
          .append(message)
          .append('}');
    }
  }

  private static boolean isRetriable(ErrorCode error) {
    return error.retriable() && error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
