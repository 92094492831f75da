package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Background;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in this JVM with settings files of Kafka, used by Kafka's own clients. */
@Tag("pre-merge")
@Timeout(600)
class ClusteredNodesTest {
  private static final String TOPIC = "rides";
  private static final String GROUP = "readers";
  private static final int PARTITIONS = 3;
  private static final long LIMIT_S = 120;

  /** A node's settings as tutorials for Kafka's KRaft mode write them. */
  private static final String KRAFT_FILE =
      """
      broker.id=%d
      log.dirs=%s
      listeners=PLAINTEXT://:%d,CONTROLLER://:%d
      process.roles=broker,controller
      %s
      controller.listener.names=CONTROLLER
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,\\
      PLAINTEXT:PLAINTEXT
      min.insync.replicas=2
      ritsem.cluster.lost.voter.ms=10000
      """;

  @TempDir Path data;

  private final Map<Integer, StartedNode> running = new HashMap<>();
  private List<Integer> clusterPorts = List.of();
  private List<Integer> ports = List.of();

  @BeforeEach
  void startAll() throws Exception {
    List<Integer> free = freePorts(8);
    clusterPorts = free.subList(0, 4);
    ports = free.subList(4, 8);
    StartedNode.together(List.of(settings(3), settings(1), settings(2)))
        .forEach(node -> running.put(node.node().nodeId(), node));
  }

  @AfterEach
  void stopAll() {
    StartedNode.closeAll(running.values());
    running.clear();
  }

  @Test
  void theyFormOneClusterAndAStoppedNodeAffectsNoOther() throws Exception {
    String clusterId = clusterId(1);
    assertThat(List.of(clusterId(2), clusterId(3))).containsOnly(clusterId);
    createTopic();
    try (KafkaProducer<String, String> producer = producer()) {
      List<Future<RecordMetadata>> sent = new ArrayList<>(send(producer, 0, 300));
      sent.getLast().get(LIMIT_S, TimeUnit.SECONDS);

      CompletableFuture<?> stopping = Background.run(() -> stop(2));
      sent.addAll(send(producer, 300, 600));
      stopping.get(LIMIT_S, TimeUnit.SECONDS);
      sent.addAll(send(producer, 600, 900));
      for (Future<RecordMetadata> future : sent) {
        future.get(LIMIT_S, TimeUnit.SECONDS);
      }

      damageJournal(2);
      start(2);
      assertThat(data.resolve("node-2/ritsem-metadata/damaged")).isNotEmptyDirectory();
      assertThat(clusterId(2)).isEqualTo(clusterId);
      for (Future<RecordMetadata> future : send(producer, 900, 1_000)) {
        future.get(LIMIT_S, TimeUnit.SECONDS);
      }
    }
    assertThat(read(1_000))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 1_000).mapToObj(Integer::toString).toList());

    try (CapturedLog phases = new CapturedLog("akka.actor.CoordinatedShutdown", Level.WARN)) {
      stopAll();
      assertThat(phases.lines()).as("nodes that stop together wait for nobody").isEmpty();
    }
  }

  @Test
  void aGroupContinuesWhenTheNodeOfItsCoordinatorStops() throws Exception {
    createTopic();
    try (KafkaProducer<String, String> producer = producer();
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
        KafkaConsumer<String, String> consumer = groupConsumer()) {
      consumer.subscribe(List.of(TOPIC));
      send(producer, 0, 100).get(99).get(LIMIT_S, TimeUnit.SECONDS);
      assertThat(readAndCommit(consumer, 100)).hasSize(100);
      int coordinator = coordinator(admin);

      stop(coordinator);
      send(producer, 100, 200).get(99).get(LIMIT_S, TimeUnit.SECONDS);

      assertThat(readAndCommit(consumer, 100))
          .as("each record after the commit, and none before it")
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(100, 200).mapToObj(Integer::toString).toList());
      assertThat(committed(admin)).isEqualTo(200);
    }
  }

  /** The settings of all nodes stay as they are. */
  @Test
  @Tag("nightly")
  void anotherNodeTakesThePlaceOfAVoter() throws Exception {
    start(4);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
      Patience.await("it becomes a voter by itself", () -> voterIds(admin).size() == 4);
      assertThat(voterIds(admin)).containsExactly(1, 2, 3, 4);
      int controller = quorum(admin).leaderId();
      remove(admin, controller);
      assertThat(voterIds(admin)).hasSize(3).doesNotContain(controller);

      // One change waits until all nodes know of the one before.
      int second = voterIds(admin).get(0);
      remove(admin, second);
      createTopic("while a former voter has the controller");
      add(admin, second);
      stop(controller);
      stop(second);
      createTopic("with two of three voters");
      stopAll();
      StartedNode.together(
              IntStream.rangeClosed(1, 4)
                  .filter(id -> id != controller)
                  .mapToObj(this::settings)
                  .toList())
          .forEach(node -> running.put(node.node().nodeId(), node));
    }
    createTopic("after a start without a first voter");
  }

  @Test
  @Tag("nightly")
  void lostVotersAreReplacedAndReturnAsOrdinaryNodes() throws Exception {
    start(4);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
      Patience.await("it becomes a voter by itself", () -> voterIds(admin).size() == 4);
      stop(2);
      Patience.await("three voters are as safe", () -> voterIds(admin).equals(List.of(1, 3, 4)));
      start(2);
      createTopic("with a former voter");
      assertThat(voterIds(admin)).containsExactly(1, 3, 4);

      stop(quorum(admin).leaderId());
      Patience.await(
          "the former voter takes the place of the lost one",
          () -> voterIds(admin).size() == 3 && running.keySet().containsAll(voterIds(admin)));
      createTopic("with three voters that run");
    }
  }

  private static void add(Admin admin, int id) throws Exception {
    Set<RaftVoterEndpoint> unused = Set.of(new RaftVoterEndpoint("CONTROLLER", "x", 1));
    admin.addRaftVoter(id, Uuid.randomUuid(), unused).all().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static void remove(Admin admin, int id) throws Exception {
    Uuid directory = replicaState(admin, id).replicaDirectoryId();
    admin.removeRaftVoter(id, directory).all().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static List<Integer> voterIds(Admin admin) throws Exception {
    return quorum(admin).voters().stream().map(QuorumInfo.ReplicaState::replicaId).toList();
  }

  private static QuorumInfo.ReplicaState replicaState(Admin admin, int id) throws Exception {
    return quorum(admin).voters().stream()
        .filter(voter -> voter.replicaId() == id)
        .findFirst()
        .orElseThrow();
  }

  private static QuorumInfo quorum(Admin admin) throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static int coordinator(Admin admin) throws Exception {
    return Objects.requireNonNull(
            admin
                .describeConsumerGroups(List.of(GROUP))
                .all()
                .get(LIMIT_S, TimeUnit.SECONDS)
                .get(GROUP))
        .coordinator()
        .id();
  }

  private KafkaConsumer<String, String> groupConsumer() {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            bootstrapServers(),
            "group.id",
            GROUP,
            "group.protocol",
            "consumer",
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static List<String> readAndCommit(KafkaConsumer<String, String> consumer, int count) {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
    }
    consumer.commitSync(Duration.ofSeconds(LIMIT_S));
    return values;
  }

  private static long committed(Admin admin) throws Exception {
    return admin
        .listConsumerGroupOffsets(GROUP)
        .partitionsToOffsetAndMetadata()
        .get(LIMIT_S, TimeUnit.SECONDS)
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  private String clusterId(int id) {
    return Objects.requireNonNull(running.get(id)).node().clusterId();
  }

  private void damageJournal(int id) throws IOException {
    Path segment;
    try (Stream<Path> files = Files.walk(data.resolve("node-" + id).resolve("ritsem-metadata"))) {
      segment =
          files.filter(file -> file.toString().endsWith(".entries")).findFirst().orElseThrow();
    }
    byte[] damaged = Files.readAllBytes(segment);
    damaged[20] ^= 1;
    Files.write(segment, damaged);
  }

  private void stop(int id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  private void start(int id) throws IOException {
    running.put(id, StartedNode.of(settings(id)));
  }

  private Settings settings(int id) {
    try {
      return new SettingsLoader(NodeSettings.catalogue()).file(file(id)).load().settings();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file(int id) throws IOException {
    return Files.writeString(
        data.resolve("kafka%d.properties".formatted(id)),
        KRAFT_FILE.formatted(
            id,
            data.resolve("node-" + id),
            ports.get(id - 1),
            clusterPorts.get(id - 1),
            voters(id)));
  }

  /** The first three are the voters of the new cluster; the fourth one asks the first. */
  private String voters(int id) {
    return id > 3
        ? "controller.quorum.auto.join.enable=true\ncontroller.quorum.bootstrap.servers=localhost:"
            + clusterPorts.get(0)
        : IntStream.rangeClosed(1, 3)
            .mapToObj(voter -> voter + "@localhost:" + clusterPorts.get(voter - 1))
            .collect(Collectors.joining(",\\\n", "controller.quorum.voters=", ""));
  }

  private void createTopic(String description) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
      String topic = description.replace(' ', '-');
      admin
          .createTopics(List.of(new NewTopic(topic, 1, (short) 2)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  private void createTopic() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
      admin
          .createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  private KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", bootstrapServers(), "acks", "all", "linger.ms", "5"),
        new StringSerializer(),
        new StringSerializer());
  }

  private static List<Future<RecordMetadata>> send(
      KafkaProducer<String, String> producer, int from, int until) {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = from; i < until; i++) {
      sent.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, "" + i)));
    }
    return sent;
  }

  private List<String> read(int count) {
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrapServers()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      while (values.size() < count) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
          values.add(record.value());
        }
      }
    }
    return values;
  }

  private String bootstrapServers() {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  private static List<Integer> freePorts(int count) {
    return IntStream.range(0, count).mapToObj(i -> FreePorts.next()).toList();
  }
}
