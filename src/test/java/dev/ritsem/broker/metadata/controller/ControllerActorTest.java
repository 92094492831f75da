package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.eventstream.EventStream;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akka.persistence.testkit.javadsl.PersistenceTestKit;
import akka.persistence.testkit.javadsl.SnapshotTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.feature.SupportedFeatures;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.producer.ProducerIdControl;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ConfirmVersion;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testing.TestActors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ControllerActorTest {
  /** With a generator that always returns 0. */
  private static final long FIRST_BLOCK = 1L << 40;

  private static final BrokerId NODE = new BrokerId(1);
  private static final long ANSWER_MAX_S = 60;

  @RegisterExtension final TestActors actors = TestActors.with(config());

  private final PersistenceTestKit journal = PersistenceTestKit.create(actors.system());
  private final ImagePublisher publisher = new ImagePublisher();
  private final Random random = Seeds.random(11);
  private int lives;

  /** Of the newest controller. */
  private ControllerEntrance entrance = new ControllerEntrance();

  private static Config config() {
    return MetadataSerializer.config()
        .withFallback(
            ConfigFactory.parseResources("ritsem-akka.conf")
                .withOnlyPath("ritsem.controller-dispatcher"))
        .withFallback(PersistenceTestKitPlugin.config())
        .withFallback(PersistenceTestKitSnapshotPlugin.config())
        .withFallback(
            ConfigFactory.parseString(
                """
                akka.persistence.testkit.events.serialize = true
                akka.persistence.testkit.snapshots.serialize = true
                """));
  }

  @Test
  void formatsANewClusterAndStartsAnEpoch() throws Exception {
    List<ClusterImage> seen = new CopyOnWriteArrayList<>();
    publisher.subscribe(seen::add);
    Controller controller = controller(1_000);

    registerNode(controller);

    ClusterImage image = publisher.current();
    assertThat(image.clusterId()).isEqualTo(ClusterFixture.CLUSTER_ID);
    assertThat(image.controllerId()).isEqualTo(NODE);
    assertThat(image.controllerEpoch()).isEqualTo(1);
    assertThat(FeaturesImage.of(image).finalized()).hasSameSizeAs(SupportedFeatures.ALL);
    assertThat(seen).extracting(ClusterImage::version).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aResponseFollowsThePublishedImage() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);

    TopicResult created = answer(create(controller, "a")).get(0);
    assertThat(published("a").id()).isEqualTo(created.id());

    answer(
        controller.ask(
            new CreatePartitions(List.of(NewPartitions.increaseTo("a", 4)), false, null)));
    assertThat(published("a").partitions()).hasSize(4);

    answer(
        controller.ask(
            new AlterTopicConfigs(
                List.of(
                    ConfigAlteration.incremental(
                        "a", List.of(ConfigOperation.set("retention.ms", "5")))),
                false)));
    assertThat(published("a").configs()).isEqualTo(Map.of("retention.ms", "5"));

    answer(controller.ask(new DeleteTopics(List.of(TopicRef.of(created.id())), null)));
    assertThat(TopicsImage.of(publisher.current()).find("a")).isNull();
  }

  @Test
  void startsANewEpochWhenABrokerHasANewerImage() throws Exception {
    ActorRef<ControllerActor.Command> actor = spawn(1_000);
    Controller controller = new ControllerProxy(actor, actors.system(), publisher);
    registerNode(controller);
    int epoch = publisher.current().controllerEpoch();

    actor.tell(new ControllerActor.NewerImage(publisher.current().version()));
    answer(create(controller, "a"));
    assertThat(publisher.current().controllerEpoch()).isEqualTo(epoch);

    actor.tell(new ControllerActor.NewerImage(publisher.current().version() + 1));
    answer(create(controller, "b"));
    assertThat(publisher.current().controllerEpoch()).isEqualTo(epoch + 1);
  }

  @Test
  void startsANewEpochWhenItsWriterHasStopped() throws Exception {
    registerNode(controller(1_000));
    int epoch = publisher.current().controllerEpoch();

    actors.system().eventStream().tell(new EventStream.Publish<>(new QuorumNode.WriterStopped()));

    Patience.await("a new epoch", () -> publisher.current().controllerEpoch() == epoch + 1);
  }

  @Test
  void aRestartPreservesAllAcknowledgedChanges() throws Exception {
    ActorRef<ControllerActor.Command> first = spawn(1_000);
    Controller controller = new ControllerProxy(first, actors.system(), publisher);
    registerNode(controller);
    answer(create(controller, "a"));
    long block = answer(controller.ask(new ReserveProducerIds()));
    ClusterImage before = publisher.current();
    stop(first);

    ImagePublisher republished = new ImagePublisher();
    Controller again = new ControllerProxy(spawn(1_000, republished), actors.system(), republished);

    assertThat(answer(again.ask(new ReserveProducerIds()))).isEqualTo(block + 1_000);
    ClusterImage after = republished.current();
    assertThat(TopicsImage.of(after)).isEqualTo(TopicsImage.of(before));
    assertThat(BrokersImage.of(after).byId()).isEqualTo(BrokersImage.of(before).byId());
    assertThat(after.controllerEpoch()).isEqualTo(before.controllerEpoch() + 1);
  }

  @Test
  void recoversFromSnapshotsAndTheFewEventsAfterThem() throws Exception {
    ActorRef<ControllerActor.Command> first = spawn(3);
    Controller controller = new ControllerProxy(first, actors.system(), publisher);
    registerNode(controller);
    for (int topic = 0; topic < 20; topic++) {
      answer(create(controller, "topic-" + topic));
    }
    // Akka skips a snapshot while it deletes the previous one's events, until more events arrive.
    Patience.awaitAsserted(() -> {
      answer(controller.ask(new ReserveProducerIds()));
      assertThat(journal.persistedInStorage(ControllerActor.PERSISTENCE_ID.id()))
          .as("events that two snapshots have made superfluous are gone")
          .hasSizeLessThan(15);
    });
    ClusterImage before = publisher.current();
    stop(first);

    ImagePublisher republished = new ImagePublisher();
    registerNode(new ControllerProxy(spawn(3, republished), actors.system(), republished));

    assertThat(TopicsImage.of(republished.current())).isEqualTo(TopicsImage.of(before));
    assertThat(republished.current().version()).isGreaterThan(before.version());
  }

  @Test
  @Tag("pre-merge")
  void largeEventsAreFollowedByASnapshotBeforeTheirReplayWouldFillTheHeap() throws Exception {
    TopicId id = new TopicId(1, 1);
    // Each counts as three tenths of the limit.
    String value = "x".repeat((int) (OperationLimit.REPLAYED_METADATA.bytes() / 10));
    List<MetadataEvent> events =
        List.of(
            new TopicCreated(
                new TopicImage(
                    "a",
                    id,
                    List.of(PartitionRegistration.initial(List.of(NODE), List.of(NODE))),
                    Map.of("large", value))),
            new TopicDeleted(id));
    SubjectControl churn =
        decisions ->
            decisions.on(Slow.class, (image, request) -> new ControllerResult<>(events, 1));
    ControllerCore core = new ControllerCore(List.of(new ProducerIdControl(() -> 0), churn));
    ActorRef<ControllerActor.Command> first =
        spawnIn(deployment(), ClusterFixture.settings(), core, publisher);
    Controller controller = new ControllerProxy(first, actors.system(), publisher);
    for (int i = 0; i < 5; i++) {
      answer(controller.ask(new Slow()));
    }
    long block = answer(controller.ask(new ReserveProducerIds()));
    stop(first);

    assertThat(
            SnapshotTestKit.create(actors.system())
                .persistedInStorage(ControllerActor.PERSISTENCE_ID.id()))
        .hasSize(1);
    ImagePublisher republished = new ImagePublisher();
    Controller again = new ControllerProxy(spawn(1_000, republished), actors.system(), republished);
    // After the usual timeout, a retry during the slow recovery would take another block.
    assertThat(answer(again.ask(new ReserveProducerIds(), Duration.ofSeconds(ANSWER_MAX_S))))
        .isEqualTo(block + 1_000);
    assertThat(TopicsImage.of(republished.current()).find("a")).isNull();
  }

  @Test
  void earlyRequestsAreAnsweredInOrder() throws Exception {
    Controller controller = controller(1_000);
    List<CompletionStage<Long>> blocks = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      blocks.add(controller.ask(new ReserveProducerIds()));
    }

    for (int i = 0; i < 200; i++) {
      assertThat(answer(blocks.get(i))).isEqualTo(answer(blocks.getFirst()) + i * 1_000L);
    }
  }

  @Test
  void aNodesRequestOvertakesTheWaitingOnesOfClients() throws Exception {
    CompletableFuture<Integer> allSent = new CompletableFuture<>();
    Controller controller = busyUntil(allSent);
    List<CompletionStage<Long>> ofClient =
        Stream.generate(() -> controller.onBehalfOf("eve", "eve").ask(new ReserveProducerIds()))
            .limit(50)
            .toList();
    CompletionStage<Long> own = controller.ask(new ReserveProducerIds());
    CompletionStage<Long> report = controller.onBehalfOfNode(NODE).ask(new ReserveProducerIds());
    allSent.complete(1);

    assertThat(List.of(answer(own), answer(report)))
        .allMatch(block -> block <= FIRST_BLOCK + 3_000);
    List<Long> blocks = new ArrayList<>();
    for (CompletionStage<Long> block : ofClient) {
      blocks.add(answer(block));
    }
    assertThat(blocks).isSorted();
  }

  @Test
  void accountsTakeTurnsAndTheRequestsOfEachStayInOrder() throws Exception {
    CompletableFuture<Integer> allSent = new CompletableFuture<>();
    Controller controller = busyUntil(allSent);
    List<CompletionStage<Long>> ofEve = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      ofEve.add(controller.onBehalfOf("eve " + i, "eve").ask(new ReserveProducerIds()));
    }
    CompletionStage<Long> ofBob = controller.onBehalfOf("bob", "bob").ask(new ReserveProducerIds());
    allSent.complete(1);

    assertThat(answer(ofBob)).isLessThanOrEqualTo(FIRST_BLOCK + 3_000);
    List<Long> blocks = new ArrayList<>();
    for (CompletionStage<Long> block : ofEve) {
      blocks.add(answer(block));
    }
    assertThat(blocks).isSorted();
  }

  @Test
  void theHugeRequestsOfSeveralNodesDoNotWaitTogether() throws Exception {
    CompletableFuture<Integer> allSent = new CompletableFuture<>();
    CompletableFuture<Integer> busy = new CompletableFuture<>();
    SubjectControl control =
        decisions -> {
          decisions.on(
              Slow.class,
              (image, request) -> {
                busy.complete(1);
                return ControllerResult.unchanged(allSent.join());
              });
          decisions.on(Huge.class, (image, request) -> ControllerResult.unchanged(1));
        };
    ActorRef<ControllerActor.Command> actor =
        spawnIn(
            deployment(),
            ClusterFixture.settings(),
            new ControllerCore(List.of(control)),
            publisher);
    Controller one =
        new ControllerProxy(actor, actors.system(), publisher).onBehalfOf("eve", "eve");
    Controller other =
        new ControllerProxy(actor, actors.system(), publisher).onBehalfOf("eve", "eve");
    Huge huge = new Huge("x".repeat(9_000_000));
    var _ = one.ask(new Slow());
    answer(busy);

    CompletionStage<Integer> first = one.ask(huge);
    CompletionStage<Integer> second = other.ask(huge);
    allSent.complete(1);

    assertThat(answer(first)).isEqualTo(1);
    assertRefused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, second);
    assertThat(answer(other.ask(huge))).isEqualTo(1);
  }

  @Test
  void aRequestCountsWhileItWaitsForAPolicy() throws Exception {
    PolicyCheck check = new PolicyCheck.NewTopicCheck("a", 1, 1, List.of(), Map.of());
    Semaphore asked = new Semaphore(0);
    CompletableFuture<Map<PolicyCheck, Optional<WireException>>> verdicts =
        new CompletableFuture<>();
    Policies slow =
        (account, checks) -> {
          asked.release();
          return verdicts;
        };
    SubjectControl control =
        decisions -> {
          decisions.on(Slow.class, (image, request) -> ControllerResult.unchanged(1));
          decisions.on(
              Huge.class,
              (image, request, policies) -> {
                policies.require(List.of(check));
                return ControllerResult.unchanged(1);
              });
        };
    ControllerCore core = new ControllerCore(List.of(control)).withPolicies(slow);
    ActorRef<ControllerActor.Command> actor =
        spawnIn(deployment(), ClusterFixture.settings(), core, publisher);
    Controller one =
        new ControllerProxy(actor, actors.system(), publisher).onBehalfOf("eve", "eve");
    Controller other = new ControllerProxy(actor, actors.system(), publisher);
    Huge huge = new Huge("x".repeat(9_000_000));
    CompletionStage<Integer> first = one.ask(huge);
    assertThat(asked.tryAcquire(ANSWER_MAX_S, TimeUnit.SECONDS)).isTrue();

    CompletionStage<Integer> second = other.onBehalfOf("eve", "eve").ask(huge);
    assertThat(answer(other.onBehalfOf("bob", "bob").ask(new Slow()))).isEqualTo(1);
    verdicts.complete(Map.of(check, Optional.empty()));

    assertThat(answer(first)).isEqualTo(1);
    assertRefused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, second);
    assertThat(answer(other.onBehalfOf("eve", "eve").ask(huge))).isEqualTo(1);
  }

  private record Huge(String text) implements ControllerRequest<Integer> {}

  @Test
  void aClientsRequestAboveTheLimitsIsNotSent() {
    Controller client =
        new ControllerProxy(actors.system().ignoreRef(), actors.system(), publisher)
            .onBehalfOf("eve", "eve");
    String text = "1".repeat(RequestLimits.TEXT_CHARS_MAX);
    List<ConfigOperation> operations = List.of(ConfigOperation.set("retention.ms", text));
    List<ControllerRequest<?>> requests =
        List.of(
            new AlterTopicConfigs(List.of(ConfigAlteration.incremental("a", operations)), false),
            new CreateTopics(List.of(NewTopic.withDefaults("a" + text)), false),
            new CreatePartitions(
                Collections.nCopies(50_001, NewPartitions.increaseTo("a", 4)), false, null));

    for (ControllerRequest<?> request : requests) {
      assertRefused(ErrorCode.POLICY_VIOLATION, client.ask(request, Duration.ofMillis(1)));
    }
  }

  private Controller busyUntil(CompletableFuture<Integer> allSent) {
    SubjectControl slow =
        decisions ->
            decisions.on(
                Slow.class, (image, request) -> ControllerResult.unchanged(allSent.join()));
    ControllerCore core = new ControllerCore(List.of(new ProducerIdControl(() -> 0), slow));
    Controller controller =
        new ControllerProxy(
            spawnIn(deployment(), ClusterFixture.settings(), core, publisher),
            actors.system(),
            publisher);
    var _ = controller.ask(new Slow());
    return controller;
  }

  /** A request whose decision keeps the controller busy. */
  private record Slow() implements ControllerRequest<Integer> {}

  @Test
  void clientsAreServedAfterAFailureOfTheJournal() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);

    journal.failNextPersisted(ControllerActor.PERSISTENCE_ID.id());
    var _ = create(controller.onBehalfOf("eve", "eve"), "b");

    assertThat(answer(create(controller.onBehalfOf("bob", "bob"), "c")))
        .allMatch(TopicResult::succeeded);
  }

  /** Akka cancels the timers of a persistent actor when its journal fails. */
  @Test
  void periodicDecisionsGoOnAfterAFailureOfTheJournal() throws Exception {
    Semaphore decided = new Semaphore(0);
    SubjectControl periodic =
        new SubjectControl() {
          @Override
          public void register(Decisions decisions) {}

          @Override
          public List<Periodic> periodic() {
            return List.of(
                new Periodic(
                    "count",
                    Duration.ofMillis(10),
                    image -> {
                      decided.release();
                      return List.of();
                    }));
          }
        };
    ControllerCore core = new ControllerCore(List.of(new ProducerIdControl(() -> 0), periodic));
    Controller controller =
        new ControllerProxy(
            spawnIn(deployment(), ClusterFixture.settings(), core, publisher),
            actors.system(),
            publisher);
    answer(controller.ask(new ReserveProducerIds()));
    journal.failNextPersisted(ControllerActor.PERSISTENCE_ID.id());
    var _ = controller.ask(new ReserveProducerIds());
    answer(controller.ask(new ReserveProducerIds()));
    decided.drainPermits();

    assertThat(decided.tryAcquire(20, 10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void producerIdsAreReturnedAfterTheyArePersisted() throws Exception {
    Controller controller = controller(1_000);

    long block = answer(controller.ask(new ReserveProducerIds()));

    assertThat(journal.persistedInStorage(ControllerActor.PERSISTENCE_ID.id()))
        .contains(new ProducerIdsReserved(block, 1_000));
  }

  @Test
  void returnsTheVersionOfAnImageWithAllCommittedChanges() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);
    answer(create(controller, "a"));
    long withTopic = publisher.current().version();

    assertThat(answer(controller.ask(new ConfirmVersion())))
        .as("something is committed for each answer")
        .isEqualTo(withTopic + 1);
    assertThat(answer(controller.ask(new ConfirmVersion()))).isEqualTo(withTopic + 2);
  }

  @Test
  void aRejectionOfTheWholeRequestHasAReason() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);

    assertRefused(
        ErrorCode.POLICY_VIOLATION,
        controller.ask(new CreateTopics(List.of(new NewTopic("a", 20_000, 1, Map.of())), false)));
    assertRefused(
        ErrorCode.BROKER_ID_NOT_REGISTERED, controller.ask(new FenceBroker(new BrokerId(9), 1)));
  }

  @Test
  void aTimeoutIsReported() {
    ActorRef<ControllerActor.Command> nobody =
        actors.kit().createTestProbe(ControllerActor.Command.class).ref();
    Controller controller = new ControllerProxy(nobody, actors.system(), publisher);

    assertRefused(
        ErrorCode.REQUEST_TIMED_OUT,
        controller.ask(
            new CreateTopics(List.of(NewTopic.withDefaults("a")), false), Duration.ofMillis(50)));
  }

  @Test
  void aClientsRequestStaysPendingAfterItsTimeout() {
    ActorRef<ControllerActor.Command> unresponsive =
        actors.kit().createTestProbe(ControllerActor.Command.class).ref();
    Controller client =
        new ControllerProxy(unresponsive, actors.system(), publisher).onBehalfOf("eve", "eve");
    CreateTopics request = new CreateTopics(List.of(NewTopic.withDefaults("a")), false);
    var abandoned =
        Stream.generate(() -> client.ask(request, Duration.ofMillis(1)))
            .limit(ControllerProxy.IN_FLIGHT_MAX / 2)
            .toList();
    abandoned.forEach(one -> assertRefused(ErrorCode.REQUEST_TIMED_OUT, one));

    assertRefused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, client.ask(request));
  }

  @Test
  void theNumberOfPendingRequestsIsLimited() {
    ActorRef<ControllerActor.Command> nobody =
        actors.kit().createTestProbe(ControllerActor.Command.class).ref();
    Controller controller = new ControllerProxy(nobody, actors.system(), publisher);
    for (int i = 0; i < ControllerProxy.IN_FLIGHT_MAX; i++) {
      assertThat(controller.ask(new ReserveProducerIds()).toCompletableFuture()).isNotDone();
    }

    assertRefused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, controller.ask(new ReserveProducerIds()));
  }

  @Test
  void continuesAfterAFailureOfTheJournal() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);
    answer(create(controller, "a"));

    journal.failNextPersisted(ControllerActor.PERSISTENCE_ID.id());
    CompletionStage<List<TopicResult>> unknown =
        controller.ask(
            new CreateTopics(List.of(NewTopic.withDefaults("b")), false), Duration.ofMillis(500));
    assertRefused(ErrorCode.REQUEST_TIMED_OUT, unknown);

    assertThat(answer(create(controller, "c")).get(0).error()).isEqualTo(ErrorCode.NONE);
    assertThat(TopicsImage.of(publisher.current()).find("a")).isNotNull();
    assertThat(TopicsImage.of(publisher.current()).find("b")).isNull();
    assertThat(publisher.current().controllerEpoch()).isEqualTo(2);
  }

  @Test
  void requestsWaitForTheNewEpochAfterAFailureOfTheJournal() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);

    journal.failNextPersisted(ControllerActor.PERSISTENCE_ID.id());
    var _ = create(controller, "b");
    answer(create(controller, "c"));

    assertThat(journal.persistedInStorage(ControllerActor.PERSISTENCE_ID.id()))
        .filteredOn(event -> event instanceof ControllerElected || event instanceof TopicCreated)
        .hasExactlyElementsOfTypes(
            ControllerElected.class, ControllerElected.class, TopicCreated.class);
  }

  /** A request whose decision has a fault, or leads to an event that contradicts the image. */
  private record Faulty(boolean inEvent) implements ControllerRequest<Integer> {}

  @Test
  void aFaultInOneDecisionDoesNotEndTheController() throws Exception {
    SubjectControl faulty =
        decisions ->
            decisions.on(
                Faulty.class,
                (image, request) -> {
                  if (request.inEvent()) {
                    return new ControllerResult<>(List.of(new TopicDeleted(TopicId.ZERO)), 1);
                  }
                  throw new IllegalStateException("a fault");
                });
    ActorRef<ControllerActor.Command> actor =
        spawnIn(
            deployment(),
            ClusterFixture.settings(),
            new ControllerCore(List.of(new ProducerIdControl(() -> 0), faulty)),
            publisher);
    Controller controller = new ControllerProxy(actor, actors.system(), publisher);

    assertRefused(ErrorCode.UNKNOWN_SERVER_ERROR, controller.ask(new Faulty(false)));
    assertRefused(ErrorCode.UNKNOWN_SERVER_ERROR, controller.ask(new Faulty(true)));

    assertThat(answer(controller.ask(new ReserveProducerIds()))).isEqualTo(FIRST_BLOCK);
  }

  @Test
  void continuesAfterARejectionOfTheJournal() throws Exception {
    Controller controller = controller(1_000);
    registerNode(controller);

    journal.rejectNextPersisted(ControllerActor.PERSISTENCE_ID.id());
    assertRefused(
        ErrorCode.REQUEST_TIMED_OUT,
        controller.ask(
            new CreateTopics(List.of(NewTopic.withDefaults("b")), false), Duration.ofMillis(500)));

    assertThat(answer(create(controller, "c")).get(0).error()).isEqualTo(ErrorCode.NONE);
    assertThat(TopicsImage.of(publisher.current()).find("b")).isNull();
  }

  @Test
  void stopsOnTheHistoryOfAnotherCluster() throws Exception {
    ActorRef<ControllerActor.Command> first = spawn(1_000);
    registerNode(new ControllerProxy(first, actors.system(), publisher));
    stop(first);

    ActorRef<ControllerActor.Command> anonymous =
        spawnIn(new ControllerDeployment("another", true, NODE, journalId(), snapshotsId()), 1_000);

    actors.probe(Object.class).expectTerminated(anonymous, Duration.ofSeconds(ANSWER_MAX_S));
  }

  @Test
  void aNodeWithoutAClusterIdJoinsTheExistingCluster() throws Exception {
    ActorRef<ControllerActor.Command> first = spawn(1_000);
    registerNode(new ControllerProxy(first, actors.system(), publisher));
    stop(first);

    ImagePublisher republished = new ImagePublisher();
    ActorRef<ControllerActor.Command> fresh =
        spawnIn(
            new ControllerDeployment("drawn", false, NODE, journalId(), snapshotsId()),
            1_000,
            republished);
    answer(new ControllerProxy(fresh, actors.system(), republished).ask(new ReserveProducerIds()));

    assertThat(republished.current().clusterId()).isEqualTo(ClusterFixture.CLUSTER_ID);
    assertThat(republished.current().controllerEpoch()).isEqualTo(2);
  }

  private TopicImage published(String topic) {
    return Objects.requireNonNull(TopicsImage.of(publisher.current()).find(topic));
  }

  private CompletionStage<List<TopicResult>> create(Controller controller, String name) {
    return controller.ask(new CreateTopics(List.of(NewTopic.withDefaults(name)), false));
  }

  @Test
  void aBusyControllerDecidesOnlyOnTheNewestProposalsOfEachBroker() throws Exception {
    ActorRef<ControllerActor.Command> controller = spawn(1_000);
    TestProbe<ControllerActor.Command> backlog = actors.kit().createTestProbe();
    TestProbe<ControllerReply<List<AlterPartitionResult>>> givenUp = actors.kit().createTestProbe();
    TestProbe<ControllerReply<List<AlterPartitionResult>>> waiting = actors.kit().createTestProbe();
    AlterPartitions proposals = new AlterPartitions(NODE, 1, List.of());
    entrance.pass(new ControllerActor.Ask<>(proposals, givenUp.getRef()), backlog.getRef());
    entrance.pass(new ControllerActor.Ask<>(proposals, waiting.getRef()), backlog.getRef());

    controller.tell(backlog.receiveMessage());

    assertThat(waiting.receiveMessage(Duration.ofSeconds(ANSWER_MAX_S)).error())
        .isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED);
    givenUp.expectNoMessage(Duration.ZERO);

    // The next request does not inherit the place of the repetition, in front of all that has come
    // since.
    entrance.pass(new ControllerActor.Ask<>(proposals, waiting.getRef()), backlog.getRef());
    controller.tell(backlog.receiveMessage());
    answer(
        new ControllerProxy(controller, actors.system(), publisher).ask(new ReserveProducerIds()));
    waiting.expectNoMessage(Duration.ZERO);
    controller.tell(backlog.receiveMessage());
    waiting.receiveMessage(Duration.ofSeconds(ANSWER_MAX_S));
  }

  @Test
  void aFullStashOfCommandsThatChangeNothingIsWorkedOff() {
    TestProbe<ControllerReply<?>> last = actors.kit().createTestProbe();
    CompletableFuture<ActorRef<ControllerActor.Command>> self = new CompletableFuture<>();
    // Runs just before the first write, during which the actor stashes all of these.
    Supplier<Optional<List<MetadataEvent>>> backlog =
        () -> {
          for (int i = 1; i < ControllerActor.WAITING_MAX - 1; i++) {
            self.join().tell(new ControllerActor.NewerImage(0));
          }
          self.join()
              .tell(new ControllerActor.Ask<>(new ReserveProducerIds(), last.getRef().narrow()));
          return Optional.of(List.of());
        };

    self.complete(
        spawnIn(
            new ControllerDeployment(
                ClusterFixture.CLUSTER_ID, true, NODE, journalId(), snapshotsId(), backlog),
            1_000));

    assertThat(last.receiveMessage(Duration.ofSeconds(ANSWER_MAX_S)).error())
        .isEqualTo(ErrorCode.NONE);
  }

  private BrokerRegistration registerNode(Controller controller) throws Exception {
    BrokerRegistration registered =
        answer(
            controller.ask(
                new RegisterBroker(
                    NODE,
                    ClusterFixture.CLUSTER_ID,
                    new UUID(3, 4),
                    List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9092)),
                    null,
                    List.of())));
    return answer(controller.ask(new UnfenceBroker(NODE, registered.epoch())));
  }

  private Controller controller(int snapshotEveryEvents) {
    return new ControllerProxy(spawn(snapshotEveryEvents), actors.system(), publisher);
  }

  private ActorRef<ControllerActor.Command> spawn(int snapshotEveryEvents) {
    return spawn(snapshotEveryEvents, publisher);
  }

  private ActorRef<ControllerActor.Command> spawn(int snapshotEvery, ImagePublisher to) {
    return spawnIn(deployment(), snapshotEvery, to);
  }

  private ActorRef<ControllerActor.Command> spawnIn(
      ControllerDeployment deployment, int snapshotEvery) {
    return spawnIn(deployment, snapshotEvery, new ImagePublisher());
  }

  private ActorRef<ControllerActor.Command> spawnIn(
      ControllerDeployment deployment, int snapshotEvery, ImagePublisher to) {
    ControllerSettings settings =
        new ControllerSettings(
            1,
            1,
            true,
            86_400_000,
            2 << 20,
            snapshotEvery,
            ElectionSettings.of(Settings.defaults()));
    ControllerCore core =
        MetadataSubjects.control(
            settings,
            ClusterFixture.configRules(new ClusterFixture.FewConfigs()),
            registered -> false,
            new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
            ClockAndRandomness.of(SystemClock.INSTANCE, random));
    return spawnIn(deployment, settings, core, to);
  }

  private ActorRef<ControllerActor.Command> spawnIn(
      ControllerDeployment deployment,
      ControllerSettings settings,
      ControllerCore core,
      ImagePublisher to) {
    entrance = new ControllerEntrance();
    return actors.spawn(
        ControllerActor.create(
            deployment, settings, core, List::of, CommitListener.publishingTo(to), entrance),
        "controller-" + lives++,
        ControllerThread.PROPS);
  }

  private static ControllerDeployment deployment() {
    return new ControllerDeployment(
        ClusterFixture.CLUSTER_ID, true, NODE, journalId(), snapshotsId());
  }

  private static String journalId() {
    return PersistenceTestKitPlugin.PluginId();
  }

  private static String snapshotsId() {
    return PersistenceTestKitSnapshotPlugin.PluginId();
  }

  private void stop(ActorRef<ControllerActor.Command> controller) {
    actors.kit().stop(controller, Duration.ofSeconds(ANSWER_MAX_S));
  }

  private static <T> T answer(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(ANSWER_MAX_S, TimeUnit.SECONDS);
  }

  private static void assertRefused(ErrorCode error, CompletionStage<?> stage) {
    assertThatThrownBy(() -> answer(stage))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(WireException.class, e -> assertThat(e.error()).isEqualTo(error));
  }
}
