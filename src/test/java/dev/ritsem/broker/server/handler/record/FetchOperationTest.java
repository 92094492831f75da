package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.SlowLog;
import dev.ritsem.broker.server.handler.SteppedLoop;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.routing.RecordRequests;
import dev.ritsem.wire.routing.WithExpiredTag;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

class FetchOperationTest {
  private static final byte READ_COMMITTED = 1;

  private final LedPartition led = new LedPartitions().add(new TopicId(1, 1), "t", 0);
  private final AtomicInteger released = new AtomicInteger();
  private final ManualClock clock = new ManualClock(0);
  private final SteppedLoop loop = new SteppedLoop();
  private final SlowLog slowLog =
      new SlowLog(() -> clock.advanceMs(1_000)).append(Compression.NONE, 1);
  private final FetchHandler slowHandler =
      new FetchHandler(
          new PartitionLookup(slowLog.replicas(), new ImagePublisher()),
          new FetchSettings(1_000, 0, false),
          partition -> FairExecutor.inOrder(Runnable::run),
          MemoryBudget.unlimited(),
          clock,
          new Random(1));

  /** A segment may be deleted between the two reads; its file is closed with the last reference. */
  @Test
  void recordsAreReleasedIfTheirAbortedTransactionsCannotBeRead() {
    RecordsSlice records =
        Replaced.methods(
            RecordsSlice.class,
            RecordsSlice.EMPTY,
            Map.of("sizeInBytes", all -> 100, "release", all -> released.incrementAndGet()));
    LogView log =
        Replaced.methods(
            LogView.class,
            led.log().view(),
            Map.of(
                "readCommitted",
                all -> new LogRead(records, 0, 1),
                "abortedTransactions",
                all -> {
                  throw new WireException(ErrorCode.KAFKA_STORAGE_ERROR, "the segment is deleted");
                }));

    FetchResponseData response = fetchCommitted(log, 1, 1_000);

    assertThat(response.responses().get(0).partitions().get(0).errorCode())
        .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
    assertThat(released).hasValue(1);
  }

  @Test
  void aResponseEndsBeforeItsAbortedTransactionsFillTheHeap() {
    List<Integer> requestedBytes = new ArrayList<>();
    SlowLog quickLog = new SlowLog(() -> {}).append(Compression.NONE, 1);
    AbortedTransaction aborted = new AbortedTransaction(1, 0, 1, 2);
    LogView log =
        Replaced.methods(
            LogView.class,
            slowLog.partition().view().leaderLog(-1),
            Map.of(
                "readCommitted",
                all -> {
                  requestedBytes.add((int) all[1]);
                  return quickLog.partition().view().leaderLog(-1).read(0, 1_000, true, 1);
                },
                "abortedTransactions",
                all -> Collections.nCopies(1_000, aborted)));

    fetchCommitted(log, 2, Integer.MAX_VALUE);

    assertThat(requestedBytes.get(0)).isLessThan((int) (Runtime.getRuntime().maxMemory() / 32));
    assertThat(requestedBytes.get(1))
        .isEqualTo(requestedBytes.get(0) - 1_000 * RecordBatch.HEADER_BYTES);
  }

  @Test
  void partitionsThatWereNotReadAheadInTimeAreNotRead() {
    List<Long> ends = new ArrayList<>();
    LogView log =
        Replaced.methods(
            LogView.class,
            slowLog.partition().view().leaderLog(-1),
            Map.of(
                "mayBlock",
                all -> true,
                "readAhead",
                all -> {
                  clock.advanceMs(1_000);
                  return 0;
                },
                "readCommitted",
                all -> {
                  ends.add((long) all[3]);
                  return LogRead.empty(0);
                }));

    fetchCommitted(log, 3, 1_000);

    assertThat(ends).containsExactly(1L, 0L, 0L);
  }

  /** As when a huge batch is verified, and then does not fit. */
  @Test
  void aSlowReadWithoutRecordsLeavesFurtherPartitionsForTheNextRequest() {
    List<Long> ends = new ArrayList<>();
    LogView log =
        Replaced.methods(
            LogView.class,
            slowLog.partition().view().leaderLog(-1),
            Map.of(
                "readCommitted",
                all -> {
                  clock.advanceMs(1_000);
                  ends.add((long) all[3]);
                  return LogRead.empty(0);
                }));

    fetchCommitted(log, 3, 1_000);

    assertThat(ends).containsExactly(1L, 0L, 0L);
  }

  /** As when expired records were looked for, and there is no memory to remove them. */
  @Test
  void aSlowFailureLeavesFurtherPartitionsForTheNextRequest() {
    AtomicInteger slowReads = new AtomicInteger();
    LogView log =
        Replaced.methods(
            LogView.class,
            slowLog.partition().view().leaderLog(-1),
            Map.of(
                "readCommitted",
                all -> {
                  if ((int) all[1] == 0) {
                    return LogRead.empty(0);
                  }
                  slowReads.incrementAndGet();
                  clock.advanceMs(1_000);
                  throw new WireException(ErrorCode.REPLICA_NOT_AVAILABLE);
                }));

    fetchCommitted(log, 3, 1_000);

    assertThat(slowReads).hasValue(1);
  }

  /** The session is not charged for them, and their topic may be deleted. */
  @Test
  void aSessionKeepsNoMetricsBetweenRequests() {
    List<Partition> hosted = new ArrayList<>();
    hosted.add(new LedPartitions().add(new TopicId(1, 1), "t", 0));
    WeakReference<LongAdder> readBytes = new WeakReference<>(hosted.get(0).readBytes());
    Replicas replicas =
        Replaced.methods(Replicas.class, new LedPartitions(), Map.of("find", all -> hosted.get(0)));
    FetchHandler handler =
        new FetchHandler(
            new PartitionLookup(replicas, new ImagePublisher()),
            new FetchSettings(1_000, 1, false),
            partition -> FairExecutor.inOrder(Runnable::run),
            MemoryBudget.unlimited(),
            clock,
            new Random(1));
    FetchTopic topic = new FetchTopic().setTopic("t").setPartitions(List.of(new FetchPartition()));
    FetchRequestData request = new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
    FetchResponseData response =
        HandlerCalls.call(handler, 12, request, FetchResponseData.class, new ClosableConnection());

    hosted.clear();
    System.gc();

    assertThat(response.sessionId()).isNotZero();
    assertThat(readBytes.get()).isNull();
    Reference.reachabilityFence(handler);
  }

  @Test
  void onlyABrokerCanAskForExpiredRecords() {
    led.configure(LogConfig.defaults().with(TopicSettings.RECORD_TTL_MS, 0L));
    LogView log =
        new SlowLog(() -> {}).append(Compression.NONE, 1, 0).partition().view().leaderLog(-1);
    Connection user =
        new SomeConnection("PLAINTEXT", null, RequestServices.NONE.with(allowingOnlyToRead()));
    FetchRequestData tagged = new FetchRequestData();
    WithExpiredTag.add(tagged);

    assertThat(bytesOf(fetchCommitted(log, 1, 1_000))).isEqualTo(RecordBatch.HEADER_BYTES);
    assertThat(bytesOf(fetchCommitted(log, 1, 1_000, tagged, user)))
        .isEqualTo(RecordBatch.HEADER_BYTES);
    assertThat(bytesOf(fetchCommitted(log, 1, 1_000, tagged, new ClosableConnection())))
        .isGreaterThan(RecordBatch.HEADER_BYTES);
  }

  private static Authorizer allowingOnlyToRead() {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, all) ->
                ((List<?>) all[1])
                    .stream()
                        .map(action -> ((Action) action).operation() == AclOperation.READ)
                        .map(may -> may ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED)
                        .toList());
  }

  private static int bytesOf(FetchResponseData response) {
    return response.responses().get(0).partitions().get(0).records().sizeInBytes();
  }

  /** From partitions that all have this log. */
  private FetchResponseData fetchCommitted(LogView log, int partitions, int maxBytes) {
    return fetchCommitted(
        log, partitions, maxBytes, new FetchRequestData(), new ClosableConnection());
  }

  private FetchResponseData fetchCommitted(
      LogView log, int partitions, int maxBytes, FetchRequestData request, Connection connection) {
    PartitionView view = led.view();
    Supplier<Partition> partition =
        () ->
            Replaced.methods(
                Partition.class,
                led,
                Map.of(
                    "view",
                    all ->
                        new PartitionView(
                            view.role(),
                            view.leaderEpoch(),
                            log,
                            view.config(),
                            ErrorCode.NONE,
                            0)));
    Map<Object, Partition> found = new HashMap<>();
    Replicas replicas =
        Replaced.methods(
            Replicas.class,
            new LedPartitions(),
            Map.of("find", all -> found.computeIfAbsent(List.of(all), first -> partition.get())));
    List<FetchPartition> wanted =
        IntStream.range(0, partitions)
            .mapToObj(i -> new FetchPartition().setPartition(i).setPartitionMaxBytes(maxBytes))
            .toList();
    return HandlerCalls.call(
        new FetchHandler(
            new PartitionLookup(replicas, new ImagePublisher()),
            new FetchSettings(maxBytes, 0, false),
            any -> FairExecutor.inOrder(Runnable::run),
            MemoryBudget.unlimited(),
            clock,
            new Random(1)),
        12,
        request
            .setIsolationLevel(READ_COMMITTED)
            .setTopics(List.of(new FetchTopic().setTopic("t").setPartitions(wanted))),
        FetchResponseData.class,
        connection);
  }

  @Test
  void aSlowReadingLeavesFurtherPartitionsForTheNextRequest() {
    FetchResponseData response = (FetchResponseData) fetchSlowly(5, 0).join();

    assertThat(response.responses().get(0).partitions())
        .extracting(part -> part.records().sizeInBytes() > 0)
        .containsExactly(true, false, false, false, false);
  }

  @Test
  void slowReadingsOfWaitingRequestsTakeTurns() {
    List<CompletableFuture<ApiMessage>> waiting =
        Stream.generate(() -> fetchSlowly(1, 1)).limit(3).toList();
    assertThat(waiting).noneMatch(CompletableFuture::isDone);

    slowLog.append(Compression.NONE, 1);
    loop.runTasks();

    assertThat(waiting).filteredOn(CompletableFuture::isDone).hasSize(1);
    loop.runScheduled();
    assertThat(waiting).allMatch(CompletableFuture::isDone);
  }

  /** From partitions that all have the same log. */
  private CompletableFuture<ApiMessage> fetchSlowly(int partitions, long offset) {
    return fetchSlowly(partitions, offset, new ClosableConnection());
  }

  private CompletableFuture<ApiMessage> fetchSlowly(
      int partitions, long offset, Connection connection) {
    FetchTopic topic = new FetchTopic().setTopic("t");
    for (int i = 0; i < partitions; i++) {
      topic
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(i)
                  .setFetchOffset(offset)
                  .setPartitionMaxBytes(1_000));
    }
    FetchRequestData request =
        new FetchRequestData().setMinBytes(1).setMaxWaitMs(60_000).setTopics(List.of(topic));
    return HandlerCalls.start(slowHandler, 12, request, loop.connection(connection)).sent();
  }

  /** An evicted connection closes when it is asked whether it is lost. */
  @Test
  void aFetchThatEndsAsItsReadingBeginsReadsNothing() {
    ClosableConnection real = new ClosableConnection();
    AtomicInteger readings = new AtomicInteger();
    Connection evicted =
        Replaced.methods(
            Connection.class,
            real,
            Map.of(
                "isLost",
                all -> {
                  if (readings.incrementAndGet() > 1) {
                    real.close();
                  }
                  return readings.get() > 1;
                }));
    CompletableFuture<ApiMessage> response = fetchSlowly(1, 1, evicted);
    slowLog.append(Compression.NONE, 1);

    loop.runTasks();

    assertThat(response).isCompleted();
    assertThat(slowLog.waiterCount()).isZero();
  }

  @Test
  void theUsersOfAnotherNodeTakeTurnsSeparately() {
    Connection node = loop.connection();
    assertThat(fetchFor("User:mallory", node)).isCompleted();

    assertThat(fetchFor("User:mallory", node)).isNotDone();
    assertThat(fetchFor("User:ada", node)).isCompleted();
  }

  private CompletableFuture<?> fetchFor(String user, Connection node) {
    FetchRequestData request =
        new RecordRequests("t", Uuid.ZERO_UUID).fetch(0, 0, 1_000, IsolationLevel.READ_UNCOMMITTED);
    PayerTag.add(request, user);
    return HandlerCalls.start(slowHandler, 12, request, node).sent();
  }

  @Test
  void aFailureInALaterTurnClosesTheConnection() {
    // Makes the client slow.
    var _ = fetchSlowly(1, 0);
    Replaced.Method broken =
        all -> {
          throw new StackOverflowError("on purpose");
        };
    Connection connection =
        Replaced.methods(Connection.class, new ClosableConnection(), Map.of("onClose", broken));
    CompletableFuture<?> response = fetchSlowly(1, 1, connection);
    assertThat(response).isNotDone();

    loop.runScheduled();

    assertThat(response).isCompletedExceptionally();
  }

  @Test
  void aRequestThatHasEndedIsNotKeptForItsTurn() {
    // Makes the client slow.
    var _ = fetchSlowly(1, 0);
    ClosableConnection connection = new ClosableConnection();
    WeakReference<?> response = new WeakReference<>(fetchSlowly(1, 1, connection));
    loop.runScheduled();
    slowLog.append(Compression.NONE, 1);
    loop.runTasks();
    assertThat(connection.listeners()).as("it still waits").isOne();

    connection.close();
    System.gc();

    assertThat(response.get()).isNull();
  }
}
