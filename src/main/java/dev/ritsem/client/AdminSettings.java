package dev.ritsem.client;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of an {@link Admin} client, with the names and defaults of Kafka's admin client.
 * Immutable: every {@code with} method returns a changed copy.
 */
public final class AdminSettings {
  private final ClientConfig config;

  private AdminSettings(ClientConfig config) {
    this.config = config;
  }

  /** Kafka's defaults, and a broker at {@code localhost:9092}. */
  public static AdminSettings create() {
    return create(Map.of());
  }

  /**
   * Settings from the properties of Kafka's admin client.
   *
   * @throws IllegalArgumentException if a name is unknown or a value not allowed
   */
  public static AdminSettings create(Map<String, String> properties) {
    return new AdminSettings(ClientConfig.of(AdminKeys.ALL, properties));
  }

  /**
   * Settings from {@code ritsem.client} and its {@code admin} section in the actor system's
   * configuration, usually {@code application.conf}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static AdminSettings create(ClassicActorSystemProvider system) {
    return create(ClientBlock.of(system));
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}, for example for a second
   * cluster.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static AdminSettings create(Config block) {
    return new AdminSettings(ClientConfig.of(block, "admin", AdminKeys.ALL));
  }

  /** The brokers to connect to first: {@code host:port}, with commas between them. */
  public AdminSettings withBootstrapServers(String servers) {
    return with(ConnectionKeys.BOOTSTRAP_SERVERS, servers);
  }

  /** The value of one setting. */
  <T> AdminSettings with(Setting<T> setting, T value) {
    return new AdminSettings(config.with(setting, value));
  }

  /**
   * Connects through a connector, such as that of an embedded node, instead of {@code
   * bootstrap.servers}.
   */
  public AdminSettings withConnector(Connector connector) {
    return new AdminSettings(config.withConnector(connector));
  }

  /** The clock of timeouts and retries: for tests. */
  AdminSettings withClock(Clock clock) {
    return new AdminSettings(config.withClock(clock));
  }

  /**
   * The value of a setting, or its default; empty if it has neither.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public Optional<String> getProperty(String name) {
    return config.text(name);
  }

  /**
   * Sets a setting by its name.
   *
   * @throws IllegalArgumentException if the name is unknown or the value is invalid
   */
  public AdminSettings withProperty(String name, String value) {
    return new AdminSettings(config.with(name, value));
  }

  <T> T get(Setting<T> setting) {
    return config.get(setting);
  }

  ClientConfig config() {
    return config;
  }
}
