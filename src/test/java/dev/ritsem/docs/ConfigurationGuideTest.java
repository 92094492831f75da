package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.AdminKeys;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.ConnectionKeys;
import dev.ritsem.client.ConsumerKeys;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.ProducerKeys;
import dev.ritsem.client.ProducerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The snippets of docs/guides/develop/configure.md. */
class ConfigurationGuideTest {
  private static final Path GUIDE =
      Path.of(System.getProperty("ritsem.home", "."), "docs/guides/develop/configure.md");

  @Test
  void readsTheConfigurationOfTheGuide() throws IOException {
    String text =
        Pattern.compile("(?s)```hocon(.*?)```")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining());
    ActorSystem system = ActorSystem.create("shop", ConfigFactory.parseString(text).resolve());
    try {
      checkSettings(system);
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private static void checkSettings(ActorSystem system) {
    var producer = ProducerSettings.create(system, new StringSerializer(), new StringSerializer());
    var consumer =
        ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer());
    var committer = CommitterSettings.create(system);
    var admin = AdminSettings.create(system);
    var archive = AdminSettings.create(system.settings().config().getConfig("archive"));

    assertThat(producer.get(ProducerKeys.COMPRESSION_TYPE)).isEqualTo("lz4");
    assertThat(consumer.get(ConsumerKeys.GROUP_ID)).isEqualTo("billing");
    assertThat(committer.maxInterval()).hasSeconds(1);
    assertThat(admin.get(AdminKeys.DEFAULT_API_TIMEOUT_MS)).isEqualTo(20_000);
    assertThat(archive.get(ConnectionKeys.BOOTSTRAP_SERVERS)).isEqualTo("archive:9092");
    assertThat(archive.get(ConnectionKeys.CLIENT_ID)).isEqualTo("shop");
  }
}
