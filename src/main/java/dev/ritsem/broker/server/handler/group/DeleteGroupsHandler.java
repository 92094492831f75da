package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.KeyedResults;
import dev.ritsem.broker.server.handler.NamedGroups;
import dev.ritsem.broker.server.handler.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DeleteGroups for groups without members. Versions 0 to 3; from 3 on with error messages.
 */
public final class DeleteGroupsHandler implements RequestHandler<DeleteGroupsRequestData> {
  private final GroupCoordinator groups;

  /** Deletes what other coordinators store for a group; may be set once. */
  private volatile BiFunction<String, String, CompletionStage<ErrorCode>> before =
      (group, account) -> CompletableFuture.completedFuture(ErrorCode.NONE);

  public DeleteGroupsHandler(GroupCoordinator groups) {
    this.groups = groups;
  }

  /**
   * Sets what happens before a group is deleted.
   *
   * @param deletion takes the group ID and the client's account; completes with an error if the
   *     group must stay
   */
  public void before(BiFunction<String, String, CompletionStage<ErrorCode>> deletion) {
    before = deletion;
  }

  @Override
  public void handle(DeleteGroupsRequestData request, RequestContext context, Reply reply) {
    NamedGroups.of(
            request.groupsNames().stream().distinct().toList(),
            context.access(),
            AclOperation.DELETE,
            ResourceType.GROUP)
        .answerLazily(
            reply, DeleteGroupsHandler::response, DeleteGroupsHandler::result, this::delete);
  }

  private void delete(NamedGroups.Part<DeletableGroupResult> part) {
    CoordinatorReply<ErrorCode, DeletableGroupResult> result =
        part.with(error -> result(part.id(), new Refusal(error, null)));
    part.parts()
        .closeOnFailure(
            before
                .apply(part.id(), result.account())
                .thenAccept(error -> {
                  if (error == ErrorCode.NONE) {
                    new BatchedGroupDeletion(part.id(), groups::tell, result).next();
                  } else {
                    result.refuse(error, null);
                  }
                }));
  }

  private static DeleteGroupsResponseData response(List<DeletableGroupResult> deleted) {
    return new DeleteGroupsResponseData()
        .setResults(KeyedResults.of(deleted, DeletableGroupResultCollection::new));
  }

  private static DeletableGroupResult result(String group, Refusal refusal) {
    return new DeletableGroupResult()
        .setGroupId(group)
        .setErrorCode(refusal.code())
        .setErrorMessage(
            refusal.error() == ErrorCode.NON_EMPTY_GROUP
                    || refusal.error() == ErrorCode.GROUP_ID_NOT_FOUND
                ? null
                : refusal.message());
  }
}
