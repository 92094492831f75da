package dev.ritsem.broker.metadata.feature;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The features that this version supports (KIP-584), with their levels.
 *
 * <p>These change what the cluster does: {@code group.version} 1, the consumer protocol (KIP-848);
 * {@code share.version} 1, share groups (KIP-932), and 2, their dead letters (KIP-1191); {@code
 * streams.version} 1, streams groups (KIP-1071); {@code transaction.version} 2, with which each
 * transaction has its own epoch and brokers add partitions to it (KIP-890). Clients use the levels
 * finalised in the image.
 *
 * <p>The others tell Kafka's tools what the cluster has at any level: voters that can change
 * ({@code kraft.version}, KIP-853), acknowledged records that survive an ISR below {@code
 * min.insync.replicas} ({@code eligible.leader.replicas.version}, KIP-966), and metadata in a
 * format of their own, to which {@code metadata.version} makes no difference.
 */
public final class SupportedFeatures {
  /** The format of Kafka's metadata, which an operator raises after an upgrade of Kafka. */
  public static final String METADATA_VERSION = "metadata.version";

  /**
   * Kafka 3.3 and 4.4. Management tools hide functions from clusters with a level unknown to them.
   */
  private static final Feature METADATA = new Feature(METADATA_VERSION, 7, 33, 30);

  /** Ordered by name. */
  public static final List<Feature> ALL =
      List.of(
          new Feature("eligible.leader.replicas.version", 1, 1),
          new Feature("group.version", 0, 1),
          new Feature("kraft.version", 1, 1),
          METADATA,
          new Feature("share.version", 0, 2),
          new Feature("streams.version", 0, 1),
          new Feature("transaction.version", 0, 2));

  /** The levels of {@link #METADATA_VERSION} that brought new metadata, by Kafka's own table. */
  private static final List<Integer> NEW_METADATA = List.of(8, 11, 13, 14, 15, 17, 23, 30, 32, 33);

  private SupportedFeatures() {}

  /** The feature of this name, or null. */
  static @Nullable Feature find(String name) {
    return ALL.stream().filter(feature -> feature.name().equals(name)).findFirst().orElse(null);
  }

  /** Whether Kafka could lose metadata if it went back from one level to a lower one. */
  static boolean losesMetadata(short from, short to) {
    return NEW_METADATA.stream().anyMatch(level -> to < level && level <= from);
  }

  /**
   * A feature.
   *
   * @param lowest level; 0 if it can be disabled
   * @param highest level
   * @param initial level of a new cluster
   */
  public record Feature(String name, short lowest, short highest, short initial) {
    private Feature(String name, int lowest, int highest) {
      this(name, lowest, highest, highest);
    }

    private Feature(String name, int lowest, int highest, int initial) {
      this(name, (short) lowest, (short) highest, (short) initial);
    }
  }
}
