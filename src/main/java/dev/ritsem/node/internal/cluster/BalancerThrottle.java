package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.balance.BalanceSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.fetch.ReplicationThrottle;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Limits the copies of the balancer, besides those that operators limit. The balancer sets no
 * configs for it, so nothing is left behind when the controller fails.
 */
final class BalancerThrottle implements ReplicationThrottle.Rules {
  private final ReplicationThrottle.Rules operators;
  private final ImagePublisher images;
  private final Supplier<Settings> settings;
  private volatile Moving known = new Moving(List.of(), Set.of());

  /** The partitions that the balancer moves, as they are in the image and for a quick search. */
  private record Moving(List<PartitionRef> listed, Set<PartitionRef> partitions) {}

  /**
   * @param operators the limits in the configs of brokers and topics
   */
  BalancerThrottle(
      ReplicationThrottle.Rules operators, ImagePublisher images, Supplier<Settings> settings) {
    this.operators = operators;
    this.images = images;
    this.settings = settings;
  }

  @Override
  public long bytesPerSecond() {
    long limit = operators.bytesPerSecond();
    return moving().isEmpty()
        ? limit
        : Math.min(limit, settings.get().get(BalanceSettings.BYTES_PER_SECOND));
  }

  @Override
  public boolean names(TopicId topicId, int partition, BrokerId follower) {
    return (moving().contains(new PartitionRef(topicId, partition))
            && isCopied(topicId, partition, follower))
        || (operators.bytesPerSecond() != Long.MAX_VALUE
            && operators.names(topicId, partition, follower));
  }

  private boolean isCopied(TopicId topicId, int partition, BrokerId follower) {
    TopicImage topic = TopicsImage.of(images.current()).find(topicId);
    PartitionRegistration registration = topic == null ? null : topic.partition(partition);
    return registration != null && !registration.isr().contains(follower);
  }

  // An image never changes.
  @SuppressWarnings("ReferenceEquality")
  private Set<PartitionRef> moving() {
    ClusterImage image = images.current();
    List<PartitionRef> now = BalanceImage.of(image).moving();
    Moving last = known;
    if (last.listed() != now) {
      last = new Moving(now, Set.copyOf(now));
      known = last;
    }
    return last.partitions();
  }
}
