package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.handler.record.TopicSchemas;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that records of this broker's partitions may have, as the registry says. Only those
 * that may be used are kept, so clients cannot fill the memory, and a schema that was refused can
 * be used as soon as it is registered. While the registry does not respond, known ones stay usable.
 */
public final class RegisteredSchemas implements TopicSchemas {
  /** Beyond it all are looked up again. */
  private static final int KNOWN_MAX = 10_000;

  /** When a known schema is looked up again, because it may have been deleted. */
  private static final long FRESH_NANOS = Duration.ofMinutes(1).toNanos();

  private final NodeRegistry registry;
  private final Clock clock;
  private final PayloadReader reader;

  /** When each schema was last looked up. */
  private final Map<Use, Long> known = new ConcurrentHashMap<>();

  private record Use(Payloads payloads, NamedSchema schema) implements Comparable<Use> {
    private static final Comparator<Use> ORDER =
        Comparator.comparing(Use::payloads).thenComparing(Use::schema);

    @Override
    public int compareTo(Use other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * @param schemasBytesMax what all schemas in the registry may take
   */
  public RegisteredSchemas(NodeRegistry registry, Clock clock, long schemasBytesMax) {
    this.registry = registry;
    this.clock = clock;
    this.reader = new PayloadReader(registry, clock, schemasBytesMax);
  }

  @Override
  public @Nullable String problem(
      Payloads payloads, NamedSchema schema, RequestAccess client, String payer) {
    Use use = new Use(payloads, schema);
    Long sinceNanos = known.get(use);
    if (sinceNanos == null) {
      return null;
    }
    long now = clock.nanoTime();
    if (now - sinceNanos > FRESH_NANOS && known.replace(use, sinceNanos, now)) {
      // The request does not wait for the refresh.
      var _ = find(payloads, Set.of(schema), client.detached(), payer);
    }
    return "";
  }

  @Override
  public CompletionStage<Map<NamedSchema, String>> find(
      Payloads payloads, Set<NamedSchema> schemas, RequestAccess client, String payer) {
    return registry
        .answerBroker(
            ValidationReads.call(
                ValidationReads.PROBLEMS,
                Map.of(
                    ValidationReads.TOPIC,
                    payloads.topic(),
                    ValidationReads.PART,
                    payloads.areKeys() ? "key" : "value",
                    ValidationReads.SUBJECTS,
                    payloads.subjects().name()),
                schemas.stream()),
            client,
            payer)
        .thenApply(reply -> keep(payloads, schemas, RemoteRegistry.read(reply)));
  }

  private Map<NamedSchema, String> keep(
      Payloads payloads, Set<NamedSchema> schemas, JsonNode problems) {
    if (known.size() > KNOWN_MAX) {
      known.clear();
    }
    Map<NamedSchema, String> found = new HashMap<>();
    for (NamedSchema schema : schemas) {
      JsonNode answer = problems.required(schema.toString());
      reader.isNow(schema, answer.path(ValidationReads.GUID).asText());
      String problem = answer.path(ValidationReads.PROBLEM).asText();
      found.put(schema, problem);
      Use use = new Use(payloads, schema);
      if (problem.isEmpty()) {
        known.put(use, clock.nanoTime());
      } else {
        known.remove(use);
      }
    }
    return found;
  }

  @Override
  public CompletionStage<List<RecordError>> read(
      ValidatedBatches batches,
      @Nullable Set<NamedSchema> keys,
      @Nullable Set<NamedSchema> values,
      RequestAccess client,
      String payer) {
    return reader.read(
        batches,
        keys != null,
        values != null,
        Stream.of(keys, values)
            .flatMap(one -> one == null ? Stream.of() : one.stream())
            .distinct()
            .toList(),
        client,
        payer);
  }
}
