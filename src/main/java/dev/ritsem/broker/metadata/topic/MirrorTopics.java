package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.Original;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of mirror topics, whose records a link copies from another cluster. Their batches
 * keep the leader epochs of the source. Followers and consumers reject a leader with an older epoch
 * than its batches, so a mirror's own epochs stay far above those.
 */
public final class MirrorTopics {
  /** Leaves room for the mirror's own epochs. */
  public static final int SOURCE_EPOCH_MAX = 1 << 30;

  private static final int EPOCH_MARGIN = 65_536;
  private static final String LINK = LinkConfigs.LINK;

  /** The configs that clients cannot change. */
  private static final List<String> SET_BY_LINKS = List.of(LINK, LinkConfigs.COPIED_FROM);

  /** The beginnings of the configs that depend on a cluster's brokers, storage or tools. */
  private static final List<String> LOCAL_CONFIGS =
      List.of(
          LINK,
          LinkConfigs.COPIED_FROM,
          LinkConfigs.FENCED,
          TopicSettings.MANAGED_BY.name(),
          TopicSettings.MIN_INSYNC_RACKS.name(),
          "remote.",
          "local.retention.",
          "leader.replication.",
          "follower.replication.");

  private final TopicCreation creation;
  private final PartitionCreation partitionCreation;
  private final TopicConfigChanges configChanges;
  private final MutationQuotas mutations;

  MirrorTopics(
      TopicCreation creation,
      PartitionCreation partitionCreation,
      TopicConfigChanges configChanges,
      MutationQuotas mutations) {
    this.creation = creation;
    this.partitionCreation = partitionCreation;
    this.configChanges = configChanges;
    this.mutations = mutations;
  }

  /**
   * What a mirror takes over from its source.
   *
   * @param leaderEpoch the highest of its partitions
   * @param configs only those that {@link #isCopied}
   */
  public record Shape(int partitions, int leaderEpoch, Map<String, String> configs) {
    public Shape {
      configs = Collections.unmodifiableMap(new TreeMap<>(configs));
    }

    /** Whether {@link #follow} would change nothing. */
    public boolean isThatOf(TopicImage mirror) {
      return mirror.partitions().size() >= partitions
          && mirror.partitions().stream().noneMatch(this::isCloseTo)
          && configChanges(mirror).isEmpty();
    }

    /** Whether the source has been a mirror of a topic since that was last written. */
    public boolean succeeds(TopicImage topic) {
      return topic.partitions().stream()
          .allMatch(one -> leaderEpoch - one.leaderEpoch() > EPOCH_MARGIN / 4);
    }

    private boolean isCloseTo(PartitionRegistration partition) {
      return partition.leaderEpoch() - leaderEpoch < EPOCH_MARGIN / 2;
    }

    private PartitionRegistration ahead(PartitionRegistration partition) {
      return partition.inLeaderEpoch(leaderEpoch + EPOCH_MARGIN);
    }

    private List<ConfigOperation> configChanges(TopicImage mirror) {
      // A key index adds configs of its own, which the source has as well.
      return Stream.concat(
              configs.keySet().stream(),
              mirror.configs().keySet().stream().filter(MirrorTopics::isCopied))
          .distinct()
          .filter(key -> !Objects.equals(configs.get(key), mirror.configs().get(key)))
          .map(key ->
              new ConfigOperation(
                  key,
                  configs.containsKey(key) ? OperationType.SET : OperationType.DELETE,
                  configs.get(key)))
          .toList();
    }
  }

  /** The name of the link that copies a topic; empty if it is no mirror. */
  public static String linkOf(TopicImage topic) {
    return topic.configs().getOrDefault(LINK, "");
  }

  /** Whether a mirror has this config from its source. */
  public static boolean isCopied(String config) {
    return TopicSettings.find(config) != null
        && LOCAL_CONFIGS.stream().noneMatch(config::startsWith);
  }

  /**
   * Refuses a client's change of what only a link decides.
   *
   * @throws WireException INVALID_CONFIG
   */
  static void checkSameLink(Map<String, String> before, Map<String, String> after) {
    for (String config : SET_BY_LINKS) {
      if (!Objects.equals(before.get(config), after.get(config))) {
        throw new WireException(
            ErrorCode.INVALID_CONFIG,
            "%s cannot be set or changed. Use 'ritsem link'.".formatted(config));
      }
    }
  }

  /** The configs that make a topic a mirror of some originals. */
  public static Map<String, String> marks(String link, List<Original> originals) {
    return Map.of(LINK, link, LinkConfigs.COPIED_FROM, Original.format(originals));
  }

  /**
   * Creates a mirror.
   *
   * @param marks see {@link #marks}
   * @param id null for a new one
   * @throws WireException with the error of CreateTopics
   */
  public TopicCreated create(
      ClusterImage image,
      Map<String, String> marks,
      String name,
      @Nullable TopicId id,
      int replicationFactor,
      Shape source,
      PolicyVerdicts policies) {
    NewTopic wanted =
        new NewTopic(name, source.partitions(), replicationFactor, new HashMap<>(source.configs()));
    List<MetadataEvent> events =
        eventsOf(
            creation.create(
                image,
                List.of(wanted),
                /* validateOnly= */ false,
                policies,
                mutations.chargeTo(image, null)));
    TopicImage plain = ((TopicCreated) events.getFirst()).topic();
    Map<String, String> configs = new TreeMap<>(plain.configs());
    configs.putAll(marks);
    return EventWrites.checked(
        new TopicCreated(
            new TopicImage(
                name,
                Objects.requireNonNullElse(id, plain.id()),
                plain.partitions().stream().map(source::ahead).toList(),
                configs)));
  }

  /**
   * Gives a mirror the shape of its source.
   *
   * @throws WireException with the error of CreatePartitions or IncrementalAlterConfigs
   */
  public List<MetadataEvent> follow(
      ClusterImage image, TopicImage mirror, Shape source, PolicyVerdicts policies) {
    List<MetadataEvent> events = new ArrayList<>(change(mirror, source::isCloseTo, source::ahead));
    List<ConfigOperation> operations = source.configChanges(mirror);
    if (!operations.isEmpty()) {
      events.addAll(
          eventsOf(
              configChanges.alter(
                  image,
                  List.of(ConfigAlteration.incremental(mirror.name(), operations)),
                  /* validateOnly= */ false,
                  policies)));
    }
    int present = mirror.partitions().size();
    if (source.partitions() > present) {
      List<PartitionRegistration> added =
          partitionCreation.added(
              image, mirror, NewPartitions.increaseTo(mirror.name(), source.partitions()));
      events.add(
          EventWrites.checked(
              new PartitionsCreated(
                  mirror.id(), present, added.stream().map(source::ahead).toList())));
    }
    return events;
  }

  /** Makes an ordinary topic a mirror, which {@link #follow} then gives a new leader epoch. */
  public static MetadataEvent demote(TopicImage topic, Map<String, String> marks) {
    return new TopicConfigsChanged(topic.id(), marks, Set.of(LinkConfigs.FENCED));
  }

  /**
   * Makes a mirror an ordinary topic. The config comes first: replicas read it when an epoch
   * begins.
   */
  public static List<MetadataEvent> promote(TopicImage mirror) {
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new TopicConfigsChanged(mirror.id(), Map.of(), Set.of(LINK)));
    events.addAll(change(mirror, partition -> true, PartitionRegistration::promoted));
    return events;
  }

  private static List<MetadataEvent> change(
      TopicImage topic,
      Predicate<PartitionRegistration> affected,
      UnaryOperator<PartitionRegistration> next) {
    return PartitionChanges.events(
        IntStream.range(0, topic.partitions().size())
            .filter(number -> affected.test(topic.partitions().get(number)))
            .mapToObj(number ->
                new PartitionChange(topic.id(), number, next.apply(topic.partitions().get(number))))
            .toList());
  }

  private static List<MetadataEvent> eventsOf(ControllerResult<List<TopicResult>> decided) {
    TopicResult result = decided.reply().getFirst();
    if (!result.succeeded()) {
      throw new WireException(result.error(), Objects.toString(result.message(), ""));
    }
    return decided.events();
  }
}
