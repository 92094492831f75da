package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigAlteration;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.feature.FeatureRequest.Direction;
import dev.ritsem.broker.metadata.feature.FeatureRequest.FeatureUpdate;
import dev.ritsem.broker.metadata.feature.FeatureRequest.UpdateFeatures;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.delivery.DeadLetterTopics;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.handler.SlowLog;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.broker.server.handler.share.ShareAcknowledgeHandler;
import dev.ritsem.broker.server.handler.share.ShareAcknowledgements;
import dev.ritsem.broker.server.handler.share.ShareFetchHandler;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one user's share groups can cost a node, in memory and in time. */
@Timeout(60)
class ShareCostsTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final String LONG_ID = "g".repeat(30_000);
  private static final int INFLATED_BYTES = 50 << 20;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final byte ACCEPT = 1;
  private static final byte REJECT = 3;
  private static final byte RENEW = 4;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final ManualClock clock = new ManualClock(0);
  private final MemoryBudget memory = new MemoryBudget(130 << 20);
  private final SteppedLoop loop = new SteppedLoop();
  private final Connection connection = loop.connection();
  private final Queue<Runnable> blocking = new ArrayDeque<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Runnable> unanswered = new ArrayList<>();
  private final List<ByteBuffer> letters = new ArrayList<>();
  private final List<String> payers = new ArrayList<>();
  private final SlowLog log = new SlowLog(this::onRead);
  private final ShareGroupValues values =
      new ShareGroupValues(GroupTypes.configs(NodeSettings.of(Map.of())), controller::image);
  private final SharePartitions shares = shares();
  private final ShareSessions sessions = new ShareSessions(shares, 10, memory, clock);
  private final ShareFetchHandler handler =
      handler(new PartitionLookup(log.replicas(), controller.publisher()));
  private final List<Long> delaysMs = new ArrayList<>();
  private boolean isCoordinatorDown;
  private int refusedCalls;

  /** The dead-letter topic rejects a batch with more records. With 0, it does not respond. */
  private int lettersPerBatchMax;

  /** The state that every share partition loads. */
  private List<StateBatch> stored = List.of();

  private long readMs;
  private int reads;

  private void onRead() {
    reads++;
    clock.advanceMs(readMs);
  }

  private SharePartitions shares() {
    controller.create(new NewTopic("state", 1, 1, Map.of()));
    controller.create(
        new NewTopic("dlq.t", 1, 1, Map.of(TopicSettings.DEAD_LETTERS.name(), "true")));
    controller
        .ask(
            new UpdateFeatures(
                List.of(new FeatureUpdate(ShareVersion.FEATURE, (short) 2, Direction.UPGRADE)),
                false))
        .toCompletableFuture()
        .join();
    BrokerClient brokers = (broker, api, request, version) -> answer(request);
    ShareMetrics metrics = new ShareMetrics(clock);
    return new SharePartitions(
        new SharePartitions.Parts(
            new SharePersister(
                new CoordinatorLocator(
                    new CoordinatorTopic("state", 1, 1, Map.of()),
                    controller.publisher(),
                    controller,
                    clock),
                brokers),
            new DeadLetterQueue(
                new DeadLetterTopics(
                    controller.publisher(), brokers, controller, () -> NodeSettings.of(Map.of())),
                metrics,
                clock),
            values,
            metrics,
            memory.transients(),
            (delayMs, task) -> {
              timers.add(task);
              delaysMs.add(delayMs);
              return () -> timers.remove(task);
            },
            clock,
            FairExecutor.inOrder(blocking::add, 1)));
  }

  private ShareFetchHandler handler(PartitionLookup partitions) {
    return new ShareFetchHandler(
        new ShareVersion(controller.publisher()),
        new ShareFetchHandler.Parts(
            partitions,
            shares,
            sessions,
            values,
            new ShareAcknowledgements(shares, partitions, values),
            RESPONSE_BYTES_MAX,
            partition -> FairExecutor.inOrder(Runnable::run),
            clock));
  }

  /** Every share partition starts at offset 0. By default, dead letters get no response. */
  private CompletionStage<ApiMessage> answer(ApiMessage request) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    if (isCoordinatorDown) {
      refusedCalls++;
      response.completeExceptionally(new IOException("down"));
    } else if (request instanceof ProduceRequestData produce) {
      PayerTag.in(produce).ifPresent(payers::add);
      letters.add(
          WireRecords.bytesOf(
              produce.topicData().iterator().next().partitionData().get(0).records()));
      if (lettersPerBatchMax > 0) {
        boolean fits = letterCounts().get(letters.size() - 1) <= lettersPerBatchMax;
        response.complete(produced(fits ? Errors.NONE : Errors.MESSAGE_TOO_LARGE));
      }
    } else if (request instanceof ReadShareGroupStateRequestData) {
      unanswered.add(() ->
          response.complete(
              ReadShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0, 0, 0, stored)));
    } else {
      response.complete(WriteShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0));
    }
    return response;
  }

  private static ProduceResponseData produced(Errors error) {
    var topic = new ProduceResponseData.TopicProduceResponse();
    topic
        .partitionResponses()
        .add(new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code()));
    ProduceResponseData response = new ProduceResponseData();
    response.responses().add(topic);
    return response;
  }

  private List<Integer> letterCounts() {
    return letters.stream().map(batch -> RecordBatch.at(batch, 0).recordsCount()).toList();
  }

  @Test
  void fewCopiesOfALongGroupIdAreSentAtATime() {
    List<SharePartition> all =
        IntStream.range(0, 200).mapToObj(i -> share(LONG_ID, i, "mallory")).toList();
    assertThat(unanswered.size()).isLessThan(100);
    int ofMallory = unanswered.size();
    share("g", 0, "alice");
    assertThat(unanswered).hasSize(ofMallory + 1);

    while (!unanswered.isEmpty()) {
      finishWork();
      runAll(timers);
    }

    assertThat(all).allMatch(share -> share.sample() != null);
  }

  /** An acknowledgement completes on the thread of its write. */
  @Test
  void theLastAcknowledgementEndsItsSessionOnTheEventLoop() {
    ShareSession session = sessions.open("g", "member", connection);

    var reply = acknowledge(ShareSessions.FINAL_EPOCH, connection);

    assertThat(session.hasEnded()).isFalse();
    loop.runTasks();
    assertThat(session.hasEnded()).isTrue();
    assertThat(reply).isCompleted();
  }

  @Test
  void aSessionIsFoundFromAnyConnection() {
    Connection other = loop.connection();
    fetch(request(0).setMaxRecords(0));

    var acknowledged = acknowledge(1, other);
    assertThat(((ShareAcknowledgeResponseData) acknowledged.join()).errorCode()).isZero();
    var fetched = HandlerCalls.start(handler, 2, request(2).setMaxRecords(0), other).sent();
    assertThat(((ShareFetchResponseData) fetched.join()).errorCode()).isZero();
    assertThat(fetch(request(3).setMaxRecords(0)).errorCode()).isZero();

    var last = acknowledge(ShareSessions.FINAL_EPOCH, other);
    loop.runTasks();
    assertThat(last).isCompleted();
    assertThat(sessions.count()).isZero();
  }

  /** The ids have one hash, and no single request names enough of them to be refused. */
  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aSessionOfCollidingTopicIdsIsAnsweredQuickly() {
    fetch(request(0).setMaxRecords(0));
    int epoch = 1;
    for (int first = 100; first < ShareSession.PARTITIONS_MAX; first += 100) {
      ShareFetchRequestData request = request(epoch++).setMaxRecords(0);
      request.topics().clear(101);
      for (int id = first; id < first + 100; id++) {
        FetchTopic topic = new FetchTopic().setTopicId(new Uuid(id, id));
        topic.partitions().add(new FetchPartition());
        request.topics().add(topic);
      }
      assertThat(fetch(request).errorMessage()).isNull();
    }

    ShareFetchHandler leadingNothing =
        handler(new PartitionLookup(new LedPartitions(), controller.publisher()));
    for (int i = 0; i < 10; i++) {
      var sent = HandlerCalls.start(leadingNothing, 2, request(epoch++), connection).sent();
      loop.runScheduled();
      assertThat(((ShareFetchResponseData) sent.join()).responses().size()).isEqualTo(9_900);
    }
  }

  /** A connection to a coordinator takes 1,000 calls. */
  @Test
  void oneUserLeavesCallsToACoordinatorForOthers() {
    List<SharePartition> all =
        IntStream.range(0, 1_200).mapToObj(i -> share("g", i, "mallory")).toList();
    IntStream.range(0, 30).forEach(i -> runAll(timers));
    int ofMallory = unanswered.size();
    assertThat(ofMallory).isBetween(500, 900);
    IntStream.range(0, 20).forEach(i -> share("h", i, "alice"));
    assertThat(unanswered.size()).isEqualTo(ofMallory + 20);

    while (!unanswered.isEmpty()) {
      finishWork();
      runAll(timers);
    }

    assertThat(all).allMatch(share -> share.sample() != null);
  }

  @Test
  void theLoadsOfAUserWaitForEachOtherWithoutPolling() {
    List<SharePartition> all =
        IntStream.range(0, 1_000).mapToObj(i -> share("g", i, "mallory")).toList();
    assertThat(unanswered.size()).isEqualTo(50);
    share("h", 0, "alice");
    assertThat(unanswered.size()).isEqualTo(51);

    while (!unanswered.isEmpty()) {
      finishWork();
    }

    assertThat(all).allMatch(share -> share.sample() != null);
    assertThat(timers).isEmpty();
  }

  @Test
  void loadsEndWithTheLastSessionOfTheirGroup() {
    isCoordinatorDown = true;
    ShareSession session = sessions.open("g", "member", connection);
    IntStream.range(0, 100).forEach(i -> share("g", i, "mallory"));
    var queued = new WeakReference<>(share("g", 100, "mallory"));
    var retrying = new WeakReference<>(share("g", 0, "mallory"));
    refusedCalls = 0;

    sessions.end(session);
    System.gc();

    assertThat(shares.all().size()).isZero();
    assertThat(queued.get()).isNull();
    assertThat(retrying.get()).isNull();
    runAll(timers);
    assertThat(refusedCalls).isZero();
    assertThat(timers).isEmpty();
    assertThat(memory.used()).isZero();
  }

  @Test
  void aLoadThatFailsBacksOff() {
    isCoordinatorDown = true;
    SharePartition share = share("g", 0, "alice");
    IntStream.range(0, 6).forEach(i -> runAll(timers));
    assertThat(delaysMs).containsSubsequence(50L, 200L, 400L, 800L, 1_000L, 1_000L);

    isCoordinatorDown = false;
    runAll(timers);
    finishWork();

    assertThat(share.sample()).isNotNull();
  }

  @Test
  void aRepeatedWriteDoesNotWaitBehindLoads() {
    log.append(Compression.NONE, 1);
    SharePartition share = share("g", 0, "alice");
    finishWork();
    share.acquire(new AcquireRequest("member", 1, 1, false), 1 << 20, 0).records().release();
    IntStream.range(0, 500).forEach(i -> share("h", i, "alice"));
    isCoordinatorDown = true;
    var accepted = List.of(new AcknowledgedRange(0, 0, List.of(AcknowledgeType.ACCEPT)));
    var result = share.acknowledge("member", accepted).toCompletableFuture();
    isCoordinatorDown = false;
    assertThat(result).isNotDone();

    runAll(timers);

    assertThat(result).isCompletedWithValue(ErrorCode.NONE);
  }

  @Test
  void failedWritesOfAUserAreRepeatedFewAtATimeUntilTheyAreStored() {
    log.append(Compression.NONE, 1);
    List<SharePartition> all =
        IntStream.range(0, 200).mapToObj(i -> share("g", i, "mallory")).toList();
    while (!unanswered.isEmpty()) {
      finishWork();
    }
    AcquireRequest request = new AcquireRequest("member", 1, 1, false);
    all.forEach(share -> share.acquire(request, 1 << 20, 0).records().release());
    isCoordinatorDown = true;
    var accepted = List.of(new AcknowledgedRange(0, 0, List.of(AcknowledgeType.ACCEPT)));
    var results =
        all.stream()
            .map(share -> share.acknowledge("member", accepted).toCompletableFuture())
            .toList();
    shares.unused("g");
    refusedCalls = 0;

    runAll(timers);
    assertThat(refusedCalls).isEqualTo(50);

    isCoordinatorDown = false;
    runAll(timers);
    results.forEach(result -> assertThat(result).isCompletedWithValue(ErrorCode.NONE));
    assertThat(shares.all()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFetchThatFoundNoMemoryIsWokenToTryAgain(boolean recordsExpire) {
    log.append(Compression.NONE, 3 << 20);
    if (recordsExpire) {
      log.configure(
          LogConfig.of(Map.of("ritsem.record.ttl.ms", "1000"), NodeSettings.of(Map.of())));
    }
    SharePartition share = share("g", 0, "alice");
    finishWork();
    AcquireRequest request = new AcquireRequest("member", 10, 10, false);
    memory.transients().limitTo(20 << 20);
    var pinned = memory.transients().pin("alice", 10 << 20);
    SharePartition.Acquired refused = share.acquire(request, 1 << 20, 0);
    assertThat(refused.ranges()).isEmpty();
    AtomicBoolean isWoken = new AtomicBoolean();
    share.await(refused, () -> isWoken.set(true));

    pinned.release();
    runAll(timers);

    assertThat(isWoken).isTrue();
    assertThat(reads).isOne();
    SharePartition.Acquired acquired = share.acquire(request, 1 << 20, 0);
    acquired.records().release();
    assertThat(acquired.ranges()).hasSize(1);
  }

  @Test
  void aSharePartitionIsChargedForItsGroupId() {
    share(LONG_ID, 0, "mallory");
    assertThat(memory.used()).isGreaterThan(LONG_ID.length());

    finishWork();
    assertThat(memory.used()).isGreaterThan(LONG_ID.length());
  }

  @Test
  void usersTakeTurnsInLoading() {
    IntStream.range(0, 10).forEach(i -> share("g", i, "mallory"));
    SharePartition ofAlice = share("h", 0, "alice");
    runAll(unanswered);

    IntStream.range(0, 3).forEach(i -> blocking.remove().run());

    assertThat(ofAlice.sample()).isNotNull();
  }

  @Test
  void aSlowReadingLeavesFurtherPartitionsForTheNextRequest() {
    log.append(Compression.NONE, 1);
    IntStream.range(0, 3).forEach(i -> share("g", i, "mallory"));
    finishWork();
    readMs = 1_000;

    for (int epoch = 0; epoch < 3; epoch++) {
      assertThat(fetch(request(epoch, 0, 1, 2)).responses().iterator().next().partitions())
          .filteredOn(part -> !part.acquiredRecords().isEmpty())
          .extracting(part -> part.partitionIndex())
          .containsExactly(epoch);
    }
  }

  @Test
  void aSlowSearchForRecordsLeavesTheEventLoopAfterOneRead() {
    appendExpired(10);
    readMs = 1_000;

    var waiting = HandlerCalls.start(handler, 2, waitingForOneBatch(), connection);
    loop.runTasks();

    assertThat(reads).isOne();
    assertThat(waiting.sent()).isNotDone();
  }

  /** Another member holds the first record, so no move of the start offset wakes the fetch. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1_000})
  void aWaitingFetchGoesOnBehindManyExpiredRecords(long msPerRead) {
    log.append(Compression.NONE, 1);
    appendExpired(150);
    log.append(Compression.NONE, 1);
    AcquireRequest other = new AcquireRequest("other", 1, 1, false);
    share("g", 0, "mallory").acquire(other, 1, 0).records().release();
    readMs = msPerRead;

    var waiting = HandlerCalls.start(handler, 2, waitingForOneBatch(), connection);
    loop.runScheduled();

    assertThat(waiting.sent()).isCompleted();
    var response = (ShareFetchResponseData) waiting.sent().join();
    assertThat(response.responses().iterator().next().partitions().get(0).acquiredRecords())
        .extracting(range -> range.firstOffset())
        .containsExactly(151L);
  }

  @Test
  void aFetchWaitsInFrontOfACorruptBatch() {
    log.append(Compression.NONE, 1).damage();
    SharePartition share = share("g", 0, "mallory");
    finishWork();
    AtomicBoolean isWoken = new AtomicBoolean();

    var nothing = share.acquire(new AcquireRequest("member", 10, 10, false), 1 << 20, 0);
    share.await(nothing, () -> isWoken.set(true));

    assertThat(nothing.ranges()).isEmpty();
    assertThat(isWoken).isFalse();
  }

  /** A response is charged for the size of its records. */
  @Test
  void acquiredRecordsKeepNothingOfThoseThatWereReadWithThem() throws IOException {
    appendExpired(1);
    log.append(Compression.NONE, 1).append(Compression.NONE, 500_000);

    var acquired =
        share("g", 0, "mallory").acquire(new AcquireRequest("member", 1, 1, true), 1 << 20, 0);

    assertThat(acquired.records().sizeInBytes()).isBetween(1, 1_000);
    assertThat(acquired.records().toByteBuffer().array().length)
        .isEqualTo(acquired.records().sizeInBytes());
  }

  @Test
  void recordsInMemoryAreChargedWhileTheyWaitForAcknowledgements() {
    int bytes = 500_000;
    log.append(Compression.NONE, 1);
    share("g", 0, "mallory");
    finishWork();
    fetch(request(0, 0));
    appendExpired(1);
    log.append(Compression.NONE, bytes);
    var request = acknowledging(request(1, 0), 0, ACCEPT).setMaxBytes(1 << 20).setMaxRecords(10);

    var waiting = HandlerCalls.start(handler, 2, request, connection);

    assertThat(waiting.sent()).isNotDone();
    assertThat(waiting.held()).hasValueGreaterThan(bytes);
    loop.runScheduled();
    assertThat(waiting.sent()).isCompleted();
    assertThat(waiting.held()).as("the response is charged instead").hasValueBetween(0, 1_000);
  }

  @Test
  void acquiredRangesAreChargedWhileTheyWaitForAcknowledgements() {
    log.append(Compression.NONE, 1);
    share("g", 0, "mallory");
    finishWork();
    fetch(request(0, 0));
    log.append(Compression.NONE, 1);
    var request = acknowledging(request(1, 0), 0, ACCEPT).setMaxBytes(1 << 20).setMaxRecords(10);

    var waiting = HandlerCalls.start(handler, 2, request, connection);
    long whileWaiting = waiting.held().get();
    loop.runScheduled();

    var response = (ShareFetchResponseData) waiting.sent().join();
    var part = response.responses().iterator().next().partitions().get(0);
    RecordsSlice records = ((WireRecords) part.records()).slice();
    assertThat(part.acquiredRecords()).hasSize(1);
    assertThat(whileWaiting - waiting.held().get())
        .isGreaterThan(records.isInMemory() ? records.sizeInBytes() : 0);
  }

  private void appendExpired(int batches) {
    IntStream.range(0, batches).forEach(i -> log.append(Compression.NONE, 1, 0));
    log.configure(LogConfig.of(Map.of("ritsem.record.ttl.ms", "1000"), NodeSettings.of(Map.of())));
    clock.advanceMs(2_000);
    share("g", 0, "mallory");
    finishWork();
  }

  private static ShareFetchRequestData waitingForOneBatch() {
    return request(0, 0).setMaxBytes(1).setMaxWaitMs(60_000);
  }

  @Test
  void aResponseEndsAtTheBrokersLimit() {
    log.append(Compression.NONE, RESPONSE_BYTES_MAX);
    IntStream.range(0, 3).forEach(i -> share("g", i, "mallory"));
    finishWork();

    ShareFetchResponseData response = fetch(request(0, 0, 1, 2).setMaxBytes(Integer.MAX_VALUE));

    assertThat(response.responses().iterator().next().partitions())
        .filteredOn(part -> !part.acquiredRecords().isEmpty())
        .hasSize(1);
  }

  @Test
  void theKeysOfFewInflatingBatchesAreReadAtATime() {
    configure("ritsem.key.order.enable", "true");
    IntStream.range(0, 6).forEach(i -> log.append(Compression.ZSTD, INFLATED_BYTES));
    SharePartition share = share("g", 0, "mallory");
    finishWork();

    share.acquire(new AcquireRequest("member", 10, 10, false), 1 << 20, 0).records().release();

    assertThat(share.nextFetchOffset()).isEqualTo(3);
  }

  @Test
  void aPartitionIsAcknowledgedOncePerRequest() {
    log.append(Compression.NONE, 1);
    share("g", 0, "mallory");
    finishWork();
    fetch(request(0, 0));
    ShareFetchRequestData twice = acknowledging(request(1, 0, 0), 0, RENEW).setIsRenewAck(true);

    assertThat(
            fetch(twice).responses().iterator().next().partitions().get(0).acknowledgeErrorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  /** If the response grew with them, this would take minutes. */
  @Test
  void aSessionMayHaveManyTopicsWithEqualHashes() {
    ShareSession session = sessions.open("g", "member", connection);
    sessions.add(
        session,
        LongStream.rangeClosed(1, 8_000).mapToObj(i -> session.key(new TopicId(i, i), 0)).toList());
    PartitionLookup none = new PartitionLookup(new LedPartitions(), controller.publisher());
    ShareFetchHandler withoutTopics =
        new ShareFetchHandler(
            new ShareVersion(controller.publisher()),
            new ShareFetchHandler.Parts(
                none,
                shares,
                sessions,
                values,
                new ShareAcknowledgements(shares, none, values),
                RESPONSE_BYTES_MAX,
                partition -> FairExecutor.inOrder(Runnable::run),
                clock));

    ApiMessage response = HandlerCalls.respond(withoutTopics, 2, request(1), connection);

    assertThat(((ShareFetchResponseData) response).responses().size()).isEqualTo(8_000);
  }

  @Test
  void fewInflatingBatchesAreReadForOneBatchOfDeadLetters() {
    IntStream.range(0, 6).forEach(i -> log.append(Compression.ZSTD, INFLATED_BYTES));

    rejectUpTo(5);

    assertThat(reads).isEqualTo(3);
    assertThat(RecordBatch.at(letters.get(0), 0).recordsCount()).isEqualTo(3);
  }

  @Test
  void aBatchIsNotInflatedBehindItsLastDeadLetter() {
    IntStream.range(0, 4)
        .forEach(i -> log.append(Compression.ZSTD, List.of(1, INFLATED_BYTES), -1));
    configure("errors.deadletterqueue.copy.record.enable", "true");

    loadArchiving(LongStream.of(0, 2, 4, 6).mapToObj(at -> archiving(at, at)).toList());

    assertThat(letterCounts()).containsExactly(4);
  }

  @Test
  void aBatchOfDeadLettersEndsWhenItsReadingIsSlow() {
    IntStream.range(0, 6).forEach(i -> log.append(Compression.GZIP, 1));
    readMs = 60;

    rejectUpTo(5);

    assertThat(reads).isEqualTo(2);
    assertThat(RecordBatch.at(letters.get(0), 0).recordsCount()).isEqualTo(2);
  }

  @Test
  void aLargeDeadLetterTakesNoMoreThanIsCharged() {
    int bytes = 4 << 20;
    log.append(Compression.ZSTD, bytes);

    rejectUpTo(0);

    assertThat(letters.get(0).array().length).isBetween(bytes, bytes + 10_000);
  }

  @Test
  void aRecordThatIsTooLargeForTheBudgetIsNotCopied() {
    log.append(Compression.NONE, 20 << 20);

    rejectUpTo(0);

    assertThat(RecordIterator.toList(RecordBatch.at(letters.get(0), 0)).get(0).headers())
        .extracting(RecordHeader::key)
        .contains("ritsem.dead.letter.omitted");
  }

  @Test
  void batchesOfDeadLettersStayNearTheSizeThatFitsAndGrowAgain() {
    IntStream.range(0, 20).forEach(i -> log.append(Compression.NONE, 1));
    lettersPerBatchMax = 1;

    rejectUpTo(9);

    assertThat(letterCounts()).filteredOn(count -> count == 1).hasSize(10);
    assertThat(letterCounts()).filteredOn(count -> count > 2).containsExactly(10, 5);

    letters.clear();
    lettersPerBatchMax = 10;
    fetch(request(2, 0));
    var rejected = List.of(new AcknowledgedRange(10, 19, List.of(AcknowledgeType.REJECT)));
    var result = share("g", 0, "mallory").acknowledge("member", rejected).toCompletableFuture();
    finishWork();

    assertThat(result).isCompletedWithValue(ErrorCode.NONE);
    assertThat(letterCounts()).containsExactly(2, 4, 4);
  }

  @Test
  void theUserOfTheGroupPaysForItsDeadLetters() {
    log.append(Compression.NONE, 10);

    rejectUpTo(0);

    assertThat(payers).containsExactly("mallory");
  }

  @Test
  void deadLettersEndWithTheLog() {
    log.append(Compression.NONE, 1).append(Compression.NONE, 1);

    loadArchivingUpTo(1L << 62);

    assertThat(letterCounts()).containsExactly(2);
  }

  @Test
  void laterRecordsGetNoLettersFromStateBeyondTheLog() {
    lettersPerBatchMax = 500;
    loadArchivingUpTo(1);
    assertThat(letters).isEmpty();

    log.append(Compression.NONE, 1).append(Compression.NONE, 1);
    fetch(request(0, 0));
    finishWork();

    assertThat(letters).as("they could be the letters themselves, without end").isEmpty();
  }

  @Test
  void deadLettersBeyondTheLogDoNotKeepAnUnusedSharePartition() {
    loadArchivingUpTo(1L << 62);

    shares.unused("g");

    assertThat(shares.all()).isEmpty();
  }

  @Test
  void aDeadLetterHasItsRecordWhileTheHighWatermarkLags() {
    log.append(Compression.NONE, 7).holdHighWatermarkAt(0);
    configure("errors.deadletterqueue.copy.record.enable", "true");

    loadArchivingUpTo(0);

    assertThat(RecordIterator.toList(RecordBatch.at(letters.get(0), 0)).get(0).value())
        .isEqualTo(ByteBuffer.allocate(7));
  }

  @Test
  void aWaitingFetchEndsIfItsSessionHasGrown() {
    IntStream.range(0, 3).forEach(i -> share("g", i, "mallory"));
    finishWork();
    var waiting = HandlerCalls.start(handler, 2, request(0, 0).setMaxWaitMs(60_000), connection);
    loop.runScheduled();
    fetch(request(1, 1, 2));
    assertThat(waiting.sent()).isNotDone();

    share("g", 0, "mallory").release("another member");
    loop.runScheduled();

    assertThat(waiting.sent()).isCompleted();
  }

  @Test
  void aFetchThatEndsVisitsNoPartitionsThatWereAddedLater() {
    AtomicInteger visits = new AtomicInteger();
    BrokerTopicMetrics metrics = log.partition().metrics();
    Partition counting =
        Replaced.methods(
            Partition.class,
            log.partition(),
            Map.of(
                "metrics",
                all -> {
                  visits.incrementAndGet();
                  return metrics;
                }));
    shares.of(new SharePartitionKey("g", TOPIC, 0), counting, "mallory");
    finishWork();
    var waiting = HandlerCalls.start(handler, 2, request(0).setMaxWaitMs(60_000), connection);
    loop.runScheduled();
    fetch(request(1, 0).setMaxRecords(0));
    assertThat(visits.getAndSet(0)).isPositive();

    sessions.end(sessions.require("g", "member", ShareSessions.FINAL_EPOCH));
    loop.runScheduled();

    assertThat(waiting.sent()).isCompleted();
    assertThat(visits).hasValue(0);
  }

  @Test
  void onlyTheLastSessionOfAGroupClosesItsSharePartitions() {
    share("g", 0, "alice");
    SharePartition other = share("other", 0, "bob");
    finishWork();
    sessions.open("g", "a", connection);
    ShareSession replacing = sessions.open("g", "a", connection);

    sessions.end(sessions.open("g", "b", connection));
    assertThat(shares.all()).hasSize(2);
    sessions.end(replacing);

    assertThat(shares.all()).containsExactly(other);
  }

  /** It would keep the replica of a deleted topic, with the producers of its log. */
  @Test
  void aSharePartitionIsDroppedWithItsReplica() {
    LedPartitions replicas = new LedPartitions();
    SharePartition led =
        shares.of(new SharePartitionKey("g", TOPIC, 1), replicas.add(TOPIC, "t", 1), "mallory");
    share("g", 0, "mallory");
    finishWork();
    assertThat(shares.all()).hasSize(2);

    shares.dropOfRemovedReplicas(replicas);

    assertThat(shares.all()).containsExactly(led);
  }

  @Test
  void aWaitingFetchKeepsNoPartitionThatItsSessionHasForgotten() {
    var first = new WeakReference<>(share("g", 0, "mallory"));
    share("g", 1, "mallory");
    finishWork();
    var waiting = HandlerCalls.start(handler, 2, request(0, 0).setMaxWaitMs(60_000), connection);
    loop.runScheduled();
    var forgotten = new ForgottenTopic().setTopicId(WireIds.uuid(TOPIC)).setPartitions(List.of(0));
    fetch(request(1).setForgottenTopicsData(List.of(forgotten)));
    fetch(request(2, 1));

    share("g", 0, "mallory").fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    loop.runScheduled();
    System.gc();

    assertThat(waiting.sent()).isNotDone();
    assertThat(first.get()).isNull();
  }

  /** It would keep the session, its connection and its share partitions, all without a charge. */
  @ParameterizedTest
  @ValueSource(ints = {ShareSessions.OPEN_EPOCH, ShareSessions.FINAL_EPOCH})
  void aWaitingFetchEndsWithItsSession(int nextEpoch) {
    var waiting = HandlerCalls.start(handler, 2, request(0).setMaxWaitMs(60_000), connection);
    loop.runScheduled();
    assertThat(waiting.sent()).isNotDone();

    fetch(request(nextEpoch));

    assertThat(waiting.sent()).isCompleted();
    assertThat(((ShareFetchResponseData) waiting.sent().join()).errorCode()).isZero();
  }

  /** A session can open while the last one of its group ends. */
  @Test
  void aWaitingFetchKeepsNoClosedSharePartition() {
    var closed = new WeakReference<>(share("g", 0, "mallory"));
    finishWork();
    var waiting = HandlerCalls.start(handler, 2, request(0, 0).setMaxWaitMs(60_000), connection);
    loop.runScheduled();

    shares.unused("g");
    loop.runScheduled();
    System.gc();

    assertThat(waiting.sent()).isNotDone();
    assertThat(closed.get()).isNull();
  }

  @Test
  void aClosedSharePartitionLeavesNeitherItsRecordsNorATimer() {
    log.append(Compression.NONE, 1);
    SharePartition share = share("g", 0, "mallory");
    finishWork();
    fetch(request(0, 0));
    assertThat(timers).hasSize(1);

    fetch(acknowledging(request(ShareSessions.FINAL_EPOCH, 0), 0, ACCEPT));

    assertThat(shares.all()).isEmpty();
    assertThat(timers).isEmpty();
    assertThat(share.sample()).isNull();
  }

  @Test
  void deadLettersAreListedInTheirTurn() {
    log.append(Compression.NONE, 1).append(Compression.NONE, 1);
    CompletableFuture<Void> earlier = earlierStep();
    rejectUpTo(0);
    var second = acknowledging(request(2, 0), 1, REJECT);
    second
        .topics()
        .iterator()
        .next()
        .partitions()
        .iterator()
        .next()
        .acknowledgementBatches()
        .get(0)
        .setFirstOffset(1);
    fetch(second);

    earlier.complete(null);
    finishWork();

    assertThat(RecordBatch.at(letters.get(0), 0).recordsCount()).isEqualTo(2);
  }

  @Test
  void aFailedSharePartitionWaitsForNoTurn() {
    log.append(Compression.NONE, 1);
    CompletableFuture<Void> earlier = earlierStep();
    rejectUpTo(0);

    share("g", 0, "mallory").fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    earlier.complete(null);

    assertThat(blocking).isEmpty();
    assertThat(timers).isEmpty();
  }

  /** The step holds memory that the steps of others wait for. */
  @Test
  void anAdmittedStepDoesNotWaitForTheLoadsOfItsUser() {
    log.append(Compression.NONE, 1);
    CompletableFuture<Void> earlier = earlierStep();
    rejectUpTo(0);
    IntStream.range(0, 10).forEach(i -> share("h", i, "mallory"));
    runAll(unanswered);

    earlier.complete(null);
    blocking.remove().run();

    assertThat(letters).hasSize(1);
  }

  @Test
  void aFailedSharePartitionLeavesTheQueueOfLoads() {
    var share = new WeakReference<>(share("g", 0, "mallory"));
    runAll(unanswered);

    share("g", 0, "mallory").fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    System.gc();

    assertThat(blocking).hasSize(1);
    assertThat(share.get()).isNull();
  }

  @Test
  void aSharePartitionOfAnEarlierEpochLeavesTheQueueOfLoads() {
    var share = new WeakReference<>(share("g", 0, "mallory"));
    runAll(unanswered);

    log.nextLeaderEpoch();
    share("g", 0, "mallory");
    System.gc();

    assertThat(share.get()).isNull();
  }

  @Test
  void aFailedSharePartitionDoesNotGoOnLoading() {
    SharePartition share = share("g", 0, "mallory");

    share.fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    runAll(unanswered);
    share.load(); // as after a pause

    assertThat(blocking).isEmpty();
    assertThat(unanswered).isEmpty();
  }

  /** Further steps of the user wait until this is completed. */
  private CompletableFuture<Void> earlierStep() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    var _ = memory.transients().background().run("mallory", 20 << 20, Runnable::run, turn -> end);
    return end;
  }

  private void loadArchivingUpTo(long lastOffset) {
    loadArchiving(List.of(archiving(0, lastOffset)));
  }

  private void loadArchiving(List<StateBatch> batches) {
    configure("errors.deadletterqueue.topic.name", "dlq.t");
    stored = batches;
    share("g", 0, "mallory");
    finishWork();
  }

  private static StateBatch archiving(long firstOffset, long lastOffset) {
    return new StateBatch()
        .setFirstOffset(firstOffset)
        .setLastOffset(lastOffset)
        .setDeliveryState(DeliveryState.ARCHIVING.number())
        .setDeliveryCount((short) 1);
  }

  private void rejectUpTo(long lastOffset) {
    configure("errors.deadletterqueue.topic.name", "dlq.t");
    configure("errors.deadletterqueue.copy.record.enable", "true");
    share("g", 0, "mallory");
    finishWork();
    fetch(request(0, 0));
    reads = 0;
    fetch(acknowledging(request(1, 0), lastOffset, REJECT));
    finishWork();
  }

  private void configure(String name, String value) {
    GroupConfigAlteration change =
        new GroupConfigAlteration("g", List.of(ConfigOperation.set(name, value)), false);
    controller.ask(new AlterGroupConfigs(List.of(change), false)).toCompletableFuture().join();
  }

  private SharePartition share(String group, int partition, String account) {
    return shares.of(new SharePartitionKey(group, TOPIC, partition), log.partition(), account);
  }

  private void finishWork() {
    runAll(unanswered);
    while (!blocking.isEmpty()) {
      blocking.remove().run();
    }
  }

  private static void runAll(List<Runnable> tasks) {
    List<Runnable> due = List.copyOf(tasks);
    tasks.clear();
    due.forEach(Runnable::run);
  }

  private ShareFetchResponseData fetch(ShareFetchRequestData request) {
    CompletableFuture<ApiMessage> response =
        HandlerCalls.start(handler, 2, request, connection).sent();
    loop.runScheduled();
    return (ShareFetchResponseData) response.join();
  }

  private CompletableFuture<ApiMessage> acknowledge(int epoch, Connection from) {
    PartitionLookup partitions = new PartitionLookup(log.replicas(), controller.publisher());
    ShareAcknowledgeHandler acknowledging =
        new ShareAcknowledgeHandler(
            new ShareVersion(controller.publisher()),
            sessions,
            new ShareAcknowledgements(shares, partitions, values),
            values);
    ShareAcknowledgeRequestData request =
        new ShareAcknowledgeRequestData()
            .setGroupId("g")
            .setMemberId("member")
            .setShareSessionEpoch(epoch);
    return HandlerCalls.start(acknowledging, 2, request, from).sent();
  }

  private static ShareFetchRequestData request(int epoch, int... partitions) {
    FetchTopic topic = new FetchTopic().setTopicId(WireIds.uuid(TOPIC));
    for (int partition : partitions) {
      topic.partitions().add(new FetchPartition().setPartitionIndex(partition));
    }
    ShareFetchRequestData request =
        new ShareFetchRequestData()
            .setGroupId("g")
            .setMemberId("member")
            .setShareSessionEpoch(epoch)
            .setMaxBytes(1 << 20)
            .setMaxRecords(10)
            .setBatchSize(10);
    request.topics().add(topic);
    return request;
  }

  private static ShareFetchRequestData acknowledging(
      ShareFetchRequestData request, long lastOffset, byte type) {
    AcknowledgementBatch batch =
        new AcknowledgementBatch().setLastOffset(lastOffset).setAcknowledgeTypes(List.of(type));
    request
        .topics()
        .iterator()
        .next()
        .partitions()
        .forEach(partition -> partition.setAcknowledgementBatches(List.of(batch)));
    return request.setMaxBytes(0).setMaxRecords(0);
  }
}
