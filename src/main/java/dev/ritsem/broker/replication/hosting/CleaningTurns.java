package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.concurrent.PrefixTurns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The order in which topics are compacted. They line up by urgency, but a user decides how urgent
 * its own are, so the line is one of {@link PrefixTurns}. Not thread-safe.
 */
final class CleaningTurns {
  /** A topic may begin compactions for so long, so that its quick ones need only one turn. */
  private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();

  /** The first has the turn. */
  private List<String> line = List.of();

  private long sinceNanos;

  /**
   * Returns the topics in the order of their turns. Those that waited before keep their places.
   *
   * @param dirty all topics that wait now, the most urgent first
   */
  List<String> order(Set<String> dirty, long nowNanos) {
    PrefixTurns<String> turns = new PrefixTurns<>();
    // The topic that had the turn counts even if it is clean now, so that its prefix moves back.
    Set<String> topics = new LinkedHashSet<>(line);
    topics.removeIf(topic -> !dirty.contains(topic) && !topic.equals(line.get(0)));
    topics.addAll(dirty);
    topics.forEach(topic -> turns.add(topic, topic));
    if (line.isEmpty()) {
      sinceNanos = nowNanos;
    } else if (!dirty.contains(line.get(0)) || nowNanos - sinceNanos >= TURN_NANOS) {
      sinceNanos = nowNanos;
      String served = turns.remove();
      if (dirty.contains(served)) {
        turns.add(served, served);
      }
    }
    line = new ArrayList<>();
    while (!turns.isEmpty()) {
      line.add(turns.remove());
    }
    return List.copyOf(line);
  }
}
