package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A connected part of an application's graphs, up to the next repartition steps. Its inputs are
 * merged into one sequence.
 *
 * @param graph the same for all segments that repartition steps connect
 * @param inputs on a tie, the earlier one comes first
 * @param outputs the repartition topics that it writes
 */
public record GraphSegment(int graph, List<Input> inputs, List<String> outputs) {
  /**
   * A topic that a segment reads.
   *
   * @param eventTime of a record of a source; negative if it has none
   */
  public record Input(String topic, boolean isRepartition, ToLongFunction<LogRecord> eventTime) {}
}
