package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.internal.settings.ProducerKeys;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class ClientSettingsTest {
  private static ProducerSettings<String, String> producer(Map<String, String> properties) {
    return ProducerSettings.create(properties, new StringSerializer(), new StringSerializer());
  }

  @Test
  void theDefaultsAreSafe() {
    ProducerSettings<String, String> settings = producer(Map.of());
    assertThat(settings.get(ProducerKeys.ACKS)).isEqualTo("all");
    assertThat(settings.idempotent()).isTrue();
  }

  @Test
  void aTooShortDeliveryTimeoutIsRejectedImmediately() {
    assertThatThrownBy(() ->
            producer(
                Map.of(
                    "delivery.timeout.ms", "1000", "request.timeout.ms", "1000", "linger.ms", "1")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("delivery.timeout.ms (1000)");
  }

  @Test
  void idempotenceWithConflictingSettingsIsRejectedImmediately() {
    for (Map.Entry<String, String> wrong :
        Map.of("acks", "1", "retries", "0", "max.in.flight.requests.per.connection", "6")
            .entrySet()) {
      assertThatThrownBy(() ->
              producer(Map.of("enable.idempotence", "true", wrong.getKey(), wrong.getValue())))
          .isInstanceOf(SettingsException.class)
          .hasMessageContaining(wrong.getKey());
      assertThat(producer(Map.of(wrong.getKey(), wrong.getValue())).idempotent()).isFalse();
    }
  }

  @Test
  void unknownNamesAndValuesOutOfRangeAreRejectedAndNamed() {
    assertThatThrownBy(() -> producer(Map.of("linger", "5")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("linger");
    assertThatThrownBy(() -> producer(Map.of()).withAcks("2"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("acks");
    assertThatThrownBy(() ->
            ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                .withAutoOffsetReset("sometimes"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("auto.offset.reset");
  }

  @Test
  void aChangedCopyLeavesTheOriginalUnchanged() {
    ProducerSettings<String, String> settings = producer(Map.of());
    assertThat(settings.withLingerMs(50).get(ProducerKeys.LINGER_MS)).isEqualTo(50);
    assertThat(settings.get(ProducerKeys.LINGER_MS)).isEqualTo(5);
  }

  @Test
  void anEmptySubscriptionIsRejected() {
    assertThatThrownBy(() -> Subscriptions.topics()).isInstanceOf(IllegalArgumentException.class);
  }
}
