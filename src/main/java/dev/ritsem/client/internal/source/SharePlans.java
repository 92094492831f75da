package dev.ritsem.client.internal.source;

import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.share.ShareConsumerLimits;
import java.util.Optional;

/** Converts subscription and settings into the input of a share consumer core. */
final class SharePlans {
  private SharePlans() {}

  /**
   * The settings of a member.
   *
   * @throws IllegalArgumentException if a share group cannot have the subscription
   */
  static ShareConsumerLimits limits(Subscription subscription, ClientConfig settings) {
    if (settings.get(ConsumerKeys.GROUP_ID).isBlank()) {
      throw new IllegalArgumentException("a share source requires a group.id");
    }
    if (subscription.pattern().isPresent() || !subscription.partitions().isEmpty()) {
      throw new IllegalArgumentException(
          "a share group must subscribe to topics by name; its coordinator assigns the partitions");
    }
    if (!(subscription.start() instanceof StartAt.Reset)
        || !(subscription.stop() instanceof StopAt.Never)) {
      throw new IllegalArgumentException(
          "a share group resumes from its unacknowledged records and has no end"
              + " position; use the group's share.auto.offset.reset to choose where it starts");
    }
    String rack = settings.get(ConsumerKeys.CLIENT_RACK);
    return new ShareConsumerLimits(
        settings.get(ConsumerKeys.GROUP_ID),
        subscription.topics(),
        rack.isEmpty() ? Optional.empty() : Optional.of(rack),
        settings.get(ConsumerKeys.MAX_POLL_RECORDS),
        settings.get(ConsumerKeys.FETCH_MIN_BYTES),
        (int)
            Math.min(
                settings.get(ConsumerKeys.FETCH_MAX_BYTES),
                settings.get(ConsumerKeys.PREFETCH_BYTES)),
        settings.get(ConsumerKeys.FETCH_MAX_WAIT_MS),
        settings.get(ConsumerKeys.CHECK_CRCS),
        settings.get(ConsumerKeys.DRAIN_TIMEOUT_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
        settings.metadataLimits(settings.get(ConsumerKeys.ALLOW_AUTO_CREATE_TOPICS)));
  }
}
