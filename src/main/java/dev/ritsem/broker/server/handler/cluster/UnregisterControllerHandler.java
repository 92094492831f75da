package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;

/**
 * Handles UnregisterController, version 0. Controllers have no registrations, so the response is
 * that of a Kafka at metadata version 4.3.
 */
public final class UnregisterControllerHandler
    implements RequestHandler<UnregisterControllerRequestData> {
  @Override
  public void handle(UnregisterControllerRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    reply.send(
        new UnregisterControllerResponseData()
            .setErrorCode(ErrorCode.UNSUPPORTED_VERSION.code())
            .setErrorMessage(
                "Controllers are not registered separately. To remove a node, use 'kafka-cluster"
                    + " unregister'."));
  }
}
