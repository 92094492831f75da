package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.RitsemCalls.TrafficReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Reads the loads of brokers for the balancer, and reaches the balancer. Thread-safe. */
public final class Balancing {
  private final ClusterReader cluster;

  public Balancing(ClusterReader cluster) {
    this.cluster = cluster;
  }

  /** What the balancer does, and a plan. */
  public CompletionStage<BalanceReport> report(
      ClusterState state, @Nullable BalancerCommand command) {
    return cluster.call(
        state.controller(), RitsemCalls.PLAN_BALANCE, new RitsemCalls.PlanRequest(command));
  }

  /** What the balancer does, and the hot partitions; off if its node does not say so soon. */
  public CompletionStage<BalanceReport> status(ClusterState state) {
    if (state.controller() < 0) {
      return CompletableFuture.completedFuture(unknown("there is no active controller"));
    }
    return cluster
        .callOne(state.controller(), RitsemCalls.BALANCE_STATUS, new RitsemCalls.Empty())
        .exceptionally(failure -> unknown("unknown"));
  }

  private static BalanceReport unknown(String why) {
    return BalanceReport.of(new BalancerStatus(BalancerStatus.Phase.OFF, why), List.of());
  }

  /** Has the balancer do something. */
  public CompletionStage<Void> control(BalancerCommand command) {
    return cluster.callAny(RitsemCalls.CONTROL_BALANCER, command).thenAccept(empty -> {});
  }

  /** Reads the loads of running brokers, as the user of this broker. */
  public CompletionStage<MeasuredLoads> measure(Collection<BrokerId> brokers) {
    Map<BrokerId, String> missing = new ConcurrentHashMap<>();
    List<CompletionStage<Map<BrokerId, List<LogDirectory>>>> directories = new ArrayList<>();
    List<CompletionStage<Map<TopicPartition, Traffic>>> traffic = new ArrayList<>();
    for (BrokerId broker : brokers) {
      directories.add(
          cluster
              .logDirectories(broker.value())
              .thenApply(found -> Map.of(broker, found))
              .exceptionally(failure -> {
                missing.put(broker, missing("load", broker, failure, AclOperation.DESCRIBE));
                return Map.of();
              }));
      traffic.add(
          traffic(broker)
              .exceptionally(failure -> {
                missing.putIfAbsent(
                    broker, missing("traffic", broker, failure, AclOperation.DESCRIBE_CONFIGS));
                return Map.of();
              }));
    }
    return ClusterReader.merged(directories)
        .thenCombine(ClusterReader.merged(traffic), (found, rates) -> loads(found, rates, missing));
  }

  private static String missing(
      String what, BrokerId broker, Throwable failure, AclOperation needed) {
    return "the %s of node %s is unknown: %s"
        .formatted(what, broker, ClusterReader.reason(failure, "the inter-broker user", needed));
  }

  /** Reads the traffic of running brokers' partitions. Those that do not respond are left out. */
  public CompletionStage<Map<TopicPartition, Traffic>> traffic(Collection<BrokerId> brokers) {
    return ClusterReader.merged(brokers.stream().map(this::traffic).toList());
  }

  private CompletionStage<Map<TopicPartition, Traffic>> traffic(BrokerId broker) {
    return cluster
        .callOne(broker.value(), RitsemCalls.DESCRIBE_TRAFFIC, new RitsemCalls.Empty())
        .thenApply(report ->
            report.partitions().stream()
                .collect(
                    Collectors.toMap(
                        TrafficReport.Entry::partition, TrafficReport.Entry::traffic)));
  }

  private static MeasuredLoads loads(
      Map<BrokerId, List<LogDirectory>> all,
      Map<TopicPartition, Traffic> traffic,
      Map<BrokerId, String> missing) {
    MeasuredLoads loads = new MeasuredLoads(new HashMap<>(), new HashMap<>(), traffic, missing);
    all.forEach((broker, directories) -> {
      for (LogDirectory directory : directories) {
        if (!directory.failed()) {
          loads
              .freeBytes()
              .merge(broker, directory.cordoned() ? 0 : directory.usableBytes(), Long::sum);
        }
        // A replica that is being copied has less than the others.
        directory
            .partitions()
            .forEach((one, bytes) ->
                loads
                    .bytes()
                    .merge(new TopicPartition(one.topic(), one.partition()), bytes, Math::max));
      }
    });
    return loads;
  }
}
