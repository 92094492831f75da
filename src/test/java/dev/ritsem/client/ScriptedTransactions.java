package dev.ritsem.client;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Answers a transactional producer like a coordinator that accepts every request, unless a test
 * defines another response. Records the requests.
 */
final class ScriptedTransactions {
  static final long PRODUCER_ID = 7;

  private final SimulatedCluster cluster;
  private final TransactionalProducerCore core;
  private final boolean secondProtocol;
  private final Map<ApiKeys, Deque<ErrorCode>> errors = new EnumMap<>(ApiKeys.class);
  private final Set<ApiKeys> held = new HashSet<>();
  private final List<OutgoingRequest> heldBack = new ArrayList<>();
  private short epoch;

  /** The received requests, without those for metadata. */
  final List<OutgoingRequest> asked = new ArrayList<>();

  ScriptedTransactions(
      SimulatedCluster cluster, TransactionalProducerCore core, boolean secondProtocol) {
    this.cluster = cluster;
    this.core = core;
    this.secondProtocol = secondProtocol;
  }

  /** The next requests of this kind are answered so; those after them well. */
  void answer(ApiKeys api, ErrorCode... next) {
    errors.computeIfAbsent(api, any -> new ArrayDeque<>()).addAll(List.of(next));
  }

  /** Requests of this kind are not answered from here on. */
  void hold(ApiKeys api) {
    held.add(api);
  }

  /** Requests of this kind are answered again; the one that was held back is returned. */
  OutgoingRequest release(ApiKeys api) {
    held.remove(api);
    OutgoingRequest request =
        heldBack.stream().filter(back -> back.api() == api).findFirst().orElseThrow();
    heldBack.remove(request);
    return request;
  }

  /** Lets the core ask until it has nothing more to ask. */
  void talk(long nowMs) {
    boolean talked = true;
    while (talked) {
      List<OutgoingRequest> sent = new ArrayList<>();
      core.poll(nowMs, sent::add);
      talked = false;
      for (OutgoingRequest request : sent) {
        talked = true;
        if (request.api() != ApiKeys.METADATA) {
          asked.add(request);
        }
        if (held.contains(request.api())) {
          heldBack.add(request);
        } else {
          core.onResponse(request, answer(request), nowMs);
        }
      }
    }
  }

  /** The kinds of requests since the last call, in order. */
  List<ApiKeys> takeAsked() {
    List<ApiKeys> kinds = asked.stream().map(OutgoingRequest::api).toList();
    asked.clear();
    return kinds;
  }

  ApiMessage answer(OutgoingRequest request) {
    Deque<ErrorCode> scripted = errors.get(request.api());
    ErrorCode error =
        scripted == null || scripted.isEmpty() ? ErrorCode.NONE : scripted.removeFirst();
    return switch (request.api()) {
      case METADATA -> cluster.handle(0, request.api(), request.body());
      case FIND_COORDINATOR -> found((FindCoordinatorRequestData) request.body(), error);
      case API_VERSIONS -> versions();
      case INIT_PRODUCER_ID ->
          new InitProducerIdResponseData()
              .setErrorCode(error.code())
              .setProducerId(error == ErrorCode.NONE ? PRODUCER_ID : -1)
              .setProducerEpoch(epoch);
      case PRODUCE -> produced((ProduceRequestData) request.body(), error);
      case ADD_PARTITIONS_TO_TXN -> added((AddPartitionsToTxnRequestData) request.body(), error);
      case ADD_OFFSETS_TO_TXN -> new AddOffsetsToTxnResponseData().setErrorCode(error.code());
      case TXN_OFFSET_COMMIT -> offsets((TxnOffsetCommitRequestData) request.body(), error);
      case END_TXN -> ended(error);
      default -> throw new AssertionError("unexpected " + request.api());
    };
  }

  private FindCoordinatorResponseData found(FindCoordinatorRequestData request, ErrorCode error) {
    FindCoordinatorResponseData answer = new FindCoordinatorResponseData();
    answer
        .coordinators()
        .add(
            new FindCoordinatorResponseData.Coordinator()
                .setKey(request.coordinatorKeys().get(0))
                .setNodeId(0)
                .setHost("broker-0")
                .setPort(9092)
                .setErrorCode(error.code()));
    return answer;
  }

  private ApiVersionsResponseData versions() {
    ApiVersionsResponseData answer = new ApiVersionsResponseData();
    for (ApiKeys api : List.of(ApiKeys.PRODUCE, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.END_TXN)) {
      answer
          .apiKeys()
          .add(
              new ApiVersion()
                  .setApiKey(api.id)
                  .setMinVersion(api.oldestVersion())
                  .setMaxVersion(api.latestVersion(false)));
    }
    answer
        .finalizedFeatures()
        .add(
            new FinalizedFeatureKey()
                .setName("transaction.version")
                .setMaxVersionLevel((short) (secondProtocol ? 2 : 1)));
    return answer;
  }

  private static ProduceResponseData produced(ProduceRequestData request, ErrorCode error) {
    ProduceResponseData answer = new ProduceResponseData();
    request
        .topicData()
        .forEach(topic -> {
          TopicProduceResponse result =
              new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
          topic
              .partitionData()
              .forEach(partition ->
                  result
                      .partitionResponses()
                      .add(
                          new PartitionProduceResponse()
                              .setIndex(partition.index())
                              .setErrorCode(error.code())));
          answer.responses().add(result);
        });
    return answer;
  }

  private static AddPartitionsToTxnResponseData added(
      AddPartitionsToTxnRequestData request, ErrorCode error) {
    AddPartitionsToTxnResponseData answer = new AddPartitionsToTxnResponseData();
    request
        .v3AndBelowTopics()
        .forEach(topic -> {
          AddPartitionsToTxnTopicResult result =
              new AddPartitionsToTxnTopicResult().setName(topic.name());
          topic
              .partitions()
              .forEach(partition ->
                  result
                      .resultsByPartition()
                      .add(
                          new AddPartitionsToTxnPartitionResult()
                              .setPartitionIndex(partition)
                              .setPartitionErrorCode(error.code())));
          answer.resultsByTopicV3AndBelow().add(result);
        });
    return answer;
  }

  private static TxnOffsetCommitResponseData offsets(
      TxnOffsetCommitRequestData request, ErrorCode error) {
    TxnOffsetCommitResponseData answer = new TxnOffsetCommitResponseData();
    request
        .topics()
        .forEach(topic ->
            answer
                .topics()
                .add(
                    new TxnOffsetCommitResponseTopic()
                        .setName(topic.name())
                        .setTopicId(topic.topicId())
                        .setPartitions(
                            topic.partitions().stream()
                                .map(partition ->
                                    new TxnOffsetCommitResponsePartition()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code()))
                                .toList())));
    return answer;
  }

  private EndTxnResponseData ended(ErrorCode error) {
    EndTxnResponseData answer = new EndTxnResponseData().setErrorCode(error.code());
    if (error == ErrorCode.NONE && secondProtocol) {
      epoch++;
      answer.setProducerId(PRODUCER_ID).setProducerEpoch(epoch);
    }
    return answer;
  }
}
