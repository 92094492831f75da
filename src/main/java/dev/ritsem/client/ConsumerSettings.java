package dev.ritsem.client;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.source.ConsumerConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * The settings of a consuming stream, with the names and defaults of Kafka's consumer. Immutable:
 * every {@code with} method returns a modified copy, or throws an {@link IllegalArgumentException}
 * if the value is invalid or conflicts with another setting.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class ConsumerSettings<K, V> {
  private final ConsumerConfig<K, V> config;

  private ConsumerSettings(ConsumerConfig<K, V> config) {
    this.config = config;
    config.client().checkRetryBackoff();
    checkOrder(ConsumerKeys.FETCH_MIN_BYTES, ConsumerKeys.FETCH_MAX_BYTES);
    checkOrder(ConsumerKeys.DRAIN_TIMEOUT_MS, ConsumerKeys.MAX_POLL_INTERVAL_MS);
  }

  private void checkOrder(Setting<? extends Number> less, Setting<? extends Number> more) {
    if (get(less).longValue() > get(more).longValue()) {
      throw new SettingsException(
          "%s (%s) must not exceed %s (%s)"
              .formatted(less.name(), get(less), more.name(), get(more)));
    }
  }

  /** Kafka's defaults, and a broker at {@code localhost:9092}. */
  public static <K, V> ConsumerSettings<K, V> create(
      Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
    return create(Map.of(), keyDeserializer, valueDeserializer);
  }

  /**
   * Settings from the properties of Kafka's consumer.
   *
   * @throws IllegalArgumentException if a name is unknown, a value is invalid, or settings conflict
   */
  public static <K, V> ConsumerSettings<K, V> create(
      Map<String, String> properties,
      Deserializer<K> keyDeserializer,
      Deserializer<V> valueDeserializer) {
    return new ConsumerSettings<>(
        new ConsumerConfig<>(
            ClientConfig.of(ConsumerKeys.ALL, properties), keyDeserializer, valueDeserializer));
  }

  /**
   * Settings from {@code ritsem.client} and its {@code consumer} section in the actor system's
   * configuration, usually {@code application.conf}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static <K, V> ConsumerSettings<K, V> create(
      ClassicActorSystemProvider system,
      Deserializer<K> keyDeserializer,
      Deserializer<V> valueDeserializer) {
    return create(ClientBlock.of(system), keyDeserializer, valueDeserializer);
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}, for example for a second
   * cluster.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static <K, V> ConsumerSettings<K, V> create(
      Config block, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
    return create(keyDeserializer, valueDeserializer)
        .copy(ClientConfig.of(block, "consumer", ConsumerKeys.ALL));
  }

  /** The bootstrap servers, as a comma-separated list of {@code host:port} pairs. */
  public ConsumerSettings<K, V> withBootstrapServers(String servers) {
    return with(ConnectionKeys.BOOTSTRAP_SERVERS, servers);
  }

  /** The name of this client in the brokers' logs, metrics and quotas. */
  public ConsumerSettings<K, V> withClientId(String clientId) {
    return with(ConnectionKeys.CLIENT_ID, clientId);
  }

  /** The consumer group. */
  public ConsumerSettings<K, V> withGroupId(String groupId) {
    return with(ConsumerKeys.GROUP_ID, groupId);
  }

  /** The instance id that makes the stream a static member of its group. */
  public ConsumerSettings<K, V> withGroupInstanceId(String instanceId) {
    return with(ConsumerKeys.GROUP_INSTANCE_ID, instanceId);
  }

  /** The maximum time to wait for the commits of delivered records when a partition is revoked. */
  public ConsumerSettings<K, V> withDrainTimeout(Duration timeout) {
    return with(ConsumerKeys.DRAIN_TIMEOUT_MS, timeout.toMillis());
  }

  /** The maximum time to wait for an {@link AssignmentHandler} to return start positions. */
  public ConsumerSettings<K, V> withAssignmentTimeout(Duration timeout) {
    return with(ConsumerKeys.ASSIGNMENT_TIMEOUT_MS, timeout.toMillis());
  }

  /** Where to start if no offset is given or committed: "earliest", "latest" or "none". */
  public ConsumerSettings<K, V> withAutoOffsetReset(String reset) {
    return with(ConsumerKeys.AUTO_OFFSET_RESET, reset);
  }

  /** The maximum number of bytes to prefetch ahead of the stream's demand. */
  public ConsumerSettings<K, V> withPrefetchBytes(long bytes) {
    return with(ConsumerKeys.PREFETCH_BYTES, bytes);
  }

  /** Sets a typed setting. */
  <T> ConsumerSettings<K, V> with(Setting<T> setting, T value) {
    return copy(config.client().with(setting, value));
  }

  /** Sets one of Kafka's consumer properties. */
  public ConsumerSettings<K, V> withProperty(String name, String value) {
    return copy(config.client().with(name, value));
  }

  /** A custom transport to the brokers, instead of TCP to {@code bootstrap.servers}. */
  public ConsumerSettings<K, V> withConnector(Connector connector) {
    return copy(config.client().withConnector(connector));
  }

  /**
   * A listener that is notified when connections open, close or fail. It runs on an event loop and
   * must not block.
   */
  public ConsumerSettings<K, V> withConnectionListener(Consumer<ConnectionEvent> listener) {
    return copy(config.client().withConnectionListener(listener));
  }

  /** The clock used for timeouts and retries. Intended for tests. */
  ConsumerSettings<K, V> withClock(Clock clock) {
    return copy(config.client().withClock(clock));
  }

  /**
   * The value of a setting, or its default; empty if it has neither.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public Optional<String> getProperty(String name) {
    return config.client().text(name);
  }

  <T> T get(Setting<T> setting) {
    return config.client().get(setting);
  }

  ConsumerConfig<K, V> config() {
    return config;
  }

  private ConsumerSettings<K, V> copy(ClientConfig client) {
    return new ConsumerSettings<>(config.with(client));
  }
}
