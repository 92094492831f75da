package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.concurrent.PrefixTurns;
import dev.ritsem.broker.replication.replica.LogHome;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Starts the idle replicas that are needed, a few at a time. One request can need thousands, whose
 * actors would fill the queues of the dispatchers and the journal. A second instance does the same
 * for running replicas that get a new configuration. Used on the supervisor's thread.
 */
final class WakingReplicas {
  /** Per log directory, so that a slow disk does not delay the others. */
  static final int STARTING_MAX = 32;

  private record Line(PrefixTurns<ReplicaHandle> waiting, List<Start> starting) {}

  /** Ends with the replica's first role, however many changes follow the mark. */
  private record Start(ReplicaHandle replica, long mark) {}

  private final Map<LogHome, Line> lines = new LinkedHashMap<>();
  private final int startingMax;
  private final SettlingReplicas settling;
  private final Consumer<ReplicaHandle> start;

  WakingReplicas(int startingMax, SettlingReplicas settling, Consumer<ReplicaHandle> start) {
    this.startingMax = startingMax;
    this.settling = settling;
    this.start = start;
  }

  void add(ReplicaHandle replica) {
    lines
        .computeIfAbsent(replica.home(), home -> new Line(new PrefixTurns<>(), new ArrayList<>()))
        .waiting()
        .add(replica.id().topic(), replica);
  }

  /** Must be called when one was added, and when a replica has settled, failed or stopped. */
  void startNext() {
    for (Line line : lines.values()) {
      line.starting().removeIf(one -> settling.hasApplied(one.replica(), one.mark()));
      while (line.starting().size() < startingMax && !line.waiting().isEmpty()) {
        ReplicaHandle next = line.waiting().remove();
        start.accept(next);
        if (!settling.hasApplied(next, settling.mark())) {
          line.starting().add(new Start(next, settling.mark()));
        }
      }
    }
  }
}
