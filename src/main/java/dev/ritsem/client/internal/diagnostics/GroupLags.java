package dev.ritsem.client.internal.diagnostics;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The groups of a cluster.
 *
 * @param groups the one that is most behind first
 * @param missing why there may be more, for example {@code node 2 does not respond}
 */
public record GroupLags(List<GroupLag> groups, List<String> missing) {
  /** Before the first reading. */
  public static final GroupLags NONE = new GroupLags(List.of(), List.of());

  /** What to do if a reading {@link #exceedsHeap}. */
  public static final String HEAP_ADVICE =
      "The heap of the process that reads the groups is too small. For a command, raise it with"
          + " RITSEM_OPTS, for example RITSEM_OPTS=-Xmx2g. For the console, raise -Xmx in"
          + " RITSEM_HEAP_OPTS of the node that serves it";

  /** Part of each reason that a larger heap removes. */
  static final String FOR_THIS_HEAP = "for this heap";

  /** The end of the reasons in which {@link ListedGroups} counts groups. */
  private static final Pattern LEFT_OUT = Pattern.compile("\\d[\\d,]* (is|are) left out$");

  public GroupLags {
    groups = List.copyOf(groups);
    missing = List.copyOf(missing);
  }

  /** Whether groups or their lags are left out because the heap of this process is too small. */
  public boolean exceedsHeap() {
    return Stream.concat(missing.stream(), groups.stream().map(GroupLag::unknown))
        .anyMatch(reason -> reason != null && reason.contains(FOR_THIS_HEAP));
  }

  /** The same as {@link #missing}, without the numbers of groups that are left out. */
  public List<String> missingWithoutCounts() {
    return missing.stream()
        .map(reason -> LEFT_OUT.matcher(reason).replaceFirst("some are left out"))
        .toList();
  }
}
