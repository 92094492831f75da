package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/**
 * DescribeCluster at the controller listener (KIP-919): returns the voters and the active
 * controller. As in Kafka, it needs Alter on the cluster.
 */
public final class DescribeControllersHandler
    implements RequestHandler<DescribeClusterRequestData> {
  private final ImagePublisher images;
  private final Supplier<Map<BrokerId, Endpoint>> voters;

  public DescribeControllersHandler(
      ImagePublisher images, Supplier<Map<BrokerId, Endpoint>> voters) {
    this.images = images;
    this.voters = voters;
  }

  @Override
  public void handle(DescribeClusterRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    reply.send(
        DescribeClusterHandler.refusal(request, EndpointType.CONTROLLER)
            .orElseGet(() -> describe(request, context)));
  }

  private DescribeClusterResponseData describe(
      DescribeClusterRequestData request, RequestContext context) {
    ClusterImage image = images.current();
    BrokerId active = image.controllerId();
    DescribeClusterResponseData response =
        new DescribeClusterResponseData()
            .setEndpointType(EndpointType.CONTROLLER.id())
            .setClusterId(image.clusterId())
            .setControllerId(active == null ? -1 : active.value())
            .setClusterAuthorizedOperations(
                AuthorizedOperations.onCluster(
                    context.access(), request.includeClusterAuthorizedOperations()));
    voters
        .get()
        .forEach((id, at) ->
            response
                .brokers()
                .add(
                    new DescribeClusterBroker()
                        .setBrokerId(id.value())
                        .setHost(at.host())
                        .setPort(at.port())));
    return response;
  }
}
