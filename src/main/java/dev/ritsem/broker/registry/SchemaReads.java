package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.broker.registry.SchemaIds.Registered;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.schema.SchemaLimitException;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The operations that read schemas. Users find only what they may read. */
final class SchemaReads {
  /** In one response to {@code /schemas}. */
  private static final int SCHEMAS_MAX = 1_000;

  private static final int LIST_BYTES_MAX = 4_000_000;

  /** Stands for the subjects of all contexts; also the default. */
  private static final String ALL_CONTEXTS = ":*:";

  private static final String DELETED = "deleted";
  private static final String FORMAT = "format";
  private static final String DELETED_OPTION = "If true, includes soft-deleted entries.";
  private static final String FORMAT_OPTION =
      "Use resolved to inline Avro references, or serialized for a Base64 Protobuf descriptor.";

  private SchemaReads() {}

  static List<RegistryOperation> all() {
    return List.of(
        RegistryOperation.read("/subjects", "Lists the subjects.", SchemaReads::subjects)
            .option("subjectPrefix", "Returns only names with this prefix.")
            .option(DELETED, DELETED_OPTION)
            .option("deletedOnly", "If true, returns only soft-deleted entries."),
        RegistryOperation.read(
                "/subjects/{subject}/versions",
                "Lists a subject's versions.",
                SchemaReads::versions)
            .option(DELETED, DELETED_OPTION)
            .option("deletedOnly", "If true, returns only soft-deleted entries.")
            .option(
                "deletedAsNegative", "If true, lists soft-deleted versions as negative numbers."),
        RegistryOperation.read(
                "/subjects/{subject}/versions/{version}",
                "Returns a version of a subject.",
                session -> RegistryReply.json(view(session, version(session))))
            .option(DELETED, DELETED_OPTION)
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
                "/subjects/{subject}/versions/{version}/schema",
                "Returns only the schema text of a version.",
                session -> RegistryReply.text(text(session, version(session))))
            .option(DELETED, DELETED_OPTION)
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
                "/subjects/{subject}/versions/{version}/referencedby",
                "Lists the IDs of the readable schemas that reference a version.",
                SchemaReads::users)
            .option(DELETED, DELETED_OPTION),
        RegistryOperation.read(
                "/subjects/{subject}/metadata",
                "Returns the latest version with the given metadata properties.",
                SchemaReads::withProperties)
            .option("key", "A property name. Repeat key and value to match several properties.")
            .option("value", "The value of the corresponding key.")
            .option(DELETED, DELETED_OPTION)
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
                "/schemas", "Lists the schema versions of all subjects.", SchemaReads::schemas)
            .option("subjectPrefix", "Returns only subjects with this prefix.")
            .option("latestOnly", "If true, returns only each subject's latest version.")
            .option(DELETED, DELETED_OPTION),
        RegistryOperation.read(
            "/schemas/types",
            "Lists the supported schema types.",
            session -> RegistryReply.json(SchemaType.values())),
        RegistryOperation.read("/schemas/ids/{id}", "Returns a schema by ID.", SchemaReads::withId)
            .option("subject", "Looks up the ID in this subject's context.")
            .option("fetchMaxId", "If true, also returns the highest schema ID.")
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
                "/schemas/ids/{id}/schema",
                "Returns only the text of a schema, by ID.",
                session -> RegistryReply.text(text(session, registered(session))))
            .option("subject", "Looks up the ID in this subject's context.")
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
                "/schemas/ids/{id}/subjects",
                "Lists the subjects that use a schema.",
                session ->
                    RegistryReply.json(
                        session
                            .call()
                            .page(places(session).map(SchemaVersion::subject).distinct().toList())))
            .option("subject", "Looks up the ID in this subject's context.")
            .option(DELETED, DELETED_OPTION),
        RegistryOperation.read(
                "/schemas/ids/{id}/versions",
                "Lists the subject versions that use a schema.",
                session ->
                    RegistryReply.json(
                        session.call().page(places(session).map(SchemaVersion::place).toList())))
            .option("subject", "Looks up the ID in this subject's context.")
            .option(DELETED, DELETED_OPTION),
        RegistryOperation.read(
                "/schemas/guids/{guid}",
                "Returns a schema by GUID.",
                session -> {
                  Registered found = withGuid(session).get(0);
                  return RegistryReply.json(SchemaViews.content(found, text(session, found)));
                })
            .option(FORMAT, FORMAT_OPTION),
        RegistryOperation.read(
            "/schemas/guids/{guid}/ids",
            "Lists the schema IDs for a GUID.",
            session ->
                RegistryReply.json(
                    withGuid(session).stream()
                        .map(one -> Map.of("context", contextOf(one), "id", one.id()))
                        .toList())));
  }

  private static RegistryReply subjects(RegistrySession session) {
    RegistryCall call = session.call();
    Predicate<Subject> wanted =
        call.isSet("deletedOnly")
            ? Subject::isDeleted
            : subject -> call.isSet(DELETED) || !subject.isDeleted();
    return RegistryReply.json(
        call.page(readable(session).filter(wanted).map(Subject::name).toList()));
  }

  /** The subjects with the prefix that the call names. */
  private static Stream<Subject> readable(RegistrySession session) {
    String prefix = session.call().parameter("subjectPrefix").orElse(ALL_CONTEXTS);
    return session.state().subjects().values().stream()
        .filter(subject -> prefix.equals(ALL_CONTEXTS) || subject.name().startsWith(prefix))
        .filter(subject -> session.permissions().mayRead(subject.name()));
  }

  private static RegistryReply versions(RegistrySession session) {
    RegistryCall call = session.call();
    boolean onlyDeleted = call.isSet("deletedOnly");
    boolean negative = call.isSet("deletedAsNegative");
    List<Integer> versions =
        subject(session).all().stream()
            .filter(one ->
                onlyDeleted ? one.deleted() : !one.deleted() || negative || call.isSet(DELETED))
            .map(one -> one.deleted() && negative ? -one.version() : one.version())
            .toList();
    if (versions.isEmpty()) {
      throw RegistryException.noSubject(call.subject());
    }
    return RegistryReply.json(call.page(versions));
  }

  private static Subject subject(RegistrySession session) {
    String name = session.call().subject();
    session.permissions().requireRead(name);
    return SchemaControl.present(session.state(), name);
  }

  /**
   * The version in the path.
   *
   * @throws RegistryException if there is none
   */
  static SchemaVersion version(RegistrySession session) {
    boolean withDeleted = session.call().isSet(DELETED);
    int version = session.call().version();
    Subject subject = subject(session);
    if (subject.isDeleted() && !withDeleted) {
      throw RegistryException.noSubject(subject.name());
    }
    return (version == SchemaControl.LATEST
            ? subject.latest(withDeleted)
            : Optional.ofNullable(subject.versions().get(version)))
        .filter(one -> withDeleted || !one.deleted())
        .orElseThrow(() -> RegistryException.noVersion(subject.name(), version));
  }

  static ObjectNode view(RegistrySession session, SchemaVersion version) {
    return SchemaViews.version(version, text(session, version));
  }

  private static String text(RegistrySession session, SchemaVersion version) {
    return text(session, SubjectName.of(version.subject()).context(), version.content());
  }

  private static String text(RegistrySession session, Registered registered) {
    return text(session, contextOf(registered), registered.content());
  }

  private static String text(RegistrySession session, String context, SchemaContent content) {
    try {
      return session
          .call()
          .parameter(FORMAT)
          .map(format -> session.reader().read(context, content).text(format))
          .orElse(content.text());
    } catch (SchemaLimitException e) {
      throw RegistryException.badSchema(String.valueOf(e.getMessage()));
    }
  }

  private static String contextOf(Registered registered) {
    return SubjectName.of(registered.places().values().iterator().next().subject()).context();
  }

  private static RegistryReply users(RegistrySession session) {
    SchemaVersion used = version(session);
    return RegistryReply.json(
        session
            .call()
            .page(
                session
                    .state()
                    .usersOf(Set.of(used.place()))
                    .filter(one -> session.permissions().mayRead(one.subject()))
                    .filter(one -> session.call().isSet(DELETED) || !one.deleted())
                    .map(SchemaVersion::id)
                    .distinct()
                    .sorted()
                    .toList()));
  }

  private static RegistryReply withProperties(RegistrySession session) {
    List<String> keys = session.call().parameters().getOrDefault("key", List.of());
    List<String> values = session.call().parameters().getOrDefault("value", List.of());
    if (keys.size() != values.size()) {
      throw RegistryException.badRequest("Each 'key' needs a 'value'.");
    }
    return subject(session).all().stream()
        .filter(one -> session.call().isSet(DELETED) || !one.deleted())
        .filter(one -> {
          session.deadline().check();
          JsonFragment metadata = one.content().metadata();
          JsonNode properties =
              metadata == null ? MissingNode.getInstance() : metadata.tree().path("properties");
          return IntStream.range(0, keys.size())
              .allMatch(i -> properties.path(keys.get(i)).asText("").equals(values.get(i)));
        })
        .reduce((before, after) -> after)
        .map(found -> RegistryReply.json(view(session, found)))
        .orElseThrow(() -> RegistryException.noSchema("no version has these properties"));
  }

  private static RegistryReply schemas(RegistrySession session) {
    boolean withDeleted = session.call().isSet(DELETED);
    boolean latestOnly = session.call().isSet("latestOnly");
    List<SchemaVersion> all =
        readable(session)
            .flatMap(subject ->
                latestOnly
                    ? subject.latest(withDeleted).stream()
                    : (withDeleted ? subject.all() : subject.live()).stream())
            .toList();
    List<SchemaVersion> page = session.call().page(all).stream().limit(SCHEMAS_MAX).toList();
    if (page.stream().mapToLong(one -> one.content().sizeInBytes()).sum() > LIST_BYTES_MAX) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT,
              "The list exceeds %,d bytes: request fewer schemas with 'limit' or 'subjectPrefix'.",
              LIST_BYTES_MAX));
    }
    return RegistryReply.json(
        page.stream().map(one -> SchemaViews.version(one, one.content().text())).toList());
  }

  private static RegistryReply withId(RegistrySession session) {
    Registered found = registered(session);
    ObjectNode view = SchemaViews.content(found, text(session, found));
    if (session.call().isSet("fetchMaxId")) {
      view.put("maxId", session.state().ids(contextOf(found)).last());
    }
    String subject = session.call().parameter("subject").orElse("");
    found.places().values().stream()
        .filter(place -> place.subject().equals(SubjectName.of(subject).text()))
        .filter(place -> session.permissions().mayRead(place.subject()))
        .reduce((before, after) -> after)
        .ifPresent(place -> view.put("subject", place.subject()).put("version", place.version()));
    return RegistryReply.json(view);
  }

  /**
   * What the id in the path stands for. For users who may read none of its subjects there is no
   * such schema: all others have ids, too, so their names could be found out.
   */
  private static Registered registered(RegistrySession session) {
    String text = session.call().value("id");
    String subject = session.call().parameter("subject").orElse("");
    Registered found = null;
    try {
      found =
          session.state().ids(SubjectName.of(subject).context()).byId().get(Integer.parseInt(text));
    } catch (NumberFormatException e) {
      // No schema has it.
    }
    if (found == null || !mayRead(session, found)) {
      throw RegistryException.noSchema("no schema that you are authorized to read has id " + text);
    }
    return found;
  }

  static boolean mayRead(RegistrySession session, Registered found) {
    return found.places().values().stream()
        .anyMatch(place -> session.permissions().mayRead(place.subject()));
  }

  private static Stream<SchemaVersion> places(RegistrySession session) {
    return registered(session).places().values().stream()
        .filter(place -> session.permissions().mayRead(place.subject()))
        .map(place -> session.state().version(place.subject(), place.version()))
        .flatMap(Stream::ofNullable)
        .filter(one -> session.call().isSet(DELETED) || !one.deleted());
  }

  private static List<Registered> withGuid(RegistrySession session) {
    String text = session.call().value("guid");
    UUID guid;
    try {
      guid = UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw RegistryException.noSchema("'%s' is not a valid GUID".formatted(text));
    }
    List<Registered> found =
        session.state().contexts().values().stream()
            .flatMap(ids -> ids.withGuid(guid).stream())
            .filter(one -> mayRead(session, one))
            .toList();
    if (found.isEmpty()) {
      throw RegistryException.noSchema(
          "no schema that you are authorized to read has GUID " + text);
    }
    return found;
  }
}
