package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failed replicas whose disk works, whatever the fault was. Each is closed and opened again after a
 * pause, with a recovery of its log as after a crash. Used on the supervisor's thread only.
 */
final class Reopenings {
  private static final Logger logger = LoggerFactory.getLogger(Reopenings.class);

  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofSeconds(15));

  /**
   * Replicas that fail again soon after they were opened must not take the leadership every second.
   */
  private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(1);

  private final TimerScheduler<ReplicaSupervisor.Command> timers;
  private final Clock clock;
  private final Map<TopicIdPartition, ReplicaHandle> waiting = new HashMap<>();
  private final Map<TopicPartition, ReplicaHandle> closing = new HashMap<>();
  private int attempts;

  private long lastFailureNanos;

  Reopenings(TimerScheduler<ReplicaSupervisor.Command> timers, Clock clock) {
    this.timers = timers;
    this.clock = clock;
  }

  /** Adds a failed replica, unless its log directory has failed. */
  void add(ReplicaHandle replica) {
    if (hasFailedDisk(replica)) {
      return;
    }
    long now = clock.nanoTime();
    if (now - lastFailureNanos > FORGOTTEN_AFTER.toNanos()) {
      attempts = 0;
    }
    lastFailureNanos = now;
    if (waiting.isEmpty()) {
      timers.startSingleTimer(new ReplicaSupervisor.ReopeningDue(), BACKOFF.pause(attempts + 1));
    }
    waiting.put(replica.id(), replica);
  }

  private static boolean hasFailedDisk(ReplicaHandle replica) {
    return replica.home() instanceof ReplicaDirectory directory && directory.hasFailed();
  }

  /** Whether no replica waits for its pause to end. */
  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Whether a replica is opened again after the pause. */
  boolean isWaiting(ReplicaHandle replica) {
    return waiting.get(replica.id()) == replica;
  }

  /**
   * The replicas to close now. They are opened again once they have {@link #stopped}.
   *
   * @param stillLeads those that must wait for another pause
   */
  List<ReplicaHandle> begin(Predicate<TopicIdPartition> stillLeads) {
    Map<Boolean, List<ReplicaHandle>> byLeadership =
        waiting.values().stream()
            .filter(replica -> !hasFailedDisk(replica))
            .collect(Collectors.partitioningBy(replica -> stillLeads.test(replica.id())));
    List<ReplicaHandle> due = Objects.requireNonNull(byLeadership.get(false));
    List<ReplicaHandle> leaders = Objects.requireNonNull(byLeadership.get(true));
    if (!due.isEmpty()) {
      logger.info("Reopening {} failed replicas", due.size());
    }
    if (!leaders.isEmpty()) {
      logger.info("Waiting for the controller to replace {} failed leaders", leaders.size());
    }
    waiting.clear();
    attempts++;
    leaders.forEach(this::add);
    return due;
  }

  void closes(ReplicaHandle replica) {
    closing.put(replica.id().topicPartition(), replica);
  }

  /** Whether the replica must not be started or deleted, because it is opened again soon. */
  boolean isClosing(TopicPartition partition) {
    return closing.containsKey(partition);
  }

  /** A replica has stopped. Returns whether it is to be opened again now. */
  boolean stopped(ReplicaHandle replica) {
    return closing.remove(replica.id().topicPartition(), replica);
  }
}
