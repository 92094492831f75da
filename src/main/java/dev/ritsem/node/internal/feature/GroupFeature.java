package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorRuntime;
import dev.ritsem.broker.coordinator.CoordinatorSettings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.StateMachineFactories;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupMetrics;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.consumer.TopicMatcher;
import dev.ritsem.broker.coordinator.group.consumer.TopicPatterns;
import dev.ritsem.broker.coordinator.group.offset.OffsetSettings;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.group.ConsumerGroupDescribeHandler;
import dev.ritsem.broker.server.handler.group.ConsumerGroupHeartbeatHandler;
import dev.ritsem.broker.server.handler.group.CoordinatorConfirmation;
import dev.ritsem.broker.server.handler.group.DeleteGroupsHandler;
import dev.ritsem.broker.server.handler.group.DescribeGroupsHandler;
import dev.ritsem.broker.server.handler.group.HeartbeatHandler;
import dev.ritsem.broker.server.handler.group.JoinGroupHandler;
import dev.ritsem.broker.server.handler.group.LeaveGroupHandler;
import dev.ritsem.broker.server.handler.group.ListGroupsHandler;
import dev.ritsem.broker.server.handler.group.MemberConnections;
import dev.ritsem.broker.server.handler.group.OffsetCommitHandler;
import dev.ritsem.broker.server.handler.group.OffsetDeleteHandler;
import dev.ritsem.broker.server.handler.group.OffsetFetchHandler;
import dev.ritsem.broker.server.handler.group.SyncGroupHandler;
import dev.ritsem.wire.record.Compression;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/** Consumer groups of both protocols, and the offsets that they commit. */
public final class GroupFeature implements Feature {
  private @Nullable Started started;
  private final PatternThread patterns = PatternThread.start();

  /**
   * What other features use of it.
   *
   * @param coordinators of this broker
   * @param locator finds the coordinator of any group
   * @param deletion of groups
   */
  record Started(
      Coordinators<GroupRequest, GroupStateMachine> coordinators,
      GroupCoordinator groups,
      CoordinatorLocator locator,
      DeleteGroupsHandler deletion) {}

  Started started() {
    return Objects.requireNonNull(started, "the group coordinator has not started");
  }

  /** Matches the patterns of clients. */
  PatternThread patterns() {
    return patterns;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(GroupSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    GroupSettings settings = GroupSettings.following(node.configuration().effective());
    CoordinatorTopic topic = topic(node.settings(), node.cluster().voters());
    TopicPatterns topicPatterns =
        new TopicPatterns(
            patterns, node.images()::current, request -> started().coordinators().tell(request));
    CoordinatorRuntime<GroupEvent, GroupRequest, GroupStateMachine> runtime =
        runtime(node, settings, topic, topicPatterns);
    node.shutdown().onUnbind("groups", runtime::close);
    node.metrics().add(new GroupMetrics(node.metrics(), runtime, node.replicas()));
    GroupCoordinator groups = new GroupCoordinator(runtime, topicPatterns);
    CoordinatorLocator locator = node.coordinatorLocator(topic);
    node.handlers().addCoordinators(CoordinatorType.GROUP, locator);
    addHandlers(node, groups, settings);
    DeleteGroupsHandler deletion = new DeleteGroupsHandler(groups);
    node.handlers().add(ApiKeys.DELETE_GROUPS, deletion);
    started = new Started(runtime, groups, locator, deletion);
  }

  private CoordinatorRuntime<GroupEvent, GroupRequest, GroupStateMachine> runtime(
      NodeContext node, GroupSettings settings, CoordinatorTopic topic, TopicMatcher matcher) {
    return CoordinatorRuntime.start(
        node.system(),
        "groups",
        node.coordinatorParts(MemoryUse.GROUPS),
        new CoordinatorSettings(
            topic,
            Compression.ofId(node.settings().get(OffsetSettings.COMPRESSION_CODEC))
                .orElse(Compression.NONE),
            GroupSettings.TOPIC.loadBufferBytes(node.settings()),
            node.settings().get(OffsetSettings.COMMIT_TIMEOUT_MS)),
        GroupTypes.RECORDS,
        StateMachineFactories.always(
            new GroupStateMachineFactory(
                settings,
                node.images()::current,
                node.machine().sources().ids(),
                new GroupMeters(node.metrics()),
                matcher)));
  }

  private static CoordinatorConfirmation confirmation(NodeContext node) {
    LeaderConfirmation witnesses =
        new LeaderConfirmation(
            new PartitionLookup(node.replicas(), node.images()),
            node.cluster().brokers().withOwnConnections());
    return new CoordinatorConfirmation(
        node.nodeId(), node.images(), node.controller(), witnesses::ruleOutSuccessor);
  }

  private static void addHandlers(
      NodeContext node, GroupCoordinator groups, GroupSettings settings) {
    boolean consumerProtocol = settings.servesConsumerProtocol();
    BooleanSupplier isEnabled =
        () -> consumerProtocol && FeaturesImage.of(node.images().current()).has("group.version", 1);
    MemberConnections connections = new MemberConnections(groups);
    node.handlers()
        .add(ApiKeys.JOIN_GROUP, new JoinGroupHandler(groups, connections))
        .add(ApiKeys.SYNC_GROUP, new SyncGroupHandler(groups))
        .add(ApiKeys.HEARTBEAT, new HeartbeatHandler(groups, connections))
        .add(ApiKeys.LEAVE_GROUP, new LeaveGroupHandler(groups, connections))
        .add(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            new ConsumerGroupHeartbeatHandler(groups, connections, isEnabled))
        .add(ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(groups, node.images()))
        .add(
            ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(groups, node.images(), confirmation(node)))
        .add(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(groups, node.images()))
        .add(ApiKeys.LIST_GROUPS, new ListGroupsHandler(groups))
        .add(ApiKeys.DESCRIBE_GROUPS, new DescribeGroupsHandler(groups))
        .add(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            new ConsumerGroupDescribeHandler(groups, node.images(), isEnabled));
  }

  CoordinatorTopic topic(Settings settings, int voters) {
    return GroupSettings.TOPIC.topic(settings, voters);
  }
}
