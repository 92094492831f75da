package dev.ritsem.client;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.ClientBlock;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.sink.ProducerConfig;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * The settings of a producing stream, with the names and defaults of Kafka's producer. Immutable:
 * every {@code with} method returns a modified copy, or throws an {@link IllegalArgumentException}
 * if the value is invalid or conflicts with another setting.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class ProducerSettings<K, V> {
  private final ProducerConfig<K, V> config;

  private ProducerSettings(ProducerConfig<K, V> config) {
    this.config = config;
  }

  /** Kafka's defaults, and a broker at {@code localhost:9092}. */
  public static <K, V> ProducerSettings<K, V> create(
      Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return create(Map.of(), keySerializer, valueSerializer);
  }

  /**
   * Settings from the properties of Kafka's producer.
   *
   * @throws IllegalArgumentException if a name is unknown, a value is invalid, or settings conflict
   */
  public static <K, V> ProducerSettings<K, V> create(
      Map<String, String> properties, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return new ProducerSettings<>(
        new ProducerConfig<>(
            ClientConfig.of(ProducerKeys.ALL, properties),
            keySerializer,
            valueSerializer,
            null,
            null));
  }

  /**
   * Settings from {@code ritsem.client} and its {@code producer} section in the actor system's
   * configuration, usually {@code application.conf}.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static <K, V> ProducerSettings<K, V> create(
      ClassicActorSystemProvider system,
      Serializer<K> keySerializer,
      Serializer<V> valueSerializer) {
    return create(ClientBlock.of(system), keySerializer, valueSerializer);
  }

  /**
   * Settings from a block with the layout of {@code ritsem.client}, for example for a second
   * cluster.
   *
   * @throws IllegalArgumentException if a name is unknown or a value is invalid
   */
  public static <K, V> ProducerSettings<K, V> create(
      Config block, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return create(keySerializer, valueSerializer)
        .copy(ClientConfig.of(block, "producer", ProducerKeys.ALL));
  }

  /** The bootstrap servers, as a comma-separated list of {@code host:port} pairs. */
  public ProducerSettings<K, V> withBootstrapServers(String servers) {
    return with(ConnectionKeys.BOOTSTRAP_SERVERS, servers);
  }

  /** The name of this client in the brokers' logs, metrics and quotas. */
  public ProducerSettings<K, V> withClientId(String clientId) {
    return with(ConnectionKeys.CLIENT_ID, clientId);
  }

  /** The replicas that must have a record before it is acknowledged: "all", "1" or "0". */
  public ProducerSettings<K, V> withAcks(String acks) {
    return with(ProducerKeys.ACKS, acks);
  }

  /** How long an incomplete batch waits for more records, in milliseconds. */
  public ProducerSettings<K, V> withLingerMs(long lingerMs) {
    return with(ProducerKeys.LINGER_MS, lingerMs);
  }

  /** The maximum size of a batch for one partition, in bytes. */
  public ProducerSettings<K, V> withBatchSize(int bytes) {
    return with(ProducerKeys.BATCH_SIZE, bytes);
  }

  /** The maximum bytes of unacknowledged records before the stream applies backpressure. */
  public ProducerSettings<K, V> withBufferMemory(long bytes) {
    return with(ProducerKeys.BUFFER_MEMORY, bytes);
  }

  /** The compression codec: "none", "gzip", "snappy", "lz4" or "zstd". */
  public ProducerSettings<K, V> withCompressionType(String compressionType) {
    return with(ProducerKeys.COMPRESSION_TYPE, compressionType);
  }

  /** Sets a typed setting. */
  <T> ProducerSettings<K, V> with(Setting<T> setting, T value) {
    return copy(config.client().with(setting, value));
  }

  /** Sets one of Kafka's producer properties. */
  public ProducerSettings<K, V> withProperty(String name, String value) {
    return copy(config.client().with(name, value));
  }

  /** A custom transport to the brokers, instead of TCP to {@code bootstrap.servers}. */
  public ProducerSettings<K, V> withConnector(Connector connector) {
    return copy(config.client().withConnector(connector));
  }

  /** The partitioner for records without an explicit partition, instead of the built-in one. */
  public ProducerSettings<K, V> withPartitioner(Partitioner partitioner) {
    return new ProducerSettings<>(config.with(partitioner));
  }

  /**
   * A listener that is notified when connections open, close or fail. It runs on an event loop and
   * must not block.
   */
  public ProducerSettings<K, V> withConnectionListener(Consumer<ConnectionEvent> listener) {
    return copy(config.client().withConnectionListener(listener));
  }

  /** The clock used for timeouts and retries. Intended for tests. */
  ProducerSettings<K, V> withClock(Clock clock) {
    return copy(config.client().withClock(clock));
  }

  /** The policy for records that can never be stored; by default the first one fails the stream. */
  public ProducerSettings<K, V> withRejectionPolicy(RejectionPolicy policy) {
    return new ProducerSettings<>(config.with(policy));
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

  /**
   * Whether the producer is idempotent: {@code enable.idempotence} is on, and no value was set that
   * rules it out ({@code acks}, {@code retries}, {@code max.in.flight.requests.per.connection}).
   */
  public boolean idempotent() {
    return config.idempotent();
  }

  ProducerConfig<K, V> config() {
    return config;
  }

  private ProducerSettings<K, V> copy(ClientConfig client) {
    return new ProducerSettings<>(config.with(client));
  }
}
