package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.topic.PartitionsByTopic.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.jspecify.annotations.Nullable;

/**
 * Elects leaders on request. Versions 0 to 2: from 1 on with unclean elections and an error code
 * for the whole request (KIP-460).
 */
public final class ElectLeadersHandler implements RequestHandler<ElectLeadersRequestData> {
  private static final short FIRST_VERSION_WITH_ERROR = 1;
  private static final byte PREFERRED = 0;
  private static final byte UNCLEAN = 1;

  private final Controller controller;

  public ElectLeadersHandler(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void handle(ElectLeadersRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    if (request.topicPartitions() != null && request.topicPartitions().isEmpty()) {
      reply.send(answer(ErrorCode.NONE, Map.of(), context));
      return;
    }
    PartitionsByTopic named = new PartitionsByTopic();
    List<TopicPartition> partitions = partitions(request, named);
    ElectionType type;
    try {
      type = type(request.electionType());
    } catch (WireException e) {
      Refusal refusal = new Refusal(e.error(), e.getMessage());
      reply.send(answer(refusal.error(), named.refused(refusal), context));
      return;
    }
    ResponseSender.sendLazilyWhenDone(
        ControllerTimeout.within(
            request.timeoutMs(),
            timeout ->
                context
                    .access()
                    .asClientOf(controller)
                    .ask(new ElectLeaders(type, partitions), timeout)),
        results ->
            answer(
                ErrorCode.NONE,
                partitions == null
                    ? PartitionsByTopic.of(results)
                    : named.answered(results, "No such partition as %s-%d"),
                context),
        refusal -> answer(refusal.error(), named.refused(refusal), context),
        reply);
  }

  /** Null selects all partitions. */
  private static @Nullable List<TopicPartition> partitions(
      ElectLeadersRequestData request, PartitionsByTopic named) {
    if (request.topicPartitions() == null) {
      return null;
    }
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicPartitions topic : request.topicPartitions()) {
      for (int number : topic.partitions()) {
        TopicPartition partition = named.add(topic.topic(), number);
        if (partition != null) {
          partitions.add(partition);
        }
      }
    }
    return partitions;
  }

  private static ElectionType type(byte code) {
    return switch (code) {
      case PREFERRED -> ElectionType.PREFERRED;
      case UNCLEAN -> ElectionType.UNCLEAN;
      default ->
          throw new WireException(ErrorCode.INVALID_REQUEST, "Unknown election type " + code);
    };
  }

  private static ElectLeadersResponseData answer(
      ErrorCode error, Map<String, List<Result>> results, RequestContext context) {
    ElectLeadersResponseData response = new ElectLeadersResponseData();
    if (context.version() >= FIRST_VERSION_WITH_ERROR) {
      response.setErrorCode(error.code());
    }
    results.forEach((topic, partitions) ->
        response
            .replicaElectionResults()
            .add(
                new ReplicaElectionResult()
                    .setTopic(topic)
                    .setPartitionResult(
                        partitions.stream().map(ElectLeadersHandler::entry).toList())));
    return response;
  }

  private static PartitionResult entry(Result result) {
    return new PartitionResult()
        .setPartitionId(result.partition())
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message());
  }
}
