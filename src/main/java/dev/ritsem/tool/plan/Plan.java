package dev.ritsem.tool.plan;

import java.util.List;

/**
 * The way from a cluster to what files say.
 *
 * @param changes to be made, in this order
 * @param refused changes that the files ask for, and that delete what is not allowed
 * @param extras changes that would remove what the files do not name, which is not allowed either
 * @param problems what the files ask for and no change can reach
 * @param notices what a user should know
 */
public record Plan(
    List<Change> changes,
    List<Change> refused,
    List<Change> extras,
    List<String> problems,
    List<String> notices) {
  /** Whether the cluster is as the files say. */
  public boolean isFulfilled() {
    return changes.isEmpty() && refused.isEmpty() && problems.isEmpty();
  }
}
