package dev.ritsem.broker.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.MarkerOfPartition;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.RecordMarkers;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.transaction.BrokerBatches.Batch;
import dev.ritsem.broker.server.transaction.MarkerCore.Marker;
import dev.ritsem.broker.server.transaction.MarkerCore.Steps;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkerCoreTest {
  private static final int BROKERS = 3;
  private static final int PARTITIONS = 6;

  private final CoreController controller = CoreController.ofBrokers(BROKERS);
  private final MarkerCore core = new MarkerCore();
  private long nowMs = 1_000;

  MarkerCoreTest() {
    controller.create(new NewTopic("t", PARTITIONS, BROKERS, new TreeMap<>()));
    core.imageChanged(controller.image());
  }

  @Test
  void theBacklogOfOneAccountDoesNotDelayAnother() {
    for (int i = 0; i < 2 * BrokerBatches.IN_FLIGHT_MAX * BrokerBatches.SIZE_MAX; i++) {
      core.send(markers("many-" + i, 5, partitions(1), "eve"), nowMs);
    }
    PendingMarkers other = markers("a", 5, partitions(1));
    core.send(other, nowMs);

    assertThat(steps().requests().get(0).items().get(1).end()).isEqualTo(other.end());
  }

  @Test
  void eachLeaderGetsTheMarkersOfItsPartitionsAndTheCoordinatorIsNotifiedAtTheEnd() {
    PendingMarkers all = markers("a", 5, partitions(PARTITIONS));
    core.send(all, nowMs);

    Steps first = steps();

    assertThat(first.done()).isEmpty();
    assertThat(first.requests()).extracting(Batch::to).doesNotHaveDuplicates().hasSize(BROKERS);
    for (Batch<Marker> delivery : first.requests()) {
      assertThat(delivery.items()).hasSize(1);
      Marker sent = delivery.items().get(0);
      assertThat(sent.end())
          .isEqualTo(new TransactionEnd(producerId("a"), (short) 3, 5, true, (short) 2));
      assertThat(sent.partitions())
          .allSatisfy(partition -> assertThat(leader(partition)).isEqualTo(delivery.to()));
    }
    first.requests().subList(1, BROKERS).forEach(delivery -> answer(delivery, ErrorCode.NONE));
    assertThat(steps().done()).as("one broker has not answered").isEmpty();
    answer(first.requests().get(0), ErrorCode.NONE);
    assertThat(steps().done()).containsExactly(all);
    core.notified(all, ErrorCode.NONE, nowMs);
    assertThat(core.isIdle()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NOT_LEADER_OR_FOLLOWER",
        "UNKNOWN_TOPIC_OR_PARTITION",
        "NOT_ENOUGH_REPLICAS",
        "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
        "REQUEST_TIMED_OUT",
        "KAFKA_STORAGE_ERROR",
        "COORDINATOR_LOAD_IN_PROGRESS",
        "UNKNOWN_SERVER_ERROR"
      })
  void tries_again_after_a_pause_that_grows_up_to_a_bound(ErrorCode error) {
    core.send(markers("a", 5, partitions(1)), nowMs);
    Batch<Marker> delivery = only(steps());
    List<Long> pauses = new ArrayList<>();
    for (int attempt = 0; attempt < 9; attempt++) {
      answer(delivery, error);
      assertThat(steps().requests()).as("not before its time").isEmpty();
      pauses.add(core.nextDeadlineMs() - nowMs);
      nowMs = core.nextDeadlineMs();
      delivery = only(steps());
    }
    assertThat(pauses).containsExactly(20L, 40L, 80L, 160L, 320L, 640L, 1_000L, 1_000L, 1_000L);
    answer(delivery, ErrorCode.NONE);
    assertThat(steps().done()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"INVALID_PRODUCER_EPOCH", "TRANSACTION_COORDINATOR_FENCED"})
  void aPartitionWithANewerEpochNeedsNoMarker(ErrorCode error) {
    core.send(markers("a", 5, partitions(1)), nowMs);
    answer(only(steps()), error);

    assertThat(steps().done()).hasSize(1);
  }

  @Test
  void aFailedRequestIsRepeatedToTheLeaderOfTheNewestImage() {
    core.send(markers("a", 5, partitions(1)), nowMs);
    Batch<Marker> lost = only(steps());

    fence(lost.to());
    core.answered(lost, Map.of(), nowMs);
    assertThat(steps().requests()).isEmpty();
    nowMs += MarkerCore.BACKOFF.pauseMs(1);
    Batch<Marker> again = only(steps());

    assertThat(again.items()).isEqualTo(lost.items());
    assertThat(again.to()).isNotEqualTo(lost.to()).isEqualTo(leader(partition(0)));
    answer(again, ErrorCode.NONE);
    assertThat(steps().done()).hasSize(1);
  }

  @Test
  void aPartitionThatWasDeletedIsDoneWhenTheImageHasItsMarker() {
    PendingMarkers markers = markers("a", 5, partitions(2));
    core.send(markers, nowMs);
    Steps sent = steps();
    controller.ask(new DeleteTopics(List.of(TopicRef.named("t")), null));
    core.imageChanged(controller.image());
    sent.requests().forEach(one -> answer(one, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(sent.asksVersion() || steps().asksVersion()).as("the image had all").isFalse();

    nowMs = core.nextDeadlineMs();
    assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(), true));
    core.versionKnown(controller.image().version());
    passTimeInVain(5_000);
    List<MarkerOfPartition> unrecorded = core.takeUnrecorded();
    assertThat(unrecorded)
        .extracting(MarkerOfPartition::marker)
        .containsExactly(markers.end(), markers.end());
    passTimeInVain(5_000);
    assertThat(core.takeUnrecorded()).as("one request at a time").isEmpty();
    core.recordingEnded();
    assertThat(core.takeUnrecorded()).as("the request has failed").isEqualTo(unrecorded);
    controller.ask(new RecordMarkers(unrecorded));
    core.imageChanged(controller.image());
    List<PendingMarkers> done = new ArrayList<>();
    while (done.isEmpty()) {
      nowMs = core.nextDeadlineMs();
      Steps steps = steps();
      assertThat(steps.requests()).isEmpty();
      assertThat(steps.asksVersion()).isFalse();
      done.addAll(steps.done());
    }
    assertThat(done).containsExactly(markers);
  }

  /**
   * The broker that had the partition added knows a topic that was created just now; the image of
   * the coordinator's broker is behind, for however long.
   */
  @Test
  void aPartitionThatTheImageDoesNotHaveYetGetsItsMarkerAllTheSame() {
    PendingMarkers markers = markers("a", 5, Set.of(new TopicPartition("new", 0)));
    controller.create(new NewTopic("new", 1, BROKERS, new TreeMap<>()));
    core.send(markers, nowMs);
    assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(), true));
    passTimeInVain(60_000);
    core.versionNotKnown();
    nowMs = core.nextDeadlineMs();
    assertThat(steps().asksVersion()).as("the controller has not answered").isTrue();
    core.versionKnown(controller.image().version());
    passTimeInVain(60_000);

    core.imageChanged(controller.image());
    nowMs = core.nextDeadlineMs();
    answer(only(steps()), ErrorCode.NONE);
    assertThat(steps().done()).containsExactly(markers);
  }

  private void passTimeInVain(long forMs) {
    long untilMs = nowMs + forMs;
    while (nowMs < untilMs) {
      nowMs = core.nextDeadlineMs();
      assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(), false));
    }
  }

  @Test
  void knowledgeOfOneTransactionDoesNotApplyToALaterOne() {
    PendingMarkers first = markers("a", 5, Set.of(new TopicPartition("gone", 0)));
    core.send(first, nowMs);
    assertThat(steps().asksVersion()).isTrue();
    PendingMarkers second = markers("b", 5, Set.of(new TopicPartition("new", 0)));
    core.send(second, nowMs);
    assertThat(steps().asksVersion()).as("one question at a time").isFalse();
    core.versionKnown(controller.image().version());
    nowMs = core.nextDeadlineMs();

    assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(first), true));
  }

  @Test
  void markersOfAStoppedCoordinatorAreDropped() {
    core.send(markers("a", 5, partitions(1)), nowMs);
    Batch<Marker> delivery = only(steps());

    core.forget("a", 4);
    assertThat(core.isIdle()).as("an older one knows nothing of this").isFalse();
    core.forget("a", 5);
    assertThat(core.isIdle()).isTrue();
    answer(delivery, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(core.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(), false));
  }

  @Test
  void theCoordinatorIsNotifiedUntilItResponds() {
    PendingMarkers markers = markers("a", 5, partitions(1));
    core.send(markers, nowMs);
    answer(only(steps()), ErrorCode.NONE);
    assertThat(steps().done()).containsExactly(markers);

    core.notified(markers, ErrorCode.COORDINATOR_NOT_AVAILABLE, nowMs);
    assertThat(steps().done()).isEmpty();
    nowMs += MarkerCore.BACKOFF.pauseMs(1);
    assertThat(steps()).isEqualTo(new Steps(List.of(), List.of(markers), false));
    core.notified(markers, ErrorCode.NOT_COORDINATOR, nowMs);
    assertThat(core.isIdle()).isTrue();
  }

  @Test
  void manyTransactionsGoInFewBatches() {
    List<PendingMarkers> sent = new ArrayList<>();
    List<Batch<Marker>> first = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      PendingMarkers one = markers("id-" + i, 5, partitions(PARTITIONS));
      sent.add(one);
      core.send(one, nowMs);
      if (i < BrokerBatches.IN_FLIGHT_MAX) {
        List<Batch<Marker>> requests = steps().requests();
        assertThat(requests).hasSize(BROKERS);
        first.addAll(requests);
      } else {
        assertThat(steps().requests()).as("so many are on their way already").isEmpty();
      }
    }
    first.forEach(request -> answer(request, ErrorCode.NONE));
    Steps second = steps();
    List<Batch<Marker>> next = second.requests();
    assertThat(next).hasSizeLessThan(30);
    assertThat(next)
        .allSatisfy(delivery -> assertThat(size(delivery)).isBetween(1, BrokerBatches.SIZE_MAX));
    next.forEach(delivery -> answer(delivery, ErrorCode.NONE));
    List<PendingMarkers> done = new ArrayList<>(second.done());
    done.addAll(steps().done());
    assertThat(done.size()).isEqualTo(sent.size());
    assertThat(new HashSet<>(done)).isEqualTo(new HashSet<>(sent));
  }

  /**
   * With random errors and changes of leaders, each decision is executed exactly once in the end.
   */
  @Test
  @Tag("pre-merge")
  void everyDecisionIsCarriedOut() {
    Seeds.forEach(MarkerCoreTest.class, 20, seed -> new MarkerCoreTest().carriesOut(seed));
  }

  private void carriesOut(long seed) {
    Random random = Seeds.random(seed);
    Map<String, PendingMarkers> open = new HashMap<>();
    Map<String, Set<TopicPartition>> written = new HashMap<>();
    List<Batch<Marker>> onTheirWay = new ArrayList<>();
    for (int step = 0; step < 2_000; step++) {
      boolean quiet = step > 1_500;
      int choice = random.nextInt(10);
      if (choice < 3 && !quiet) {
        String id = "id-" + random.nextInt(20);
        PendingMarkers one = markers(id, step, partitions(1 + random.nextInt(PARTITIONS)));
        open.put(id, one);
        written.put(id, new HashSet<>());
        core.send(one, nowMs);
      } else if (choice == 3 && !quiet && random.nextInt(5) == 0) {
        BrokerId broker = new BrokerId(1 + random.nextInt(BROKERS));
        fence(broker);
        BrokerRegistration known =
            Objects.requireNonNull(BrokersImage.of(controller.image()).find(broker));
        controller.ask(new UnfenceBroker(broker, known.epoch()));
      } else if (choice == 4 && !quiet && random.nextInt(5) == 0 && !open.isEmpty()) {
        PendingMarkers lost = open.values().iterator().next();
        open.remove(lost.transactionalId());
        core.forget(lost.transactionalId(), lost.coordinatorEpoch());
      } else if (!onTheirWay.isEmpty()) {
        Batch<Marker> delivery = onTheirWay.remove(random.nextInt(onTheirWay.size()));
        boolean lost = !quiet && random.nextInt(4) == 0;
        core.answered(
            delivery, lost ? Map.of() : answers(delivery, open, written, random, quiet), nowMs);
      }
      nowMs += random.nextInt(quiet ? 2_000 : 100);
      core.imageChanged(controller.image());
      Steps steps = steps();
      onTheirWay.addAll(steps.requests());
      for (PendingMarkers done : steps.done()) {
        assertThat(done).isEqualTo(open.get(done.transactionalId()));
        assertThat(written.get(done.transactionalId())).containsAll(done.partitions());
        boolean heard = quiet || random.nextBoolean();
        core.notified(done, heard ? ErrorCode.NONE : ErrorCode.NOT_ENOUGH_REPLICAS, nowMs);
        if (heard) {
          open.remove(done.transactionalId());
        }
      }
    }
    assertThat(open).isEmpty();
    assertThat(core.isIdle()).isTrue();
  }

  private static Map<Long, Map<TopicPartition, ErrorCode>> answers(
      Batch<Marker> delivery,
      Map<String, PendingMarkers> open,
      Map<String, Set<TopicPartition>> written,
      Random random,
      boolean quiet) {
    Map<Long, Map<TopicPartition, ErrorCode>> errors = new HashMap<>();
    for (Marker marker : delivery.items()) {
      Map<TopicPartition, ErrorCode> ofProducer = new HashMap<>();
      errors.put(marker.end().producerId(), ofProducer);
      for (TopicPartition partition : marker.partitions()) {
        boolean fine = quiet || random.nextInt(3) > 0;
        ofProducer.put(partition, fine ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER);
        if (fine) {
          // The coordinator epochs distinguish the decisions here.
          open.values().stream()
              .filter(one -> one.coordinatorEpoch() == marker.end().coordinatorEpoch())
              .forEach(
                  one -> Objects.requireNonNull(written.get(one.transactionalId())).add(partition));
        }
      }
    }
    return errors;
  }

  private Steps steps() {
    return core.steps(nowMs);
  }

  private void answer(Batch<Marker> delivery, ErrorCode error) {
    Map<Long, Map<TopicPartition, ErrorCode>> errors = new HashMap<>();
    for (Marker marker : delivery.items()) {
      Map<TopicPartition, ErrorCode> ofProducer = new HashMap<>();
      marker.partitions().forEach(partition -> ofProducer.put(partition, error));
      errors.put(marker.end().producerId(), ofProducer);
    }
    core.answered(delivery, errors, nowMs);
  }

  private void fence(BrokerId broker) {
    BrokerRegistration known =
        Objects.requireNonNull(BrokersImage.of(controller.image()).find(broker));
    controller.ask(new FenceBroker(broker, known.epoch()));
    core.imageChanged(controller.image());
  }

  private BrokerId leader(TopicPartition partition) {
    return Objects.requireNonNull(
        Objects.requireNonNull(TopicsImage.of(controller.image()).partition(partition)).leader());
  }

  private static Batch<Marker> only(Steps steps) {
    assertThat(steps.requests()).hasSize(1);
    return steps.requests().get(0);
  }

  private static int size(Batch<Marker> delivery) {
    return delivery.items().stream().mapToInt(one -> one.partitions().size()).sum();
  }

  private static PendingMarkers markers(
      String transactionalId, int coordinatorEpoch, Set<TopicPartition> partitions) {
    return markers(transactionalId, coordinatorEpoch, partitions, "ada");
  }

  private static PendingMarkers markers(
      String transactionalId,
      int coordinatorEpoch,
      Set<TopicPartition> partitions,
      String account) {
    return new PendingMarkers(
        transactionalId,
        producerId(transactionalId),
        (short) 3,
        true,
        coordinatorEpoch,
        (short) 2,
        partitions,
        1,
        account);
  }

  private static long producerId(String transactionalId) {
    return Integer.toUnsignedLong(transactionalId.hashCode());
  }

  private static Set<TopicPartition> partitions(int count) {
    return IntStream.range(0, count)
        .mapToObj(MarkerCoreTest::partition)
        .collect(Collectors.toSet());
  }

  private static TopicPartition partition(int number) {
    return new TopicPartition("t", number);
  }
}
