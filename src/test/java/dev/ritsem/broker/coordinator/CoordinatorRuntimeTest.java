package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.Counters.Action;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.TestActors;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CoordinatorRuntimeTest {
  private static final String ENTITY = CoordinatorFixture.entityOf(0);

  @RegisterExtension final TestActors actors = TestActors.plain();

  private final CoordinatorFixture broker = new CoordinatorFixture(actors.system());
  private final FakePartition partition = broker.partitions.get(0);

  // Which requests are served.

  @Test
  void withoutItsTopicRequestsAreRejected() {
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("NOT_COORDINATOR");
  }

  @Test
  void partitionsOfOtherLeadersAreNotServed() {
    broker.createTopic();
    broker.lead(1, 1);
    assertThat(broker.askUntilServed(CoordinatorFixture.entityOf(1), Action.ADD, 1)).isEqualTo("1");
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("NOT_COORDINATOR");
  }

  @Test
  void withoutTheLeaseRequestsAreRejected() {
    serve(1);
    assertThat(add(1)).isEqualTo("1");
    broker.lease.set(false);
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("NOT_COORDINATOR");
    broker.lease.set(true);
    partition.hold();
    AwaitedReply<Long> write = broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    broker.lease.set(false);
    partition.commit();
    assertThat(write.await()).isEqualTo("NOT_COORDINATOR");
  }

  /** Each partition could keep another one. */
  @Test
  void theImageOfTheLoadIsNotKept() {
    serve(1);
    add(1);
    WeakReference<?> ofTheLoad = new WeakReference<>(broker.image());

    broker.createTopic("another");

    Patience.await(
        "the image is collected",
        () -> {
          System.gc();
          return ofTheLoad.get() == null;
        });
  }

  /** Each entity keeps the last image that it saw, and each may have seen another one. */
  @Test
  void entitiesDoNotKeepReplacedConfigs() {
    broker.createTopic("another");
    TopicId id = Objects.requireNonNull(TopicsImage.of(broker.image()).find("another")).id();
    broker.publish(new TopicEvent.TopicConfigsChanged(id, Map.of("key", "v".repeat(9)), Set.of()));
    WeakReference<?> replaced =
        new WeakReference<>(
            Objects.requireNonNull(TopicsImage.of(broker.image()).find(id)).configs().get("key"));
    serve(1);
    add(1);

    broker.publish(new TopicEvent.TopicConfigsChanged(id, Map.of(), Set.of("key")));

    Patience.await(
        "the value is collected",
        () -> {
          System.gc();
          return replaced.get() == null;
        });
  }

  @Test
  void withoutMemoryOnlyExistingEntitiesAreServed() {
    serve(1);
    add(1);

    List<String> answers =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "more-" + i)
            .filter(name -> CoordinatorTopic.partitionOf(name, CoordinatorFixture.PARTITIONS) == 0)
            .limit(100)
            .map(name -> broker.tell(name, Action.ADD, 1).await())
            .toList();

    assertThat(answers).startsWith("1").endsWith("COORDINATOR_NOT_AVAILABLE");
    assertThat(broker.memory.used()).isBetween(broker.memory.limit() / 2, broker.memory.limit());
    assertThat(add(1)).isEqualTo("2");
  }

  @Test
  void theClientPaysForTheProducerOfItsTransaction() {
    serve(1);
    add(1);
    assertThat(partition.lastAccount()).isNull();
    AwaitedReply<Long> reply = new AwaitedReply<>();

    broker.runtime.tell(
        new Counters.Request(ENTITY, Action.ADD_IN_TRANSACTION, 1, reply.paidBy("mallory")));

    assertThat(reply.await()).isEqualTo("1");
    assertThat(partition.lastAccount()).isEqualTo("mallory");
  }

  @Test
  void anEntityWithALongIdCountsAsSeveral() {
    serve(1);
    List<String> names =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "x".repeat(32_000) + i)
            .filter(name -> CoordinatorTopic.partitionOf(name, CoordinatorFixture.PARTITIONS) == 0)
            .limit(20)
            .toList();

    assertThat(names.stream().map(name -> broker.tell(name, Action.ADD, 1).await()).toList())
        .startsWith("1")
        .endsWith("COORDINATOR_NOT_AVAILABLE");
  }

  // Loading.

  @Test
  @Tag("pre-merge")
  void aPartitionIsServedAfterAllPossiblyCommittedRecordsAreLoaded() {
    serve(1);
    add(5);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 10);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    leaveAndReturn(3);
    Patience.await("the partition is to be loaded", () -> loading());
    partition.commit();
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("15");
  }

  @Test
  void truncatedRecordsAreNotLoaded() {
    serve(1);
    add(5);
    partition.hold();
    AwaitedReply<Long> lost = broker.tell(ENTITY, Action.ADD, 10);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    partition.follow(2);
    assertThat(lost.await()).isEqualTo("NOT_COORDINATOR");
    partition.truncate();
    partition.commit();
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    broker.lead(0, 3);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("5");
  }

  @Test
  void aLeadershipThatEndsWhileItIsLoadedNeverServes() {
    broker.createTopic();
    broker.keepLoads();
    broker.lead(0, 1);
    Patience.await("the load is due", () -> broker.keptLoads() == 1);
    partition.follow(2);
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    broker.runLoads();
    Patience.await("the leadership is given up", () -> answer().equals("NOT_COORDINATOR"));
    assertThat(answer()).isEqualTo("NOT_COORDINATOR");
  }

  @Test
  void aLoadThatEndsAfterItsLeadershipDoesNotAffectTheNextOne() {
    serve(1);
    add(1);
    partition.follow(2);
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    broker.keepLoads();
    broker.lead(0, 3);
    Patience.await("the first load is due", () -> broker.keptLoads() == 1);
    partition.follow(4);
    broker.elect(0, CoordinatorFixture.OTHER, 4);
    broker.lead(0, 5);
    Patience.await("the second load is due", () -> broker.keptLoads() == 2);
    broker.runLoads();
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 1)).isEqualTo("2");
    assertThat(broker.tell(ENTITY, Action.ADD, 1).await()).isEqualTo("3");
  }

  @Test
  void theImageMayArriveBeforeOrAfterTheLeadership() {
    broker.createTopic();
    broker.elect(0, CoordinatorFixture.SELF, 1);
    Patience.await("the partition is to be loaded", () -> loading());
    partition.lead(1);
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 1)).isEqualTo("1");
  }

  @Test
  void stateMachinesGetTheLeaderEpochOfTheirCoordinator() {
    serve(1);
    add(1);
    leaveAndReturn(3);
    // Earlier requests may be answered by the previous coordinator.
    Patience.await("the second coordinator begins", () -> broker.leaderEpochs.size() == 2);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("1");
    broker.lead(0, 4);
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 1)).isEqualTo("2");
    assertThat(broker.leaderEpochs).as("nobody else can have led between 3 and 4").contains(1, 3);
    assertThat(broker.leaderEpochs).doesNotContain(4);
  }

  @Test
  @Tag("pre-merge")
  void aPartitionThatCannotBeReadIsLoadedAgain() {
    broker.createTopic();
    partition.store(batch("unreadable", 0));
    broker.keepLoads();
    broker.lead(0, 1);
    // The first load has a snapshot of the log, so it still reads the removed record.
    Patience.await("the first load is due", () -> broker.keptLoads() == 1);
    assertThat(answer()).isEqualTo("COORDINATOR_LOAD_IN_PROGRESS");
    partition.removeLast();
    broker.runLoads();
    Patience.await("the second coordinator begins", () -> broker.leaderEpochs.size() == 2);
    assertThat(broker.askUntilServed(ENTITY, Action.ADD, 1)).isEqualTo("1");
  }

  @Test
  void requestsWaitForAShortLoadAndKeepTheirOrder() {
    broker.createTopic();
    broker.keepLoads();
    broker.lead(0, 1);
    Patience.await("the load is due", () -> broker.keptLoads() == 1);
    var first = broker.tell(ENTITY, Action.ADD, 1);
    var second = broker.tell(ENTITY, Action.ADD, 10);
    broker.runLoads();
    assertThat(List.of(first.await(), second.await(), add(100))).containsExactly("1", "11", "111");
  }

  @Test
  void eachAccountThatAsksForALoadingPartitionGivesItOneTurn() {
    broker.createTopic();
    broker.keepLoads();
    broker.lead(0, 1);
    Patience.await("the load is due", () -> broker.keptLoads() == 1);
    for (String account : List.of("mallory", "mallory", "alice")) {
      broker.runtime.tell(
          new Counters.Request(ENTITY, Action.READ, 0, new AwaitedReply<Long>().paidBy(account)));
    }
    Patience.await("the last one has asked", () -> broker.askingForLoads().contains("alice"));
    assertThat(broker.askingForLoads()).containsExactly("mallory", "alice");
  }

  @Test
  void requestsThatWaitForALoadAreRefusedWhenTheLeadershipMoves() {
    broker.createTopic();
    broker.keepLoads();
    broker.lead(0, 1);
    Patience.await("the load is due", () -> broker.keptLoads() == 1);
    var waiting = broker.tell(ENTITY, Action.ADD, 1);
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    assertThat(waiting.await()).isEqualTo("NOT_COORDINATOR");
  }

  // Fencing.

  @Test
  void aReplacedCoordinatorThatDoesNotKnowItCommitsNothing() {
    serve(1);
    add(1);
    long before = partition.logEnd();
    partition.followInSilence(2);
    assertThat(broker.tell(ENTITY, Action.ADD, 1).await()).isEqualTo("NOT_COORDINATOR");
    partition.lead(3);
    assertThat(broker.tell(ENTITY, Action.ADD, 1).await())
        .isIn("NOT_COORDINATOR", "COORDINATOR_LOAD_IN_PROGRESS");
    assertThat(partition.logEnd()).isEqualTo(before);
  }

  @Test
  void anAppendInFlightIsAnsweredWhenTheLeadershipMoves() {
    serve(1);
    partition.hold();
    AwaitedReply<Long> inFlight = broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    AwaitedReply<Long> behind = broker.tell(ENTITY, Action.ADD, 1);
    AwaitedReply<Long> waiting = broker.tell(ENTITY, Action.READ_LATER, 1_000_000);
    partition.followInSilence(2);
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    assertThat(inFlight.await()).isEqualTo("NOT_COORDINATOR");
    assertThat(behind.await()).isEqualTo("NOT_COORDINATOR");
    assertThat(waiting.await()).isEqualTo("NOT_COORDINATOR");
  }

  @Test
  void theNextCoordinatorWaitsForTheLastAppendOfThePreviousOne() {
    serve(1);
    add(1);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 10);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    // The partition is loaded again in the same epoch, because an entity is beyond help.
    assertThat(broker.tell(doomedEntity(), Action.BREAK, 1).await())
        .isEqualTo("UNKNOWN_SERVER_ERROR");
    Patience.await("the partition is to be loaded", () -> loading());
    partition.commit();
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("11");
  }

  @Test
  void aCoordinatorContinuesWhenTheSameBrokerStaysLeader() {
    serve(1);
    add(1);
    AwaitedReply<Long> waiting = broker.tell(ENTITY, Action.READ_LATER, 300);
    // A supervisor that skips the image of an epoch cannot know who led in it.
    broker.partitions.get(0).lead(2);
    assertThat(add(1)).as("before the image has the epoch").isEqualTo("2");
    broker.elect(0, CoordinatorFixture.SELF, 2);
    assertThat(add(1)).isEqualTo("3");
    assertThat(waiting.await()).matches("[0-9]+");
  }

  // Appending.

  @Test
  void appendsDuringABatchAreSentAsOneBatch() {
    serve(1);
    add(1);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    List<AwaitedReply<Long>> replies = new ArrayList<>();
    for (String entityId : List.of(ENTITY, otherEntity(), ENTITY, otherEntity())) {
      replies.add(broker.tell(entityId, Action.ADD, 1));
    }
    // An entity that refuses a request has passed on all earlier appends.
    for (String entityId : List.of(ENTITY, otherEntity())) {
      assertThat(broker.tell(entityId, Action.REFUSE, 0).await()).isEqualTo("INVALID_REQUEST");
    }
    partition.commit();
    assertThat(replies.stream().map(AwaitedReply::await)).containsExactly("3", "1", "4", "2");
    assertThat(partition.batchCount()).as("two were there before").isEqualTo(3);
  }

  @Test
  void writesThatTogetherExceedASegmentAreSentAsSeveralBatches() {
    partition.configure(LogConfig.of(Map.of("internal.segment.bytes", "500"), Settings.defaults()));
    serve(1);
    add(1);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    List<AwaitedReply<Long>> replies =
        IntStream.range(0, 40).mapToObj(i -> broker.tell(ENTITY, Action.ADD, 1)).toList();
    // An entity that refuses a request has passed on all earlier appends.
    assertThat(broker.tell(ENTITY, Action.REFUSE, 0).await()).isEqualTo("INVALID_REQUEST");

    partition.commit();

    assertThat(replies.stream().map(AwaitedReply::await))
        .containsExactlyElementsOf(IntStream.range(3, 43).mapToObj(Integer::toString).toList());
    assertThat(partition.batchCount()).as("two were there before").isGreaterThan(3);
  }

  /** A batch has one producer, so theirs cannot go out together as others do. */
  @Test
  void transactionsOfManyProducersWaitForReplicasTogether() {
    serve(1);
    add(1);
    partition.hold();
    List<AwaitedReply<Long>> replies = new ArrayList<>();
    List<CompletionStage<ErrorCode>> ends = new ArrayList<>();
    for (int producer = 10; producer < 20; producer++) {
      replies.add(broker.tell(ENTITY, Action.ADD_IN_OWN_TRANSACTION, producer));
    }
    Patience.await("all are in the log", () -> partition.unansweredAppends() == 10);
    for (int producer = 10; producer < 20; producer++) {
      ends.add(
          broker.runtime.endTransaction(
              0, new TransactionEnd(producer, (short) 0, 1, true, (short) 0)));
    }
    Patience.await("their markers too", () -> partition.unansweredAppends() == 20);
    partition.commit();

    assertThat(replies.stream().map(AwaitedReply::await)).containsOnly("1");
    for (CompletionStage<ErrorCode> end : ends) {
      assertThat(end.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join())
          .isEqualTo(ErrorCode.NONE);
    }
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("146");
  }

  @Test
  void aRejectedAppendChangesNothingAndTheNextOneSucceeds() {
    serve(1);
    add(1);
    partition.refuseWith(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(broker.tell(ENTITY, Action.ADD, 10).await()).isEqualTo("COORDINATOR_NOT_AVAILABLE");
    partition.refuseWith(ErrorCode.NONE);
    assertThat(broker.tell(ENTITY, Action.ADD, 100).await()).isEqualTo("101");
  }

  @Test
  void anAppendThatTimesOutIsNotAcknowledgedButStays() {
    serve(1);
    partition.hold();
    AwaitedReply<Long> write = broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    partition.timeOut();
    assertThat(write.await()).isEqualTo("COORDINATOR_NOT_AVAILABLE");
    partition.commit();
    assertThat(broker.tell(ENTITY, Action.ADD, 1).await()).isEqualTo("2");
  }

  @Test
  void aTransactionCountsWhenItsEndIsCommitted() throws Exception {
    serve(1);
    assertThat(broker.tell(ENTITY, Action.ADD_IN_TRANSACTION, 5).await()).isEqualTo("0");
    partition.hold();
    var ended =
        broker.runtime.endTransaction(0, new TransactionEnd(7, (short) 0, 1, true, (short) 0));
    Patience.await("the marker is there", () -> partition.unansweredAppends() == 1);
    assertThat(ended.toCompletableFuture()).isNotDone();
    partition.commit();
    assertThat(ended.toCompletableFuture().get(60, TimeUnit.SECONDS)).isEqualTo(ErrorCode.NONE);
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("5");
    leaveAndReturn(3);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("5");
  }

  @Test
  void aTransactionContinuesWithTheNextCoordinator() {
    serve(1);
    broker.tell(ENTITY, Action.ADD_IN_TRANSACTION, 5).await();
    leaveAndReturn(3);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("0");
    // Earlier requests may have been answered by the previous coordinator.
    Patience.await("the transaction has ended", () -> endOfTransaction() == ErrorCode.NONE);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("5");
  }

  @Test
  void markersOnTheirWayToTheLogDoNotStopTheCoordinatorInANewLeaderEpoch() {
    serve(1);
    broker.tell(ENTITY, Action.ADD_IN_TRANSACTION, 5).await();
    List<CompletableFuture<ErrorCode>> ends = endInBusyLog(7, 8, 9);

    broker.lead(0, 2);
    partition.catchUp();

    assertThat(ends)
        .extracting(CompletableFuture::join)
        .containsExactly(
            ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NONE);
    assertThat(answer()).isEqualTo("0");
    assertThat(endOfTransaction()).isEqualTo(ErrorCode.NONE);
    assertThat(answer()).isEqualTo("5");
    assertThat(broker.leaderEpochs).containsOnly(1);
  }

  @Test
  void theNextCoordinatorLoadsTheMarkersThatWereOnTheirWayToTheLog() {
    serve(1);
    broker.tell(ENTITY, Action.ADD_IN_TRANSACTION, 5).await();
    List<CompletableFuture<ErrorCode>> ends = endInBusyLog(6, 7);

    partition.refuseWith(ErrorCode.KAFKA_STORAGE_ERROR);
    partition.takeOne();
    partition.refuseWith(ErrorCode.NONE);
    Patience.await("the coordinator is stopping", () -> !answer().equals("0"));
    assertThat(ends.get(1)).as("it awaits the log").isNotDone();
    partition.catchUp();

    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("5");
  }

  private List<CompletableFuture<ErrorCode>> endInBusyLog(int... producers) {
    partition.beBusy();
    List<CompletableFuture<ErrorCode>> ends =
        IntStream.of(producers)
            .mapToObj(producer -> new TransactionEnd(producer, (short) 0, 1, true, (short) 0))
            .map(end -> broker.runtime.endTransaction(0, end).toCompletableFuture())
            .toList();
    Patience.await("all are sent", () -> partition.queuedAppends() == producers.length);
    return ends;
  }

  private ErrorCode endOfTransaction() {
    return broker
        .runtime
        .endTransaction(0, new TransactionEnd(7, (short) 0, 1, true, (short) 0))
        .toCompletableFuture()
        .orTimeout(20, TimeUnit.SECONDS)
        .join();
  }

  // All entities, and the end.

  @Test
  void emptyStateMachinesAreRemoved() throws Exception {
    serve(1);
    add(1);
    for (int i = 0; i < 50; i++) {
      broker.tell(otherEntity() + i, Action.READ, 0);
    }
    add(1);
    Patience.await("they are forgotten", () -> entityIds().equals(List.of(ENTITY)));
  }

  @Test
  void aRemovedStateMachineIsCreatedAgainWithItsTimers() {
    serve(1);
    AwaitedReply<Long> early = broker.tell(ENTITY, Action.READ_LATER, 1);
    assertThat(early.await()).isEqualTo("0");
    assertThat(entityIds()).isEmpty();

    assertThat(broker.tell(ENTITY, Action.READ_LATER, 1).await()).isEqualTo("0");
    assertThat(add(1)).isEqualTo("1");
  }

  @Test
  void allEntitiesOfALargePartitionHaveTheirTurns() {
    broker.createTopic();
    List<String> names = names("one", 250);
    names.forEach(name -> partition.store(batch(name, 1)));
    broker.lead(0, 1);
    assertThat(broker.askUntilServed(names.get(249), Action.READ, 0)).isEqualTo("1");

    assertThat(entityIds()).containsExactlyInAnyOrderElementsOf(names);
    broker.createTopic("new");
    Patience.await(
        "all know the new topic",
        () ->
            collect(one -> TopicsImage.of(one.image()).find("new") == null ? null : one.entityId())
                    .size()
                == 250);
    List<AwaitedReply<Long>> timed =
        names.stream().map(name -> broker.tell(name, Action.READ_LATER, 5)).toList();
    assertThat(timed).allSatisfy(reply -> assertThat(reply.await()).isEqualTo("1"));
  }

  @Test
  void allStateMachinesCanBeQueriedWhenAllPartitionsAreLoaded() {
    serve(1);
    add(1);
    broker.keepLoads();
    broker.lead(1, 1);
    assertThat(broker.runtime.collect(Counter::entityId).toCompletableFuture())
        .failsWithin(20, TimeUnit.SECONDS)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("is being loaded");
    broker.runLoads();
    broker.askUntilServed(CoordinatorFixture.entityOf(1), Action.ADD, 2);
    assertThat(entityIds()).containsExactlyInAnyOrder(ENTITY, CoordinatorFixture.entityOf(1));
  }

  /** Its client has the response and may ask again at once, so such queries would pile up. */
  @Test
  void aQueryThatIsRefusedDuringALoadWaitsAtNoOtherPartition() {
    serve(1);
    add(1);
    broker.keepLoads();
    broker.lead(1, 1);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    broker.runtime.tell(
        new Counters.Request(ENTITY, Action.READ, 0, Counters.onResponse(busy::join)));

    try {
      WeakReference<?> query = refusedQuery();
      Patience.await(
          "the query is collected",
          () -> {
            System.gc();
            return query.get() == null;
          });
    } finally {
      busy.complete(null);
    }
  }

  private WeakReference<?> refusedQuery() {
    List<Counter> asked = new ArrayList<>();
    assertThat(broker.runtime.collect(asked::add)).isCompletedExceptionally();
    return new WeakReference<>(asked);
  }

  @Test
  void waitingRequestsAreAnsweredWhenTheNodeStops() throws Exception {
    serve(1);
    AwaitedReply<Long> waiting = broker.tell(ENTITY, Action.READ_LATER, 1_000_000);
    partition.hold();
    AwaitedReply<Long> write = broker.tell(ENTITY, Action.ADD, 1);
    broker.runtime.close().toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(waiting.await()).isEqualTo("NOT_COORDINATOR");
    assertThat(write.await()).isEqualTo("NOT_COORDINATOR");
    assertThat(broker.tell(ENTITY, Action.READ, 0).await()).isEqualTo("COORDINATOR_NOT_AVAILABLE");
  }

  @Test
  void theNodeStopsWithoutTheLastAppendOfAFailedCoordinator() throws Exception {
    serve(1);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    assertThat(broker.tell(doomedEntity(), Action.BREAK, 1).await())
        .isEqualTo("UNKNOWN_SERVER_ERROR");
    Patience.await("the partition is to be loaded", () -> loading());
    broker.runtime.close().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void aWriteThatIsTooLargeForTheLogIsNotKeptWhileItWaits() {
    serve(1);
    partition.hold();
    AwaitedReply<Long> first = broker.tell(ENTITY, Action.ADD, 1);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);

    AwaitedReply<Long> huge = broker.tell(ENTITY, Action.ADD_ONE_BY_ONE, 100_000);

    assertThat(broker.tell(otherEntity(), Action.READ, 0).await()).as("no backlog").isEqualTo("0");
    partition.commit();
    assertThat(first.await()).isEqualTo("1");
    assertThat(huge.await()).isEqualTo("UNKNOWN_SERVER_ERROR");
    assertThat(add(1)).isEqualTo("2");
  }

  @Test
  void whileOnePartitionFillsTheBacklogOthersAppendOnlyALittle() {
    serve(1);
    broker.lead(1, 1);
    String elsewhere = CoordinatorFixture.entityOf(1);
    broker.askUntilServed(elsewhere, Action.READ, 0);

    AwaitedReply<Long> large = fillBacklog();

    assertThat(answer()).isEqualTo("COORDINATOR_NOT_AVAILABLE");
    assertThat(broker.tell(elsewhere, Action.ADD_ONE_BY_ONE, 10_000).await())
        .isEqualTo("COORDINATOR_NOT_AVAILABLE");
    assertThat(broker.tell(elsewhere, Action.ADD, 1).await()).isEqualTo("1");
    partition.commit();
    assertThat(large.await()).isEqualTo("10000");
    assertThat(broker.tell(ENTITY, Action.ADD_ONE_BY_ONE, 10_000).await()).isEqualTo("20000");
  }

  @Test
  void theBacklogOfOneAccountStopsNeitherRequestsNorTimersOfAnother() {
    serve(1);
    partition.hold();
    AwaitedReply<Long> large = tellAs("greedy", ENTITY, Action.ADD_ONE_BY_ONE, 10_000);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);

    assertThat(tellAs("modest", otherEntity(), Action.READ_LATER, 1).await()).isEqualTo("0");
    AwaitedReply<Long> small = tellAs("modest", otherEntity(), Action.ADD, 1);
    assertThat(tellAs("greedy", ENTITY, Action.READ, 0).await())
        .isEqualTo("COORDINATOR_NOT_AVAILABLE");

    partition.commit();
    assertThat(small.await()).isEqualTo("1");
    assertThat(large.await()).isEqualTo("10000");
  }

  @Test
  void theTransactionsOfOneAccountWaitTheirTurnInsteadOfFillingTheAppendQueue() {
    serve(1);
    partition.hold();
    List<AwaitedReply<Long>> commits =
        IntStream.range(0, 1_000)
            .mapToObj(i -> tellAs("greedy", ENTITY, Action.ADD_IN_OWN_TRANSACTION, 1 + i % 2))
            .toList();
    Patience.await("the log is busy", () -> partition.unansweredAppends() > 0);
    CompletableFuture<Long> logEnd = new CompletableFuture<>();
    tellAs("modest", otherEntity(), Action.ADD, 1);
    broker.runtime.tell(
        new Counters.Request(
            otherEntity(),
            Action.READ,
            0,
            Counters.onResponse(() -> logEnd.complete(partition.logEnd()))));
    assertThat(tellAs("modest", entityId("third"), Action.READ, 0).await()).isEqualTo("0");

    partition.commit();

    assertThat(logEnd.join()).isLessThan(200);
    assertThat(commits).extracting(AwaitedReply::await).containsOnly("0");
    assertThat(partition.logEnd()).isEqualTo(1_001);
  }

  @Test
  void whileCompactionIsBehindAnAccountThatWritesMuchPausesAndOthersDoNot() {
    serveWithCompactionBehind();
    // A record of this entity takes a hundredth of a second of the quota.
    String longId = entityId("g".repeat((int) WritePacing.BYTES_PER_SECOND / 100));
    long third = 100 * WritePacing.BURST.toSeconds() / 3;
    for (int i = 0; i < 3; i++) {
      tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third).await();
    }
    assertThat(tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, 20).await())
        .as("a pause ends")
        .isEqualTo("3020");

    AwaitedReply<Long> large = tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third);
    Patience.await("the records are stored", () -> partition.logEnd() == 4_020);
    AwaitedReply<Long> next = tellAs("greedy", ENTITY, Action.ADD, 1);

    assertThat(tellAs("modest", ENTITY, Action.ADD, 10).await()).isEqualTo("10");
    assertThat(List.of(large, next)).allMatch(AwaitedReply::isOpen);
    partition.follow(2);
    broker.elect(0, CoordinatorFixture.OTHER, 2);
    assertThat(next.await()).isEqualTo("NOT_COORDINATOR");
  }

  /** Each could keep other deleted topics, which no account pays for. */
  @Test
  @Tag("pre-merge")
  void theEntitiesOfAPausedAccountSeeNewTopics() {
    serveWithCompactionBehind();
    String longId = entityId("g".repeat((int) WritePacing.BYTES_PER_SECOND / 100));
    long third = 100 * WritePacing.BURST.toSeconds() / 3;
    for (int i = 0; i < 3; i++) {
      tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third).await();
    }
    AwaitedReply<Long> paused = tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third);
    Patience.await("the records are stored", () -> partition.logEnd() == 4_000);

    assertThat(orderOfSeeingATopic()).containsExactly(longId);
    assertThat(paused.isOpen()).isTrue();
  }

  @Test
  void aPauseKeepsNothingOfAClientThatHasGone() {
    serveWithCompactionBehind();
    String longId = entityId("g".repeat((int) WritePacing.BYTES_PER_SECOND / 100));
    long third = 100 * WritePacing.BURST.toSeconds() / 3;
    for (int i = 0; i < 3; i++) {
      tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third).await();
    }
    AwaitedReply<Long> written = tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third);
    Patience.await("the records are stored", () -> partition.logEnd() == 4_000);
    AwaitedReply<Long> waiting = tellAs("greedy", ENTITY, Action.ADD, 1);
    AwaitedReply<Long> connected = tellAs("greedy", ENTITY, Action.ADD, 2);
    assertThat(tellAs("modest", longId, Action.READ, 0).await()).isEqualTo("4000");

    waiting.abandon();
    assertThat(waiting.await()).isEqualTo("NOT_COORDINATOR");
    written.abandon();
    assertThat(written.await()).isEqualTo("NOT_COORDINATOR");

    assertThat(connected.isOpen()).isTrue();
    assertThat(tellAs("modest", ENTITY, Action.READ, 0).await()).isEqualTo("0");
  }

  @Test
  void batchedRequestsDoNotWaitForAPauseAndOneIsServedInEach() {
    serveWithCompactionBehind();
    String longId = entityId("g".repeat((int) WritePacing.BYTES_PER_SECOND / 100));
    long third = 100 * WritePacing.BURST.toSeconds() / 3;
    for (int i = 0; i < 3; i++) {
      tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third).await();
    }
    tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third);
    Patience.await("the records are stored", () -> partition.logEnd() == 4_000);

    AwaitedReply<Long> first = addBatched("greedy");
    AwaitedReply<Long> second = addBatched("greedy");

    assertThat(addBatched("modest").await()).isEqualTo("2");
    assertThat(first.await()).isEqualTo("1");
    assertThat(second.await()).isEqualTo("COORDINATOR_LOAD_IN_PROGRESS");
  }

  @Test
  void aBatchedRequestThatWaitsIsRefusedWhenAPauseBegins() {
    serveWithCompactionBehind();
    String longId = entityId("g".repeat((int) WritePacing.BYTES_PER_SECOND / 100));
    long third = 100 * WritePacing.BURST.toSeconds() / 3;
    for (long count : List.of(third, third, third - 100)) {
      tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, count).await();
    }
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    broker.runtime.tell(
        new Counters.Request(ENTITY, Action.READ, 0, Counters.onResponse(allSent::join)));
    // These crowd the append queue, so the write that exceeds the quota has to wait.
    for (int i = 0; i < AppendQueue.SEPARATE_WRITES_MAX; i++) {
      tellAs("greedy", ENTITY, Action.ADD_IN_TRANSACTION, 1);
    }
    tellAs("greedy", longId, Action.ADD_ONE_BY_ONE, third);
    AwaitedReply<Long> waiting = addBatched("greedy", longId);
    allSent.complete(null);

    assertThat(waiting.await()).isEqualTo("COORDINATOR_LOAD_IN_PROGRESS");
  }

  private void serveWithCompactionBehind() {
    serve(1);
    partition.configure(
        LogConfig.of(
            Map.of("cleanup.policy", "compact", "max.message.bytes", "11000000"),
            Settings.defaults()));
    partition.reportSize(10_000_000_000L);
  }

  private AwaitedReply<Long> addBatched(String account) {
    return addBatched(account, ENTITY);
  }

  private AwaitedReply<Long> addBatched(String account, String entityId) {
    AwaitedReply<Long> reply = new AwaitedReply<>();
    broker.runtime.tell(new Counters.Request(entityId, Action.ADD, 1, reply.batchedFor(account)));
    return reply;
  }

  @Test
  void oneAccountCannotTakeAllPlacesInTheQueue() {
    serve(1);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    Runnable block =
        () -> {
          busy.complete(null);
          allSent.join();
        };
    broker.runtime.tell(new Counters.Request(ENTITY, Action.READ, 0, Counters.onResponse(block)));
    busy.join();
    for (int i = 0; i < CoordinatorHandle.REQUESTS_MAX; i++) {
      tellAs("greedy", ENTITY, Action.READ, 0);
    }
    boolean greedyWaits = tellAs("greedy", ENTITY, Action.READ, 0).isOpen();
    AwaitedReply<Long> other = tellAs("modest", otherEntity(), Action.READ, 0);
    allSent.complete(null);

    assertThat(greedyWaits).isFalse();
    assertThat(other.await()).isEqualTo("0");
  }

  @Test
  void anEntityWithSlowRequestsLetsOthersGoFirst() {
    serve(1);
    Queue<String> order = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    for (int i = 0; i < 20; i++) {
      broker.runtime.tell(
          new Counters.Request(
              ENTITY,
              Action.READ,
              0,
              Counters.onResponse(() -> {
                allSent.join();
                workFor(CoordinatorTurns.TURN.dividedBy(4));
                order.add("slow");
              })));
    }
    broker.runtime.tell(
        new Counters.Request(
            otherEntity(), Action.READ, 0, Counters.onResponse(() -> order.add("other"))));
    AwaitedReply<Long> last = broker.tell(ENTITY, Action.READ, 0);
    allSent.complete(null);

    assertThat(last.await()).isEqualTo("0");
    assertThat(order).hasSize(21).endsWith("slow");
  }

  @Test
  void slowResponsesThatWaitedForACommitLetOthersGoFirst() {
    serve(1);
    partition.hold();
    broker.tell(ENTITY, Action.ADD, 1);
    Queue<String> order = new ConcurrentLinkedQueue<>();
    List<String> slow = IntStream.range(0, 10).mapToObj(i -> "slow-" + i).toList();
    for (String name : slow) {
      Runnable respond =
          () -> {
            workFor(CoordinatorTurns.TURN);
            order.add(name);
          };
      broker.runtime.tell(
          new Counters.Request(ENTITY, Action.READ, 0, Counters.onResponse(respond).paidBy("eve")));
    }
    tellAs("eve", ENTITY, Action.REFUSE, 0).await();
    broker.runtime.tell(
        new Counters.Request(
            ENTITY, Action.READ, 0, Counters.onResponse(() -> order.add("other")).paidBy("bob")));
    tellAs("bob", ENTITY, Action.REFUSE, 0).await();
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);

    partition.commit();

    Patience.await("all have their responses", () -> order.size() == 11);
    assertThat(order).containsSubsequence(slow).endsWith("slow-9");
  }

  @Test
  void aRequestIsToldThatItWaitsForACommit() {
    serve(1);
    partition.hold();
    Queue<Action> told = new ConcurrentLinkedQueue<>();
    for (Action action : List.of(Action.ADD, Action.READ)) {
      ResponseCallback<Long> reply =
          new ResponseCallback<>() {
            @Override
            public void awaitsCommit() {
              told.add(action);
            }

            @Override
            public void send(Long sum) {}

            @Override
            public void refuse(ErrorCode error, @Nullable String message) {}
          };
      broker.runtime.tell(new Counters.Request(ENTITY, action, 1, reply));
    }

    broker.tell(ENTITY, Action.REFUSE, 0).await();

    assertThat(told).containsExactly(Action.ADD, Action.READ);
  }

  @Test
  void aRequestThatWasGivenUpIsDropped() {
    serve(1);
    ResponseCallback<Long> givenUp =
        new ResponseCallback<>() {
          @Override
          public void whenGivenUp(Runnable action) {
            action.run();
          }

          @Override
          public void send(Long response) {}

          @Override
          public void refuse(ErrorCode error, @Nullable String message) {}
        };
    broker.runtime.tell(
        new Counters.Request(
            ENTITY, Action.READ, 0, Counters.onResponse(() -> workFor(CoordinatorTurns.TURN))));

    broker.runtime.tell(new Counters.Request(ENTITY, Action.ADD, 5, givenUp));

    assertThat(add(1)).isEqualTo("1");
  }

  @Test
  void aSlowRoundOverEntitiesLetsRequestsGoFirst() {
    serve(1);
    add(1);
    broker.tell(otherEntity(), Action.ADD, 1).await();
    Queue<String> order = new ConcurrentLinkedQueue<>();

    CompletionStage<?> round =
        broker.runtime.collect(counter -> {
          broker.runtime.tell(
              new Counters.Request(
                  ENTITY, Action.READ, 0, Counters.onResponse(() -> order.add("request"))));
          workFor(CoordinatorTurns.TURN);
          return order.add("entity");
        });

    assertThat(round).succeedsWithin(20, TimeUnit.SECONDS);
    assertThat(order).startsWith("entity", "request", "entity");
  }

  @Test
  void aQueryEndsWithItsTimeout() {
    serve(1);
    List<String> names = names("entity", 20);
    names.forEach(name -> broker.tell(name, Action.ADD, 1).await());
    CompletableFuture<CompletableFuture<?>> result = new CompletableFuture<>();
    Queue<String> asked = new ConcurrentLinkedQueue<>();

    result.complete(
        broker
            .runtime
            .collect(counter -> {
              result.join().completeExceptionally(new TimeoutException());
              return asked.add(counter.entityId());
            })
            .toCompletableFuture());

    assertThat(entityIds()).containsAll(names);
    assertThat(asked).hasSize(1);
  }

  @Test
  @Tag("pre-merge")
  void slowTimersOfOneAccountLetThoseOfAnotherGoFirst() {
    serve(1);
    Queue<String> order = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    broker.runtime.tell(
        new Counters.Request(ENTITY, Action.READ, 0, Counters.onResponse(allSent::join)));
    Runnable slow =
        () -> {
          workFor(CoordinatorTurns.TURN);
          order.add("slow");
        };
    names("greedy", 20).forEach(name -> runLater("greedy", name, slow));
    runLater("modest", names("modest", 1).get(0), () -> order.add("other"));
    allSent.complete(null);

    Patience.await("all have fired", () -> order.size() == 21);
    assertThat(order.stream().limit(10)).contains("other");
  }

  @Test
  @Tag("pre-merge")
  void loadedEntitiesThatAreSlowForTheFirstTimeDoNotHoldUpThoseInUse() {
    List<String> inUse = names("modest", 10);
    names(Counters.SLOW, 20).forEach(name -> partition.store(batch(name, 1)));
    inUse.forEach(name -> partition.store(batch(name, 1)));
    serve(1);
    inUse.forEach(name -> tellAs("modest", name, Action.READ_LATER, 1).await());

    assertThat(orderOfSeeingATopic().subList(0, 20)).containsAll(inUse);
  }

  @Test
  @Tag("pre-merge")
  void loadedEntitiesThatWereSlowDoNotHoldUpTheOthers() {
    List<String> quick = names("quick", 10);
    names(Counters.SLOW, 20).forEach(name -> partition.store(batch(name, 1)));
    quick.forEach(name -> partition.store(batch(name, 1)));
    serve(1);
    orderOfSeeingATopic();
    broker.publish(new TopicEvent.TopicDeleted(new TopicId(3, 4)));

    assertThat(orderOfSeeing(false).subList(0, 20)).containsAll(quick);
  }

  private List<String> orderOfSeeingATopic() {
    broker.createTopic("new");
    return orderOfSeeing(true);
  }

  /** The entities in the order in which they see that the topic "new" exists, or is gone. */
  private List<String> orderOfSeeing(boolean exists) {
    Map<String, Long> seen = new ConcurrentHashMap<>();
    Patience.await(
        "all have the image",
        () ->
            collect(
                    one -> {
                      seen.put(one.entityId(), one.imageNanos());
                      boolean knows = TopicsImage.of(one.image()).find("new") != null;
                      return knows == exists ? null : one.entityId();
                    })
                .isEmpty());
    return seen.keySet().stream().sorted(Comparator.comparing(seen::get)).toList();
  }

  private void runLater(String account, String entityId, Runnable work) {
    broker.runtime.tell(
        new Counters.Request(
            entityId, Action.READ_LATER, 1, Counters.onResponse(work).paidBy(account)));
  }

  /** Entities of the first partition. */
  private static List<String> names(String prefix, int count) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + "-" + i)
        .filter(name -> CoordinatorTopic.partitionOf(name, CoordinatorFixture.PARTITIONS) == 0)
        .limit(count)
        .toList();
  }

  @Test
  void aCoordinatorThatFailsAtItsStartHoldsUpNoOther() {
    broker.createTopic();
    partition.store(batch(Counters.UNSTARTABLE, 1));
    broker.keepLoads();
    broker.lead(0, 1);
    Patience.await("the load has begun", () -> broker.keptLoads() == 1);
    AwaitedReply<Long> held = broker.tell(ENTITY, Action.READ, 0);
    broker.runLoads();
    assertThat(held.await()).isEqualTo("NOT_COORDINATOR");

    broker.lead(1, 1);

    assertThat(broker.askUntilServed(CoordinatorFixture.entityOf(1), Action.READ, 0))
        .isEqualTo("0");
  }

  static void workFor(Duration time) {
    long endNanos = SystemClock.INSTANCE.nanoTime() + time.toNanos();
    while (SystemClock.INSTANCE.nanoTime() - endNanos < 0) {
      Thread.onSpinWait();
    }
  }

  /** Timers remove offsets and members, and no refusal slows them down. */
  @Test
  void timersWaitWhileTheBacklogIsFull() {
    serve(1);
    broker.lead(1, 1);
    String elsewhere = CoordinatorFixture.entityOf(1);
    broker.askUntilServed(elsewhere, Action.READ, 0);
    partition.hold();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    CompletableFuture<Void> fired = new CompletableFuture<>();
    broker.runtime.tell(
        new Counters.Request(entityId("gate"), Action.READ, 0, Counters.onResponse(allSent::join)));
    broker.runtime.tell(
        new Counters.Request(
            otherEntity(), Action.READ_LATER, 1, Counters.onResponse(() -> fired.complete(null))));
    broker.tell(ENTITY, Action.ADD_ONE_BY_ONE, 10_000);
    allSent.complete(null);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);

    assertThat(broker.tell(elsewhere, Action.READ_LATER, 100).await()).isEqualTo("0");

    assertThat(fired).isNotDone();
    partition.commit();
    Patience.await("the timer has fired", fired::isDone);
  }

  @Test
  void storedEntitiesAreListedWithoutLoadingASecondCopyOfThem() {
    partition.lead(1);
    partition.store(batch(ENTITY, 1));

    assertThat(broker.runtime.storedIn(Objects.requireNonNull(partition.view().log())))
        .containsExactly(ENTITY);

    assertThat(broker.createdMachines).hasValue(0);
  }

  /** Returns the response to a large write, which waits for the replicas. */
  private AwaitedReply<Long> fillBacklog() {
    partition.hold();
    AwaitedReply<Long> large = broker.tell(ENTITY, Action.ADD_ONE_BY_ONE, 10_000);
    Patience.await("the append is there", () -> partition.unansweredAppends() == 1);
    return large;
  }

  private AwaitedReply<Long> tellAs(String account, String entityId, Action action, long amount) {
    AwaitedReply<Long> reply = new AwaitedReply<>();
    broker.runtime.tell(new Counters.Request(entityId, action, amount, reply.paidBy(account)));
    return reply;
  }

  private void serve(int leaderEpoch) {
    broker.createTopic();
    broker.lead(0, leaderEpoch);
    assertThat(broker.askUntilServed(ENTITY, Action.READ, 0)).isEqualTo("0");
  }

  /** Another broker leads for one epoch. */
  private void leaveAndReturn(int leaderEpoch) {
    partition.follow(leaderEpoch - 1);
    broker.elect(0, CoordinatorFixture.OTHER, leaderEpoch - 1);
    broker.lead(0, leaderEpoch);
  }

  private String add(long amount) {
    return broker.tell(ENTITY, Action.ADD, amount).await();
  }

  private String answer() {
    return broker.tell(ENTITY, Action.READ, 0).await();
  }

  private boolean loading() {
    return answer().equals("COORDINATOR_LOAD_IN_PROGRESS");
  }

  private List<String> entityIds() {
    return collect(Counter::entityId);
  }

  private List<String> collect(Function<Counter, @Nullable String> query) {
    try {
      return broker.runtime.collect(query).toCompletableFuture().get(60, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  /** Another entity of the same partition. */
  private static String otherEntity() {
    return entityId("other");
  }

  /** One that cannot be made again after a fault, of the same partition. */
  private static String doomedEntity() {
    return entityId("doomed");
  }

  private static String entityId(String prefix) {
    for (int i = 0; ; i++) {
      if (CoordinatorTopic.partitionOf(prefix + i, CoordinatorFixture.PARTITIONS) == 0) {
        return prefix + i;
      }
    }
  }

  private static ByteBuffer batch(String entityId, long amount) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(
          1,
          ByteBuffer.wrap(entityId.getBytes(StandardCharsets.UTF_8)),
          ByteBuffer.allocate(Long.BYTES).putLong(0, amount),
          List.of());
      return builder.build();
    }
  }
}
