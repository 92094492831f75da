package dev.ritsem.client.internal;

import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The W3C Trace Context headers of a consumed record. They are forwarded without being parsed. As
 * in OpenTelemetry's Kafka instrumentation, the last header with each name is used.
 */
public final class TraceContext {
  private static final String PARENT = "traceparent";
  private static final String STATE = "tracestate";

  /**
   * The length of {@code tracestate} that W3C asks to propagate. Without a limit, a huge header
   * could make the output too large and fail the stream on every restart.
   */
  private static final int HEADER_BYTES_MAX = 512;

  private final byte[] parent;
  private final byte @Nullable [] state;

  /** A value that stands for a consumed record, such as its offset. */
  public interface Carrier {
    /** Returns the record's context, or null if it has none. */
    @Nullable TraceContext trace();
  }

  private TraceContext(byte[] parent, byte @Nullable [] state) {
    this.parent = parent;
    this.state = state;
  }

  /** Returns a copy of a fetched record's context, or null if it has none. */
  public static @Nullable TraceContext of(LogRecord record) {
    byte[] parent = last(record, PARENT);
    return parent == null ? null : new TraceContext(parent, last(record, STATE));
  }

  /** Returns the context in these headers, or null if there is none. */
  public static @Nullable TraceContext of(Headers headers) {
    byte[] parent = last(headers, PARENT);
    return parent == null ? null : new TraceContext(parent, last(headers, STATE));
  }

  /** Returns a copy of the record with this context, or the record itself if it already has one. */
  public <K, V> ProducerRecord<K, V> addTo(ProducerRecord<K, V> record) {
    if (record.headers().lastHeader(PARENT) != null) {
      return record;
    }
    // An application may send the same record object for several inputs.
    ProducerRecord<K, V> copy =
        new ProducerRecord<>(
            record.topic(),
            record.partition(),
            record.timestamp(),
            record.key(),
            record.value(),
            record.headers());
    copy.headers().remove(STATE).add(PARENT, parent);
    if (state != null) {
      copy.headers().add(STATE, state);
    }
    return copy;
  }

  private static byte @Nullable [] last(LogRecord record, String name) {
    for (int i = record.headers().size() - 1; i >= 0; i--) {
      RecordHeader header = record.headers().get(i);
      if (header.key().equals(name)) {
        return copy(header.value());
      }
    }
    return null;
  }

  private static byte @Nullable [] last(Headers headers, String name) {
    Header header = headers.lastHeader(name);
    return header == null || header.value() == null ? null : copy(ByteBuffer.wrap(header.value()));
  }

  private static byte @Nullable [] copy(@Nullable ByteBuffer value) {
    if (value == null || value.remaining() > HEADER_BYTES_MAX) {
      return null;
    }
    byte[] bytes = new byte[value.remaining()];
    value.get(value.position(), bytes);
    return bytes;
  }
}
