package dev.ritsem.broker.metadata.history;

import dev.ritsem.base.BrokerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Collects changes of leaders, and describes them in a few lines per node at most. */
final class LeaderMoves {
  /** Pairs of nodes with a line of their own. One election can affect every pair of a cluster. */
  private static final int PAIRS_NAMED = 12;

  /** The partitions that have lost or regained a leader, by the text that says so. */
  private final Map<String, List<String>> outages = new TreeMap<>();

  /** The partitions that went from one leader to another, likewise. */
  private final Map<String, List<String>> moves = new TreeMap<>();

  private final Set<BrokerId> sources = new HashSet<>();
  private final Set<BrokerId> targets = new HashSet<>();

  /** The two leaders differ. Null means that there is none. */
  void add(String partition, @Nullable BrokerId from, @Nullable BrokerId to) {
    if (to == null) {
      addTo(outages, "lost the leader, node " + from, partition);
    } else if (from == null) {
      addTo(outages, "led by node %s again".formatted(to), partition);
    } else {
      addTo(moves, moved(Set.of(from), Set.of(to)), partition);
      sources.add(from);
      targets.add(to);
    }
  }

  /** Passes each line to the consumer: first the partitions, then what happened to them. */
  void describe(BiConsumer<String, String> line) {
    outages.forEach((text, partitions) -> line.accept(named(partitions), text));
    if (moves.size() <= PAIRS_NAMED) {
      moves.forEach((text, partitions) -> line.accept(named(partitions), text));
    } else {
      line.accept(
          named(moves.values().stream().flatMap(List::stream).toList()), moved(sources, targets));
    }
  }

  private static void addTo(Map<String, List<String>> lines, String text, String partition) {
    lines.computeIfAbsent(text, first -> new ArrayList<>()).add(partition);
  }

  private static String named(List<String> partitions) {
    return partitions.size() <= ImageChanges.PARTITIONS_NAMED
        ? String.join(", ", partitions)
        : partitions.size() + " partitions";
  }

  private static String moved(Set<BrokerId> from, Set<BrokerId> to) {
    return "moved from %s to %s".formatted(named(from), named(to));
  }

  private static String named(Set<BrokerId> nodes) {
    return nodes.size() == 1 ? "node " + nodes.iterator().next() : nodes.size() + " nodes";
  }
}
