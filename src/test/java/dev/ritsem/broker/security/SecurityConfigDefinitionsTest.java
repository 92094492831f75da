package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.junit.jupiter.api.Test;

class SecurityConfigDefinitionsTest {
  @Test
  void eachConfigOfKafkasBrokersHasItsTypeAndDefault() {
    assertThat(BrokerSecurityConfigs.CONFIG_DEF.configKeys())
        .allSatisfy((name, kafka) ->
            assertThat(SecurityConfigDefinitions.ALL.configKeys().get(name))
                .as(name)
                .extracting("type", "defaultValue")
                .containsExactly(kafka.type, kafka.defaultValue));
  }
}
