package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.PrefixExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The threads that the truncations and index rebuilds of one log directory may take. They replay
 * producers, and learn only on the way whether they must wait for another replay of the directory.
 * Those beyond the limit wait without a thread. Thread-safe.
 */
public final class ReplayThreads {
  /** Small replays go on while a large one runs and another waits for it. */
  private static final int THREADS_MAX = 3;

  /** This directory's share of the node's threads. */
  private final Map<Executor, Share> shares = new ConcurrentHashMap<>();

  /** The two kinds take turns, because a rebuild reads whole segments. */
  private record Share(PrefixExecutor truncations, PrefixExecutor rebuilds) {}

  /** Runs the truncations of a topic. Topic prefixes take turns. */
  Executor truncations(String topic, Executor blockingIo) {
    return shareOf(blockingIo).truncations().of(topic);
  }

  /** The same for index rebuilds. */
  Executor rebuilds(String topic, Executor blockingIo) {
    return shareOf(blockingIo).rebuilds().of(topic);
  }

  private Share shareOf(Executor blockingIo) {
    return shares.computeIfAbsent(
        blockingIo,
        all -> {
          FairExecutor threads = FairExecutor.inOrder(all, THREADS_MAX);
          return new Share(
              new PrefixExecutor(threads.of("truncations")),
              new PrefixExecutor(threads.of("rebuilds")));
        });
  }
}
