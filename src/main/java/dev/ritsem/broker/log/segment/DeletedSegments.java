package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogIoException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Deleted segments whose files stay for a while, so that readers can finish. The writer adds, any
 * thread removes.
 */
public final class DeletedSegments {
  /** The default of {@code file.delete.delay.ms}. */
  private static final long HURRIED_DELAY_MS = 60_000;

  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private record Waiting(Segment segment, long deletedMs, long delayMs) {
    boolean isDue(long nowMs, boolean isMemoryShort) {
      return nowMs - deletedMs >= (isMemoryShort ? Math.min(delayMs, HURRIED_DELAY_MS) : delayMs);
    }
  }

  public synchronized void add(Segment segment, long nowMs, long delayMs) {
    waiting.add(new Waiting(segment, nowMs, delayMs));
  }

  public synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  public synchronized int size() {
    return waiting.size();
  }

  public synchronized List<Segment> list() {
    return waiting.stream().map(Waiting::segment).toList();
  }

  /**
   * Removes the files of segments whose delay has expired.
   *
   * @param isMemoryShort shortens long delays: compaction adds segments here without admission
   */
  public int removeDue(long nowMs, boolean isMemoryShort) {
    int removed = 0;
    IndependentOperations removals = new IndependentOperations();
    for (Segment segment : takeDue(nowMs, isMemoryShort)) {
      if (removals.attempt(() -> deleteFiles(segment))) {
        removed++;
      } else {
        add(segment, nowMs, 0);
      }
    }
    removals.reportFailure();
    return removed;
  }

  private static void deleteFiles(Segment segment) {
    try {
      segment.deleteFiles();
    } catch (IOException e) {
      throw new LogIoException("remove", segment.file().path(), e);
    }
  }

  private synchronized List<Segment> takeDue(long nowMs, boolean isMemoryShort) {
    List<Segment> due = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.peekFirst().isDue(nowMs, isMemoryShort)) {
      due.add(waiting.removeFirst().segment());
    }
    return due;
  }
}
