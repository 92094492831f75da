package dev.ritsem.client.internal.time;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Records whose progress never decreases: those of a source partition, or those that one task has
 * written to a repartition partition.
 */
final class Channel {
  final String topic;

  /** The partition of a source, or the task that writes. */
  final int origin;

  private final Deque<InputRecord> held = new ArrayDeque<>();
  private long bytes;

  /** No record that is still to be added has less progress. */
  private long progressMs = Watermark.START;

  private boolean yields;

  Channel(String topic, int origin) {
    this.topic = topic;
    this.origin = origin;
  }

  /** The record must not have less than {@link #progressMs}. */
  void add(InputRecord record) {
    held.add(record);
    bytes += record.record().bytesInMemory();
    promise(record.progressMs(), false);
  }

  void promise(long atLeastMs, boolean yieldsThere) {
    if (atLeastMs >= progressMs) {
      progressMs = atLeastMs;
      yields = yieldsThere;
    }
  }

  void removeFirst() {
    bytes -= held.remove().record().bytesInMemory();
  }

  void clear() {
    held.clear();
    bytes = 0;
  }

  Deque<InputRecord> held() {
    return held;
  }

  long bytes() {
    return bytes;
  }

  long progressMs() {
    return progressMs;
  }

  boolean yields() {
    return yields;
  }

  /** The lowest progress that the next record to be processed can have. */
  long nextMs() {
    return held.isEmpty() ? progressMs : held.element().progressMs();
  }
}
