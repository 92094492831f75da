package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Reassignment;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;

/** The operations that carry out a {@link DrainPlan}. Thread-safe; does not block. */
public final class NodeDrain {
  private final ClusterReader reader;
  private final ReplicaMover mover;
  private final int node;

  /**
   * The replicas that remain on a node.
   *
   * @param moving how many of them are being copied to other nodes
   */
  public record RemainingReplicas(int node, int replicas, int moving) {}

  public NodeDrain(ClusterReader reader, int node) {
    this.reader = reader;
    this.mover = new ReplicaMover(reader);
    this.node = node;
  }

  /** Starts moving the node's replicas to other nodes. */
  public CompletionStage<RemainingReplicas> moveReplicas(ClusterState state) {
    return mover
        .movingSince(state)
        .thenCompose(moving ->
            reader
                .cordoned(state)
                .thenCompose(
                    cordoned -> moveReplicas(new DrainPlan(state, node), moving, cordoned)));
  }

  private CompletionStage<RemainingReplicas> moveReplicas(
      DrainPlan plan, Set<TopicPartition> moving, Set<Integer> cordoned) {
    List<Reassignment> moves = plan.replicasAway(moving, cordoned);
    List<TopicPartition> left = plan.replicas();
    int alreadyMoving = (int) left.stream().filter(moving::contains).count();
    return mover
        .move(moves)
        .thenApply(done -> new RemainingReplicas(node, left.size(), alreadyMoving + moves.size()));
  }

  /** Starts moving the node's leaderships to other replicas, and returns their number. */
  public CompletionStage<Integer> moveLeaderships(ClusterState state) {
    return reorder(state, new DrainPlan(state, node).leadershipsAway());
  }

  /** Starts moving leaderships back to the node, and returns their number. */
  public CompletionStage<Integer> restoreLeaderships(ClusterState state) {
    return reorder(state, new DrainPlan(state, node).leadershipsBack());
  }

  private CompletionStage<Integer> reorder(ClusterState state, List<Reassignment> planned) {
    return mover
        .movingSince(state)
        .thenCompose(moving -> {
          // Reordering a partition during its reassignment would keep the outgoing replicas.
          List<Reassignment> moves =
              planned.stream().filter(move -> !moving.contains(move.partition())).toList();
          return mover.move(moves).thenApply(done -> moves.size());
        });
  }
}
