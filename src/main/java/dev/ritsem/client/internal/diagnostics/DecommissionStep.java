package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.Quorum.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What comes next while a node leaves the cluster for good. It follows from the cluster's state
 * alone, so a departure that was interrupted continues where it was.
 */
public sealed interface DecommissionStep {
  /** Keep new replicas away. */
  record Cordon() implements DecommissionStep {}

  /** Give replicas to other nodes. */
  record MoveReplicas(List<Reassignment> moves) implements DecommissionStep {}

  /**
   * Wait until this many replicas are copied.
   *
   * @param blocked a partition that may wait forever, because it has no leader or another of its
   *     replicas is offline; null if there is none
   */
  record AwaitCopies(int replicas, @Nullable TopicPartition blocked) implements DecommissionStep {}

  /** Some replicas cannot move, because all other nodes have one of the same partition. */
  record Stuck(int replicas, TopicPartition example) implements DecommissionStep {}

  /** The node has replicas of topics that the user may not see, and so has not moved. */
  record HiddenReplicas() implements DecommissionStep {}

  /** The node may have the last good copy of some records, so it must stay. */
  record LastCopy(TopicPartition partition, String reason) implements DecommissionStep {}

  /** Have another node keep the metadata. */
  record AddVoter(int node) implements DecommissionStep {}

  /** Take the node out of those that keep the metadata. */
  record RemoveVoter(Member voter) implements DecommissionStep {}

  /** No other node can keep the metadata. */
  record OnlyVoter() implements DecommissionStep {}

  /**
   * The node has nothing left and can stop. It may get replicas again until then, so that a later
   * node with its number does: only a running node's settings can be changed.
   */
  record Stop() implements DecommissionStep {}

  /** The cluster can forget the node, which is down. */
  record Forget() implements DecommissionStep {}

  /** The cluster does not know the node. */
  record Gone() implements DecommissionStep {}

  /**
   * The cluster at one moment.
   *
   * @param cordoned nodes that get no new replicas
   * @param moving partitions whose replicas move
   * @param controllers nodes that keep the metadata or could, with the number of times that they
   *     could not be made a voter
   */
  record View(
      ClusterState state,
      Set<Integer> cordoned,
      Set<TopicPartition> moving,
      List<Member> quorum,
      Map<Integer, Integer> controllers) {}

  /** Requests to make a node a voter, until another one is tried. Each takes up to 20 s. */
  int TRIES = 3;

  static DecommissionStep next(View view, int node) {
    Broker leaving = view.state().brokers().get(node);
    if (leaving == null) {
      return new Gone();
    }
    DrainPlan plan = new DrainPlan(view.state(), node);
    List<TopicPartition> left = plan.replicas();
    boolean votes = view.quorum().stream().anyMatch(one -> one.voter() && one.id() == node);
    if (left.isEmpty() && !votes) {
      return leaving.up() ? new Stop() : new Forget();
    }
    boolean hasBegun =
        view.cordoned().contains(node) || left.stream().anyMatch(view.moving()::contains);
    DecommissionStep obstacle = hasBegun ? null : obstacle(view, plan, node, votes);
    if (obstacle != null) {
      return obstacle;
    }
    if (leaving.up() && !view.cordoned().contains(node)) {
      return new Cordon();
    }
    if (!left.isEmpty()) {
      List<Reassignment> moves = plan.replicasAway(view.moving(), view.cordoned());
      if (!moves.isEmpty()) {
        return new MoveReplicas(moves);
      }
      return view.moving().isEmpty()
          ? new Stuck(left.size(), left.get(0))
          : new AwaitCopies(left.size(), blocked(view.state(), left, node));
    }
    return withoutReplicas(view, node);
  }

  /** What would stop the departure later; null if nothing is known. */
  private static @Nullable DecommissionStep obstacle(
      View view, DrainPlan plan, int node, boolean votes) {
    List<TopicPartition> stuck = new ArrayList<>(plan.replicas());
    stuck.removeAll(
        plan.replicasAway(Set.of(), view.cordoned()).stream()
            .map(Reassignment::partition)
            .collect(Collectors.toSet()));
    if (!stuck.isEmpty()) {
      return new Stuck(stuck.size(), stuck.get(0));
    }
    return votes && withoutReplicas(view, node) instanceof OnlyVoter only ? only : null;
  }

  private static @Nullable TopicPartition blocked(
      ClusterState state, List<TopicPartition> left, int node) {
    Set<TopicPartition> wanted = new HashSet<>(left);
    return state
        .partitions()
        .filter(one -> wanted.contains(one.id()))
        .filter(one ->
            !one.partition().hasLeader()
                || one.partition().offline().stream().anyMatch(id -> id != node))
        .map(ClusterState.Located::id)
        .findFirst()
        .orElse(null);
  }

  private static DecommissionStep withoutReplicas(View view, int node) {
    List<Member> voters = view.quorum().stream().filter(Member::voter).toList();
    Member own = voters.stream().filter(one -> one.id() == node).findFirst().orElseThrow();
    Optional<Integer> successor =
        view.controllers().keySet().stream()
            .filter(id -> id != node && voters.stream().noneMatch(one -> one.id() == id))
            .filter(id -> !view.cordoned().contains(id))
            .min(
                Comparator.<Integer>comparingInt(
                        id -> view.controllers().getOrDefault(id, 0) / TRIES)
                    .thenComparing(id -> id));
    // An even number of voters survives no more losses than the odd one below it.
    if (successor.isPresent() && voters.size() % 2 != 0) {
      return new AddVoter(successor.get());
    }
    return voters.size() == 1 ? new OnlyVoter() : new RemoveVoter(own);
  }
}
