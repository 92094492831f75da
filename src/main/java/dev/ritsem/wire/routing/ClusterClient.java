package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.calls.RitsemCall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the brokers that can answer them, and merges the responses: to the leaders of
 * partitions, the coordinators of groups and transactional ids, the controller, or any broker.
 * Thread-safe; does not block; does not retry: see {@link Retries}.
 *
 * <p>The operations of Kafka's admin client make the requests and read the responses. An operation
 * can keep state, so each broker gets its own:
 *
 * <pre>{@code
 * cluster
 *     .atLeaders(partitions, () -> new DeleteRecordsHandler(offsets, new LogContext(), timeoutMs))
 *     .thenApply(Responses::all)
 * }</pre>
 */
public final class ClusterClient {
  /** Groups in one request, so that no event loop is busy for long. */
  private static final int GROUPS_PER_REQUEST_MAX = 100;

  private final BrokerClient brokers;
  private final BrokerId any;

  /**
   * @param any answers what every broker can answer
   */
  public ClusterClient(BrokerClient brokers, BrokerId any) {
    this.brokers = brokers;
    this.any = any;
  }

  /** The brokers that this client sends to. */
  public BrokerClient brokers() {
    return brokers;
  }

  /** The broker for what every broker can answer. */
  public BrokerId any() {
    return any;
  }

  /** Sends a request to a broker, and casts the response to the class that belongs to the API. */
  public <T extends ApiMessage> CompletionStage<T> at(
      BrokerId broker, ApiKeys api, ApiMessage request, Class<T> response) {
    return brokers.send(broker, api, request).thenApply(response::cast);
  }

  /** Sends a request that every broker can answer. */
  public <T extends ApiMessage> CompletionStage<T> atAny(
      ApiKeys api, ApiMessage request, Class<T> response) {
    return at(any, api, request, response);
  }

  /**
   * Makes a call of Ritsem's own API. Apache Kafka fails it with an UnsupportedVersionException.
   */
  public <Q, R> CompletionStage<R> call(BrokerId broker, RitsemCall<Q, R> call, Q request) {
    return at(broker, ApiKeys.ENVELOPE, call.request(request), EnvelopeResponseData.class)
        .thenApply(call::result);
  }

  /** Sends a request to the controller. */
  public <T extends ApiMessage> CompletionStage<T> atController(
      ApiKeys api, ApiMessage request, Class<T> response) {
    return metadata(List.of())
        .thenCompose(
            metadata -> at(known(metadata, metadata.controllerId()), api, request, response));
  }

  /** Sends a request to a broker; fails if the cluster does not show it as running. */
  public <T extends ApiMessage> CompletionStage<T> atKnown(
      int broker, ApiKeys api, ApiMessage request, Class<T> response) {
    return metadata(List.of())
        .thenCompose(metadata -> {
          if (metadata.brokers().find(broker) == null) {
            throw new BrokerNotAvailableException(
                "Node %s is down or is not part of this cluster".formatted(broker));
          }
          return at(new BrokerId(broker), api, request, response);
        });
  }

  private BrokerId known(MetadataResponseData metadata, int broker) {
    return metadata.brokers().find(broker) == null ? any : new BrokerId(broker);
  }

  /** The metadata of these topics; of the brokers only, if there are none. */
  public CompletionStage<MetadataResponseData> metadata(Collection<String> topics) {
    return metadata(
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(
                topics.stream().map(name -> new MetadataRequestTopic().setName(name)).toList()));
  }

  /** Has a missing topic created as a producer would, if the cluster allows that. */
  public CompletionStage<Void> createAutomatically(String topic) {
    return metadata(
            new MetadataRequestData()
                .setAllowAutoTopicCreation(true)
                .setTopics(List.of(new MetadataRequestTopic().setName(topic))))
        .thenAccept(metadata -> {});
  }

  /** The metadata, with the fields that this request needs. */
  public CompletionStage<MetadataResponseData> metadata(MetadataRequestData request) {
    return atAny(ApiKeys.METADATA, request, MetadataResponseData.class);
  }

  /** Requests something from each broker; the responses by the ids of the brokers. */
  public <R> CompletionStage<Map<Integer, CompletionStage<R>>> atEach(
      Function<BrokerId, CompletionStage<R>> request) {
    return metadata(List.of())
        .thenApply(metadata -> {
          Map<Integer, CompletionStage<R>> responses = new HashMap<>();
          metadata
              .brokers()
              .forEach(
                  one -> responses.put(one.nodeId(), request.apply(new BrokerId(one.nodeId()))));
          return responses;
        });
  }

  /** Requests something from all brokers; fails if one of them does. */
  public <R> CompletionStage<Map<Integer, R>> atAll(
      Function<BrokerId, CompletionStage<R>> request) {
    return atEach(request)
        .thenCompose(responses -> {
          List<CompletionStage<Responses<Integer, R>>> parts = new ArrayList<>();
          responses.forEach((broker, response) ->
              parts.add(response.thenApply(one -> new Responses<>(Map.of(broker, one), Map.of()))));
          return Responses.merged(parts);
        })
        .thenApply(Responses::all);
  }

  /** Sends an operation to the leader of a partition. */
  public <V> CompletionStage<V> atLeader(
      TopicPartition partition, AdminApiHandler<TopicPartition, V> operation) {
    return atLeaders(List.of(partition), () -> operation).thenApply(ClusterClient::only);
  }

  private static <V> V only(Responses<?, V> responses) {
    return responses.all().values().iterator().next();
  }

  /** Sends an operation to the leader of each partition. */
  public <V> CompletionStage<Responses<TopicPartition, V>> atLeaders(
      Collection<TopicPartition> partitions,
      Supplier<? extends AdminApiHandler<TopicPartition, V>> operation) {
    Set<String> topics = new HashSet<>();
    partitions.forEach(partition -> topics.add(partition.topic()));
    return metadata(topics)
        .thenCompose(metadata -> {
          Map<BrokerId, List<TopicPartition>> leaders = new HashMap<>();
          Map<TopicPartition, Throwable> failures = new HashMap<>();
          for (TopicPartition partition : partitions) {
            try {
              leaders
                  .computeIfAbsent(leader(metadata, partition), first -> new ArrayList<>())
                  .add(partition);
            } catch (ApiException e) {
              failures.put(partition, e);
            }
          }
          return at(leaders, Integer.MAX_VALUE, operation).thenApply(found -> found.with(failures));
        });
  }

  /**
   * The leader of a partition.
   *
   * @throws ApiException if the topic or partition is unknown, or has no leader now
   */
  public static BrokerId leader(MetadataResponseData metadata, TopicPartition partition) {
    MetadataResponseTopic topic = metadata.topics().find(partition.topic());
    if (topic == null || topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
      throw new UnknownTopicOrPartitionException("Topic " + partition.topic() + " does not exist");
    }
    throwIfFailed(topic.errorCode(), "Topic " + partition.topic(), null);
    MetadataResponsePartition found =
        topic.partitions().stream()
            .filter(candidate -> candidate.partitionIndex() == partition.partition())
            .findFirst()
            .orElseThrow(() ->
                new UnknownTopicOrPartitionException(
                    "Topic %s has no partition %s"
                        .formatted(partition.topic(), partition.partition())));
    if (metadata.brokers().find(found.leaderId()) == null) {
      throw new LeaderNotAvailableException(
          "Partition %s of topic %s has no leader"
              .formatted(partition.partition(), partition.topic()));
    }
    return new BrokerId(found.leaderId());
  }

  /** Sends an operation to the coordinator of a group. */
  public <V> CompletionStage<V> atCoordinator(
      String groupId, AdminApiHandler<CoordinatorKey, V> operation) {
    return atCoordinators(CoordinatorType.GROUP, List.of(groupId), () -> operation)
        .thenApply(ClusterClient::only);
  }

  /** Sends an operation to the coordinator of a transactional id. */
  public <V> CompletionStage<V> atTransactionCoordinator(
      String transactionalId, AdminApiHandler<CoordinatorKey, V> operation) {
    return atCoordinators(CoordinatorType.TRANSACTION, List.of(transactionalId), () -> operation)
        .thenApply(ClusterClient::only);
  }

  /** Sends an operation to the coordinator of each group or transactional id. */
  public <V> CompletionStage<Responses<CoordinatorKey, V>> atCoordinators(
      CoordinatorType type,
      Collection<String> ids,
      Supplier<? extends AdminApiHandler<CoordinatorKey, V>> operation) {
    return coordinators(type, ids)
        .thenCompose(found -> {
          Map<BrokerId, List<CoordinatorKey>> coordinators = new HashMap<>();
          found
              .values()
              .forEach((id, broker) ->
                  coordinators
                      .computeIfAbsent(broker, first -> new ArrayList<>())
                      .add(key(type, id)));
          Map<CoordinatorKey, Throwable> failures = new HashMap<>();
          found.failures().forEach((id, failure) -> failures.put(key(type, id), failure));
          return at(coordinators, GROUPS_PER_REQUEST_MAX, operation)
              .thenApply(responses -> responses.with(failures));
        });
  }

  private static CoordinatorKey key(CoordinatorType type, String id) {
    return type == CoordinatorType.GROUP
        ? CoordinatorKey.byGroupId(id)
        : CoordinatorKey.byTransactionalId(id);
  }

  /** The coordinators of groups or transactional ids. They can move, so look them up each time. */
  public CompletionStage<Responses<String, BrokerId>> coordinators(
      CoordinatorType type, Collection<String> ids) {
    FindCoordinatorRequestData request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.copyOf(ids));
    return atAny(ApiKeys.FIND_COORDINATOR, request, FindCoordinatorResponseData.class)
        .thenApply(response -> {
          Map<String, BrokerId> coordinators = new LinkedHashMap<>();
          Map<String, Throwable> failures = new HashMap<>();
          for (String id : ids) {
            failures.put(id, new CoordinatorNotAvailableException("no coordinator for " + id));
          }
          for (var found : response.coordinators()) {
            failures.remove(found.key());
            ApiException failure = failure(found.errorCode(), found.key(), found.errorMessage());
            if (failure == null) {
              coordinators.put(found.key(), new BrokerId(found.nodeId()));
            } else {
              failures.put(found.key(), failure);
            }
          }
          return new Responses<>(coordinators, failures);
        });
  }

  /** Sends each broker an operation on its keys. The stage does not fail. */
  public <K, V> CompletionStage<Responses<K, V>> at(
      Map<BrokerId, List<K>> keys,
      int keysPerRequestMax,
      Supplier<? extends AdminApiHandler<K, V>> operation) {
    List<CompletionStage<Responses<K, V>>> parts = new ArrayList<>();
    keys.forEach((broker, own) ->
        parts(own, keysPerRequestMax)
            .forEach(some -> parts.add(at(broker, some, operation.get()))));
    return Responses.merged(parts);
  }

  /** Cuts a list into parts of at most this size. */
  public static <T> List<List<T>> parts(List<T> all, int sizeMax) {
    List<List<T>> parts = new ArrayList<>();
    for (int i = 0; i < all.size(); i += Math.min(sizeMax, all.size() - i)) {
      parts.add(all.subList(i, i + Math.min(sizeMax, all.size() - i)));
    }
    return parts;
  }

  /** Sends an operation to a broker. The stage does not fail: the responses have the reasons. */
  public <K, V> CompletionStage<Responses<K, V>> at(
      BrokerId broker, Collection<K> keys, AdminApiHandler<K, V> operation) {
    return new OperationAtBroker<>(brokers, broker, operation).run(keys);
  }

  /**
   * Turns an error code into the exception that Kafka's admin client gives.
   *
   * @param message the broker's own words, or null
   */
  public static void throwIfFailed(short code, String subject, @Nullable String message) {
    ApiException failure = failure(code, subject, message);
    if (failure != null) {
      throw failure;
    }
  }

  private static @Nullable ApiException failure(
      short code, String subject, @Nullable String message) {
    if (code == ErrorCode.NONE.code()) {
      return null;
    }
    Errors error = Errors.forCode(code);
    return error.exception(message != null ? message : subject + ": " + error.message());
  }
}
