package dev.ritsem.node.internal.memory;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.access.ScramRequest.AlterScramCredentials;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigResult;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyCredentials;
import dev.ritsem.broker.metadata.quota.ClientQuotaRequest.AlterClientQuotas;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest.AlterClientMetrics;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a request to the controller would add to a node's memory.
 *
 * @param bytes of metadata
 * @param replicaBytes of the active replicas on the broker that gets the most
 * @param isAdministration whether it needs permissions on the cluster, and must work after users
 *     have filled their part of the budget
 */
record MetadataGrowth(long bytes, long replicaBytes, boolean isAdministration) {
  static final MetadataGrowth NONE = new MetadataGrowth(0, 0, false);

  private static final long PARTITION_BYTES = 400;

  private static final int SHORT_VALUE_CHARS = 40;
  private static final int FEW_CONFIGS = 12;

  static MetadataGrowth of(ControllerRequest<?> request, ClusterImage image, Settings settings) {
    return of(request, Set.of(), image, settings);
  }

  /**
   * What a request that has ended may have added. Tokens do not count: any user can create ones
   * that expire at once, and the controller limits those that exist.
   *
   * @param response null if it has failed
   */
  static MetadataGrowth after(
      ControllerRequest<?> request,
      @Nullable Object response,
      ClusterImage image,
      Settings settings) {
    return onlyValidates(request) || request instanceof CreateDelegationToken
        ? NONE
        : of(request, refusedIn(response), image, settings);
  }

  private static boolean onlyValidates(ControllerRequest<?> request) {
    return (request instanceof CreateTopics topics && topics.validateOnly())
        || (request instanceof CreatePartitions partitions && partitions.validateOnly())
        || (request instanceof AlterTopicConfigs ofTopics && ofTopics.validateOnly())
        || (request instanceof AlterGroupConfigs ofGroups && ofGroups.validateOnly());
  }

  /** The names of topics or groups. A name that a request repeats is refused every time. */
  private static Set<String> refusedIn(@Nullable Object response) {
    Set<String> refused = new HashSet<>();
    if (response instanceof List<?> results) {
      for (Object result : results) {
        if (result instanceof TopicResult topic && !topic.succeeded()) {
          refused.add(Objects.requireNonNullElse(topic.name(), ""));
        } else if (result instanceof GroupConfigResult group && group.error() != ErrorCode.NONE) {
          refused.add(group.group());
        }
      }
    }
    return refused;
  }

  private static MetadataGrowth of(
      ControllerRequest<?> request, Set<String> refused, ClusterImage image, Settings settings) {
    return switch (request) {
      case CreateTopics create ->
          sum(
              create.topics().stream()
                  .filter(topic -> !refused.contains(topic.name()))
                  .map(topic -> of(topic, image, settings)));
      case CreatePartitions create ->
          sum(
              create.topics().stream()
                  .filter(more -> !refused.contains(more.topic()))
                  .map(more -> of(more, image)));
      case AlterTopicConfigs alter ->
          sum(
              alter.alterations().stream()
                  .filter(one -> !refused.contains(one.topic()))
                  .map(one -> of(one, image)));
      case AlterGroupConfigs alter ->
          of(
              alter.alterations().stream()
                  .filter(one -> setsAny(one.operations()) && !refused.contains(one.group()))
                  .toList(),
              false);
      case CreateDelegationToken create -> of(List.of(create.token()), false);
      case CopyAccess copy when copy.addsAny() -> of(List.of(copy), false);
      case CopyCredentials copy when !copy.set().isEmpty() -> of(List.of(copy), false);
      case CreateAclRecords create -> of(create.acls(), true);
      case AlterClientQuotas alter ->
          of(alter.changes().stream().filter(one -> !one.set().isEmpty()).toList(), true);
      case AlterScramCredentials alter ->
          of(alter.alterations().stream().filter(one -> one.credential() != null).toList(), true);
      case AlterClientMetrics alter when setsAny(alter.operations()) -> of(List.of(alter), true);
      default -> NONE;
    };
  }

  private static boolean setsAny(List<ConfigOperation> operations) {
    return operations.stream().anyMatch(one -> one.type() != OperationType.DELETE);
  }

  private static MetadataGrowth of(List<?> added, boolean isAdministration) {
    return added.isEmpty() ? NONE : new MetadataGrowth(withCopies(added), 0, isAdministration);
  }

  private static long withCopies(Object added) {
    long bytes = HeapSize.of(added);
    return new ImageSize(bytes, bytes).withCopies();
  }

  private static MetadataGrowth of(ConfigAlteration change, ClusterImage image) {
    TopicImage topic = TopicsImage.of(image).find(change.topic());
    Map<String, String> present = topic == null ? Map.of() : topic.configs();
    boolean hasFew = present.size() + change.operations().size() <= FEW_CONFIGS;
    return of(
        change.operations().stream().filter(one -> !addsLittle(one, present, hasFew)).toList(),
        false);
  }

  /**
   * Such changes are the way to lower a retention, and repeating them adds nothing. Only {@link
   * MetadataRoom} limits their sum over all topics.
   */
  private static boolean addsLittle(
      ConfigOperation change, Map<String, String> present, boolean hasFew) {
    String value = change.value();
    if (value == null
        || change.type() == OperationType.DELETE
        || change.type() == OperationType.SUBTRACT) {
      return true;
    }
    String kept =
        change.type() == OperationType.APPEND ? present.getOrDefault(change.key(), "") : "";
    return kept.length() + value.length() <= SHORT_VALUE_CHARS
        && (hasFew || present.containsKey(change.key()) || change.key().contains("retention"));
  }

  private static MetadataGrowth of(NewTopic topic, ClusterImage image, Settings settings) {
    if (TopicsImage.of(image).find(topic.name()) != null) {
      return NONE;
    }
    MetadataGrowth partitions =
        topic.assignments().isEmpty()
            ? spread(
                topic.name(),
                orDefault(topic.partitions(), settings.get(ControllerSettings.NUM_PARTITIONS)),
                orDefault(
                    topic.replicationFactor(),
                    settings.get(ControllerSettings.DEFAULT_REPLICATION_FACTOR)),
                image)
            : assigned(
                topic.name(),
                topic.assignments().stream().map(ReplicaAssignment::brokerIds).toList());
    return new MetadataGrowth(
        partitions.bytes + withCopies(topic.name()) + withCopies(topic.configs()),
        partitions.replicaBytes,
        SystemTopics.isManagedByBrokers(topic.name()));
  }

  private static int orDefault(int given, int fallback) {
    return given == NewTopic.USE_DEFAULT ? fallback : given;
  }

  private static MetadataGrowth of(NewPartitions more, ClusterImage image) {
    TopicImage topic = TopicsImage.of(image).find(more.topic());
    List<List<Integer>> assignments = more.assignments();
    if (topic == null) {
      return NONE;
    }
    return assignments == null
        ? spread(
            topic.name(),
            more.totalCount() - topic.partitions().size(),
            topic.partitions().get(0).replicas().size(),
            image)
        : assigned(topic.name(), assignments);
  }

  /** The controller has errors of its own for numbers that are invalid. */
  private static MetadataGrowth spread(
      String topic, long partitions, int factor, ClusterImage image) {
    int brokers = Math.max(1, BrokersImage.of(image).active().size());
    return partitions < 1 || partitions > RequestLimits.PARTITIONS_MAX || factor < 1
        ? NONE
        : new MetadataGrowth(
            partitions * PARTITION_BYTES,
            (partitions * Math.min(factor, brokers) + brokers - 1)
                / brokers
                * ReplicaSize.active(topic),
            false);
  }

  private static MetadataGrowth assigned(String topic, List<List<Integer>> partitions) {
    long most =
        partitions.stream()
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
            .values()
            .stream()
            .reduce(0L, Math::max);
    return new MetadataGrowth(
        partitions.size() * PARTITION_BYTES, most * ReplicaSize.active(topic), false);
  }

  private static MetadataGrowth sum(Stream<MetadataGrowth> parts) {
    return parts
        .reduce((one, other) ->
            new MetadataGrowth(
                one.bytes + other.bytes,
                one.replicaBytes + other.replicaBytes,
                one.isAdministration && other.isAdministration))
        .orElse(NONE);
  }
}
