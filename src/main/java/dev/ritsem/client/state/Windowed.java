package dev.ritsem.client.state;

import org.apache.kafka.common.serialization.Serde;

/**
 * The result of a window.
 *
 * @param startMs inclusive
 * @param endMs exclusive for time windows; the last record's timestamp for sessions
 * @param closed false for an early result, and for the answer to a query
 */
public record Windowed<A>(long startMs, long endMs, A result, boolean closed) {
  /**
   * A binary format for topics and repartition steps: the start and the end as 8 bytes each, 1 for
   * a closed window or else 0, and the result.
   */
  public static <A> Serde<Windowed<A>> serde(Serde<A> results) {
    return WindowedSerde.of(results);
  }
}
