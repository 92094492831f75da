package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.broker.log.Log;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Writes the checkpoint files of a log directory after truncations. The files have all partitions,
 * so truncations that end during a write share the next one. Thread-safe.
 */
final class TruncationCheckpoints {
  private record Waiting(Log log, CompletableFuture<Void> written) {}

  private final Consumer<Collection<Log>> write;

  // Guarded by this.
  private List<Waiting> waiting = new ArrayList<>();
  private boolean writing;

  /**
   * @param write lowers the recovery points of truncated logs. Blocks
   */
  TruncationCheckpoints(Consumer<Collection<Log>> write) {
    this.write = write;
  }

  /** Called after a truncation, on a thread that may block. Completes when it is written. */
  CompletionStage<Void> write(Log truncated) {
    Waiting last = new Waiting(truncated, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(last);
      if (writing) {
        return last.written();
      }
      writing = true;
    }
    for (List<Waiting> round = nextRound(); !round.isEmpty(); round = nextRound()) {
      write(round);
    }
    return last.written();
  }

  private synchronized List<Waiting> nextRound() {
    List<Waiting> round = waiting;
    waiting = new ArrayList<>();
    writing = !round.isEmpty();
    return round;
  }

  private void write(List<Waiting> round) {
    try {
      write.accept(round.stream().map(Waiting::log).toList());
      round.forEach(one -> one.written().complete(null));
    } catch (RuntimeException | Error failure) {
      HeapExhaustion.report(failure);
      round.forEach(one -> one.written().completeExceptionally(failure));
    }
  }
}
