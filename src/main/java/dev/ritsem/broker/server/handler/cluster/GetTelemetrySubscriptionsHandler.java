package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions;
import dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions.Subscription;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.record.internal.CompressionType;

/** Tells a client which metrics to push (KIP-714). Needs no permission, as in Kafka. */
public final class GetTelemetrySubscriptionsHandler
    implements RequestHandler<GetTelemetrySubscriptionsRequestData> {
  private static final List<Byte> COMPRESSION_TYPES =
      List.of(
          CompressionType.ZSTD.id,
          CompressionType.LZ4.id,
          CompressionType.GZIP.id,
          CompressionType.SNAPPY.id);

  private final ClientMetricsSubscriptions manager;
  private final int bytesMax;
  private final Supplier<Uuid> ids;

  /**
   * @param bytesMax the largest push
   * @param ids for clients that have none yet
   */
  public GetTelemetrySubscriptionsHandler(
      ClientMetricsSubscriptions manager, int bytesMax, Supplier<Uuid> ids) {
    this.manager = manager;
    this.bytesMax = bytesMax;
    this.ids = ids;
  }

  @Override
  public void handle(
      GetTelemetrySubscriptionsRequestData request, RequestContext context, Reply reply) {
    Uuid instance =
        request.clientInstanceId().equals(Uuid.ZERO_UUID) ? ids.get() : request.clientInstanceId();
    Subscription subscription =
        manager.subscribe(instance, PushTelemetryHandler.client(instance, context));
    reply.send(
        new GetTelemetrySubscriptionsResponseData()
            .setClientInstanceId(instance)
            .setSubscriptionId(subscription.id())
            .setAcceptedCompressionTypes(COMPRESSION_TYPES)
            .setPushIntervalMs(subscription.intervalMs())
            .setTelemetryMaxBytes(bytesMax)
            // Prometheus wants totals, and a lost push loses nothing of them.
            .setDeltaTemporality(false)
            .setRequestedMetrics(subscription.metrics()));
  }
}
