package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.schema.LimitedJson;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaLimitException;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Turns values in JSON into those of a schema, in Confluent's format: a zero byte, the id of the
 * schema in four bytes, and the value.
 *
 * @param id of the schema in the registry
 */
public record ValueEncoder(int id, ParsedSchema schema) {
  private static final int NOT_FOUND = 404;
  private static final long WORK_NANOS = Duration.ofSeconds(10).toNanos();
  private static final JsonMapper JSON =
      JsonMapper.builder(
              UntrustedJson.factory()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxTokenCount(UntrustedJson.VALUE_TOKENS_MAX)
                          .build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /**
   * Uses the latest schema of the values of a topic; empty if the registry has none.
   *
   * @param threads wait for the registry
   * @param memory is charged while the schema is parsed and used
   */
  public static <T> CompletionStage<Optional<T>> ofValues(
      String topic,
      RemoteRegistry registry,
      Executor threads,
      PeakMemory memory,
      Function<ValueEncoder, T> use) {
    return registry
        .call(
            "GET /subjects/{subject}/versions/{version}",
            Map.of("subject", topic + "-value", "version", "latest"),
            Map.of(),
            NullNode.instance)
        .thenApplyAsync(
            latest -> {
              try (memory) {
                return Optional.of(use.apply(read(latest, registry, memory)));
              }
            },
            threads)
        .handle(
            (found, failure) ->
                failure != null
                        && CompletionCause.of(failure) instanceof RegistryException fault
                        && fault.status() == NOT_FOUND
                    ? CompletableFuture.completedFuture(Optional.<T>empty())
                    : failure == null
                        ? CompletableFuture.completedFuture(found)
                        : CompletableFuture.<Optional<T>>failedFuture(failure))
        .thenCompose(found -> found);
  }

  /**
   * Reads a schema with those that it refers to. Blocks.
   *
   * @param schema with its id, as the registry returns a version
   * @throws IllegalArgumentException if it is not valid
   * @throws UncheckedIOException if a reference cannot be read
   */
  public static ValueEncoder read(JsonNode schema, RemoteRegistry registry, PeakMemory memory) {
    try {
      return new ValueEncoder(
          schema.path("id").asInt(), new ClusterLookup(registry).parse(schema, memory).schema());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while reading a schema", e);
    }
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
