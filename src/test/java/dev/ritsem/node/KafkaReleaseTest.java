package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.takeover.KafkaRelease;
import dev.ritsem.node.internal.takeover.KafkaRelease.Released;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that were given to Apache Kafka keep what Kafka needs, whatever is called then. */
@Tag("pre-merge")
@Timeout(120)
class KafkaReleaseTest {
  private static final String KAFKA_METADATA = "__cluster_metadata-0";
  private static final TopicIdPartition PRICES =
      new TopicIdPartition(new TopicId(1, 2), "prices", 0);

  @TempDir Path data;

  @Test
  void aRepeatedReleaseAndAStartChangeNothing() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    release();
    Path metadata = onlyFileIn(data.resolve("a").resolve(KAFKA_METADATA));
    byte[] released = Files.readAllBytes(metadata);

    release();
    assertThat(metadata).hasBinaryContent(released);
    assertThatThrownBy(this::start).hasMessageContaining("released to Apache Kafka");
    assertThat(metadata).hasBinaryContent(released);
    // Kafka does not start beside directories that are no partitions.
    assertThat(data.resolve("a")).isDirectoryNotContaining("glob:**/{ritsem,kafka}-*/");

    // As if Kafka had run: only a takeover brings the directories back.
    KafkaData.STOPPED.unpackTo(data.resolve("again"));
    Files.delete(metadata);
    Files.delete(metadata.getParent());
    Files.move(data.resolve("again/a/" + KAFKA_METADATA), data.resolve("a/" + KAFKA_METADATA));
    assertThatThrownBy(this::start).hasMessageContaining("ritsem takeover");
    Files.delete(data.resolve("a/ritsem-released"));
    assertThatThrownBy(this::start)
        .hasMessageContaining("partitions written by an Apache Kafka node");
    approve();
    try (StartedNode node = start()) {
      assertThat(ClusterContents.of(node.bootstrapServers()))
          .anyMatch(line -> line.contains("orders"));
    }
  }

  @Test
  void aNodeThatKafkaHasNotStartedComesBack() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    List<String> contents;
    try (StartedNode node = start()) {
      contents = ClusterContents.of(node.bootstrapServers());
    }

    release();
    approve();

    try (StartedNode node = start()) {
      assertThat(ClusterContents.of(node.bootstrapServers())).containsExactlyElementsOf(contents);
    }
  }

  /** Kafka may compact a log that has no mark yet, or one whose topic gets another policy later. */
  @ParameterizedTest
  @CsvSource({"compact,compact", "delete,compact", "compact,delete"})
  void aSecondTakeoverKeepsTheRecordsBehindNewGaps(String before, String after) throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path partition = Files.createDirectory(data.resolve("a/prices-0"));
    Path topicId = partition.resolve(LogFileNames.PARTITION_METADATA);
    String ofKafka = "version: 0\ntopic_id: " + PRICES.topicId();
    Files.writeString(topicId, ofKafka);
    writeSegments(partition, 0, 1);
    assertThat(endWithoutCheckpoints(partition, before)).isEqualTo(2);

    release();
    release();
    String released = Files.readString(topicId);
    writeSegments(partition, 10, 20);

    assertThat(endWithoutCheckpoints(partition, after)).isEqualTo(21);
    assertThat(released).isEqualTo(ofKafka);
    // The mark does not cover the segments that Ritsem begins from now on.
    assertThat(partition)
        .isDirectoryContaining("glob:**/00000000000000000020.takeover")
        .isDirectoryNotContaining("regex:.*(?<!00020)[.]takeover");
    assertThat(endWithoutCheckpoints(partition, after)).isEqualTo(21);
  }

  /** The release removes the only other file with the topic id. */
  @ParameterizedTest
  @ValueSource(strings = {"missing", "empty", "checksum", "id", "other topic"})
  void aReleaseRepairsADamagedTopicId(String damage) throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path partition = Files.createDirectory(data.resolve("a/prices-0"));
    writeSegments(partition, 0, 1);
    assertThat(endWithoutCheckpoints(partition, "compact")).isEqualTo(2);
    Files.createFile(partition.resolve("1-0-" + PRICES.topicId() + ManifestMark.SUFFIX));
    Path topicId = partition.resolve(LogFileNames.PARTITION_METADATA);
    String start = "version: 0\ntopic_id: ";
    switch (damage) {
      case "missing" -> Files.delete(topicId);
      case "empty" -> Files.writeString(topicId, "");
      case "checksum" -> Files.writeString(topicId, start + PRICES.topicId() + "\nchecksum: 1\n");
      case "id" -> Files.writeString(topicId, start + new TopicId(1, 3));
      default -> Files.writeString(topicId, start + new TopicId(-1, -1));
    }

    release();
    String released = Files.exists(topicId) ? Files.readString(topicId) : "";
    writeSegments(partition, 10, 20);

    assertThat(endWithoutCheckpoints(partition, "compact")).isEqualTo(21);
    assertThat(released).isEqualTo(start + PRICES.topicId());
  }

  private static void writeSegments(Path partition, long... baseOffsets) throws IOException {
    for (long baseOffset : baseOffsets) {
      AtomicFile.replace(
          NioDisk.INSTANCE,
          LogFileNames.file(partition, baseOffset, LogFileNames.LOG),
          TestBatches.placed(baseOffset, 0, 1, "a"));
    }
  }

  private static long endWithoutCheckpoints(Path partition, String policy) {
    LogConfig config = LogConfig.defaults().with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    Log log =
        Log.open(
            NioDisk.INSTANCE,
            partition,
            PRICES,
            config,
            SystemResources.REAL.clock(),
            OpenState.UNKNOWN);
    long end = log.view().logEndOffset();
    log.close();
    return end;
  }

  /** Two copies of a node stand for two nodes, of which one was stopped before the other. */
  @Test
  void severalNodesGetTheNewestMetadata() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path older = data.resolve("older");
    copy(data.resolve("a"), older.resolve("a"));
    copy(data.resolve("b"), older.resolve("b"));
    start().close();

    Path ofOlder = release(older, null).forOthers();
    assertThatThrownBy(() -> release(data, ofOlder))
        .hasMessageContaining("this node has newer metadata");
    Path ofNewer = release(data, null).forOthers();
    assertThat(release(older, ofNewer).forOthers()).isNull();

    Path released = onlyFileIn(data.resolve("a").resolve(KAFKA_METADATA));
    assertThat(onlyFileIn(older.resolve("a").resolve(KAFKA_METADATA)))
        .hasFileName(released.getFileName().toString())
        .hasSameBinaryContentAs(released);
  }

  @Test
  void damagedMetadataOfAnotherNodeChangeNothing() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path older = data.resolve("older");
    copy(data.resolve("a"), older.resolve("a"));
    copy(data.resolve("b"), older.resolve("b"));
    Path file = Objects.requireNonNull(release(older, null).forOthers());
    byte[] whole = Files.readAllBytes(file);

    Files.write(file, Arrays.copyOf(whole, whole.length - 1));
    assertThatThrownBy(() -> release(data, file)).hasMessageContaining("is corrupt");
    String text = new String(whole, StandardCharsets.ISO_8859_1);
    Files.writeString(file, text.replaceFirst(" 000", " 001"), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> release(data, file)).hasMessageContaining("is corrupt");
    Files.writeString(file, "something else");
    assertThatThrownBy(() -> release(data, file)).hasMessageContaining("file of a released node");

    // Only the test's own file says that this node has a second voter.
    Files.delete(data.resolve("a/quorum-voters"));
    start().close();
  }

  /** Kafka could elect such a replica, and truncate the others to it. */
  @Test
  void aReplicaThatMayHaveLostRecordsIsReleasedOnlyByForce() throws Exception {
    try (RitsemCluster cluster = RitsemCluster.start(ClusterPlan.of(3))) {
      cluster.createTopic("orders", 1, 3, Map.of());
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", cluster.bootstrapServers()),
              new StringSerializer(),
              new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", "on all replicas")).get();
      }
      List<RitsemNode> nodes = cluster.runningNodes();
      cluster.stopNode(3);
      cluster.killNode(1);

      assertThatThrownBy(() -> releaseOf(nodes.get(0)).run(null, false))
          .hasMessageContainingAll("may have lost records", "--force");
      Path partition = nodes.get(2).logDirectories().get(0).resolve("orders-0");
      assertThat(partition).isDirectoryContaining("glob:**.journaled");
      assertThat(releaseOf(nodes.get(2)).run(null, false).findings()).isEmpty();
      assertThat(partition).isDirectoryNotContaining("glob:**.journaled");
      assertThat(releaseOf(nodes.get(0)).run(null, true).findings()).isEmpty();
    }
  }

  private static KafkaRelease releaseOf(RitsemNode node) throws IOException {
    return new KafkaRelease(
        SystemResources.REAL,
        NodeSettings.of(
            Map.of(
                "node.id", Integer.toString(node.nodeId()),
                "log.dirs", node.logDirectories().get(0).toString(),
                "controller.quorum.voters", "1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3")));
  }

  @Test
  void filesInTheTrashAreNeverRemoved() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path trashed =
        Files.createDirectory(data.resolve("a/gone-0." + "1".repeat(32) + ".0.2.2.clean-trash"));
    Files.writeString(trashed.resolve("00000000000000000000.log"), "records");

    assertThatThrownBy(this::release)
        .hasMessageContainingAll("gone-0", "undelete or purge", "--force");
    new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings(data))).run(null, true);

    assertThat(data.resolve("a"))
        .isDirectoryContaining("glob:**/gone-0.*-stray")
        .isDirectoryNotContaining("glob:**-trash");
  }

  @Test
  void aKilledNodeWithoutOtherReplicasIsReleased() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    try (StartedNode node = start()) {
      node.node().kill().toCompletableFuture().get();
    }
    assertThat(data.resolve("a/.kafka_cleanshutdown")).doesNotExist();

    release();

    assertThat(data.resolve("a/ritsem-released")).exists();
  }

  @Test
  void aDirectoryWithoutANodeIsNotReleased() {
    assertThatThrownBy(this::release)
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("it contains no Ritsem data");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void anUnfinishedTakeoverIsNotReleased() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    byte[] before = Files.readAllBytes(data.resolve("a/bootstrap.checkpoint"));

    assertThatThrownBy(this::release)
        .hasMessageContaining("takeover from Apache Kafka is not finished");

    assertThat(data.resolve("a/bootstrap.checkpoint")).hasBinaryContent(before);
  }

  @Test
  void namesTheSettingsWithoutWhichKafkaDoesNotStart() throws IOException {
    assertThat(missing(Map.of("node.id", "1")))
        .containsExactly(
            "process.roles=broker,controller",
            "controller.listener.names=CONTROLLER",
            "in listeners: CONTROLLER://localhost:9093",
            "controller.quorum.voters=1@localhost:9093");
    assertThat(
            missing(
                Map.of(
                    "node.id",
                    "3",
                    "controller.quorum.voters",
                    "1@a.example:9093,2@b.example:9093",
                    "listeners",
                    "PLAINTEXT://c.example:9092")))
        .containsExactly("process.roles=broker", "controller.listener.names=CONTROLLER");
  }

  /** With this file Kafka 4 is installed. */
  @Test
  void kafkasOwnFileLacksNothing() throws IOException {
    assertThat(
            missing(
                Map.of(
                    "node.id", "1",
                    "process.roles", "broker,controller",
                    "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                    "controller.listener.names", "CONTROLLER",
                    "controller.quorum.bootstrap.servers", "localhost:9093")))
        .isEmpty();
  }

  @Test
  void kafkaFindsTheRemoteRecordsWithRitsemsStorage() throws IOException {
    assertThat(
            missing(
                Map.of(
                    "node.id", "3",
                    "controller.quorum.voters", "1@a.example:9093,2@b.example:9093",
                    "listeners", "PLAINTEXT://c.example:9092",
                    "ritsem.tier", "s3://bucket/a",
                    "ritsem.tier.s3.access.key.id", "me",
                    "ritsem.tier.s3.secret.access.key", "hidden")))
        .contains(
            "remote.log.storage.system.enable=true",
            "remote.log.storage.manager.class.name=dev.ritsem.broker.tier.storage.SegmentStorage",
            "rsm.config.ritsem.tier=s3://bucket/a",
            "rsm.config.ritsem.tier.s3.access.key.id=me",
            "remote.log.metadata.manager.listener.name=PLAINTEXT")
        .noneMatch(line -> line.contains("hidden"));
  }

  @Test
  void aTopicWhoseNameBeginsLikeRitsemsFilesStays() throws Exception {
    KafkaData.STOPPED.unpackTo(data);
    approve();
    start().close();
    Path records =
        Files.createDirectory(data.resolve("a/ritsem-test-0")).resolve("00000000000000000000.log");
    Files.writeString(records, "records");
    Path backup = Files.createDirectory(data.resolve("a/ritsem-backup"));

    release();

    assertThat(records).hasContent("records");
    assertThat(backup).exists();
    assertThat(data.resolve("a/ritsem-metadata")).doesNotExist();
  }

  @Test
  void aNodeThatHasJoinedAndIsNoVoterBecomesABroker() throws IOException {
    Files.writeString(
        data.resolve("quorum-voters"),
        "1@localhost:9093\ncontroller.quorum.bootstrap.servers=localhost:9093");

    assertThat(
            missing(
                Map.of(
                    "node.id",
                    "4",
                    "process.roles",
                    "broker,controller",
                    "log.dirs",
                    data.toString(),
                    "controller.quorum.bootstrap.servers",
                    "localhost:9093",
                    "controller.listener.names",
                    "CONTROLLER",
                    "listeners",
                    "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9094")))
        .containsExactly(
            "process.roles=broker", "not in listeners and advertised.listeners: CONTROLLER");
  }

  private static List<String> missing(Map<String, String> settings) throws IOException {
    return new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings)).missingSettings();
  }

  private void approve() throws Exception {
    new KafkaTakeover(NioDisk.INSTANCE, NodeSettings.of(settings(data))).approve();
  }

  private void release() throws Exception {
    new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings(data))).run(null, false);
  }

  /** Releases a node that keeps the metadata together with another one. */
  private static Released release(Path directory, @Nullable Path metadata) throws IOException {
    Map<String, String> settings = settings(directory);
    settings.put("process.roles", "controller");
    settings.put("listeners", "CONTROLLER://127.0.0.1:19093");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:19093,127.0.0.1:29093");
    Files.writeString(
        directory.resolve("a/quorum-voters"),
        "1@127.0.0.1:19093,2@127.0.0.1:29093\ncontroller.quorum.bootstrap.servers=127.0.0.1:19093,127.0.0.1:29093");
    return new KafkaRelease(SystemResources.REAL, NodeSettings.of(settings)).run(metadata, false);
  }

  private StartedNode start() {
    return StartedNode.with(settings(data));
  }

  private static Map<String, String> settings(Path directory) {
    return new HashMap<>(
        Map.of(
            "node.id", "1",
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", directory.resolve("a") + "," + directory.resolve("b"),
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "log.retention.hours", "-1"));
  }

  private static Path onlyFileIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path copied = to.resolve(from.relativize(file));
        Files.createDirectories(Objects.requireNonNull(copied.getParent()));
        Files.copy(file, copied);
      }
    }
  }
}
