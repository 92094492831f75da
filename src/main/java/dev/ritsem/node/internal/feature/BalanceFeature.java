package dev.ritsem.node.internal.feature;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.broker.metadata.balance.BalanceSettings;
import dev.ritsem.broker.metadata.balance.BalancerCore;
import dev.ritsem.broker.metadata.balance.BalancerStep;
import dev.ritsem.broker.metadata.balance.BalancerStep.Advance;
import dev.ritsem.broker.metadata.balance.BalancerStep.Measure;
import dev.ritsem.broker.metadata.balance.BalancerStep.Wait;
import dev.ritsem.broker.metadata.balance.HotPartitions;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.server.PartitionTraffic;
import dev.ritsem.client.internal.diagnostics.Balancing;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.BalancerStatus.Phase;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.RitsemCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The balancer. Each node follows the cluster, so that the next controller knows it; the node with
 * the controller carries out the steps of {@link BalancerCore}.
 */
public final class BalanceFeature implements Feature {
  private static final Logger log = LoggerFactory.getLogger(BalanceFeature.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(1);

  /** Between the steps of a plan: small partitions are copied at once. */
  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);

  /** Null before the start. */
  private volatile @Nullable Balancer balancer;

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        new SettingsCatalogue.Section(
            "Balancing",
            "The balancer runs on the active controller and reassigns replicas.",
            BalanceSettings.ALL));
  }

  @Override
  public void start(NodeContext node) {
    Balancer created = new Balancer(node);
    balancer = created;
    node.metrics().add(created);
    node.handlers()
        .calls()
        .add(RitsemCalls.BALANCE_STATUS, empty -> BalanceReport.of(created.status, created.hot))
        .add(RitsemCalls.DESCRIBE_TRAFFIC, empty -> created.traffic.report())
        .addAsync(
            RitsemCalls.PLAN_BALANCE,
            (request, caller) ->
                created.report(
                    request.command() == null ? null : ControlBalancer.of(request.command())))
        .addAsync(
            RitsemCalls.CONTROL_BALANCER,
            (command, caller) ->
                node.controller()
                    .onBehalfOf(caller.client(), caller.account())
                    .ask(ControlBalancer.of(command))
                    .thenApply(state -> new RitsemCalls.Empty()));
  }

  @Override
  public void startServed(NodeContext node) {
    Balancer started = balancer;
    if (started != null) {
      node.every(INTERVAL, started::wake);
      node.every(SAMPLE_INTERVAL, () -> started.thread.execute(started::takeSamples));
    }
  }

  /** Runs the core on one thread, which also makes the plans. */
  private static final class Balancer implements MetricsSource {
    private static final BalancerStatus STARTING =
        new BalancerStatus(Phase.WAITING, "the node has just started");

    private final NodeContext node;
    private final Balancing cluster;
    private final Executor thread = IdleThreads.of("ritsem-balancer", 1);
    private final BalancerCore core;
    private final PartitionTraffic traffic;
    private final BalanceReports reports = new BalanceReports();
    private final List<MetricTable<?>> tables =
        List.of(
            MetricTable.ofOne(this)
                .gauge(
                    MetricName.of("ritsem.controller", "Balancer", "Value")
                        .tagged("name", "HotPartitionsCount"),
                    self -> self.hot.size()));

    /** Used by the thread. */
    private HotPartitions hotPartitions = new HotPartitions();

    /** Written by the thread; empty without the controller. */
    private volatile List<Obstacle> hot = List.of();

    /** Whether a step is being carried out. */
    private final AtomicBoolean busy = new AtomicBoolean();

    /** Written by the thread. */
    private volatile BalancerStatus status = STARTING;

    Balancer(NodeContext node) {
      this.node = node;
      this.cluster =
          new Balancing(new ClusterReader(node.cluster().brokers(), node.nodeId(), thread));
      this.traffic = new PartitionTraffic(node.replicas());
      this.core = new BalancerCore(node.machine().sources().random());
    }

    @Override
    public List<MetricTable<?>> tables() {
      return tables;
    }

    /** Called by the thread every minute. */
    void takeSamples() {
      traffic.sample(now());
      findHotPartitions();
    }

    /** Also while the balancer is off. */
    private void findHotPartitions() {
      ClusterImage image = node.images().current();
      if (!node.nodeId().equals(image.controllerId())) {
        hotPartitions = new HotPartitions();
        hot = List.of();
        return;
      }
      Callbacks.logFailure(
          cluster
              .traffic(activeBrokers(image))
              .thenAcceptAsync(
                  found ->
                      hot =
                          hotPartitions.next(
                              node.images().current(),
                              found,
                              node.configuration()
                                  .effective()
                                  .get()
                                  .get(BalanceSettings.BUSY_PARTITION)),
                  thread)
              .exceptionally(failure -> {
                log.info(
                    "Hot partition detection failed; retrying in a minute: {}",
                    CompletionCause.of(failure).getMessage());
                return null;
              }));
    }

    void wake() {
      if (busy.compareAndSet(false, true)) {
        Callbacks.onComplete(
            CompletableFuture.supplyAsync(this::next, thread).thenCompose(stage -> stage),
            (goesOn, failure) -> {
              busy.set(false);
              if (failure == null && goesOn) {
                node.timers().afterMs(STEP_INTERVAL.toMillis(), this::wake);
              }
              if (failure != null) {
                log.info(
                    "The balancer will retry in {} s: {}",
                    INTERVAL.toSeconds(),
                    CompletionCause.of(failure).getMessage());
              }
            });
      }
    }

    /** Returns whether more is to be done soon. */
    private CompletionStage<Boolean> next() {
      ClusterImage image = node.images().current();
      core.observe(image, now());
      if (!node.nodeId().equals(image.controllerId())) {
        // So that no move is missed.
        return CompletableFuture.completedFuture(!BalanceImage.of(image).moving().isEmpty());
      }
      BalancerStep step = core.next(image, settings(), now());
      switch (step) {
        case Measure measure -> {
          return measure(image)
              .thenApplyAsync(
                  loads -> {
                    core.measured(
                        node.images().current(), settings(), measure.scope(), loads, now());
                    return true;
                  },
                  thread);
        }
        case Advance advance -> {
          return node.controller()
              .ask(advance.request())
              .whenCompleteAsync((state, failure) -> reportRefusal(failure), thread)
              .thenApply(state -> true);
        }
        case Wait wait -> report(wait.status());
      }
      return CompletableFuture.completedFuture(status.phase() == Phase.MOVING);
    }

    /** A node has no room for the next moves. */
    private void reportRefusal(@Nullable Throwable failure) {
      if (CompletionCause.ofNullable(failure) instanceof WireException refusal
          && refusal.error() == ErrorCode.POLICY_VIOLATION) {
        report(new BalancerStatus(Phase.STUCK, String.valueOf(refusal.getMessage())));
      }
    }

    private void report(BalancerStatus now) {
      if (now.phase() != status.phase()) {
        log.info("Balancer: {}", now.text());
      }
      status = now;
    }

    private CompletionStage<MeasuredLoads> measure(ClusterImage image) {
      return cluster.measure(activeBrokers(image));
    }

    private static List<BrokerId> activeBrokers(ClusterImage image) {
      return BrokersImage.of(image).active().stream().map(BrokerRegistration::id).toList();
    }

    CompletionStage<BalanceReport> report(@Nullable ControlBalancer command) {
      return reports.get(
          command,
          () ->
              measure(node.images().current())
                  .thenApplyAsync(loads -> report(loads, command), thread));
    }

    private BalanceReport report(MeasuredLoads loads, @Nullable ControlBalancer command) {
      ClusterImage image = node.images().current();
      core.observe(image, now());
      BalanceSettings settings = settings();
      BalancePlan plan = core.preview(image, settings, command, loads, now());
      return BalanceReport.of(
          node.nodeId().equals(image.controllerId())
              ? status
              : core.statusElsewhere(image, settings, now()),
          plan);
    }

    private BalanceSettings settings() {
      return BalanceSettings.of(node.configuration().effective().get());
    }

    private long now() {
      return TimeUnit.NANOSECONDS.toMillis(node.clock().nanoTime());
    }
  }
}
