package dev.ritsem.broker.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.node.internal.NodeSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of broker settings that Kafka takes while brokers run, and a running node does not. */
class SettingsWithoutEffectTest {
  private static final BrokerId BROKER = new BrokerId(1);

  private final Settings atStart = NodeSettings.of(Map.of());
  private final EffectiveSettings effective =
      new EffectiveSettings(
          atStart,
          new DynamicBrokerSettings(NodeSettings.catalogue().settings()),
          new ImagePublisher(),
          BROKER);

  @ParameterizedTest
  @CsvSource({
    "num.io.threads, 16",
    "num.network.threads, 7",
    "group.share.assignor.offload.enable, false",
    "sasl.kerberos.min.time.before.relogin, 58000"
  })
  void theyAreAcceptedAndChangeNothing(String name, String value) {
    Settings after = effective.after(change(name, value));

    assertThat(after).isSameAs(atStart);
  }

  @Test
  void theirValuesAreChecked() {
    assertThatThrownBy(() -> effective.after(change("num.io.threads", "many")))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("num.io.threads");
  }

  @ParameterizedTest
  @CsvSource({"ssl.client.auth, required", "principal.builder.class, x", "listeners, A://:1"})
  void protectionThatWouldNotBeginIsRefused(String name, String value) {
    assertThatThrownBy(() -> effective.after(change(name, value)))
        .isInstanceOf(WireException.class)
        .hasMessage("Cannot update these configs dynamically: [%s]".formatted(name));
  }

  private static BrokerConfigAlteration change(String name, String value) {
    return new BrokerConfigAlteration(
        BROKER, List.of(new ConfigOperation(name, OperationType.SET, value)), false);
  }
}
