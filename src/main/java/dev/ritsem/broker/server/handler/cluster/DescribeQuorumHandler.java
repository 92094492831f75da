package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.DescribeQuorum;
import dev.ritsem.broker.metadata.quorum.ObserverStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;

/**
 * Describes the metadata quorum in Kafka's terms (KIP-836): the journal is the one partition of
 * {@code __cluster_metadata}, its writer the leader, its committed end the high watermark. Versions
 * 0 to 2: from 2 on with the identities of the voters' disks. A voter that lost its disk is an
 * observer until it has caught up; so is every broker without a journal, which has no directory id.
 */
public final class DescribeQuorumHandler implements RequestHandler<DescribeQuorumRequestData> {
  private static final String TOPIC = "__cluster_metadata";
  private static final String UNKNOWN_PARTITION = "This server does not host this topic-partition.";
  private static final int NO_LEADER = -1;

  /** Also of the addresses. */
  private static final short FIRST_VERSION_WITH_DIRECTORIES = 2;

  private final Controller controller;
  private final Supplier<Map<BrokerId, Endpoint>> endpoints;

  /**
   * @param endpoints gives the addresses of the current voters
   */
  public DescribeQuorumHandler(Controller controller, Supplier<Map<BrokerId, Endpoint>> endpoints) {
    this.controller = controller;
    this.endpoints = endpoints;
  }

  @Override
  public void handle(DescribeQuorumRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    if (!asksForMetadata(request)) {
      reply.send(unknownPartitions(request));
      return;
    }
    ResponseSender.sendWhenDone(
        context.access().asClientOf(controller).ask(new DescribeQuorum()),
        status -> answer(status, context.version()),
        refusal ->
            new DescribeQuorumResponseData()
                .setErrorCode(refusal.code())
                .setErrorMessage(refusal.message()),
        reply);
  }

  private static boolean asksForMetadata(DescribeQuorumRequestData request) {
    return request.topics().size() == 1
        && request.topics().get(0).topicName().equals(TOPIC)
        && request.topics().get(0).partitions().size() == 1
        && request.topics().get(0).partitions().get(0).partitionIndex() == 0;
  }

  private static DescribeQuorumResponseData unknownPartitions(DescribeQuorumRequestData request) {
    ErrorCode error = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return new DescribeQuorumResponseData()
        .setTopics(
            request.topics().stream()
                .map(topic ->
                    new TopicData()
                        .setTopicName(topic.topicName())
                        .setPartitions(
                            topic.partitions().stream()
                                .map(partition ->
                                    new PartitionData()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code())
                                        .setErrorMessage(UNKNOWN_PARTITION))
                                .toList()))
                .toList());
  }

  private DescribeQuorumResponseData answer(QuorumStatus status, short version) {
    BrokerId leader = status.leader();
    PartitionData partition =
        new PartitionData()
            .setPartitionIndex(0)
            .setErrorCode(ErrorCode.NONE.code())
            .setLeaderId(leader == null ? NO_LEADER : leader.value())
            .setLeaderEpoch(status.epoch())
            .setHighWatermark(status.committedEnd())
            .setCurrentVoters(states(status, false, version))
            .setObservers(
                Stream.concat(
                        states(status, true, version).stream(),
                        status.observers().stream().map(broker -> observer(broker, status)))
                    .toList());
    DescribeQuorumResponseData response =
        new DescribeQuorumResponseData()
            .setTopics(
                List.of(new TopicData().setTopicName(TOPIC).setPartitions(List.of(partition))));
    return version >= FIRST_VERSION_WITH_DIRECTORIES ? response.setNodes(nodes(status)) : response;
  }

  private NodeCollection nodes(QuorumStatus status) {
    NodeCollection nodes = new NodeCollection();
    Map<BrokerId, Endpoint> known = endpoints.get();
    for (VoterStatus voter : status.voters()) {
      Endpoint endpoint = known.get(voter.id());
      if (endpoint != null) {
        ListenerCollection listeners = new ListenerCollection();
        listeners.add(
            new Listener()
                .setName(endpoint.listenerName())
                .setHost(endpoint.host())
                .setPort(endpoint.port()));
        nodes.add(new Node().setNodeId(voter.id().value()).setListeners(listeners));
      }
    }
    return nodes;
  }

  private static List<ReplicaState> states(QuorumStatus status, boolean observers, short version) {
    return status.voters().stream()
        .filter(voter -> isObserver(voter) == observers)
        .map(voter -> voter(voter, version))
        .toList();
  }

  private static ReplicaState observer(ObserverStatus broker, QuorumStatus status) {
    return new ReplicaState()
        .setReplicaId(broker.id().value())
        .setLogEndOffset(Math.max(0, status.committedEnd() - broker.behind()))
        .setLastFetchTimestamp(broker.lastHeartbeatMs())
        .setLastCaughtUpTimestamp(broker.lastCaughtUpMs());
  }

  private static boolean isObserver(VoterStatus voter) {
    return !voter.counted() && voter.incarnation() != null;
  }

  private static ReplicaState voter(VoterStatus voter, short version) {
    ReplicaState state =
        new ReplicaState()
            .setReplicaId(voter.id().value())
            .setLogEndOffset(voter.endIndex())
            .setLastFetchTimestamp(voter.lastResponseMs())
            .setLastCaughtUpTimestamp(voter.lastCaughtUpMs());
    UUID incarnation = voter.incarnation();
    if (incarnation != null && version >= FIRST_VERSION_WITH_DIRECTORIES) {
      state.setReplicaDirectoryId(WireIds.uuid(incarnation));
    }
    return state;
  }
}
