package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.PrefixExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Group commit for the logs of one log directory: flushes run in rounds. Those that are requested
 * during a round begin together after it. So each covers more records, and the flushes of a round
 * share commits of the file system's journal. Flushes of closed segments take turns outside of the
 * rounds. Thread-safe.
 */
public final class FlushRounds {
  /** How many flushes of closed segments run at a time. */
  private static final int TURNS_MAX = 4;

  /**
   * @param start passes the flush to the threads that may block
   * @param eventLoop of the log
   */
  private record Waiting(Runnable start, Executor eventLoop) {}

  /** This directory's share of the node's threads. */
  private final Map<Executor, PrefixExecutor> turns = new ConcurrentHashMap<>();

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

  /** Runs flushes of closed segments on a part of the threads. Topic prefixes take turns. */
  Executor inTurn(String topic, Executor blockingIo) {
    return turns
        .computeIfAbsent(
            blockingIo, all -> new PrefixExecutor(FairExecutor.inOrder(all, TURNS_MAX).of(this)))
        .of(topic);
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
