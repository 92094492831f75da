package dev.ritsem.server.handler.cluster;

import dev.ritsem.metadata.broker.Endpoint;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.model.BrokerId;
import dev.ritsem.server.Reply;
import dev.ritsem.server.RequestContext;
import dev.ritsem.server.RequestHandler;
import dev.ritsem.server.handler.AuthorizedOperations;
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
        .forEach(
            (id, at) ->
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
