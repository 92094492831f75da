package dev.ritsem.client.internal.producer;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The rejections that the parts of a split batch keep for their results. An exception for each
 * record would take many times the memory of small records. Not thread-safe.
 */
final class KeptRejections {
  private static final int BYTES_PER_BATCH = 4_000;
  private static final int BYTES_PER_RECORD = 100;

  /** An exception without its text. */
  private static final int EXCEPTION_BYTES = 100;

  private final Map<String, ApiException> byText = new HashMap<>();
  private long leftBytes;

  KeptRejections(int records) {
    this.leftBytes = BYTES_PER_BATCH + (long) BYTES_PER_RECORD * records;
  }

  /** The cause or an equal one; after too many different ones, its error with Kafka's text. */
  ApiException keep(ApiException cause) {
    String text = String.valueOf(cause.getMessage());
    ApiException known = byText.get(text);
    if (known != null && known.getClass() == cause.getClass()) {
      return known;
    }
    int bytes = EXCEPTION_BYTES + text.length();
    if (bytes > leftBytes) {
      return Errors.forException(cause).exception();
    }
    leftBytes -= bytes;
    byText.put(text, cause);
    return cause;
  }
}
