package dev.ritsem.simulation;

/** The kinds of faults. Each seed uses a few of them, so that the rare ones have room. */
enum Fault {
  KILL,
  /** The process dies between two changes that it makes to its disk. */
  KILL_WHILE_WRITING,
  POWER_LOSS,
  CLEAN_STOP,
  /** All processes end at about the same time, each in one of the ways above. */
  OUTAGE,
  PAUSE,
  NETWORK_CUT,
  /**
   * A broker restarts with an earlier image, as from a deposed controller, and may stop again
   * before it gets a newer one.
   */
  OLD_IMAGE,
  /** For a while the process cannot open files. */
  NO_FILE_HANDLES,
  /** The disk fills up; an operator frees space and restarts the broker later. */
  FULL_DISK,
  /** The remote storage is not available, or damages uploads. */
  TIER_FAILURE,
  /** An object in the tier is damaged or lost after its upload. */
  DAMAGED_OBJECT,
  /** A bit of a batch that its checksum covers. */
  FLIPPED_BIT,
  /**
   * A bit of the base offset, length, leader epoch or magic byte, which the checksum leaves out.
   */
  FLIPPED_HEADER_BIT,
  ZEROED_BLOCK,
  /** The disk confirms the write of some batches and stores nothing. */
  LOST_WRITE,
  CUT_SEGMENT,
  LOST_SEGMENT,
  /** An index, a snapshot, a checkpoint or the replicas' journal is damaged or lost. */
  DAMAGED_SIDE_FILE,
  LOST_PARTITION_DIRECTORY,
  /** The whole disk is replaced by an earlier copy. */
  RESTORED_BACKUP,
  WIPED_DISK;

  /** Whether the fault can damage the disk of a running process. */
  boolean hitsRunningBrokers() {
    return isDamage() && compareTo(LOST_SEGMENT) <= 0;
  }

  /** Whether the fault changes bytes that the disk had stored. */
  boolean isDamage() {
    return compareTo(FLIPPED_BIT) >= 0;
  }
}
