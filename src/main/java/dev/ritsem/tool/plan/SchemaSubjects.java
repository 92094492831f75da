package dev.ritsem.tool.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/** Reads and changes the subjects of a cluster's schema registry. Not thread-safe. */
public final class SchemaSubjects {
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int UNUSABLE = 422;
  private static final String LEVEL = "compatibilityLevel";
  private static final String DEFAULT_LEVEL = "BACKWARD";

  private final RemoteRegistry registry;

  /** The numbers that versions of the files have in the registry; empty while one is looked up. */
  private final Map<WantedVersion, Optional<Integer>> numbers = new HashMap<>();

  public SchemaSubjects(RemoteRegistry registry) {
    this.registry = registry;
  }

  PresentSubject present(WantedSchema wanted, SchemaGraph files) {
    numbers.keySet().removeAll(wanted.versions());
    boolean exists =
        find(
                "GET /subjects/{subject}/versions",
                Map.of("subject", wanted.subject()),
                NullNode.instance)
            != null;
    int registered = exists ? wanted.versions().size() : 0;
    while (registered > 0 && number(wanted.versions().get(registered - 1), files).isEmpty()) {
      registered--;
    }
    return new PresentSubject(exists, registered, compatibility(wanted.subject()));
  }

  /** The number that a version of the files has in the registry; empty if it is not there. */
  private Optional<Integer> number(WantedVersion version, SchemaGraph files) {
    if (numbers.containsKey(version)) {
      return numbers.get(version);
    }
    numbers.put(version, Optional.empty());
    Optional<Integer> number =
        body(version, files)
            // With a reference that is not there yet, the schema is not valid.
            .map(body ->
                find(
                    "POST /subjects/{subject}",
                    Map.of("subject", version.subject()),
                    body,
                    Set.of(NOT_FOUND, UNUSABLE)))
            .map(found -> found.path("version").asInt());
    numbers.compute(version, (same, none) -> number.isPresent() ? number : null);
    return number;
  }

  /** A version with the registry's numbers in its references; empty if one of them is not there. */
  private Optional<JsonNode> body(WantedVersion version, SchemaGraph files) {
    JsonNode body = version.body().deepCopy();
    for (JsonNode reference : body.path("references")) {
      WantedVersion used = files.numbered(version, reference).orElse(null);
      if (used != null) {
        Optional<Integer> number = number(used, files);
        if (number.isEmpty()) {
          return Optional.empty();
        }
        ((ObjectNode) reference).put("version", number.get());
      }
    }
    return Optional.of(body);
  }

  private JsonNode body(NewSchema schema) {
    return body(schema.version(), schema.files())
        .orElseThrow(
            () -> new InvalidRequestException("a referenced version is missing from the registry"));
  }

  /** The registry's global configuration as a body for PUT /config; empty if it is the default. */
  public Optional<String> globalConfig() {
    ObjectNode config = JsonNodeFactory.instance.objectNode();
    if (find("GET /config", Map.of(), NullNode.instance) instanceof ObjectNode found) {
      config.setAll(found);
    }
    JsonNode level = config.remove(LEVEL);
    if (level != null && !level.asText().equals(DEFAULT_LEVEL)) {
      config.set("compatibility", level);
    }
    return config.isEmpty() ? Optional.empty() : Optional.of(config.toString());
  }

  /** The subject's own level; null if it has none. */
  @Nullable String compatibility(String subject) {
    JsonNode level = find("GET /config/{subject}", Map.of("subject", subject), NullNode.instance);
    return level == null ? null : level.path(LEVEL).asText(null);
  }

  /**
   * The specifications of documents for all subjects: the latest version of each, and the earlier
   * ones that these refer to.
   */
  public SortedMap<String, Map<String, Object>> specs() {
    SortedMap<String, SortedMap<Integer, JsonNode>> subjects = new TreeMap<>();
    // One by one, because the registry limits the size of a list with schemas.
    Deque<JsonNode> open = new ArrayDeque<>();
    for (JsonNode name :
        AdminAnswers.get(
            future(registry.call("GET /subjects", Map.of(), Map.of(), NullNode.instance)))) {
      version(name.asText(), "latest").ifPresent(open::add);
    }
    Set<List<String>> requested = new HashSet<>();
    while (!open.isEmpty()) {
      JsonNode version = open.remove();
      String subject = version.path("subject").asText();
      subjects
          .computeIfAbsent(subject, first -> new TreeMap<>())
          .put(version.path("version").asInt(), version);
      for (JsonNode reference : version.path("references")) {
        String used = WantedVersion.inContextOf(subject, reference.path("subject").asText());
        String number = reference.path("version").asText();
        if (requested.add(List.of(used, number))) {
          version(used, number).ifPresent(open::add);
        }
      }
    }
    SortedMap<String, Map<String, Object>> specs = new TreeMap<>();
    subjects.forEach((subject, versions) ->
        specs.put(
            subject,
            SubjectDocument.write(List.copyOf(versions.values()), compatibility(subject))));
    return specs;
  }

  private Optional<JsonNode> version(String subject, String number) {
    return Optional.ofNullable(
        find(
            "GET /subjects/{subject}/versions/{version}",
            Map.of("subject", subject, "version", number),
            NullNode.instance));
  }

  /** Null if the registry does not have it. */
  private @Nullable JsonNode find(String operation, Map<String, String> values, JsonNode body) {
    return find(operation, values, body, Set.of(NOT_FOUND));
  }

  private @Nullable JsonNode find(
      String operation, Map<String, String> values, JsonNode body, Set<Integer> missing) {
    return AdminAnswers.get(
        future(
            registry
                .call(operation, values, Map.of(), body)
                .exceptionally(failure -> {
                  if (hasStatus(failure, missing)) {
                    return null;
                  }
                  throw exception(failure);
                })));
  }

  private static boolean hasStatus(Throwable failure, Set<Integer> statuses) {
    return CompletionCause.of(failure) instanceof RegistryException fault
        && statuses.contains(fault.status());
  }

  /** A restored version may break the present level, or have names that are no longer valid. */
  CompletionStage<?> register(NewSchema schema) {
    JsonNode body = body(schema);
    Function<Boolean, CompletionStage<JsonNode>> post =
        force ->
            registry.call(
                "POST /subjects/{subject}/versions",
                Map.of("subject", schema.version().subject()),
                Map.of("force", force.toString()),
                body);
    return future(
        post.apply(false)
            .exceptionallyCompose(failure ->
                schema.isRestored() && hasStatus(failure, Set.of(CONFLICT, UNUSABLE))
                    ? post.apply(true)
                    : CompletableFuture.failedStage(failure)));
  }

  /** Fails with the reasons if the subject does not take the schema. */
  CompletionStage<?> check(NewSchema schema) {
    return future(
        registry
            .call(
                "POST /compatibility/subjects/{subject}/versions",
                Map.of("subject", schema.version().subject()),
                Map.of("verbose", "true", "level", Objects.requireNonNullElse(schema.level(), "")),
                body(schema))
            .thenApply(result -> {
              if (!result.path("is_compatible").asBoolean()) {
                StringJoiner reasons = new StringJoiner("; ");
                result.path("messages").forEach(reason -> reasons.add(reason.asText()));
                throw new InvalidRequestException(reasons.toString());
              }
              return result;
            }));
  }

  CompletionStage<?> setCompatibility(String subject, String level) {
    return future(
        registry.call(
            "PUT /config/{subject}",
            Map.of("subject", subject),
            Map.of(),
            JsonNodeFactory.instance.objectNode().put("compatibility", level)));
  }

  private static <T> CompletionStage<T> future(CompletionStage<T> response) {
    return response.exceptionallyCompose(
        failure -> CompletableFuture.failedStage(exception(failure)));
  }

  private static KafkaException exception(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    return cause instanceof KafkaException known
        ? known
        : new InvalidRequestException(String.valueOf(cause.getMessage()), cause);
  }
}
