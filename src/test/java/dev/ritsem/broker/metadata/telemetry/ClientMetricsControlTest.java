package dev.ritsem.broker.metadata.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest.AlterClientMetrics;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientMetricsControlTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  /** Each node keeps them parsed, and goes through all of them for each client. */
  @ParameterizedTest
  @CsvSource({"match, client_id=a, 1, 100", "metrics, m, 10000, 10", "interval.ms, 100, 1, 1000"})
  @Tag("pre-merge")
  void allSubscriptionsTogetherHaveALimit(String key, String part, int repeats, int fitting) {
    List<ConfigOperation> set = List.of(ConfigOperation.set(key, part.repeat(repeats)));
    for (int i = 0; i < fitting; i++) {
      alter("s" + i, set);
    }

    assertThatThrownBy(() -> alter("more", set))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
    alter("s0", List.of());
    alter("more", set);
  }

  private void alter(String name, List<ConfigOperation> all) {
    AlterClientMetrics request = new AlterClientMetrics(name, all, true, false);
    cluster.image = cluster.image.applyAll(cluster.core.decide(cluster.image, request).events());
  }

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
