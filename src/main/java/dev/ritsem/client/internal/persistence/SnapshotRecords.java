package dev.ritsem.client.internal.persistence;

import akka.Done;
import akka.actor.ActorSystem;
import akka.persistence.SnapshotMetadata;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.internal.keyed.KeyedClient;
import dev.ritsem.client.internal.persistence.SnapshotCatalog.Item;
import dev.ritsem.client.internal.sink.ProducerConfig;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/** The contents of snapshots in their compacted topic. Thread-safe. */
final class SnapshotRecords implements AutoCloseable {
  private final ActorSystem system;
  private final String topic;
  private final ProducerSettings<String, byte[]> settings;
  private final RandomGenerator ids = new SecureRandom();

  /** Its keys are partition numbers, which remain valid when the topic gets more partitions. */
  private final KeyedClient reader;

  /** Started on demand, and discarded after a failure, from which a producer does not recover. */
  private final Map<String, SendProducer<String, byte[]>> producers = new ConcurrentHashMap<>();

  SnapshotRecords(ActorSystem system, JournalConfig config) {
    this.system = system;
    this.topic = config.topics().snapshots();
    this.settings = config.producer();
    Partitioner byNumber =
        (name, key, value, count) -> ByteBuffer.wrap(Objects.requireNonNull(key)).getInt();
    this.reader =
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

  CompletionStage<Item> write(SnapshotMetadata snapshot, Entry<byte[]> content) {
    String id = Long.toUnsignedString(ids.nextLong(), Character.MAX_RADIX);
    String key = key(snapshot.persistenceId(), snapshot.sequenceNr(), id);
    return send(new ProducerRecord<>(
            topic, null, key, content.value(), new ArrayList<>(content.headers())))
        .thenApply(
            result -> {
              if (result.offset() < 0) {
                throw new IllegalStateException(
                    "the broker did not return the offset of snapshot " + key);
              }
              return new Item(
                  snapshot.sequenceNr(),
                  snapshot.timestamp(),
                  id,
                  result.partition(),
                  result.offset());
            });
  }

  CompletionStage<Entry<byte[]>> read(String persistenceId, Item item) {
    byte[] partition = ByteBuffer.allocate(Integer.BYTES).putInt(item.partition()).array();
    return reader
        .query(
            partition,
            new SnapshotFetch(key(persistenceId, item.sequenceNr(), item.id()), item.offset()))
        .thenApply(
            record ->
                new Entry<>(
                    Utils.toNullableArray(record.value()),
                    record.headers().stream()
                        .<Header>map(
                            header ->
                                new RecordHeader(
                                    header.key(), Utils.toNullableArray(header.value())))
                        .toList()));
  }

  CompletionStage<?> delete(String persistenceId, Item item) {
    return send(
        new ProducerRecord<>(
            topic, item.partition(), key(persistenceId, item.sequenceNr(), item.id()), null));
  }

  private static String key(String persistenceId, long sequenceNr, String id) {
    return persistenceId + "/" + sequenceNr + "/" + id;
  }

  private CompletionStage<ProducerResult<String, byte[], Done>> send(
      ProducerRecord<String, byte[]> record) {
    SendProducer<String, byte[]> producer =
        producers.computeIfAbsent(topic, unused -> SendProducer.create(settings, system));
    return producer
        .send(record)
        .whenComplete(
            (result, failure) -> {
              if (failure != null && producers.remove(topic, producer)) {
                producer.close();
              }
            });
  }

  @Override
  public void close() {
    producers.values().forEach(SendProducer::close);
    var unused = reader.close();
  }
}
