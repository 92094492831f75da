package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.client.internal.diagnostics.ClientTraffic.BrokerClients;
import dev.ritsem.client.internal.diagnostics.ClusterChecks.Finding;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.ConsoleReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The read-only diagnostics of a cluster, for the commands and the console. Read a {@link #state}
 * first and pass it to the other methods, so that all results describe the same brokers and topics.
 *
 * <p>Diagnostics matter most while a cluster is failing, so nothing is retried, and a method that
 * asks all brokers returns a partial result if some do not respond. A monitor remembers its earlier
 * lag readings to estimate when a group will catch up. Thread-safe; does not block.
 */
public final class ClusterMonitor {
  private final ClusterReader reader;
  private final Clock clock;
  private final GroupReader groups;
  private final SharedListing listing;
  private final ConnectorReader connectors;

  public ClusterMonitor(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
    this.groups = new GroupReader(reader, clock);
    this.listing = new SharedListing(reader);
    this.connectors = new ConnectorReader(reader, clock);
  }

  /** A snapshot of the brokers, voters, topics and partitions. */
  public CompletionStage<ClusterState> state() {
    return reader.state();
  }

  /** The problems of the cluster, each with a next step. A broker that does not respond is one. */
  public CompletionStage<Health> health(ClusterState state) {
    return logDirectories(state)
        .thenCombine(groupLags(state), (disks, lags) -> HealthRules.of(state, disks, lags))
        .thenCombine(connectors(state), HealthRules::with)
        .thenCombine(copyProblems(state), HealthRules::plus)
        .thenCombine(balancerStatus(state), HealthRules::with);
  }

  /**
   * Checks the settings, disks, clocks and versions of all nodes, as {@code ritsem health --checks}
   * does.
   */
  public CompletionStage<List<Finding>> inspect() {
    return new ClusterInspection(reader, clock).run();
  }

  /** Whether a node can be restarted without interrupting clients. */
  public CompletionStage<RestartCheck> canRestart(ClusterState state, int node) {
    return logDirectories(state).thenApply(disks -> RestartRules.check(state, disks, node));
  }

  /**
   * Explains the state of partitions.
   *
   * @param name a partition such as {@code orders-3}, or a topic for its impaired partitions
   */
  public CompletionStage<List<PartitionReport>> explainPartitions(ClusterState state, String name) {
    return PartitionReport.read(reader, state, name);
  }

  /** The log directories of all running brokers. */
  public CompletionStage<LogDirectories> logDirectories(ClusterState state) {
    return reader.logDirectories(state);
  }

  /** The partitions that have a damaged log or lost records. */
  public CompletionStage<Map<TopicPartition, SuspectLogs>> suspectLogs(ClusterState state) {
    return reader.suspectLogs(state);
  }

  /**
   * The partitions that are being reassigned, or whose replicas have changed since the snapshot.
   */
  public CompletionStage<Set<TopicPartition>> reassignedSince(ClusterState state) {
    return new ReplicaMover(reader).movingSince(state);
  }

  /** The end offsets of all partitions whose leader responds. */
  public CompletionStage<Map<TopicPartition, Long>> endOffsets(ClusterState state) {
    return reader.offsets(state, state.allPartitions(), ClusterReader.END);
  }

  /** The names of the wanted groups. */
  public CompletionStage<GroupReader.Names> groupNames(
      ClusterState state, Predicate<String> wanted) {
    return groups.names(state, wanted);
  }

  /**
   * The same for many callers at once: they share a listing that begins after their call. The
   * result has no names if any is missing.
   *
   * @param turns of the caller; test the groups
   */
  public CompletionStage<GroupReader.Names> groupNames(Predicate<String> wanted, Executor turns) {
    return listing.names(wanted, turns);
  }

  /** The lag of all groups, the largest first. Joins a reading that is in progress. */
  public CompletionStage<GroupLags> groupLags(ClusterState state) {
    return groups.read(state);
  }

  /** The lag of all groups, for a caller that has already read the {@link #endOffsets}. */
  public CompletionStage<GroupLags> groupLags(
      ClusterState state, Map<TopicPartition, Long> endOffsets) {
    return groups.read(state, endOffsets);
  }

  /** The lag of one group. The result contains no group if it was not found. */
  public CompletionStage<GroupLags> groupLag(ClusterState state, String group) {
    return groups.read(state, group);
  }

  /**
   * The same without reading other groups or topics, and without the transaction that holds the
   * group. Creates the offsets topic if it is missing.
   *
   * @param charge is told how many further partitions and topics the reading keeps; if it throws,
   *     the reading fails
   */
  public CompletionStage<GroupLags> groupLag(String group, LongConsumer charge) {
    return groups.readAlone(group, charge);
  }

  /** The same with only the state of the group: no offsets are read. */
  public CompletionStage<GroupLags> groupState(String group) {
    return groups.stateOf(group);
  }

  /** The connected clients and their traffic, by broker id. */
  public CompletionStage<Map<Integer, BrokerClients>> clients(ClusterState state) {
    return reader.clients(state);
  }

  /** The connectors and tasks in Kafka Connect's status topic. */
  public CompletionStage<Connectors> connectors(ClusterState state) {
    return connectors.read(state);
  }

  /** One for each link that is paused, stuck or behind, for each backup, and for restores. */
  public CompletionStage<List<Health.Problem>> copyProblems(ClusterState state) {
    return LinkProblems.read(reader, state)
        .thenCombine(
            BackupProblems.read(reader, state),
            (links, backups) -> Stream.concat(links.stream(), backups.stream()).toList());
  }

  /** The balancer's status and the hot partitions. */
  public CompletionStage<BalanceReport> balancerStatus(ClusterState state) {
    return new Balancing(reader).status(state);
  }

  /**
   * The balancer's status and the moves that it plans.
   *
   * @param command to plan without running it; null for the balancer's automatic moves
   */
  public CompletionStage<BalanceReport> balancerPlan(
      ClusterState state, @Nullable BalancerCommand command) {
    return new Balancing(reader).report(state, command);
  }

  /** The consoles, by broker id. */
  public CompletionStage<Map<Integer, ConsoleReport>> consoles(ClusterState state) {
    return reader.consoles(state, "");
  }

  /** The same with the samples of a chart, in the turns of the account that asks for it. */
  public CompletionStage<Map<Integer, ConsoleReport>> consoles(
      ClusterState state, String series, String account) {
    return reader.forUser(account).consoles(state, series);
  }

  /** The voters of the metadata quorum, followed by its observers. */
  public CompletionStage<List<Quorum.Member>> quorumMembers() {
    return new Quorum(reader).members();
  }

  /** The addresses at which the voters listen for other nodes, as {@code host:port}. */
  public CompletionStage<List<String>> voterAddresses() {
    return new Quorum(reader).addresses();
  }

  /** All settings of a node. Secrets have an empty value. */
  public CompletionStage<Map<String, String>> settings(int node) {
    return reader.settings(node);
  }

  /** The static settings of a node that all nodes should share. */
  public CompletionStage<CommonSettings> commonSettings(int node) {
    return CommonSettings.read(reader, node);
  }
}
