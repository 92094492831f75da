package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.ResponseParts;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Creates ACLs. Versions 1 to 3, which differ in their encoding alone. */
public final class CreateAclsHandler implements RequestHandler<CreateAclsRequestData> {
  private final @Nullable Authorizer authorizer;

  /**
   * @param authorizer stores the ACLs; null if access is not controlled
   */
  public CreateAclsHandler(@Nullable Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void handle(CreateAclsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    Authorizer storing = DescribeAclsHandler.required(authorizer, "No Authorizer is configured.");
    ResponseParts<AclCreationResult> results =
        ResponseParts.of(
            request.creations().size(), all -> new CreateAclsResponseData().setResults(all), reply);
    List<AclBinding> valid = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    for (int place = 0; place < request.creations().size(); place++) {
      try {
        valid.add(binding(request.creations().get(place)));
        places.add(place);
      } catch (WireException e) {
        results.put(place, result(e.error().code(), e.getMessage()));
      }
    }
    if (!valid.isEmpty()) {
      var created = storing.createAcls(context, valid);
      for (int i = 0; i < valid.size(); i++) {
        int place = places.get(i);
        RequestTask.onComplete(
            reply,
            created.get(i),
            (result, failure) -> results.put(place, result(result, failure)));
      }
    }
  }

  private static AclBinding binding(AclCreation creation) {
    AclBinding acl;
    try {
      acl = CreateAclsRequest.aclBinding(creation);
    } catch (IllegalArgumentException e) {
      throw new WireException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
    String name = acl.pattern().name();
    if (acl.pattern().resourceType() == ResourceType.CLUSTER
        && !name.equals(Resource.CLUSTER_NAME)) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME);
    }
    if (name.isEmpty()) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Invalid empty resource name");
    }
    return acl;
  }

  private static AclCreationResult result(
      @Nullable AclCreateResult result, @Nullable Throwable failure) {
    if (result != null && result.exception().isEmpty()) {
      return new AclCreationResult();
    }
    ApiError error =
        ApiError.fromThrowable(result == null ? failure : result.exception().orElseThrow());
    return result(error.error().code(), error.message());
  }

  private static AclCreationResult result(short error, @Nullable String message) {
    return new AclCreationResult().setErrorCode(error).setErrorMessage(message);
  }
}
