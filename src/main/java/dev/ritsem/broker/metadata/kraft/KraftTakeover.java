package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.GroupConfigRules;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.TopicConfigRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a new Ritsem cluster begins with when it takes over the directories of a Kafka cluster: the
 * events that make the same topics, configs, users, ACLs, quotas, tokens and producer ids.
 *
 * @param endOffset how far Kafka's metadata log was read
 * @param epoch of its last record; of two nodes, the one with the higher epoch and then the higher
 *     end offset has the newer metadata
 * @param brokers that are registered, in order
 * @param events to apply to an empty image, after the cluster has its id
 * @param findings what differs afterwards, and what prevents the takeover
 */
public record KraftTakeover(
    long endOffset,
    int epoch,
    List<BrokerId> brokers,
    List<MetadataEvent> events,
    List<Finding> findings) {
  /** The directory of Kafka's metadata log, in a node's metadata directory. */
  public static final String DIRECTORY = KraftLog.DIRECTORY;

  public KraftTakeover {
    brokers = List.copyOf(brokers);
    events = List.copyOf(events);
    findings = List.copyOf(findings);
  }

  /**
   * What an operator must know before a takeover.
   *
   * @param prevents whether the cluster cannot be taken over before it is fixed
   * @param subject for example {@code topic orders}
   */
  public record Finding(boolean prevents, String subject, String text) {}

  /**
   * The rules of this cluster for what Kafka's metadata contain.
   *
   * @param tokenPassword the hash of a delegation token's password by its id; null without a secret
   *     for tokens
   */
  public record Rules(
      TopicConfigRules topics,
      DynamicBrokerSettings brokers,
      GroupConfigRules groups,
      @Nullable Function<String, String> tokenPassword) {}

  /**
   * Reads the metadata log of a Kafka node, which may be running.
   *
   * @param metadataDirectory that contains {@link #DIRECTORY}
   * @throws KraftFormatException if records are missing, damaged or unknown
   */
  public static KraftTakeover read(Disk disk, Path metadataDirectory, Rules rules)
      throws IOException {
    KraftLog log = KraftLog.read(disk, metadataDirectory.resolve(DIRECTORY));
    return new KraftConversion(log.metadata(), rules).result(log);
  }

  /** What the new cluster has at its beginning. */
  public ClusterImage image() {
    return ClusterImage.EMPTY.applyAll(events);
  }

  /** The same with more findings. */
  public KraftTakeover with(List<Finding> more) {
    return new KraftTakeover(
        endOffset,
        epoch,
        brokers,
        events,
        Stream.concat(findings.stream(), more.stream()).toList());
  }

  /** Whether nothing prevents the takeover. */
  public boolean possible() {
    return findings.stream().noneMatch(Finding::prevents);
  }
}
