package dev.ritsem.node.internal.feature;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.server.handler.cluster.GetTelemetrySubscriptionsHandler;
import dev.ritsem.broker.server.handler.cluster.PushTelemetryHandler;
import dev.ritsem.broker.server.telemetry.ClientMetricsReceiver;
import dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions;
import dev.ritsem.node.internal.metrics.MetricsRoutes;
import dev.ritsem.node.internal.metrics.VisibleLabels;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

/** The metrics of clients, which they push to the brokers (KIP-714). */
public final class TelemetryFeature implements Feature {
  /** Pushes that wait to be read; beyond that, the user with the most loses one. */
  private static final int WAITING_MAX = 1_000;

  private final HttpFeature http;

  /**
   * @param http serves the metrics to Prometheus
   */
  public TelemetryFeature(HttpFeature http) {
    this.http = http;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        new SettingsCatalogue.Section(
            "Client metrics", "", List.of(ClientMetricsSubscriptions.TELEMETRY_BYTES_MAX)));
  }

  @Override
  public void start(NodeContext node) {
    int bytesMax = node.settings().get(ClientMetricsSubscriptions.TELEMETRY_BYTES_MAX);
    ClientMetricsSubscriptions manager = new ClientMetricsSubscriptions(node.clock());
    ClientMetricsReceiver receiver =
        new ClientMetricsReceiver(
            node.clock(),
            bytesMax,
            node.memory().transients(),
            IdleThreads.of("ritsem-client-metrics", 1, WAITING_MAX, 0));
    ImagePublisher.Subscription subscription =
        node.images().subscribe(image -> manager.update(ClientMetricsImage.of(image)));
    node.shutdown().onEnd(subscription::cancel);
    node.handlers()
        .add(
            ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
            new GetTelemetrySubscriptionsHandler(manager, bytesMax, () -> newId(node)))
        .add(ApiKeys.PUSH_TELEMETRY, new PushTelemetryHandler(manager, receiver, bytesMax));
    http.add(
        HttpRoute.get("/metrics/clients", "Returns client telemetry in Prometheus text format.")
            // It names clients, as the console's view of them.
            .needs(AclOperation.DESCRIBE_CONFIGS)
            .answer(call ->
                MetricsRoutes.reply(receiver.text(VisibleLabels.withoutCache(call.access())))));
  }

  private static Uuid newId(NodeContext node) {
    UUID id = node.machine().sources().ids().nextUuid();
    return WireIds.uuid(id);
  }
}
