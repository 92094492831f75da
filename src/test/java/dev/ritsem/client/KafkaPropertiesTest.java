package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Applications bring the properties that they gave to Kafka's clients. */
class KafkaPropertiesTest {
  private final ConsumerSettings<String, String> consumer =
      ConsumerSettings.create(new StringDeserializer(), new StringDeserializer());
  private final ProducerSettings<String, String> producer =
      ProducerSettings.create(new StringSerializer(), new StringSerializer());

  @Test
  void noPropertyOfKafkaIsUnknown() {
    assertKnown(ConsumerConfig.configDef(), consumer::withProperty);
    assertKnown(ProducerConfig.configDef(), producer::withProperty);
  }

  private static void assertKnown(ConfigDef kafka, BiConsumer<String, String> settings) {
    assertThat(kafka.names())
        .allSatisfy(name ->
            assertThat(String.valueOf(catchThrowable(() -> settings.accept(name, "1"))))
                .doesNotContain("Unknown setting"));
  }

  @Test
  void onlyValuesWithoutEffectAreAccepted() {
    assertThat(
            consumer
                .withProperty("enable.auto.commit", "false")
                .withProperty("client.dns.lookup", "use_all_dns_ips"))
        .isNotNull();
    assertThatThrownBy(() -> consumer.withProperty("enable.auto.commit", "true"))
        .hasMessageContaining("Committer.sink");
    assertThatThrownBy(() -> consumer.withProperty("enable.auto.comit", "false"))
        .hasMessageContaining("Unknown setting");
  }
}
