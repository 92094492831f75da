package dev.ritsem.service.console.action;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** What users do with the schemas of the cluster's registry. It is read by its own paths. */
final class SchemaActions {
  /** A schema has to fit into one record of its topic. */
  private static final int BODY_BYTES_MAX = 1_000_000;

  private static final String SUBJECT = "/api/schemas/{subject}";

  private SchemaActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "register-schema",
            HttpRoute.change(
                HttpMethod.POST,
                SUBJECT,
                "Registers a schema, as the registry does.",
                BODY_BYTES_MAX),
            new Permission(AclOperation.WRITE, ResourceType.TOPIC, "--write"),
            SchemaActions::register),
        new ConsoleAction(
            "change-compatibility",
            HttpRoute.change(
                HttpMethod.PUT,
                SUBJECT + "/compatibility",
                "Sets the compatibility level of a subject.",
                BODY_BYTES_MAX),
            new Permission(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "--alter"),
            SchemaActions::changeCompatibility),
        new ConsoleAction(
            "delete-schemas",
            HttpRoute.change(
                HttpMethod.DELETE,
                SUBJECT,
                "Deletes a subject; records with its schemas stay readable.",
                0),
            new Permission(AclOperation.DELETE, ResourceType.TOPIC, "--delete"),
            SchemaActions::delete));
  }

  private static CompletionStage<Outcome> register(HttpCall call, UserCluster cluster) {
    String subject = call.part("subject");
    return cluster
        .registry()
        .call(
            "POST /subjects/{subject}/versions", Map.of("subject", subject), Map.of(), call.json())
        .thenApply(schema ->
            Outcome.recorded(
                "Registered %s version %s with ID %s."
                    .formatted(subject, schema.path("version").asInt(), schema.path("id").asInt()),
                "schema",
                subject,
                "version %s registered".formatted(schema.path("version").asInt())));
  }

  private static CompletionStage<Outcome> changeCompatibility(HttpCall call, UserCluster cluster) {
    String subject = call.part("subject");
    String level = ActionBody.of(call).text("compatibility");
    return cluster
        .registry()
        .call(
            "PUT /config/{subject}",
            Map.of("subject", subject),
            Map.of(),
            JsonNodeFactory.instance.objectNode().put("compatibility", level))
        .thenApply(config ->
            Outcome.recorded(
                "Set the compatibility level of %s to %s.".formatted(subject, level),
                "schema",
                subject,
                "compatibility level set to " + level));
  }

  private static CompletionStage<Outcome> delete(HttpCall call, UserCluster cluster) {
    String subject = call.part("subject");
    return cluster
        .registry()
        .call("DELETE /subjects/{subject}", Map.of("subject", subject), Map.of(), NullNode.instance)
        .thenApply(JsonNode::size)
        .thenApply(versions ->
            Outcome.recorded(
                "Deleted %s, versions: %s.".formatted(subject, versions),
                "schema",
                subject,
                "deleted, versions: %s".formatted(versions)));
  }
}
