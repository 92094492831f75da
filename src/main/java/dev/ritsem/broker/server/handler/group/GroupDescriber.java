package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.TopicPermissions;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The common part of ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe. The
 * response has an error for a group with a topic that the client may not describe.
 *
 * @param <D> the coordinator's description of a group
 * @param <T> a group in the response
 * @param request asks a coordinator for a description
 * @param response made of all groups
 * @param refused a group with an error
 * @param topics the names that a group in the response contains
 */
record GroupDescriber<D, T extends Message>(
    BiFunction<String, ResponseCallback<D>, GroupRequest> request,
    Function<List<T>, ApiMessage> response,
    BiFunction<String, Refusal, T> refused,
    Function<T, Stream<String>> topics) {
  private static final Refusal TOPIC_REFUSED =
      new Refusal(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "The group has described topic(s) that the client is not authorized to describe.");

  /**
   * Asks the coordinators for the groups of a request.
   *
   * @param withOperations whether the client requests its authorized operations
   * @param answer makes a group of the response, with these operations
   */
  void send(
      List<String> ids,
      boolean withOperations,
      RequestContext context,
      Reply reply,
      GroupCoordinator groups,
      BiFunction<D, Integer, T> answer) {
    RequestAccess access = context.access();
    NamedGroups.of(ids, access, AclOperation.DESCRIBE, ResourceType.GROUP)
        .describe(
            reply,
            context.version(),
            response,
            refused,
            part -> {
              if (part.id().isEmpty()) {
                part.refuse(new Refusal(ErrorCode.INVALID_GROUP_ID, null));
                return;
              }
              int operations = AuthorizedOperations.onGroup(access, part.id(), withOperations);
              groups.tell(
                  request.apply(
                      part.id(),
                      part.with(description -> {
                        T group = answer.apply(description, operations);
                        TopicPermissions permissions =
                            new TopicPermissions(access, AclOperation.DESCRIBE);
                        return topics.apply(group).allMatch(permissions::allow)
                            ? group
                            : refused.apply(part.id(), TOPIC_REFUSED);
                      })));
            });
  }
}
