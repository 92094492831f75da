package dev.ritsem.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupSettings;
import dev.ritsem.broker.coordinator.group.type.GroupConfigs;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupConfigsTest {
  private static final String TIMEOUT = "consumer.session.timeout.ms";
  private static final String INTERVAL = "consumer.heartbeat.interval.ms";

  private final GroupConfigs configs = GroupTypes.configs(Settings.defaults());

  @Test
  void theBrokersValuesAreTheDefaults() {
    assertThat(configs.number(ConsumerGroupSettings.INTERVALS.sessionTimeout(), Map.of()))
        .isEqualTo(45_000);
    assertThat(configs.number(ConsumerGroupSettings.INTERVALS.heartbeatInterval(), Map.of()))
        .isEqualTo(5_000);
  }

  @Test
  void aGroupsValuesAreLimitedByTheBrokersBounds() {
    assertThat(
            configs.number(
                ConsumerGroupSettings.INTERVALS.sessionTimeout(), Map.of(TIMEOUT, "50000")))
        .isEqualTo(50_000);
    assertThat(
            configs.number(
                ConsumerGroupSettings.INTERVALS.sessionTimeout(), Map.of(TIMEOUT, "70000")))
        .isEqualTo(60_000);
    assertThat(
            configs.number(
                ConsumerGroupSettings.INTERVALS.heartbeatInterval(), Map.of(INTERVAL, "7000")))
        .isEqualTo(7_000);
    assertThat(
            configs.number(
                ConsumerGroupSettings.INTERVALS.heartbeatInterval(), Map.of(INTERVAL, "1")))
        .isEqualTo(5_000);
  }

  @Test
  void valuesWithinTheBoundsAreAccepted() {
    assertThatCode(() -> configs.validate(Map.of())).doesNotThrowAnyException();
    assertThatCode(() -> configs.validate(Map.of(TIMEOUT, "60000", INTERVAL, "15000")))
        .doesNotThrowAnyException();
  }

  @Test
  void errorsHaveKafkasMessages() {
    assertRefused(Map.of("retention.ms", "1"), "Unknown group config name: retention.ms");
    assertRefused(
        Map.of(TIMEOUT, "44999"), TIMEOUT + " must be in the range 45000 to 60000 inclusive.");
    assertRefused(
        Map.of(TIMEOUT, "60001"), TIMEOUT + " must be in the range 45000 to 60000 inclusive.");
    assertRefused(
        Map.of(INTERVAL, "4999"), INTERVAL + " must be in the range 5000 to 15000 inclusive.");
    assertRefused(
        Map.of(INTERVAL, "15001"), INTERVAL + " must be in the range 5000 to 15000 inclusive.");
    assertRefused(
        Map.of(INTERVAL, "soon"),
        "Invalid value soon for configuration %s; allowed: at least 1".formatted(INTERVAL));
  }

  private void assertRefused(Map<String, String> overrides, String message) {
    assertThatThrownBy(() -> configs.validate(overrides))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_CONFIG))
        .hasMessage(message);
  }
}
