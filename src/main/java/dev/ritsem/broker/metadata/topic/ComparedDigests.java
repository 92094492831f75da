package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import java.util.List;

/**
 * The digests that replicas have computed by reading all committed records that they have in
 * common.
 *
 * @param leaderEpoch the leader epoch in which they have computed them
 * @param removing the replicas that a reassignment was to remove when they began
 * @param digests the leader's is among them; a replica that could not compute one is left out
 */
public record ComparedDigests(
    int leaderEpoch, List<BrokerId> removing, OffsetRange offsets, List<ReplicaDigest> digests) {
  /**
   * The digest of one replica.
   *
   * @param isCopy whether the replica may have copied the records that differ from another one
   */
  public record ReplicaDigest(BrokerId broker, long value, boolean isCopy) {}

  public ComparedDigests {
    removing = List.copyOf(removing);
    digests = List.copyOf(digests);
  }

  /** The replicas that have a digest. */
  public List<BrokerId> replicas() {
    return digests.stream().map(ReplicaDigest::broker).toList();
  }

  public boolean areEqual() {
    return digests.stream().mapToLong(ReplicaDigest::value).distinct().count() <= 1;
  }

  /** The replicas with this digest. */
  List<BrokerId> replicasWith(long value) {
    return digests.stream().filter(one -> one.value() == value).map(ReplicaDigest::broker).toList();
  }

  /** Whether a replica has taken part, and is no independent witness. */
  boolean isCopy(BrokerId replica) {
    return digests.stream().anyMatch(one -> one.broker().equals(replica) && one.isCopy());
  }

  /** The digests that differ from this one. */
  List<Long> valuesOtherThan(long value) {
    return digests.stream()
        .map(ReplicaDigest::value)
        .filter(one -> one != value)
        .distinct()
        .toList();
  }

  /** The digest of a replica that has one. */
  long valueOf(BrokerId replica) {
    return digests.get(replicas().indexOf(replica)).value();
  }
}
