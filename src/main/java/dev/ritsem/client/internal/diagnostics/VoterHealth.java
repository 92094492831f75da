package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.ClusterState.Voter;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;

/**
 * The state of the voters' metadata journals, as DescribeQuorum shows it. A damaged voter has no
 * known log end until it is repaired, a voter on a new disk or an old copy is an observer until it
 * has caught up, and a voter whose disk fails does not respond.
 */
final class VoterHealth {
  private static final long BEHIND_ENTRIES_MAX = 1_000;

  /** Four heartbeats. */
  private static final long SILENCE_MS_MAX = 10_000;

  private VoterHealth() {}

  static List<Voter> voters(DescribeQuorumResponseData response) {
    List<Voter> voters = new ArrayList<>();
    response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(quorum -> {
          quorum
              .currentVoters()
              .forEach(one -> voters.add(new Voter(one.replicaId(), isCurrent(one, quorum))));
          // The response has the addresses of voters only.
          quorum.observers().stream()
              .filter(one -> response.nodes().find(one.replicaId()) != null)
              .forEach(one -> voters.add(new Voter(one.replicaId(), /* current= */ false)));
        });
    return voters;
  }

  private static boolean isCurrent(ReplicaState voter, PartitionData quorum) {
    long newestResponseMs =
        quorum.currentVoters().stream()
            .mapToLong(ReplicaState::lastFetchTimestamp)
            .max()
            .orElseThrow();
    return voter.logEndOffset() >= Math.max(0, quorum.highWatermark() - BEHIND_ENTRIES_MAX)
        && newestResponseMs - voter.lastFetchTimestamp() <= SILENCE_MS_MAX;
  }

  /** Leaves out brokers that are down, which are a problem of their own. */
  static List<Problem> problems(ClusterState state) {
    List<String> nodes =
        state.voters().stream()
            .filter(voter -> !voter.current())
            .map(Voter::id)
            .filter(id -> state.isUp(id) || !state.brokers().containsKey(id))
            .map(String::valueOf)
            .toList();
    if (nodes.isEmpty()) {
      return List.of();
    }
    return List.of(
        HealthRules.problem(
            Status.DEGRADED,
            "lagging-voters",
            "The metadata journal of %s %s is catching up, damaged or not responding"
                .formatted(nodes.size() == 1 ? "node" : "nodes", String.join(", ", nodes)),
            nodes,
            "A running voter repairs itself from the other voters, so keep them running;"
                + " 'ritsem voters' shows the progress. If the problem persists, search the"
                + " node's log for 'Metadata journal', check its disk, and restart it"));
  }
}
