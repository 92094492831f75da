package dev.ritsem.broker.server.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaPluginTest {
  /** The users of a tenant, such as shop-alice and shop-bob, share the quota of the user shop. */
  public static final class TenantQuotas implements ClientQuotaCallback {
    private final Map<String, Double> limits = new HashMap<>();
    private boolean reset;

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public Map<String, String> quotaMetricTags(
        ClientQuotaType type, KafkaPrincipal principal, String clientId) {
      return Map.of("tenant", principal.getName().split("-", 2)[0]);
    }

    @Override
    public @Nullable Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
      return limits.get(type + Objects.requireNonNull(tags.get("tenant")));
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
      limits.put(type + entity.configEntities().get(0).name(), value);
    }

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
      limits.remove(type + entity.configEntities().get(0).name());
    }

    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
      boolean required = reset;
      reset = false;
      return required;
    }

    @Override
    public void close() {}
  }

  private final TenantQuotas tenants = new TenantQuotas();
  private final ClientQuotas quotas =
      new ClientQuotas(
          new QuotaSettings(11, 1),
          new Metrics(),
          new ManualClock(1_000_000),
          new QuotaPlugin(tenants));

  @Test
  void theClassDecidesWhoSharesAQuota() {
    update(Map.of("producer_byte_rate", 1_000.0), List.of());

    ConnectionQuota alice = connection("shop-alice");
    assertThat(produce(alice, 10_000)).isZero();
    assertThat(produce(connection("shop-bob"), 5_000)).isEqualTo(5_000);
    assertThat(produce(connection("bank-carol"), 1_000_000)).isZero();

    tenants.limits.put("PRODUCEshop", 1_000_000.0);
    tenants.reset = true;
    assertThat(produce(alice, 0)).as("after a change that only the class knows").isZero();

    update(Map.of(), List.of("producer_byte_rate"));
    assertThat(produce(alice, 100_000_000)).as("after the quota was removed").isZero();
  }

  @Test
  void aClassThatCannotBeUsedIsNamed() {
    assertThatThrownBy(() ->
            QuotaPlugin.of(NodeSettings.of(Map.of("client.quota.callback.class", "example.None"))))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("client.quota.callback.class: example.None cannot be used");
    assertThat(
            QuotaPlugin.of(
                NodeSettings.of(
                    Map.of("client.quota.callback.class", TenantQuotas.class.getName()))))
        .isNotNull();
  }

  private ClusterImage image = ClusterImage.EMPTY;

  private void update(Map<String, Double> set, List<String> removed) {
    image = image.apply(new ClientQuotasChanged(new QuotaEntity("shop", null, null), set, removed));
    quotas.update(ClientQuotasImage.of(image));
    quotas.updatePlugin(image);
  }

  private ConnectionQuota connection(String user) {
    return new ConnectionQuota(quotas, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user));
  }

  private static int produce(ConnectionQuota connection, int bytes) {
    return connection.charge(ApiKeys.PRODUCE, (short) 12, "app", bytes, new ProduceResponseData());
  }
}
