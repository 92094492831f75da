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
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  private record Waiting(Segment segment, long dueMs) {}

  public synchronized void add(Segment segment, long dueMs) {
    waiting.add(new Waiting(segment, dueMs));
  }

  public synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  public synchronized int size() {
    return waiting.size();
  }

  /** Removes the files of segments whose delay has expired. */
  public int removeDue(long nowMs) {
    int removed = 0;
    IndependentOperations removals = new IndependentOperations();
    for (Segment segment : takeDue(nowMs)) {
      if (removals.attempt(() -> deleteFiles(segment))) {
        removed++;
      } else {
        add(segment, nowMs);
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

  private synchronized List<Segment> takeDue(long nowMs) {
    List<Segment> due = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.peekFirst().dueMs() <= nowMs) {
      due.add(waiting.removeFirst().segment());
    }
    return due;
  }
}
