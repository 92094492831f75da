package dev.ritsem.base.concurrent;

/**
 * A topic as the owner of tasks in a {@link FairExecutor}. Topics share turns by the prefixes of
 * their names ({@link PrefixTurns}), because one user can have many.
 */
public record TopicOwner(String name) implements Comparable<TopicOwner> {
  @Override
  public int compareTo(TopicOwner other) {
    return name.compareTo(other.name);
  }
}
