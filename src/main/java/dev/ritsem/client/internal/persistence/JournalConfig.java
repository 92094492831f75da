package dev.ritsem.client.internal.persistence;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import dev.ritsem.base.config.NearestName;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.Connector;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The settings in a block with the layout of {@code ritsem.persistence}. */
record JournalConfig(
    JournalTopics topics,
    List<String> trustedSerializers,
    Config client,
    Optional<Connector> connector) {
  private static final Set<String> NAMES =
      Set.of(
          "topic",
          "partitions",
          "trusted-serializers",
          "client",
          "journal",
          "snapshot-store",
          "query");

  static JournalConfig of(ActorSystem system, String path, Optional<Connector> connector) {
    Config block = system.settings().config().getConfig(path);
    block.root().forEach((name, value) -> checkName(path, name, value));
    return new JournalConfig(
        new JournalTopics(block.getString("topic"), block.getInt("partitions")),
        block.getStringList("trusted-serializers"),
        block.getConfig("client").withFallback(ClientBlock.of(system)),
        connector);
  }

  /** An ignored topic or address would send the events to the wrong journal. */
  private static void checkName(String path, String name, ConfigValue value) {
    if (!NAMES.contains(name)) {
      throw new SettingsException(
          "Unknown setting %s.%s (%s); %s"
              .formatted(
                  path,
                  name,
                  value.origin().description(),
                  NearestName.of(name, NAMES)
                      .map("did you mean %s?"::formatted)
                      .orElse("connection settings belong in ritsem.client")));
    }
  }

  /** Always idempotent: compaction would remove the referenced copy of a duplicated snapshot. */
  ProducerSettings<String, byte[]> producer() {
    ProducerSettings<String, byte[]> settings =
        ProducerSettings.create(client, new StringSerializer(), new ByteArraySerializer())
            .withAcks("all")
            .withProperty(ProducerKeys.ALLOW_AUTO_CREATE_TOPICS.name(), "false")
            .withProperty(ProducerKeys.RETRIES.name(), String.valueOf(Integer.MAX_VALUE))
            .withProperty(ProducerKeys.MAX_IN_FLIGHT.name(), "5")
            .withProperty(ProducerKeys.ENABLE_IDEMPOTENCE.name(), "true");
    return connector.map(settings::withConnector).orElse(settings);
  }

  /** For a client that only sends queries. */
  ClientConfig lookups() {
    ClientConfig config = ClientConfig.of(client, "producer", ProducerKeys.ALL);
    return connector.map(config::withConnector).orElse(config);
  }

  ConsumerSettings<String, byte[]> consumer() {
    ConsumerSettings<String, byte[]> settings =
        ConsumerSettings.create(client, new StringDeserializer(), new ByteArrayDeserializer())
            .withGroupId("")
            .withAutoOffsetReset("none")
            .withProperty(ConsumerKeys.ALLOW_AUTO_CREATE_TOPICS.name(), "false");
    return connector.map(settings::withConnector).orElse(settings);
  }

  AdminSettings admin() {
    AdminSettings settings = AdminSettings.create(client);
    return connector.map(settings::withConnector).orElse(settings);
  }
}
