package dev.ritsem.node.internal.feature;

import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.server.ClientConnection;
import dev.ritsem.broker.server.handler.access.AlterClientQuotasHandler;
import dev.ritsem.broker.server.handler.access.DescribeClientQuotasHandler;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.broker.server.quota.QuotaPlugin;
import dev.ritsem.broker.server.quota.QuotaSettings;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Client quotas. */
public final class QuotaFeature implements Feature {

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(QuotaSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    QuotaPlugin plugin = QuotaPlugin.of(node.settings());
    if (plugin != null) {
      plugin.follow(node.configuration().plugins());
    }
    ClientQuotas quotas =
        new ClientQuotas(QuotaSettings.of(node.settings()), node.metrics(), node.clock(), plugin);
    CoalescedTask slowUpdate =
        new CoalescedTask(node.blockingIo(), () -> updateSlowly(quotas, node.images().current()));
    ImagePublisher.Subscription subscription =
        node.cluster()
            .images()
            .subscribe(image -> {
              if (quotas.update(ClientQuotasImage.of(image)) || quotas.hasPlugin()) {
                slowUpdate.request();
              }
            });
    node.shutdown().onEnd(subscription::cancel);
    node.metrics().add(quotas);
    node.handlers().addService(services -> services.with(quotas));
    node.handlers()
        .add(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasHandler(node.images()))
        .add(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            new AlterClientQuotasHandler(node.controller(), node.blockingIoInTurn()));
    node.handlers()
        .calls()
        .add(
            RitsemCalls.DESCRIBE_CLIENTS,
            empty -> new RitsemCalls.ClientsReport(ClientConnection.usageOf(node.clients().get())));
  }

  /** Looks up hosts and calls the plugin. */
  private static void updateSlowly(ClientQuotas quotas, ClusterImage image) {
    quotas.connections().update(ClientQuotasImage.of(image));
    quotas.updatePlugin(image);
  }
}
