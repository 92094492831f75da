package dev.ritsem.broker.coordinator.transaction;

/**
 * The sender of transaction markers. Thread-safe; does not block.
 *
 * <p>It must deliver all markers that it accepts, however long that takes, and then report {@link
 * MarkersWritten}; deleted partitions count as written. When this broker is no longer the
 * coordinator, its markers are dropped and the next coordinator sends them again, so a partition
 * may receive a marker twice.
 */
public interface MarkerSender {
  /**
   * Starts to send markers. A later call for the same transactional id replaces the earlier one; it
   * has the partitions that are not reported as written yet.
   */
  void send(PendingMarkers markers);

  /** Drops the transactional id's markers of this coordinator epoch, if any. */
  void forget(String transactionalId, int coordinatorEpoch);
}
