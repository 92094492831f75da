package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of one decision's markers: passes them to the sender when the decision is committed,
 * but not if its result is unknown.
 */
final class MarkerHandover implements ResponseCallback<PendingMarkers> {
  private final MarkerSender sender;
  private final TransactionMetadata decision;
  private final long number;
  private final Set<TopicPartition> missing;
  private Progress progress = Progress.UNCOMMITTED;

  /** The progress of the delivery. */
  enum Progress {
    /** The decision is being appended. */
    UNCOMMITTED,
    /** The result of the append is unknown: nothing was sent. */
    FAILED,
    /** The sender has the markers. */
    SENT,
    /** The sender has had the markers for too long. */
    OVERDUE
  }

  MarkerHandover(
      MarkerSender sender,
      TransactionMetadata decision,
      long number,
      Set<TopicPartition> partitions) {
    this.sender = sender;
    this.decision = decision;
    this.number = number;
    this.missing = new HashSet<>(partitions);
  }

  @Override
  public void send(PendingMarkers markers) {
    progress = Progress.SENT;
    sender.send(markers);
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    progress = Progress.FAILED;
  }

  boolean isOf(@Nullable TransactionMetadata prepared) {
    return decision.equals(prepared);
  }

  /** The number of the {@link PendingMarkers}. */
  long number() {
    return number;
  }

  Progress progress() {
    return progress;
  }

  void overdue() {
    progress = Progress.OVERDUE;
  }

  /** These partitions have their marker. */
  void written(Set<TopicPartition> partitions) {
    missing.removeAll(partitions);
  }

  /** Partitions that may not have their marker yet. */
  Set<TopicPartition> missing() {
    return missing;
  }
}
