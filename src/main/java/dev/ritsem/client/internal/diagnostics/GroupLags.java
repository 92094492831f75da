package dev.ritsem.client.internal.diagnostics;

import java.util.List;

/**
 * The groups of a cluster.
 *
 * @param groups the one that is most behind first
 * @param missing why there may be more, for example {@code node 2 does not respond}
 */
public record GroupLags(List<GroupLag> groups, List<String> missing) {
  /** Before the first reading. */
  public static final GroupLags NONE = new GroupLags(List.of(), List.of());

  public GroupLags {
    groups = List.copyOf(groups);
    missing = List.copyOf(missing);
  }
}
