package dev.ritsem.node.internal.feature;

import akka.Done;
import akka.actor.Cancellable;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorRuntime;
import dev.ritsem.broker.coordinator.CoordinatorSettings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.StateMachineFactories;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.share.ShareGroupSettings;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorMetrics;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorSettings;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareStateEvent;
import dev.ritsem.broker.coordinator.share.ShareStateFormat;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStatePruning;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.server.delivery.DeadLetterTopics;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.handler.group.AlterShareGroupOffsetsHandler;
import dev.ritsem.broker.server.handler.group.DeleteShareGroupOffsetsHandler;
import dev.ritsem.broker.server.handler.group.DescribeShareGroupOffsetsHandler;
import dev.ritsem.broker.server.handler.group.MemberConnections;
import dev.ritsem.broker.server.handler.group.ShareGroupDescribeHandler;
import dev.ritsem.broker.server.handler.group.ShareGroupHeartbeatHandler;
import dev.ritsem.broker.server.handler.record.FetchSettings;
import dev.ritsem.broker.server.handler.share.ShareAcknowledgeHandler;
import dev.ritsem.broker.server.handler.share.ShareAcknowledgements;
import dev.ritsem.broker.server.handler.share.ShareFetchHandler;
import dev.ritsem.broker.server.handler.share.ShareGroupStateHandlers;
import dev.ritsem.broker.server.share.DeadLetterQueue;
import dev.ritsem.broker.server.share.LogEnds;
import dev.ritsem.broker.server.share.ShareGroupStates;
import dev.ritsem.broker.server.share.ShareGroupValues;
import dev.ritsem.broker.server.share.ShareMetrics;
import dev.ritsem.broker.server.share.SharePartitions;
import dev.ritsem.broker.server.share.SharePersister;
import dev.ritsem.broker.server.share.ShareSessions;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Share groups (KIP-932): the share coordinator, and the delivery of records to members. */
public final class ShareFeature implements Feature {
  private final GroupFeature groups;

  /**
   * @param groups have the members of share groups
   */
  public ShareFeature(GroupFeature groups) {
    this.groups = groups;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        new SettingsCatalogue.Section("Share coordinator", "", ShareCoordinatorSettings.all()),
        new SettingsCatalogue.Section(
            "Dead-letter topics",
            "",
            List.of(DeadLetterTopics.AUTO_CREATE, DeadLetterTopics.PREFIX)));
  }

  @Override
  public void start(NodeContext node) {
    CoordinatorTopic topic = topic(node.settings(), node.cluster().voters());
    CoordinatorRuntime<ShareStateEvent, ShareStateRequest, ShareStateMachine> states =
        runtime(node, topic);
    ShareCoordinatorMetrics stateMetrics =
        new ShareCoordinatorMetrics(node.metrics(), node.clock());
    node.metrics().add(stateMetrics);
    Duration pruneInterval =
        Duration.ofMillis(node.settings().get(ShareCoordinatorSettings.PRUNE_INTERVAL_MS));
    Cancellable pruning =
        node.system()
            .scheduler()
            .scheduleWithFixedDelay(
                pruneInterval,
                pruneInterval,
                PeriodicTask.of(
                    "prune the share group state",
                    new ShareStatePruning(
                        states,
                        states::storedIn,
                        node.replicas(),
                        stateMetrics,
                        node.blockingIo())),
                node.system().executionContext());
    node.shutdown()
        .onUnbind(
            "share groups",
            () -> {
              pruning.cancel();
              return states.close();
            });
    CoordinatorLocator locator = node.coordinatorLocator(topic);
    node.handlers().addCoordinators(CoordinatorType.SHARE, locator);
    SharePersister persister = new SharePersister(locator, node.cluster().brokers());
    ShareGroupValues values =
        new ShareGroupValues(GroupTypes.configs(node.settings()), node.images()::current);
    ShareMetrics metrics = new ShareMetrics(node.clock());
    SharePartitions shares =
        new SharePartitions(
            new SharePartitions.Parts(
                persister,
                new DeadLetterQueue(
                    new DeadLetterTopics(
                        node.images(),
                        node.cluster().brokers(),
                        node.controller(),
                        node.configuration().effective()),
                    metrics,
                    node.clock()),
                values,
                metrics,
                node.memory().transients(),
                (delayMs, task) -> NodeContext.afterMs(node.system(), delayMs, task),
                node.clock(),
                FairExecutor.inSlices(
                    node.blockingReads(), LogView.TIME_LOOKUPS_MAX, node.clock()::nanoTime)));
    addStateHandlers(node, states, stateMetrics);
    addMemberHandlers(node, persister);
    ShareSessions sessions =
        new ShareSessions(
            shares,
            node.settings().get(ShareGroupSettings.MAX_SESSIONS),
            node.memory(),
            node.clock());
    node.metrics().add(metrics.of(shares, sessions));
    addRecordHandlers(node, shares, sessions, values);
    watchReplicas(node, shares);
  }

  private static void watchReplicas(NodeContext node, SharePartitions shares) {
    Duration interval = Duration.ofSeconds(1);
    Cancellable watch =
        node.system()
            .scheduler()
            .scheduleWithFixedDelay(
                interval,
                interval,
                PeriodicTask.of(
                    "drop the share partitions of removed replicas",
                    () -> shares.dropOfRemovedReplicas(node.replicas())),
                node.system().executionContext());
    node.shutdown()
        .onUnbind(
            "share partitions",
            () -> {
              watch.cancel();
              return CompletableFuture.completedStage(Done.getInstance());
            });
  }

  private static CoordinatorRuntime<ShareStateEvent, ShareStateRequest, ShareStateMachine> runtime(
      NodeContext node, CoordinatorTopic topic) {
    Settings settings = node.settings();
    int updatesPerSnapshot = settings.get(ShareCoordinatorSettings.UPDATES_PER_SNAPSHOT);
    return CoordinatorRuntime.start(
        node.system(),
        "share partitions",
        node.coordinatorParts(MemoryUse.SHARE_STATE),
        new CoordinatorSettings(
            topic,
            Compression.NONE,
            ShareCoordinatorSettings.TOPIC.loadBufferBytes(settings),
            settings.get(ShareCoordinatorSettings.WRITE_TIMEOUT_MS)),
        new ShareStateFormat(),
        StateMachineFactories.always(
            key -> new ShareStateMachine(SharePartitionKey.parse(key), updatesPerSnapshot)));
  }

  private static void addStateHandlers(
      NodeContext node,
      CoordinatorRuntime<ShareStateEvent, ShareStateRequest, ShareStateMachine> states,
      ShareCoordinatorMetrics metrics) {
    ShareGroupStateHandlers handlers = new ShareGroupStateHandlers(states);
    node.handlers()
        .add(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, handlers.initialize())
        .add(ApiKeys.READ_SHARE_GROUP_STATE, handlers.read())
        .add(ApiKeys.WRITE_SHARE_GROUP_STATE, handlers.write(metrics))
        .add(ApiKeys.DELETE_SHARE_GROUP_STATE, handlers.delete())
        .add(
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
            handlers.summarize(new PartitionLookup(node.replicas(), node.images())));
  }

  private void addMemberHandlers(NodeContext node, SharePersister persister) {
    GroupCoordinator coordinator = groups.started().groups();
    ShareVersion version = new ShareVersion(node.images());
    ShareGroupStates states =
        new ShareGroupStates(coordinator, persister, node.system().executionContext());
    PartitionLookup partitions = new PartitionLookup(node.replicas(), node.images());
    groups.started().deletion().before(states::deleteAll);
    node.handlers()
        .add(
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            new DescribeShareGroupOffsetsHandler(
                coordinator,
                partitions,
                persister,
                new LogEnds(
                    node.images(), new ClusterClient(node.cluster().brokers(), node.nodeId()))))
        .add(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            new AlterShareGroupOffsetsHandler(coordinator, partitions, states))
        .add(
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            new DeleteShareGroupOffsetsHandler(partitions, states))
        .add(
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            new ShareGroupHeartbeatHandler(
                version, coordinator, new MemberConnections(coordinator), states))
        .add(
            ApiKeys.SHARE_GROUP_DESCRIBE,
            new ShareGroupDescribeHandler(version, coordinator, node.images()));
  }

  private static void addRecordHandlers(
      NodeContext node, SharePartitions shares, ShareSessions sessions, ShareGroupValues values) {
    PartitionLookup partitions = new PartitionLookup(node.replicas(), node.images());
    ShareAcknowledgements acknowledgements = new ShareAcknowledgements(shares, partitions, values);
    ShareVersion version = new ShareVersion(node.images());
    node.handlers()
        .add(
            ApiKeys.SHARE_FETCH,
            new ShareFetchHandler(
                version,
                new ShareFetchHandler.Parts(
                    partitions,
                    shares,
                    sessions,
                    values,
                    acknowledgements,
                    FetchSettings.of(node.settings()).responseBytesMax(),
                    node.blockingReadsInTurn(),
                    node.clock())))
        .add(
            ApiKeys.SHARE_ACKNOWLEDGE,
            new ShareAcknowledgeHandler(version, sessions, acknowledgements, values));
  }

  CoordinatorTopic topic(Settings settings, int voters) {
    return ShareCoordinatorSettings.TOPIC.topic(settings, voters);
  }
}
