package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Deletes topics. Versions 1 to 6: up to 5 by name, in 6 by name or id (KIP-516). A broker that
 * does not allow deletion has an error code for it from version 3 on.
 */
public final class DeleteTopicsHandler implements RequestHandler<DeleteTopicsRequestData> {
  private static final short FIRST_VERSION_WITH_DELETION_DISABLED = 3;
  private static final int FIRST_VERSION_WITH_STRICT_QUOTA = 5;
  private static final short FIRST_VERSION_WITH_IDS = 6;

  private final Controller controller;
  private final ImagePublisher images;

  public DeleteTopicsHandler(Controller controller, ImagePublisher images) {
    this.controller = controller;
    this.images = images;
  }

  @Override
  public void handle(DeleteTopicsRequestData request, RequestContext context, Reply reply) {
    List<TopicRef> topics = new ArrayList<>();
    boolean mayDeleteAll = context.access().allowsQuietlyOnCluster(AclOperation.DELETE);
    List<TopicRef> requested = topics(request, context.version());
    List<DeletableTopicResult> entries = new ArrayList<>();
    for (TopicRef topic : requested) {
      DeletableTopicResult denied = mayDeleteAll ? null : denial(topic, context.access());
      if (denied == null) {
        topics.add(topic);
      } else {
        entries.add(denied);
      }
    }
    if (topics.isEmpty() && !entries.isEmpty()) {
      reply.send(response(entries));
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
                        new DeleteTopics(
                            topics,
                            context.mutationClient(FIRST_VERSION_WITH_STRICT_QUOTA),
                            context.access().account()),
                        timeout)),
        results -> answer(entries, results),
        refusal -> refused(entries, topics, refusal, context.version()),
        reply);
  }

  private static List<TopicRef> topics(DeleteTopicsRequestData request, short version) {
    if (version < FIRST_VERSION_WITH_IDS) {
      return request.topicNames().stream().map(TopicRef::named).toList();
    }
    return request.topics().stream()
        .map(topic -> new TopicRef(topic.name(), WireIds.topicId(topic.topicId())))
        .toList();
  }

  /**
   * The error if the client may not delete a topic, or null. The name of a topic that it may not
   * describe is only in the response if the client has sent it. A topic that is missing here goes
   * to the controller only with the permission to delete it, because the controller may know it
   * already.
   */
  private @Nullable DeletableTopicResult denial(TopicRef topic, RequestAccess access) {
    TopicsImage known = TopicsImage.of(images.current());
    String requested = topic.name();
    TopicImage found = requested == null ? known.find(topic.id()) : known.find(requested);
    String name = found == null ? requested : found.name();
    if (name == null) {
      return topic.id().equals(TopicId.ZERO) ? null : missing(topic, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
      return denied(requested, topic.id(), AclOperation.DESCRIBE);
    }
    if (found == null) {
      return access.allowsQuietly(AclOperation.DELETE, ResourceType.TOPIC, name)
          ? null
          : missing(topic, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return access.allows(AclOperation.DELETE, ResourceType.TOPIC, name)
        ? null
        : denied(name, topic.id(), AclOperation.DELETE);
  }

  private static DeletableTopicResult missing(TopicRef topic, ErrorCode error) {
    return entry(topic.name(), topic.id(), error, Errors.forCode(error.code()).message());
  }

  private static DeletableTopicResult denied(
      @Nullable String name, TopicId id, AclOperation needed) {
    WireException refusal = RequestAccess.refusal(needed, ResourceType.TOPIC);
    return entry(name, id, refusal.error(), refusal.getMessage());
  }

  private static DeleteTopicsResponseData answer(
      List<DeletableTopicResult> entries, List<TopicResult> results) {
    for (TopicResult result : results) {
      entries.add(entry(result.name(), result.id(), result.error(), result.message()));
    }
    return response(entries).setThrottleTimeMs(TopicResult.throttleMs(results));
  }

  private static DeleteTopicsResponseData refused(
      List<DeletableTopicResult> entries, List<TopicRef> topics, Refusal refusal, short version) {
    ErrorCode error =
        refusal.error() == ErrorCode.TOPIC_DELETION_DISABLED
                && version < FIRST_VERSION_WITH_DELETION_DISABLED
            ? ErrorCode.INVALID_REQUEST
            : refusal.error();
    for (TopicRef topic : topics) {
      entries.add(entry(topic.name(), topic.id(), error, refusal.message()));
    }
    return response(entries);
  }

  private static DeleteTopicsResponseData response(List<DeletableTopicResult> entries) {
    return new DeleteTopicsResponseData()
        .setResponses(KeyedResults.of(entries, DeletableTopicResultCollection::new));
  }

  private static DeletableTopicResult entry(
      @Nullable String name, TopicId id, ErrorCode error, @Nullable String message) {
    return new DeletableTopicResult()
        .setName(name)
        .setTopicId(WireIds.uuid(id))
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }
}
