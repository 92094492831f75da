package dev.ritsem.service.rest;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.internal.browse.TopicReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Brokers, topics and partitions, as REST Proxy v2 has them. */
record TopicRoutes(ClusterRoutes cluster, ConfigRoutes configs, TopicReader reader) {
  private static final int NOT_FOUND = 404;
  private static final int PARTITION_NOT_FOUND = 40_402;
  private static final int UNAVAILABLE = 503;

  List<HttpRoute> below(String prefix) {
    String topic = prefix + "/topics/{topic}";
    String partition = topic + "/partitions/{partition}";
    return List.of(
        HttpRoute.get(prefix + "/topics", "Lists the names of the topics that you can describe.")
            .answerLater(call ->
                cluster
                    .admin(call)
                    .listTopics()
                    .thenApply(found ->
                        HttpReply.json(found.stream().map(TopicListing::name).sorted().toList()))),
        HttpRoute.get(prefix + "/brokers", "Lists the broker IDs.").answerLater(this::brokers),
        HttpRoute.get(topic, "Returns a topic's configs and partitions.").answerLater(this::topic),
        HttpRoute.get(topic + "/partitions", "Lists a topic's partitions and their replicas.")
            .answerLater(
                call -> describeTopic(call).thenApply(found -> HttpReply.json(partitions(found)))),
        HttpRoute.get(partition, "Returns a partition and its replicas.")
            .answerLater(
                call -> partition(call).thenApply(found -> HttpReply.json(describe(found)))),
        HttpRoute.get(partition + "/offsets", "Returns a partition's start and end offsets.")
            .answerLater(this::offsets));
  }

  private CompletionStage<HttpReply> brokers(HttpCall call) {
    return cluster
        .admin(call)
        .describeCluster()
        .thenApply(found ->
            HttpReply.json(
                Map.of("brokers", found.brokers().stream().map(Node::id).sorted().toList())));
  }

  private CompletionStage<HttpReply> topic(HttpCall call) {
    return describeTopic(call)
        .thenCombine(
            configs.values(call),
            (topic, values) ->
                HttpReply.json(
                    Map.of(
                        "name", topic.name(), "configs", values, "partitions", partitions(topic))));
  }

  private CompletionStage<TopicDescription> describeTopic(HttpCall call) {
    return cluster
        .topic(call)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                CompletionCause.of(failure) instanceof UnknownTopicOrPartitionException
                    ? UserTopics.notFound(call.part("topic"))
                    : failure));
  }

  private static List<Map<String, Object>> partitions(TopicDescription topic) {
    return topic.partitions().stream().map(TopicRoutes::describe).toList();
  }

  private static Map<String, Object> describe(TopicPartitionInfo partition) {
    return Map.of(
        "partition",
        partition.partition(),
        "leader",
        ClusterRoutes.leaderOf(partition),
        "replicas",
        ClusterRoutes.ids(partition.replicas()).stream()
            .map(broker ->
                Map.of(
                    "broker",
                    broker,
                    "leader",
                    broker == ClusterRoutes.leaderOf(partition),
                    "in_sync",
                    ClusterRoutes.ids(partition.isr()).contains(broker)))
            .toList());
  }

  private CompletionStage<TopicPartitionInfo> partition(HttpCall call) {
    return describeTopic(call)
        .thenApply(topic ->
            topic.partitions().stream()
                .filter(one -> Integer.toString(one.partition()).equals(call.part("partition")))
                .findFirst()
                .orElseThrow(() ->
                    new HttpException(
                        NOT_FOUND,
                        PARTITION_NOT_FOUND,
                        "Topic %s has no partition %s"
                            .formatted(topic.name(), call.part("partition")))));
  }

  private CompletionStage<HttpReply> offsets(HttpCall call) {
    return partition(call)
        .thenCompose(found -> {
          TopicPartition partition = new TopicPartition(call.part("topic"), found.partition());
          return reader
              .offsets(List.of(partition), TopicReader.START)
              .thenCombine(
                  reader.offsets(List.of(partition), TopicReader.END),
                  (starts, ends) -> {
                    Long start = starts.get(partition);
                    Long end = ends.get(partition);
                    if (start == null || end == null) {
                      throw new HttpException(
                          UNAVAILABLE, "the partition has no leader at the moment; try again");
                    }
                    return HttpReply.json(Map.of("beginning_offset", start, "end_offset", end));
                  });
        });
  }
}
