package dev.ritsem.client.state;

/**
 * The status of a task, which is one partition number of all inputs together with its state.
 *
 * @param changelogOffset the offset up to which this instance has the state
 * @param changelogEndOffset -1 while it is unknown
 */
public record TaskStatus(
    int partition, Phase phase, long changelogOffset, long changelogEndOffset) {
  /** What an instance is doing with a task. */
  public enum Phase {
    /** Keeping a copy of the state. */
    STANDBY,
    /** Taking the task over and completing its state. */
    RESTORING,
    /** Processing records and answering queries. */
    RUNNING
  }
}
