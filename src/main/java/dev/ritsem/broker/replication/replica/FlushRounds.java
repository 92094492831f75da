package dev.ritsem.broker.replication.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Group commit for the logs of one log directory: flushes run in rounds. Those that are requested
 * during a round begin together after it. So each covers more records, and the flushes of a round
 * share commits of the file system's journal. Thread-safe.
 */
public final class FlushRounds {
  /**
   * @param start passes the flush to the threads that may block
   * @param eventLoop of the log
   */
  private record Waiting(Runnable start, Executor eventLoop) {}

  // Guarded by this.
  private List<Waiting> waiting = new ArrayList<>();
  private boolean beginning;
  private int running;

  /**
   * Runs a flush in the next round.
   *
   * @param blockingIo runs the flushes of a round at the same time
   * @param eventLoop the log's. The round begins behind the work that is already due there, because
   *     the other partitions of a produce request need a flush too
   */
  void execute(Runnable flush, Executor blockingIo, Executor eventLoop) {
    synchronized (this) {
      waiting.add(new Waiting(() -> blockingIo.execute(() -> run(flush)), eventLoop));
    }
    beginNext();
  }

  private void beginNext() {
    Executor eventLoop;
    synchronized (this) {
      if (beginning || running > 0 || waiting.isEmpty()) {
        return;
      }
      beginning = true;
      eventLoop = waiting.get(0).eventLoop();
    }
    eventLoop.execute(this::begin);
  }

  private void begin() {
    List<Waiting> round;
    synchronized (this) {
      round = waiting;
      waiting = new ArrayList<>();
      running = round.size();
      beginning = false;
    }
    round.forEach(flush -> flush.start().run());
  }

  private void run(Runnable flush) {
    try {
      flush.run();
    } finally {
      synchronized (this) {
        running--;
      }
      beginNext();
    }
  }
}
