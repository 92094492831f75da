package dev.ritsem.base.placement;

/**
 * The size and traffic of a partition.
 *
 * @param bytes on the disk of each replica
 * @param bytesIn written per second
 * @param bytesOut read by clients per second
 */
public record PartitionLoad(long bytes, double bytesIn, double bytesOut) {

  /**
   * The load of a partition that is new or was not measured: only its replicas and its leader
   * count.
   */
  public static final PartitionLoad NONE = new PartitionLoad(0, 0, 0);
}
