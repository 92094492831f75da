package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import java.util.List;
import java.util.stream.Collectors;

/** The text for missing nodes, in the log and for the launcher. */
public final class MissingNodes {
  private MissingNodes() {}

  /** For example "nodes 2, 3". */
  public static String named(List<BrokerId> missing) {
    return "node%s %s"
        .formatted(
            missing.size() == 1 ? "" : "s",
            missing.stream().map(BrokerId::toString).collect(Collectors.joining(", ")));
  }
}
