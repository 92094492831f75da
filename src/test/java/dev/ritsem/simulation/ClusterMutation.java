package dev.ritsem.simulation;

import com.typesafe.config.Config;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.broker.BrokerLiveness;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.QuorumMessage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.hosting.ReplicaHost;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.node.internal.feature.Feature;
import dev.ritsem.node.internal.feature.TransactionFeature;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The hooks for breaking a rule of the cluster on purpose, to test that an invariant detects it.
 * Each subclass breaks one rule.
 */
class ClusterMutation {
  static final ClusterMutation NONE = new ClusterMutation();

  /** The seed has chosen this scenario. */
  ClusterScenario scenario(ClusterScenario drawn) {
    return drawn;
  }

  /** The cluster exists, and no process has started yet. */
  void assembled(Cluster cluster) {}

  /** The cluster has formed, and the faults begin. */
  void formed(Cluster cluster) {}

  /** The rack of a broker; null for none. */
  @Nullable String rack(BrokerId broker) {
    return null;
  }

  /** For how long the faults last. */
  long faultsMs() {
    return Simulation.FAULTS_MS;
  }

  /** Whether members name their voters, so that a controller without heartbeats can move. */
  boolean movesDeafControllers() {
    return false;
  }

  /** Whether a heartbeat does not reach a voter, although other messages do. */
  boolean losesHeartbeat(BrokerId broker, BrokerId voter) {
    return false;
  }

  /** The memory of a broker that is about to start. */
  MemoryBudget memory(Machine machine) {
    return MemoryBudget.unlimited();
  }

  /** See {@link LogConfig#earlyExpirationMs}. */
  long earlyExpirationMs() {
    return LogConfig.EARLY_EXPIRATION_MS;
  }

  /** More clients for a partition, on top of those of the {@link Workload}. */
  List<SimulatedProducer> moreProducers(
      Cluster cluster, Supplier<Client> clients, LongSupplier producerIds) {
    return List.of();
  }

  /** By how many bytes an idempotent producer enlarges its next batch. */
  int padding(Random random) {
    return 0;
  }

  /** A broker has started in a process. */
  void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {}

  /**
   * A client's request has reached a process. Usually it is read at once.
   *
   * @param hangUp tells the client that its connection has closed before the response
   */
  void arrived(BrokerProcess process, int address, Runnable handle, Runnable hangUp) {
    handle.run();
  }

  /** The account of the connection on which a request has arrived. May add tags to it. */
  String received(int address, ApiMessage request) {
    return InProcessConnection.ACCOUNT;
  }

  /** The connection of an address. Usually all addresses of an event loop share one. */
  Connection connection(int address, InProcessConnection shared) {
    return shared;
  }

  /** A process is about to handle a request. Returns what gets the response. */
  Consumer<ApiMessage> handling(
      BrokerProcess process,
      Connection connection,
      ApiMessage request,
      Consumer<ApiMessage> respond) {
    return respond;
  }

  /** A broker has sent a request to a broker. Returns the response as the sender gets it. */
  CompletionStage<ApiMessage> sent(
      BrokerProcess from, BrokerId to, ApiMessage request, CompletionStage<ApiMessage> response) {
    return response;
  }

  /** The configuration of a process's actor system. */
  Config actorConfig(Config usual) {
    return usual;
  }

  /** What passes the tasks of an event loop to its queue. */
  Executor eventLoop(EventLoop loop, Executor queue) {
    return queue;
  }

  /** What passes the tasks that wait for the disk to their pool. */
  Executor blockingPool(Machine machine, Executor pool) {
    return pool;
  }

  /** Where a broker's replicas live. */
  ReplicaHost replicaHost() {
    return ReplicaHost.spawned();
  }

  /** A broker has responded on a connection with this account. */
  void responded(String account, ApiMessage response) {}

  /** A broker has logged this. */
  void logged(String message) {}

  /** The clock of a broker's request handlers and coordinators. */
  Clock frontEndClock(BrokerProcess process) {
    return process.machine().clock();
  }

  /** What a broker says about itself in a heartbeat. */
  BrokerCondition condition(Machine machine) {
    return BrokerCondition.WELL;
  }

  /** Whether consumers fetch in sessions, on connections that are charged to the budget. */
  boolean chargesFetches() {
    return false;
  }

  /** A consumer has lost a waiting fetch, because the budget has taken its memory back. */
  void fetchWasShed() {}

  /** The same for its session. */
  void sessionWasShed() {}

  /** The limits of a controller that is about to start. */
  GrowthLimit growthLimit(BrokerLiveness liveness, Settings settings) {
    return GrowthLimit.NONE;
  }

  /** Whether brokers have share groups. */
  boolean hasShareGroups() {
    return false;
  }

  /** The features that brokers have besides the usual ones. */
  List<Feature> moreFeatures(Cluster cluster, TransactionFeature transactions) {
    return List.of();
  }

  /** Whether the mutation checks a topic itself, because no client writes to it. */
  boolean checksItself(TopicImage topic) {
    return false;
  }

  /**
   * Whether such a topic keeps an intact copy despite a damage; if so, the damage may happen now.
   */
  boolean takesDamage(DamageTrial damage) {
    return true;
  }

  /** The same for a power loss. */
  boolean survivesPowerLoss(BrokerId victim) {
    return true;
  }

  /** Whether deleted topics may return, so that the checks of their partitions go on. */
  boolean undeletes() {
    return false;
  }

  /** Whether the operator creates missing topics now, as a client's automatic creation does. */
  boolean createsTopics() {
    return true;
  }

  /** The topics that the operator creates, in this order. */
  List<NewTopic> topics(ClusterScenario scenario) {
    return scenario.topics();
  }

  /** What else is not as it must be after the last fault; null if nothing. */
  @Nullable String obstacle(Cluster cluster) {
    return null;
  }

  /** The operator is about to create this topic. */
  NewTopic created(NewTopic topic) {
    return topic;
  }

  /** The operator tells the checker of an unclean election. */
  void announceLoss(ObservedPartition partition) {
    partition.acceptLoss();
  }

  /** A follower is about to send this fetch. */
  FollowerFetchRequest fetchSent(FollowerFetchRequest fetch) {
    return fetch;
  }

  /** Whether a broker's replicas do not get to see a newer image. */
  boolean ignores(ClusterImage next, ClusterImage current, BrokerId broker) {
    return false;
  }

  /** The replicas that request handlers and coordinators use. */
  Replicas seenByFrontEnd(Replicas replicas) {
    return replicas;
  }

  /** The replicas that get the fetch requests of followers. */
  FollowerFetchTargets fetchTargets(BrokerProcess process) {
    return process.replicas().followerFetchTargets();
  }

  /** What a voter that starts finds of its promises and entries. */
  SimulatedDisk votersDisk(Machine machine) {
    return machine.disk();
  }

  /** A voter or a writer is about to receive a message from another node. */
  QuorumMessage delivered(BrokerProcess process, QuorumMessage message) {
    return message;
  }

  /** The lease that a leader checks. */
  LeadershipLease lease(LeadershipLease lease) {
    return lease;
  }
}
