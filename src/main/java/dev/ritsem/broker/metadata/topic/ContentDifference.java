package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Replicas whose committed records differ from those of the others, although all checksums are
 * valid. They cannot join the ISR until another comparison finds them equal.
 *
 * @param offsets the compared offsets; the difference is somewhere among them
 * @param deviating the digests that differ from that of the majority, or without a majority from
 *     the leader's. They are salted, so they also identify the comparison
 * @param differing the replicas with such a digest; not empty
 * @param outvoted whether a majority or an operator has decided against these replicas. They then
 *     leave the ISR, set their records aside and copy them again. Otherwise nothing is changed
 */
public record ContentDifference(
    @Stored("o") OffsetRange offsets,
    @Stored("x") List<Long> deviating,
    @Stored("r") List<BrokerId> differing,
    @Stored(value = "v", omittedIfEmpty = true) boolean outvoted) {
  private static final int STORED_BYTES_MAX = 60;

  public ContentDifference {
    deviating = List.copyOf(deviating);
    differing = List.copyOf(differing);
  }

  /**
   * The difference after a comparison; null if none remains. A majority is more than half of the
   * replicas, and at least two. Those that a reassignment adds, or that may have copied the records
   * in question, do not count: they would repeat the vote of their leader.
   */
  static @Nullable ContentDifference after(
      ComparedDigests compared, PartitionRegistration partition, BrokerId leader) {
    ContentDifference known = partition.recovery().difference();
    List<BrokerId> listed = known == null ? List.of() : known.differing;
    if (listed.containsAll(compared.replicas())) {
      // That these replicas agree with each other is no news.
      return known;
    }
    OptionalLong majority = majority(compared, partition);
    long digest = majority.orElse(compared.valueOf(leader));
    List<BrokerId> agreeing = compared.replicasWith(digest);
    List<BrokerId> differing =
        partition.replicas().stream()
            .filter(id -> compared.replicas().contains(id) || listed.contains(id))
            .filter(id -> !agreeing.contains(id))
            .toList();
    boolean wereOutvoted = known != null && known.outvoted && listed.containsAll(differing);
    return differing.isEmpty()
        ? null
        : new ContentDifference(
            compared.offsets(),
            compared.valuesOtherThan(digest),
            differing,
            majority.isPresent() || (wereOutvoted && !listed.contains(leader)));
  }

  private static OptionalLong majority(ComparedDigests compared, PartitionRegistration partition) {
    List<BrokerId> voters =
        partition.replicas().stream()
            .filter(id -> !partition.addingReplicas().contains(id) && !compared.isCopy(id))
            .toList();
    int votesMin = Math.max(2, voters.size() / 2 + 1);
    return compared.digests().stream()
        .mapToLong(ComparedDigests.ReplicaDigest::value)
        .filter(value ->
            compared.replicasWith(value).stream().filter(voters::contains).count() >= votesMin)
        .findFirst();
  }

  /** An operator decides that the records of the current leader are the right ones. */
  ContentDifference decidedFor(BrokerId leader, List<BrokerId> replicas) {
    List<BrokerId> others =
        differing.contains(leader)
            ? replicas.stream().filter(id -> !id.equals(leader)).toList()
            : differing;
    return new ContentDifference(offsets, deviating, others, /* outvoted= */ true);
  }

  /** The difference among the replicas that remain after a reassignment; null if there is none. */
  @Nullable ContentDifference among(List<BrokerId> replicas) {
    List<BrokerId> remaining = differing.stream().filter(replicas::contains).toList();
    return remaining.isEmpty() || remaining.size() == replicas.size()
        ? null
        : new ContentDifference(offsets, deviating, remaining, outvoted);
  }

  long storedBytesMax() {
    return STORED_BYTES_MAX
        + (long) CborFields.NUMBER_BYTES_MAX * (differing.size() + 2L * deviating.size());
  }
}
