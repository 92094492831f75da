package dev.ritsem.replication.hosting;

import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.model.Backoff;
import dev.ritsem.model.FileFaults;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.replication.PartitionHandle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failed replicas whose disk works: the process lacked file handles or memory. Each is closed and
 * opened again after a pause, with a recovery of its log as after a crash. Used on the supervisor's
 * thread only.
 */
final class Reopenings {
  private static final Logger logger = LoggerFactory.getLogger(Reopenings.class);

  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofSeconds(15));

  private final TimerScheduler<ReplicaSupervisor.Command> timers;
  private final Map<TopicIdPartition, PartitionHandle> waiting = new HashMap<>();
  private final Map<TopicPartition, PartitionHandle> closing = new HashMap<>();
  private int attempts;

  Reopenings(TimerScheduler<ReplicaSupervisor.Command> timers) {
    this.timers = timers;
  }

  /** Adds a failed replica if its fault can pass. Returns whether it can. */
  boolean add(ReplicaSupervisor.ReplicaFailed failed) {
    PartitionHandle replica = failed.partition();
    Throwable fault = failed.fault();
    if (fault == null
        || !FileFaults.isPassing(fault)
        || !(replica.home() instanceof ReplicaDirectory directory)
        || directory.hasFailed()) {
      return false;
    }
    if (waiting.isEmpty()) {
      logger.warn(
          "{}: {}: {}. This replica and others with the same error are offline;"
              + " retrying in {} s",
          replica.id().topicPartition(),
          failed.what(),
          FileFaults.find(fault).orElseGet(fault::toString),
          BACKOFF.pause(attempts + 1).toSeconds());
      timers.startSingleTimer(new ReplicaSupervisor.ReopeningDue(), BACKOFF.pause(attempts + 1));
    }
    waiting.put(replica.id(), replica);
    return true;
  }

  /** Whether a replica is opened again after the pause. */
  boolean isWaiting(PartitionHandle replica) {
    return waiting.get(replica.id()) == replica;
  }

  /** The replicas to close now. They are opened again once they have {@link #stopped}. */
  List<PartitionHandle> begin() {
    List<PartitionHandle> due = List.copyOf(waiting.values());
    logger.info("Reopening {} replicas that ran out of file handles or memory", due.size());
    waiting.clear();
    attempts++;
    return due;
  }

  void closes(PartitionHandle replica) {
    closing.put(replica.id().topicPartition(), replica);
  }

  /** Whether the replica must not be started or deleted, because it is opened again soon. */
  boolean isClosing(TopicPartition partition) {
    return closing.containsKey(partition);
  }

  /** A replica has stopped. Returns whether it is to be opened again now. */
  boolean stopped(PartitionHandle replica) {
    return closing.remove(replica.id().topicPartition(), replica);
  }

  /** A replica is in use again. */
  void succeeded() {
    if (waiting.isEmpty()) {
      attempts = 0;
    }
  }
}
