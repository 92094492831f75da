package dev.ritsem.broker.metadata.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.broker.metadata.balance.BalanceSettings.Mode;
import dev.ritsem.broker.metadata.balance.BalancerStep.Advance;
import dev.ritsem.broker.metadata.balance.BalancerStep.Measure;
import dev.ritsem.broker.metadata.balance.BalancerStep.Wait;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BalancerCoreTest {
  private static final int TOPICS = 60;
  private static final int HOURS = 24;
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final BalanceSettings NODES = BalanceSettings.of(Settings.defaults());
  private static final BalanceSettings LOAD =
      new BalanceSettings(Mode.LOAD, NODES.lostAfter(), NODES.bytesPerSecond(), List.of(), 1);

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(4);
  private BalancerCore core = new BalancerCore(Seeds.random(1));
  private BalanceSettings settings = NODES;
  private BalancerStatus status = new BalancerStatus(Phase.OFF, "");
  private boolean copying = true;

  /** Does not report its load. */
  private @Nullable BrokerId silent;

  private Map<BrokerId, String> missing = Map.of();

  private long now;
  private int mostAtOnce;

  /** On a node without the controller. */
  private BalancerCore standby = new BalancerCore(Seeds.random(3));

  private ToDoubleFunction<String> traffic = topic -> 0;
  private final Map<TopicPartition, Long> lastMoves = new HashMap<>();
  private long shortestRest;
  private long copies;

  @BeforeEach
  void threeBrokersHaveTopics() {
    for (int i = 0; i < TOPICS; i++) {
      cluster.assigned("t" + i, i % 3, (i + 1) % 3);
    }
  }

  @Test
  void aNewNodeGetsItsShareAndThenNothingMoves() {
    pass(Duration.ofMinutes(10));

    assertThat(IntStream.range(0, 4).map(this::replicas))
        .allMatch(count -> count >= 27 && count <= 33);
    assertThat(leaders(3)).isBetween(12, 18);
    assertThat(copies).as("30 are the least possible").isLessThanOrEqualTo(36);
    assertThat(status.phase()).isEqualTo(Phase.BALANCED);
    assertThat(mostAtOnce).isLessThanOrEqualTo(MoveLimits.PER_BROKER_MAX);
    long version = cluster.image.version();
    pass(Duration.ofHours(1));
    assertThat(cluster.image.version()).isEqualTo(version);
  }

  @Test
  void thePreviewInTheFirstMinuteOfAClusterTreatsOnlyTheEmptyNodeAsNew() {
    pass(TICK);
    MeasuredLoads measured = loads();
    MeasuredLoads oneSmallLog =
        new MeasuredLoads(
            measured.freeBytes(),
            Map.of(new TopicPartition("t0", 0), 800L),
            measured.traffic(),
            missing);

    BalancePlan plan = core.preview(cluster.image, settings, null, oneSmallLog, now);

    assertThat(plan.moves()).isNotEmpty();
    assertThat(plan.obstacles()).allMatch(obstacle -> obstacle.subject().equals("node 3"));
  }

  @Test
  void aNewNodeWhoseLoadIsNotKnownGetsItsShareLater() {
    silent = new BrokerId(3);
    pass(Duration.ofMinutes(10));
    assertThat(replicas(3)).isZero();
    assertThat(status.text()).startsWith("the load of node 3 is unknown");

    missing = Map.of(new BrokerId(3), "a permission is missing at node 3");
    pass(Duration.ofMinutes(6));
    assertThat(status.text())
        .isEqualTo("a permission is missing at node 3; measuring again within 5 minutes");

    silent = null;
    pass(Duration.ofMinutes(15));
    assertThat(replicas(3)).isBetween(27, 33);
    assertThat(status.text()).as("traffic has no part in this").isEqualTo("no new or lost nodes");
  }

  @Test
  void aLostNodeIsReplacedAfterAWhileAndIsNewWhenItReturns() {
    pass(Duration.ofMinutes(10));
    cluster.fence(0);
    pass(Duration.ofMinutes(14));
    assertThat(replicas(0)).isPositive();
    assertThat(status.text()).startsWith("node 0 is down; if it is not back in");

    pass(Duration.ofMinutes(6));
    assertThat(replicas(0)).isZero();
    cluster.start(0, null);
    pass(Duration.ofMinutes(10));
    assertThat(replicas(0)).isBetween(27, 33);
  }

  @Test
  void aMoveEndsWhenItsTargetFails() {
    copying = false;
    pass(Duration.ofMinutes(2));
    assertThat(moving()).isEqualTo(MoveLimits.PER_BROKER_MAX);

    cluster.fence(3);
    pass(Duration.ofMinutes(2));
    assertThat(moving()).isZero();
    assertThat(replicas(3)).isZero();

    copying = true;
    cluster.start(3, null);
    pass(Duration.ofMinutes(15));
    assertThat(replicas(3)).isBetween(27, 33);
  }

  @Test
  void aPauseStopsAtOnce() {
    copying = false;
    pass(Duration.ofMinutes(2));
    control(Command.PAUSE);
    assertThat(moving()).isZero();
    assertThat(replicas(3)).isZero();

    copying = true;
    pass(Duration.ofMinutes(10));
    assertThat(status.phase()).isEqualTo(Phase.PAUSED);
    assertThat(replicas(3)).isZero();

    control(Command.RESUME);
    pass(Duration.ofMinutes(15));
    assertThat(replicas(3)).isBetween(27, 33);
  }

  @Test
  void aPartitionThatAnOperatorReassignsIsNoLongerTheBalancers() {
    copying = false;
    pass(Duration.ofMinutes(2));
    List<TopicPartition> moving =
        BalanceControl.partitions(cluster.image, BalanceImage.of(cluster.image).moving());
    TopicPartition taken = moving.get(0);
    List<Integer> wanted = partition(taken).targetReplicas().stream().map(BrokerId::value).toList();
    AlterReassignments request =
        new AlterReassignments(List.of(new NewReassignment(taken, wanted)), false);
    assertThat(cluster.commit(cluster.core.decide(cluster.image, request)))
        .allMatch(one -> one.error() == ErrorCode.NONE);

    control(Command.PAUSE);
    assertThat(partition(taken).reassigning()).isTrue();
    assertThat(moving()).isEqualTo(1);
  }

  private PartitionRegistration partition(TopicPartition partition) {
    return Objects.requireNonNull(TopicsImage.of(cluster.image).partition(partition));
  }

  @Test
  void aStepThatWasDecidedBeforeACommandHasNoEffect() {
    pass(Duration.ofMinutes(10));
    copying = false;
    control(Command.EMPTY, new BrokerId(1));
    BalancerStep step = core.next(cluster.image, settings, now);
    while (!(step instanceof Advance)) {
      pass(TICK);
      step = core.next(cluster.image, settings, now);
    }
    control(Command.FILL, new BrokerId(3));
    BalanceImage wanted = BalanceImage.of(cluster.image);
    assertThat(wanted.settled()).doesNotContain(new BrokerId(3));

    cluster.commit(cluster.core.decide(cluster.image, ((Advance) step).request()));
    assertThat(BalanceImage.of(cluster.image)).isEqualTo(wanted);
  }

  @Test
  void anotherControllerContinues() {
    pass(Duration.ofSeconds(85));
    assertThat(replicas(3)).isBetween(1, 25);

    core = new BalancerCore(Seeds.random(2));
    pass(Duration.ofMinutes(10));
    assertThat(replicas(3)).isBetween(27, 33);
  }

  @Test
  void aNodeThatLeavesIsEmptied() {
    pass(Duration.ofMinutes(10));
    control(Command.EMPTY, new BrokerId(1));
    pass(Duration.ofMinutes(10));

    assertThat(replicas(1)).isZero();
    assertThat(status.phase()).isEqualTo(Phase.BALANCED);
  }

  @Test
  void anEmptyNodeThatLeavesGetsNothingAndItsNumberCanBeUsedAgain() {
    pass(Duration.ofMinutes(10));
    settings = LOAD;
    control(Command.EMPTY, new BrokerId(3));
    pass(Duration.ofHours(1));
    assertThat(replicas(3)).isZero();

    cluster.fence(3);
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(3))));
    pass(Duration.ofMinutes(1));
    cluster.start(3, null);
    pass(Duration.ofMinutes(10));
    assertThat(replicas(3)).isBetween(27, 33);
  }

  @Test
  void loadMovesOnlyAfterASecondReadingOrOnDemand() {
    pass(Duration.ofMinutes(10));
    for (int i = 0; i < TOPICS; i++) {
      cluster.assigned("more" + i, 0, 1);
    }
    pass(Duration.ofMinutes(10));
    assertThat(replicas(0)).as("not by default").isGreaterThan(80);

    settings = LOAD;
    pass(Duration.ofSeconds(30));
    assertThat(replicas(0)).isGreaterThan(80);
    pass(Duration.ofMinutes(15));
    assertThat(replicas(0)).isLessThan(67);
  }

  @Test
  void evensOutWhenWanted() {
    pass(Duration.ofMinutes(10));
    for (int i = 0; i < TOPICS; i++) {
      cluster.assigned("more" + i, 0, 1);
    }
    settings =
        new BalanceSettings(Mode.OFF, NODES.lostAfter(), NODES.bytesPerSecond(), List.of(), 1);
    pass(Duration.ofMinutes(10));
    assertThat(status.phase()).isEqualTo(Phase.OFF);
    control(Command.START);
    pass(Duration.ofMinutes(10));

    assertThat(replicas(0)).isLessThan(67);
    assertThat(BalanceImage.of(cluster.image).requested()).isFalse();
    assertThat(status.phase()).isEqualTo(Phase.OFF);
  }

  @Test
  void theReportListsTheMovesOfARequestedRebalance() {
    pass(Duration.ofMinutes(10));
    for (int i = 0; i < TOPICS; i++) {
      cluster.assigned("more" + i, 0, 1);
    }
    assertThat(core.preview(cluster.image, settings, null, loads(), now).moves()).isEmpty();

    control(Command.START);

    assertThat(core.preview(cluster.image, settings, null, loads(), now).moves()).isNotEmpty();
  }

  @Test
  void saysWhenALostReplicaCannotBeReplaced() {
    cluster.assigned("everywhere", 0, 1, 2, 3);
    pass(Duration.ofMinutes(10));
    assertThat(status.phase()).isEqualTo(Phase.BALANCED);

    cluster.fence(3);
    pass(Duration.ofMinutes(40));
    assertThat(status.phase()).isEqualTo(Phase.STUCK);
    assertThat(status.text()).startsWith("everywhere-0: all eligible nodes already host one");
  }

  /** The traffic of each topic has its own hours, and the controller changes between two nodes. */
  @Test
  @Tag("pre-merge")
  void noPartitionMovesTwiceWithinTenMinutesOfADay() {
    pass(Duration.ofMinutes(10));
    settings = LOAD;
    lastMoves.clear();
    shortestRest = Duration.ofDays(1).toMillis();
    Random random = Seeds.random(4);
    Map<String, Integer> busiestHours = new HashMap<>();
    traffic =
        topic -> {
          int busiest = busiestHours.computeIfAbsent(topic, first -> random.nextInt(HOURS));
          double hour = (double) now / Duration.ofHours(1).toMillis() - busiest;
          return 1e7 * Math.pow(1 + Math.cos(2 * Math.PI * hour / HOURS), 2);
        };
    for (long end = now + Duration.ofDays(1).toMillis(); now < end; ) {
      pass(Duration.ofMinutes(1 + random.nextInt(10)));
      BalancerCore next = standby;
      standby = core;
      core = next;
    }

    assertThat(lastMoves).isNotEmpty();
    assertThat(shortestRest).isGreaterThanOrEqualTo(BalancerCore.REST.toMillis());
  }

  private void pass(Duration time) {
    for (long end = now + time.toMillis(); now < end; now += TICK.toMillis()) {
      if (copying) {
        copy();
      }
      core.observe(cluster.image, now);
      standby.observe(cluster.image, now);
      BalancerStep step = core.next(cluster.image, settings, now);
      if (step instanceof Measure measure) {
        core.measured(cluster.image, settings, measure.scope(), loads(), now);
      } else if (step instanceof Advance advance) {
        advance.request().begun().forEach(this::begins);
        cluster.commit(cluster.core.decide(cluster.image, advance.request()));
        mostAtOnce = Math.max(mostAtOnce, moving());
      } else if (step instanceof Wait wait) {
        status = wait.status();
      }
    }
  }

  private void begins(NewReassignment move) {
    Long last = lastMoves.put(move.partition(), now);
    shortestRest = last == null ? shortestRest : Math.min(shortestRest, now - last);
    PartitionRegistration before =
        Objects.requireNonNull(TopicsImage.of(cluster.image).partition(move.partition()));
    copies +=
        Objects.requireNonNull(move.brokerIds()).stream()
            .filter(id -> !before.hasReplica(new BrokerId(id)))
            .count();
  }

  /** All copies are complete. */
  private void copy() {
    for (TopicImage topic : TopicsImage.of(cluster.image).all()) {
      for (BrokerId target : topic.partitions().get(0).addingReplicas()) {
        if (BrokersImage.of(cluster.image).isActive(target)) {
          cluster.joins(topic.name(), target.value());
        }
      }
      if (cluster.topic(topic.name()).partitions().get(0).awaitsComparison()) {
        cluster.compareIsr(topic.name());
      }
    }
  }

  private MeasuredLoads loads() {
    Map<BrokerId, Long> free = new HashMap<>();
    BrokersImage.of(cluster.image).active().forEach(one -> free.put(one.id(), 1L << 50));
    free.keySet().removeIf(one -> one.equals(silent));
    Map<TopicPartition, Long> bytes = new HashMap<>();
    Map<TopicPartition, Traffic> rates = new HashMap<>();
    for (TopicImage topic : TopicsImage.of(cluster.image).all()) {
      TopicPartition partition = new TopicPartition(topic.name(), 0);
      double rate = traffic.applyAsDouble(topic.name());
      bytes.put(partition, 1L << 30);
      rates.put(partition, new Traffic(rate, rate));
    }
    return new MeasuredLoads(free, bytes, rates, missing);
  }

  private void control(Command command, BrokerId... brokers) {
    cluster.commit(
        cluster.core.decide(cluster.image, new ControlBalancer(command, List.of(brokers))));
  }

  private int replicas(int id) {
    BrokerId broker = new BrokerId(id);
    return (int)
        partitions()
            .filter(one -> one.hasReplica(broker) && !one.addingReplicas().contains(broker))
            .filter(one -> !one.removingReplicas().contains(broker))
            .count();
  }

  private int leaders(int broker) {
    return (int) partitions().filter(one -> one.isLedBy(new BrokerId(broker))).count();
  }

  private int moving() {
    return (int) partitions().filter(PartitionRegistration::reassigning).count();
  }

  private Stream<PartitionRegistration> partitions() {
    return TopicsImage.of(cluster.image).all().stream()
        .map(topic -> Objects.requireNonNull(topic.partition(0)));
  }
}
