package dev.ritsem.broker.coordinator.group.record;

import java.nio.charset.StandardCharsets;

/**
 * The cost of a group ID in the keys of records. The heap has the ID once, but each key in the log
 * repeats it, and each load and compaction reads them all.
 */
public final class RepeatedGroupId {
  /** So much of an ID counts as included in the charge of an offset or member. */
  private static final int ORDINARY_BYTES = 255;

  private RepeatedGroupId() {}

  /** The size of the ID in a key. */
  public static int storedBytes(String groupId) {
    return groupId.getBytes(StandardCharsets.UTF_8).length;
  }

  /** What the memory budget charges for each key; nothing for an ordinary ID. */
  public static int chargedBytes(String groupId) {
    return Math.max(0, storedBytes(groupId) - ORDINARY_BYTES);
  }
}
