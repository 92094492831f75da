package dev.ritsem.client.state;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.ConnectionKeys;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.transport.Connector;
import java.util.Map;

/**
 * The settings of a {@link StatefulApplication} ({@link StateKeys}). Immutable: every {@code with}
 * method returns a changed copy.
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
   * @throws SettingsException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, Map<String, String> properties) {
    return new StateSettings(applicationId, ClientConfig.of(StateKeys.ALL, properties));
  }

  /**
   * Settings from {@code ritsem.client} and its {@code stateful} section in the actor system's
   * configuration, usually {@code application.conf}.
   *
   * @throws SettingsException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, ClassicActorSystemProvider system) {
    return create(applicationId, ClientBlock.of(system));
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}.
   *
   * @throws SettingsException if a name is unknown or a value is invalid
   */
  public static StateSettings create(String applicationId, Config block) {
    return new StateSettings(applicationId, ClientConfig.of(block, "stateful", StateKeys.ALL));
  }

  /** Sets the brokers to connect to first, as comma-separated {@code host:port} pairs. */
  public StateSettings withBootstrapServers(String servers) {
    return with(ConnectionKeys.BOOTSTRAP_SERVERS, servers);
  }

  /** Sets one value. */
  public <T> StateSettings with(Setting<T> setting, T value) {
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
  public StateSettings withClock(Clock clock) {
    return new StateSettings(applicationId, config.withClock(clock));
  }

  /** Returns the application id. */
  public String applicationId() {
    return applicationId;
  }

  /** Returns the value of a setting, or its default. */
  public <T> T get(Setting<T> setting) {
    return config.get(setting);
  }

  ClientConfig config() {
    return config;
  }
}
