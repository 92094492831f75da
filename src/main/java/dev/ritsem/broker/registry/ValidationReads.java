package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.log.config.SchemaValidation.Subjects;
import dev.ritsem.broker.registry.SchemaIds.Registered;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.schema.RecordNames;
import dev.ritsem.wire.schema.SchemaType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What brokers ask to validate the records of their clients. Clients cannot ask it, because it does
 * not depend on their permissions.
 */
final class ValidationReads {
  static final String SCHEMA = "schema";
  static final String TOPIC = "topic";
  static final String PART = "part";
  static final String SUBJECTS = "subjects";
  static final String TYPE = "type";
  static final String TEXT = "text";
  static final String REFERENCES = "references";
  static final String PROBLEM = "problem";
  static final String GUID = "guid";

  /**
   * What is wrong with schemas for the keys or values of a topic: by schema, a sentence, and its
   * global id.
   */
  static final RegistryOperation PROBLEMS =
      RegistryOperation.read(
          "BROKER", "/problems", "Which schemas records may not use.", ValidationReads::problems);

  /** A schema with all that it uses. */
  static final RegistryOperation CONTENT =
      RegistryOperation.read(
          "BROKER", "/content", "A schema with its references.", ValidationReads::content);

  static final List<RegistryOperation> ALL = List.of(PROBLEMS, CONTENT);

  private ValidationReads() {}

  private static RegistryReply problems(RegistrySession session) {
    ObjectNode problems = JsonNodeFactory.instance.objectNode();
    for (String schema : session.call().parameters().getOrDefault(SCHEMA, List.of())) {
      session.deadline().check();
      Registered found = registered(session.state(), schema).orElse(null);
      problems
          .putObject(schema)
          .put(PROBLEM, problem(session, schema, found))
          .put(GUID, found == null ? "" : found.guid().toString());
    }
    return RegistryReply.json(problems);
  }

  private static String problem(
      RegistrySession session, String schema, @Nullable Registered found) {
    if (found == null) {
      return "The schema registry has no schema %s: register it in this cluster first"
          .formatted(schema);
    }
    RegistryCall call = session.call();
    String topic = call.value(TOPIC);
    String ofTopic = topic + "-" + call.value(PART);
    Subjects subjects = Subjects.valueOf(call.value(SUBJECTS));
    List<String> names = subjects == Subjects.TOPIC ? List.of() : names(found.content());
    Set<String> live =
        found.places().values().stream()
            .filter(place -> isLive(session.state(), place))
            .map(SubjectAndVersion::subject)
            .collect(Collectors.toSet());
    String prefix = subjects == Subjects.TOPIC_RECORD ? topic + "-" : "";
    boolean fits;
    if (subjects == Subjects.TOPIC) {
      fits = live.contains(ofTopic);
    } else if (names.isEmpty()) {
      fits = live.stream().anyMatch(subject -> subject.startsWith(prefix));
    } else {
      fits = names.stream().anyMatch(name -> live.contains(prefix + name));
    }
    return fits
        ? ""
        : "Schema %s is not registered for this topic: register it under subject '%s' first"
            .formatted(
                schema,
                switch (subjects) {
                  case TOPIC -> ofTopic;
                  case RECORD, TOPIC_RECORD -> prefix + anyOf(names);
                });
  }

  /** Empty if the records have no names, so that their subject can have any. */
  private static List<String> names(SchemaContent content) {
    return Stream.of(SchemaType.values())
        .filter(type -> type.name().equals(content.type()))
        .findFirst()
        .map(type -> RecordNames.of(type, content.text()))
        .orElse(List.of());
  }

  private static String anyOf(List<String> names) {
    return names.stream()
        .min(Comparator.naturalOrder())
        .map(ClientNames::kept)
        .orElse("<record name>");
  }

  private static boolean isLive(RegistryState state, SubjectAndVersion place) {
    SchemaVersion version = state.version(place.subject(), place.version());
    return version != null && !version.deleted();
  }

  /** Records do not name a context, so theirs is the default one. */
  private static Optional<Registered> registered(RegistryState state, String schema) {
    SchemaIds ids = state.ids(SubjectName.DEFAULT_CONTEXT);
    return schema.contains("-") && !schema.startsWith("-")
        ? ids.withGuid(UUID.fromString(schema))
        : Optional.ofNullable(ids.byId().get(Integer.parseInt(schema)));
  }

  private static RegistryReply content(RegistrySession session) {
    String schema = session.call().parameter(SCHEMA).orElse("0");
    Registered found =
        registered(session.state(), schema)
            .orElseThrow(() -> RegistryException.noSchema("no schema has the id " + schema));
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put(TYPE, found.content().type())
            .put(TEXT, found.content().text())
            .put(GUID, found.guid().toString());
    ObjectNode references = view.putObject(REFERENCES);
    session
        .reader()
        .references(SubjectName.DEFAULT_CONTEXT, found.content())
        .forEach(reference -> references.put(reference.name(), reference.text()));
    return RegistryReply.json(view);
  }

  /** The call for one schema or several. */
  static RegistryCall call(
      RegistryOperation operation, Map<String, String> values, Stream<?> schemas) {
    return new RegistryCall(
        operation.name(), values, Map.of(SCHEMA, schemas.map(Object::toString).toList()), "");
  }
}
