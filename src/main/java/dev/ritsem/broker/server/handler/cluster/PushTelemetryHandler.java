package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.telemetry.ClientMetricsReceiver;
import dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions;
import dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions.Subscription;
import dev.ritsem.broker.server.telemetry.TelemetryClient;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.record.internal.CompressionType;

/** Receives the metrics of a client (KIP-714). Needs no permission, as in Kafka. */
public final class PushTelemetryHandler implements RequestHandler<PushTelemetryRequestData> {
  private final ClientMetricsSubscriptions manager;
  private final ClientMetricsReceiver receiver;
  private final int bytesMax;

  /**
   * @param bytesMax the largest push
   */
  public PushTelemetryHandler(
      ClientMetricsSubscriptions manager, ClientMetricsReceiver receiver, int bytesMax) {
    this.manager = manager;
    this.receiver = receiver;
    this.bytesMax = bytesMax;
  }

  static TelemetryClient client(Uuid instance, RequestContext context) {
    Connection connection = context.connection();
    String id = context.clientId();
    return new TelemetryClient(
        Map.of(
            "client_instance_id", instance.toString(),
            "client_id", id == null ? "" : id,
            "client_software_name", connection.software().name(),
            "client_software_version", connection.software().version(),
            "client_source_address", context.clientAddress().getHostAddress(),
            "client_source_port", String.valueOf(connection.remotePort())));
  }

  @Override
  public void handle(PushTelemetryRequestData request, RequestContext context, Reply reply) {
    Uuid instance = request.clientInstanceId();
    if (instance.equals(Uuid.ZERO_UUID)) {
      throw WireException.invalidRequest("Invalid client instance id");
    }
    TelemetryClient client = client(instance, context);
    Subscription subscription =
        manager.admitPush(instance, client, request.subscriptionId(), request.terminating());
    if (request.compressionType() < 0 || request.compressionType() > CompressionType.ZSTD.id) {
      throw new WireException(
          ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
          "Unknown compression type in telemetry payload: " + request.compressionType());
    }
    if (request.metrics().remaining() > bytesMax) {
      throw new WireException(
          ErrorCode.TELEMETRY_TOO_LARGE,
          "Telemetry payload from the client [%s] is larger than %s bytes"
              .formatted(instance, bytesMax));
    }
    if (subscription.metrics().isEmpty() || !request.metrics().hasRemaining()) {
      // No subscription wants metrics of this client.
      reply.send(new PushTelemetryResponseData());
      return;
    }
    // The frame's memory is used again after this method.
    byte[] metrics = new byte[request.metrics().remaining()];
    request.metrics().duplicate().get(metrics);
    RequestTask.onComplete(
        reply,
        receiver.receive(
            new ClientMetricsReceiver.Request(
                instance,
                context.connection().account(),
                client,
                request.compressionType(),
                ByteBuffer.wrap(metrics),
                subscription.intervalMs())),
        (error, failure) -> {
          if (failure == null) {
            reply.send(new PushTelemetryResponseData().setErrorCode(error.code()));
          } else {
            reply.closeConnection("its metrics cannot be read: " + failure);
          }
        });
  }
}
