package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.admin.ElectionResult;
import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirCollection;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitionsCollection;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Moves replicas and leaderships between brokers. Thread-safe; does not block. */
public final class ReplicaMover {
  private static final int MOVE_MS = 15_000;

  private final ClusterReader cluster;

  public ReplicaMover(ClusterReader cluster) {
    this.cluster = cluster;
  }

  /**
   * The partitions whose replicas move between brokers, or have moved since the cluster was looked
   * at. Their replicas are no base for a plan: during a move a partition has those of before and
   * those of afterwards.
   */
  public CompletionStage<Set<TopicPartition>> movingSince(ClusterState before) {
    // In this order: what moves at both states is named in between.
    return ongoing()
        .thenCompose(moves -> cluster.state().thenApply(now -> movingSince(before, moves, now)));
  }

  static Set<TopicPartition> movingSince(
      ClusterState before, List<OngoingReassignment> moves, ClusterState now) {
    Set<TopicPartition> moving =
        moves.stream().map(OngoingReassignment::partition).collect(Collectors.toSet());
    now.partitions()
        .filter(one -> !one.partition().replicas().equals(replicasIn(before, one.id())))
        .forEach(one -> moving.add(one.id()));
    return moving;
  }

  private static List<Integer> replicasIn(ClusterState state, TopicPartition id) {
    Topic topic = state.topics().get(id.topic());
    Partition partition = topic == null ? null : topic.partition(id.partition());
    return partition == null ? List.of() : partition.replicas();
  }

  /** The moves between brokers that are under way, by partition. */
  public CompletionStage<List<OngoingReassignment>> ongoing() {
    return cluster
        .askAny(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            new ListPartitionReassignmentsRequestData().setTopics(null).setTimeoutMs(MOVE_MS),
            ListPartitionReassignmentsResponseData.class)
        .thenApply(response -> {
          ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage());
          List<OngoingReassignment> moves = new ArrayList<>();
          for (OngoingTopicReassignment topic : response.topics()) {
            topic
                .partitions()
                .forEach(one ->
                    moves.add(
                        new OngoingReassignment(
                            new TopicPartition(topic.name(), one.partitionIndex()),
                            without(one.replicas(), one.addingReplicas()),
                            without(one.replicas(), one.removingReplicas()))));
          }
          return moves;
        });
  }

  private static List<Integer> without(List<Integer> all, List<Integer> some) {
    return all.stream().filter(one -> !some.contains(one)).toList();
  }

  /** Changes replicas or their order, and has the first ones elected. */
  public CompletionStage<Void> move(List<Reassignment> moves) {
    if (moves.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return assign(moves)
        .thenCompose(refused ->
            elect(ElectionType.PREFERRED, moves.stream().map(Reassignment::partition).toList()))
        .thenApply(elected -> null);
  }

  /**
   * Gives partitions other replicas, or the same in another order.
   *
   * @return why some partitions keep theirs
   */
  public CompletionStage<Map<TopicPartition, String>> assign(List<Reassignment> moves) {
    Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
    moves.forEach(move -> replicas.put(move.partition(), move.replicas()));
    return reassign(replicas.keySet(), replicas::get);
  }

  /**
   * Ends moves between brokers; the partitions keep the replicas that they had before.
   *
   * @return why some moves go on
   */
  public CompletionStage<Map<TopicPartition, String>> cancel(Collection<TopicPartition> moving) {
    return reassign(moving, partition -> null);
  }

  private CompletionStage<Map<TopicPartition, String>> reassign(
      Collection<TopicPartition> partitions,
      Function<TopicPartition, @Nullable List<Integer>> replicas) {
    AlterPartitionReassignmentsRequestData request =
        new AlterPartitionReassignmentsRequestData().setTimeoutMs(MOVE_MS);
    byTopic(partitions)
        .forEach((topic, own) ->
            request
                .topics()
                .add(
                    new ReassignableTopic()
                        .setName(topic)
                        .setPartitions(
                            own.stream()
                                .map(one ->
                                    new ReassignablePartition()
                                        .setPartitionIndex(one.partition())
                                        .setReplicas(replicas.apply(one)))
                                .toList())));
    return cluster
        .askAny(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            request,
            AlterPartitionReassignmentsResponseData.class)
        .thenApply(response -> {
          ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage());
          Map<TopicPartition, String> refused = new HashMap<>();
          for (var topic : response.responses()) {
            for (var one : topic.partitions()) {
              addIfFailed(
                  refused,
                  new TopicPartition(topic.name(), one.partitionIndex()),
                  one.errorCode(),
                  one.errorMessage());
            }
          }
          return refused;
        });
  }

  /**
   * Has leaders elected.
   *
   * @param partitions null for all
   */
  public CompletionStage<ElectionResult> elect(
      ElectionType type, @Nullable Collection<TopicPartition> partitions) {
    TopicPartitionsCollection wanted = null;
    if (partitions != null) {
      // Growing is slow for thousands of similar names.
      wanted = new TopicPartitionsCollection(partitions.size() + 1);
      for (var topic : byTopic(partitions).entrySet()) {
        wanted.add(
            new TopicPartitions()
                .setTopic(topic.getKey())
                .setPartitions(topic.getValue().stream().map(TopicPartition::partition).toList()));
      }
    }
    return cluster
        .askAny(
            ApiKeys.ELECT_LEADERS,
            new ElectLeadersRequestData()
                .setElectionType(type.value)
                .setTimeoutMs(MOVE_MS)
                .setTopicPartitions(wanted),
            ElectLeadersResponseData.class)
        .thenApply(response -> {
          ClusterReader.throwIfFailed(response.errorCode(), null);
          Set<TopicPartition> elected = new HashSet<>();
          Map<TopicPartition, String> refused = new HashMap<>();
          for (var topic : response.replicaElectionResults()) {
            for (var one : topic.partitionResult()) {
              TopicPartition id = new TopicPartition(topic.topic(), one.partitionId());
              if (one.errorCode() == ErrorCode.NONE.code()) {
                elected.add(id);
              } else if (one.errorCode() != Errors.ELECTION_NOT_NEEDED.code()) {
                addIfFailed(refused, id, one.errorCode(), one.errorMessage());
              }
            }
          }
          return new ElectionResult(elected, refused);
        });
  }

  /**
   * Moves the replicas of a broker to one of its log directories.
   *
   * @return why some stay where they are
   */
  public CompletionStage<Map<TopicPartition, String>> toDirectory(
      int broker, String path, Collection<TopicPartition> partitions) {
    AlterReplicaLogDirTopicCollection topics = new AlterReplicaLogDirTopicCollection();
    byTopic(partitions)
        .forEach((topic, own) ->
            topics.add(
                new AlterReplicaLogDirTopic()
                    .setName(topic)
                    .setPartitions(own.stream().map(TopicPartition::partition).toList())));
    AlterReplicaLogDirCollection directories = new AlterReplicaLogDirCollection();
    directories.add(new AlterReplicaLogDir().setPath(path).setTopics(topics));
    return cluster
        .ask(
            broker,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            new AlterReplicaLogDirsRequestData().setDirs(directories),
            AlterReplicaLogDirsResponseData.class)
        .thenApply(response -> {
          Map<TopicPartition, String> refused = new HashMap<>();
          for (var topic : response.results()) {
            for (var one : topic.partitions()) {
              addIfFailed(
                  refused,
                  new TopicPartition(topic.topicName(), one.partitionIndex()),
                  one.errorCode(),
                  null);
            }
          }
          return refused;
        });
  }

  private static Map<String, List<TopicPartition>> byTopic(Collection<TopicPartition> partitions) {
    return partitions.stream().collect(Collectors.groupingBy(TopicPartition::topic));
  }

  private static void addIfFailed(
      Map<TopicPartition, String> refused,
      TopicPartition partition,
      short code,
      @Nullable String message) {
    if (code != ErrorCode.NONE.code()) {
      refused.put(partition, message == null ? Errors.forCode(code).message() : message);
    }
  }
}
