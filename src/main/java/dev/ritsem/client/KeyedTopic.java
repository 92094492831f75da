package dev.ritsem.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.NotUsed;
import akka.actor.ClassicActorSystemProvider;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.keyed.KeyQuery;
import dev.ritsem.client.internal.keyed.KeyedClient;
import dev.ritsem.client.internal.sink.ProducerConfig;
import dev.ritsem.client.serde.SchemaPendingException;
import dev.ritsem.wire.calls.KeySequences;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Conditional appends and reads by key, for a topic that was created with {@code
 * ritsem.key.index=true}. The records of each key have the sequence numbers 1, 2, 3 and so on.
 * Apache Kafka has no counterpart.
 *
 * <pre>{@code
 * KeyedTopic<String, String> seats = KeyedTopic.create("seats", settings, new StringDeserializer(), system);
 * seats.append("14C", 0, List.of("reserved by Ada"));
 * seats.read("14C", 1, Long.MAX_VALUE).runForeach(System.out::println, system);
 * }</pre>
 *
 * <p>Thread-safe. Concurrent calls share requests, but succeed or fail independently and in no
 * particular order. A failed call leaves the instance usable, unless the topic was deleted.
 * Appending requires both the {@code Write} and the {@code Read} ACL on the topic.
 *
 * <p>A call waits up to {@code max.block.ms} for the topic to exist, and is retried for {@code
 * delivery.timeout.ms}. It fails at once with a {@link
 * org.apache.kafka.clients.producer.BufferExhaustedException} if open calls already occupy {@code
 * buffer.memory}. Appends always use {@code acks=all} and never linger.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class KeyedTopic<K, V> implements AutoCloseable {
  private final String topic;
  private final ProducerConfig<K, V> config;
  private final Deserializer<V> deserializer;
  private final KeyedClient client;

  /**
   * A record to append.
   *
   * @param <V> type of the value
   */
  public record Entry<V>(V value, List<Header> headers) {
    public Entry {
      headers = List.copyOf(headers);
    }
  }

  /**
   * The result of an append.
   *
   * @param lastSequence of the last appended record, which the key's next append must expect
   * @param offset of the first appended record; the others follow it directly
   */
  public record Appended(long lastSequence, int partition, long offset) {}

  /**
   * A record that was read by key.
   *
   * @param <V> type of the value
   */
  public record Stored<V>(
      long sequence, int partition, long offset, long timestampMs, V value, Headers headers) {}

  private KeyedTopic(
      String topic, ProducerConfig<K, V> config, Deserializer<V> deserializer, KeyedClient client) {
    this.topic = topic;
    this.config = config;
    this.deserializer = deserializer;
    this.client = client;
  }

  /**
   * Starts a client with its own connections. Close it after use.
   *
   * @param settings if they have a {@link Partitioner}, it is called without a value. All clients
   *     of the topic must choose the same partition for a key
   */
  public static <K, V> KeyedTopic<K, V> create(
      String topic,
      ProducerSettings<K, V> settings,
      Deserializer<V> valueDeserializer,
      ClassicActorSystemProvider system) {
    return new KeyedTopic<>(
        topic,
        settings.config(),
        valueDeserializer,
        new KeyedClient(topic, settings.config(), system));
  }

  /**
   * Appends values atomically if the key's last sequence number is the expected one.
   *
   * @param expectedSequence 0 for a key without records
   * @param values at least one; together they must fit in {@code max.request.size}
   * @return fails with a {@link SequenceConflictException} if the condition is not met, and with an
   *     {@link UnknownOutcomeException} if the values may be stored. After any other failure, they
   *     are not stored
   */
  public CompletionStage<Appended> append(K key, long expectedSequence, List<V> values) {
    return appendEntries(
        key,
        expectedSequence,
        values.stream().map(value -> new Entry<>(value, List.of())).toList());
  }

  /** Like {@link #append}, for values with headers. */
  public CompletionStage<Appended> appendEntries(
      K key, long expectedSequence, List<Entry<V>> entries) {
    List<Entry<V>> copy = List.copyOf(entries);
    return withSchemas(() -> client.append(serializeKey(key), expectedSequence, serialize(copy)));
  }

  /**
   * Erases the key's records up to a sequence number, in a topic with {@code
   * ritsem.erasure.lag.ms}. Reads omit them at once, and the brokers remove them from their disks
   * after that time. The key and its last sequence number remain.
   *
   * @param toSequence inclusive. If it is above the last sequence number, it becomes the last one
   * @return fails like {@link #append}
   */
  public CompletionStage<Done> erase(K key, long expectedSequence, long toSequence) {
    return withSchemas(() -> client.erase(serializeKey(key), expectedSequence, toSequence));
  }

  /**
   * The key's records within a range of sequence numbers, in order. The source includes every
   * append that was acknowledged before it started, and completes at the key's last record. It
   * omits erased records, also those that are erased while it runs.
   *
   * @param fromSequence inclusive
   * @param toSequence inclusive; {@link Long#MAX_VALUE} for all records
   */
  public Source<Stored<V>, NotUsed> read(K key, long fromSequence, long toSequence) {
    return Source.unfoldAsync(
            new Unread(Math.max(1, fromSequence), toSequence), unread -> nextPage(key, unread))
        .mapConcat(page -> page)
        .mapAsync(1, record -> withSchemas(() -> completedFuture(deserialize(record))));
  }

  private record Unread(long from, long to) {}

  private CompletionStage<Optional<Pair<Unread, List<Stored<byte[]>>>>> nextPage(
      K key, Unread unread) {
    if (unread.from() > unread.to()) {
      return completedFuture(Optional.empty());
    }
    return query(key, new KeyQuery(unread.from(), unread.to(), Integer.MAX_VALUE, false))
        .thenApply(page ->
            Optional.of(
                Pair.create(
                    new Unread(
                        Math.max(unread.from(), page.erasedTo() + 1) + page.records().size(),
                        Math.min(unread.to(), page.lastSequence())),
                    page.records())));
  }

  /** The key's last record; empty if it has none, or all are erased. */
  public CompletionStage<Optional<Stored<V>>> last(K key) {
    return query(key, new KeyQuery(1, Long.MAX_VALUE, 1, true))
        .thenApply(page -> page.records().stream().findFirst())
        .thenCompose(last -> withSchemas(() -> completedFuture(last.map(this::deserialize))));
  }

  /** The sequence number of the key's last record; 0 if it has none. */
  public CompletionStage<Long> lastSequence(K key) {
    return query(key, KeyQuery.LAST_SEQUENCE).thenApply(page -> page.lastSequence());
  }

  /** The sequence number up to which the key's records are erased; 0 if none is. */
  public CompletionStage<Long> erasedTo(K key) {
    return query(key, KeyQuery.LAST_SEQUENCE).thenApply(page -> page.erasedTo());
  }

  private CompletionStage<KeyQuery.Found> query(K key, KeyQuery query) {
    return withSchemas(() -> client.query(serializeKey(key), query));
  }

  /**
   * Repeats a call whose serde waits for the schema registry, and turns exceptions into failures.
   */
  private static <R> CompletionStage<R> withSchemas(Supplier<CompletionStage<R>> call) {
    try {
      return call.get();
    } catch (SchemaPendingException pending) {
      return pending.ready().thenCompose(ready -> withSchemas(call));
    } catch (RuntimeException invalid) {
      return failedFuture(invalid);
    }
  }

  private byte[] serializeKey(K key) {
    byte[] bytes = config.keySerializer().serialize(topic, key);
    if (bytes == null || bytes.length > KeySequences.KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the key must not be null or longer than %s bytes".formatted(KeySequences.KEY_BYTES_MAX));
    }
    return bytes;
  }

  private List<Entry<byte[]>> serialize(List<Entry<V>> entries) {
    List<Entry<byte[]>> serialized = new ArrayList<>(entries.size());
    for (Entry<V> entry : entries) {
      Headers headers = new RecordHeaders(new ArrayList<>(entry.headers()));
      byte[] value = config.valueSerializer().serialize(topic, headers, entry.value());
      serialized.add(new Entry<>(value, List.of(headers.toArray())));
    }
    return serialized;
  }

  private Stored<V> deserialize(Stored<byte[]> record) {
    V value = deserializer.deserialize(topic, record.headers(), record.value());
    return new Stored<>(
        record.sequence(),
        record.partition(),
        record.offset(),
        record.timestampMs(),
        value,
        record.headers());
  }

  /** Accepts no more calls; completes when all earlier calls have completed. */
  public CompletionStage<Done> closeAsync() {
    return client.close();
  }

  /** Like {@link #closeAsync}, without waiting. */
  @Override
  public void close() {
    var _ = closeAsync();
  }
}
