package dev.ritsem.client.internal.diagnostics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The nodes that have the cluster's metadata (KIP-853). Thread-safe; does not block. */
public final class Quorum {
  private static final int CHANGE_MS = 15_000;

  private final ClusterReader cluster;

  public Quorum(ClusterReader cluster) {
    this.cluster = cluster;
  }

  /**
   * A node with the metadata.
   *
   * @param voter whether it keeps them, or only follows
   * @param behind entries that it lacks
   * @param directoryId of its first log directory
   * @param address of a voter for other nodes, as {@code host:port}; empty for other members
   */
  public record Member(int id, boolean voter, long behind, String directoryId, String address) {}

  /** The voters, then the other nodes. */
  public CompletionStage<List<Member>> members() {
    return cluster
        .quorum()
        .thenApply(response -> {
          ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage());
          List<Member> members = new ArrayList<>();
          response.topics().stream()
              .flatMap(topic -> topic.partitions().stream())
              .forEach(quorum -> {
                long end = quorum.highWatermark();
                members.addAll(members(response, quorum.currentVoters().stream(), true, end));
                members.addAll(
                    members(
                        response,
                        quorum.observers().stream().filter(Quorum::hasJournal),
                        false,
                        end));
              });
          return members;
        });
  }

  /** Where the voters listen for other nodes, as {@code host:port}. */
  public CompletionStage<List<String>> addresses() {
    return cluster
        .quorum()
        .thenApply(response -> response.nodes().stream().flatMap(Quorum::addressesOf).toList());
  }

  private static Stream<String> addressesOf(DescribeQuorumResponseData.Node node) {
    return node.listeners().stream()
        .map(one ->
            (one.host().contains(":") ? "[" + one.host() + "]" : one.host()) + ":" + one.port());
  }

  private static boolean hasJournal(ReplicaState observer) {
    return !observer.replicaDirectoryId().equals(Uuid.ZERO_UUID);
  }

  private static List<Member> members(
      DescribeQuorumResponseData response, Stream<ReplicaState> replicas, boolean voter, long end) {
    return replicas
        .map(one ->
            new Member(
                one.replicaId(),
                voter,
                Math.max(0, end - one.logEndOffset()),
                one.replicaDirectoryId().toString(),
                response.nodes().stream()
                    .filter(node -> node.nodeId() == one.replicaId())
                    .flatMap(Quorum::addressesOf)
                    .findFirst()
                    .orElse("")))
        .sorted(Comparator.comparingInt(Member::id))
        .toList();
  }

  /**
   * Makes a node a voter.
   *
   * @param known the members, which have its directory id
   */
  public CompletionStage<Void> add(int node, List<Member> known) {
    Uuid directory =
        known.stream()
            .filter(one -> one.id() == node)
            .map(one -> Uuid.fromString(one.directoryId()))
            .findFirst()
            .orElse(Uuid.ZERO_UUID);
    return cluster
        .askAny(
            ApiKeys.ADD_RAFT_VOTER,
            new AddRaftVoterRequestData()
                .setClusterId(null)
                .setVoterId(node)
                .setVoterDirectoryId(directory)
                .setTimeoutMs(CHANGE_MS),
            AddRaftVoterResponseData.class)
        .thenAccept(
            response -> ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage()));
  }

  /** Makes a voter an ordinary node. */
  public CompletionStage<Void> remove(Member voter) {
    return cluster
        .askAny(
            ApiKeys.REMOVE_RAFT_VOTER,
            new RemoveRaftVoterRequestData()
                .setClusterId(null)
                .setVoterId(voter.id())
                .setVoterDirectoryId(Uuid.fromString(voter.directoryId())),
            RemoveRaftVoterResponseData.class)
        .thenAccept(
            response -> ClusterReader.throwIfFailed(response.errorCode(), response.errorMessage()));
  }
}
