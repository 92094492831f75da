package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.HeapGuard;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TaskAttempt;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.schema.LimitedJson;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaCache;
import dev.ritsem.wire.schema.SchemaLimitException;
import dev.ritsem.wire.schema.UntrustedJson;
import dev.ritsem.wire.schema.ValueMemory;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NetworkException;

/**
 * Turns values in JSON into those of a schema, in Confluent's format: a zero byte, the id of the
 * schema in four bytes, and the value.
 *
 * @param id of the schema in the registry
 */
public record ValueEncoder(int id, ParsedSchema schema) {
  /**
   * What encoding can take for a byte of JSON: the copies of a long string with a character beyond
   * Latin-1, or an error of Protobuf's parser that quotes the whole value.
   */
  public static final long ENCODING_BYTES_PER_BYTE = 16;

  private static final int NOT_FOUND = 404;
  private static final long WORK_NANOS = Duration.ofSeconds(10).toNanos();
  private static final JsonMapper JSON =
      UntrustedJson.valueMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /**
   * Uses the latest schema of the values of a topic; empty if the registry has none.
   *
   * @param threads parse the schema and use it
   * @param memory is charged while the schema is read, parsed and used
   * @param use may be abandoned and run again, so it must have no effects
   */
  public static <T> CompletionStage<Optional<T>> ofValues(
      String topic,
      RemoteRegistry registry,
      AttemptExecutor threads,
      PeakMemory memory,
      Function<ValueEncoder, T> use) {
    return registry
        .call(
            "GET /subjects/{subject}/versions/{version}",
            Map.of("subject", topic + "-value", "version", "latest"),
            Map.of(),
            NullNode.instance)
        .thenCompose(latest -> fetch(latest, registry, threads, memory))
        .thenCompose(
            parsing -> threads.attempt(() -> Optional.of(apply(use, parsing.get(), memory))))
        .whenComplete((found, failure) -> memory.close())
        .handle((found, failure) ->
            failure != null
                    && CompletionCause.of(failure) instanceof RegistryException fault
                    && fault.status() == NOT_FOUND
                ? CompletableFuture.completedFuture(Optional.<T>empty())
                : failure == null
                    ? CompletableFuture.completedFuture(found)
                    : CompletableFuture.<Optional<T>>failedFuture(failure))
        .thenCompose(found -> found);
  }

  private static <T> T apply(
      Function<ValueEncoder, T> use, ValueEncoder encoder, PeakMemory memory) {
    return memory.guarded(() -> use.apply(encoder));
  }

  /**
   * Reads the schemas that a schema refers to, without blocking.
   *
   * @param schema with its id, as the registry returns a version
   * @param threads parse the registry's responses
   * @param memory is charged until the caller closes it
   * @return parses the schema, which may take long, and throws an {@link IllegalArgumentException}
   *     if it is not valid. The stage fails with the same if a reference is missing or refused, and
   *     with a {@link NetworkException} if the registry is unavailable
   */
  public static CompletionStage<Supplier<ValueEncoder>> fetch(
      JsonNode schema, RemoteRegistry registry, Executor threads, PeakMemory memory) {
    int id = schema.path("id").asInt();
    return ReferenceWalk.from(schema, new ClusterLookup(registry)::requestVersion, threads, memory)
        .handle((texts, failure) -> {
          if (failure != null) {
            throw notFetched(CompletionCause.of(failure));
          }
          return () -> new ValueEncoder(id, parse(texts, memory));
        });
  }

  private static ParsedSchema parse(SchemaTexts texts, PeakMemory memory) {
    SchemaLookup.Parsed parsed = texts.parse(memory);
    memory.holdSchemaWhileWaiting(parsed.length() * SchemaCache.BYTES_PER_CHARACTER);
    return parsed.schema();
  }

  private static RuntimeException notFetched(Throwable cause) {
    if (!(cause instanceof IOException failure)) {
      return new CompletionException(cause);
    }
    String problem = "a reference cannot be read: " + failure.getMessage();
    return failure instanceof FileNotFoundException || RegistryClient.isFinal(failure)
        ? new IllegalArgumentException(problem, failure)
        : new NetworkException(problem, failure);
  }

  /**
   * A value in JSON that fits the schema, from which a person can begin; {@code {}} if it is huge.
   */
  public String example() {
    try (LimitedJson text = new LimitedJson()) {
      JSON.writerWithDefaultPrettyPrinter().writeValue(text, schema.example());
      return text.toString(StandardCharsets.UTF_8);
    } catch (IOException | SchemaLimitException tooLarge) {
      return "{}";
    }
  }

  /**
   * The bytes of a value.
   *
   * @throws InvalidRequestException if it is no JSON or does not fit the schema; says where
   */
  public ByteBuffer encode(String json) {
    return encode(json, () -> false);
  }

  /** The same, but gives up on an expensive schema after 10 s. */
  public ByteBuffer encode(String json, Clock clock) {
    long begun = clock.nanoTime();
    return encode(json, () -> clock.nanoTime() - begun > WORK_NANOS);
  }

  private ByteBuffer encode(String json, BooleanSupplier isTimeUp) {
    long textBytes = ENCODING_BYTES_PER_BYTE * json.length();
    TaskAttempt.leaveQuickThreadsFor(textBytes);
    HeapGuard.currentMemory().hold(PeakMemory.Buffer.SHOWN, textBytes + ValueMemory.ofTree(json));
    try {
      ByteBuffer value = schema.readJson(JSON.readTree(json), isTimeUp);
      return ByteBuffer.wrap(SchemaPrefix.prepend(id, value));
    } catch (JsonProcessingException e) {
      throw new InvalidRequestException("The value is not JSON: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new InvalidRequestException(
          "The value does not match schema %s: %s".formatted(id, e.getMessage()), e);
    }
  }
}
