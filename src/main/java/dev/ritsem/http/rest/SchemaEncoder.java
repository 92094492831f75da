package dev.ritsem.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.http.HttpFault;
import dev.ritsem.http.rest.SchemaFields.Field;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.Clock;
import dev.ritsem.model.FairExecutor;
import dev.ritsem.model.IdleThreads;
import dev.ritsem.registry.RemoteRegistry;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.schema.InvalidSchemaException;
import dev.ritsem.schema.ParsedSchema;
import dev.ritsem.schema.SchemaType;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.forwarding.UserBrokers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys and values that come as JSON, with schemas of the cluster's registry, which the user
 * may use. The bytes are those of Confluent's serialisers: a zero, the id, and the value. A schema
 * can make this slow, so it has threads of its own, on which users take turns.
 */
final class SchemaEncoder {
  private static final int PREFIX_BYTES = 5;
  private static final int THREADS = 2;

  /** A request that takes longer is refused. */
  private static final long WORK_NANOS = Duration.ofSeconds(10).toNanos();

  /** After this time it is the turn of another user. */
  private static final long TURN_NANOS = Duration.ofMillis(20).toNanos();

  /** Of a key or value as JSON. It is compared with its schema as a tree, many times as large. */
  private static final int JSON_BYTES_MAX = 4_000_000;

  private static final int TOO_LONG = 413;
  private static final int UNPROCESSABLE = 422;

  /** The codes of REST proxies. */
  private static final int MISSING_SCHEMA = 42_201;

  private static final int BAD_VALUE = 42_203;

  private final BrokerClient brokers;
  private final BrokerId self;
  private final Clock clock;
  private final FairExecutor turns =
      FairExecutor.inOrder(IdleThreads.of("ritsem-rest-schemas", THREADS), THREADS);

  SchemaEncoder(BrokerClient brokers, BrokerId self, Clock clock) {
    this.brokers = brokers;
    this.self = self;
    this.clock = clock;
  }

  /** A schema with its id. */
  private record Known(int id, ParsedSchema schema) {}

  /**
   * Encoded records.
   *
   * @param keySchema the id of its schema; null without keys
   */
  record Encoded(
      List<RecordToWrite> records, @Nullable Integer keySchema, @Nullable Integer valueSchema) {}

  /**
   * Encodes records whose keys and values are JSON.
   *
   * @param owner whose turns it takes
   * @return fails with an {@link HttpFault} if a schema is missing, or something does not fit it
   */
  CompletionStage<Encoded> encode(
      RequestAccess user,
      Object owner,
      String topic,
      SchemaType type,
      SchemaFields fields,
      List<RecordToWrite> records) {
    RemoteRegistry registry =
        new RemoteRegistry(new UserBrokers(brokers, self, user, "http"), self);
    Executor threads = task -> turns.place(owner).execute(task);
    boolean hasKeys = records.stream().anyMatch(record -> record.key() != null);
    boolean hasValues = records.stream().anyMatch(record -> record.value() != null);
    return find(registry, topic + "-key", type, fields.key(), hasKeys, threads)
        .thenCombine(
            find(registry, topic + "-value", type, fields.value(), hasValues, threads),
            (key, value) -> new Encoding(records, key, value, threads))
        .thenCompose(Encoding::next);
  }

  /** The records of one request, in several turns if they take long. */
  private final class Encoding {
    private final List<RecordToWrite> given;
    private final @Nullable Known key;
    private final @Nullable Known value;
    private final Executor threads;
    private final List<RecordToWrite> done = new ArrayList<>();
    private long workedNanos;

    Encoding(
        List<RecordToWrite> given, @Nullable Known key, @Nullable Known value, Executor threads) {
      this.given = given;
      this.key = key;
      this.value = value;
      this.threads = threads;
    }

    CompletionStage<Encoded> next() {
      if (done.size() == given.size()) {
        return CompletableFuture.completedFuture(new Encoded(done, idOf(key), idOf(value)));
      }
      if (workedNanos > WORK_NANOS) {
        throw new HttpFault(
            TOO_LONG,
            "encoding these records with their schema takes too long: send fewer at once");
      }
      return CompletableFuture.runAsync(this::turn, threads).thenCompose(ended -> next());
    }

    private void turn() {
      long begun = clock.nanoTime();
      long nanos = 0;
      while (done.size() < given.size() && nanos <= TURN_NANOS) {
        RecordToWrite record = given.get(done.size());
        done.add(
            new RecordToWrite(
                record.partition(),
                encoded(key, record.key()),
                encoded(value, record.value()),
                record.headers(),
                record.timestampMs()));
        nanos = clock.nanoTime() - begun;
      }
      workedNanos += nanos;
    }
  }

  private static @Nullable Integer idOf(@Nullable Known known) {
    return known == null ? null : known.id();
  }

  private static CompletionStage<@Nullable Known> find(
      RemoteRegistry registry,
      String subject,
      SchemaType type,
      Field field,
      boolean isNeeded,
      Executor threads) {
    if (field.isMissing()) {
      if (isNeeded) {
        throw new HttpFault(
            UNPROCESSABLE,
            MISSING_SCHEMA,
            "%s has no schema: send %s_schema_id, or the schema itself as %s_schema"
                .formatted(subject, partOf(subject), partOf(subject)));
      }
      return CompletableFuture.completedFuture(null);
    }
    Integer id = field.id();
    return id == null
        ? register(registry, subject, type, field, threads)
        : get(registry, id, threads);
  }

  private static String partOf(String subject) {
    return subject.substring(subject.lastIndexOf('-') + 1);
  }

  private static CompletionStage<@Nullable Known> register(
      RemoteRegistry registry, String subject, SchemaType type, Field field, Executor threads) {
    String text = String.valueOf(field.text());
    ObjectNode body =
        JsonNodeFactory.instance.objectNode().put("schema", text).put("schemaType", type.name());
    return registry
        .call("POST /subjects/{subject}/versions", Map.of("subject", subject), Map.of(), body)
        .thenApplyAsync(
            response -> new Known(response.path("id").asInt(), parsed(type, text)), threads);
  }

  private static CompletionStage<@Nullable Known> get(
      RemoteRegistry registry, int id, Executor threads) {
    return registry
        .call(
            "GET /schemas/ids/{id}",
            Map.of("id", Integer.toString(id)),
            Map.of(),
            NullNode.instance)
        .thenApplyAsync(response -> new Known(id, parsed(response)), threads);
  }

  private static ParsedSchema parsed(JsonNode schema) {
    if (!schema.path("references").isEmpty()) {
      throw new HttpFault(
          UNPROCESSABLE, MISSING_SCHEMA, "schemas with references cannot be used over HTTP");
    }
    return parsed(
        SchemaType.valueOf(schema.path("schemaType").asText(SchemaType.AVRO.name())),
        schema.path("schema").asText());
  }

  private static ParsedSchema parsed(SchemaType type, String text) {
    try {
      return type.parse(text, List.of());
    } catch (InvalidSchemaException e) {
      throw new HttpFault(UNPROCESSABLE, MISSING_SCHEMA, String.valueOf(e.getMessage()));
    }
  }

  // Values that do not fit make the libraries throw many kinds of exceptions.
  @SuppressWarnings("IllegalCatch")
  private static @Nullable ByteBuffer encoded(@Nullable Known known, @Nullable ByteBuffer json) {
    if (known == null || json == null) {
      return json;
    }
    if (json.remaining() > JSON_BYTES_MAX) {
      throw new HttpFault(
          TOO_LONG,
          "a value with a schema has at most %,d bytes as JSON".formatted(JSON_BYTES_MAX));
    }
    try {
      byte[] value =
          known.schema().bytesOf(StandardCharsets.UTF_8.decode(json.duplicate()).toString());
      return ByteBuffer.allocate(PREFIX_BYTES + value.length)
          .put((byte) 0)
          .putInt(known.id())
          .put(value)
          .flip();
    } catch (IOException | RuntimeException e) {
      throw new HttpFault(
          UNPROCESSABLE,
          BAD_VALUE,
          "a value does not fit schema %d: %s".formatted(known.id(), e.getMessage()));
    }
  }
}
