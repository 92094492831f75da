package dev.ritsem.client.internal.persistence;

/** The placement of entities. It is part of the stored format, and must never change. */
final class Slices {
  static final int COUNT = 1024;

  private Slices() {}

  /** The same slice as Akka's {@code Persistence.sliceForPersistenceId}. */
  static int of(String persistenceId) {
    return Math.abs(persistenceId.hashCode() % COUNT);
  }

  /**
   * Adjacent slices share a partition, so a range of slices reads as few partitions as possible.
   */
  static int partitionOf(int slice, int partitions) {
    return slice * partitions / COUNT;
  }

  /** The part before the separator of Akka's {@code PersistenceId}; empty without a separator. */
  static String entityType(String persistenceId) {
    return persistenceId.substring(0, Math.max(0, persistenceId.indexOf('|')));
  }
}
