package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Raises the partition counts of topics. Versions 0 to 3, which differ in their encoding alone. */
public final class CreatePartitionsHandler implements RequestHandler<CreatePartitionsRequestData> {
  private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 3;

  private final Controller controller;

  public CreatePartitionsHandler(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void handle(CreatePartitionsRequestData request, RequestContext context, Reply reply) {
    List<NewPartitions> topics = new ArrayList<>();
    List<CreatePartitionsTopicResult> denied = new ArrayList<>();
    WireException denial = RequestAccess.refusal(AclOperation.ALTER, ResourceType.TOPIC);
    for (CreatePartitionsTopic topic : request.topics()) {
      if (context.access().allows(AclOperation.ALTER, ResourceType.TOPIC, topic.name())) {
        topics.add(newPartitions(topic));
      } else {
        denied.add(entry(topic.name(), denial.error(), denial.getMessage()));
      }
    }
    if (topics.isEmpty() && !denied.isEmpty()) {
      reply.send(new CreatePartitionsResponseData().setResults(denied));
      return;
    }
    ResponseSender.sendLazilyWhenDone(
        ControllerTimeout.within(
            request.timeoutMs(),
            timeout ->
                context
                    .access()
                    .asClientOf(controller)
                    .ask(
                        new CreatePartitions(
                            topics,
                            request.validateOnly(),
                            context.mutationClient(FIRST_VERSION_WITH_STRICT_QUOTA)),
                        timeout)),
        results -> answer(results, denied),
        refusal -> refused(topics, refusal, denied),
        reply);
  }

  private static NewPartitions newPartitions(CreatePartitionsTopic topic) {
    List<CreatePartitionsAssignment> assignments = topic.assignments();
    return new NewPartitions(
        topic.name(),
        topic.count(),
        assignments == null
            ? null
            : assignments.stream().map(CreatePartitionsAssignment::brokerIds).toList());
  }

  private static CreatePartitionsResponseData answer(
      List<TopicResult> results, List<CreatePartitionsTopicResult> denied) {
    List<CreatePartitionsTopicResult> entries = new ArrayList<>(denied);
    for (TopicResult result : results) {
      entries.add(entry(String.valueOf(result.name()), result.error(), result.message()));
    }
    return new CreatePartitionsResponseData()
        .setThrottleTimeMs(TopicResult.throttleMs(results))
        .setResults(entries);
  }

  private static CreatePartitionsResponseData refused(
      List<NewPartitions> topics, Refusal refusal, List<CreatePartitionsTopicResult> denied) {
    List<CreatePartitionsTopicResult> entries = new ArrayList<>(denied);
    for (NewPartitions topic : topics) {
      entries.add(entry(topic.topic(), refusal.error(), refusal.message()));
    }
    return new CreatePartitionsResponseData().setResults(entries);
  }

  private static CreatePartitionsTopicResult entry(
      String name, ErrorCode error, @Nullable String message) {
    return new CreatePartitionsTopicResult()
        .setName(name)
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
