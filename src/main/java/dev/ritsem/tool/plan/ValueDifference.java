package dev.ritsem.tool.plan;

import org.jspecify.annotations.Nullable;

/**
 * A value that differs between the files and the cluster.
 *
 * @param from null if the cluster has none of its own
 * @param to null if it is removed
 */
public record ValueDifference(String name, @Nullable String from, @Nullable String to) {
  @Override
  public String toString() {
    if (from == null) {
      return name + ": " + to;
    }
    return to == null ? name + ": " + from + " -> none" : name + ": " + from + " -> " + to;
  }
}
