package dev.ritsem.broker.server.handler.access;

import dev.ritsem.broker.server.KafkaRequests;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.ResponseParts;
import java.util.List;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Deletes the ACLs that match filters. Versions 1 to 3, which differ in their encoding alone. */
public final class DeleteAclsHandler implements RequestHandler<DeleteAclsRequestData> {
  private final @Nullable Authorizer authorizer;

  /**
   * @param authorizer stores the ACLs; null if access is not controlled
   */
  public DeleteAclsHandler(@Nullable Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void handle(DeleteAclsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    Authorizer storing = DescribeAclsHandler.required(authorizer, "No Authorizer is configured.");
    List<AclBindingFilter> filters =
        ((DeleteAclsRequest) KafkaRequests.parse(context, request)).filters();
    ResponseParts<DeleteAclsFilterResult> results =
        ResponseParts.of(
            filters.size(), all -> new DeleteAclsResponseData().setFilterResults(all), reply);
    if (!filters.isEmpty()) {
      var deleted = storing.deleteAcls(context, filters);
      for (int i = 0; i < filters.size(); i++) {
        int place = i;
        RequestTask.onComplete(
            reply,
            deleted.get(i),
            (result, failure) -> results.put(place, result(result, failure)));
      }
    }
  }

  private static DeleteAclsFilterResult result(
      @Nullable AclDeleteResult result, @Nullable Throwable failure) {
    if (result != null) {
      return DeleteAclsResponse.filterResult(result);
    }
    ApiError error = ApiError.fromThrowable(failure);
    return new DeleteAclsFilterResult()
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }
}
