package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.node.ClusterContents;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testing.MadeKafkaNode;
import dev.ritsem.testing.MadeKafkaNode.Epoch;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takeovers whose first start is killed at any change of the disk. The next start has everything
 * that Kafka had acknowledged, and nothing else.
 */
@Tag("pre-merge")
@Timeout(value = 3, unit = TimeUnit.HOURS)
class KafkaTakeoverRunsIT {
  private static final int RUNS = Integer.getInteger("ritsem.takeover.runs", 1);

  /** Somewhat more than a start has. */
  private static final int CHANGES_MAX = 300;

  private static final int NODES = 3;
  private static final int TOPICS = 3;
  private static final int PARTITIONS = 2;
  private static final long LIMIT_S = 120;

  private static final String METADATA_LOG = "00000000000000000000.log";

  @TempDir Path directory;

  /** One run. */
  private interface Run {
    void run(Random random, Path data) throws Exception;
  }

  private void run(Run one) {
    for (int i = 0; i < RUNS; i++) {
      long seed = i == 0 ? Seed.chosen() : Seeds.scramble(Seed.chosen() + i);
      try {
        Path data = Files.createTempDirectory(directory, "run");
        one.run(new Random(seed), data);
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(Seed.replay(getClass(), seed), failure);
      }
    }
  }

  @Test
  void aNodeHasAllThatKafkaHad() {
    run(KafkaTakeoverRunsIT::takeOverOneNode);
  }

  private static void takeOverOneNode(Random random, Path data) throws Exception {
    KafkaData kafka = random.nextBoolean() ? KafkaData.STOPPED : KafkaData.KILLED;
    kafka.unpackTo(data);
    byte[] metadata = Files.readAllBytes(metadataLog(data.resolve("a")));
    Path settings =
        settings(
            data,
            1,
            Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "log.dirs", data.resolve("a") + "," + data.resolve("b"),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "offsets.retention.minutes", "5000000",
                "transactional.id.expiration.ms", "2147483647",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"));

    KilledTakeover.start(settings, random.nextInt(CHANGES_MAX)).awaitEnd();

    assertThat(metadataLog(data.resolve("a"))).hasBinaryContent(metadata);
    RitsemNode node = start(settings).get(LIMIT_S, TimeUnit.SECONDS);
    try {
      Patience.awaitAsserted(() ->
          assertThat(ClusterContents.of(node.bootstrapServers()))
              .containsExactlyElementsOf(kafka.contents()));
    } finally {
      node.stop().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  /** Where Kafka has it, or where the takeover has put it. */
  private static Path metadataLog(Path logs) throws IOException {
    try (Stream<Path> files = Files.walk(logs)) {
      return files
          .filter(file -> file.endsWith(Path.of(KraftTakeover.DIRECTORY, METADATA_LOG)))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void aClusterHasWhatItsInSyncReplicasHad() {
    run(KafkaTakeoverRunsIT::takeOverThreeNodes);
  }

  /**
   * Replicas that were not in sync lack records, or have some of an earlier leader that no other
   * replica has. One node has older metadata, in which just those replicas are in sync.
   */
  private static void takeOverThreeNodes(Random random, Path data) throws Exception {
    List<MadeKafkaNode> kafka = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      kafka.add(new MadeKafkaNode(data.resolve("node-" + id), id));
    }
    IdSource ids = IdSource.from(random);
    List<TopicCreated> newest = new ArrayList<>();
    List<TopicCreated> older = new ArrayList<>();
    Map<TopicPartition, List<String>> acknowledged =
        new TreeMap<>(Comparator.comparing(TopicPartition::toString));
    for (int i = 0; i < TOPICS; i++) {
      List<PartitionRegistration> now = new ArrayList<>();
      List<PartitionRegistration> before = new ArrayList<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        List<BrokerId> replicas =
            new ArrayList<>(IntStream.rangeClosed(1, NODES).mapToObj(BrokerId::new).toList());
        Collections.shuffle(replicas, random);
        int inSync = 1 + random.nextInt(NODES);
        now.add(new PartitionRegistration(replicas, replicas.subList(0, inSync), null, 5, 9));
        before.add(
            new PartitionRegistration(replicas, replicas.subList(NODES - 1, NODES), null, 4, 5));
      }
      String name = "topic-" + i;
      TopicImage topic = new TopicImage(name, ids.nextTopicId(), now, Map.of());
      newest.add(new TopicCreated(topic));
      older.add(new TopicCreated(new TopicImage(name, topic.id(), before, Map.of())));
      for (int partition = 0; partition < PARTITIONS; partition++) {
        acknowledged.put(
            new TopicPartition(name, partition), writeReplicas(random, kafka, topic, partition));
      }
    }
    int behind = random.nextInt(NODES);
    for (int node = 0; node < NODES; node++) {
      if (node == behind) {
        kafka.get(node).metadata(4, 900, older);
      } else {
        kafka.get(node).metadata(5, 1_000, newest);
      }
    }
    startKilledAndAgain(random, data, acknowledged);
  }

  /** Returns what was acknowledged. */
  private static List<String> writeReplicas(
      Random random, List<MadeKafkaNode> nodes, TopicImage topic, int partition)
      throws IOException {
    List<String> first = values("first", random.nextInt(20));
    List<String> second = values("second", 1 + random.nextInt(20));
    PartitionRegistration registration = topic.partitions().get(partition);
    for (BrokerId replica : registration.replicas()) {
      MadeKafkaNode node = nodes.get(replica.value() - 1);
      if (registration.isr().contains(replica)) {
        node.replica(topic, partition, new Epoch(1, first), new Epoch(3, second));
      } else if (random.nextBoolean()) {
        node.replica(
            topic, partition, new Epoch(1, first.subList(0, random.nextInt(first.size() + 1))));
      } else {
        node.replica(topic, partition, new Epoch(1, first), new Epoch(2, values("lost", 30)));
      }
    }
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  private static List<String> values(String name, int count) {
    return IntStream.range(0, count).mapToObj(i -> name + " " + i).toList();
  }

  private static void startKilledAndAgain(
      Random random, Path data, Map<TopicPartition, List<String>> acknowledged) throws Exception {
    List<Integer> ports = IntStream.range(0, 2 * NODES).mapToObj(i -> FreePorts.next()).toList();
    String voters =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(id -> id + "@127.0.0.1:" + ports.get(NODES + id - 1))
            .collect(Collectors.joining(","));
    List<Path> settings = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      settings.add(
          settings(
              data,
              id,
              Map.of(
                  "process.roles",
                  "broker,controller",
                  "controller.quorum.voters",
                  voters,
                  "controller.listener.names",
                  "CONTROLLER",
                  "listener.security.protocol.map",
                  "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                  "listeners",
                  "PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                      .formatted(ports.get(id - 1), ports.get(NODES + id - 1)),
                  "log.dirs",
                  data.resolve("node-" + id).toString())));
    }
    int killed = random.nextInt(NODES);
    KilledTakeover process =
        KilledTakeover.start(settings.get(killed), random.nextInt(CHANGES_MAX));
    List<CompletableFuture<RitsemNode>> nodes = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      if (node != killed) {
        nodes.add(start(settings.get(node)));
      }
    }
    process.awaitEnd();
    nodes.add(start(settings.get(killed)));
    String bootstrap = "127.0.0.1:" + ports.get(0);
    try {
      for (CompletableFuture<RitsemNode> node : nodes) {
        node.get(LIMIT_S, TimeUnit.SECONDS);
      }
      assertThat(read(bootstrap, acknowledged)).isEqualTo(acknowledged);
      awaitAllInSync(bootstrap, acknowledged);
      assertThat(read(bootstrap, acknowledged)).isEqualTo(acknowledged);
    } finally {
      for (CompletableFuture<RitsemNode> node : nodes) {
        node.thenCompose(RitsemNode::kill).get(LIMIT_S, TimeUnit.SECONDS);
      }
    }
  }

  private static void awaitAllInSync(
      String bootstrap, Map<TopicPartition, List<String>> partitions) {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      List<String> topics = partitions.keySet().stream().map(TopicPartition::topic).toList();
      Patience.awaitAsserted(() ->
          assertThat(admin.describeTopics(topics).allTopicNames().get().values())
              .flatMap(topic -> topic.partitions())
              .allSatisfy(partition -> assertThat(partition.isr()).hasSize(NODES)));
    }
  }

  /** All values of the partitions, up to the ends that the leaders tell. */
  private static Map<TopicPartition, List<String>> read(
      String bootstrap, Map<TopicPartition, List<String>> partitions) {
    Map<TopicPartition, List<String>> values =
        new TreeMap<>(Comparator.comparing(TopicPartition::toString));
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions.keySet());
      partitions.keySet().forEach(partition -> values.put(partition, new ArrayList<>()));
      Map<TopicPartition, Long> ends =
          consumer.endOffsets(partitions.keySet(), Duration.ofSeconds(LIMIT_S));
      Deadline.in(Duration.ofSeconds(LIMIT_S))
          .await(
              "everything is read",
              () -> {
                consumer
                    .poll(Duration.ofMillis(100))
                    .forEach(record ->
                        values
                            .computeIfAbsent(
                                new TopicPartition(record.topic(), record.partition()),
                                first -> new ArrayList<>())
                            .add(record.value()));
                return ends.entrySet().stream()
                    .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
              },
              () -> values.toString());
    }
    return values;
  }

  private static Path settings(Path data, int id, Map<String, String> own) throws IOException {
    Map<String, String> all = new TreeMap<>(own);
    all.put("node.id", Integer.toString(id));
    all.put("log.retention.hours", "-1");
    return Files.write(
        data.resolve("node-" + id + ".properties"),
        all.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
  }

  /** As an operator does it: a takeover that was not approved is approved. */
  private static CompletableFuture<RitsemNode> start(Path file) throws IOException {
    Settings settings = new SettingsLoader(NodeSettings.catalogue()).file(file).load().settings();
    KafkaTakeover takeover = new KafkaTakeover(NioDisk.INSTANCE, settings);
    if (takeover.isKafkas()) {
      takeover.approve();
    }
    return RunningNode.start(settings).toCompletableFuture();
  }
}
