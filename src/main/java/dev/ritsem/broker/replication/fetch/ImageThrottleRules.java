package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.BrokerConfigsImage;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;

/**
 * The throttles in the cluster's metadata: a rate per broker, and per topic the replicas that it
 * counts for, on the leader's side and on the follower's.
 */
public final class ImageThrottleRules implements ReplicationThrottle.Rules {
  private static final String ALL = "*";

  private final ImagePublisher images;
  private final BrokerId self;
  private final Setting<Long> rate;
  private final TopicSetting<List<String>> replicas;

  /** The setting that was parsed last, so that it is not parsed for every request. */
  private volatile KnownRate known = new KnownRate(0, Long.MAX_VALUE);

  private record KnownRate(long imageVersion, long bytesPerSecond) {}

  private ImageThrottleRules(
      ImagePublisher images,
      BrokerId self,
      Setting<Long> rate,
      TopicSetting<List<String>> replicas) {
    this.images = images;
    this.self = self;
    this.rate = rate;
    this.replicas = replicas;
  }

  /** For what this broker sends as a leader. */
  public static ImageThrottleRules ofLeader(ImagePublisher images, BrokerId self) {
    return new ImageThrottleRules(
        images,
        self,
        DynamicBrokerSettings.LEADER_THROTTLED_RATE,
        TopicSettings.LEADER_REPLICATION_THROTTLED_REPLICAS);
  }

  /** For what this broker copies as a follower. */
  public static ImageThrottleRules ofFollower(ImagePublisher images, BrokerId self) {
    return new ImageThrottleRules(
        images,
        self,
        DynamicBrokerSettings.FOLLOWER_THROTTLED_RATE,
        TopicSettings.FOLLOWER_REPLICATION_THROTTLED_REPLICAS);
  }

  @Override
  public long bytesPerSecond() {
    ClusterImage image = images.current();
    KnownRate last = known;
    if (last.imageVersion() != image.version()) {
      last =
          new KnownRate(
              image.version(),
              DynamicBrokerSettings.rate(BrokerConfigsImage.of(image), self, rate));
      known = last;
    }
    return last.bytesPerSecond();
  }

  @Override
  public boolean names(TopicId topicId, int partition, BrokerId follower) {
    ClusterImage image = images.current();
    TopicImage topic = TopicsImage.of(image).find(topicId);
    PartitionRegistration registration = topic == null ? null : topic.partition(partition);
    if (topic == null || registration == null || registration.isr().contains(follower)) {
      return false;
    }
    String named = topic.configs().getOrDefault(replicas.name(), "");
    return named.trim().equals(ALL) || contains(named, partition + ":" + self);
  }

  /**
   * Searches the text of a valid list. It can name thousands of replicas, and parsing it for each
   * of them would keep an event loop busy.
   */
  private static boolean contains(String list, String replica) {
    for (int at = list.indexOf(replica); at >= 0; at = list.indexOf(replica, at + 1)) {
      if (!hasDigitAt(list, at - 1) && !hasDigitAt(list, at + replica.length())) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasDigitAt(String text, int index) {
    return index >= 0 && index < text.length() && Character.isDigit(text.charAt(index));
  }
}
