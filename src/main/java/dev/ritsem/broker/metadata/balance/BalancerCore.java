package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.broker.metadata.balance.BalanceSettings.Mode;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.broker.metadata.balance.BalancerStep.Advance;
import dev.ritsem.broker.metadata.balance.BalancerStep.Measure;
import dev.ritsem.broker.metadata.balance.BalancerStep.Wait;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.InSyncRacks;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.PlannedMove;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import dev.ritsem.wire.calls.MeasuredLoads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The balancer's decisions over time: when to plan, what to begin, when to wait. It runs on every
 * node, and only the node with the controller carries its steps out. What must survive that node is
 * in {@link BalanceImage}; the rest is seen or planned anew.
 */
public final class BalancerCore {
  /** Nodes must not have changed for so long: others may still start or stop. */
  static final Duration CALM = Duration.ofMinutes(1);

  /** A restart keeps what was copied. */
  static final Duration TARGET_DOWN_MAX = Duration.ofMinutes(1);

  /** Between plans that find nothing to do. */
  static final Duration PLAN_INTERVAL = Duration.ofMinutes(5);

  /** Between the two plans that must agree before load moves. */
  static final Duration SECOND_READING = Duration.ofMinutes(1);

  static final Duration REST = Duration.ofMinutes(10);

  private final BalancePlanner planner;
  private final BrokerTimes times = new BrokerTimes();
  private final Map<TopicPartition, Long> movedMs = new HashMap<>();

  /** The newest plan; null if the cluster has changed since. */
  private @Nullable BalancePlan plan;

  private List<PlannedMove> planned = List.of();

  /** Active brokers without a known load when the newest plan was made. They get nothing in it. */
  private List<BrokerId> unmeasured = List.of();

  /** What the newest plan lacks, and why; empty if nothing. */
  private String missing = "";

  private Reason plannedFor = Reason.NONE;
  private long plannedMs;
  private boolean isFirstReading;

  /** What a plan is made for. Another reason needs another plan. */
  private record Reason(
      BalanceScope scope,
      List<BrokerId> joining,
      List<BrokerId> leaving,
      List<BrokerId> lost,
      List<String> excludedTopics) {
    static final Reason NONE =
        new Reason(BalanceScope.NODES, List.of(), List.of(), List.of(), List.of());
  }

  public BalancerCore(RandomGenerator random) {
    this.planner = new BalancePlanner(random);
  }

  /** Sees brokers and moves; called every few seconds on every node. */
  public void observe(ClusterImage image, long nowMs) {
    times.observe(image, nowMs);
    movedMs.values().removeIf(time -> nowMs - time >= REST.toMillis());
    // Another node has begun them if it has the controller.
    BalanceControl.partitions(image, BalanceImage.of(image).moving())
        .forEach(partition -> movedMs.putIfAbsent(partition, nowMs));
  }

  /** What this node can say if another one has the controller. */
  public BalancerStatus statusElsewhere(ClusterImage image, BalanceSettings settings, long nowMs) {
    BalanceImage state = BalanceImage.of(image);
    ClusterView view = new ClusterView(image, times, settings.lostAfter(), nowMs);
    return whyNot(image, state, settings, view, nowMs)
        .orElseGet(() ->
            state.moving().isEmpty()
                ? new BalancerStatus(Phase.BALANCED, "no moves in progress")
                : copying(state, 0));
  }

  private static BalancerStatus copying(BalanceImage state, int waiting) {
    int moving = state.moving().size();
    return new BalancerStatus(
        Phase.MOVING,
        "%s %s being copied, %s queued"
            .formatted(moving, moving == 1 ? "partition is" : "partitions are", waiting));
  }

  /** Decides what to do now. */
  public BalancerStep next(ClusterImage image, BalanceSettings settings, long nowMs) {
    BalanceImage state = BalanceImage.of(image);
    ClusterView view = new ClusterView(image, times, settings.lostAfter(), nowMs);
    List<TopicPartition> failed = failed(image, state, settings, nowMs);
    if (!failed.isEmpty() || state.moving().stream().anyMatch(one -> !isMoving(image, one))) {
      return new Advance(new AdvanceBalance(state, List.of(), failed, state.settled(), false));
    }
    List<BrokerId> settled = state.settled().stream().filter(one -> isSettled(one, view)).toList();
    if (!settled.equals(state.settled()) || !state.leaving().stream().allMatch(view::knows)) {
      return settle(state, settled);
    }
    Optional<BalancerStatus> obstacle = whyNot(image, state, settings, view, nowMs);
    if (obstacle.isPresent()) {
      plan = null;
      return new Wait(obstacle.get());
    }
    if (settled.isEmpty() && !view.firstSettled().isEmpty()) {
      return settle(state, view.firstSettled());
    }
    Optional<Reason> reason = reason(state, settings, view);
    return reason.isPresent()
        ? carryOut(image, state, reason.get(), nowMs)
        : new Wait(new BalancerStatus(Phase.BALANCED, "no new or lost nodes"));
  }

  private static BalancerStep settle(BalanceImage state, List<BrokerId> settled) {
    return new Advance(new AdvanceBalance(state, List.of(), List.of(), settled, false));
  }

  private static boolean isMoving(ClusterImage image, PartitionRef ref) {
    PartitionRegistration known = BalanceControl.find(image, ref);
    return known != null && known.reassigning();
  }

  /** Moves whose target is gone, and that a cancellation changes. */
  private List<TopicPartition> failed(
      ClusterImage image, BalanceImage state, BalanceSettings settings, long nowMs) {
    List<PartitionRef> failed =
        state.moving().stream()
            .filter(ref -> {
              TopicImage topic = TopicsImage.of(image).find(ref.topicId());
              PartitionRegistration known = BalanceControl.find(image, ref);
              return topic != null
                  && known != null
                  && lacksTarget(image, known, nowMs)
                  && MoveCancellation.changes(
                      known, InSyncRacks.of(image, topic.configs(), settings.minRacks()));
            })
            .toList();
    return BalanceControl.partitions(image, failed);
  }

  private boolean lacksTarget(ClusterImage image, PartitionRegistration partition, long nowMs) {
    BrokersImage brokers = BrokersImage.of(image);
    return partition.addingReplicas().stream()
        .anyMatch(target ->
            !brokers.isActive(target)
                && times.sinceChange(target, nowMs).compareTo(TARGET_DOWN_MAX) >= 0);
  }

  /** Lost nodes are new when they return. Cordoned ones keep what they are. */
  private static boolean isSettled(BrokerId broker, ClusterView view) {
    return view.brokers(Standing.LOST).stream().noneMatch(broker::equals) && view.knows(broker);
  }

  private Optional<BalancerStatus> whyNot(
      ClusterImage image,
      BalanceImage state,
      BalanceSettings settings,
      ClusterView view,
      long nowMs) {
    if (state.paused()) {
      return Optional.of(
          new BalancerStatus(Phase.PAUSED, "paused; resume with 'ritsem balance --resume'"));
    }
    if (settings.mode() == Mode.OFF
        && !state.requested()
        && !view.hasReplicaOn(view.brokers(Standing.LEAVING))) {
      return Optional.of(new BalancerStatus(Phase.OFF, "disabled by the setting ritsem.balance"));
    }
    List<BrokerId> down = view.brokers(Standing.DOWN);
    if (!down.isEmpty()) {
      BrokerId first = down.get(0);
      Duration left = settings.lostAfter().minus(times.sinceChange(first, nowMs));
      return Optional.of(
          new BalancerStatus(
              Phase.WAITING,
              "node %s is down; if it is not back in %s s, its replicas will be reassigned"
                  .formatted(first, Math.max(0, left.toSeconds()))));
    }
    return BrokersImage.of(image).byId().keySet().stream()
        .filter(one -> times.sinceChange(one, nowMs).compareTo(CALM) < 0)
        .findFirst()
        .map(one ->
            new BalancerStatus(
                Phase.WAITING, "node %s started or stopped less than a minute ago".formatted(one)));
  }

  private static Optional<Reason> reason(
      BalanceImage state, BalanceSettings settings, ClusterView view) {
    List<BrokerId> joining = view.brokers(Standing.JOINING);
    List<BrokerId> leaving = withReplicas(view, Standing.LEAVING);
    List<BrokerId> lost = withReplicas(view, Standing.LOST);
    BalanceScope scope = state.requested() ? BalanceScope.REQUESTED : settings.scope();
    return scope.allNodes() || !joining.isEmpty() || !leaving.isEmpty() || !lost.isEmpty()
        ? Optional.of(new Reason(scope, joining, leaving, lost, settings.excludedTopics()))
        : Optional.empty();
  }

  private static List<BrokerId> withReplicas(ClusterView view, Standing standing) {
    List<BrokerId> brokers = view.brokers(standing);
    return view.hasReplicaOn(brokers) ? brokers : List.of();
  }

  private BalancerStep carryOut(ClusterImage image, BalanceImage state, Reason reason, long nowMs) {
    BalancePlan known = plan;
    if (known == null || !reason.equals(plannedFor)) {
      plannedFor = reason;
      isFirstReading = reason.scope() == BalanceScope.LOAD;
      return new Measure(reason.scope());
    }
    planned = planned.stream().filter(move -> isPossible(image, move)).toList();
    List<PlannedMove> begun = MoveLimits.choose(image, state, planned);
    if (!begun.isEmpty() && !isFirstReading) {
      begun.forEach(move -> movedMs.put(move.partition(), nowMs));
      return new Advance(
          new AdvanceBalance(
              state,
              begun.stream()
                  .map(move ->
                      new NewReassignment(
                          move.partition(), move.after().stream().map(BrokerId::value).toList()))
                  .toList(),
              List.of(),
              state.settled(),
              false));
    }
    if (!state.moving().isEmpty()) {
      return new Wait(copying(state, planned.size()));
    }
    if (known.moves().isEmpty()
        && unmeasured.isEmpty()
        && (state.requested() || !reason.joining().isEmpty())) {
      List<BrokerId> settled = new ArrayList<>(state.settled());
      settled.addAll(reason.joining());
      return new Advance(
          new AdvanceBalance(
              state,
              List.of(),
              List.of(),
              settled.stream().sorted().toList(),
              /* completed= */ true));
    }
    Duration interval =
        known.moves().isEmpty() ? PLAN_INTERVAL : isFirstReading ? SECOND_READING : Duration.ZERO;
    if (nowMs - plannedMs >= interval.toMillis()) {
      isFirstReading = known.moves().isEmpty() && reason.scope() == BalanceScope.LOAD;
      return new Measure(reason.scope());
    }
    return new Wait(statusOf(known));
  }

  private BalancerStatus statusOf(BalancePlan known) {
    if (!known.moves().isEmpty()) {
      return new BalancerStatus(
          Phase.PLANNING, "waiting for a second load measurement to confirm the plan");
    }
    if (!missing.isEmpty() && (!unmeasured.isEmpty() || !known.isStuck())) {
      return new BalancerStatus(Phase.WAITING, missing + "; measuring again within 5 minutes");
    }
    return !known.isStuck()
        ? new BalancerStatus(Phase.BALANCED, "no moves needed")
        : new BalancerStatus(
            Phase.STUCK,
            "%s: %s"
                .formatted(known.obstacles().get(0).subject(), known.obstacles().get(0).reason()));
  }

  /** Whether a partition is as it was when the plan was made. */
  private static boolean isPossible(ClusterImage image, PlannedMove move) {
    PartitionRegistration now = TopicsImage.of(image).partition(move.partition());
    return now != null && !now.reassigning() && now.replicas().equals(move.before());
  }

  /** Makes a plan with the loads that {@link Measure} wanted, and keeps it. */
  public void measured(
      ClusterImage image,
      BalanceSettings settings,
      BalanceScope scope,
      MeasuredLoads loads,
      long nowMs) {
    BalancePlan made = plan(image, settings, scope, loads, nowMs);
    plan = made;
    planned = made.moves();
    unmeasured =
        BrokersImage.of(image).active().stream()
            .map(BrokerRegistration::id)
            .filter(one -> !loads.freeBytes().containsKey(one))
            .toList();
    missing = missing(loads, scope);
    plannedMs = nowMs;
  }

  /** Nodes get their share also if only their traffic is not known. */
  private String missing(MeasuredLoads loads, BalanceScope scope) {
    Optional<BrokerId> first =
        unmeasured.stream()
            .findFirst()
            .or(() ->
                scope == BalanceScope.NODES
                    ? Optional.empty()
                    : loads.missing().keySet().stream().min(Comparator.naturalOrder()));
    return first
        .map(one ->
            loads.missing().getOrDefault(one, "the load of node %s is unknown".formatted(one)))
        .orElse("");
  }

  /**
   * Makes the plan that would follow on a command, without carrying it out.
   *
   * @param command null for what the balancer does by itself
   */
  public BalancePlan preview(
      ClusterImage image,
      BalanceSettings settings,
      @Nullable ControlBalancer command,
      MeasuredLoads loads,
      long nowMs) {
    BalanceImage state = BalanceImage.of(image);
    if (state.settled().isEmpty()) {
      // The balancer's first step does the same. Until then, every node would count as new.
      List<BrokerId> settled =
          new ClusterView(image, times, settings.lostAfter(), nowMs).firstSettled();
      state =
          new BalanceImage(
              state.paused(), state.requested(), settled, state.leaving(), state.moving());
    }
    BalanceImage after = command == null ? state : BalanceControl.after(state, command);
    return plan(
        image.with(BalanceImage.PART, after),
        settings,
        after.requested() ? BalanceScope.REQUESTED : settings.scope(),
        loads,
        nowMs);
  }

  private BalancePlan plan(
      ClusterImage image,
      BalanceSettings settings,
      BalanceScope scope,
      MeasuredLoads loads,
      long nowMs) {
    ClusterView view = new ClusterView(image, times, settings.lostAfter(), nowMs);
    return planner.plan(
        view.brokers(loads),
        ClusterView.partitions(image, loads, settings.minRacks(), one -> motion(one, settings)),
        scope);
  }

  private Motion motion(TopicPartition partition, BalanceSettings settings) {
    if (settings.excludes(partition.topic())) {
      return Motion.EXCLUDED;
    }
    return movedMs.containsKey(partition) ? Motion.RESTING : Motion.STEADY;
  }
}
