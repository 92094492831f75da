package dev.ritsem.broker.metadata.topic;

import dev.ritsem.broker.metadata.controller.MetadataMemoryLimit;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Map;

/**
 * The limit of unusually large configs, of all topics together. Ordinary ones grow only with the
 * number of topics.
 */
final class LargeTopicConfigs {
  private static final long ORDINARY_BYTES_MAX = 8_000;

  private final MetadataMemoryLimit room;

  /** For one request. */
  LargeTopicConfigs(ClusterImage image) {
    this.room =
        new MetadataMemoryLimit(
            "large topic configs",
            () ->
                TopicsImage.of(image).all().stream()
                    .mapToLong(one -> bytesOf(one.configs()))
                    .sum());
  }

  /** As {@link MetadataMemoryLimit#take}. */
  void take(Map<String, String> before, Map<String, String> after) {
    room.take(bytesOf(before), bytesOf(after));
  }

  private static long bytesOf(Map<String, String> configs) {
    return Math.max(0, CborFields.bytesMax(configs) - ORDINARY_BYTES_MAX);
  }
}
