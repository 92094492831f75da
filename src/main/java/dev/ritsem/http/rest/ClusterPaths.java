package dev.ritsem.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpMethod;
import dev.ritsem.http.HttpPath;
import dev.ritsem.http.HttpReply;
import dev.ritsem.model.BrokerId;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.routing.ClusterClient;
import dev.ritsem.server.forwarding.UserBrokers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Clusters, topics and partitions, as REST Proxy v3 has them. */
record ClusterPaths(BrokerClient brokers, BrokerId self, Supplier<String> clusterId) {
  private static final String CLUSTERS = "/v3/clusters";

  /** The path of the only cluster. */
  static final String CLUSTER = CLUSTERS + "/{cluster}";

  static final String TOPIC = CLUSTER + "/topics/{topic}";
  private static final String CLIENT_ID = "http";
  private static final int BODY_BYTES_MAX = 1_000_000;
  private static final int TIMEOUT_MS = 10_000;
  private static final int CREATED = 201;
  private static final int NO_CONTENT = 204;
  private static final int BY_DEFAULT = -1;

  List<HttpPath> below(String prefix) {
    return List.of(
        HttpPath.get(prefix + CLUSTERS, "The cluster of this node.")
            .answer(
                call ->
                    Entities.list(
                        "KafkaCluster",
                        PublicUrl.of(call, prefix + CLUSTERS),
                        List.of(cluster(call, prefix)))),
        HttpPath.get(prefix + CLUSTER, "The cluster.")
            .answer(call -> HttpReply.json(cluster(checked(call), prefix))),
        HttpPath.get(prefix + CLUSTER + "/topics", "The topics that the user may see.")
            .answerLater(call -> topics(checked(call), prefix)),
        HttpPath.change(
                HttpMethod.POST, prefix + CLUSTER + "/topics", "Creates a topic.", BODY_BYTES_MAX)
            .answerLater(call -> create(checked(call), prefix)),
        HttpPath.get(prefix + TOPIC, "A topic.")
            .answerLater(
                call ->
                    topic(checked(call))
                        .thenApply(
                            found ->
                                HttpReply.json(describe(url(call, prefix), TopicForm.of(found))))),
        HttpPath.change(HttpMethod.DELETE, prefix + TOPIC, "Deletes a topic.", 0)
            .answerLater(call -> delete(checked(call))),
        HttpPath.get(prefix + TOPIC + "/partitions", "The partitions of a topic.")
            .answerLater(call -> partitions(checked(call), prefix)));
  }

  /**
   * The call, if it is for this cluster.
   *
   * @throws HttpException if it is for another one
   */
  HttpCall checked(HttpCall call) {
    if (!call.part("cluster").equals(clusterId.get())) {
      throw HttpException.notFound("cluster " + call.part("cluster"));
    }
    return call;
  }

  /** Sends a request with the permissions of the user. */
  <T extends ApiMessage> CompletionStage<T> send(
      HttpCall call, ApiKeys api, ApiMessage request, Class<T> response) {
    return new UserBrokers(brokers, self, call.access(), CLIENT_ID)
        .send(self, api, request)
        .thenApply(response::cast);
  }

  PublicUrl url(HttpCall call, String prefix) {
    return PublicUrl.of(call, prefix + CLUSTERS).with(clusterId.get());
  }

  private Map<String, Object> cluster(HttpCall call, String prefix) {
    PublicUrl self = url(call, prefix);
    return Entities.one(
        "KafkaCluster",
        self,
        Map.of(
            "cluster_id",
            clusterId.get(),
            "topics",
            Entities.related(self.with("topics")),
            "consumer_groups",
            Entities.related(self.with("consumer-groups"))));
  }

  /**
   * The metadata of topics.
   *
   * @param name null for all that the user may see
   */
  CompletionStage<MetadataResponseData> metadata(HttpCall call, @Nullable String name) {
    return send(
        call,
        ApiKeys.METADATA,
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(name == null ? null : List.of(new MetadataRequestTopic().setName(name))),
        MetadataResponseData.class);
  }

  /** The topic in the path. */
  CompletionStage<MetadataResponseTopic> topic(HttpCall call) {
    String name = call.part("topic");
    return metadata(call, name)
        .thenApply(
            metadata -> {
              MetadataResponseTopic topic = metadata.topics().iterator().next();
              ClusterClient.throwIfFailed(topic.errorCode(), "Topic " + name, null);
              return topic;
            });
  }

  private CompletionStage<HttpReply> topics(HttpCall call, String prefix) {
    return metadata(call, null)
        .thenApply(
            metadata ->
                Entities.list(
                    "KafkaTopic",
                    url(call, prefix).with("topics"),
                    metadata.topics().stream()
                        .map(topic -> describe(url(call, prefix), TopicForm.of(topic)))
                        .toList()));
  }

  /** What a response says of a topic itself. */
  private record TopicForm(String name, boolean internal, int partitions, int replicas) {
    static TopicForm of(MetadataResponseTopic topic) {
      return new TopicForm(
          topic.name(),
          topic.isInternal(),
          topic.partitions().size(),
          topic.partitions().stream()
              .mapToInt(partition -> partition.replicaNodes().size())
              .findFirst()
              .orElse(0));
    }
  }

  private Map<String, Object> describe(PublicUrl cluster, TopicForm topic) {
    PublicUrl self = cluster.with("topics", topic.name());
    return Entities.one(
        "KafkaTopic",
        self,
        Map.of(
            "cluster_id",
            clusterId.get(),
            "topic_name",
            topic.name(),
            "is_internal",
            topic.internal(),
            "replication_factor",
            topic.replicas(),
            "partitions_count",
            topic.partitions(),
            "partitions",
            Entities.related(self.with("partitions")),
            "configs",
            Entities.related(self.with("configs"))));
  }

  private CompletionStage<HttpReply> partitions(HttpCall call, String prefix) {
    PublicUrl self = url(call, prefix).with("topics", call.part("topic"), "partitions");
    Function<MetadataResponsePartition, Map<String, Object>> described =
        partition ->
            Entities.one(
                "KafkaPartition",
                self.with(Integer.toString(partition.partitionIndex())),
                Map.of(
                    "cluster_id",
                    clusterId.get(),
                    "topic_name",
                    call.part("topic"),
                    "partition_id",
                    partition.partitionIndex(),
                    "leader_id",
                    partition.leaderId(),
                    "replica_ids",
                    partition.replicaNodes(),
                    "in_sync_replica_ids",
                    partition.isrNodes()));
    return topic(call)
        .thenApply(
            topic ->
                Entities.list(
                    "KafkaPartition", self, topic.partitions().stream().map(described).toList()));
  }

  private CompletionStage<HttpReply> create(HttpCall call, String prefix) {
    JsonNode body = call.json();
    String name = body.path("topic_name").asText();
    CreatableTopicConfigCollection configs = new CreatableTopicConfigCollection();
    for (JsonNode config : body.path("configs")) {
      configs.add(
          new CreatableTopicConfig()
              .setName(config.path("name").asText())
              .setValue(config.path("value").asText()));
    }
    CreatableTopicCollection topics = new CreatableTopicCollection();
    topics.add(
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(body.path("partitions_count").asInt(BY_DEFAULT))
            .setReplicationFactor((short) body.path("replication_factor").asInt(BY_DEFAULT))
            .setConfigs(configs));
    return send(
            call,
            ApiKeys.CREATE_TOPICS,
            new CreateTopicsRequestData()
                .setTopics(topics)
                .setTimeoutMs(TIMEOUT_MS)
                .setValidateOnly(body.path("validate_only").asBoolean()),
            CreateTopicsResponseData.class)
        .thenApply(
            response -> {
              var created = response.topics().iterator().next();
              ClusterClient.throwIfFailed(
                  created.errorCode(), "Topic " + name, created.errorMessage());
              return HttpReply.json(
                  CREATED,
                  describe(
                      url(call, prefix),
                      new TopicForm(
                          name, false, created.numPartitions(), created.replicationFactor())));
            });
  }

  private CompletionStage<HttpReply> delete(HttpCall call) {
    String name = call.part("topic");
    return send(
            call,
            ApiKeys.DELETE_TOPICS,
            new DeleteTopicsRequestData()
                .setTopics(List.of(new DeleteTopicState().setName(name)))
                .setTimeoutMs(TIMEOUT_MS),
            DeleteTopicsResponseData.class)
        .thenApply(
            response -> {
              var deleted = response.responses().iterator().next();
              ClusterClient.throwIfFailed(
                  deleted.errorCode(), "Topic " + name, deleted.errorMessage());
              return done();
            });
  }

  static HttpReply done() {
    return new HttpReply.Document(NO_CONTENT, HttpReply.JSON, ByteBuffer.allocate(0), Map.of());
  }
}
