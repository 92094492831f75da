package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.ActorSelection;
import akka.actor.BootstrapSetup;
import akka.actor.PoisonPill;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Leave;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.liveness.membership.MembershipTimings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real actor systems on loopback ports. */
@Tag("pre-merge")
class ClusterFormationTest {
  private static final long LIMIT_S = 120;
  private static final Duration LIMIT = Duration.ofSeconds(LIMIT_S);

  /** Without leader actions, which the downing provider also triggers, no member gets to exit. */
  private static final Config REMAINS_LEAVING =
      ConfigFactory.parseString(
          """
          akka.cluster.leader-actions-interval = 1h
          akka.cluster.downing-provider-class = ""
          akka.coordinated-shutdown.run-by-actor-system-terminate = off
          """);

  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private final Queue<List<BrokerId>> missing = new ConcurrentLinkedQueue<>();
  private volatile List<ClusterSettings.VoterAddress> voters = List.of();

  @BeforeEach
  void chooseAddresses() throws IOException {
    List<ClusterSettings.VoterAddress> chosen = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      chosen.add(new ClusterSettings.VoterAddress(new BrokerId(id), freeAddress()));
    }
    voters = chosen;
  }

  @AfterEach
  void stop() throws Exception {
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem<Void> system : systems) {
      system.getWhenTerminated().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  @Test
  void threeVotersFormOneClusterInAnyOrderAndAMajorityIsEnough() throws Exception {
    CompletionStage<Done> three = start(3, address(3), null);
    CompletionStage<Done> two = start(2, address(2), null);
    await(two);
    await(three);
    await(start(1, address(1), null));
    Patience.awaitAsserted(
        () -> assertThat(systems).allSatisfy(system -> assertThat(membersUp(system)).isEqualTo(3)));
  }

  @Test
  void oneVoterOfThreeWaitsAndNamesTheOthers() throws Exception {
    CompletableFuture<Done> one = start(1, address(1), null).toCompletableFuture();
    Patience.await("it reports the missing nodes", () -> !missing.isEmpty());
    assertThat(missing.element()).containsExactly(new BrokerId(2), new BrokerId(3));
    assertThat(one).isNotDone();
  }

  @Test
  void aSecondNodeWithAUsedIdIsRejectedAndAffectsNoOther() throws Exception {
    await(start(1, address(1), null), start(2, address(2), null));
    await(start(7, freeAddress(), "ours"));
    // A member knows that it is up before the others do.
    Patience.await("three members are up", () -> membersUp(systems.get(0)) == 3);
    CompletionStage<Done> second = start(7, freeAddress(), "ours");
    assertThatThrownBy(() -> await(second))
        .hasRootCauseInstanceOf(ClusterRefusedException.class)
        .hasMessageContaining("node.id 7 is already in use");
    Patience.await("three members are up", () -> membersUp(systems.get(0)) == 3);
  }

  @Test
  void aNodeWithDataOfAnotherClusterIsRejected() throws Exception {
    await(start(1, address(1), "ours"), start(2, address(2), "ours"));
    CompletionStage<Done> anonymous = start(3, address(3), "theirs");
    assertThatThrownBy(() -> await(anonymous)).hasMessageContaining("cluster theirs");
  }

  /** The others would take its announcement for that of a larger cluster, and restart. */
  @Test
  void aLeavingMemberNeitherGreetsNorResponds() throws Exception {
    List<ClusterSettings.VoterAddress> all = voters;
    ActorSystem<Void> other = system(settings(2, address(2)), ConfigFactory.empty());
    TestProbe<Object> received = TestProbe.create(other);
    other.systemActorOf(
        Behaviors.receiveMessage(message -> {
          received.ref().tell(message);
          return Behaviors.same();
        }),
        ClusterFormation.NAME,
        Props.empty());
    voters = all.subList(0, 1);
    ClusterSettings settings = settings(1, address(1));
    ActorSystem<Void> system = system(settings, REMAINS_LEAVING);
    ManualClock clock = new ManualClock(0);
    CompletableFuture<Done> joined = start(system, settings, null, clock).toCompletableFuture();
    Patience.await(
        "the node is a member",
        () -> {
          clock.advanceMs(FormationTimings.DEFAULT.greetMs());
          return joined.isDone();
        });
    ActorSelection formation = ClusterFormation.actorAt(system, address(1));
    ActorRef<Object> actor =
        Adapter.toTyped(formation.resolveOne(LIMIT).toCompletableFuture().get());
    TestProbe<ClusterFormation.Answer> answers = TestProbe.create(system);
    FormationCore outsider =
        new FormationCore(
            settings(7, freeAddress()), KafkaMetadataEnd.NONE, "life", FormationTimings.DEFAULT);
    ClusterFormation.Greeting greeting =
        new ClusterFormation.Greeting(
            outsider.announcement(MembershipView.OUTSIDE, null),
            /* requestsVote= */ false,
            0,
            List.of(),
            answers.ref());
    actor.tell(greeting);
    answers.receiveMessage(LIMIT);

    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Leave.create(cluster.selfMember().address()));
    Patience.await(
        "the node is leaving", () -> cluster.selfMember().status().equals(MemberStatus.leaving()));
    voters = all;
    clock.advanceMs(FormationTimings.DEFAULT.greetMs());
    actor.tell(greeting);
    actor.tell(new ClusterFormation.Tick());
    actor.tell(PoisonPill.getInstance());
    answers.expectTerminated(actor, LIMIT);

    answers.expectNoMessage(Duration.ZERO);
    ClusterFormation.actorAt(system, address(2)).tell(greeting, akka.actor.ActorRef.noSender());
    assertThat(received.expectMessageClass(ClusterFormation.Greeting.class, LIMIT).from())
        .as("the first greeting")
        .isEqualTo(greeting.from());
  }

  private CompletionStage<Done> start(int id, NodeAddress address, @Nullable String clusterId) {
    ClusterSettings settings = settings(id, address);
    return start(
        system(settings, ConfigFactory.empty()), settings, clusterId, SystemClock.INSTANCE);
  }

  private ClusterSettings settings(int id, NodeAddress address) {
    return new ClusterSettings(new BrokerId(id), address, address, voters);
  }

  private ActorSystem<Void> system(ClusterSettings settings, Config overrides) {
    Config config =
        overrides
            .withFallback(
                ClusterAkkaConfig.of(settings, MembershipTimings.of(NodeSettings.of(Map.of()))))
            .withFallback(ConfigFactory.parseString("akka.loglevel = ERROR"))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "ritsem", BootstrapSetup.create(config));
    systems.add(system);
    return system;
  }

  private CompletionStage<Done> start(
      ActorSystem<Void> system, ClusterSettings settings, @Nullable String clusterId, Clock clock) {
    return ClusterFormation.start(
        system,
        new ClusterFormation.Parts(
            settings,
            () -> voters,
            KafkaMetadataEnd.NONE,
            "life-" + systems.size(),
            () -> Optional.ofNullable(clusterId),
            clock,
            () -> {},
            0,
            announced -> {},
            claiming -> {},
            missing::add));
  }

  private NodeAddress address(int id) {
    return voters.get(id - 1).address();
  }

  private static NodeAddress freeAddress() {
    return new NodeAddress("127.0.0.1", FreePorts.next());
  }

  private static long membersUp(ActorSystem<Void> system) {
    long up = 0;
    for (akka.cluster.Member member : Cluster.get(system).state().getMembers()) {
      up += member.status().equals(MemberStatus.up()) ? 1 : 0;
    }
    return up;
  }

  @SafeVarargs
  private static void await(CompletionStage<Done>... stages) throws Exception {
    for (CompletionStage<Done> stage : stages) {
      stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
    }
  }
}
