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
  /** One of the actors throws an exception. */
  FAILED_ACTOR,
  NETWORK_CUT,
  /**
   * A broker restarts with an earlier image, as from a deposed controller, and may stop again
   * before it gets a newer one.
   */
  OLD_IMAGE,
  /** For a while the process cannot open files. */
  NO_FILE_HANDLES,
  /**
   * The disk fills up, and an operator frees space and restarts the broker later. Or it fails one
   * flush and drops those bytes, as a thinly provisioned volume does.
   */
  FULL_DISK,
  /** The remote storage is not available, or damages uploads. */
  TIER_FAILURE,
  /** An object in the tier is damaged or lost after its upload. */
  DAMAGED_OBJECT,
  FLIPPED_BIT,
  /** A bit in those fields of a batch that its checksum leaves out. */
  FLIPPED_HEADER_BIT,
  /** Several bits, close together or anywhere in the file. */
  FLIPPED_BITS,
  /** A sector reads as zeros, or cannot be read until it is written again. */
  ZEROED_BLOCK,
  /** Random bytes in the place of stored ones. */
  GARBAGE,
  /** Bytes that were meant for another position, of the same file or of another one. */
  MISDIRECTED_WRITE,
  /** A part of a file, or all of it, has its earlier content again. */
  LOST_WRITE,
  CUT_FILE,
  APPENDED_GARBAGE,
  LOST_FILE,
  LOST_DIRECTORY,
  /** The whole disk or one directory is replaced by an earlier copy, or a deleted file returns. */
  RESTORED_BACKUP,
  WIPED_DISK;

  /** Whether the fault changes what the disk had stored. */
  boolean isDamage() {
    return compareTo(FLIPPED_BIT) >= 0;
  }

  /** Whether the fault changes the content of one file. */
  boolean changesContent() {
    return isDamage() && compareTo(LOST_FILE) < 0;
  }

  /** Whether the fault can leave bytes in a file that the file never had there. */
  boolean forgesContent() {
    return changesContent() && this != LOST_WRITE;
  }
}
