package dev.ritsem.broker.backup.restore;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The cluster into which something is restored. Its errors pass while it has a failover. */
record RestoreTarget(ClusterClient cluster, BackupThreads threads, Consumer<String> notices) {
  /** How long a step is tried without progress. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(20), Duration.ofSeconds(1));
  private static final int FAILURES_UNTIL_NOTICE = 7;

  /**
   * Repeats a step while its error can pass.
   *
   * @param what begins a sentence, as in "creating the topics"
   */
  <T> T retrying(String what, Supplier<T> step) {
    long begunMs = threads.elapsedMs();
    for (int failures = 1; ; failures++) {
      try {
        return step.get();
      } catch (KafkaException e) {
        if (!(e instanceof RetriableException)
            || e instanceof CorruptRecordException
            || threads.elapsedMs() - begunMs > PATIENCE.toMillis()) {
          throw new BackupException("%s failed: %s".formatted(what, e.getMessage()), e);
        }
        if (failures == FAILURES_UNTIL_NOTICE) {
          notices.accept("Still %s: %s".formatted(what, e.getMessage()));
        }
        threads.pauseMs(BACKOFF.pauseMs(failures));
      }
    }
  }

  /** Makes a call that every broker answers. */
  <Q, R> R call(String what, RitsemCall<Q, R> call, Q request) {
    return retrying(what, () -> threads.await(cluster.call(cluster.any(), call, request)));
  }

  /** Sends a request that every broker answers, and checks its response. */
  <R extends ApiMessage> void send(
      String what, ApiKeys api, ApiMessage request, Class<R> type, Consumer<R> check) {
    var _ =
        retrying(
            what,
            () -> {
              R response = threads.await(cluster.atAny(api, request, type));
              check.accept(response);
              return response;
            });
  }
}
