package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.server.KafkaRequests;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Lists the ACLs that match a filter. Versions 1 to 3, which differ in their encoding alone. */
public final class DescribeAclsHandler implements RequestHandler<DescribeAclsRequestData> {
  private final @Nullable Authorizer authorizer;

  /**
   * @param authorizer knows the ACLs; null if access is not controlled
   */
  public DescribeAclsHandler(@Nullable Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void handle(DescribeAclsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    DescribeAclsRequest parsed = (DescribeAclsRequest) KafkaRequests.parse(context, request);
    reply.send(
        new DescribeAclsResponseData()
            .setResources(
                DescribeAclsResponse.aclsResources(
                    required(authorizer, "No Authorizer is configured on the broker")
                        .acls(parsed.filter()))));
  }

  /**
   * The authorizer, without which there are no ACLs.
   *
   * @throws WireException SECURITY_DISABLED
   */
  static Authorizer required(@Nullable Authorizer authorizer, String message) {
    if (authorizer == null) {
      throw new WireException(ErrorCode.SECURITY_DISABLED, message);
    }
    return authorizer;
  }
}
