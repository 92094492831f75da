package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.handler.ConfigDescriptions;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Creates topics. Versions 2 to 7: from 4 on counts may be left to the cluster (KIP-464), from 5 on
 * the response has the configs of the created topic (KIP-525), from 7 on its id (KIP-516).
 */
public final class CreateTopicsHandler implements RequestHandler<CreateTopicsRequestData> {
  private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 6;

  private final Controller controller;
  private final ConfigDescriptions descriptions;

  public CreateTopicsHandler(Controller controller, ConfigDescriptions descriptions) {
    this.controller = controller;
    this.descriptions = descriptions;
  }

  @Override
  public void handle(CreateTopicsRequestData request, RequestContext context, Reply reply) {
    RequestAccess access = context.access();
    boolean mayCreateAll = access.allowsQuietlyOnCluster(AclOperation.CREATE);
    List<NewTopic> topics = new ArrayList<>();
    List<CreatableTopicResult> entries = new ArrayList<>();
    for (CreatableTopic topic : request.topics()) {
      try {
        if (!mayCreateAll) {
          access.require(AclOperation.CREATE, ResourceType.TOPIC, topic.name());
        }
        topic
            .configs()
            .forEach(
                one -> DelayedDelivery.checkConfig(access, topic.name(), one.name(), one.value()));
        topics.add(newTopic(topic));
      } catch (WireException e) {
        entries.add(entry(topic.name(), Refusal.of(e)));
      }
    }
    if (topics.isEmpty() && !entries.isEmpty()) {
      reply.send(response(entries));
      return;
    }
    ResponseSender.sendLazilyWhenDone(
        ControllerTimeout.within(
            request.timeoutMs(),
            timeout ->
                context
                    .access()
                    .asClientOf(controller)
                    .ask(
                        new CreateTopics(
                            topics,
                            request.validateOnly(),
                            context.mutationClient(FIRST_VERSION_WITH_STRICT_QUOTA)),
                        timeout)),
        results -> answer(entries, results, access),
        refusal -> refused(entries, topics, refusal),
        reply);
  }

  private static NewTopic newTopic(CreatableTopic topic) {
    Map<String, @Nullable String> configs = new LinkedHashMap<>();
    for (CreatableTopicConfig config : topic.configs()) {
      configs.put(config.name(), config.value());
    }
    return new NewTopic(
        topic.name(),
        topic.numPartitions(),
        topic.replicationFactor(),
        topic.assignments().stream()
            .map(assignment ->
                new ReplicaAssignment(assignment.partitionIndex(), assignment.brokerIds()))
            .toList(),
        configs);
  }

  private CreateTopicsResponseData answer(
      List<CreatableTopicResult> entries, List<TopicResult> results, RequestAccess access) {
    // Most topics of a request have the same overrides. Sorted, as a client can choose equal
    // hashes.
    Map<String[], List<CreatableTopicConfigs>> configs = new TreeMap<>(Arrays::compare);
    for (TopicResult result : results) {
      CreatableTopicResult topic =
          new CreatableTopicResult()
              .setName(result.name())
              .setTopicId(WireIds.uuid(result.id()))
              .setErrorCode(result.error().code())
              .setErrorMessage(result.message());
      if (result.succeeded() && !maySeeConfigs(result, access)) {
        topic.setTopicConfigErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
      } else if (result.succeeded()) {
        topic
            .setNumPartitions(result.partitions())
            .setReplicationFactor((short) result.replicationFactor())
            .setConfigs(
                configs.computeIfAbsent(
                    namesAndValues(result.configs()), first -> configs(result.configs())));
      }
      entries.add(topic);
    }
    return response(entries).setThrottleTimeMs(TopicResult.throttleMs(results));
  }

  private static String[] namesAndValues(Map<String, String> overrides) {
    return overrides.entrySet().stream()
        .flatMap(config -> Stream.of(config.getKey(), config.getValue()))
        .toArray(String[]::new);
  }

  private static boolean maySeeConfigs(TopicResult result, RequestAccess access) {
    return access.allowsQuietly(
        AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, String.valueOf(result.name()));
  }

  private List<CreatableTopicConfigs> configs(Map<String, String> overrides) {
    return descriptions.topic(overrides).stream()
        .map(config ->
            new CreatableTopicConfigs()
                .setName(config.name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source().id())
                .setIsSensitive(config.sensitive()))
        .toList();
  }

  private static CreateTopicsResponseData refused(
      List<CreatableTopicResult> entries, List<NewTopic> topics, Refusal refusal) {
    topics.forEach(topic -> entries.add(entry(topic.name(), refusal)));
    return response(entries);
  }

  private static CreatableTopicResult entry(String name, Refusal refusal) {
    return new CreatableTopicResult()
        .setName(name)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }

  private static CreateTopicsResponseData response(List<CreatableTopicResult> entries) {
    return new CreateTopicsResponseData()
        .setTopics(KeyedResults.of(entries, CreatableTopicResultCollection::new));
  }
}
