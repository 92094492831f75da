package dev.ritsem.node.internal.feature;

import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.server.handler.group.MemberConnections;
import dev.ritsem.broker.server.handler.group.StreamsGroupDescribeHandler;
import dev.ritsem.broker.server.handler.group.StreamsGroupHeartbeatHandler;
import dev.ritsem.broker.server.handler.group.TopologyDescriptionUpdateHandler;
import dev.ritsem.broker.server.handler.topic.InternalTopicCreation;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Streams groups (KIP-1071): the groups of Kafka Streams applications. */
public final class StreamsFeature implements Feature {
  private final GroupFeature groups;

  /**
   * @param groups have the members of streams groups
   */
  public StreamsFeature(GroupFeature groups) {
    this.groups = groups;
  }

  @Override
  public void start(NodeContext node) {
    GroupCoordinator coordinator = groups.started().groups();
    boolean isConfigured = GroupSettings.of(node.settings()).servesStreamsGroups();
    BooleanSupplier served =
        () -> isConfigured && FeaturesImage.of(node.images().current()).has("streams.version", 1);
    node.handlers()
        .add(
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            new StreamsGroupHeartbeatHandler(
                coordinator,
                new MemberConnections(coordinator),
                new InternalTopicCreation(node.controller(), node.clock()),
                served))
        .add(
            ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
            new TopologyDescriptionUpdateHandler())
        .add(ApiKeys.STREAMS_GROUP_DESCRIBE, new StreamsGroupDescribeHandler(coordinator, served));
  }
}
