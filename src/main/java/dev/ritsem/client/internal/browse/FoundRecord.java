package dev.ritsem.client.internal.browse;

import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A record as people read it.
 *
 * @param timestamp in ms
 */
public record FoundRecord(
    String topic,
    int partition,
    long offset,
    long timestamp,
    DecodedBytes key,
    DecodedBytes value,
    List<Header> headers) {
  private static final int HEADER_CHARACTERS_MIN = 256;

  /** A header. */
  public record Header(String name, DecodedBytes value) {
    private int characters() {
      return name.length() + value.text().length();
    }
  }

  /** As {@link DecodedBytes#of(ByteBuffer, SchemaDecoder, Collection)}. */
  public static FoundRecord of(
      TopicPartition partition,
      LogRecord record,
      @Nullable SchemaDecoder schemas,
      Collection<Integer> missing) {
    return of(
        partition,
        record,
        DecodedBytes.of(record.key(), schemas, missing),
        DecodedBytes.of(record.value(), schemas, missing));
  }

  static FoundRecord of(
      TopicPartition partition, LogRecord record, DecodedBytes key, DecodedBytes value) {
    return new FoundRecord(
        partition.topic(),
        partition.partition(),
        record.offset(),
        record.timestamp(),
        key,
        value,
        record.headers().stream()
            .map(header -> new Header(header.key(), DecodedBytes.of(header.value())))
            .toList());
  }

  /**
   * The same with shorter texts: of the key, of the value, and of all headers together. Each header
   * keeps its beginning.
   */
  FoundRecord cut(int max) {
    List<Header> kept = new ArrayList<>();
    int left = max;
    for (Header header : headers) {
      int room = Math.max(left, HEADER_CHARACTERS_MIN);
      String name = header.name().substring(0, Math.min(room, header.name().length()));
      kept.add(new Header(name, header.value().cut(room)));
      left -= header.characters();
    }
    return new FoundRecord(
        topic, partition, offset, timestamp, key.cut(max), value.cut(max), List.copyOf(kept));
  }

  /** The length of all its texts. */
  public long characters() {
    return headers.stream().mapToLong(Header::characters).sum()
        + key.text().length()
        + value.text().length();
  }
}
