package dev.ritsem.client.internal.persistence;

import akka.Done;
import akka.actor.ActorSystem;
import akka.persistence.SnapshotMetadata;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.internal.persistence.SnapshotCatalog.Item;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;

/** The contents of snapshots in their compacted topic. Thread-safe. */
final class SnapshotRecords implements AutoCloseable {
  private static final int PARALLEL_TOMBSTONES = 64;

  private final ActorSystem system;
  private final JournalConfig config;
  private final String topic;
  private final ProducerSettings<String, byte[]> settings;
  private final RandomGenerator ids = new SecureRandom();

  private final PartitionQueries reader;

  /** Started on demand, and discarded after a failure, from which a producer does not recover. */
  private final Map<String, SendProducer<String, byte[]>> producers = new ConcurrentHashMap<>();

  SnapshotRecords(ActorSystem system, JournalConfig config) {
    this.system = system;
    this.config = config;
    this.topic = config.topics().snapshots();
    this.settings = config.producer();
    this.reader = new PartitionQueries(topic, config, system);
  }

  CompletionStage<Item> write(SnapshotMetadata snapshot, Entry<byte[]> content) {
    String id = Long.toUnsignedString(ids.nextLong(), Character.MAX_RADIX);
    String key = key(snapshot.persistenceId(), snapshot.sequenceNr(), id);
    return send(new ProducerRecord<>(
            topic, null, key, content.value(), new ArrayList<>(content.headers())))
        .thenApply(result -> {
          if (result.offset() < 0) {
            throw new IllegalStateException(
                "the broker did not return the offset of snapshot " + key);
          }
          return new Item(
              snapshot.sequenceNr(), snapshot.timestamp(), id, result.partition(), result.offset());
        });
  }

  CompletionStage<Entry<byte[]>> read(String persistenceId, Item item) {
    return reader
        .query(
            item.partition(),
            new SnapshotFetch(key(persistenceId, item.sequenceNr(), item.id()), item.offset()))
        .thenApply(record ->
            new Entry<>(
                Utils.toNullableArray(record.value()),
                record.headers().stream()
                    .<Header>map(header ->
                        new RecordHeader(header.key(), Utils.toNullableArray(header.value())))
                    .toList()));
  }

  CompletionStage<?> delete(String persistenceId, Item item) {
    return send(
        new ProducerRecord<>(
            topic, item.partition(), key(persistenceId, item.sequenceNr(), item.id()), null));
  }

  /** Reads the whole topic, and writes a tombstone for each snapshot of these entities. */
  @SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
  CompletionStage<Done> deleteAll(Set<String> persistenceIds) {
    return Consumer.plainSource(
            config.consumer(),
            Subscriptions.topics(topic)
                .startingAt(StartAt.earliest())
                .stoppingAt(StopAt.endAsOfNow()))
        .filter(record -> record.value() != null && persistenceIds.contains(ownerOf(record.key())))
        .mapAsync(
            PARALLEL_TOMBSTONES,
            record -> send(new ProducerRecord<>(topic, record.partition(), record.key(), null)))
        .run(system);
  }

  private static String ownerOf(String key) {
    return key.substring(0, Math.max(0, key.lastIndexOf('/', key.lastIndexOf('/') - 1)));
  }

  private static String key(String persistenceId, long sequenceNr, String id) {
    return persistenceId + "/" + sequenceNr + "/" + id;
  }

  private CompletionStage<ProducerResult<String, byte[], Done>> send(
      ProducerRecord<String, byte[]> record) {
    SendProducer<String, byte[]> producer =
        producers.computeIfAbsent(topic, _ -> SendProducer.create(settings, system));
    return producer
        .send(record)
        .whenComplete((result, failure) -> {
          if (failure != null && producers.remove(topic, producer)) {
            producer.close();
          }
        });
  }

  @Override
  public void close() {
    producers.values().forEach(SendProducer::close);
    reader.close();
  }
}
