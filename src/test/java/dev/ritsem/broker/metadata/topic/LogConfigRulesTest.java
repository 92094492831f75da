package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogConfigRulesTest {
  private final LogConfigRules rules =
      new LogConfigRules(() ->
          Settings.of(
              LogSettings.all(),
              Map.of("log.cleanup.policy", new Settings.Given("compact,delete", "test"))));

  @Test
  void acceptsAndRejectsTheSameValuesAsTheLog() {
    rules.validate(Map.of("retention.ms", "1000", "cleanup.policy", "compact"));

    assertThatThrownBy(() -> rules.validate(Map.of("retention.ms", "-2")))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_CONFIG));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cleanup.policy=compact | Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.
          cleanup.policy=delete;retention.ms=10;local.retention.ms=11 | Invalid value 11 for configuration local.retention.ms: Value must not be more than retention.ms property value: 10
          cleanup.policy=delete;local.retention.ms=-1 | Invalid value -1 for configuration local.retention.ms: Value must not be -1 as retention.ms value is set as 604800000.
          cleanup.policy=delete;remote.log.copy.disable=true;local.retention.ms=5 | When `remote.log.copy.disable` is set to true, the `local.retention.ms` and `retention.ms` must be set to the identical value because there will be no more logs copied to the remote storage.
          """)
  void refusesTieredTopicsInKafkasWords(String settings, String message) {
    LogConfigRules tiering = new LogConfigRules(Settings::defaults, broker -> true);
    Map<String, String> topic = new HashMap<>(Map.of("remote.storage.enable", "true"));
    for (String setting : settings.split(";", -1)) {
      int nameEnds = setting.indexOf('=');
      topic.put(setting.substring(0, nameEnds), setting.substring(nameEnds + 1));
    }

    assertThatThrownBy(() -> tiering.validate(topic)).hasMessage(message);
  }

  @Test
  void tiersNeedAStorageAndEndWithTheirData() {
    Map<String, String> tiered =
        Map.of("remote.storage.enable", "true", "cleanup.policy", "delete");

    assertThatThrownBy(() -> rules.validate(tiered))
        .hasMessageStartingWith("Tiered Storage functionality is disabled in the broker.")
        .hasMessageContaining("ritsem.tier");
    assertThatThrownBy(() -> rules.validateChange(tiered, Map.of()))
        .hasMessageStartingWith("It is invalid to disable remote storage");
    rules.validateChange(tiered, Map.of("remote.log.delete.on.disable", "true"));
  }

  @Test
  void knowsWhichKeysAreLists() {
    assertThat(rules.isList("cleanup.policy")).isTrue();
    assertThat(rules.isList("retention.ms")).isFalse();
    assertThat(rules.isList("unknown")).isFalse();
  }

  @Test
  void returnsTheDefaultValueOfATopic() {
    assertThat(rules.brokerValue(ClusterImage.EMPTY, "cleanup.policy")).isEqualTo("compact,delete");
    assertThat(rules.brokerValue(ClusterImage.EMPTY, "retention.ms")).isEqualTo("604800000");
    assertThat(rules.brokerValue(ClusterImage.EMPTY, "unknown")).isNull();
  }

  @Test
  void dynamicValuesCountBeforeTheirImageIsPublished() {
    EffectiveSettings broker =
        new EffectiveSettings(
            Settings.of(LogSettings.all(), Map.of()),
            new DynamicBrokerSettings(LogSettings.all()),
            new ImagePublisher(),
            new BrokerId(1));
    ClusterImage recovered =
        ClusterImage.EMPTY.apply(
            new BrokerConfigsChanged(null, Map.of("min.insync.replicas", "2"), Set.of()));

    assertThat(
            LogConfigRules.following(broker, any -> false)
                .brokerValue(recovered, "min.insync.replicas"))
        .isEqualTo("2");
  }
}
