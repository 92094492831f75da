package dev.ritsem.broker.metadata.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest.AlterClientMetrics;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientMetricsControlTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @Test
  void anExpressionWithTooManyNestedGroupsIsRefused() {
    String nested = "(".repeat(200_000) + ")".repeat(200_000);
    AlterClientMetrics request =
        new AlterClientMetrics(
            "all", List.of(ConfigOperation.set("match", "client_id=" + nested)), false, false);

    assertThatThrownBy(() -> cluster.core.decide(cluster.image, request))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_CONFIG));
  }
}
