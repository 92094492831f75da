package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseParts;
import dev.ritsem.broker.server.handler.TopicPermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;

/**
 * Handles DescribeProducers: the producers in this broker's replicas, with their open transactions
 * (KIP-664). Version 0. Followers respond too, from their own logs.
 */
public final class DescribeProducersHandler
    implements RequestHandler<DescribeProducersRequestData> {
  /** A producer's state in a response, with its place in the list. */
  private static final long PRODUCER_BYTES = 60;

  private final PartitionLookup partitions;

  public DescribeProducersHandler(PartitionLookup partitions) {
    this.partitions = partitions;
  }

  /** A partition's part of the response. */
  private record Part(String topic, PartitionResponse answer) {
    long heapBytes() {
      return PRODUCER_BYTES * answer.activeProducers().size();
    }
  }

  @Override
  public void handle(DescribeProducersRequestData request, RequestContext context, Reply reply) {
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.READ);
    DescribeProducersResponseData response = new DescribeProducersResponseData();
    List<Part> parts = new ArrayList<>();
    for (TopicRequest topic : request.topics()) {
      List<PartitionResponse> ofTopic = new ArrayList<>(topic.partitionIndexes().size());
      for (int index : topic.partitionIndexes()) {
        PartitionResponse answer = new PartitionResponse().setPartitionIndex(index);
        ofTopic.add(answer);
        parts.add(new Part(topic.name(), answer));
      }
      response.topics().add(new TopicResponse().setName(topic.name()).setPartitions(ofTopic));
    }
    ResponseParts<Part> described =
        ResponseParts.of(
            parts.size(),
            all -> {
              // From here on, the response is charged as a whole.
              reply.hold(-all.stream().mapToLong(Part::heapBytes).sum());
              return response;
            },
            reply);
    Map<String, Set<Integer>> seen = new HashMap<>();
    for (int place = 0; place < parts.size(); place++) {
      Part part = parts.get(place);
      Set<Integer> ofTopic = seen.computeIfAbsent(part.topic(), first -> new HashSet<>());
      // The response may be large, so a partition is described once per request.
      if (ofTopic.add(part.answer().partitionIndex())) {
        describe(part, place, described, permissions, reply);
      } else {
        refuse(part, new Refusal(ErrorCode.INVALID_REQUEST, null));
        described.put(place, part);
      }
    }
  }

  private void describe(
      Part part,
      int place,
      ResponseParts<Part> described,
      TopicPermissions permissions,
      Reply reply) {
    try {
      TopicNames.validate(part.topic());
      permissions.require(part.topic());
      RequestTask.onComplete(
          reply,
          partitions.byName(part.topic(), part.answer().partitionIndex()).producers(),
          (producers, failure) -> {
            if (producers == null) {
              refuse(part, Refusal.of(failure));
            } else {
              part.answer()
                  .setActiveProducers(
                      producers.stream().map(DescribeProducersHandler::state).toList());
              reply.hold(part.heapBytes());
            }
            described.put(place, part);
          });
    } catch (WireException refused) {
      refuse(part, Refusal.of(refused));
      described.put(place, part);
    }
  }

  private static void refuse(Part part, Refusal refusal) {
    part.answer().setErrorCode(refusal.code());
  }

  private static ProducerState state(ProducerListing producer) {
    return new ProducerState()
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setLastSequence(producer.lastSequence())
        .setLastTimestamp(producer.lastTimestamp())
        .setCoordinatorEpoch(producer.coordinatorEpoch())
        .setCurrentTxnStartOffset(producer.transactionFirstOffset());
  }
}
