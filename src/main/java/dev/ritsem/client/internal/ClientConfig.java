package dev.ritsem.client.internal;

import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.ConnectionEvent;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.cluster.MetadataLimits;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.transport.PropertiesConnector;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that every kind of client has: checked values of its declared settings, the
 * connector, the connection listener and the clock. Immutable.
 */
public final class ClientConfig {
  /** Longest response that is read: well above the default of {@code fetch.max.bytes}. */
  public static final int FRAME_BYTES_MAX = 256 * 1024 * 1024;

  private static final String SOURCE = "client settings";

  private final List<Setting<?>> declared;
  private final Map<String, Settings.Given> given;
  private final Settings checked;

  /** Null for TCP to {@code bootstrap.servers}, with the security of the properties. */
  private final @Nullable Connector connector;

  private final Consumer<ConnectionEvent> connectionListener;
  private final Clock clock;

  private ClientConfig(
      List<Setting<?>> declared,
      Map<String, Settings.Given> given,
      Settings checked,
      @Nullable Connector connector,
      Consumer<ConnectionEvent> connectionListener,
      Clock clock) {
    this.declared = declared;
    this.given = given;
    this.checked = checked;
    this.connector = connector;
    this.connectionListener = connectionListener;
    this.clock = clock;
  }

  /**
   * The configuration that these properties give.
   *
   * @throws SettingsException if a name is not declared or a value not allowed
   */
  public static ClientConfig of(List<Setting<?>> declared, Map<String, String> properties) {
    Map<String, Settings.Given> given = new TreeMap<>();
    properties.forEach((name, text) -> {
      if (hasEffect(declared, name, text)) {
        given.put(name, new Settings.Given(text, SOURCE));
      }
    });
    return validated(declared, given);
  }

  /**
   * The configuration in one section of a {@link ClientBlock}.
   *
   * @throws SettingsException if a name is unknown or a value is invalid
   */
  public static ClientConfig of(Config block, String section, List<Setting<?>> declared) {
    return validated(declared, ClientBlock.values(block, section, declared));
  }

  private static ClientConfig validated(
      List<Setting<?>> declared, Map<String, Settings.Given> given) {
    return new ClientConfig(
        declared, given, Settings.of(declared, given), null, event -> {}, SystemClock.INSTANCE);
  }

  public ClientConfig with(String name, String text) {
    if (!hasEffect(declared, name, text)) {
      return this;
    }
    Map<String, Settings.Given> changed = new TreeMap<>(given);
    changed.put(name, new Settings.Given(text, SOURCE));
    return new ClientConfig(
        declared, changed, Settings.of(declared, changed), connector, connectionListener, clock);
  }

  public <T> ClientConfig with(Setting<T> setting, T value) {
    return with(setting.name(), setting.write(value));
  }

  public ClientConfig withConnector(Connector other) {
    Clock required =
        other instanceof TransportConnector known ? known.clock().orElse(clock) : clock;
    return new ClientConfig(declared, given, checked, other, connectionListener, required);
  }

  public @Nullable Connector connector() {
    return connector;
  }

  /**
   * The value of a setting as it is written in properties: the given one, or its default.
   *
   * @throws SettingsException if there is no such setting
   */
  public Optional<String> text(String name) {
    return declared.stream()
        .filter(setting -> setting.name().equals(name))
        .findFirst()
        .map(this::text)
        .orElseThrow(() -> new SettingsException("Unknown setting " + name));
  }

  private <T> Optional<String> text(Setting<T> setting) {
    return checked.optional(setting).map(setting::write);
  }

  public ClientConfig withConnectionListener(Consumer<ConnectionEvent> other) {
    return new ClientConfig(declared, given, checked, connector, other, clock);
  }

  public ClientConfig withClock(Clock other) {
    return new ClientConfig(declared, given, checked, connector, connectionListener, other);
  }

  public <T> T get(Setting<T> setting) {
    return checked.get(setting);
  }

  /** Whether the value was set, and is not the default. */
  public boolean isGiven(Setting<?> setting) {
    return checked.isGiven(setting);
  }

  public Clock clock() {
    return clock;
  }

  public long nowMs() {
    return clock.nowMs();
  }

  /**
   * Checks the pauses between retries.
   *
   * @throws SettingsException if the first pause is longer than the longest
   */
  public void checkRetryBackoff() {
    long first = get(ConnectionKeys.RETRY_BACKOFF_MS);
    long longest = get(ConnectionKeys.RETRY_BACKOFF_MAX_MS);
    if (first > longest) {
      throw new SettingsException(
          "retry.backoff.ms (%s) must not exceed retry.backoff.max.ms (%s)"
              .formatted(first, longest));
    }
  }

  public MetadataLimits metadataLimits(boolean autoCreateTopics) {
    return new MetadataLimits(
        get(ConnectionKeys.METADATA_MAX_AGE_MS),
        get(ConnectionKeys.RETRY_BACKOFF_MS),
        get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
        get(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS),
        autoCreateTopics);
  }

  /** Whether connections need more than a socket. */
  public boolean isSecured() {
    String protocol = security().get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG);
    return protocol != null && !protocol.equalsIgnoreCase(SecurityProtocol.PLAINTEXT.name);
  }

  private static boolean hasEffect(List<Setting<?>> declared, String name, String text) {
    return declared.stream().anyMatch(setting -> setting.name().equals(name))
        || !KafkaOnlyProperties.isHarmless(name, new Settings.Given(text, SOURCE));
  }

  private Map<String, String> security() {
    Map<String, String> properties = new HashMap<>();
    for (Setting<?> setting : PropertiesConnector.SETTINGS) {
      Settings.Given value = given.get(setting.name());
      if (value != null) {
        properties.put(setting.name(), value.text());
      }
    }
    return properties;
  }

  /** Opens the client's transport; its connections run on these event loops. */
  public Transport open(EventLoops eventLoops) {
    Connector chosen =
        connector != null
            ? connector
            : new PropertiesConnector(get(ConnectionKeys.BOOTSTRAP_SERVERS), security());
    if (!(chosen instanceof TransportConnector opener)) {
      throw new SettingsException("The connector was not created by Ritsem: " + chosen);
    }
    Transport transport =
        opener.open(
            new TransportOptions(
                get(ConnectionKeys.CLIENT_ID),
                get(ConnectionKeys.REQUEST_TIMEOUT_MS),
                get(ConnectionKeys.SOCKET_CONNECTION_SETUP_TIMEOUT_MS),
                get(ConnectionKeys.RECONNECT_BACKOFF_MS),
                get(ConnectionKeys.RECONNECT_BACKOFF_MAX_MS),
                get(ConnectionKeys.SEND_BUFFER_BYTES),
                get(ConnectionKeys.RECEIVE_BUFFER_BYTES),
                FRAME_BYTES_MAX,
                eventLoops,
                clock,
                new SplittableRandom()));
    transport.listen(event -> connectionListener.accept(forApplications(event)));
    return transport;
  }

  private static ConnectionEvent forApplications(TransportEvent event) {
    ConnectionEvent.Broker broker =
        new ConnectionEvent.Broker(event.broker().brokerId(), event.broker().hostAndPort());
    if (event instanceof TransportEvent.Disconnected end) {
      return new ConnectionEvent(ConnectionEvent.Kind.DISCONNECTED, broker, end.reason());
    }
    return event instanceof TransportEvent.ConnectFailed failure
        ? new ConnectionEvent(ConnectionEvent.Kind.CONNECT_FAILED, broker, failure.reason())
        : new ConnectionEvent(ConnectionEvent.Kind.CONNECTED, broker, "");
  }
}
