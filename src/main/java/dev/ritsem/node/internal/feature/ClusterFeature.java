package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.StorageReports;
import dev.ritsem.broker.server.handler.cluster.ChangeVotersHandler;
import dev.ritsem.broker.server.handler.cluster.DescribeClusterHandler;
import dev.ritsem.broker.server.handler.cluster.DescribeControllersHandler;
import dev.ritsem.broker.server.handler.cluster.DescribeQuorumHandler;
import dev.ritsem.broker.server.handler.cluster.UnregisterBrokerHandler;
import dev.ritsem.broker.server.handler.cluster.UnregisterControllerHandler;
import dev.ritsem.broker.server.handler.cluster.UpdateFeaturesHandler;
import dev.ritsem.broker.server.handler.topic.AlterPartitionReassignmentsHandler;
import dev.ritsem.broker.server.handler.topic.AlterReplicaLogDirsHandler;
import dev.ritsem.broker.server.handler.topic.DescribeLogDirsHandler;
import dev.ritsem.broker.server.handler.topic.ElectLeadersHandler;
import dev.ritsem.broker.server.handler.topic.ListPartitionReassignmentsHandler;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Administration of brokers, replicas and their disks. */
public final class ClusterFeature implements Feature {
  private final ResourceFeature resources;

  /**
   * @param resources is part of the storage report
   */
  public ClusterFeature(ResourceFeature resources) {
    this.resources = resources;
  }

  @Override
  public void start(NodeContext node) {
    StorageReports storage =
        new StorageReports(
            node.nodeId(),
            node.machine().disk(),
            LogSettings.directories(node.settings()),
            node.replicas(),
            node.images(),
            SupervisionTree.of(node.system()).restarts(),
            () -> resources.report(node),
            TierSettings.isEnabled(node.settings()),
            node.clock());
    FairExecutor reporters = node.blockingIoInTurn();
    node.handlers()
        .calls()
        .addAsync(
            RitsemCalls.DESCRIBE_STORAGE,
            (empty, caller) ->
                CompletableFuture.supplyAsync(storage::read, reporters.of(caller.account())));
    BrokerId standalone =
        ClusterSettings.clustered(node.settings(), node.nodeId()) ? null : node.nodeId();
    ChangeVotersHandler voters = new ChangeVotersHandler(node.controller(), node.images());
    Supplier<Map<BrokerId, Endpoint>> controllers =
        () ->
            ClusterSettings.controllerEndpoints(
                node.settings(), node.nodeId(), node.images().current());
    node.handlers()
        .add(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(node.images()))
        .addForControllerListener(
            ApiKeys.DESCRIBE_CLUSTER, new DescribeControllersHandler(node.images(), controllers))
        .add(ApiKeys.ELECT_LEADERS, new ElectLeadersHandler(node.controller()))
        .add(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            new AlterPartitionReassignmentsHandler(node.controller()))
        .add(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            new ListPartitionReassignmentsHandler(node.images()))
        .add(ApiKeys.UNREGISTER_CONTROLLER, new UnregisterControllerHandler())
        .add(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(node.controller(), standalone))
        .add(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(node.controller()))
        .add(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(node.controller(), controllers))
        .add(ApiKeys.ADD_RAFT_VOTER, voters.adding())
        .add(ApiKeys.REMOVE_RAFT_VOTER, voters.removing())
        .add(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            new AlterReplicaLogDirsHandler(node.replicas(), node.images()))
        .add(
            ApiKeys.DESCRIBE_LOG_DIRS,
            new DescribeLogDirsHandler(
                node.machine().disk(),
                LogSettings.directories(node.settings()),
                node.replicas()::isOffline,
                path -> LogSettings.isCordoned(node.configuration().effective().get(), path),
                partition -> openLog(node.replicas(), partition),
                node.replicas()::withoutFiles,
                node.images(),
                node.blockingIoInTurn()));
  }

  @Override
  public void startServed(NodeContext node) {
    if (ClusterSettings.joinsVoters(node.settings(), node.nodeId())) {
      new AutomaticVoter(node).join();
    }
  }

  private static @Nullable LogView openLog(Replicas replicas, TopicPartition name) {
    Partition partition = replicas.find(name);
    return partition == null ? null : partition.view().log();
  }
}
