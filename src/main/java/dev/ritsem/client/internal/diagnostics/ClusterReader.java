package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.client.internal.diagnostics.ClientTraffic.BrokerClients;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.ConsoleReport;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.PartitionOrder;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ClusterQueries;
import dev.ritsem.wire.routing.ConfigRequests;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.routing.Responses;
import dev.ritsem.wire.routing.TimeLimitedBrokers;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.internals.AdminApiHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of a cluster from its brokers. Thread-safe; does not block. */
public final class ClusterReader {
  private static final Logger log = LoggerFactory.getLogger(ClusterReader.class);

  private static final String QUORUM_TOPIC = "__cluster_metadata";

  /** Pages open without what a broker that stands still would add. */
  private static final int CONSOLE_MS_MAX = 1_000;

  /** In place of a time in ListOffsets: the end of the log. */
  public static final long END = -1;

  /** The first record that was not deleted. */
  public static final long START = -2;

  /** In place of an offset: there is no record from that time on. */
  public static final long NONE = -1;

  /** The time limit of a search by time, at the broker. */
  private static final int SEARCH_MS_MAX = 30_000;

  static final LogContext LOG = new LogContext();

  /** Partitions in one request, so that no event loop is busy for long. */
  private static final int PARTITIONS_PER_REQUEST_MAX = 1_000;

  /** Pays for the batches that readings look into, unless they are {@link #forUser}. */
  private static final String ACCOUNT = "(readings of the cluster)";

  private final ClusterClient cluster;
  private final MemoryBudget budget;
  private final String account;

  /** For requests of which each broker answers a part: fails soon if one stands still. */
  private final ClusterClient parts;

  private final StateReader state = new StateReader(this);
  private final LogDirectoryReader directories = new LogDirectoryReader(this);

  /**
   * @param any a broker that answers questions about the whole cluster
   * @param thread runs what follows on a response, also in the callers
   */
  public ClusterReader(BrokerClient brokers, BrokerId any, Executor thread) {
    this(respondingOn(thread, brokers), any, MemoryBudget.unlimited());
  }

  /**
   * The same within a node, whose budget is charged with large batches. Fetches can be slow, so
   * they take turns apart from the node's own.
   */
  public ClusterReader(BrokerClient brokers, BrokerId any, Executor thread, MemoryBudget budget) {
    this(respondingOn(thread, payingForFetches(brokers)), any, budget);
  }

  private ClusterReader(BrokerClient brokers, BrokerId any, MemoryBudget budget) {
    this(
        new ClusterClient(brokers, any),
        new ClusterClient(new TimeLimitedBrokers(brokers), any),
        budget,
        ACCOUNT);
  }

  private ClusterReader(
      ClusterClient cluster, ClusterClient parts, MemoryBudget budget, String account) {
    this.account = account;
    this.cluster = cluster;
    this.parts = parts;
    this.budget = budget;
  }

  /** The same within a node, for one of its users: its reads wait for no other user's. */
  public ClusterReader forUser(String account) {
    return new ClusterReader(
        new ClusterClient(PayerTag.on(cluster.brokers(), () -> account), cluster.any()),
        parts,
        budget,
        account);
  }

  /** The same, but what follows on a fetch, or on another single request, runs on a thread. */
  public ClusterReader continuingOn(Executor thread) {
    return new ClusterReader(
        new ClusterClient(respondingOn(thread, cluster.brokers()), cluster.any()),
        parts,
        budget,
        account);
  }

  private static BrokerClient payingForFetches(BrokerClient brokers) {
    BrokerClient paying = PayerTag.on(brokers, () -> ACCOUNT);
    return (broker, api, request, version) ->
        (api == ApiKeys.FETCH ? paying : brokers).send(broker, api, request, version);
  }

  /** Also after a failure, which may be the last part of a large result. */
  private static BrokerClient respondingOn(Executor thread, BrokerClient brokers) {
    return (broker, api, request, version) ->
        brokers
            .send(broker, api, request, version)
            .whenCompleteAsync((response, failure) -> {}, thread);
  }

  /** For one look into a log. */
  PeakMemory newPeakMemory() {
    return new PeakMemory(budget.transients(), account);
  }

  /** Questions to the broker that answers for the whole cluster. */
  ClusterQueries queries() {
    return new ClusterQueries(cluster);
  }

  /** Questions of which each broker answers a part; they fail soon if one stands still. */
  ClusterQueries partQueries() {
    return new ClusterQueries(parts);
  }

  /** Sends a request, and casts the response to the class that belongs to the API. */
  <T extends ApiMessage> CompletionStage<T> ask(
      int broker, ApiKeys api, ApiMessage request, Class<T> response) {
    return cluster.at(new BrokerId(broker), api, request, response);
  }

  /** Sends a request of which each broker answers a part; fails soon if this one stands still. */
  <T extends ApiMessage> CompletionStage<T> askOne(
      int broker, ApiKeys api, ApiMessage request, Class<T> response) {
    return parts.at(new BrokerId(broker), api, request, response);
  }

  /** Sends an operation of Kafka's admin client. Keys without a value are missing. */
  <K, V> CompletionStage<Map<K, V>> askOne(
      int broker, Collection<K> keys, AdminApiHandler<K, V> operation) {
    return parts.at(new BrokerId(broker), keys, operation).thenApply(Responses::values);
  }

  /** Why a broker has not said something, for a sentence about it. */
  static String reason(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    if (cause instanceof TimeoutException) {
      return "it does not respond";
    }
    String message =
        Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    return message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
  }

  /**
   * The same, with the permission that the user lacks.
   *
   * @param user for example "the user"
   * @param needed on the cluster
   */
  static String reason(Throwable failure, String user, AclOperation needed) {
    return CompletionCause.of(failure) instanceof ClusterAuthorizationException
        ? "%s lacks the %s permission on the cluster"
            .formatted(user, SecurityUtils.operationName(needed))
        : reason(failure);
  }

  /** Asks the broker that answers questions about the whole cluster. */
  <T extends ApiMessage> CompletionStage<T> askAny(
      ApiKeys api, ApiMessage request, Class<T> response) {
    return cluster.atAny(api, request, response);
  }

  /** The whole state. */
  public CompletionStage<ClusterState> state() {
    return state.read();
  }

  /** The log directories of all running brokers. */
  public CompletionStage<LogDirectories> logDirectories(ClusterState state) {
    return directories.read(state, null);
  }

  /** The same with the bytes of some topics only. */
  CompletionStage<LogDirectories> logDirectories(ClusterState state, Collection<Topic> topics) {
    return directories.read(state, topics);
  }

  /** The partitions with suspect logs, as far as the running brokers report them. */
  public CompletionStage<Map<TopicPartition, SuspectLogs>> suspectLogs(ClusterState state) {
    return directories.read(state, List.of()).thenApply(found -> SuspectLogs.of(state, found));
  }

  /** The log directories of one broker; fails if it does not say them. */
  CompletionStage<List<LogDirectory>> logDirectories(int broker) {
    return directories.read(broker);
  }

  /** The brokers that get no new replicas, because no log directory is known to take them. */
  public CompletionStage<Set<Integer>> cordoned(ClusterState state) {
    return directories.cordoned(state);
  }

  /** The nodes with the cluster's metadata. */
  CompletionStage<DescribeQuorumResponseData> quorum() {
    DescribeQuorumRequestData request =
        new DescribeQuorumRequestData()
            .setTopics(
                List.of(
                    new DescribeQuorumRequestData.TopicData()
                        .setTopicName(QUORUM_TOPIC)
                        .setPartitions(
                            List.of(
                                new DescribeQuorumRequestData.PartitionData()
                                    .setPartitionIndex(0)))));
    return parts
        .atAny(ApiKeys.DESCRIBE_QUORUM, request, DescribeQuorumResponseData.class)
        .thenApply(response -> {
          throwIfFailed(response.errorCode(), response.errorMessage());
          response.topics().stream()
              .flatMap(topic -> topic.partitions().stream())
              .forEach(quorum -> throwIfFailed(quorum.errorCode(), quorum.errorMessage()));
          return response;
        });
  }

  /** What the clock of the quorum's leader shows, in ms; 0 if it does not say so. */
  CompletionStage<Long> quorumTime() {
    return quorum()
        .thenApply(response ->
            response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(quorum -> quorum.currentVoters().stream())
                .mapToLong(voter -> voter.lastCaughtUpTimestamp())
                .max()
                .orElse(0))
        .exceptionally(failure -> 0L);
  }

  /**
   * Looks up offsets at the leaders.
   *
   * @param timestamp a time in ms, {@link #END} or {@link #START}
   * @return {@link #NONE} if there is no record from this time on; partitions that cannot be read
   *     are missing
   */
  public CompletionStage<Map<TopicPartition, Long>> offsets(
      ClusterState state, Collection<TopicPartition> partitions, long timestamp) {
    return offsets(state.byLeader(partitions), timestamp);
  }

  /** The same with the partitions by their leaders. */
  public CompletionStage<Map<TopicPartition, Long>> offsets(
      Map<BrokerId, List<TopicPartition>> byLeader, long timestamp) {
    CompletionStage<Map<TopicPartition, Long>> all =
        CompletableFuture.completedFuture(PartitionOrder.newMap());
    for (var led : byLeader.entrySet()) {
      BrokerId leader = led.getKey();
      for (var some : ClusterClient.parts(led.getValue(), PARTITIONS_PER_REQUEST_MAX)) {
        var found =
            timestamp >= 0 ? search(leader, some, timestamp) : bounds(leader, some, timestamp);
        all = all.thenCombine(found, ClusterReader::withAll);
      }
    }
    return all;
  }

  /** A search by time reads the log, so it has more time than other questions. */
  private CompletionStage<Map<TopicPartition, Long>> search(
      BrokerId leader, List<TopicPartition> partitions, long timestamp) {
    Map<TopicPartition, Long> timestamps = PartitionOrder.newMap();
    partitions.forEach(partition -> timestamps.put(partition, timestamp));
    return cluster
        .at(leader, partitions, ClusterQueries.offsets(timestamps, SEARCH_MS_MAX))
        .thenApply(found -> {
          Map<TopicPartition, Long> offsets = PartitionOrder.newMap();
          found.values().forEach((partition, one) -> offsets.put(partition, one.offset()));
          return offsets;
        });
  }

  /** The starts or ends. Kafka's handler would be slow for topics with equal hashes. */
  private CompletionStage<Map<TopicPartition, Long>> bounds(
      BrokerId leader, List<TopicPartition> partitions, long bound) {
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    // A leader refuses a partition that is named twice.
    Set<TopicPartition> distinct = PartitionOrder.newSet();
    distinct.addAll(partitions);
    for (TopicPartition one : distinct) {
      topics
          .computeIfAbsent(one.topic(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(new ListOffsetsPartition().setPartitionIndex(one.partition()).setTimestamp(bound));
    }
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTimeoutMs(SEARCH_MS_MAX)
            .setTopics(List.copyOf(topics.values()));
    return parts
        .at(leader, ApiKeys.LIST_OFFSETS, request, ListOffsetsResponseData.class)
        .thenApply(ClusterReader::known)
        .exceptionally(failure -> {
          log.debug("The offsets of partitions at node {} stay unknown", leader, failure);
          return Map.of();
        });
  }

  private static Map<TopicPartition, Long> known(ListOffsetsResponseData response) {
    Map<TopicPartition, Long> offsets = PartitionOrder.newMap();
    for (var topic : response.topics()) {
      for (var one : topic.partitions()) {
        if (one.errorCode() == ErrorCode.NONE.code() && one.offset() >= 0) {
          offsets.put(new TopicPartition(topic.name(), one.partitionIndex()), one.offset());
        }
      }
    }
    return offsets;
  }

  /** All settings of a node; those that are secret have no value. */
  public CompletionStage<Map<String, String>> settings(int node) {
    return settings(node, null);
  }

  /** Some settings of a node by their names; null for all. */
  CompletionStage<Map<String, String>> settings(int node, @Nullable List<String> names) {

    return askOne(
            node,
            ApiKeys.DESCRIBE_CONFIGS,
            ConfigRequests.describe(
                ConfigResource.Type.BROKER, List.of(Integer.toString(node)), names),
            DescribeConfigsResponseData.class)
        .thenApply(response -> {
          Map<String, String> settings = new TreeMap<>();
          response.results().stream()
              .flatMap(result -> result.configs().stream())
              .forEach(
                  entry -> settings.put(entry.name(), entry.value() == null ? "" : entry.value()));
          return settings;
        });
  }

  static void throwIfFailed(short code, @Nullable String message) {
    if (code != ErrorCode.NONE.code()) {
      throw Errors.forCode(code).exception(message);
    }
  }

  /** What clients use at each registered broker, or why it does not say so. */
  public CompletionStage<Map<Integer, BrokerClients>> clients(ClusterState state) {
    return merged(
        state.brokers().keySet().stream()
            .map(broker -> clients(broker).thenApply(found -> Map.of(broker, found)))
            .toList());
  }

  /** Like {@link #ask}, for a call of Ritsem's own API. */
  <Q, R> CompletionStage<R> call(int broker, RitsemCall<Q, R> call, Q request) {
    return ask(broker, ApiKeys.ENVELOPE, call.request(request), EnvelopeResponseData.class)
        .thenApply(call::result);
  }

  /** The same for one broker of many, whose failure leaves a partial result. */
  <Q, R> CompletionStage<R> callOne(int broker, RitsemCall<Q, R> call, Q request) {
    return askOne(broker, ApiKeys.ENVELOPE, call.request(request), EnvelopeResponseData.class)
        .thenApply(call::result);
  }

  /** Like {@link #askAny}, for a call of Ritsem's own API. */
  <Q, R> CompletionStage<R> callAny(RitsemCall<Q, R> call, Q request) {
    return askAny(ApiKeys.ENVELOPE, call.request(request), EnvelopeResponseData.class)
        .thenApply(call::result);
  }

  private CompletionStage<BrokerClients> clients(int broker) {
    return callOne(broker, RitsemCalls.DESCRIBE_CLIENTS, new RitsemCalls.Empty())
        .thenApply(report -> new BrokerClients(report.clients(), null))
        .exceptionally(failure -> new BrokerClients(List.of(), reason(failure)));
  }

  /**
   * The consoles of the brokers that respond soon.
   *
   * @param series samples that are wanted, too; empty for none
   */
  public CompletionStage<Map<Integer, ConsoleReport>> consoles(ClusterState state, String series) {
    return merged(
        state.brokers().values().stream()
            .filter(Broker::up)
            .map(broker -> console(broker.id(), series))
            .toList());
  }

  private CompletionStage<Map<Integer, ConsoleReport>> console(int broker, String series) {
    return call(broker, RitsemCalls.DESCRIBE_CONSOLE, new RitsemCalls.ConsoleRequest(series))
        .thenApply(report -> Map.of(broker, report))
        .toCompletableFuture()
        .orTimeout(CONSOLE_MS_MAX, TimeUnit.MILLISECONDS);
  }

  /** All entries of some maps; those that fail are left out, because their broker may be down. */
  static <K, V> CompletionStage<Map<K, V>> merged(
      Collection<? extends CompletionStage<Map<K, V>>> stages) {
    CompletionStage<Map<K, V>> all = CompletableFuture.completedFuture(new HashMap<>());
    for (CompletionStage<Map<K, V>> stage : stages) {
      all = all.thenCombine(stage.exceptionally(failure -> Map.of()), ClusterReader::withAll);
    }
    return all;
  }

  private static <K, V> Map<K, V> withAll(Map<K, V> sum, Map<K, V> more) {
    sum.putAll(more);
    return sum;
  }
}
