package dev.ritsem.broker.server.handler.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareCoordinatorMetrics;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.ShareStateMachine;
import dev.ritsem.broker.coordinator.share.ShareStateRequest;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.DeleteShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.DescribeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.InitializeShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.ReadShareState;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.WriteShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseParts;
import dev.ritsem.broker.server.handler.WaitingParts;
import dev.ritsem.broker.server.share.SharePersister;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.routing.PayerTag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData.DeleteStateResult;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData.InitializeStateResult;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.ReadStateResult;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData.WriteStateResult;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The handlers of the five APIs for the stored state of share partitions, which only brokers use
 * (KIP-932). Each asks the coordinators of all partitions in the request, and responds when all
 * have answered.
 */
public final class ShareGroupStateHandlers {
  private static final Refusal NEGATIVE_PARTITION =
      new Refusal(ErrorCode.INVALID_REQUEST, "The partition index is negative.");

  /** Retriable, because Kafka's brokers combine whatever calls wait into one request. */
  private static final Refusal ASK_AGAIN = new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);

  /** What a coordinator key has besides the group ID: the topic ID and the partition. */
  private static final int KEY_SUFFIX_CHARACTERS = 32;

  /** The objects of a call that waits for its coordinator, without the copy of the group ID. */
  private static final long CALL_BYTES = 600;

  private final Coordinators<ShareStateRequest, ShareStateMachine> states;

  public ShareGroupStateHandlers(Coordinators<ShareStateRequest, ShareStateMachine> states) {
    this.states = states;
  }

  /** Creates or resets the state, for group coordinators. Version 0. */
  public RequestHandler<InitializeShareGroupStateRequestData> initialize() {
    return (request, context, reply) -> {
      Calls calls = new Calls(request.groupId(), context);
      String account = PayerTag.in(request).orElse(reply.account());
      var response = new InitializeShareGroupStateResponseData();
      for (var topic : request.topics()) {
        if (request.groupId().isEmpty() || topic.partitions().isEmpty()) {
          continue; // as in Kafka
        }
        var results = new InitializeStateResult().setTopicId(topic.topicId());
        response.results().add(results);
        for (var partition : topic.partitions()) {
          var result = new InitializeShareGroupStateResponseData.PartitionResult();
          results.partitions().add(result.setPartition(partition.partition()));
          calls.add(
              topic.topicId(),
              partition.partition(),
              (key, to) ->
                  new InitializeShareState(
                      key, partition.stateEpoch(), partition.startOffset(), to.paidBy(account)),
              error -> result.setErrorCode(error.code()).setErrorMessage(error.message()));
        }
      }
      calls.send(response, reply);
    };
  }

  /** Reads the state, for new leaders of the partitions. Version 0. */
  public RequestHandler<ReadShareGroupStateRequestData> read() {
    return (request, context, reply) -> {
      Calls calls = new Calls(request.groupId(), context);
      var response = new ReadShareGroupStateResponseData();
      var topics = calls.complete(request.topics(), topic -> topic.partitions());
      var waiting =
          new WaitingParts<>(
              topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
              reply,
              context.version(),
              ShareGroupStateHandlers::refuse);
      Set<SharePartitionKey> seen = new HashSet<>();
      for (var topic : topics) {
        var results = new ReadStateResult().setTopicId(topic.topicId());
        response.results().add(results);
        for (var partition : topic.partitions()) {
          var result = new ReadShareGroupStateResponseData.PartitionResult();
          results.partitions().add(result.setPartition(partition.partition()));
          // Each repetition would copy the state.
          if (!seen.add(calls.key(topic.topicId(), partition.partition()))) {
            waiting.refuse(result, ASK_AGAIN);
            continue;
          }
          calls.add(
              topic.topicId(),
              partition.partition(),
              (key, to) -> new ReadShareState(key, partition.leaderEpoch(), to),
              (ShareState state) -> waiting.keep(result, fill(result, state)),
              error -> waiting.refuse(result, error));
        }
      }
      calls.send(
          () -> {
            waiting.release();
            return response;
          },
          reply);
    };
  }

  private static ReadShareGroupStateResponseData.PartitionResult fill(
      ReadShareGroupStateResponseData.PartitionResult result, ShareState state) {
    return result
        .setStateEpoch(state.stateEpoch())
        .setStartOffset(state.startOffset())
        .setStateBatches(state.batches().stream().map(ShareGroupStateHandlers::batch).toList());
  }

  private static ReadShareGroupStateResponseData.PartitionResult refuse(
      ReadShareGroupStateResponseData.PartitionResult result, Refusal error) {
    return result
        .setStateBatches(List.of())
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  /**
   * Stores changes, for the leaders of the partitions. Versions 0 and 1; from 1 on with the number
   * of finished records.
   */
  public RequestHandler<WriteShareGroupStateRequestData> write(ShareCoordinatorMetrics metrics) {
    return (request, context, reply) -> {
      Calls calls = new Calls(request.groupId(), context);
      // The sender is a leader. Unless it names a user, the partition's owner keeps paying.
      String account = PayerTag.in(request).orElse(MemoryBudget.NODE);
      long startNanos = metrics.now();
      var response = new WriteShareGroupStateResponseData();
      for (var topic : calls.complete(request.topics(), topic -> topic.partitions())) {
        var results = new WriteStateResult().setTopicId(topic.topicId());
        response.results().add(results);
        for (var partition : topic.partitions()) {
          var result = new WriteShareGroupStateResponseData.PartitionResult();
          results.partitions().add(result.setPartition(partition.partition()));
          List<StateBatch> batches =
              partition.stateBatches().stream().map(ShareGroupStateHandlers::batch).toList();
          calls.add(
              topic.topicId(),
              partition.partition(),
              (key, to) ->
                  new WriteShareState(
                      key,
                      partition.stateEpoch(),
                      partition.leaderEpoch(),
                      partition.startOffset(),
                      partition.deliveryCompleteCount(),
                      batches,
                      to.paidBy(account)),
              (ErrorCode error) -> {
                metrics.written(startNanos);
                result.setErrorCode(error.code());
              },
              error -> result.setErrorCode(error.code()).setErrorMessage(error.message()));
        }
      }
      calls.send(response, reply);
    };
  }

  /** Deletes the state, for group coordinators. Version 0. */
  public RequestHandler<DeleteShareGroupStateRequestData> delete() {
    return (request, context, reply) -> {
      Calls calls = new Calls(request.groupId(), context);
      var response = new DeleteShareGroupStateResponseData();
      for (var topic : calls.complete(request.topics(), topic -> topic.partitions())) {
        var results = new DeleteStateResult().setTopicId(topic.topicId());
        response.results().add(results);
        for (var partition : topic.partitions()) {
          var result = new DeleteShareGroupStateResponseData.PartitionResult();
          results.partitions().add(result.setPartition(partition.partition()));
          calls.add(
              topic.topicId(),
              partition.partition(),
              DeleteShareState::new,
              error -> result.setErrorCode(error.code()).setErrorMessage(error.message()));
        }
      }
      calls.send(response, reply);
    };
  }

  /**
   * Reads the start offsets, for administrators. Versions 0 and 1; from 1 on with the number of
   * finished records.
   */
  public RequestHandler<ReadShareGroupStateSummaryRequestData> summarize(
      PartitionLookup partitions) {
    return (request, context, reply) -> {
      Calls calls = new Calls(request.groupId(), context);
      var response = new ReadShareGroupStateSummaryResponseData();
      for (var topic : calls.complete(request.topics(), topic -> topic.partitions())) {
        var results = new ReadStateSummaryResult().setTopicId(topic.topicId());
        response.results().add(results);
        for (var partition : topic.partitions()) {
          var result = new ReadShareGroupStateSummaryResponseData.PartitionResult();
          results.partitions().add(result.setPartition(partition.partition()));
          TopicId topicId = WireIds.topicId(topic.topicId());
          if (partitions.registration(topicId, null, partition.partition()) == null) {
            result.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
            continue;
          }
          calls.add(
              topic.topicId(),
              partition.partition(),
              DescribeShareState::new,
              (ShareState state) ->
                  result
                      .setStateEpoch(state.stateEpoch())
                      .setLeaderEpoch(state.leaderEpoch())
                      .setStartOffset(state.startOffset())
                      .setDeliveryCompleteCount(state.deliveryCompleteCount()),
              error -> result.setErrorCode(error.code()).setErrorMessage(error.message()));
        }
      }
      calls.send(response, reply);
    };
  }

  private static ReadShareGroupStateResponseData.StateBatch batch(StateBatch batch) {
    return new ReadShareGroupStateResponseData.StateBatch()
        .setFirstOffset(batch.firstOffset())
        .setLastOffset(batch.lastOffset())
        .setDeliveryState(batch.state().number())
        .setDeliveryCount(batch.deliveryCount());
  }

  private static StateBatch batch(WriteShareGroupStateRequestData.StateBatch batch) {
    if (batch.deliveryState() < 0 || batch.deliveryState() > DeliveryState.ARCHIVED.number()) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Unknown delivery state.");
    }
    return new StateBatch(
        batch.firstOffset(),
        batch.lastOffset(),
        DeliveryState.of(batch.deliveryState()),
        batch.deliveryCount());
  }

  /**
   * The partitions of one request, which the coordinators are asked for together. The key of each
   * copies the group ID, so they are charged and limited.
   */
  private final class Calls {
    private final String groupId;
    private final List<ObjIntConsumer<ResponseParts<ErrorCode>>> calls = new ArrayList<>();

    Calls(String groupId, RequestContext context) {
      context.access().requireOnCluster(AclOperation.CLUSTER_ACTION);
      this.groupId = groupId;
    }

    /**
     * The topics of the request. None, as in Kafka, if it lacks a group id or the partitions of a
     * topic.
     */
    <T> List<T> complete(List<T> topics, Function<T, List<?>> partitions) {
      return groupId.isEmpty() || topics.stream().map(partitions).anyMatch(List::isEmpty)
          ? List.of()
          : topics;
    }

    SharePartitionKey key(Uuid topicId, int partition) {
      return new SharePartitionKey(groupId, WireIds.topicId(topicId), partition);
    }

    /** Adds a partition whose coordinator responds with an error code only. */
    void add(
        Uuid topicId,
        int partition,
        BiFunction<SharePartitionKey, ResponseCallback<ErrorCode>, ShareStateRequest> request,
        Consumer<Refusal> refused) {
      add(
          topicId,
          partition,
          request,
          (ErrorCode error) -> refused.accept(new Refusal(error, null)),
          refused);
    }

    /**
     * @param answered receives the coordinator's answer
     * @param refused receives the error if there is none
     */
    <R> void add(
        Uuid topicId,
        int partition,
        BiFunction<SharePartitionKey, ResponseCallback<R>, ShareStateRequest> request,
        Consumer<R> answered,
        Consumer<Refusal> refused) {
      if (partition < 0) {
        refused.accept(NEGATIVE_PARTITION);
        return;
      }
      long characters = (calls.size() + 1L) * (groupId.length() + KEY_SUFFIX_CHARACTERS);
      if (characters > SharePersister.PENDING_CHARACTERS_MAX) {
        refused.accept(ASK_AGAIN);
        return;
      }
      SharePartitionKey key = key(topicId, partition);
      calls.add((parts, place) ->
          states.tell(
              request.apply(
                  key,
                  parts.at(
                      place,
                      (R answer) -> {
                        answered.accept(answer);
                        return ErrorCode.NONE;
                      },
                      refusal -> {
                        refused.accept(refusal);
                        return refusal.error();
                      }))));
    }

    /** Asks the coordinators; the response is complete when all have answered. */
    void send(ApiMessage response, Reply reply) {
      send(() -> response, reply);
    }

    void send(Supplier<ApiMessage> response, Reply reply) {
      reply.hold(calls.size() * (CALL_BYTES + HeapSize.of(groupId)));
      ResponseParts<ErrorCode> parts = ResponseParts.of(calls.size(), all -> response.get(), reply);
      for (int place = 0; place < calls.size(); place++) {
        calls.get(place).accept(parts, place);
      }
    }
  }
}
