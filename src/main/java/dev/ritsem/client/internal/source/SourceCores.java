package dev.ritsem.client.internal.source;

import dev.ritsem.client.Subscription;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.consumer.PlannedCore;
import dev.ritsem.client.internal.consumer.SourceCore;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import dev.ritsem.client.internal.group.GroupSubscriptionMode;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;

/** A factory of source cores: each run of a source has its own. */
@FunctionalInterface
public interface SourceCores {
  SourceCore create(List<BrokerAddress> bootstrap, long nowMs);

  /**
   * Cores that read a subscription without a group.
   *
   * @throws IllegalArgumentException if that is impossible
   */
  static SourceCores planned(Subscription subscription, ClientConfig settings) {
    // A plan that is impossible is rejected here and not when the stream runs.
    ReadPlans.plan(subscription, settings);
    return (bootstrap, nowMs) ->
        new PlannedCore(
            bootstrap,
            ReadPlans.plan(subscription, settings),
            ReadPlans.limits(settings),
            new SplittableRandom(),
            nowMs);
  }

  /**
   * Cores that use the offsets of a group: as a member, or with a manual assignment.
   *
   * @param supervised whether there is an assignment handler
   * @throws IllegalArgumentException if that is impossible
   */
  static SourceCores grouped(Subscription subscription, ClientConfig settings, boolean supervised) {
    GroupPlans.check(subscription, settings);
    return (bootstrap, nowMs) ->
        new GroupConsumerCore(
            bootstrap,
            GroupPlans.limits(settings, supervised),
            ReadPlans.limits(settings),
            Uuid.randomUuid().toString(),
            GroupPlans.mode(subscription, settings),
            new SplittableRandom(),
            nowMs);
  }

  /** A core with an assignment handler that finds its positions, and never fetches. */
  static GroupConsumerCore withoutPrefetch(
      GroupSubscriptionMode mode, ClientConfig settings, List<BrokerAddress> bootstrap) {
    return new GroupConsumerCore(
        bootstrap,
        GroupPlans.limits(settings, /* supervised= */ true),
        ReadPlans.limits(settings, /* prefetchBytes= */ 0),
        Uuid.randomUuid().toString(),
        mode,
        new SplittableRandom(),
        settings.nowMs());
  }
}
