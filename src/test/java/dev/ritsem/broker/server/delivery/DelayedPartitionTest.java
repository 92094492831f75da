package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.routing.WithExpiredTag;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Delivers into a real log, from a delay partition of which each fetch returns one record. */
class DelayedPartitionTest {
  private static final int RECORDS = 200;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final MemoryBudget budget = MemoryBudget.unlimited();
  private TopicImage delayed = created("t.delayed");
  private final LedPartition target =
      new LedPartition(new TopicIdPartition(created("t").id(), "t", 0));

  /** Only the first state is kept, as if all later ones had failed to be saved. */
  private String saved = "";

  /** The offset after the furthest one that was fetched. */
  private long fetchedTo;

  /** Requests are answered when it is complete. */
  private CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);

  private List<RecordHeader> firstHeaders = List.of();
  private long fetchMs = 30;
  private boolean areExpiredWanted;
  private String payerOfState = "";
  private final List<String> allSaved = new ArrayList<>();

  @Test
  void recordsThatTakeManyStepsToFindAreDeliveredOnceAndInOrder() {
    // So that all are known before the first is due.
    long dueInMs = 100_000;
    DelayedPartition partition = leading(dueInMs);
    while (fetchedTo < RECORDS) {
      step(partition);
    }
    clock.advanceMs(2 * dueInMs);

    step(partition);
    assertThat(delivered()).as("the first search is given up").isEmpty();
    while (delivered().size() < RECORDS / 2) {
      step(partition);
    }
    DelayedPartition nextLeader = leading(dueInMs);
    for (int i = 0; i < 10 * RECORDS; i++) {
      step(nextLeader);
    }

    assertThat(delivered())
        .isEqualTo(
            IntStream.range(0, RECORDS)
                .boxed()
                .sorted(Comparator.comparingLong(offset -> rankOf(offset)))
                .toList());
  }

  /** Each byte of a name that is not UTF-8 is read as this character, which takes three. */
  @Test
  void aRecordWhoseHeaderNameGrowsBeyondASegmentIsDelivered() {
    firstHeaders = List.of(new RecordHeader("\ufffd".repeat(400_000), null));
    DelayedPartition partition = leading(0);
    target.configure(
        LogConfig.of(
            Map.of("ritsem.delayed.delivery.enable", "true", "segment.bytes", "1048576"),
            Settings.defaults()));

    for (int i = 0; i < 10 * RECORDS; i++) {
      step(partition);
    }

    assertThat(delivered()).contains(0).hasSize(RECORDS);
  }

  @Test
  void recordsThatGiveWayBetweenStepsAreDeliveredOnce() {
    long dueInMs = 100_000;
    DelayedPartition partition = leading(dueInMs);
    while (fetchedTo < RECORDS) {
      step(partition);
    }
    long limit = budget.transients().limit();
    long half = budget.transients().used() / 2;

    budget.transients().limitTo(half);

    assertThat(budget.transients().used()).as("what is kept is charged").isBetween(1L, half);
    budget.transients().limitTo(limit);
    for (int i = 0; i < 10 * RECORDS; i++) {
      step(partition);
      clock.advanceMs(dueInMs / RECORDS);
    }
    assertThat(delivered()).hasSize(RECORDS).doesNotHaveDuplicates();
  }

  @Test
  void aSearchThatIsGivenUpIsNotFollowedByMoreReading() {
    DelayedPartition partition = leading(-RECORDS);

    while (delivered().isEmpty()) {
      step(partition);
    }

    assertThat(fetchedTo).isEqualTo(20);
  }

  @Test
  void slowReadsDoNotHoldBackWhatIsDue() {
    fetchMs = 600;
    DelayedPartition partition = leading(-RECORDS);

    while (delivered().isEmpty()) {
      step(partition);
    }

    assertThat(fetchedTo).isEqualTo(2);
  }

  @Test
  void timeoutsInARowAreRetriedLessAndLessOften() {
    DelayedPartition partition = leading(0);

    assertThat(IntStream.range(0, 7).mapToObj(i -> partition.failed(new TimeoutException())))
        .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 16_000L, 16_000L);
    assertThat(partition.failed(new IllegalStateException())).isEqualTo(1_000);
    step(partition);
    assertThat(partition.failed(new TimeoutException())).isEqualTo(1_000);
  }

  @Test
  void deliveriesHaveAccountsOfTheirOwn() {
    DelayedPartition partition = leading(-RECORDS);

    while (delivered().isEmpty()) {
      step(partition);
    }

    assertThat(target.lastPayer()).isEqualTo("(deliveries)");
    assertThat(payerOfState).isEqualTo("(positions of delay topics)");
  }

  /** All delay topics share the account, and a commit that adds nothing is never refused. */
  @Test
  void theSavedStateNeverNeedsMoreMemory() {
    DelayedPartition partition = leading(-RECORDS);

    while (delivered().size() < RECORDS) {
      step(partition);
    }

    assertThat(allSaved).hasSizeGreaterThan(1).allMatch(text -> text.length() == saved.length());
  }

  @Test
  void recordsThatHaveOutlivedTheDelayTopicsTtlAreNotScheduled() {
    delayed = created("brief.delayed", Map.of("ritsem.record.ttl.ms", "50"));
    fetchMs = 0;
    DelayedPartition partition = leading(-RECORDS);

    for (int i = 0; i < 2 * RECORDS; i++) {
      step(partition);
    }

    assertThat(delivered()).hasSize(49).allMatch(offset -> rankOf(offset) > RECORDS - 50);
    assertThat(areExpiredWanted).as("the leader's event loop does not filter").isTrue();
  }

  @Test
  void recordsThatExpireWhileTheyWaitAreNotDelivered() {
    delayed = created("brief.delayed", Map.of("ritsem.record.ttl.ms", "50"));
    fetchMs = 0;
    DelayedPartition partition = leading(1);
    while (fetchedTo < RECORDS) {
      step(partition);
    }
    clock.advanceMs(RECORDS);

    for (int i = 0; i < 2 * RECORDS; i++) {
      step(partition);
    }

    assertThat(delivered()).hasSize(50).allMatch(offset -> rankOf(offset) >= RECORDS - 50);
  }

  @Test
  void aCheckRemovesStepsThatWaitInVain() {
    turnDelivery(true);
    CompletableFuture<Void> busy = occupyTheLane();
    Queue<Runnable> timers = new ArrayDeque<>();
    List<Runnable> begun = new ArrayList<>();
    new DelayedDelivery(
            Replaced.methods(Replicas.class, new LedPartitions(), Map.of("find", all -> target)),
            controller.publisher(),
            (broker, api, request, version) -> new CompletableFuture<>(),
            groups(),
            budget,
            clock,
            (delayMs, task) -> timers.add(task),
            new FairExecutor(begun::add, 2))
        .start();
    timers.remove().run();

    turnDelivery(false);
    timers.remove().run();
    busy.complete(null);

    assertThat(begun).isEmpty();
    turnDelivery(true);
    timers.remove().run();
    assertThat(begun).as("delivery begins anew").hasSize(1);
  }

  @Test
  void aStepThatWaitsInVainEndsAndGivesItsRecordsUp() {
    DelayedPartition partition = leading(100_000);
    while (fetchedTo < RECORDS) {
      step(partition);
    }
    CompletableFuture<Void> busy = occupyTheLane();
    CompletionStage<Long> waiting = partition.step();
    partition.endIfWaitingInVain();
    assertThat(waiting).isNotDone();

    target.follow();
    partition.endIfWaitingInVain();

    assertThat(waiting).isCompletedWithValue(DelayedPartition.ENDED);
    busy.complete(null);
    assertThat(budget.transients().used()).isZero();
  }

  /** Its successor must not begin before it has ended. */
  @Test
  void aStepThatHasBegunIsNotEndedEarly() {
    DelayedPartition partition = leading(0);
    answers = new CompletableFuture<>();
    CompletionStage<Long> begun = partition.step();

    turnDelivery(false);
    partition.endIfWaitingInVain();

    assertThat(begun).isNotDone();
    answers.complete(null);
    assertThat(begun).isCompletedWithValue(0L);
    assertThat(partition.step()).isCompletedWithValue(DelayedPartition.ENDED);
  }

  private static long rankOf(long offset) {
    return offset * 77 % RECORDS;
  }

  private static void step(DelayedPartition partition) {
    assertThat(partition.step()).isCompletedWithValueMatching(nextMs -> nextMs >= 0);
  }

  private TopicImage created(String name) {
    return created(name, Map.of());
  }

  private TopicImage created(String name, Map<String, String> configs) {
    controller.create(new NewTopic(name, 1, 1, List.of(), configs));
    return Objects.requireNonNull(TopicsImage.of(controller.image()).find(name));
  }

  private DelayedPartition leading(long dueInMs) {
    turnDelivery(true);
    long firstDueMs = 1_700_000_000_000L + dueInMs;
    DelayTopic source =
        new DelayTopic(
            delayed,
            0,
            controller.publisher(),
            (broker, api, request, version) ->
                answers.thenApply(now -> answer(request, firstDueMs)),
            groups(),
            Runnable::run);
    return new DelayedPartition(
        source, target, target.view().leaderEpoch(), budget, clock, Runnable::run);
  }

  private void turnDelivery(boolean on) {
    target.configure(
        LogConfig.of(Map.of("ritsem.delayed.delivery.enable", "" + on), Settings.defaults()));
  }

  private CoordinatorLocator groups() {
    CoordinatorTopic groups = new CoordinatorTopic(SystemTopics.CONSUMER_OFFSETS, 1, 1, Map.of());
    return new CoordinatorLocator(groups, controller.publisher(), controller, clock);
  }

  /** Lets no step of the target's topic begin until the result is completed. */
  private CompletableFuture<Void> occupyTheLane() {
    budget.transients().limitTo(8 << 20);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    assertThat(
            budget
                .transients()
                .background()
                .run("(delayed records of t)", 3 << 20, Runnable::run, turn -> busy))
        .isNotDone();
    return busy;
  }

  private ApiMessage answer(ApiMessage request, long firstDueMs) {
    if (request instanceof FetchRequestData fetch) {
      areExpiredWanted = WithExpiredTag.isIn(fetch);
      return fetched(fetch.topics().get(0).partitions().get(0).fetchOffset(), firstDueMs);
    } else if (request instanceof ListOffsetsRequestData) {
      var first = List.of(new ListOffsetsPartitionResponse().setOffset(0));
      return new ListOffsetsResponseData()
          .setTopics(List.of(new ListOffsetsTopicResponse().setPartitions(first)));
    } else if (request instanceof OffsetCommitRequestData commit) {
      payerOfState = PayerTag.in(commit).orElse("");
      allSaved.add(commit.topics().get(0).partitions().get(0).committedMetadata());
      if (saved.isEmpty()) {
        saved = commit.topics().get(0).partitions().get(0).committedMetadata();
      }
      var stored = List.of(new OffsetCommitResponsePartition());
      return new OffsetCommitResponseData()
          .setTopics(List.of(new OffsetCommitResponseTopic().setPartitions(stored)));
    }
    var state = List.of(new OffsetFetchResponsePartitions().setMetadata(saved));
    var topics = List.of(new OffsetFetchResponseTopics().setPartitions(state));
    return new OffsetFetchResponseData()
        .setGroups(List.of(new OffsetFetchResponseGroup().setTopics(topics)));
  }

  private FetchResponseData fetched(long offset, long firstDueMs) {
    clock.advanceMs(fetchMs);
    ByteBuffer bytes = ByteBuffer.allocate(0);
    if (offset < RECORDS) {
      fetchedTo = Math.max(fetchedTo, offset + 1);
      BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(offset);
      ByteBuffer value = ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) offset);
      batch.append(
          firstDueMs + rankOf(offset), null, value, offset == 0 ? firstHeaders : List.of());
      bytes = batch.build();
    }
    var records = new PartitionData().setRecords(new WireRecords(new MemoryRecordsSlice(bytes)));
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(records))));
  }

  /** The offsets in the delay partition, in the order of delivery. */
  private List<Integer> delivered() {
    List<Integer> offsets = new ArrayList<>();
    LogView log = target.log().view();
    if (log.highWatermark() > 0) {
      log.read(0, 1 << 20, true, log.highWatermark())
          .replay(batch -> {
            try (RecordIterator records = RecordIterator.over(batch)) {
              while (records.hasNext()) {
                offsets.add(Objects.requireNonNull(records.next().value()).getInt());
              }
            }
          });
    }
    return offsets;
  }
}
