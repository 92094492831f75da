package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether a member is cut off from the voters that it takes for members. After a pause a
 * node can miss its removal: the others drop its messages, and this is the fallback if the Split
 * Brain Resolver does not down it. Counts probes and not time, so that a pause of its own proves
 * nothing.
 */
final class VoterProbes {
  /** Voters that respond are probed in one of so many rounds. */
  static final int ROUNDS_PER_PROBE = 4;

  /** In a row. Far longer than the resolver takes, or a voter needs to restart after a crash. */
  static final int UNANSWERED_MAX = 10;

  /** The probes since each voter's last response. Without zeros. */
  private final Map<BrokerId, Integer> unanswered = new HashMap<>();

  private int rounds;

  /**
   * Begins a round, and returns the voters to probe.
   *
   * @param members the other voters that are members for this node
   */
  List<VoterAddress> nextRound(List<VoterAddress> members) {
    unanswered.keySet().retainAll(members.stream().map(VoterAddress::id).toList());
    rounds = (rounds + 1) % ROUNDS_PER_PROBE;
    List<VoterAddress> probed =
        members.stream().filter(one -> rounds == 0 || unanswered.containsKey(one.id())).toList();
    probed.forEach(one -> unanswered.merge(one.id(), 1, Integer::sum));
    return probed;
  }

  /** A response counts however late it is, because a slow voter has not removed this node. */
  void responded(BrokerId voter) {
    unanswered.remove(voter);
  }

  /**
   * Whether a majority of the voters is silent. Only a majority can have removed this node.
   *
   * @param voters the number of all, also of those that are no members
   */
  boolean isCutOff(int voters) {
    return 2 * silent().size() > voters;
  }

  /** The voters that have not responded to the last {@link #UNANSWERED_MAX} probes, by id. */
  List<BrokerId> silent() {
    return unanswered.entrySet().stream()
        .filter(voter -> voter.getValue() >= UNANSWERED_MAX)
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparingInt(BrokerId::value))
        .toList();
  }
}
