package dev.ritsem.client.internal.browse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.browse.RecordPage.PageRow;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testing.SteppingClock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Paging against a fake broker. {@code ConsoleActionsTest} covers transactions on a real node. */
class RecordPagerTest {
  private static final String TOPIC = "orders";
  private static final int STEPS_MAX = 5_000;

  private final List<TreeMap<Long, SimpleRecord>> logs =
      List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  private final ClusterReader reader =
      new ClusterReader(this::respond, new BrokerId(1), Runnable::run);
  private final SharedBudget<String> budget = new SharedBudget<>(1_000);
  private final PeakMemory memory = new PeakMemory(budget, "ada");
  private Clock clock = new ManualClock(0);
  private int recordsPerFetch = 100;
  private int size = 10;
  private int unavailable = -1;
  private int fetches;
  private long logStart;
  private String filter = "";

  @Test
  void pagesHaveNoGapsOrRepeatsDespiteCompactionShortFetchesAndUnorderedTimestamps() {
    for (int seed = 0; seed < 40; seed++) {
      RandomGenerator random = Seeds.random(seed);
      size = 1 + random.nextInt(12);
      recordsPerFetch = 1 + random.nextInt(30);
      filter = random.nextBoolean() ? "" : "hit";
      List<String> expected = new ArrayList<>();
      logs.forEach(Map::clear);
      for (int i = 0; i < 80; i++) {
        int partition = random.nextInt(logs.size());
        long offset = end(partition) + (random.nextInt(8) == 0 ? random.nextInt(100_000) : 0);
        String value = (random.nextInt(3) == 0 ? "hit " : "miss ") + i;
        append(partition, offset, i / 4 + random.nextInt(1 + seed), value);
        if (value.contains(filter)) {
          expected.add(value);
        }
      }
      for (boolean backward : List.of(true, false)) {
        RecordPage first = read(backward, List.of());
        RecordPage second = read(backward, backward ? first.older() : first.newer());
        List<String> all = new ArrayList<>(values(second));
        all.addAll(readAll(true, second.older()));
        all.addAll(readAll(false, second.newer()));
        assertThat(all).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  @Test
  void aSearchKeepsNoOtherTopics() {
    ClusterState few = reader.state().toCompletableFuture().join();
    TreeMap<String, ClusterState.Topic> topics = new TreeMap<>(few.topics());
    topics.put("other", new ClusterState.Topic("other", Uuid.ONE_UUID, false, 1, List.of()));
    ClusterState many =
        new ClusterState(
            few.clusterId(), few.controller(), few.brokers(), topics, few.voters(), few.unknown());

    assertThat(RetainedHeap.of(pager(false, List.of(), many)))
        .isEqualTo(RetainedHeap.of(pager(false, List.of(), few)));
  }

  @Test
  void onlyLargeRecordsNeedMemory() {
    append(0, 0, 0, "x".repeat(1_000_000));
    append(1, 0, 1, "x".repeat(1_500_000));
    SharedBudget<String>.Claim others = budget.pin("mallory", 1_000);

    RecordPage page = read(false, List.of());
    assertThat(page.rows()).hasSize(1);
    assertThat(page.missing()).singleElement().asString().contains("orders-1", "no memory");

    others.release();
    assertThat(read(false, page.newer()).rows()).hasSize(1);
  }

  @Test
  void partitionsAreMergedByTimestampWithoutReadingTheWholeTopic() {
    fill(3_000);
    size = 4;

    RecordPage newest = read(true, List.of());
    assertThat(values(newest)).containsExactly("2999", "2998", "2997", "2996");
    assertThat(fetches).isEqualTo(logs.size());
    assertThat(newest.hasNewer()).isFalse();
    RecordPage back = read(false, read(true, newest.older()).newer());
    assertThat(values(back)).containsExactly("2996", "2997", "2998", "2999");
  }

  /** A fetch of compressed records can hold a gigabyte. */
  @Test
  @Tag("pre-merge")
  void aStepSearchesOnlySomeMegabytes() {
    for (int i = 0; i < 20; i++) {
      append(0, i, i, (i % 9 == 0 ? "hit" : "miss") + "x".repeat(1_000_000));
    }
    filter = "hit";
    size = 100;
    for (boolean backward : List.of(true, false)) {
      RecordPager pager = pager(backward, List.of());
      RecordPage page = pager.next(memory).toCompletableFuture().join();
      while (!page.done()) {
        long before = page.searched();
        page = pager.next(memory).toCompletableFuture().join();
        assertThat(page.searched() - before).isLessThan(10);
      }
      assertThat(page.rows())
          .extracting(row -> row.record().offset())
          .containsExactlyInAnyOrder(0L, 9L, 18L);
    }
  }

  @Test
  void largeRecordsAreTruncatedAndShortenThePage() {
    for (int i = 0; i < 150; i++) {
      append(0, i, i, i + "x".repeat(21_000));
    }
    size = 1_000;
    recordsPerFetch = 1_000;
    for (boolean backward : List.of(true, false)) {
      assertThat(read(backward, List.of()).rows()).hasSize(100).allMatch(PageRow::truncated);
      assertThat(readAll(backward, List.of())).hasSize(150).doesNotHaveDuplicates();
    }
    size = 1;
    assertThat(read(true, List.of()).rows()).hasSize(1).noneMatch(PageRow::truncated);
  }

  @Test
  @Tag("pre-merge")
  void aRecordThatIsTooLargeToFilterIsNamed() {
    append(0, 0, 0, "x".repeat(5_000_000) + "needle");
    assertThat(read(false, List.of()).toString()).doesNotContain("too large");
    filter = "needle";
    assertThat(read(false, List.of()).toString()).contains("offset 0 of orders-0", "too large");
  }

  @Test
  void anUnavailablePartitionIsReportedAndKeepsItsPlaceInTheCursor() {
    fill(6);
    unavailable = 1;
    RecordPage page = read(false, List.of());
    assertThat(values(page)).containsExactly("0", "2", "3", "5");
    assertThat(page.missing()).singleElement().asString().startsWith("orders-1");
    assertThat(fetches).isEqualTo(logs.size() + RecordPager.RETRIES_MAX);

    unavailable = -1;
    assertThat(readAll(false, page.newer())).containsExactly("1", "4");
  }

  @Test
  void recordsDeletedDuringTheSearchAreSkipped() {
    fill(6);
    for (boolean backward : List.of(true, false)) {
      logStart = 0;
      RecordPager pager = pager(backward, List.of());
      assertThat(pager.next(memory).toCompletableFuture().join().total()).isEqualTo(6);
      logStart = 1;
      assertThat(values(finish(pager))).containsExactlyInAnyOrder("3", "4", "5");
    }
  }

  @Test
  void aPartitionAddedAfterTheCursorIsNewer() {
    fill(6);
    assertThat(readAll(false, List.of(2L, 2L))).containsExactly("2", "5");
    assertThat(readAll(true, List.of(2L, 2L))).containsExactly("4", "3", "1", "0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowRecordsTakeAStepEachAndAreAllFound(boolean backward) {
    fill(30);
    size = 50;
    List<String> all = readAll(backward, List.of());
    fetches = 0;

    clock = new SteppingClock(1_000);

    assertThat(readAll(backward, List.of())).hasSize(30).isEqualTo(all);
    assertThat(fetches).isBetween(30, 45);
  }

  private void fill(int count) {
    for (int i = 0; i < count; i++) {
      append(i % logs.size(), i / logs.size(), i, Integer.toString(i));
    }
  }

  private void append(int partition, long offset, long timestamp, String value) {
    logs.get(partition).put(offset, new SimpleRecord(timestamp, value.getBytes(UTF_8)));
  }

  private long end(int partition) {
    return logs.get(partition).isEmpty() ? 0 : logs.get(partition).lastKey() + 1;
  }

  private List<String> readAll(boolean backward, List<Long> cursor) {
    RecordPage page = read(backward, cursor);
    List<String> all = new ArrayList<>(values(page));
    assertThat(all).hasSizeLessThanOrEqualTo(size);
    if (backward ? page.hasOlder() : page.hasNewer()) {
      assertThat(all).isNotEmpty();
      all.addAll(readAll(backward, backward ? page.older() : page.newer()));
    }
    return all;
  }

  private RecordPage read(boolean backward, List<Long> cursor) {
    return finish(pager(backward, cursor));
  }

  private RecordPager pager(boolean backward, List<Long> cursor) {
    return pager(backward, cursor, reader.state().toCompletableFuture().join());
  }

  private RecordPager pager(boolean backward, List<Long> cursor, ClusterState state) {
    PageQuery query =
        new PageQuery(
            TOPIC,
            null,
            backward,
            cursor,
            null,
            List.of(),
            size,
            RecordFilter.parse(filter),
            RecordDecoder.AUTO,
            RecordDecoder.AUTO);
    return new RecordPager(
        reader, state, query, null, clock, (delayMs, task) -> task.run(), Runnable::run);
  }

  private RecordPage finish(RecordPager pager) {
    return Stream.generate(() -> pager.next(memory).toCompletableFuture().join())
        .limit(STEPS_MAX)
        .filter(RecordPage::done)
        .findFirst()
        .orElseThrow();
  }

  private static List<String> values(RecordPage page) {
    return page.rows().stream().map(row -> row.record().value().text()).toList();
  }

  private CompletionStage<ApiMessage> respond(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    return CompletableFuture.completedFuture(
        switch (api) {
          case METADATA -> metadata();
          case DESCRIBE_CLUSTER -> new DescribeClusterResponseData().setClusterId("c");
          case DESCRIBE_QUORUM -> new DescribeQuorumResponseData();
          case LIST_OFFSETS -> offsets((ListOffsetsRequestData) request);
          case FETCH ->
              new FetchResponseData()
                  .setResponses(
                      List.of(
                          new FetchableTopicResponse()
                              .setPartitions(List.of(fetch((FetchRequestData) request)))));
          default -> throw new IllegalArgumentException("not expected: " + api);
        });
  }

  private MetadataResponseData metadata() {
    MetadataResponseTopic topic =
        new MetadataResponseTopic().setName(TOPIC).setTopicId(new Uuid(1, 1));
    for (int i = 0; i < logs.size(); i++) {
      topic.partitions().add(new MetadataResponsePartition().setPartitionIndex(i).setLeaderId(1));
    }
    MetadataResponseData metadata = new MetadataResponseData();
    metadata.topics().add(topic);
    return metadata;
  }

  private ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
    ListOffsetsTopicResponse topic = new ListOffsetsTopicResponse().setName(TOPIC);
    for (var one : request.topics().get(0).partitions()) {
      topic
          .partitions()
          .add(
              new ListOffsetsPartitionResponse()
                  .setPartitionIndex(one.partitionIndex())
                  .setOffset(
                      one.timestamp() == ClusterReader.START
                          ? logStart
                          : end(one.partitionIndex())));
    }
    return new ListOffsetsResponseData().setTopics(List.of(topic));
  }

  private PartitionData fetch(FetchRequestData request) {
    fetches++;
    var wanted = request.topics().get(0).partitions().get(0);
    if (wanted.partition() == unavailable) {
      return new PartitionData().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }
    if (wanted.fetchOffset() < logStart) {
      return new PartitionData().setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
    }
    var batch =
        MemoryRecords.builder(
            ByteBuffer.allocate(1_024),
            Compression.NONE,
            TimestampType.CREATE_TIME,
            wanted.fetchOffset());
    logs.get(wanted.partition()).tailMap(wanted.fetchOffset()).entrySet().stream()
        .limit(recordsPerFetch)
        .forEach(record -> batch.appendWithOffset(record.getKey(), record.getValue()));
    return new PartitionData().setRecords(batch.build());
  }
}
