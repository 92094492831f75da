package dev.ritsem.broker.coordinator;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partitions of one event loop from doing slow work back to back. Once one has used up a
 * {@link EntityTurns#TURN}, the others wait until its pause is over, so that the loop polls its
 * sockets. They then go on in the order in which they began to wait. Thread-safe.
 */
final class LoopTurns {
  private final AtomicReference<@Nullable Part> pausing = new AtomicReference<>();
  private final Queue<Part> line = new ConcurrentLinkedQueue<>();

  /** The part of one partition. Not thread-safe. */
  final class Part {
    private boolean isInLine;

    /** Whether a new request has to wait. If so, {@link #beginTurn} is due after a pause. */
    boolean mustWait() {
      if (anotherPauses()) {
        joinLine();
      }
      return isInLine;
    }

    /** Returns false if others come first; it then has to be called again after a pause. */
    boolean beginTurn() {
      Part first = line.peek();
      if (anotherPauses() || (first != null && !first.equals(this))) {
        joinLine();
        return false;
      }
      leaveLine();
      return true;
    }

    void beginPause() {
      pausing.set(this);
    }

    void endPause() {
      pausing.compareAndSet(this, null);
    }

    void leaveLine() {
      if (isInLine) {
        isInLine = false;
        line.remove(this);
      }
    }

    private void joinLine() {
      if (!isInLine) {
        isInLine = true;
        line.add(this);
      }
    }

    private boolean anotherPauses() {
      Part part = pausing.get();
      return part != null && !part.equals(this);
    }
  }
}
