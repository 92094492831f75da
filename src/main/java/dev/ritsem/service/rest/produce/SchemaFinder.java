package dev.ritsem.service.rest.produce;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.format.SchemaChoice;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SubjectLength;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.RecordNames;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the schemas that requests to one topic name.
 *
 * @param registry with the permissions of the user
 * @param threads for reading the names of records from a schema
 */
record SchemaFinder(RemoteRegistry registry, String topic, AttemptExecutor threads) {
  private static final int UNPROCESSABLE = 422;

  /** The code of REST Proxy for a schema that cannot be used. */
  private static final int MISSING_SCHEMA = 42_201;

  static HttpException unusable(String reason) {
    return new HttpException(UNPROCESSABLE, MISSING_SCHEMA, reason);
  }

  static SchemaType typeOf(JsonNode schema) {
    return SchemaType.valueOf(schema.path("schemaType").asText(SchemaType.AVRO.name()));
  }

  /**
   * Finds a schema, or registers its text.
   *
   * @param part {@code key} or {@code value}
   * @param memory is charged with a text that waits for a thread, until the caller closes it
   * @return the version, as the registry describes one
   */
  CompletionStage<JsonNode> find(SchemaChoice choice, String part, PeakMemory memory) {
    return CompletableFuture.completedFuture(choice)
        .thenAccept(SchemaFinder::checkText)
        .thenCompose(checked -> subject(choice, part, memory))
        .thenCompose(subject -> find(SubjectLength.checked(subject), choice))
        .thenApply(found -> {
          if (choice.type() != null && choice.type() != typeOf(found)) {
            throw unusable(
                "schema %s is of type %s, not %s"
                    .formatted(found.path("id"), typeOf(found), choice.type()));
          }
          return found;
        });
  }

  /** Refuses as the registry would, but before the text is parsed for its name, or escaped. */
  private static void checkText(SchemaChoice choice) {
    String text = choice.text();
    if (text == null) {
      return;
    }
    try {
      Objects.requireNonNullElse(choice.type(), SchemaType.AVRO).checkSize(text, List.of());
    } catch (InvalidSchemaException e) {
      throw RegistryException.badSchema(String.valueOf(e.getMessage()));
    }
  }

  private CompletionStage<JsonNode> find(String subject, SchemaChoice choice) {
    Integer id = choice.id();
    if (choice.text() != null) {
      return registry
          .call(
              "POST /subjects/{subject}/versions",
              Map.of("subject", subject),
              Map.of(),
              body(choice))
          .thenCompose(registered -> version(subject, registered.path("version").asText()));
    }
    if (id == null) {
      return version(subject, Objects.toString(choice.version(), "latest"));
    }
    return withId(id, Map.of("subject", subject))
        .thenApply(found -> {
          if (!found.has("subject")) {
            throw unusable("schema %s is not registered under subject %s".formatted(id, subject));
          }
          return ((ObjectNode) found).put("id", id);
        });
  }

  private CompletionStage<String> subject(SchemaChoice choice, String part, PeakMemory memory) {
    if (choice.subject() != null || choice.strategy() == SchemaChoice.Strategy.TOPIC_NAME) {
      return CompletableFuture.completedFuture(
          Objects.requireNonNullElse(choice.subject(), topic + "-" + part));
    }
    Integer id = choice.id();
    CompletionStage<JsonNode> schema =
        id == null ? CompletableFuture.completedFuture(body(choice)) : withId(id, Map.of());
    String prefix = choice.strategy() == SchemaChoice.Strategy.RECORD_NAME ? "" : topic + "-";
    return schema
        .thenCompose(found -> names(typeOf(found), found.path("schema").asText(""), memory))
        .thenApply(names -> {
          if (names.isEmpty()) {
            throw unusable(choice.strategy() + " requires the text or id of a named schema");
          }
          return prefix + names.get(0);
        });
  }

  private CompletionStage<List<String>> names(SchemaType type, String text, PeakMemory memory) {
    memory.holdSchemaTextWhileWaiting((long) Character.BYTES * text.length());
    return threads.attempt(() -> RecordNames.of(type, text));
  }

  private static JsonNode body(SchemaChoice choice) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("schema", choice.text())
        .put("schemaType", Objects.requireNonNullElse(choice.type(), SchemaType.AVRO).name());
  }

  private CompletionStage<JsonNode> withId(int id, Map<String, String> parameters) {
    return registry.call(
        "GET /schemas/ids/{id}", Map.of("id", Integer.toString(id)), parameters, NullNode.instance);
  }

  private CompletionStage<JsonNode> version(String subject, String version) {
    return registry.call(
        "GET /subjects/{subject}/versions/{version}",
        Map.of("subject", subject, "version", version),
        Map.of(),
        NullNode.instance);
  }
}
