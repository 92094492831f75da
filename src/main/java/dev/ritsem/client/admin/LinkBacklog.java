package dev.ritsem.client.admin;

import java.util.List;

/**
 * What a link still has to copy, by a fresh reading of its source.
 *
 * @param partitions how many were compared
 * @param behindPartitions how many are not known to equal their sources. If none, the group offsets
 *     were copied too
 * @param lagRecords the sum of the offsets that the mirrors lack
 * @param unsettled the number of the source's partitions and groups with an open transaction, or
 *     with records that are not replicated yet
 * @param groups the number of those with offsets for the mirrors
 * @param isUnchanged whether the source has the same end offsets and group offsets as at the
 *     previous reading
 * @param fence whether the source could accept further records
 * @param problems what is not copied, and prevents a switch
 * @param notices what is not copied and may be needed, such as users whose passwords cannot be read
 */
public record LinkBacklog(
    int partitions,
    int behindPartitions,
    long lagRecords,
    int unsettled,
    int groups,
    boolean isUnchanged,
    Fence fence,
    List<String> problems,
    List<String> notices) {
  public LinkBacklog {
    problems = List.copyOf(problems);
    notices = List.copyOf(notices);
  }

  /** The state of the source's own fence. */
  public enum Fence {
    /** The source is Apache Kafka, which has none. */
    UNSUPPORTED,
    /** Some partitions accept records. */
    OPEN,
    /** All brokers had confirmed it before this reading. */
    CLOSED,
    /**
     * Another cluster has the service: the source's topics are its mirrors, or are fenced for it.
     */
    FOREIGN
  }

  /** Whether a promotion loses nothing, provided that the source takes no more writes. */
  public boolean isEmpty() {
    return behindPartitions == 0 && unsettled == 0 && isUnchanged && problems.isEmpty();
  }
}
