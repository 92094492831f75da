package dev.ritsem.wire.calls;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic that links have copied, directly or through other clusters. Its offsets are valid in the
 * copy, even if that has another ID.
 *
 * @param clusterId with neither commas nor slashes
 */
public record Original(String clusterId, TopicId topicId) {
  /** How many a topic remembers. */
  public static final int KEPT_MAX = 16;

  private static final int CLUSTER_ID_LENGTH_MAX = 64;

  public Original {
    clusterId =
        clusterId
            .substring(0, Math.min(clusterId.length(), CLUSTER_ID_LENGTH_MAX))
            .replaceAll("[^\\w.-]", "_");
  }

  /**
   * Parses a value of {@link LinkConfigs#COPIED_FROM}: {@code CLUSTER/TOPIC,...}, the newest first.
   *
   * @param value null for none
   * @throws IllegalArgumentException if it is malformed
   */
  public static List<Original> parseAll(@Nullable String value) {
    return value == null || value.isEmpty()
        ? List.of()
        : Stream.of(value.split(",")).limit(KEPT_MAX).map(Original::parse).toList();
  }

  private static Original parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      throw new IllegalArgumentException("%s is not CLUSTER/TOPIC".formatted(text));
    }
    return new Original(text.substring(0, slash), TopicId.parse(text.substring(slash + 1)));
  }

  /** The reverse of {@link #parseAll}. */
  public static String format(List<Original> originals) {
    return originals.stream()
        .map(one -> one.clusterId + "/" + one.topicId)
        .distinct()
        .limit(KEPT_MAX)
        .collect(Collectors.joining(","));
  }
}
