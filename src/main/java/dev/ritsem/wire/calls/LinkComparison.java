package dev.ritsem.wire.calls;

import java.util.List;

/**
 * The result of reading a link's source and bringing its topics and group offsets up to date.
 *
 * @param partitions how many were compared
 * @param behindPartitions how many are not known to equal their sources. If none, the group offsets
 *     were copied too
 * @param lagRecords the sum of the offsets that mirrors lack
 * @param unsettled the number of the source's partitions and groups with an open transaction, or
 *     with records that are not replicated yet
 * @param groups the number of those with offsets for the mirrors
 * @param isUnchanged whether the source has the same end offsets and group offsets as at the last
 *     comparison
 * @param fence whether the source could accept further records
 * @param problems what is not copied, and prevents a switch
 * @param notices what is not copied, and may be needed
 */
public record LinkComparison(
    int partitions,
    int behindPartitions,
    long lagRecords,
    int unsettled,
    int groups,
    boolean isUnchanged,
    Fence fence,
    List<String> problems,
    List<String> notices) {
  /** The state of the source's own fence. */
  public enum Fence {
    UNSUPPORTED,
    OPEN,
    CLOSED,
    FOREIGN
  }
}
