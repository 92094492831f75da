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
  static final int FAILURES_MAX = 10;

  /** Without zeros. */
  private final Map<BrokerId, Integer> failures = new HashMap<>();

  private int rounds;

  /**
   * Begins a round, and returns the voters to probe.
   *
   * @param members the other voters that are members for this node
   */
  List<VoterAddress> nextRound(List<VoterAddress> members) {
    failures.keySet().retainAll(members.stream().map(VoterAddress::id).toList());
    rounds = (rounds + 1) % ROUNDS_PER_PROBE;
    return members.stream().filter(one -> rounds == 0 || failures.containsKey(one.id())).toList();
  }

  void onProbed(BrokerId voter, boolean hasResponded) {
    if (hasResponded) {
      failures.remove(voter);
    } else {
      failures.merge(voter, 1, Integer::sum);
    }
  }

  /**
   * Whether a majority of the voters is silent. Only a majority can have removed this node.
   *
   * @param voters the number of all, also of those that are no members
   */
  boolean isCutOff(int voters) {
    return 2 * silent().size() > voters;
  }

  /** The voters that have not responded to the last {@link #FAILURES_MAX} probes, by id. */
  List<BrokerId> silent() {
    return failures.entrySet().stream()
        .filter(voter -> voter.getValue() >= FAILURES_MAX)
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparingInt(BrokerId::value))
        .toList();
  }
}
