package dev.ritsem.client.internal.source;

import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.group.GroupConsumerLimits;
import dev.ritsem.client.internal.group.GroupSubscriptionMode;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Converts subscription and settings into the input of a group consumer core. */
final class GroupPlans {
  private GroupPlans() {}

  /**
   * Checks a subscription for a group.
   *
   * @throws IllegalArgumentException if a group member cannot have it
   */
  static void check(Subscription subscription, ClientConfig settings) {
    if (settings.get(ConsumerKeys.GROUP_ID).isBlank()) {
      throw new IllegalArgumentException("a committable source requires a group.id");
    }
    if (!subscription.partitions().isEmpty() && !subscription.topics().isEmpty()) {
      throw new IllegalArgumentException(
          "a source cannot combine a group subscription with manually assigned partitions");
    }
    subscription.partitions().values().stream()
        .filter(start -> !(start instanceof StartAt.Reset))
        .forEach(start -> ReadPlans.start(start, settings));
    if (!(subscription.start() instanceof StartAt.Reset)) {
      throw new IllegalArgumentException(
          "a group resumes from its committed offsets; use auto.offset.reset to choose"
              + " where it starts when there are none");
    }
    if (!(subscription.stop() instanceof StopAt.Never)) {
      throw new IllegalArgumentException(
          "a group member cannot have an end position, because its assignment can change");
    }
  }

  /** What the source reads with the offsets of its group. */
  static GroupSubscriptionMode mode(Subscription subscription, ClientConfig settings) {
    if (subscription.partitions().isEmpty()) {
      return subscription.pattern().isPresent()
          ? new GroupSubscriptionMode.Pattern(subscription.pattern().get())
          : new GroupSubscriptionMode.Topics(subscription.topics());
    }
    Map<TopicPartition, Optional<Position>> starts = new HashMap<>();
    subscription
        .partitions()
        .forEach((partition, start) ->
            starts.put(
                partition,
                start instanceof StartAt.Reset
                    ? Optional.empty()
                    : Optional.of(ReadPlans.start(start, settings))));
    return new GroupSubscriptionMode.Partitions(starts);
  }

  static GroupConsumerLimits limits(ClientConfig settings, boolean supervised) {
    return new GroupConsumerLimits(
        settings.get(ConsumerKeys.GROUP_ID),
        given(settings.get(ConsumerKeys.GROUP_INSTANCE_ID)),
        given(settings.get(ConsumerKeys.CLIENT_RACK)),
        given(settings.get(ConsumerKeys.GROUP_REMOTE_ASSIGNOR)),
        settings.get(ConsumerKeys.MAX_POLL_INTERVAL_MS),
        settings.get(ConsumerKeys.DRAIN_TIMEOUT_MS),
        settings.get(ConsumerKeys.UNCOMMITTED_MAX),
        settings.get(ConsumerKeys.MAX_POLL_INTERVAL_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
        supervised,
        settings.get(ConsumerKeys.ASSIGNMENT_TIMEOUT_MS),
        ReadPlans.reset(settings));
  }

  private static Optional<String> given(String value) {
    return value.isEmpty() ? Optional.empty() : Optional.of(value);
  }
}
