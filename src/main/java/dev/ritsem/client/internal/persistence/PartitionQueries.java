package dev.ritsem.client.internal.persistence;

import akka.actor.ActorSystem;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.keyed.KeyedClient;
import dev.ritsem.client.internal.keyed.LeaderQuery;
import dev.ritsem.client.internal.sink.ProducerConfig;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends queries to the leaders of a topic's partitions, and retries them. Thread-safe. */
final class PartitionQueries implements AutoCloseable {
  /** Its keys are partition numbers, which remain valid when the topic gets more partitions. */
  private final KeyedClient client;

  PartitionQueries(String topic, JournalConfig config, ActorSystem system) {
    Partitioner byNumber =
        (name, key, value, count) -> ByteBuffer.wrap(Objects.requireNonNull(key)).getInt();
    this.client =
        new KeyedClient(
            topic,
            new ProducerConfig<>(
                config.lookups(),
                new ByteArraySerializer(),
                new ByteArraySerializer(),
                byNumber,
                null),
            system);
  }

  <R> CompletionStage<R> query(int partition, LeaderQuery<R> query) {
    return client.query(ByteBuffer.allocate(Integer.BYTES).putInt(partition).array(), query);
  }

  @Override
  public void close() {
    var _ = client.close();
  }
}
