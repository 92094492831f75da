package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NetworkNamespaces;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.Verdict;
import dev.ritsem.multijvm.WireConnection;
import dev.ritsem.multijvm.link.Party;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that are sick but not dead, and lost disks: the entries of the troubleshooting guide. */
@Tag("nightly")
@Tag("alone")
@Timeout(300)
class BadDaysIT {
  private static final Duration FAILOVER = Duration.ofSeconds(10);
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final int RECORDS_PER_SECOND = 100;
  private static final int VERSIONS = 16;
  private static final TopicPartition RIDES = new TopicPartition("rides", 0);
  private static final String SLOW_DISK = "a disk is stalled or very slow";
  private static final String UNREACHABLE = "other brokers cannot connect to it";
  private static final NodeOptions REBALANCING =
      NodeOptions.defaults().with("leader.imbalance.check.interval.seconds", "2");

  /** The connections between a leader and the other nodes that a firewall blocks. */
  enum Blocked {
    INBOUND,
    OUTBOUND,
    BROKER_PORT
  }

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @TempDir Path directory;

  @BeforeEach
  void needsRitsem() {
    assumeFalse(RealNodes.areKafka());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseDiskHangsLosesItsPartitionsAndGetsThemBack(boolean isController)
      throws IOException {
    cluster.with(REBALANCING.with("num.network.threads", "1")).prepare(directory);
    List<Path> stalls = cluster.nodes().stream().map(RealNode::installStallingDisk).toList();
    cluster.restore();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "hanging", RECORDS_PER_SECOND)) {
      RealNode sick = topic.leader(isController);

      try (Socket client = new Socket()) {
        client.connect(sick.address());
        WireConnection wire = new WireConnection(client);
        wire.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
        wire.receive();
        Files.createFile(stalls.get(sick.nodeId() - 1));
        awaitFailover(sick, topic.name());
        client.setSoTimeout((int) FAILOVER.toMillis());
        assertThat(client.getInputStream().read()).as("a waiting client is let go").isNegative();
      }
      topic.awaitFlow();
      healthMustShowDemotion(sick, SLOW_DISK);

      Files.delete(stalls.get(sick.nodeId() - 1));
      awaitReturnAndAudit(sick, topic);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseDiskIsVerySlowLosesItsPartitionsAndGetsThemBack(boolean isController)
      throws IOException {
    cluster.with(REBALANCING).prepare(directory);
    List<Path> stalls = cluster.nodes().stream().map(RealNode::installStallingDisk).toList();
    cluster.restore();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "slow", RECORDS_PER_SECOND)) {
      RealNode sick = topic.leader(isController);

      Path delayMs = Files.writeString(stalls.get(sick.nodeId() - 1), "1500");
      awaitFailover(sick, topic.name());
      topic.awaitFlow();
      healthMustShowDemotion(sick, SLOW_DISK);

      Files.delete(delayMs);
      awaitReturnAndAudit(sick, topic);
    }
  }

  @Test
  void nothingMovesWhenAllDisksHang() throws IOException {
    cluster.prepare(directory);
    List<Path> stalls = cluster.nodes().stream().map(RealNode::installStallingDisk).toList();
    cluster.restore();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "all-slow", RECORDS_PER_SECOND)) {
      for (Path stall : stalls) {
        Files.createFile(stall);
      }
      Stopwatch.start().holdUntil(FAILOVER);
      for (Path stall : stalls) {
        Files.delete(stall);
      }

      topic.awaitFlow();
      assertThat(ritsem("health").out()).doesNotContain("lost its leaderships");
      topic.audit();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aOneWayCutFailsOver(boolean isInbound) {
    cluster.with(REBALANCING).behindProxies().start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "cut", RECORDS_PER_SECOND)) {
      RealNode cut = topic.leader(/* isController= */ false);
      Party own = Party.node(cut.nodeId());

      for (RealNode other : cluster.others(cut)) {
        Party peer = Party.node(other.nodeId());
        cluster.network().drop(isInbound ? peer : own, isInbound ? own : peer);
      }
      awaitFailover(cut, topic.name());

      cluster.restore();
      awaitReturnAndAudit(cut, topic);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseBrokerPortIsCutOffFailsOver(boolean isController) {
    cluster.with(REBALANCING).behindProxies().start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "cut", RECORDS_PER_SECOND)) {
      RealNode cut = topic.leader(isController);

      for (RealNode other : cluster.others(cut)) {
        cluster
            .network()
            .drop(Party.node(other.nodeId()), Party.node(cut.nodeId()), cut.brokerPort());
      }
      awaitFailover(cut, topic.name());
      topic.awaitFlow();
      healthMustShowDemotion(cut, UNREACHABLE);

      cluster.restore();
      awaitReturnAndAudit(cut, topic);
    }
  }

  @Test
  void aControllerWhoseBrokerPortIsCutOffMovesWithOnlyOneOtherBroker() throws IOException {
    NodeOptions onlyVotes = NodeOptions.defaults().with("process.roles", "controller");
    cluster.with(3, onlyVotes).behindProxies().prepare(directory);
    List<RealNode> brokers = cluster.others(cluster.node(3));
    // The oldest voter runs the controller.
    brokers.forEach(RealNode::launch);
    Deadline.in(LIMIT)
        .await(
            "the brokers have formed the cluster",
            () -> brokers.stream().anyMatch(one -> one.log().contains("Waiting for node 3")),
            cluster::logTails);
    cluster.node(3).start();
    brokers.forEach(RealNode::awaitReady);
    RealNode cut = cluster.node(AuditedTopic.controllerOf(cluster));
    Clients.createTopic(cut, new NewTopic("cut", AuditedTopic.PARTITIONS, (short) 2));
    Clients.awaitAllInSync(cut, "cut", 2);

    RealNode other = cluster.others(cut).get(0);
    cluster.network().drop(Party.node(other.nodeId()), Party.node(cut.nodeId()), cut.brokerPort());

    awaitFailover(cut, "cut");
    assertThat(cut.log()).contains("No heartbeats arrive");
  }

  @ParameterizedTest
  @CsvSource({
    "OUTBOUND,true",
    "OUTBOUND,false",
    "INBOUND,true",
    "INBOUND,false",
    "BROKER_PORT,false"
  })
  void aOneWayCutBetweenNetworkNamespacesFailsOver(Blocked blocked, boolean isController) {
    assumeTrue(NetworkNamespaces.arePossible(), "needs root, network namespaces, ip and iptables");
    cluster.with(REBALANCING).inNamespaces().start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "cut", RECORDS_PER_SECOND)) {
      RealNode cut = topic.leader(isController);

      for (RealNode other : cluster.others(cut)) {
        switch (blocked) {
          case INBOUND -> cluster.namespaces().block(other, cut);
          case OUTBOUND -> cluster.namespaces().block(cut, other);
          case BROKER_PORT -> cluster.namespaces().block(other, cut, cut.brokerPort());
        }
      }
      awaitFailover(cut, topic.name());
      topic.awaitFlow();
      if (blocked == Blocked.BROKER_PORT) {
        healthMustShowDemotion(cut, UNREACHABLE);
      }

      cluster.restore();
      awaitReturnAndAudit(cut, topic);
    }
  }

  private void awaitFailover(RealNode sick, String topic) {
    Deadline.in(FAILOVER)
        .await(
            "others lead the partitions of " + sick,
            () -> leadersSeenBeside(sick, topic).allMatch(id -> id > 0 && id != sick.nodeId()),
            cluster::logTails);
  }

  /** On a busy machine, one run of the command may give up on all nodes. */
  private void healthMustShowDemotion(RealNode sick, String reason) {
    String problem = "Node " + sick.nodeId() + " has lost its leaderships: " + reason;
    Deadline.in(LIMIT)
        .await(
            "health says it",
            () -> {
              assertThat(ritsem("health").out()).contains(problem);
              return true;
            });
  }

  private void awaitReturnAndAudit(RealNode healed, AuditedTopic topic) {
    Deadline.in(LIMIT)
        .await(
            healed + " leads again",
            () -> leadersSeenBeside(healed, topic.name()).anyMatch(id -> id == healed.nodeId()),
            cluster::logTails);
    AuditedTopic.awaitAllInSync(cluster, topic.name());
    topic.awaitFlow();
    topic.audit();
  }

  /** The leader of each partition, according to another node. */
  private IntStream leadersSeenBeside(RealNode node, String topic) throws IOException {
    var partitions =
        WireConnection.metadata(cluster.others(node).get(0).address(), topic)
            .topics()
            .find(topic)
            .partitions();
    assertThat(partitions).hasSize(AuditedTopic.PARTITIONS);
    return partitions.stream().mapToInt(partition -> partition.leaderId());
  }

  @Test
  void writesResumeAfterAllDisksWereFull() throws IOException {
    assumeTrue(RealNode.canHaveOwnDisk(), "needs mount namespaces");
    cluster
        .with(
            NodeOptions.defaults()
                .withDisk("96m")
                .with("log.cleaner.backoff.ms", "500")
                .with("log.retention.check.interval.ms", "1000")
                .with("log.segment.delete.delay.ms", "0"))
        .start(directory);
    createRides();
    TopicPartition compacted = createWithOneKey("compacted");
    TopicPartition deleted = createWithOneKey("deleted");
    try (Admin admin = Clients.admin(cluster);
        KafkaProducer<byte[], byte[]> producer =
            Clients.producer(cluster, Map.of("enable.idempotence", false, "retries", 0))) {
      fillAllDisks(producer);
      assertThat(ritsem("disks").out()).containsPattern("\\d +full ");
      commit(admin, 1);

      cluster.node(2).restartOnOwnDisk();
      List<Long> pids = cluster.nodes().stream().map(RealNode::pid).toList();
      assertThat(Clients.readAll(cluster, RIDES)).hasSizeGreaterThan(100);
      commit(admin, 2);
      fillAllDisks(producer);

      alter(compacted, "cleanup.policy=compact");
      awaitWrites(producer);
      assertThat(Clients.readAll(cluster, compacted)).hasSizeBetween(1, VERSIONS - 1);
      fillAllDisks(producer);

      Clients.answer(admin.deleteTopics(List.of(deleted.topic())).all());
      awaitWrites(producer);
      fillAllDisks(producer);

      alter(RIDES, "retention.ms=1000");
      awaitWrites(producer);
      AuditedTopic.awaitAllInSync(cluster, RIDES.topic());
      assertThat(cluster.nodes().stream().filter(RealNode::isRunning).map(RealNode::pid))
          .isEqualTo(pids);
    }
    cluster.nodes().forEach(node -> assertThat(node.log()).doesNotContain("No space left"));
  }

  /** A topic with several segments, which compaction or deletion can free. */
  private TopicPartition createWithOneKey(String topic) {
    Clients.createTopic(
        cluster, new NewTopic(topic, 1, (short) 3).configs(Map.of("segment.bytes", "1048576")));
    AuditedTopic.awaitAllInSync(cluster, topic);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(producer, Collections.nCopies(VERSIONS, large(topic)));
    }
    return new TopicPartition(topic, 0);
  }

  private static ProducerRecord<byte[], byte[]> large(String topic) {
    return new ProducerRecord<>(topic, new byte[1], new byte[500_000]);
  }

  private void fillAllDisks(KafkaProducer<byte[], byte[]> producer) {
    Deadline.in(LIMIT)
        .await(
            "the producer is told that the disk is full",
            () ->
                Stream.generate(() -> failureOfWrite(producer))
                    .limit(1_000)
                    .flatMap(List::stream)
                    .limit(1)
                    .anyMatch(BadDaysIT::saysDiskIsFull),
            cluster::logTails);
    Deadline.in(LIMIT)
        .await(
            "health says it",
            () -> ritsem("health").out().contains("is full: it refuses new records"));
  }

  private static boolean saysDiskIsFull(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause ->
            cause instanceof KafkaStorageException && cause.toString().contains("disk is full"));
  }

  private void awaitWrites(KafkaProducer<byte[], byte[]> producer) {
    Deadline.in(LIMIT)
        .await("writes resume", () -> failureOfWrite(producer).isEmpty(), cluster::logTails);
  }

  private static List<Throwable> failureOfWrite(KafkaProducer<byte[], byte[]> producer) {
    return failureOf(() -> Clients.answer(producer.send(large(RIDES.topic()))));
  }

  private void alter(TopicPartition partition, String config) {
    ritsem("configs", "--alter", "--topic", partition.topic(), "--add-config", config)
        .mustSucceed();
  }

  private static void commit(Admin admin, long offset) {
    Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(RIDES, new OffsetAndMetadata(offset));
    Clients.answer(admin.alterConsumerGroupOffsets("billing", offsets).all());
    assertThat(
            Clients.answer(
                admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
        .isEqualTo(offsets);
  }

  private static List<Throwable> failureOf(Runnable action) {
    return Stream.ofNullable(catchThrowable(action::run)).toList();
  }

  @Test
  void aQuorumIsRebuiltFromItsLastVoter() {
    cluster.start(directory);
    createRides();
    produce(100);
    RealNode survivor = cluster.node(1);
    TopicPartition behind = leaveBehind(survivor);
    Clients.awaitAllInSync(cluster, RIDES.topic(), 2);
    cluster.others(survivor).stream().filter(RealNode::isRunning).forEach(RealNode::kill);
    cluster.others(survivor).forEach(RealNode::loseDisk);
    cluster.others(survivor).forEach(RealNode::launch);
    Deadline.in(LIMIT)
        .await(
            "health names it",
            () -> ritsem("health").toString().contains("rebuild-quorum"),
            () -> ritsem("health") + cluster.logTails());

    assertThat(survivor.runOffline("rebuild-quorum", "--execute").exitCode())
        .as("while it runs")
        .isNotZero();
    survivor.stop();
    assertThat(survivor.runOffline("rebuild-quorum").mustSucceed().out())
        .contains("What may be lost", "Nothing was changed");
    survivor.runOffline("rebuild-quorum", "--execute").mustSucceed();
    cluster.restore();

    AuditedTopic.awaitAllInSync(cluster, RIDES.topic());
    Deadline.in(LIMIT)
        .await(
            "health names the partition whose in-sync replicas were lost",
            () -> ritsem("health").out().matches("(?s)FAILING: .* behind-0\\b.*"),
            () -> ritsem("health").toString());
    assertThat(ritsem("health", behind.toString()).out()).contains("--accept-data-loss");
    ritsem("elect", behind.topic() + ":0", "--accept-data-loss").mustSucceed();
    Clients.awaitAllInSync(cluster, behind.topic(), 2);
    assertThat(Clients.readAll(cluster, behind)).as("what the survivor had").hasSize(10);
    Deadline.in(LIMIT)
        .await(
            "health has no complaint left",
            () -> !ritsem("health").out().startsWith("FAILING"),
            () -> ritsem("health").toString());

    survivor.kill();
    produce(1);
    assertThat(Clients.readAll(cluster, RIDES))
        .hasSize(101)
        .last()
        .satisfies(record -> assertThat(record.leaderEpoch().orElseThrow()).isGreaterThan(99_999));
  }

  /** A partition of which the node has 10 of 15 records. Its only in-sync replica is stopped. */
  private TopicPartition leaveBehind(RealNode node) {
    RealNode leader = cluster.others(node).get(0);
    String topic = "behind";
    Clients.createTopic(
        cluster,
        new NewTopic(topic, Map.of(0, List.of(leader.nodeId(), node.nodeId())))
            .configs(Map.of("min.insync.replicas", "1")));
    Clients.awaitAllInSync(cluster, topic, 2);
    produce(topic, 10);
    node.stop();
    produce(topic, 5);
    leader.stop();
    node.start();
    return new TopicPartition(topic, 0);
  }

  @Test
  void theFirstNodeOfAGrownClusterRejoinsOnAnEmptyDisk() throws IOException {
    cluster.start(directory);
    createRides();
    produce(100);
    RealNode first = cluster.node(1);
    assertThat(ritsem("voters").out()).contains("127.0.0.1:" + cluster.remotingOf(first).getPort());
    first.kill();
    first.loseDisk();

    first.configureAsOnlyVoter();
    first.start();

    assertThat(WireConnection.metadata(first.address()).clusterId())
        .isEqualTo(WireConnection.metadata(cluster.node(2).address()).clusterId());
    AuditedTopic.awaitAllInSync(cluster, RIDES.topic());
    assertThat(Clients.readAll(first, RIDES)).hasSize(100);
  }

  private void createRides() {
    Clients.createTopic(
        cluster,
        new NewTopic(RIDES.topic(), Map.of(0, List.of(2, 3, 1)))
            .configs(Map.of("min.insync.replicas", "2")));
    AuditedTopic.awaitAllInSync(cluster, RIDES.topic());
  }

  private void produce(int count) {
    produce(RIDES.topic(), count);
  }

  private void produce(String topic, int count) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(
          producer,
          IntStream.range(0, count)
              .mapToObj(i -> new ProducerRecord<byte[], byte[]>(topic, new byte[1]))
              .toList());
    }
  }

  private Verdict ritsem(String... arguments) {
    return ExternalProgram.command(
        "",
        Stream.of(
                List.of(Checkout.root().resolve("scripts/ritsem").toString()),
                List.of(arguments),
                List.of("--bootstrap-server", cluster.bootstrap()))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }
}
