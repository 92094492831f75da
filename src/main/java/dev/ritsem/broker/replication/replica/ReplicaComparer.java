package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The broker's part in the comparison of replicas. Thread-safe; does not block. */
public interface ReplicaComparer {
  /** For a replica outside of a broker, which is compared with no other. */
  ReplicaComparer NONE =
      new ReplicaComparer() {
        @Override
        public CompletableFuture<Optional<LogDigest>> digest(
            TopicIdPartition id, int leaderEpoch, DigestRequest request) {
          return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public boolean mayRejoin(ReplicaHandle leader, BrokerId follower, long brokerEpoch) {
          return true;
        }
      };

  /**
   * Computes the digest of this broker's replica. A caller that stops waiting completes the result,
   * which ends the work.
   *
   * @return empty if the replica is in another leader epoch, is suspect, or lacks the offsets
   */
  CompletableFuture<Optional<LogDigest>> digest(
      TopicIdPartition id, int leaderEpoch, DigestRequest request);

  /**
   * Whether a follower that has caught up may join the ISR now. If it must be compared first, that
   * begins, and the leader checks its followers again afterwards.
   */
  boolean mayRejoin(ReplicaHandle leader, BrokerId follower, long brokerEpoch);
}
