package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import dev.ritsem.client.internal.diagnostics.ClusterState.Voter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.LastCopy;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Decides whether a node can restart without interrupting clients. */
public final class RestartRules {
  private static final String NO_MAJORITY =
      "the remaining voters are not a majority: there would be no controller";

  private RestartRules() {}

  private static RestartCheck refused(String reason) {
    return new RestartCheck(false, false, reason);
  }

  /**
   * Checks the restart of a node. Reasons that pass or are unknown come before an inevitable
   * outage.
   */
  public static RestartCheck check(ClusterState state, LogDirectories directories, int node) {
    return check(state, directories, SuspectLogs.of(state, directories), node);
  }

  static RestartCheck check(
      ClusterState state,
      LogDirectories directories,
      Map<TopicPartition, SuspectLogs> suspects,
      int node) {
    if (!state.brokers().containsKey(node)) {
      return state.voter(node).isPresent()
          ? checkVoterOnly(state, node)
          : refused("there is no node " + node);
    }
    if (!state.isUp(node)) {
      return new RestartCheck(true, false, "it is already down");
    }
    Optional<LastCopy> lastCopy =
        suspects.values().stream()
            .filter(SuspectLogs::isReplicated)
            .flatMap(logs -> logs.lastCopyOn(node).stream())
            .findFirst();
    if (lastCopy.isPresent()) {
      return refused(
          "it may have the last good copy of %s: %s"
              .formatted(lastCopy.get().partition(), lastCopy.get().reason()));
    }
    List<String> last =
        affected(state, node).filter(one -> soleReplica(one, node)).map(Located::name).toList();
    if (!last.isEmpty()) {
      return refused(
          "%s would be offline: no other replica is in sync".formatted(HealthRules.list(last)));
    }
    List<String> unknown =
        affected(state, node)
            .filter(one -> one.topic().minIsr() == null)
            .map(one -> one.topic().name())
            .distinct()
            .toList();
    if (!unknown.isEmpty()) {
      return refused(
          "cannot be checked, because you are not authorized to read min.insync.replicas of %s"
              .formatted(HealthRules.list(unknown)));
    }
    if (directories.hasOtherTopics(node, state)) {
      return refused(
          "cannot be checked, because it hosts replicas of topics that you are not authorized to see");
    }
    List<String> reasons = new ArrayList<>();
    List<String> blocked =
        affected(state, node).filter(one -> wouldFallBelow(one, node)).map(Located::name).toList();
    if (!blocked.isEmpty()) {
      reasons.add("%s would fall below min.insync.replicas".formatted(HealthRules.list(blocked)));
    }
    List<String> lastInRack =
        affected(state, node)
            .filter(one -> needsRackOf(state, one, one.partition().isr(), node))
            .filter(one -> !state.lackRacks(one, without(one.partition().replicas(), node)))
            .map(Located::name)
            .toList();
    if (!lastInRack.isEmpty()) {
      reasons.add(
          "%s would fall below ritsem.min.insync.racks".formatted(HealthRules.list(lastInRack)));
    }
    if (!state.voters().isEmpty() && !majorityRemains(state, node)) {
      reasons.add(NO_MAJORITY);
    }
    if (!reasons.isEmpty()) {
      return refused(String.join("; ", reasons));
    }
    if (state.voters().isEmpty()) {
      return refused(
          "cannot be checked, because the metadata quorum cannot be described, and it may depend on this node");
    }

    // Only they show the topics that the user may not see.
    String unread = directories.whyUnknown(node);
    if (unread != null) {
      return refused(
          "cannot be checked, because its log directories cannot be read (%s)".formatted(unread));
    }
    List<String> outages = outages(state, node);
    return outages.isEmpty()
        ? new RestartCheck(true, false, "all its partitions have other replicas in sync")
        : new RestartCheck(false, true, String.join("; ", outages));
  }

  /** A node with only the controller role has no partitions. */
  private static RestartCheck checkVoterOnly(ClusterState state, int node) {
    if (!majorityRemains(state, node)) {
      return refused(NO_MAJORITY);
    }
    List<String> outages = outages(state, node);
    return outages.isEmpty()
        ? new RestartCheck(true, false, "the remaining voters are a majority")
        : new RestartCheck(false, true, String.join("; ", outages));
  }

  private static List<String> outages(ClusterState state, int node) {
    List<String> outages = new ArrayList<>();
    List<String> single =
        state
            .partitions()
            .filter(one -> one.partition().replicas().equals(List.of(node)))
            .map(Located::name)
            .toList();
    if (!single.isEmpty()) {
      outages.add(
          "%s would be offline: there is no other replica".formatted(HealthRules.list(single)));
    }
    List<String> stopped =
        affected(state, node).filter(Located::isStoppedByRestarts).map(Located::name).toList();
    if (!stopped.isEmpty()) {
      outages.add(
          "writes with acks=all to %s would fail: no more replicas than min.insync.replicas"
              .formatted(HealthRules.list(stopped)));
    }
    List<String> aloneInRack =
        affected(state, node)
            .filter(one -> needsRackOf(state, one, one.partition().replicas(), node))
            .map(Located::name)
            .toList();
    if (!aloneInRack.isEmpty()) {
      outages.add(
          "writes with acks=all to %s would fail: ritsem.min.insync.racks needs the only replica in this rack"
              .formatted(HealthRules.list(aloneInRack)));
    }
    if (state.voters().size() < 3 && state.voter(node).isPresent()) {
      outages.add(
          "there would be no controller: the cluster has only "
              + HealthRules.count(state.voters().size(), "voter"));
    }
    return outages;
  }

  private static Stream<Located> affected(ClusterState state, int node) {
    return state
        .partitions()
        .filter(one -> one.partition().replicas().size() > 1)
        .filter(one -> one.partition().replicas().contains(node));
  }

  private static boolean soleReplica(Located one, int node) {
    return one.partition().isr().equals(List.of(node));
  }

  private static boolean wouldFallBelow(Located one, int node) {
    int left = one.partition().isr().size() - (one.partition().isr().contains(node) ? 1 : 0);
    int minIsr = Objects.requireNonNullElse(one.topic().minIsr(), 1);
    return one.partition().replicas().size() > minIsr && left < minIsr;
  }

  /** Whether some replicas span enough racks with a node, but not without it. */
  private static boolean needsRackOf(
      ClusterState state, Located one, List<Integer> members, int node) {
    return !state.lackRacks(one, members) && state.lackRacks(one, without(members, node));
  }

  private static List<Integer> without(List<Integer> members, int node) {
    return members.stream().filter(member -> member != node).toList();
  }

  private static boolean majorityRemains(ClusterState state, int node) {
    List<Voter> voters = state.voters();
    if (voters.size() < 3 || state.voter(node).isEmpty()) {
      return true;
    }
    long others =
        voters.stream()
            .filter(voter -> voter.id() != node && voter.current())
            .filter(voter -> !state.brokers().containsKey(voter.id()) || state.isUp(voter.id()))
            .count();
    return others > voters.size() / 2;
  }
}
