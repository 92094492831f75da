package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.testing.ManualClock;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DescribeConsumerGroupsHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Readings of the lag while one user has many, wide or otherwise costly groups. */
class GroupReaderTest {
  private static final int WIDE_PARTITIONS = 10;
  private static final long END = 1_000;
  private static final ClusterState STATE =
      new ClusterState(
          "c",
          1,
          new TreeMap<>(Map.of(1, new Broker(1, "node", 1, null, true))),
          new TreeMap<>(
              Map.of("wide", topic("wide", WIDE_PARTITIONS), "narrow", topic("narrow", 1))),
          List.of(),
          List.of());

  /** By group: its offsets. */
  private final Map<String, OffsetFetchResponseTopics> groups = new LinkedHashMap<>();

  private final List<CompletableFuture<ApiMessage>> fetches = new ArrayList<>();
  private final List<Uuid> fetchedTopics = new ArrayList<>();
  private final ManualClock clock = new ManualClock(0);
  private final ClusterReader cluster =
      new ClusterReader(
          (broker, api, request, version) -> respond(api, request), new BrokerId(1), Runnable::run);
  private String metadata = "";

  @Test
  void theWidestGroupsAreLeftOutHoweverManyComeFirst() {
    IntStream.range(0, 1_000).forEach(i -> commit("wide-" + i, "wide", WIDE_PARTITIONS, END));
    IntStream.range(0, 50).forEach(i -> commit("narrow-" + i, "narrow", 1, END));

    List<GroupLag> lags = read(50 + 2 * WIDE_PARTITIONS).join().groups();

    assertThat(lags).hasSize(1_050);
    assertThat(lags.stream().filter(one -> one.lag() != null).map(GroupLag::group))
        .hasSize(52)
        .filteredOn(name -> name.startsWith("narrow"))
        .hasSize(50);
  }

  @Test
  void manyNarrowGroupsOfOnePrefixLeaveRoomForAWideGroupOfAnother() {
    IntStream.range(0, 1_000).forEach(i -> commit("greedy-" + i, "narrow", 1, END));
    commit("billing", "wide", WIDE_PARTITIONS, END);

    assertThat(read(100).join().groups().stream().filter(one -> one.lag() != null))
        .extracting(GroupLag::group)
        .hasSize(100 - WIDE_PARTITIONS + 1)
        .contains("billing");
  }

  @Test
  void theGroupsOfAllBrokersShareTheLimitByPrefix() {
    List<List<String>> byBroker =
        List.of(
            IntStream.range(0, 500).mapToObj(i -> "a " + i).toList(),
            IntStream.range(0, 10).mapToObj(i -> "billing-and-invoices-" + i).toList(),
            IntStream.range(500, 1_000).mapToObj(i -> "a " + i).toList());
    TreeMap<Integer, Broker> brokers = new TreeMap<>();
    IntStream.range(0, 3).forEach(id -> brokers.put(id, new Broker(id, "node", 1, null, true)));
    ClusterState state = new ClusterState("c", 1, brokers, STATE.topics(), List.of(), List.of());
    byBroker.forEach(ids -> ids.forEach(id -> commit(id, "wide", WIDE_PARTITIONS, END)));
    ClusterReader three =
        new ClusterReader(
            (broker, api, request, version) ->
                api == ApiKeys.LIST_GROUPS
                    ? CompletableFuture.completedFuture(listing(byBroker.get(broker.value())))
                    : respond(api, request),
            new BrokerId(1),
            Runnable::run);
    GroupReader reader = new GroupReader(three, clock, 200_000, Long.MAX_VALUE);
    Map<TopicPartition, Long> ends =
        state.allPartitions().stream().collect(Collectors.toMap(one -> one, one -> END));

    GroupLags all = reader.read(state, ends).toCompletableFuture().join();

    assertThat(all.groups()).hasSizeBetween(90, 100);
    assertThat(all.missing())
        .containsExactly(
            "all nodes: they are too many for this heap, so %s are left out"
                .formatted(1_010 - all.groups().size()));
    assertThat(all.groups().stream().filter(one -> one.lag() != null).map(GroupLag::group))
        .as("with the room that the groups leave for partitions")
        .hasSize(100_000 / 375 / WIDE_PARTITIONS)
        .containsAnyElementsOf(byBroker.get(1));
    assertThat(all.groups()).extracting(GroupLag::group).containsAll(byBroker.get(1));
    GroupLags single = reader.read(state, "a 999").toCompletableFuture().join();
    assertThat(single.groups()).hasSize(1);
    assertThat(single.missing()).isEmpty();
  }

  @Test
  void shortIdsDoNotTakeTheShareOfAnotherPrefix() {
    IntStream.range(0, 40).forEach(i -> commit("billing-service-" + i, "narrow", 1, END));
    IntStream.range(0, 1_000).forEach(i -> commit("m." + i, "narrow", 1, END));

    GroupLags all =
        new GroupReader(cluster, clock, 200_000, Long.MAX_VALUE)
            .read(STATE)
            .toCompletableFuture()
            .join();

    assertThat(all.groups()).hasSizeBetween(90, 100);
    assertThat(all.groups()).filteredOn(one -> one.group().startsWith("billing")).hasSize(40);
  }

  @Test
  void healthSaysHowToRaiseTheHeapIfGroupsOrPartitionsDoNotFit() {
    List.of("a", "b").forEach(group -> commit(group, "narrow", 1, END));
    GroupLags fewGroups =
        new GroupReader(cluster, clock, 3_000, Long.MAX_VALUE)
            .read(STATE, Map.of(new TopicPartition("narrow", 0), END))
            .toCompletableFuture()
            .join();
    var disks = new LogDirectoryReader.LogDirectories(List.of(), new TreeMap<>());

    for (GroupLags lags : List.of(fewGroups, read(1).join())) {
      assertThat(HealthRules.of(STATE, disks, lags).problems())
          .filteredOn(problem -> problem.kind().equals("unknown"))
          .singleElement()
          .asString()
          .contains("RITSEM_OPTS", "RITSEM_HEAP_OPTS")
          .doesNotContain("unreachable");
    }
  }

  @Test
  void readingOneGroupKeepsTheTrendsOfTheOthers() {
    commit("billing", "narrow", 1, 0);
    commit("other", "narrow", 1, END);
    GroupReader reader = new GroupReader(cluster, clock);
    Map<TopicPartition, Long> ends = Map.of(new TopicPartition("narrow", 0), END);
    var first = reader.read(STATE, ends);
    fetches.get(0).complete(new FetchResponseData());
    assertThat(first).isCompleted();

    assertThat(reader.read(STATE, "other")).isCompleted();
    clock.advanceMs(10_000);
    commit("billing", "narrow", 1, END / 2);
    var second = reader.read(STATE, ends).toCompletableFuture();
    fetches.get(1).complete(new FetchResponseData());

    assertThat(second.join().groups().get(0).catchUpSeconds()).isEqualTo(10);
  }

  @Test
  void idsMayBePrefixesOfEachOther() {
    IntStream.range(0, 700).forEach(i -> commit("a".repeat(i), "narrow", 1, END));

    assertThat(read(600).join().groups()).filteredOn(one -> one.lag() != null).hasSize(600);
  }

  private static ApiMessage listing(Collection<String> ids) {
    return new ListGroupsResponseData()
        .setGroups(
            ids.stream()
                .map(id -> new ListedGroup().setGroupId(id).setGroupType("consumer"))
                .toList());
  }

  @Test
  void concurrentReadingsOfAllGroupsAreOne() {
    commit("billing", "narrow", 1, 0);
    Map<TopicPartition, Long> ends = Map.of(new TopicPartition("narrow", 0), END);
    GroupReader reader = new GroupReader(cluster, clock);

    var first = reader.read(STATE, ends).toCompletableFuture();
    var second = reader.read(STATE, ends).toCompletableFuture();

    assertThat(fetches).hasSize(1);
    fetches.get(0).complete(new FetchResponseData());
    assertThat(second.join()).isSameAs(first.join());
  }

  @Test
  void aSingleGroupIsReadHoweverWideItIs() {
    commit("wide", "wide", WIDE_PARTITIONS, END);

    assertThat(read(1).join().groups()).extracting(GroupLag::lag).containsExactly(0L);
  }

  @Test
  void groupsThatDidNotFitIntoAResponseAreAskedForAgain() {
    List.of("a", "b", "c").forEach(group -> commit(group, "narrow", 1, END));
    ClusterReader full =
        new ClusterReader(
            (broker, api, request, version) ->
                request instanceof ConsumerGroupDescribeRequestData describe
                    ? CompletableFuture.completedFuture(onlyTheFirst(describe))
                    : respond(api, request).thenApply(GroupReaderTest::onlyTheFirstOffsets),
            new BrokerId(1),
            Runnable::run);
    Map<TopicPartition, Long> ends = Map.of(new TopicPartition("narrow", 0), END);

    List<GroupLag> lags =
        new GroupReader(full, clock).read(STATE, ends).toCompletableFuture().join().groups();

    assertThat(new MemberCounts(full).count(lags))
        .isCompletedWithValue(Map.of("a", 0, "b", 0, "c", 0));
    assertThat(lags).extracting(GroupLag::lag).containsExactly(0L, 0L, 0L);
  }

  @Test
  void aDeletedGroupIsNotAskedForAgain() {
    ClusterReader full =
        new ClusterReader(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(
                    onlyTheLast((ConsumerGroupDescribeRequestData) request)),
            new BrokerId(1),
            Runnable::run);
    List<GroupLag> lags =
        List.of("a", "b", "deleted").stream()
            .map(id ->
                new GroupLag(id, "Stable", "consumer", 1, 0L, null, null, List.of(), null, null))
            .toList();

    assertThat(new MemberCounts(full).count(lags)).isCompletedWithValue(Map.of("a", 0, "b", 0));
  }

  private static ApiMessage onlyTheLast(ConsumerGroupDescribeRequestData request) {
    List<DescribedGroup> all =
        request.groupIds().stream().map(id -> new DescribedGroup().setGroupId(id)).toList();
    all.forEach(one -> one.setErrorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code()));
    DescribedGroup last = all.getLast();
    last.setErrorCode(
        (last.groupId().equals("deleted") ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE).code());
    return new ConsumerGroupDescribeResponseData().setGroups(all);
  }

  private static ApiMessage onlyTheFirst(ConsumerGroupDescribeRequestData request) {
    List<DescribedGroup> all =
        request.groupIds().stream().map(id -> new DescribedGroup().setGroupId(id)).toList();
    all.stream()
        .skip(1)
        .forEach(one -> one.setErrorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code()));
    return new ConsumerGroupDescribeResponseData().setGroups(all);
  }

  private static ApiMessage onlyTheFirstOffsets(ApiMessage response) {
    if (response instanceof OffsetFetchResponseData offsets) {
      offsets.groups().stream()
          .skip(1)
          .forEach(one -> one.setErrorCode(ErrorCode.COORDINATOR_NOT_AVAILABLE.code()));
    }
    return response;
  }

  @Test
  void theMetadataOfOffsetsIsNotCopied() {
    metadata = "x".repeat(30_000);
    IntStream.range(0, 100).forEach(i -> commit("wide-" + i, "wide", WIDE_PARTITIONS, END));

    assertThat(allocatedBy(() -> read(1_000).join())).isLessThan(10_000_000);
  }

  @Test
  void theDescriptionsOfMembersAreNotCopied() {
    metadata = "x".repeat(30_000);
    List<GroupLag> one =
        List.of(new GroupLag("g", "Stable", "consumer", 1, 0L, null, null, List.of(), null, null));
    MemberCounts counts = new MemberCounts(cluster);

    assertThat(
            allocatedBy(
                () -> assertThat(counts.count(one)).isCompletedWithValue(Map.of("g", 1_000))))
        .isLessThan(10_000_000);
  }

  @Test
  void fewGroupsWithVeryLongIdsAreKept() {
    String stem = "x".repeat(30_000);
    IntStream.range(0, 100).forEach(i -> commit(stem + i, "narrow", 1, END));
    commit("billing", "narrow", 1, END);
    commit("y".repeat(300), "narrow", 1, END);

    GroupLags all = read(1_000).join();

    assertThat(all.groups().stream().mapToInt(one -> one.group().length()).sum())
        .isLessThan(1_000_000);
    assertThat(all.groups()).extracting(GroupLag::group).contains("billing", "y".repeat(300));
    assertThat(all.missing()).singleElement().asString().contains("very long IDs");
    assertThat(
            new GroupReader(cluster, clock)
                .read(STATE, stem + 99)
                .toCompletableFuture()
                .join()
                .groups())
        .hasSize(1);
  }

  @Test
  void aLeaderIsAskedForOneBatchAtATime() {
    IntStream.range(0, 20).forEach(i -> commit("group-" + i, "narrow", 1, i));

    CompletableFuture<GroupLags> reading = read(1_000);
    for (int i = 0; i < 20; i++) {
      assertThat(fetches.size()).isEqualTo(i + 1);
      fetches.get(i).complete(new FetchResponseData());
    }

    assertThat(reading).isCompleted();
  }

  @Test
  void manyPositionsInOneTopicDoNotKeepThoseInOthersFromBeingSearched() {
    IntStream.range(0, 300).forEach(i -> commit("greedy-" + i, "wide", 1, i));
    commit("billing", "narrow", 1, END - 1);

    CompletableFuture<GroupLags> reading = read(10_000);
    for (int i = 0; !reading.isDone(); i++) {
      fetches.get(i).complete(new FetchResponseData());
    }

    assertThat(fetchedTopics.subList(0, 4)).contains(topic("narrow", 1).id());
  }

  @Test
  void theProducersOfOnePartitionAreReadAtATime() {
    List<Integer> asked = new ArrayList<>();
    ClusterReader silent =
        new ClusterReader(
            (broker, api, request, version) -> {
              ((DescribeProducersRequestData) request)
                  .topics()
                  .forEach(topic -> asked.addAll(topic.partitionIndexes()));
              return new CompletableFuture<>();
            },
            new BrokerId(1),
            Runnable::run);

    assertThat(new HoldingTransactions(silent, clock).read(STATE, STATE.allPartitions()))
        .isNotDone();

    assertThat(asked).hasSize(1);
  }

  @Test
  void aLargeResponseIsNotCopiedForAnOperationOfTheAdminClient() {
    metadata = "x".repeat(30_000);
    Runnable describe =
        () ->
            assertThat(
                    cluster
                        .askOne(
                            1,
                            List.of(CoordinatorKey.byGroupId("g")),
                            new DescribeConsumerGroupsHandler(false, ClusterReader.LOG))
                        .toCompletableFuture()
                        .join())
                .hasSize(1);
    describe.run();

    assertThat(allocatedBy(describe)).isLessThan(10_000_000);
  }

  @Test
  void aReadingEndsSoonIfBatchesAreSlowToSearch() {
    IntStream.range(0, 20).forEach(i -> commit("group-" + i, "narrow", 1, i));

    CompletableFuture<GroupLags> reading = read(1_000);
    clock.advanceMs(10_000);
    fetches.get(0).complete(new FetchResponseData());

    assertThat(reading).isCompleted();
  }

  /** The first run loads classes. */
  private static long allocatedBy(Runnable work) {
    work.run();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    work.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private CompletableFuture<GroupLags> read(long partitionsMax) {
    Map<TopicPartition, Long> ends =
        STATE.allPartitions().stream().collect(Collectors.toMap(one -> one, one -> END));
    return new GroupReader(cluster, clock, Long.MAX_VALUE, partitionsMax)
        .read(STATE, ends)
        .toCompletableFuture();
  }

  static Topic topic(String name, int partitions) {
    return new Topic(
        name,
        new Uuid(1, partitions),
        false,
        1,
        IntStream.range(0, partitions)
            .mapToObj(i -> new Partition(i, 1, List.of(1), List.of(1)))
            .toList());
  }

  private void commit(String group, String topic, int partitions, long offset) {
    groups.put(
        group,
        new OffsetFetchResponseTopics()
            .setName(topic)
            .setPartitions(
                IntStream.range(0, partitions)
                    .mapToObj(i ->
                        new OffsetFetchResponsePartitions()
                            .setPartitionIndex(i)
                            .setCommittedOffset(offset)
                            .setMetadata(metadata))
                    .toList()));
  }

  private CompletableFuture<ApiMessage> respond(ApiKeys api, ApiMessage request) {
    if (api == ApiKeys.FETCH) {
      CompletableFuture<ApiMessage> fetched = new CompletableFuture<>();
      fetches.add(fetched);
      fetchedTopics.add(((FetchRequestData) request).topics().get(0).topicId());
      return fetched;
    }
    return CompletableFuture.completedFuture(
        switch (api) {
          case LIST_GROUPS -> listing(groups.keySet());
          case OFFSET_FETCH ->
              new OffsetFetchResponseData()
                  .setGroups(
                      ((OffsetFetchRequestData) request)
                          .groups().stream()
                              .map(one ->
                                  new OffsetFetchResponseGroup()
                                      .setGroupId(one.groupId())
                                      .setTopics(List.of(groups.get(one.groupId()))))
                              .toList());
          case CONSUMER_GROUP_DESCRIBE ->
              new ConsumerGroupDescribeResponseData()
                  .setGroups(
                      List.of(
                          new DescribedGroup()
                              .setGroupId("g")
                              .setMembers(
                                  Collections.nCopies(1_000, new Member().setClientId(metadata)))));
          case LIST_OFFSETS -> new ListOffsetsResponseData();
          default -> throw new IllegalArgumentException("not expected: " + api);
        });
  }
}
