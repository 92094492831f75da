package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.replication.hosting.FaultyDisk;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with two log directories, whose threads get stuck in one of them. */
@Tag("pre-merge")
class HungLogDirectoryTest {
  /** The setting {@code background.threads}. */
  private static final int THREADS = 2;

  /** More than any pool has threads. */
  private static final int FLOOD = 10;

  private static final String HUNG = "disk-1";
  private static final String HEALTHY = "disk-2";
  private static final int FETCH_VERSION = 12;

  @TempDir Path home;

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final FaultyDisk disk = new FaultyDisk(NioDisk.INSTANCE);
  private final CompletableFuture<Void> recovered = new CompletableFuture<>();
  private final AtomicInteger stuck = new AtomicInteger();
  private final List<RawClient> clients = new ArrayList<>();

  /** By the name of the directory. */
  private final Map<String, String> topics = new HashMap<>();

  private StartedNode node;

  @BeforeEach
  void startWithATopicInEachDirectory() throws IOException {
    node =
        StartedNode.with(
            Map.of(
                "log.dirs", home.resolve(HUNG) + "," + home.resolve(HEALTHY),
                "background.threads", String.valueOf(THREADS),
                "log.cleanup.policy", "compact",
                "log.roll.ms", "1000",
                "log.cleaner.backoff.ms", "20",
                "replica.high.watermark.checkpoint.interval.ms", "20"),
            clock,
            disk.disk());
    RawClient client = connect();
    for (String topic : List.of("first", "second")) {
      Patience.await(() -> WireNode.describe(client, topic).errorCode() == 0);
      Patience.await(() -> produce(client, topic) == 0);
      topics.put(Files.exists(home.resolve(HUNG).resolve(topic + "-0")) ? HUNG : HEALTHY, topic);
    }
    assertThat(topics).hasSize(2);
  }

  @AfterEach
  void stop() throws IOException {
    recovered.complete(null);
    for (RawClient client : clients) {
      client.close();
    }
    node.close();
  }

  @Test
  void theOtherDirectoryWritesItsCheckpoints() throws IOException {
    hang(path -> path.contains("replication-offset-checkpoint"));
    assertThat(produce(connect(), topicIn(HUNG))).isZero();
    Patience.await("a checkpoint hangs", () -> stuck.get() > 0);

    mustCheckpoint();
  }

  @Test
  void theOtherDirectoryIsCompacted() throws IOException {
    hang(path -> path.contains(LogFileNames.CLEANED));
    rollTwice(topicIn(HUNG));
    Patience.await("a compaction hangs", () -> stuck.get() > 0);

    rollTwice(topicIn(HEALTHY));

    awaitLine("cleaner-offset-checkpoint", topicIn(HEALTHY) + " 0 ");
  }

  @Test
  void theOtherDirectoryServesOldRecords() throws IOException {
    clock.advanceMs(60_000);
    hang(path -> path.endsWith(LogFileNames.LOG) && isThreadOf("blocking-reads"));
    flood(ApiKeys.FETCH, FETCH_VERSION, fetch(topicIn(HUNG)));
    Patience.await("the reads hang", () -> stuck.get() >= THREADS);
    flood(ApiKeys.LIST_OFFSETS, 7, search(topicIn(HUNG)));

    FetchResponseData response =
        (FetchResponseData) connect().ask(ApiKeys.FETCH, FETCH_VERSION, fetch(topicIn(HEALTHY)));

    assertThat(response.responses().get(0).partitions().get(0).records().sizeInBytes())
        .isPositive();
  }

  /** As a dashboard does that asks again and again. */
  @Test
  void descriptionsOfTheDirectoriesLeaveThreadsToTheLogs() throws IOException {
    hang(path -> StackWalker.getInstance().walk(all -> all.anyMatch(this::isDescription)));
    flood(ApiKeys.DESCRIBE_LOG_DIRS, 4, new DescribeLogDirsRequestData().setTopics(null));
    Patience.await("a description hangs", () -> stuck.get() > 0);

    mustCheckpoint();
  }

  private boolean isDescription(StackWalker.StackFrame frame) {
    return frame.getClassName().endsWith("DescribeLogDirsHandler");
  }

  private static boolean isThreadOf(String pool) {
    return Thread.currentThread().getName().contains(pool);
  }

  private void mustCheckpoint() throws IOException {
    assertThat(produce(connect(), topicIn(HEALTHY))).isZero();
    awaitLine("replication-offset-checkpoint", topicIn(HEALTHY) + " 0 2");
  }

  private void awaitLine(String checkpoint, String start) {
    Path file = home.resolve(HEALTHY).resolve(checkpoint);
    Patience.await(
        checkpoint + " has " + start,
        () -> Files.exists(file) && Files.readString(file).contains(start));
  }

  private void hang(Predicate<String> atPath) {
    disk.beforeEach(path -> {
      if (path.contains(HUNG) && atPath.test(path)) {
        stuck.incrementAndGet();
        recovered.join();
      }
    });
  }

  private void flood(ApiKeys api, int version, ApiMessage request) throws IOException {
    for (int i = 0; i < FLOOD; i++) {
      connect().send(api, version, request);
    }
  }

  private void rollTwice(String topic) throws IOException {
    RawClient client = connect();
    for (int i = 0; i < 2; i++) {
      clock.advanceMs(2_000);
      assertThat(produce(client, topic)).isZero();
    }
  }

  private short produce(RawClient client, String topic) throws IOException {
    SimpleRecord record = new SimpleRecord(clock.nowMs(), new byte[1], new byte[1]);
    return WireNode.produce(
            client, topic, MemoryRecords.withRecords(Compression.NONE, record).buffer())
        .errorCode();
  }

  private String topicIn(String directory) {
    return topics.getOrDefault(directory, "");
  }

  private RawClient connect() throws IOException {
    RawClient client = new RawClient(node.port("PLAINTEXT"));
    clients.add(client);
    return client;
  }

  private static FetchRequestData fetch(String topic) {
    FetchPartition first = new FetchPartition().setPartitionMaxBytes(1_000);
    return new FetchRequestData()
        .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(first))));
  }

  private static ListOffsetsRequestData search(String topic) {
    ListOffsetsPartition first = new ListOffsetsPartition().setTimestamp(1);
    return new ListOffsetsRequestData()
        .setReplicaId(-1)
        .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(first))));
  }
}
