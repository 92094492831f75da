package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.AuthorizedOperations;
import dev.ritsem.broker.server.handler.ClientAddress;
import java.util.Optional;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/**
 * Returns the cluster's id, its brokers and its controller. Versions 0 to 2: from 1 on a client
 * selects brokers or controllers (KIP-919), from 2 on it may include fenced brokers (KIP-1073).
 */
public final class DescribeClusterHandler implements RequestHandler<DescribeClusterRequestData> {

  private static final int NO_CONTROLLER = -1;

  private final ImagePublisher images;

  public DescribeClusterHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(DescribeClusterRequestData request, RequestContext context, Reply reply) {
    reply.send(
        refusal(request, EndpointType.BROKER)
            .orElseGet(() -> describe(images.current(), request, context)));
  }

  /** The response if the client wants another kind of endpoint than the listener is. */
  static Optional<DescribeClusterResponseData> refusal(
      DescribeClusterRequestData request, EndpointType own) {
    EndpointType wanted = EndpointType.fromId(request.endpointType());
    if (wanted == EndpointType.UNKNOWN) {
      return Optional.of(
          refused(
              ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
              "Unsupported endpoint type " + request.endpointType()));
    }
    return wanted == own
        ? Optional.empty()
        : Optional.of(
            refused(
                ErrorCode.MISMATCHED_ENDPOINT_TYPE,
                "The request was sent to an endpoint of type %s, but we wanted an endpoint of type %s"
                    .formatted(own, wanted)));
  }

  private static DescribeClusterResponseData refused(ErrorCode error, String message) {
    return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(message);
  }

  private static DescribeClusterResponseData describe(
      ClusterImage image, DescribeClusterRequestData request, RequestContext context) {
    BrokerId controller = BrokersImage.controllerForClients(image);
    DescribeClusterResponseData response =
        new DescribeClusterResponseData()
            .setClusterId(image.clusterId())
            .setControllerId(controller == null ? NO_CONTROLLER : controller.value())
            .setClusterAuthorizedOperations(
                AuthorizedOperations.onCluster(
                    context.access(), request.includeClusterAuthorizedOperations()));
    for (BrokerRegistration broker : BrokersImage.of(image).byId().values()) {
      if (!broker.fenced() || request.includeFencedBrokers()) {
        addBroker(response, broker, context);
      }
    }
    return response;
  }

  private static void addBroker(
      DescribeClusterResponseData response, BrokerRegistration broker, RequestContext context) {
    ClientAddress.of(broker, context.connection())
        .ifPresent(address ->
            response
                .brokers()
                .add(
                    new DescribeClusterBroker()
                        .setBrokerId(broker.id().value())
                        .setHost(address.host())
                        .setPort(address.port())
                        .setRack(broker.rack())
                        .setIsFenced(broker.fenced())));
  }
}
