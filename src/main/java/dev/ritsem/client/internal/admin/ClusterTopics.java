package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.admin.ClusterDescription;
import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.UndeletedTopic;
import dev.ritsem.wire.calls.DeletedTopicsReport;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.WireConfigSource;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import dev.ritsem.wire.routing.ConfigRequests;
import dev.ritsem.wire.routing.Retries;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.internals.DeleteRecordsHandler;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** The admin operations on topics, configurations and the cluster itself. */
public final class ClusterTopics {

  private static final LogContext LOG = new LogContext();

  private final ClusterClient cluster;
  private final ClusterQueries queries;
  private final Retries retries;
  private final AdminRequests requests;
  private final int timeoutMs;

  public ClusterTopics(AdminConnection connection) {
    this.cluster = connection.cluster();
    this.queries = new ClusterQueries(cluster);
    this.retries = connection.retries();
    this.timeoutMs = connection.requestTimeoutMs();
    this.requests = new AdminRequests(timeoutMs);
  }

  public CompletionStage<TopicListing> create(NewTopic topic) {
    return retries.run(
        "Creating topic " + topic.name(),
        () ->
            cluster
                .atController(
                    ApiKeys.CREATE_TOPICS,
                    requests.createTopic(topic),
                    CreateTopicsResponseData.class)
                .thenApply(response -> {
                  var result = only(response.topics(), topic.name());
                  check(result.errorCode(), topic.name(), result.errorMessage());
                  return new TopicListing(result.name(), result.topicId(), false);
                }));
  }

  public CompletionStage<NewTopic> validate(NewTopic topic) {
    return retries.run(
        "Checking topic " + topic.name(),
        () ->
            cluster
                .atController(
                    ApiKeys.CREATE_TOPICS,
                    requests.createTopic(topic).setValidateOnly(true),
                    CreateTopicsResponseData.class)
                .thenApply(response -> {
                  var result = only(response.topics(), topic.name());
                  check(result.errorCode(), topic.name(), result.errorMessage());
                  return new NewTopic(
                          topic.name(), result.numPartitions(), result.replicationFactor())
                      .configs(topic.configs());
                }));
  }

  public CompletionStage<Done> delete(String topic) {
    return delete(topic, requests.deleteTopic(topic));
  }

  public CompletionStage<Done> delete(Uuid id) {
    return delete(id.toString(), requests.deleteTopic(id));
  }

  private CompletionStage<Done> delete(String topic, DeleteTopicsRequestData request) {
    return retries.run(
        "Deleting topic " + topic,
        () ->
            cluster
                .atController(ApiKeys.DELETE_TOPICS, request, DeleteTopicsResponseData.class)
                .thenApply(response -> {
                  var result = only(response.responses(), topic);
                  return check(result.errorCode(), topic, result.errorMessage());
                }));
  }

  public CompletionStage<List<DeletedTopicListing>> listDeleted() {
    return call("Listing deleted topics", RitsemCalls.LIST_DELETED_TOPICS, new RitsemCalls.Empty())
        .thenApply(report -> report.topics().stream().map(ClusterTopics::listing).toList());
  }

  private static DeletedTopicListing listing(DeletedTopicsReport.Topic topic) {
    return new DeletedTopicListing(
        topic.name(),
        WireIds.uuid(topic.topicId()),
        topic.partitions(),
        Instant.ofEpochMilli(topic.deletedAtMs()),
        Instant.ofEpochMilli(topic.purgeAtMs()),
        topic.lostPartitions(),
        topic.lastCopiesOn());
  }

  public CompletionStage<UndeletedTopic> undelete(Uuid id) {
    return call(
            "Undeleting topic " + id,
            RitsemCalls.UNDELETE_TOPIC,
            new RitsemCalls.TopicById(WireIds.topicId(id)))
        .thenApply(done -> new UndeletedTopic(done.topic(), done.abortsTransactions()));
  }

  public CompletionStage<Done> purge(Uuid id) {
    return call(
            "Purging topic " + id,
            RitsemCalls.PURGE_TOPIC,
            new RitsemCalls.TopicById(WireIds.topicId(id)))
        .thenApply(done -> Done.getInstance());
  }

  private <Q, R> CompletionStage<R> call(String what, RitsemCall<Q, R> call, Q request) {
    return retries.run(
        what,
        () ->
            cluster
                .atAny(ApiKeys.ENVELOPE, call.request(request), EnvelopeResponseData.class)
                .thenApply(call::result));
  }

  public CompletionStage<TopicDescription> describe(String topic) {
    return retries.run(
        "Describing topic " + topic,
        () ->
            cluster
                .metadata(List.of(topic))
                .thenApply(metadata -> TopicDescriptions.describe(metadata, topic)));
  }

  /** Unknown topics are missing. */
  public CompletionStage<List<TopicDescription>> describe(Collection<String> topics) {
    return retries.run(
        "Describing topics",
        () ->
            cluster
                .metadata(topics)
                .thenApply(metadata ->
                    metadata.topics().stream()
                        .filter(topic -> isKnown(topic.errorCode()))
                        .map(topic -> TopicDescriptions.describe(metadata, topic.name()))
                        .toList()));
  }

  /** All topics that the user may describe, by name, with one request. */
  public CompletionStage<List<TopicDescription>> describeAll() {
    return retries.run(
        "Describing topics",
        () ->
            queries
                .topics()
                .thenApply(metadata ->
                    metadata.topics().stream()
                        .map(topic -> TopicDescriptions.describe(metadata, topic.name()))
                        .sorted(Comparator.comparing(TopicDescription::name))
                        .toList()));
  }

  private static boolean isKnown(short error) {
    return error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
  }

  public CompletionStage<List<TopicListing>> list() {
    return retries.run("Listing topics", () -> queries.topics().thenApply(TopicDescriptions::list));
  }

  public CompletionStage<Done> createPartitions(
      String topic, int totalCount, List<List<Integer>> assignments, boolean validateOnly) {
    return retries
        .run(
            "Adding partitions to topic " + topic,
            () ->
                cluster
                    .atController(
                        ApiKeys.CREATE_PARTITIONS,
                        requests
                            .createPartitions(topic, totalCount, assignments)
                            .setValidateOnly(validateOnly),
                        CreatePartitionsResponseData.class)
                    .thenApply(response -> {
                      var result = only(response.results(), topic);
                      return check(result.errorCode(), topic, result.errorMessage());
                    }))
        .thenCompose(done ->
            validateOnly
                ? CompletableFuture.completedFuture(done)
                : awaitPartitions(topic, totalCount));
  }

  /** The broker that describes topics to this client can be behind the controller. */
  private CompletionStage<Done> awaitPartitions(String topic, int totalCount) {
    return retries.run(
        "Partitions were added to topic %s. Waiting for a broker to report them".formatted(topic),
        () ->
            cluster
                .metadata(List.of(topic))
                .thenApply(metadata -> {
                  MetadataResponseTopic found = metadata.topics().find(topic);
                  if (found != null
                      && found.errorCode() == ErrorCode.NONE.code()
                      && found.partitions().size() < totalCount) {
                    throw new LeaderNotAvailableException(
                        "the broker reports " + found.partitions().size());
                  }
                  return Done.getInstance();
                }));
  }

  public CompletionStage<Config> describeConfig(ConfigResource resource) {
    return retries.run(
        "Describing the configuration of " + resource,
        () ->
            toResource(
                    resource,
                    ApiKeys.DESCRIBE_CONFIGS,
                    ConfigRequests.describe(resource.type(), List.of(resource.name()), null)
                        .setIncludeDocumentation(true),
                    DescribeConfigsResponseData.class)
                .thenApply(response -> {
                  var result = only(response.results(), resource.name());
                  check(result.errorCode(), resource.name(), result.errorMessage());
                  return config(result);
                }));
  }

  /** By name; unknown topics are missing. */
  public CompletionStage<Map<String, Config>> describeConfigs(Collection<String> topics) {

    return retries.run(
        "Describing the configuration of topics",
        () ->
            cluster
                .atAny(
                    ApiKeys.DESCRIBE_CONFIGS,
                    ConfigRequests.describe(ConfigResource.Type.TOPIC, topics, null),
                    DescribeConfigsResponseData.class)
                .thenApply(response -> {
                  Map<String, Config> configs = new HashMap<>();
                  for (var result : response.results()) {
                    if (isKnown(result.errorCode())) {
                      check(result.errorCode(), result.resourceName(), result.errorMessage());
                      configs.put(result.resourceName(), config(result));
                    }
                  }
                  return configs;
                }));
  }

  public CompletionStage<Done> alterConfig(
      ConfigResource resource, Collection<AlterConfigOp> operations, boolean validateOnly) {
    return retries.run(
        "Changing the configuration of " + resource,
        () ->
            toResource(
                    resource,
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    ConfigRequests.alter(Map.of(resource, operations))
                        .setValidateOnly(validateOnly),
                    IncrementalAlterConfigsResponseData.class)
                .thenApply(response -> {
                  ConfigRequests.check(response);
                  return Done.getInstance();
                }));
  }

  /** A broker returns its own configuration, the controller all others. */
  private <T extends ApiMessage> CompletionStage<T> toResource(
      ConfigResource resource, ApiKeys api, ApiMessage request, Class<T> response) {
    boolean ofBrokers =
        resource.type() == ConfigResource.Type.BROKER
            || resource.type() == ConfigResource.Type.BROKER_LOGGER;
    return !ofBrokers || resource.name().isEmpty()
        ? cluster.atController(api, request, response)
        : cluster.atKnown(Integer.parseInt(resource.name()), api, request, response);
  }

  /** Partitions without a matching record are missing. */
  public CompletionStage<Map<TopicPartition, OffsetAndTimestamp>> listOffsets(
      Map<TopicPartition, OffsetQuery> queries) {
    Map<TopicPartition, Long> timestamps = new HashMap<>();
    queries.forEach((partition, query) -> timestamps.put(partition, query.timestampMs()));
    return retries.run(
        "Listing offsets",
        () ->
            cluster
                .atLeaders(queries.keySet(), () -> ClusterQueries.offsets(timestamps, timeoutMs))
                .thenApply(responses -> {
                  Map<TopicPartition, OffsetAndTimestamp> offsets = new HashMap<>();
                  responses
                      .all()
                      .forEach((partition, found) -> {
                        if (found.offset() >= 0) {
                          // Kafka's class rejects the value -1, which means no timestamp.
                          offsets.put(
                              partition,
                              new OffsetAndTimestamp(
                                  found.offset(),
                                  Math.max(0, found.timestamp()),
                                  found.leaderEpoch()));
                        }
                      });
                  return offsets;
                }));
  }

  /** The first remaining offset of each partition. */
  public CompletionStage<Map<TopicPartition, Long>> deleteRecords(
      Map<TopicPartition, Long> beforeOffsets) {
    Map<TopicPartition, RecordsToDelete> records = new HashMap<>();
    beforeOffsets.forEach(
        (partition, offset) -> records.put(partition, RecordsToDelete.beforeOffset(offset)));
    return retries.run(
        "Deleting records",
        () ->
            cluster
                .atLeaders(
                    records.keySet(), () -> new DeleteRecordsHandler(records, LOG, timeoutMs))
                .thenApply(responses -> {
                  Map<TopicPartition, Long> offsets = new HashMap<>();
                  responses
                      .all()
                      .forEach((partition, left) -> offsets.put(partition, left.lowWatermark()));
                  return offsets;
                }));
  }

  public CompletionStage<ClusterDescription> describeCluster() {
    return retries.run(
        "Describing the cluster",
        () ->
            queries
                .describe(new DescribeClusterRequestData())
                .thenApply(found ->
                    new ClusterDescription(
                        found.clusterId(),
                        found.controllerId(),
                        found.brokers().stream()
                            .map(b -> new Node(b.brokerId(), b.host(), b.port(), b.rack()))
                            .toList())));
  }

  private static Done check(short code, String subject, @Nullable String message) {
    ClusterClient.throwIfFailed(code, subject, message);
    return Done.getInstance();
  }

  private static <T> T only(Collection<T> results, String name) {
    return results.stream()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the response has no result for " + name));
  }

  private static Config config(DescribeConfigsResult result) {
    return new Config(result.configs().stream().map(ClusterTopics::entry).toList());
  }

  private static ConfigEntry entry(DescribeConfigsResourceResult entry) {
    return new ConfigEntry(
        entry.name(),
        entry.value(),
        WireConfigSource.forId(entry.configSource()).source(),
        entry.isSensitive(),
        entry.readOnly(),
        // Kafka's class for synonyms cannot be made outside of its package.
        List.of(),
        DescribeConfigsResponse.ConfigType.forId(entry.configType()).type(),
        entry.documentation());
  }
}
