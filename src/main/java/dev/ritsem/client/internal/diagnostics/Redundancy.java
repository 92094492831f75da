package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.ArrayList;
import java.util.List;

/** The single points of failure of a cluster that has enough nodes to do without them. */
final class Redundancy {
  static final String FEW_VOTERS = "few-voters";
  static final String UNREPLICATED = "unreplicated-internal-topics";

  private static final int NODES = 3;

  private Redundancy() {}

  static List<Problem> problems(ClusterState state) {
    List<Problem> problems = new ArrayList<>();
    if (state.brokers().size() < NODES) {
      return problems;
    }
    List<String> voters =
        state.voters().stream().map(voter -> Integer.toString(voter.id())).toList();
    if (!voters.isEmpty() && voters.size() < NODES) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              FEW_VOTERS,
              "The metadata quorum has only %s: a single failure leaves the cluster without a controller"
                  .formatted(HealthRules.count(voters.size(), "voter")),
              voters,
              "The controller adds voters once three nodes have the controller role in"
                  + " process.roles. Run 'ritsem voters' to list them"));
    }
    List<String> topics =
        state.topics().values().stream()
            .filter(Redundancy::isUnreplicatedInternal)
            .map(Topic::name)
            .toList();
    if (!topics.isEmpty()) {
      problems.add(
          HealthRules.problem(
              Status.DEGRADED,
              UNREPLICATED,
              "%s a single replica: if its node fails, groups, transactions or schemas become unavailable"
                  .formatted(
                      HealthRules.count(
                          topics.size(), "internal topic has", "internal topics have")),
              topics,
              "The controller adds replicas once there are three voters, unless a setting such as offsets.topic.replication.factor asks for fewer"));
    }
    return problems;
  }

  private static boolean isUnreplicatedInternal(Topic topic) {
    return SystemTopics.isManagedByBrokers(topic.name())
        && topic.partitions().stream().anyMatch(partition -> partition.replicas().size() == 1);
  }
}
