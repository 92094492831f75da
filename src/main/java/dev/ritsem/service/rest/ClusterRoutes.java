package dev.ritsem.service.rest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.admin.ClusterTopics;
import dev.ritsem.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Clusters, topics and partitions, as REST Proxy v3 has them. */
record ClusterRoutes(ServiceContext node) {
  private static final String CLUSTERS = "/v3/clusters";

  /** The path of the only cluster. */
  static final String CLUSTER = CLUSTERS + "/{cluster}";

  static final String TOPIC = CLUSTER + "/topics/{topic}";
  private static final int BODY_BYTES_MAX = 1_000_000;
  private static final int CREATED = 201;
  private static final int NO_CONTENT = 204;
  private static final int BY_DEFAULT = -1;

  List<HttpRoute> below(String prefix) {
    return List.of(
        HttpRoute.get(prefix + CLUSTERS, "Lists this node's cluster as the only entry.")
            .answer(call ->
                Entities.list(
                    "KafkaCluster",
                    PublicUrl.of(call, prefix + CLUSTERS),
                    List.of(cluster(call, prefix)))),
        HttpRoute.get(prefix + CLUSTER, "Returns the cluster.")
            .answer(call -> HttpReply.json(cluster(checked(call), prefix))),
        HttpRoute.get(prefix + CLUSTER + "/topics", "Lists the topics that you can describe.")
            .answerLater(call -> topics(checked(call), prefix)),
        HttpRoute.change(
                HttpMethod.POST, prefix + CLUSTER + "/topics", "Creates a topic.", BODY_BYTES_MAX)
            .answerLater(call -> create(checked(call), prefix)),
        HttpRoute.get(prefix + TOPIC, "Returns a topic.")
            .answerLater(call ->
                topic(checked(call))
                    .thenApply(
                        found -> HttpReply.json(describe(url(call, prefix), TopicForm.of(found))))),
        HttpRoute.change(HttpMethod.DELETE, prefix + TOPIC, "Deletes a topic.", 0)
            .answerLater(call -> delete(checked(call))),
        HttpRoute.get(prefix + TOPIC + "/partitions", "Lists a topic's partitions.")
            .answerLater(call -> partitions(checked(call), prefix)));
  }

  /**
   * The call, if it is for this cluster.
   *
   * @throws HttpException if it is for another one
   */
  HttpCall checked(HttpCall call) {
    if (!call.part("cluster").equals(node.clusterId())) {
      throw HttpException.notFound("cluster " + call.part("cluster"));
    }
    return call;
  }

  PublicUrl url(HttpCall call, String prefix) {
    return PublicUrl.of(call, prefix + CLUSTERS).with(node.clusterId());
  }

  private Map<String, Object> cluster(HttpCall call, String prefix) {
    PublicUrl self = url(call, prefix);
    return Entities.one(
        "KafkaCluster",
        self,
        Map.of(
            "cluster_id",
            node.clusterId(),
            "topics",
            Entities.related(self.with("topics")),
            "consumer_groups",
            Entities.related(self.with("consumer-groups"))));
  }

  /** What a response says of a topic itself. */
  private record TopicForm(String name, boolean internal, int partitions, int replicas) {
    static TopicForm of(TopicDescription topic) {
      return new TopicForm(
          topic.name(),
          topic.isInternal(),
          topic.partitions().size(),
          topic.partitions().stream()
              .mapToInt(partition -> partition.replicas().size())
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
            node.clusterId(),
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
    Function<TopicPartitionInfo, Map<String, Object>> described =
        partition ->
            Entities.one(
                "KafkaPartition",
                self.with(Integer.toString(partition.partition())),
                Map.of(
                    "cluster_id",
                    node.clusterId(),
                    "topic_name",
                    call.part("topic"),
                    "partition_id",
                    partition.partition(),
                    "leader_id",
                    leaderOf(partition),
                    "replica_ids",
                    ids(partition.replicas()),
                    "in_sync_replica_ids",
                    ids(partition.isr())));
    return topic(call)
        .thenApply(topic -> Entities.list("KafkaPartition", self, topic.partitions(), described));
  }

  Admin admin(HttpCall call) {
    return node.adminOf(call.access(), RestService.CLIENT_ID).admin();
  }

  /** The topic in the path. */
  CompletionStage<TopicDescription> topic(HttpCall call) {
    return admin(call).describeTopic(call.part("topic"));
  }

  /** -1 if the partition has none. */
  static int leaderOf(TopicPartitionInfo partition) {
    return Objects.requireNonNullElse(partition.leader(), Node.noNode()).id();
  }

  static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  private CompletionStage<HttpReply> topics(HttpCall call, String prefix) {
    PublicUrl cluster = url(call, prefix);
    return new ClusterTopics(node.adminOf(call.access(), RestService.CLIENT_ID))
        .describeAll()
        .thenApply(topics ->
            Entities.list(
                "KafkaTopic",
                cluster.with("topics"),
                topics,
                topic -> describe(cluster, TopicForm.of(topic))));
  }

  private CompletionStage<HttpReply> create(HttpCall call, String prefix) {
    JsonNode body = call.json();
    Map<String, String> configs = new HashMap<>();
    body.path("configs")
        .forEach(
            config -> configs.put(config.path("name").asText(), config.path("value").asText()));
    NewTopic wanted =
        new NewTopic(
                body.path("topic_name").asText(),
                body.path("partitions_count").asInt(BY_DEFAULT),
                (short) body.path("replication_factor").asInt(BY_DEFAULT))
            .configs(configs);
    // The tree can be many times as large as the body, so no later stage may refer to it.
    boolean validatesOnly = body.path("validate_only").asBoolean();
    Admin admin = admin(call);
    return admin
        .validateTopic(wanted)
        .thenCompose(topic ->
            validatesOnly
                ? CompletableFuture.completedFuture(topic)
                : admin.createTopic(wanted).thenApply(created -> topic))
        .thenApply(topic ->
            HttpReply.json(
                CREATED,
                describe(
                    url(call, prefix),
                    new TopicForm(
                        topic.name(), false, topic.numPartitions(), topic.replicationFactor()))));
  }

  private CompletionStage<HttpReply> delete(HttpCall call) {
    return admin(call).deleteTopic(call.part("topic")).thenApply(deleted -> done());
  }

  static HttpReply done() {
    return new HttpReply.Document(NO_CONTENT, HttpReply.JSON, ByteBuffer.allocate(0), Map.of());
  }
}
