package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.AddVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Cordon;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Forget;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.HiddenReplicas;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.MoveReplicas;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.RemoveVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Stop;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.View;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.Quorum.Member;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Has a node leave the cluster for good. Thread-safe; does not block. */
public final class Decommission {
  private static final String CORDONED = "cordoned.log.dirs";
  private static final String ALL = "*";
  private static final String ROLES = "process.roles";
  private static final String CONTROLLER = "controller";

  private final ClusterReader cluster;
  private final ReplicaMover mover;
  private final Quorum quorum;
  private final int node;

  /** How often each node could not be made a voter. */
  private final Map<Integer, Integer> failures = new ConcurrentHashMap<>();

  public Decommission(ClusterReader cluster, int node) {
    this.cluster = cluster;
    this.mover = new ReplicaMover(cluster);
    this.quorum = new Quorum(cluster);
    this.node = node;
  }

  /** What comes next. */
  public CompletionStage<DecommissionStep> next(ClusterState state) {
    return cluster
        .suspectLogs(state)
        .thenCompose(suspects ->
            suspects.values().stream()
                .flatMap(logs -> logs.lastCopyOn(node).stream())
                .findFirst()
                .<CompletionStage<DecommissionStep>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> nextStep(state)));
  }

  private CompletionStage<DecommissionStep> nextStep(ClusterState state) {
    CompletionStage<Set<Integer>> cordoned = cluster.cordoned(state);
    CompletionStage<Set<TopicPartition>> moving = mover.movingSince(state);
    CompletionStage<List<Member>> members = quorum.members();
    return controllers(state)
        .thenCombine(cordoned, (able, closed) -> new View(state, closed, Set.of(), List.of(), able))
        .thenCombine(
            moving,
            (view, moves) -> new View(state, view.cordoned(), moves, List.of(), view.controllers()))
        .thenCombine(
            members,
            (view, voters) ->
                DecommissionStep.next(
                    new View(state, view.cordoned(), view.moving(), voters, view.controllers()),
                    node))
        .thenCompose(step ->
            state.isUp(node) && needsAllTopics(step)
                ? unlessHidden(state, step)
                : CompletableFuture.completedFuture(step));
  }

  /** The first step, and those that follow the moves. */
  private static boolean needsAllTopics(DecommissionStep step) {
    return step instanceof Cordon
        || step instanceof AddVoter
        || step instanceof RemoveVoter
        || step instanceof Stop;
  }

  /** Log directories also show the topics that the user may not describe. */
  private CompletionStage<DecommissionStep> unlessHidden(
      ClusterState state, DecommissionStep step) {
    return cluster
        .logDirectories(node)
        .thenApply(own -> new LogDirectories(own, new TreeMap<>()))
        .thenApply(own -> own.hasOtherTopics(node, state) ? new HiddenReplicas() : step);
  }

  /** The nodes that have the role of a controller, with their failures. */
  private CompletionStage<Map<Integer, Integer>> controllers(ClusterState state) {
    CompletionStage<Map<Integer, Integer>> found =
        CompletableFuture.completedFuture(new TreeMap<>());
    for (Broker broker : state.brokers().values()) {
      if (broker.up()) {
        found =
            found.thenCombine(
                cluster.settings(broker.id(), List.of(ROLES)),
                (ids, settings) -> {
                  if (settings.getOrDefault(ROLES, "").contains(CONTROLLER)) {
                    ids.put(broker.id(), failures.getOrDefault(broker.id(), 0));
                  }
                  return ids;
                });
      }
    }
    return found;
  }

  /** Begins a step. Nothing is to be done for those that wait for others. */
  public CompletionStage<Void> begin(DecommissionStep step) {
    return switch (step) {
      case Cordon _ -> cordon(true);
      case MoveReplicas replicas -> mover.move(replicas.moves());
      case AddVoter voter ->
          quorum
              .add(voter.node(), List.of())
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  failures.merge(voter.node(), 1, Integer::sum);
                }
              });
      case RemoveVoter leaving -> quorum.remove(leaving.voter());
      case Stop _ -> balance(Command.EMPTY).thenCompose(done -> cordon(false));
      case Forget _ -> unregister();
      default -> CompletableFuture.completedFuture(null);
    };
  }

  /** Lets the node stay: ends its moves, and gives it new replicas again. */
  public CompletionStage<Void> cancel() {
    return mover
        .ongoing()
        .thenCompose(moves ->
            mover.cancel(
                moves.stream()
                    .filter(move -> move.before().contains(node))
                    .map(OngoingReassignment::partition)
                    .toList()))
        .thenCompose(refused -> cordon(false))
        .thenCompose(done -> balance(Command.FILL));
  }

  /** The balancer must not fill a node that is empty, waits for its stop, and is not cordoned. */
  private CompletionStage<Void> balance(Command command) {
    return new Balancing(cluster)
        .control(new BalancerCommand(command, List.of(new BrokerId(node))));
  }

  private CompletionStage<Void> cordon(boolean closed) {
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
    return cluster
        .ask(
            node,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ConfigRequests.alter(
                Map.of(broker, List.of(ConfigRequests.setOrDelete(CORDONED, closed ? ALL : null)))),
            IncrementalAlterConfigsResponseData.class)
        .thenAccept(ConfigRequests::check);
  }

  private CompletionStage<Void> unregister() {
    return cluster
        .askAny(
            ApiKeys.UNREGISTER_BROKER,
            new UnregisterBrokerRequestData().setBrokerId(node),
            UnregisterBrokerResponseData.class)
        .thenAccept(
            response -> ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage()));
  }
}
