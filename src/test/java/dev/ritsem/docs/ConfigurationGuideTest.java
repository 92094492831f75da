package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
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

    assertThat(producer.getProperty(ProducerKeys.COMPRESSION_TYPE.name())).hasValue("lz4");
    assertThat(consumer.getProperty(ConsumerKeys.GROUP_ID.name())).hasValue("billing");
    assertThat(committer.maxInterval()).hasSeconds(1);
    assertThat(admin.getProperty(AdminKeys.DEFAULT_API_TIMEOUT_MS.name())).hasValue("20000");
    assertThat(archive.getProperty(ConnectionKeys.BOOTSTRAP_SERVERS.name()))
        .hasValue("archive:9092");
    assertThat(archive.getProperty(ConnectionKeys.CLIENT_ID.name())).hasValue("shop");
  }
}
