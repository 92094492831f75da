package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Client settings from the {@code ritsem.client} block. */
class ApplicationConfTest {
  @Test
  void sectionsOverrideTheTopLevelAndCodeOverridesBoth() {
    Config block =
        block(
            """
            bootstrap.servers = ["a:1", "b:2"]
            client.id = shop
            prefetch.bytes = 123
            admin.client.id = operator
            producer { client.id = writer, "linger.ms" = 20, security.protocol = SSL }
            consumer { drain.timeout.ms = 7, session.timeout.ms = 45000 }
            """);

    assertThat(producer(block).get(ConnectionKeys.BOOTSTRAP_SERVERS)).isEqualTo("a:1,b:2");
    assertThat(producer(block).get(ConnectionKeys.CLIENT_ID)).isEqualTo("writer");
    assertThat(producer(block).get(ProducerKeys.LINGER_MS)).isEqualTo(20);
    assertThat(producer(block).withLingerMs(1).get(ProducerKeys.LINGER_MS)).isEqualTo(1);
    assertThat(producer(block).config().client().isSecured()).isTrue();
    assertThat(AdminSettings.create(block).get(ConnectionKeys.CLIENT_ID)).isEqualTo("operator");
    assertThat(consumer(block).get(ConnectionKeys.CLIENT_ID)).isEqualTo("shop");
    assertThat(consumer(block).get(ConsumerKeys.PREFETCH_BYTES)).isEqualTo(123);
    assertThat(consumer(block).get(ConsumerKeys.DRAIN_TIMEOUT_MS)).isEqualTo(7);
    assertThat(CommitterSettings.create(block)).isEqualTo(CommitterSettings.create());
  }

  @Test
  void readsTheCommitter() {
    Config block =
        block(
            """
            committer {
              max.batch.records = 1, max.batch.bytes = 2, max.interval.ms = 3, parallelism = 4
              order = cumulative, failure.policy = fail
            }
            """);

    assertThat(CommitterSettings.create(block))
        .isEqualTo(
            CommitterSettings.create()
                .withMaxBatch(1)
                .withMaxBatchBytes(2)
                .withMaxInterval(Duration.ofMillis(3))
                .withParallelism(4)
                .withOrder(CommitOrder.CUMULATIVE)
                .withFailurePolicy(CommitFailurePolicy.FAIL));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          producer.linger.ms = -1 | Invalid value '-1' for linger.ms (app.conf: 1): must be at least 0
          request.timeout.ms = 5s | (app.conf: 1): not an integer; allowed: at least 1
          committer.order = any | for order (app.conf: 1): must be one of [contiguous, cumulative]
          producer.lingr.ms = 1 | Unknown setting producer.lingr.ms (app.conf: 1); did you mean linger.ms?
          consumer.ritsem.client.prefetch.bytes = 1 | did you mean prefetch.bytes?
          producer.group.id = g | Unknown setting producer.group.id (app.conf: 1)
          producers.acks = 1 | Unknown setting producers.acks (app.conf: 1)
          ssl.key.pasword = secret | did you mean ssl.key.password?
          consumer.enable.auto.commit = true | Committer.sink (app.conf: 1)
          client.id = a, "client.id" = b | client.id is set both with and without quotes
          """)
  void explainsMistakes(String line, String message) {
    assertThatThrownBy(
            () -> {
              producer(block(line));
              consumer(block(line));
              CommitterSettings.create(block(line));
            })
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret");
  }

  @Test
  void aNodeNeitherReadsNorDefinesTheBlock(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("app.conf"), "node.id = 7, ritsem.client.producer.acks = 1");

    assertThat(NodeSettings.loader().file(file).load().settings().originals())
        .containsOnlyKeys("node.id");
    assertThat(NodeSettings.catalogue().settings())
        .noneMatch(setting -> setting.name().startsWith("ritsem.client."));
    assertThat(ConfigFactory.parseResources("ritsem-akka.conf").hasPath("ritsem.client")).isFalse();
  }

  private static Config block(String text) {
    return ConfigFactory.parseString(
        text, ConfigParseOptions.defaults().setOriginDescription("app.conf"));
  }

  private static ProducerSettings<String, String> producer(Config block) {
    return ProducerSettings.create(block, new StringSerializer(), new StringSerializer());
  }

  private static ConsumerSettings<String, String> consumer(Config block) {
    return ConsumerSettings.create(block, new StringDeserializer(), new StringDeserializer());
  }
}
