package dev.ritsem.broker.link;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.broker.copy.CopiedOffsets;
import dev.ritsem.broker.copy.InTurn;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinkRequest.FollowSource;
import dev.ritsem.broker.metadata.link.LinkRequest.SourceTopic;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.MirrorTopics.Shape;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.Original;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives the topics of a link's source their mirrors, with the same partitions and configs. On the
 * link's thread.
 */
final class SourceTopics {
  private static final int TOPICS_PER_REQUEST_MAX = 100;

  /** Their records depend on what only the source's brokers know or show. */
  private static final List<TopicSetting<?>> UNSUPPORTED =
      List.of(TopicSettings.DELAYED_DELIVERY, TopicSettings.RECORD_TTL_MS);

  private final LinkDefinition link;
  private final ClientPattern pattern;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;

  /** Of the selected topics, by their IDs. */
  private final Map<Uuid, SourceConfigs> configs = new HashMap<>();

  /**
   * The selected topics.
   *
   * @param problems one for each topic that is not followed
   * @param notices about topics that are not selected, but may be needed
   * @param lacksCoordinator whether groups may be missing from the lists of the source's brokers
   */
  record Followed(
      List<MetadataResponseTopic> topics,
      List<String> problems,
      List<String> notices,
      boolean lacksCoordinator) {}

  SourceTopics(
      LinkDefinition link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.pattern = ClientPattern.compile(link.topics());
    this.node = node;
    this.thread = thread;
    this.source = source;
  }

  /**
   * Reads the source's topics, and changes the mirrors.
   *
   * @param readsAllConfigs otherwise only those of new topics
   */
  CompletionStage<Followed> follow(boolean readsAllConfigs) {
    return source
        .ask(cluster -> new ClusterQueries(cluster).topics())
        .thenComposeAsync(
            metadata -> {
              Followed followed =
                  new Followed(
                      metadata.topics().stream().filter(this::isSelected).toList(),
                      new ArrayList<>(),
                      notices(metadata),
                      CopiedOffsets.Reading.lacksCoordinator(metadata));
              configs
                  .keySet()
                  .retainAll(
                      readsAllConfigs
                          ? Set.of()
                          : followed.topics().stream()
                              .map(MetadataResponseTopic::topicId)
                              .collect(Collectors.toSet()));
              List<MetadataResponseTopic> unknown =
                  followed.topics().stream()
                      .filter(topic -> !configs.containsKey(topic.topicId()))
                      .toList();
              return InTurn.each(
                      ClusterClient.parts(unknown, TOPICS_PER_REQUEST_MAX),
                      some -> readConfigs(some, followed.problems()),
                      thread)
                  .thenComposeAsync(
                      read ->
                          InTurn.each(
                              inRequests(
                                  outdated(followed, Objects.toString(metadata.clusterId(), ""))),
                              some -> change(some, followed.problems()),
                              thread),
                      thread)
                  .thenApply(changed -> followed);
            },
            thread);
  }

  private List<String> notices(MetadataResponseData metadata) {
    boolean omitsSchemas =
        link.prefix().isEmpty()
            && metadata.topics().stream()
                .anyMatch(topic -> SystemTopics.SCHEMAS.equals(topic.name()))
            && !pattern.matches(SystemTopics.SCHEMAS);
    return omitsSchemas
        ? List.of(
            "The source's schemas are not copied, because the pattern for topics does not match %s."
                .formatted(SystemTopics.SCHEMAS))
        : List.of();
  }

  private boolean isSelected(MetadataResponseTopic topic) {
    String name = Objects.requireNonNull(topic.name());
    // A cluster can be its own source.
    boolean isOwnMirror =
        !link.prefix().isEmpty()
            && name.startsWith(link.prefix())
            && LinksImage.of(node.images().current())
                    .mirrors()
                    .get(WireIds.topicId(topic.topicId()))
                != null;
    return !topic.isInternal()
        && !SystemTopics.hasStateOfBrokers(name)
        && (link.prefix().isEmpty() || !name.equals(SystemTopics.SCHEMAS))
        && !isOwnMirror
        && pattern.matches(name);
  }

  private CompletionStage<Void> readConfigs(
      List<MetadataResponseTopic> topics, List<String> problems) {
    Map<String, Uuid> ids =
        topics.stream()
            .collect(Collectors.toMap(MetadataResponseTopic::name, MetadataResponseTopic::topicId));
    DescribeConfigsRequestData request =
        new DescribeConfigsRequestData()
            .setResources(
                topics.stream()
                    .map(topic ->
                        new DescribeConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(topic.name())
                            .setConfigurationKeys(null))
                    .toList());
    return source
        .ask(cluster ->
            cluster.atAny(ApiKeys.DESCRIBE_CONFIGS, request, DescribeConfigsResponseData.class))
        .thenAcceptAsync(
            response -> {
              for (DescribeConfigsResult result : response.results()) {
                Uuid id = ids.get(result.resourceName());
                if (result.errorCode() != ErrorCode.NONE.code()) {
                  problems.add(
                      notFollowed(
                          result.resourceName(),
                          "The source responds to DescribeConfigs with %s."
                              .formatted(Errors.forCode(result.errorCode()))));
                } else if (id != null) {
                  configs.put(id, SourceConfigs.of(result.configs()));
                }
              }
            },
            thread);
  }

  private List<SourceTopic> outdated(Followed followed, String clusterId) {
    ClusterImage image = node.images().current();
    List<SourceTopic> outdated = new ArrayList<>();
    for (MetadataResponseTopic topic : followed.topics()) {
      String name = Objects.requireNonNull(topic.name());
      SourceConfigs own = configs.get(topic.topicId());
      if (own == null) {
        continue;
      }
      Optional<String> obstacle = obstacle(topic, own.copied());
      if (obstacle.isPresent()) {
        followed.problems().add(notFollowed(name, obstacle.get()));
        continue;
      }
      int leaderEpoch =
          topic.partitions().stream()
              .mapToInt(MetadataResponsePartition::leaderEpoch)
              .reduce(0, Math::max);
      SourceTopic wanted =
          new SourceTopic(
              name,
              Stream.concat(
                      Stream.of(new Original(clusterId, WireIds.topicId(topic.topicId()))),
                      own.copiedFrom().stream())
                  .toList(),
              own.isMirror(),
              topic.partitions().getFirst().replicaNodes().size(),
              new Shape(topic.partitions().size(), leaderEpoch, own.copied()));
      if (mirrorOf(image, topic)
          .filter(mirror -> wanted.shape().isThatOf(mirror.topic()))
          .isEmpty()) {
        outdated.add(wanted);
      }
    }
    return outdated;
  }

  private static Optional<String> obstacle(MetadataResponseTopic topic, Map<String, String> own) {
    if (topic.errorCode() != ErrorCode.NONE.code() || topic.partitions().isEmpty()) {
      return Optional.of(
          "The source responds with %s.".formatted(Errors.forCode(topic.errorCode())));
    }
    if (topic.topicId().equals(Uuid.ZERO_UUID)) {
      return Optional.of("It has no topic ID. A link needs Apache Kafka 3.1 or later.");
    }
    return UNSUPPORTED.stream()
        .filter(setting -> !TopicSettings.own(setting, own).equals(setting.defaultValue()))
        .findFirst()
        .map(setting -> "Links do not support %s.".formatted(setting.name()));
  }

  /** The configs of some of the selected topics by their names, as far as they were read. */
  Map<String, SourceConfigs> configsOf(
      Followed followed, Predicate<MetadataResponseTopic> isWanted) {
    Map<String, SourceConfigs> found = new TreeMap<>();
    for (MetadataResponseTopic topic : followed.topics()) {
      SourceConfigs own = configs.get(topic.topicId());
      if (own != null && isWanted.test(topic)) {
        found.put(topic.name(), own);
      }
    }
    return found;
  }

  /** The link's mirror of this very topic. */
  Optional<LinksImage.Mirrored> mirrorOf(ClusterImage image, MetadataResponseTopic topic) {
    TopicImage local = TopicsImage.of(image).find(link.prefix() + topic.name());
    Mirror mirror = local == null ? null : LinksImage.of(image).mirrors().get(local.id());
    return local != null
            && mirror != null
            && MirrorTopics.linkOf(local).equals(link.name())
            && mirror.sourceId().equals(WireIds.topicId(topic.topicId()))
        ? Optional.of(new LinksImage.Mirrored(local, mirror))
        : Optional.empty();
  }

  /** Within the controller's limits for one request. */
  private static List<List<SourceTopic>> inRequests(List<SourceTopic> topics) {
    List<List<SourceTopic>> requests = new ArrayList<>();
    long partitions = 0;
    for (SourceTopic topic : topics) {
      partitions += topic.shape().partitions();
      if (requests.isEmpty()
          || requests.getLast().size() == TOPICS_PER_REQUEST_MAX
          || partitions > RequestLimits.PARTITIONS_MAX) {
        requests.add(new ArrayList<>());
        partitions = topic.shape().partitions();
      }
      requests.getLast().add(topic);
    }
    return requests;
  }

  private CompletionStage<Void> change(List<SourceTopic> topics, List<String> problems) {
    return node.controller()
        .ask(new FollowSource(link.name(), topics))
        .handleAsync(
            (refused, failure) -> {
              if (failure == null) {
                refused.forEach(topic -> problems.add(notFollowed(topic.name(), topic.reason())));
              } else {
                topics.forEach(topic ->
                    problems.add(notFollowed(topic.name(), CompletionCause.messageOf(failure))));
              }
              return null;
            },
            thread);
  }

  private static String notFollowed(String topic, String why) {
    return "Cannot follow topic %s: %s".formatted(topic, why);
  }
}
