package dev.ritsem.metadata.topic;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import java.util.List;

/**
 * The digests that replicas have computed by reading all committed records that they have in
 * common.
 *
 * @param leaderEpoch the leader epoch in which they have computed them
 * @param digests the leader's is among them; a replica that could not compute one is left out
 */
public record ComparedDigests(int leaderEpoch, OffsetRange offsets, List<ReplicaDigest> digests) {
  /** The digest of one replica. */
  public record ReplicaDigest(BrokerId broker, long value) {}

  public ComparedDigests {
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

  /** The digest of a replica that has one. */
  long valueOf(BrokerId replica) {
    return digests.get(replicas().indexOf(replica)).value();
  }
}
