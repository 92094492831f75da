package dev.ritsem.service.console;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.ClientConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.cluster.RitsemCallHandler;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerStatus;
import dev.ritsem.wire.calls.ConsoleReport;
import dev.ritsem.wire.calls.NodeLoad;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The responses of three nodes in which something is wrong. They have the topic orders with 100
 * records in each of its three partitions, and the group billing, which has read all of them.
 */
public final class FaultyCluster implements BrokerClient {
  private static final BalanceReport NO_BALANCER =
      BalanceReport.of(new BalancerStatus(BalancerStatus.Phase.OFF, ""), List.of());

  static final String TOPIC = "orders";
  static final String GROUP = "billing";

  private static final Uuid TOPIC_ID = new Uuid(1, 1);
  private static final long END = 100;
  private static final long OPEN_FROM = 90;
  private static final long PRODUCER = 7;
  private static final String QUEUE = "workers";
  private static final int DISK_BYTES = 1_000_000_000;
  private static final List<Integer> NODES = List.of(1, 2, 3);

  /** The nodes whose failure the controller has noticed. */
  final Set<Integer> down = new HashSet<>();

  /** Nodes that take requests and never respond. */
  final Set<Integer> paused = new HashSet<>();

  /** Nodes that no other node can connect to. */
  public final Set<Integer> expired = new HashSet<>();

  final Set<Integer> withFullDisk = new HashSet<>();
  final Set<Integer> withFailedDisk = new HashSet<>();
  boolean lacksMajority;
  public int minIsr = 2;

  /** The transaction forgetful-1 has begun at {@link #OPEN_FROM}, eight minutes ago. */
  public boolean hasOpenTransaction;

  /** The share group workers has not finished the first record, which is two hours old. */
  boolean hasStuckQueue;

  /** The URLs of the consoles, by node. */
  final Map<Integer, String> consoles = new HashMap<>();

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    int node = broker.value();
    if (expired.contains(node)) {
      return CompletableFuture.failedFuture(
          new SslAuthenticationException("the certificate of node " + node + " has expired"));
    }
    ApiMessage response =
        paused.contains(node) || down.contains(node) ? null : respond(node, api, request);
    return response == null
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(response);
  }

  private ApiMessage respond(int node, ApiKeys api, ApiMessage request) {
    return switch (api) {
      case API_VERSIONS -> new ApiVersionsResponseData();
      case METADATA -> metadata();
      case DESCRIBE_CLUSTER -> cluster();
      case DESCRIBE_CONFIGS -> minIsr((DescribeConfigsRequestData) request);
      case DESCRIBE_QUORUM -> quorum();
      case ENVELOPE ->
          HandlerCalls.call(
              calls(node), 0, (EnvelopeRequestData) request, EnvelopeResponseData.class);
      case LIST_OFFSETS -> ends((ListOffsetsRequestData) request);
      case DESCRIBE_LOG_DIRS -> disks(node);
      case LIST_GROUPS -> groups(node);
      case OFFSET_FETCH -> committed();
      case DESCRIBE_SHARE_GROUP_OFFSETS -> queue();
      case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeResponseData();
      case FETCH -> records((FetchRequestData) request);
      case DESCRIBE_PRODUCERS -> producers((DescribeProducersRequestData) request);
      case LIST_TRANSACTIONS ->
          new ListTransactionsResponseData()
              .setTransactionStates(
                  List.of(
                      new ListTransactionsResponseData.TransactionState()
                          .setTransactionalId("forgetful-1")
                          .setProducerId(PRODUCER)));
      case DESCRIBE_TRANSACTIONS ->
          new DescribeTransactionsResponseData()
              .setTransactionStates(
                  List.of(
                      new DescribeTransactionsResponseData.TransactionState()
                          .setTransactionalId("forgetful-1")
                          .setProducerId(PRODUCER)
                          .setTransactionStartTimeMs(minutesAgo(8))
                          .setTransactionTimeoutMs((int) TimeUnit.HOURS.toMillis(1))));
      default -> throw new IllegalArgumentException("not expected: " + api);
    };
  }

  private static long minutesAgo(int minutes) {
    return SystemClock.INSTANCE.nowMs() - TimeUnit.MINUTES.toMillis(minutes);
  }

  private FetchResponseData records(FetchRequestData request) {
    FetchPartition wanted = request.topics().get(0).partitions().get(0);
    boolean held =
        hasOpenTransaction && request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
    return new FetchResponseData()
        .setResponses(
            List.of(
                new FetchableTopicResponse()
                    .setTopicId(TOPIC_ID)
                    .setPartitions(
                        List.of(
                            new PartitionData()
                                .setPartitionIndex(wanted.partition())
                                .setHighWatermark(END)
                                .setLastStableOffset(hasOpenTransaction ? OPEN_FROM : END)
                                .setRecords(
                                    held
                                        ? MemoryRecords.EMPTY
                                        : MemoryRecords.withRecords(
                                            wanted.fetchOffset(),
                                            Compression.NONE,
                                            new SimpleRecord(
                                                minutesAgo(hasOpenTransaction ? 8 : 120),
                                                new byte[0])))))));
  }

  private static DescribeProducersResponseData producers(DescribeProducersRequestData request) {
    return new DescribeProducersResponseData()
        .setTopics(
            request.topics().stream()
                .map(topic ->
                    new DescribeProducersResponseData.TopicResponse()
                        .setName(topic.name())
                        .setPartitions(
                            topic.partitionIndexes().stream()
                                .map(index ->
                                    new DescribeProducersResponseData.PartitionResponse()
                                        .setPartitionIndex(index)
                                        .setActiveProducers(
                                            List.of(
                                                new DescribeProducersResponseData.ProducerState()
                                                    .setProducerId(PRODUCER)
                                                    .setCurrentTxnStartOffset(OPEN_FROM)
                                                    .setLastTimestamp(minutesAgo(8)))))
                                .toList()))
                .toList());
  }

  private static DescribeShareGroupOffsetsResponseData queue() {
    return new DescribeShareGroupOffsetsResponseData()
        .setGroups(
            List.of(
                new DescribeShareGroupOffsetsResponseGroup()
                    .setGroupId(QUEUE)
                    .setTopics(
                        List.of(
                            new DescribeShareGroupOffsetsResponseTopic()
                                .setTopicName(TOPIC)
                                .setPartitions(
                                    List.of(
                                        new DescribeShareGroupOffsetsResponsePartition()
                                            .setStartOffset(0)
                                            .setLag(END)))))));
  }

  private MetadataResponseData metadata() {
    MetadataResponseData metadata = new MetadataResponseData();
    metadata
        .topics()
        .add(
            new MetadataResponseTopic()
                .setName(TOPIC)
                .setTopicId(TOPIC_ID)
                .setPartitions(
                    IntStream.range(0, NODES.size()).mapToObj(this::partition).toList()));
    return metadata;
  }

  private MetadataResponsePartition partition(int index) {
    List<Integer> isr = NODES.stream().filter(node -> !down.contains(node)).toList();
    return new MetadataResponsePartition()
        .setPartitionIndex(index)
        .setLeaderId(isr.get(index % isr.size()))
        .setReplicaNodes(NODES)
        .setIsrNodes(isr);
  }

  private DescribeClusterResponseData cluster() {
    DescribeClusterResponseData cluster =
        new DescribeClusterResponseData().setClusterId("shop").setControllerId(1);
    NODES.forEach(node ->
        cluster
            .brokers()
            .add(
                new DescribeClusterBroker()
                    .setBrokerId(node)
                    .setHost("localhost")
                    .setPort(9_091 + node)
                    .setIsFenced(down.contains(node))));
    return cluster;
  }

  private DescribeConfigsResponseData minIsr(DescribeConfigsRequestData request) {
    return new DescribeConfigsResponseData()
        .setResults(
            request.resources().stream()
                .map(resource ->
                    new DescribeConfigsResult()
                        .setResourceName(resource.resourceName())
                        .setConfigs(
                            List.of(
                                new DescribeConfigsResourceResult()
                                    .setName("min.insync.replicas")
                                    .setValue(String.valueOf(minIsr)))))
                .toList());
  }

  private DescribeQuorumResponseData quorum() {
    return lacksMajority
        ? new DescribeQuorumResponseData()
            .setErrorCode(ErrorCode.REQUEST_TIMED_OUT.code())
            .setErrorMessage("no controller has responded")
        : new DescribeQuorumResponseData()
            .setTopics(
                List.of(
                    new DescribeQuorumResponseData.TopicData()
                        .setPartitions(
                            List.of(
                                new DescribeQuorumResponseData.PartitionData()
                                    .setCurrentVoters(
                                        NODES.stream()
                                            .map(node -> new ReplicaState().setReplicaId(node))
                                            .toList())))));
  }

  private RitsemCallHandler calls(int node) {
    ClientConnection client =
        new ClientConnection("User:ada", "shop-" + node, "10.0.0.1", "", 1, 1, 1);
    return new RitsemCallHandler(new UserThreads(Runnable::run, 1, () -> 0))
        .add(
            RitsemCalls.DESCRIBE_CONSOLE,
            request ->
                new ConsoleReport(
                    consoles.getOrDefault(node, ""),
                    new NodeLoad("1.0.0", 0, 2_000, 1_000, 4.0),
                    samples(node)))
        .add(
            RitsemCalls.DESCRIBE_CLIENTS,
            empty -> new RitsemCalls.ClientsReport(ClientConnection.usageOf(List.of(client))))
        .add(RitsemCalls.DESCRIBE_TRAFFIC, empty -> new RitsemCalls.TrafficReport(List.of()))
        .add(RitsemCalls.BALANCE_STATUS, empty -> NO_BALANCER)
        .add(RitsemCalls.PLAN_BALANCE, request -> NO_BALANCER);
  }

  /** The samples of the last five hours; in between the node was down for half an hour. */
  private static SortedMap<Long, Double> samples(int node) {
    SortedMap<Long, Double> samples = new TreeMap<>();
    long now = TimeUnit.MILLISECONDS.toMinutes(SystemClock.INSTANCE.nowMs());
    for (int minute = 0; node == 1 && minute < 300; minute++) {
      if (minute < 160 || minute > 190) {
        samples.put(now - minute, 140 + 40 * Math.sin(minute / 30.0) + minute % 7);
      }
    }
    return samples;
  }

  private static ListOffsetsResponseData ends(ListOffsetsRequestData request) {
    return new ListOffsetsResponseData()
        .setTopics(
            request.topics().stream()
                .map(topic ->
                    new ListOffsetsTopicResponse()
                        .setName(topic.name())
                        .setPartitions(
                            topic.partitions().stream()
                                .map(one ->
                                    new ListOffsetsPartitionResponse()
                                        .setPartitionIndex(one.partitionIndex())
                                        .setOffset(
                                            one.timestamp() == ClusterReader.START ? 0 : END))
                                .toList()))
                .toList());
  }

  private DescribeLogDirsResponseData disks(int node) {
    boolean failed = withFailedDisk.contains(node);
    return new DescribeLogDirsResponseData()
        .setResults(
            List.of(
                new DescribeLogDirsResponseData.DescribeLogDirsResult()
                    .setLogDir("/data/" + node)
                    .setErrorCode((failed ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE).code())
                    .setTotalBytes(2L * DISK_BYTES)
                    .setUsableBytes(withFullDisk.contains(node) ? 0 : DISK_BYTES)
                    .setTopics(
                        failed
                            ? List.of()
                            : List.of(
                                new DescribeLogDirsTopic()
                                    .setName(TOPIC)
                                    .setPartitions(
                                        IntStream.range(0, NODES.size())
                                            .mapToObj(index ->
                                                new DescribeLogDirsPartition()
                                                    .setPartitionIndex(index)
                                                    .setPartitionSize(1_000))
                                            .toList())))));
  }

  private ListGroupsResponseData groups(int node) {
    ListGroupsResponseData response = new ListGroupsResponseData();
    if (node == 2) {
      response.groups().add(group(GROUP, "consumer"));
    }
    if (node == 2 && hasStuckQueue) {
      response.groups().add(group(QUEUE, "share"));
    }
    return response;
  }

  private static ListedGroup group(String name, String type) {
    return new ListedGroup().setGroupId(name).setGroupState("Stable").setGroupType(type);
  }

  private OffsetFetchResponseData committed() {
    return new OffsetFetchResponseData()
        .setGroups(
            List.of(
                new OffsetFetchResponseGroup()
                    .setGroupId(GROUP)
                    .setTopics(
                        List.of(
                            new OffsetFetchResponseTopics()
                                .setName(TOPIC)
                                .setTopicId(TOPIC_ID)
                                .setPartitions(
                                    IntStream.range(0, NODES.size())
                                        .mapToObj(index ->
                                            new OffsetFetchResponsePartitions()
                                                .setPartitionIndex(index)
                                                .setCommittedOffset(
                                                    hasOpenTransaction ? OPEN_FROM : END))
                                        .toList())))));
  }
}
