package dev.ritsem.client.serde;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.serde.SerdeFormat.PayloadReader;
import dev.ritsem.client.serde.SerdeFormat.PayloadWriter;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.SchemaPrefix;
import dev.ritsem.wire.schema.SchemaType;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe serde in Confluent's wire format, created by {@link AvroSerde}, {@link
 * ProtobufSerde} or {@link JsonSchemaSerde}. A null value is a tombstone.
 *
 * <p>It caches schemas, so create it once. Instead of blocking on the registry, it throws a {@link
 * SchemaPendingException}, which Ritsem's client handles but Kafka's own clients do not.
 *
 * @param <T> the type of the values
 */
public final class SchemaSerde<T> implements Serde<T> {
  private static final int CACHED_MAX = 10_000;
  private static final int SCHEMA_NOT_FOUND = 40403;

  /** How long an ID counts as unknown. The next registration may be given that ID. */
  private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SerdeFormat<T> format;
  private final SchemaRegistry registry;
  private final String subjectSuffix;
  private final LruCache<String, CompletableFuture<PayloadWriter<T>>> writers =
      new LruCache<>(CACHED_MAX);
  private final LruCache<TopicSchema, CompletableFuture<PayloadReader<T>>> readers =
      new LruCache<>(CACHED_MAX);

  private record TopicSchema(String topic, int id) {}

  private record UnknownId<T>(long sinceNanos, AtomicBoolean wasUsed) implements PayloadReader<T> {
    /** Never before its first use, or a slow caller would repeat the lookup forever. */
    boolean isStale(Clock clock) {
      return wasUsed.getAndSet(true) && clock.nanoTime() - sinceNanos > UNKNOWN_NANOS;
    }

    @Override
    public T read(String topic, byte[] payload) throws IOException {
      throw new IOException("the registry has no such schema");
    }
  }

  SchemaSerde(SerdeFormat<T> format, SchemaRegistry registry) {
    this(format, registry, "-value");
  }

  private SchemaSerde(SerdeFormat<T> format, SchemaRegistry registry, String subjectSuffix) {
    this.format = format;
    this.registry = registry;
    this.subjectSuffix = subjectSuffix;
  }

  /** A copy for keys, which uses the subject {@code TOPIC-key} instead of {@code TOPIC-value}. */
  public SchemaSerde<T> forKeys() {
    return new SchemaSerde<>(format, registry, "-key");
  }

  /** Does nothing, because a serde owns no resources. */
  @Override
  public void close() {}

  @Override
  public Serializer<T> serializer() {
    return this::write;
  }

  @Override
  public Deserializer<T> deserializer() {
    return this::read;
  }

  private byte @Nullable [] write(String topic, @Nullable T value) {
    if (value == null) {
      return null;
    }
    PayloadWriter<T> writer = loaded(writers, topic, () -> loadWriter(topic + subjectSuffix));
    try {
      return writer.write(topic, value);
    } catch (IOException | RuntimeException e) {
      throw new SerializationException(
          "the record does not match the schema of "
              + topic
              + subjectSuffix
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private @Nullable T read(String topic, byte @Nullable [] bytes) {
    if (bytes == null) {
      return null;
    }
    int id = SchemaPrefix.idOf(ByteBuffer.wrap(bytes));
    if (id == 0) {
      throw new SerializationException(
          "a record from " + topic + " does not start with a zero byte and a schema ID");
    }
    PayloadReader<T> reader = reader(new TopicSchema(topic, id));
    try {
      return reader.read(topic, Arrays.copyOfRange(bytes, SchemaPrefix.BYTES, bytes.length));
    } catch (IOException | RuntimeException e) {
      throw new SerializationException(
          "cannot read a record with schema %s from %s: %s".formatted(id, topic, e.getMessage()),
          e);
    }
  }

  /**
   * The cached result. A failed lookup is started again, so a restarted stream gets a new attempt.
   */
  private static <K, V> V loaded(
      LruCache<K, CompletableFuture<V>> cache, K key, Supplier<CompletableFuture<V>> load) {
    CompletableFuture<V> result = cache.find(key);
    if (result != null && result.isDone()) {
      if (!result.isCompletedExceptionally()) {
        return result.join();
      }
      cache.remove(key);
    }
    throw new SchemaPendingException(cache.findOrAdd(key, load).minimalCompletionStage());
  }

  private CompletableFuture<PayloadWriter<T>> loadWriter(String subject) {
    return registry.start(
        "get a schema ID for the subject " + subject,
        () -> {
          int id = registry.versionOf(subject, format.schema()).required("id").asInt();
          PayloadWriter<T> payloads = format.writer();
          return (topic, value) ->
              SchemaPrefix.prepend(id, ByteBuffer.wrap(payloads.write(topic, value)));
        });
  }

  private PayloadReader<T> reader(TopicSchema key) {
    PayloadReader<T> reader =
        loaded(
            readers,
            key,
            () ->
                registry.start(
                    "fetch schema " + key.id() + " for the topic " + key.topic(),
                    () -> fetchReader(key)));
    if (reader instanceof UnknownId<T> unknown && unknown.isStale(registry.clock())) {
      readers.remove(key);
      return reader(key);
    }
    return reader;
  }

  private PayloadReader<T> fetchReader(TopicSchema key) throws IOException, InterruptedException {
    JsonNode written;
    try {
      written = registry.client().serializedWithId(key.id());
    } catch (FileNotFoundException e) {
      if (!(e.getCause() instanceof RegistryException refusal)
          || refusal.code() != SCHEMA_NOT_FOUND) {
        throw e;
      }
      // A missing ACL and the wrong registry give the same response. The record is at fault only
      // if this user can read the topic's subject here.
      var _ = registry.client().versions(key.topic() + subjectSuffix);
      return new UnknownId<>(registry.clock().nanoTime(), new AtomicBoolean());
    }
    if (!written.path("schema").isTextual()) {
      throw new IOException("the registry's response contains no schema");
    }
    String type = written.path("schemaType").asText(SchemaType.AVRO.name());
    if (type.equals(format.type().name())) {
      return format.reader(written);
    }
    return (topic, payload) -> {
      throw new IOException("the schema type is " + type + ", not " + format.type());
    };
  }
}
