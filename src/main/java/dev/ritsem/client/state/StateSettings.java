package dev.ritsem.client.state;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.StateKeys;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a {@link StatefulApplication}. Immutable: every {@code with} method returns a
 * changed copy.
 */
public final class StateSettings {
  private final String applicationId;
  private final ClientConfig config;

  private StateSettings(String applicationId, ClientConfig config) {
    StateArguments.checkName(applicationId);
    this.applicationId = applicationId;
    this.config = config;
  }

  /**
   * The defaults, with a broker at {@code localhost:9092}.
   *
   * @param applicationId the name of the group, and the prefix of the internal topics and
   *     transactional ids
   */
  public static StateSettings create(String applicationId) {
    return create(applicationId, Map.of());
  }

  /**
   * Settings from properties.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, Map<String, String> properties) {
    return new StateSettings(applicationId, ClientConfig.of(StateKeys.ALL, properties));
  }

  /**
   * Settings from {@code ritsem.client} and its {@code stateful} section in the actor system's
   * configuration, usually {@code application.conf}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, ClassicActorSystemProvider system) {
    return create(applicationId, ClientBlock.of(system));
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, Config block) {
    return new StateSettings(applicationId, ClientConfig.of(block, "stateful", StateKeys.ALL));
  }

  /** Sets the brokers to connect to first, as comma-separated {@code host:port} pairs. */
  public StateSettings withBootstrapServers(String servers) {
    return with(ConnectionKeys.BOOTSTRAP_SERVERS, servers);
  }

  /** Sets one value. */
  <T> StateSettings with(Setting<T> setting, T value) {
    return new StateSettings(applicationId, config.with(setting, value));
  }

  /**
   * Connects through a connector, such as that of an embedded node, instead of {@code
   * bootstrap.servers}.
   */
  public StateSettings withConnector(Connector connector) {
    return new StateSettings(applicationId, config.withConnector(connector));
  }

  /** Replaces the clock of timeouts and idle time, for tests. */
  StateSettings withClock(Clock clock) {
    return new StateSettings(applicationId, config.withClock(clock));
  }

  /** Returns the application id. */
  public String applicationId() {
    return applicationId;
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
  public StateSettings withProperty(String name, String value) {
    return new StateSettings(applicationId, config.with(name, value));
  }

  <T> T get(Setting<T> setting) {
    return config.get(setting);
  }

  ClientConfig config() {
    return config;
  }
}
