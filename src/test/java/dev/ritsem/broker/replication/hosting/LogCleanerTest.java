package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.CleanerSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compaction in a running node. */
@Tag("pre-merge")
class LogCleanerTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final int KEYS = 10;
  private static final int RECORDS = 400;

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();
  private final ManualClock clock = new ManualClock(NOW_MS);

  @Test
  void aCompactedTopicShrinksToItsNewestRecordsAndStaysSoAfterARestart() {
    ClusterImage image = cluster().apply(created("compact"));
    long compacted;
    try (ReplicationTestNode node = start(image, Map.of())) {
      Partition partition = node.leader("topic", 0);
      long written = fill(partition);
      Patience.await("it is compacted", () -> size(partition) < written / 4);
      Patience.await("this is written down", () -> checkpoint().contains("topic 0 "));
      assertNewestOfEachKey(partition);
      compacted = size(partition);
    }
    try (ReplicationTestNode node = start(image, Map.of("log.cleaner.enable", "false"))) {
      Partition partition = node.leader("topic", 0);
      assertThat(size(partition)).isLessThanOrEqualTo(compacted);
      assertNewestOfEachKey(partition);
      assertThat(view(partition).logEndOffset()).isEqualTo(RECORDS);
    }
  }

  /** The writers of such a log would be slowed down until the backoff ends. */
  @Test
  void anInternalLogThatGrowsQuicklyDoesNotWaitForTheBackoff() {
    String name = SystemTopics.CONSUMER_OFFSETS;
    TopicImage topic =
        new TopicImage(
            name,
            TOPIC,
            topic(TOPIC, name, "compact").partitions(),
            Map.of("cleanup.policy", "compact", "segment.bytes", "1048576"));
    try (ReplicationTestNode node =
        ReplicationTestNode.withSettings(
            settings(Map.of("log.cleaner.backoff.ms", "3600000")),
            cluster().apply(new TopicCreated(topic)),
            NioDisk.INSTANCE,
            home,
            List.of(home.resolve("data")),
            clock)) {
      Partition partition = node.leader(name, 0);
      String value = "v".repeat(600_000);
      append(partition, "key", bytes(value));
      append(partition, "key", bytes(value));
      Log log = Objects.requireNonNull(((ReplicaHandle) partition).status().log());
      Patience.await("a segment is flushed", () -> log.cleaning().candidate(0).isWorthCleaning());
      append(partition, "key", bytes(value));

      Patience.await("it is compacted", () -> checkpoint().contains(name + " 0 "));
    }
  }

  @Test
  void aTopicWithoutCompactionKeepsEveryRecord() {
    try (ReplicationTestNode node = start(cluster().apply(created("delete")), Map.of())) {
      Partition partition = node.leader("topic", 0);
      node.publish(new TopicCreated(topic(new TopicId(2, 2), "other", "compact")));
      Partition other = node.leader("other", 0);
      long written = fill(partition);
      fill(other);
      Patience.await("the other one is compacted", () -> size(other) < written / 4);
      assertThat(size(partition)).isEqualTo(written);
    }
  }

  /** It is served as before, but grows; only the metric tells. */
  @Test
  void aDamagedLogIsShownAsUncleanable() throws IOException {
    ClusterImage image = cluster().apply(created("compact"));
    try (ReplicationTestNode node = start(image, Map.of("log.cleaner.enable", "false"))) {
      fill(node.leader("topic", 0));
    }
    Path segment = home.resolve("data").resolve("topic-0").resolve("00000000000000000000.log");
    byte[] batches = Files.readAllBytes(segment);
    batches[RecordBatch.HEADER_BYTES + 1] ^= 1;
    Files.write(segment, batches);

    try (ReplicationTestNode node = start(image, Map.of())) {
      Partition partition = node.leader("topic", 0);
      Patience.await("the damage is found", partition::isUncleanable);
      assertThat(view(partition).logEndOffset()).isEqualTo(RECORDS);
    }
  }

  @Test
  void aLogWithALastingFaultDoesNotKeepOthersFromBeingCompacted() {
    ClusterImage image =
        cluster()
            .apply(created("compact"))
            .apply(new TopicCreated(topic(new TopicId(2, 2), "other", "compact")));
    FaultyDisk faulty = new FaultyDisk(NioDisk.INSTANCE);
    faulty.refuseBelow("topic-0/00000000000000000000.log.cleaned", "open");
    try (ReplicationTestNode node =
        ReplicationTestNode.withSettings(
            settings(Map.of("log.cleaner.backoff.ms", "20")),
            image,
            faulty.disk(),
            home,
            List.of(home.resolve("data")),
            clock)) {
      // Never compacted, so it stays the more urgent one.
      fill(node.leader("topic", 0));
      Partition other = node.leader("other", 0);
      for (int round = 0; round < 2; round++) {
        long written = fill(other);
        Patience.await("the other one is compacted", () -> size(other) < written / 4);
      }
    }
  }

  @Test
  void afterALongRunAnotherPrefixGoesBeforeOverdueLogs() {
    ClusterImage image =
        cluster()
            .apply(overdue(new TopicId(2, 2), "user-a"))
            .apply(overdue(new TopicId(3, 3), "user-b"))
            .apply(created("compact"));

    assertThat(orderAfterALongRun(image, "user-a", "user-b", "topic"))
        .containsExactly("user-a-0", "topic-0", "user-b-0");
  }

  @Test
  void afterALongRunOfAnotherLogAllOverdueOnesGoFirst() {
    ClusterImage image =
        cluster()
            .apply(overdue(new TopicId(2, 2), "user-a"))
            .apply(overdue(new TopicId(3, 3), "user-b"))
            .apply(new TopicCreated(topic(new TopicId(4, 4), "other", "compact")))
            .apply(created("compact"));

    assertThat(orderAfterALongRun(image, "topic", "other", "user-a", "user-b"))
        .startsWith("topic-0")
        .endsWith("other-0");
  }

  /** The logs in the order of their compactions. The others become dirty during the first's. */
  private List<String> orderAfterALongRun(ClusterImage image, String first, String... others) {
    // Now every record is older than the lag.
    clock.advanceMs(2);
    Set<String> begun = new CopyOnWriteArraySet<>();
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    FaultyDisk slow = new FaultyDisk(NioDisk.INSTANCE);
    slow.beforeEach(path -> {
      if (path.endsWith(".log.cleaned")) {
        begun.add(home.resolve("data").relativize(Path.of(path)).getName(0).toString());
        mayEnd.join();
      }
    });
    try (ReplicationTestNode node =
        ReplicationTestNode.withSettings(
            settings(Map.of("log.cleaner.backoff.ms", "20")),
            image,
            slow.disk(),
            home,
            List.of(home.resolve("data")),
            clock)) {
      try {
        fill(node.leader(first, 0), RECORDS / 4);
        Patience.await("the long run has begun", () -> !begun.isEmpty());
        for (String other : others) {
          fillUntilDirty(node.leader(other, 0));
        }
        clock.advanceMs(2_000);
      } finally {
        mayEnd.complete(true);
      }
      Patience.await("all have had a turn", () -> begun.size() == 1 + others.length);
    }
    return List.copyOf(begun);
  }

  private static TopicCreated overdue(TopicId id, String name) {
    TopicImage plain = topic(id, name, "compact");
    Map<String, String> configs = new HashMap<>(plain.configs());
    configs.put("max.compaction.lag.ms", "1");
    return new TopicCreated(new TopicImage(name, id, plain.partitions(), configs));
  }

  private void fillUntilDirty(Partition partition) {
    fill(partition, RECORDS / 4);
    Log log = Objects.requireNonNull(((ReplicaHandle) partition).status().log());
    Patience.await("a segment is flushed", () -> log.cleaning().candidate(0).isWorthCleaning());
  }

  @Test
  void aStrictThrottleDelaysNeitherAStopNorADeletionNorTheNextCompaction() {
    Map<String, String> slow = Map.of("log.cleaner.io.max.bytes.per.second", "40000");
    try (ReplicationTestNode node = start(cluster().apply(created("compact")), slow)) {
      fillUntilCompactionBegins(node, "topic", RECORDS);
      node.publish(new TopicDeleted(TOPIC));
      Patience.await("the topic is gone", () -> files("topic-0").isEmpty());
      node.publish(new TopicCreated(topic(new TopicId(2, 2), "other", "compact")));
      fillUntilCompactionBegins(node, "other", RECORDS / 4);
    }
  }

  /**
   * A .cleaned file exists only for a moment. The clock stops afterwards, and the throttle with it.
   */
  private void fillUntilCompactionBegins(ReplicationTestNode node, String topic, int records) {
    Partition partition = node.leader(topic, 0);
    long written = fill(partition, records);
    Patience.await(
        "the compaction of " + topic + " has begun",
        () -> {
          clock.advanceMs(1_000);
          return files(topic + "-0").contains(".cleaned") || size(partition) < written;
        });
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void aTombstoneStaysWhileAReplicaIsNotInSync(int replicas, boolean stays) {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    List<BrokerId> all = List.of(ReplicationTestNode.SELF, new BrokerId(77)).subList(0, replicas);
    Map<String, String> configs = new HashMap<>(topic(TOPIC, "topic", "compact").configs());
    configs.put("delete.retention.ms", "0");
    TopicImage topic =
        new TopicImage("topic", TOPIC, List.of(PartitionRegistration.initial(all, self)), configs);
    try (ReplicationTestNode node = start(cluster().apply(new TopicCreated(topic)), Map.of())) {
      Partition partition = node.leader("topic", 0);
      append(partition, "deleted", null);

      // The first compaction sets the horizon.
      for (int round = 0; round < 2; round++) {
        long written = fill(partition);
        Patience.await("it is compacted", () -> size(partition) < written / 4);
      }

      assertThat(records(partition).stream().anyMatch(record -> record.value() == null))
          .isEqualTo(stays);
    }
  }

  private ReplicationTestNode start(ClusterImage image, Map<String, String> more) {
    Map<String, String> values = new HashMap<>(more);
    values.put("log.cleaner.backoff.ms", "20");
    return ReplicationTestNode.member(
        new ReplicationTestNode.Member(
            ReplicationTestNode.SELF,
            settings(values),
            PeerLinks.NONE,
            TestController.silent(),
            () -> Leaders.BROKER_EPOCH,
            LeadershipLease.ALWAYS,
            ReplicaHost.spawned(),
            ConfigFactory.empty()),
        image,
        home,
        clock);
  }

  private static Settings settings(Map<String, String> values) {
    List<Setting<?>> known = CleanerSettings.all();
    SettingsLoader loader =
        new SettingsLoader(
            new SettingsCatalogue(List.of(new SettingsCatalogue.Section("", "", known))));
    values.forEach((name, value) -> loader.value(name, value, "test"));
    return loader.load().settings();
  }

  private static ClusterImage cluster() {
    return Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF);
  }

  private static TopicCreated created(String cleanupPolicy) {
    return new TopicCreated(topic(TOPIC, "topic", cleanupPolicy));
  }

  private static TopicImage topic(TopicId id, String name, String cleanupPolicy) {
    List<BrokerId> self = List.of(ReplicationTestNode.SELF);
    return new TopicImage(
        name,
        id,
        List.of(PartitionRegistration.initial(self, self)),
        Map.of(
            "cleanup.policy", cleanupPolicy,
            "internal.segment.bytes", "2000",
            "file.delete.delay.ms", "0"));
  }

  private long fill(Partition partition) {
    return fill(partition, RECORDS);
  }

  /** Returns the number of bytes; the log may be smaller, if some of it is already compacted. */
  private long fill(Partition partition, int records) {
    long bytes = 0;
    for (int i = 0; i < records; i++) {
      bytes += append(partition, "key-" + i % KEYS, bytes("value-" + i));
    }
    return bytes;
  }

  private int append(Partition partition, String key, @Nullable ByteBuffer value) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(NOW_MS, bytes(key), value, List.of());
      ByteBuffer batch = builder.build();
      int bytes = batch.remaining();
      partition.append(
          new AppendRequest(
              BatchValidator.validate(batch, BatchRules.DEFAULTS, NOW_MS, Origin.CLIENT),
              AppendRequest.ACKS_ALL,
              30_000),
          answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      return bytes;
    }
  }

  private static List<LogRecord> records(Partition partition) {
    LogView view = view(partition);
    List<LogRecord> records = new ArrayList<>();
    long offset = 0;
    while (offset < view.logEndOffset()) {
      LogRead read = view.read(offset, 10_000, true, Long.MAX_VALUE);
      ByteBuffer batches = bytesOf(read);
      for (int at = 0; at < batches.limit(); ) {
        RecordBatch batch = RecordBatch.at(batches, at);
        records.addAll(RecordIterator.toList(batch));
        offset = batch.nextOffset();
        at += batch.sizeInBytes();
      }
    }
    return records;
  }

  private static void assertNewestOfEachKey(Partition partition) {
    Map<String, String> newest = new HashMap<>();
    records(partition).forEach(record -> note(record, newest));
    for (int key = 0; key < KEYS; key++) {
      assertThat(newest).containsEntry("key-" + key, "value-" + (RECORDS - KEYS + key));
    }
  }

  private static void note(LogRecord record, Map<String, String> newest) {
    newest.put(text(record.key()), text(record.value()));
  }

  private static ByteBuffer bytesOf(LogRead read) {
    try {
      return read.records().toByteBuffer();
    } catch (IOException e) {
      throw new AssertionError(e);
    } finally {
      read.records().release();
    }
  }

  private static LogView view(Partition partition) {
    return partition.view().leaderLog(-1);
  }

  private static long size(Partition partition) {
    return view(partition).sizeInBytes();
  }

  /** The names of the files in a partition's directory. */
  private String files(String partition) {
    Path directory = home.resolve("data").resolve(partition);
    if (!Files.exists(directory)) {
      return "";
    }
    try (var files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList().toString();
    } catch (IOException | java.io.UncheckedIOException e) {
      return "it is changing";
    }
  }

  private String checkpoint() {
    try {
      Path file = home.resolve("data").resolve("cleaner-offset-checkpoint");
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      return "";
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(@org.jspecify.annotations.Nullable ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(Objects.requireNonNull(bytes).duplicate()).toString();
  }
}
