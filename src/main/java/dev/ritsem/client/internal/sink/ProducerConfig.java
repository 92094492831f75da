package dev.ritsem.client.internal.sink;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.transaction.TransactionLimits;
import dev.ritsem.wire.record.Compression;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a producing stream, without contradictions.
 *
 * @param partitioner null for the built-in one
 * @param rejectionPolicy null fails the stream with the first rejection
 */
public record ProducerConfig<K, V>(
    ClientConfig client,
    Serializer<K> keySerializer,
    Serializer<V> valueSerializer,
    @Nullable Partitioner partitioner,
    @Nullable RejectionPolicy rejectionPolicy) {
  private static final int MAX_IN_FLIGHT_FOR_IDEMPOTENCE = 5;

  public ProducerConfig {
    checkDeliveryTimeout(client);
    client.checkRetryBackoff();
    if (client.isGiven(ProducerKeys.ENABLE_IDEMPOTENCE)
        && client.get(ProducerKeys.ENABLE_IDEMPOTENCE)) {
      obstacle(client)
          .ifPresent(obstacle -> {
            throw new SettingsException(obstacle + "; otherwise set enable.idempotence to false");
          });
    }
  }

  TransactionLimits transactionLimits(String transactionalId) {
    return new TransactionLimits(
        transactionalId,
        client.get(ProducerKeys.TRANSACTION_TIMEOUT_MS),
        client.get(ProducerKeys.MAX_BLOCK_MS),
        client.get(ConnectionKeys.RETRY_BACKOFF_MS),
        client.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS));
  }

  public ProducerConfig<K, V> with(ClientConfig changed) {
    return new ProducerConfig<>(
        changed, keySerializer, valueSerializer, partitioner, rejectionPolicy);
  }

  public ProducerConfig<K, V> with(Partitioner changed) {
    return new ProducerConfig<>(client, keySerializer, valueSerializer, changed, rejectionPolicy);
  }

  public ProducerConfig<K, V> with(RejectionPolicy changed) {
    return new ProducerConfig<>(client, keySerializer, valueSerializer, partitioner, changed);
  }

  /**
   * Whether batches carry a producer id and sequences. The default gives way when acks, retries or
   * requests in flight were set that rule it out, as in Kafka's producer.
   */
  public boolean idempotent() {
    return client.get(ProducerKeys.ENABLE_IDEMPOTENCE) && obstacle(client).isEmpty();
  }

  public ProducerLimits limits() {
    return new ProducerLimits(
        acks(client),
        idempotent(),
        client.get(ProducerKeys.BATCH_SIZE),
        client.get(ProducerKeys.BUFFER_MEMORY),
        client.get(ProducerKeys.MAX_REQUEST_SIZE),
        Compression.ofName(client.get(ProducerKeys.COMPRESSION_TYPE)).orElseThrow(),
        client.get(ProducerKeys.LINGER_MS),
        Math.max(client.get(ProducerKeys.DELIVERY_TIMEOUT_MS), oneTryMs(client)),
        client.get(ConnectionKeys.REQUEST_TIMEOUT_MS),
        client.get(ProducerKeys.MAX_IN_FLIGHT),
        client.get(ProducerKeys.RETRIES),
        client.get(ConnectionKeys.RETRY_BACKOFF_MS),
        client.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
        client.get(ProducerKeys.PARTITIONER_IGNORE_KEYS),
        client.metadataLimits(client.get(ProducerKeys.ALLOW_AUTO_CREATE_TOPICS)));
  }

  /** The value on the wire: -1 for all, 1 or 0. */
  private static short acks(ClientConfig client) {
    String acks = client.get(ProducerKeys.ACKS);
    return acks.equals("all") ? -1 : Short.parseShort(acks);
  }

  /** The time that a record needs if its first request succeeds. */
  private static long oneTryMs(ClientConfig client) {
    return client.get(ProducerKeys.LINGER_MS) + client.get(ConnectionKeys.REQUEST_TIMEOUT_MS);
  }

  private static void checkDeliveryTimeout(ClientConfig client) {
    long timeoutMs = client.get(ProducerKeys.DELIVERY_TIMEOUT_MS);
    if (client.isGiven(ProducerKeys.DELIVERY_TIMEOUT_MS) && timeoutMs < oneTryMs(client)) {
      throw new SettingsException(
          "delivery.timeout.ms (%s) must be at least linger.ms (%s) + request.timeout.ms (%s)"
              .formatted(
                  timeoutMs,
                  client.get(ProducerKeys.LINGER_MS),
                  client.get(ConnectionKeys.REQUEST_TIMEOUT_MS)));
    }
  }

  /** Why an idempotent producer is impossible with these values; empty if it is possible. */
  private static Optional<String> obstacle(ClientConfig client) {
    if (acks(client) != -1) {
      return Optional.of("acks must be all for an idempotent producer");
    }
    if (client.get(ProducerKeys.RETRIES) == 0) {
      return Optional.of("retries must not be 0 for an idempotent producer");
    }
    if (client.get(ProducerKeys.MAX_IN_FLIGHT) > MAX_IN_FLIGHT_FOR_IDEMPOTENCE) {
      return Optional.of(
          "max.in.flight.requests.per.connection must be at most %s for an idempotent producer"
              .formatted(MAX_IN_FLIGHT_FOR_IDEMPOTENCE));
    }
    return Optional.empty();
  }
}
