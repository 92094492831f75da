package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.topic.PartitionsByTopic.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;

/**
 * Starts or cancels the reassignment of partitions to other brokers (KIP-455). Versions 0 and 1:
 * from 1 on a client may forbid that the number of replicas changes (KIP-860).
 */
public final class AlterPartitionReassignmentsHandler
    implements RequestHandler<AlterPartitionReassignmentsRequestData> {
  private final Controller controller;

  public AlterPartitionReassignmentsHandler(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void handle(
      AlterPartitionReassignmentsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    if (request.topics().isEmpty()) {
      reply.send(new AlterPartitionReassignmentsResponseData());
      return;
    }
    PartitionsByTopic named = new PartitionsByTopic();
    List<NewReassignment> wanted = wanted(request, named);
    boolean factorMayChange = request.allowReplicationFactorChange();
    ResponseSender.sendLazilyWhenDone(
        ControllerTimeout.within(
            request.timeoutMs(),
            timeout ->
                context
                    .access()
                    .asClientOf(controller)
                    .ask(new AlterReassignments(wanted, factorMayChange), timeout)),
        results ->
            answer(factorMayChange, named.answered(results, "Unable to find partition %s:%d.")),
        refusal ->
            answer(true, named.refused(refusal))
                .setErrorCode(refusal.code())
                .setErrorMessage(refusal.message()),
        reply);
  }

  private static List<NewReassignment> wanted(
      AlterPartitionReassignmentsRequestData request, PartitionsByTopic named) {
    List<NewReassignment> wanted = new ArrayList<>();
    for (ReassignableTopic topic : request.topics()) {
      for (ReassignablePartition requested : topic.partitions()) {
        TopicPartition partition = named.add(topic.name(), requested.partitionIndex());
        if (partition != null) {
          wanted.add(new NewReassignment(partition, requested.replicas()));
        }
      }
    }
    return wanted;
  }

  private static AlterPartitionReassignmentsResponseData answer(
      boolean factorMayChange, Map<String, List<Result>> results) {
    AlterPartitionReassignmentsResponseData response =
        new AlterPartitionReassignmentsResponseData()
            .setAllowReplicationFactorChange(factorMayChange)
            .setErrorCode(ErrorCode.NONE.code())
            .setErrorMessage(null);
    results.forEach((topic, partitions) ->
        response
            .responses()
            .add(
                new ReassignableTopicResponse()
                    .setName(topic)
                    .setPartitions(
                        partitions.stream()
                            .map(AlterPartitionReassignmentsHandler::entry)
                            .toList())));
    return response;
  }

  private static ReassignablePartitionResponse entry(Result result) {
    return new ReassignablePartitionResponse()
        .setPartitionIndex(result.partition())
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message());
  }
}
