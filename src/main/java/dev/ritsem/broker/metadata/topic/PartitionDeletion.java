package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a partition keeps from the deletions of its topic. Transactions that were open in it may
 * have ended while it had no leader, so a leader writes their markers before any other record. Once
 * these are committed, only {@link #SETTLED} remains. The promotion of a mirror ends its
 * transactions in the same way.
 *
 * @param markers those that the partition has missed, the oldest first
 * @param abortsBeforeEpoch further markers may be unknown, so the other open transactions that
 *     began before this leader epoch are aborted; 0 if all are known
 */
public record PartitionDeletion(
    @Stored(value = "m", omittedIfEmpty = true) List<MissedMarker> markers,
    @Stored(value = "a", omittedIfEmpty = true) int abortsBeforeEpoch) {

  /** No marker is missing. */
  public static final PartitionDeletion SETTLED = new PartitionDeletion(List.of(), 0);

  private static final int STORED_BYTES_MAX = 16;
  private static final int MARKER_BYTES_MAX = 48;

  public PartitionDeletion {
    markers = List.copyOf(markers);
  }

  /**
   * A {@link TransactionEnd} that found its partition deleted.
   *
   * @param beforeEpoch the leader epoch of the deletion; the transaction began earlier
   */
  public record MissedMarker(
      @Stored("b") int beforeEpoch,
      @Stored("p") long producerId,
      @Stored("e") short producerEpoch,
      @Stored("c") int coordinatorEpoch,
      @Stored("o") boolean committed,
      @Stored("v") short transactionVersion) {

    public static MissedMarker of(TransactionEnd end, int beforeEpoch) {
      return new MissedMarker(
          beforeEpoch,
          end.producerId(),
          end.producerEpoch(),
          end.coordinatorEpoch(),
          end.committed(),
          end.transactionVersion());
    }

    public TransactionEnd end() {
      return new TransactionEnd(
          producerId, producerEpoch, coordinatorEpoch, committed, transactionVersion);
    }
  }

  public boolean isSettled() {
    return markers.isEmpty() && abortsBeforeEpoch == 0;
  }

  PartitionDeletion plus(MissedMarker marker) {
    return new PartitionDeletion(
        Stream.concat(markers.stream(), Stream.of(marker)).toList(), abortsBeforeEpoch);
  }

  long storedBytesMax() {
    return STORED_BYTES_MAX + (long) MARKER_BYTES_MAX * markers.size();
  }
}
