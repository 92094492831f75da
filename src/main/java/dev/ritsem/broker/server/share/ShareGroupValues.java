package dev.ritsem.broker.server.share;

import dev.ritsem.broker.coordinator.group.share.ShareGroupSettings;
import dev.ritsem.broker.coordinator.group.type.GroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Map;
import java.util.function.Supplier;

/** The present settings of single share groups, for the leaders of partitions. Thread-safe. */
public final class ShareGroupValues {
  private static final short DEAD_LETTERS_LEVEL = 2;

  private final GroupConfigs configs;
  private final Supplier<ClusterImage> image;

  public ShareGroupValues(GroupConfigs configs, Supplier<ClusterImage> image) {
    this.configs = configs;
    this.image = image;
  }

  private Map<String, String> overrides(String groupId) {
    return GroupConfigsImage.of(image.get()).configs(groupId);
  }

  ShareLimits limits(String groupId) {
    Map<String, String> own = overrides(groupId);
    return new ShareLimits(
        configs.number(ShareGroupSettings.GROUP_LOCK_DURATION, own),
        configs.number(ShareGroupSettings.GROUP_DELIVERY_COUNT_LIMIT, own),
        configs.number(ShareGroupSettings.GROUP_RECORD_LOCKS, own),
        configs.value(ShareGroupSettings.GROUP_KEY_ORDER, own),
        !deadLetterTarget(groupId).topic().isEmpty());
  }

  /** How long a member may hold a record. */
  public int lockDurationMs(String groupId) {
    return configs.number(ShareGroupSettings.GROUP_LOCK_DURATION, overrides(groupId));
  }

  String offsetReset(String groupId) {
    return configs.value(ShareGroupSettings.GROUP_OFFSET_RESET, overrides(groupId));
  }

  boolean readsCommitted(String groupId) {
    return configs
        .value(ShareGroupSettings.GROUP_ISOLATION_LEVEL, overrides(groupId))
        .equals(ShareGroupSettings.READ_COMMITTED);
  }

  /** Where dead letters go; nowhere while the cluster's feature level does not include them. */
  DeadLetterQueue.Target deadLetterTarget(String groupId) {
    Map<String, String> own = overrides(groupId);
    short level =
        FeaturesImage.of(image.get()).finalized().getOrDefault("share.version", (short) 0);
    return new DeadLetterQueue.Target(
        level < DEAD_LETTERS_LEVEL
            ? ""
            : configs.value(ShareGroupSettings.GROUP_DEAD_LETTER_TOPIC, own),
        configs.value(ShareGroupSettings.GROUP_DEAD_LETTER_COPIES, own));
  }

  /** Whether members may extend their locks. */
  public boolean allowsRenewal(String groupId) {
    return configs.value(ShareGroupSettings.GROUP_RENEW, overrides(groupId));
  }
}
