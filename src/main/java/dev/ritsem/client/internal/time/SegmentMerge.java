package dev.ritsem.client.internal.time;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Merges the channels of a segment by progress, and then by their order. A record is due only when
 * no other channel can still deliver an earlier one, so the sequence depends on the input alone.
 */
final class SegmentMerge {
  private static final Comparator<Cursor> ORDER =
      Comparator.comparingLong(Cursor::progressMs)
          .thenComparing(Cursor::yields)
          .thenComparingInt(cursor -> cursor.rank);

  final GraphClock clock;
  final List<TopicInput> inputs = new ArrayList<>();
  final Map<String, Alignment> alignments = new HashMap<>();

  /** Unknown until the first batch, which is therefore empty. */
  private long nextTimerMs = Watermark.START;

  private long progressMs = Watermark.START;

  /** The channel that ended the last merge by being empty. */
  private @Nullable Channel awaited;

  /** The next record of a channel, or else its promise. */
  private static final class Cursor {
    final Channel channel;
    final int rank;
    private final Iterator<InputRecord> rest;
    @Nullable InputRecord record;

    Cursor(Channel channel, int rank) {
      this.channel = channel;
      this.rank = rank;
      this.rest = channel.held().iterator();
      advance();
    }

    void advance() {
      record = rest.hasNext() ? rest.next() : null;
    }

    long progressMs() {
      return record == null ? channel.progressMs() : record.progressMs();
    }

    boolean yields() {
      return record == null && channel.yields();
    }
  }

  SegmentMerge(GraphClock clock) {
    this.clock = clock;
  }

  /** Adds the records that are due to a batch, without removing them, and returns their end. */
  Watermark cut(List<InputRecord> batch, int recordsMax, BufferLimits limits) {
    awaited = null;
    if (hasOverdueTimers()) {
      return clock.watermark(progressMs, false);
    }
    PriorityQueue<Cursor> cursors = new PriorityQueue<>(ORDER);
    inputs.stream()
        .flatMap(input -> input.channels().stream())
        .forEach(channel -> cursors.add(new Cursor(channel, cursors.size())));
    boolean waits = alignments.values().stream().anyMatch(Alignment::mustWait);
    Budget budget = new Budget(waits ? 0 : recordsMax, limits.batchBytes());
    take(cursors, budget, batch, Watermark.NEVER);
    Cursor next = cursors.element();
    long endMs = Math.max(progressMs, next.progressMs());
    if (next.record == null) {
      awaited = next.channel;
      if (isOverflowing(limits)) {
        cursors.removeIf(cursor -> !cursor.channel.topic.equals(next.channel.topic));
        takeEarly(cursors, budget, batch, endMs);
      }
    }
    return clock.watermark(endMs, next.yields());
  }

  private static final class Budget {
    int records;
    long bytes;

    Budget(int records, long bytes) {
      this.records = records;
      this.bytes = bytes;
    }

    boolean isLeft() {
      return records > 0 && bytes > 0;
    }
  }

  private static void take(
      PriorityQueue<Cursor> cursors, Budget budget, List<InputRecord> batch, long progressMaxMs) {
    InputRecord record;
    while (budget.isLeft() && (record = cursors.element().record) != null) {
      batch.add(
          record.progressMs() <= progressMaxMs
              ? record
              : new InputRecord(
                  record.topic(),
                  record.segment(),
                  record.channel(),
                  record.record(),
                  progressMaxMs));
      budget.records--;
      budget.bytes -= record.record().bytesInMemory();
      Cursor cursor = cursors.remove();
      cursor.advance();
      cursors.add(cursor);
    }
  }

  /**
   * The last resort against a full heap: records are processed before their turn. They do not
   * advance time, so they make no other record late.
   */
  private static void takeEarly(
      PriorityQueue<Cursor> cursors, Budget budget, List<InputRecord> batch, long nowMs) {
    while (budget.isLeft() && !cursors.isEmpty()) {
      if (cursors.element().record == null) {
        cursors.remove();
      } else {
        take(cursors, budget, batch, nowMs);
      }
    }
  }

  /** Whether so much waits for one task's records in a repartition topic. */
  boolean isOverflowing(BufferLimits limits) {
    return inputs.stream().anyMatch(input -> awaits(input) && input.bytes() >= limits.heldBytes());
  }

  boolean awaits(TopicInput input) {
    return awaited != null && input.channels().get(0).topic.equals(awaited.topic);
  }

  @Nullable Channel awaited() {
    return awaited;
  }

  void onProcessed(long endMs, long timerMs) {
    progressMs = Math.max(progressMs, endMs);
    nextTimerMs = timerMs;
  }

  private boolean hasOverdueTimers() {
    return nextTimerMs <= progressMs;
  }

  long nextTimerMs() {
    return nextTimerMs;
  }

  int size() {
    return inputs.stream().mapToInt(TopicInput::size).sum();
  }
}
