package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import dev.ritsem.broker.server.handler.ClientAddress;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.KeyedCollections;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Returns brokers, topics and the leaders of partitions. Versions 0 to 13: from 4 on the client
 * decides about automatic creation, from 10 on with topic ids, from 12 on by topic id (KIP-516).
 *
 * <p>A topic that is requested by name and does not exist is created if both the broker and the
 * client allow it. As in Kafka, that response says that the topic is unknown. It waits for the
 * creation, so that the client's next request finds the topic.
 *
 * <p>The response is made when it is sent: earlier requests of the connection may have waited for a
 * broker that is being replaced.
 */
public final class MetadataHandler implements RequestHandler<MetadataRequestData> {
  public static final Setting<Boolean> AUTO_CREATE_TOPICS_ENABLE =
      Setting.ofBoolean("auto.create.topics.enable", true)
          .documentation(
              "Whether a missing topic is created automatically, with the cluster's defaults,"
                  + " when a client requests it.")
          .build();

  private static final int NO_BROKER = -1;
  private static final short FIRST_VERSION_WITH_NULL_FOR_ALL = 1;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 12;
  private static final short FIRST_VERSION_WITH_LISTENER_NOT_FOUND = 6;

  private final ImagePublisher images;
  private final Predicate<BrokerId> isSilent;
  private final Controller controller;
  private final boolean autoCreateTopics;
  private final Settings settings;

  /**
   * @param isSilent brokers whose partitions are shown without a leader for the moment
   */
  public MetadataHandler(
      ImagePublisher images,
      Predicate<BrokerId> isSilent,
      Controller controller,
      Settings settings) {
    this.images = images;
    this.isSilent = isSilent;
    this.controller = controller;
    this.settings = settings;
    this.autoCreateTopics = settings.get(AUTO_CREATE_TOPICS_ENABLE);
  }

  /** Everything declared here, for the list of all settings. */
  public static Section section() {
    return new Section("Metadata", "", List.of(AUTO_CREATE_TOPICS_ENABLE));
  }

  @Override
  public void handle(MetadataRequestData request, RequestContext context, Reply reply) {
    List<MetadataRequestTopic> wanted = request.topics();
    if (wanted == null
        || (wanted.isEmpty() && context.version() < FIRST_VERSION_WITH_NULL_FOR_ALL)) {
      reply.sendLazily(() -> answerAll(request, context));
      return;
    }
    if (context.version() < FIRST_VERSION_WITH_TOPIC_IDS
        && wanted.stream().anyMatch(MetadataHandler::isById)) {
      // This version does not find topics by their ids.
      reply.send(refused(wanted));
      return;
    }
    List<NewTopic> missing =
        autoCreateTopics && request.allowAutoTopicCreation()
            ? missing(wanted, images.current(), context.access())
            : List.of();
    if (missing.isEmpty()) {
      reply.sendLazily(() -> answer(request, wanted, context, Map.of()));
      return;
    }
    ResponseSender.sendLazilyWhenDone(
        context
            .access()
            .asClientOf(controller)
            .ask(new CreateTopics(missing, false, context.mutationClient(Integer.MAX_VALUE))),
        results ->
            answer(request, wanted, context, errors(results))
                .setThrottleTimeMs(TopicResult.throttleMs(results)),
        refusal -> answer(request, wanted, context, Map.of()),
        reply);
  }

  private static MetadataResponseData refused(List<MetadataRequestTopic> wanted) {
    List<MetadataResponseTopic> topics = new ArrayList<>();
    for (MetadataRequestTopic topic : wanted) {
      topics.add(
          new MetadataResponseTopic()
              .setName(topic.name() == null ? "" : topic.name())
              .setTopicId(topic.topicId())
              .setErrorCode(ErrorCode.INVALID_REQUEST.code()));
    }
    return new MetadataResponseData()
        .setTopics(KeyedResults.of(topics, MetadataResponseTopicCollection::new));
  }

  private List<NewTopic> missing(
      List<MetadataRequestTopic> wanted, ClusterImage image, RequestAccess access) {
    Set<String> names = new LinkedHashSet<>();
    for (MetadataRequestTopic topic : wanted) {
      String name = topic.name();
      boolean isByName = name != null && topic.topicId().equals(Uuid.ZERO_UUID);
      if (isByName
          && TopicsImage.of(image).find(name) == null
          && !SystemTopics.isInternal(name)
          && access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, name)
          && mayCreate(name, access)) {
        names.add(name);
      }
    }
    int partitions = ownDefault(ControllerSettings.NUM_PARTITIONS);
    int replicas = ownDefault(ControllerSettings.DEFAULT_REPLICATION_FACTOR);
    return names.stream().map(name -> new NewTopic(name, partitions, replicas, Map.of())).toList();
  }

  private int ownDefault(Setting<Integer> setting) {
    return settings.isGiven(setting) ? settings.get(setting) : NewTopic.USE_DEFAULT;
  }

  private static boolean mayCreate(String topic, RequestAccess access) {
    return access.allowsQuietlyOnCluster(AclOperation.CREATE)
        || access.allowsQuietly(AclOperation.CREATE, ResourceType.TOPIC, topic);
  }

  /** The errors of topics that were missing when the request arrived. */
  private static Map<String, ErrorCode> errors(List<TopicResult> results) {
    Map<String, ErrorCode> errors = new LinkedHashMap<>();
    for (TopicResult result : results) {
      boolean exists = result.succeeded() || result.error() == ErrorCode.TOPIC_ALREADY_EXISTS;
      if (result.name() != null) {
        errors.put(result.name(), exists ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : result.error());
      }
    }
    return errors;
  }

  private MetadataResponseData answerAll(MetadataRequestData request, RequestContext context) {
    ClusterImage image = images.current();
    List<MetadataResponseTopic> topics = new ArrayList<>();
    RequestAccess access = context.access();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      if (access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
        topics.add(describe(topic, image, request, context));
      }
    }
    return cluster(image, request, context)
        .setTopics(KeyedCollections.of(topics, MetadataResponseTopicCollection::new));
  }

  private MetadataResponseData answer(
      MetadataRequestData request,
      List<MetadataRequestTopic> wanted,
      RequestContext context,
      Map<String, ErrorCode> errors) {
    ClusterImage image = images.current();
    List<MetadataResponseTopic> topics = new ArrayList<>();
    Set<Uuid> ids = new HashSet<>();
    Set<String> names = new HashSet<>();
    for (MetadataRequestTopic topic : wanted) {
      if (isById(topic) ? ids.add(topic.topicId()) : names.add(topic.name())) {
        topics.add(describe(topic, image, request, context, errors));
      }
    }
    return cluster(image, request, context)
        .setTopics(KeyedResults.of(topics, MetadataResponseTopicCollection::new));
  }

  /** A client that sends the id also sends an empty name. */
  private static boolean isById(MetadataRequestTopic topic) {
    return topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID);
  }

  private static MetadataResponseData cluster(
      ClusterImage image, MetadataRequestData request, RequestContext context) {
    BrokerId controllerId = BrokersImage.controllerForClients(image);
    MetadataResponseData response =
        new MetadataResponseData()
            .setClusterId(image.isFormatted() ? image.clusterId() : null)
            .setControllerId(
                controllerId == null || !BrokersImage.of(image).isActive(controllerId)
                    ? NO_BROKER
                    : controllerId.value())
            .setClusterAuthorizedOperations(
                AuthorizedOperations.onCluster(
                    context.access(), request.includeClusterAuthorizedOperations()));
    for (BrokerRegistration broker : BrokersImage.of(image).active()) {
      ClientAddress.of(broker, context.connection())
          .ifPresent(address ->
              response
                  .brokers()
                  .add(
                      new MetadataResponseBroker()
                          .setNodeId(broker.id().value())
                          .setHost(address.host())
                          .setPort(address.port())
                          .setRack(broker.rack())));
    }
    return response;
  }

  private MetadataResponseTopic describe(
      MetadataRequestTopic wanted,
      ClusterImage image,
      MetadataRequestData request,
      RequestContext context,
      Map<String, ErrorCode> errors) {
    String name = wanted.name();
    if (name == null || isById(wanted)) {
      return describeById(wanted.topicId(), image, request, context);
    }
    if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
      return denied(name, Uuid.ZERO_UUID);
    }
    TopicImage topic = TopicsImage.of(image).find(name);
    if (topic != null && !errors.containsKey(name)) {
      return describe(topic, image, request, context);
    }
    boolean wouldCreate = autoCreateTopics && request.allowAutoTopicCreation();
    return wouldCreate
            && !mayCreate(name, context.access())
            && !context.access().allows(AclOperation.CREATE, ResourceType.TOPIC, name)
        ? denied(name, Uuid.ZERO_UUID).setIsInternal(SystemTopics.isInternal(name))
        : failed(name, Uuid.ZERO_UUID, whyMissing(name, errors.get(name)))
            .setTopicAuthorizedOperations(operations(request, context, name));
  }

  private MetadataResponseTopic describeById(
      Uuid id, ClusterImage image, MetadataRequestData request, RequestContext context) {
    if (id.equals(Uuid.ZERO_UUID)) {
      return failed("", id, ErrorCode.INVALID_REQUEST);
    }
    TopicImage topic = TopicsImage.of(image).find(WireIds.topicId(id));
    if (topic == null) {
      return failed(null, id, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    return context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())
        ? describe(topic, image, request, context)
        : denied(null, id);
  }

  private static ErrorCode whyMissing(String name, @Nullable ErrorCode refusal) {
    if (refusal != null) {
      return refusal;
    }
    try {
      TopicNames.validate(name);
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    } catch (WireException e) {
      return e.error();
    }
  }

  /** The same entry whether the topic exists or not. */
  private static MetadataResponseTopic denied(@Nullable String name, Uuid id) {
    return new MetadataResponseTopic()
        .setName(name)
        .setTopicId(id)
        .setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
  }

  private static MetadataResponseTopic failed(@Nullable String name, Uuid id, ErrorCode error) {
    return new MetadataResponseTopic()
        .setName(name)
        .setTopicId(id)
        .setErrorCode(error.code())
        .setIsInternal(name != null && SystemTopics.isInternal(name));
  }

  private MetadataResponseTopic describe(
      TopicImage topic, ClusterImage image, MetadataRequestData request, RequestContext context) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    for (int i = 0; i < topic.partitions().size(); i++) {
      partitions.add(describe(i, topic.partitions().get(i), image, context));
    }
    return new MetadataResponseTopic()
        .setName(topic.name())
        .setTopicId(WireIds.uuid(topic.id()))
        .setIsInternal(topic.internal())
        .setPartitions(partitions)
        .setTopicAuthorizedOperations(operations(request, context, topic.name()));
  }

  private static int operations(MetadataRequestData request, RequestContext context, String topic) {
    return AuthorizedOperations.onTopic(
        context.access(), topic, request.includeTopicAuthorizedOperations());
  }

  private MetadataResponsePartition describe(
      int index, PartitionRegistration partition, ClusterImage image, RequestContext context) {
    BrokerId leader = partition.leader();
    ErrorCode error = leaderError(leader, image, context);
    return new MetadataResponsePartition()
        .setPartitionIndex(index)
        .setErrorCode(error.code())
        .setLeaderId(leader == null || error != ErrorCode.NONE ? NO_BROKER : leader.value())
        .setLeaderEpoch(partition.leaderEpoch())
        .setReplicaNodes(numbers(partition.replicas()))
        .setIsrNodes(numbers(partition.isr()))
        .setOfflineReplicas(
            numbers(
                partition.replicas().stream()
                    .filter(replica -> !partition.isOnline(replica, BrokersImage.of(image)))
                    .toList()));
  }

  private ErrorCode leaderError(
      @Nullable BrokerId leader, ClusterImage image, RequestContext context) {
    BrokerRegistration broker =
        leader == null || !BrokersImage.of(image).isActive(leader)
            ? null
            : BrokersImage.of(image).find(leader);
    if (broker == null || isSilent.test(broker.id())) {
      return ErrorCode.LEADER_NOT_AVAILABLE;
    }
    if (ClientAddress.of(broker, context.connection()).isPresent()) {
      return ErrorCode.NONE;
    }
    return context.version() >= FIRST_VERSION_WITH_LISTENER_NOT_FOUND
        ? ErrorCode.LISTENER_NOT_FOUND
        : ErrorCode.LEADER_NOT_AVAILABLE;
  }

  private static List<Integer> numbers(List<BrokerId> brokers) {
    List<Integer> numbers = new ArrayList<>(brokers.size());
    for (BrokerId broker : brokers) {
      numbers.add(broker.value());
    }
    return numbers;
  }
}
