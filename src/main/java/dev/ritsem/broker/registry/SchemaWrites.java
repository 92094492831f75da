package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.broker.registry.SubjectRules.Comparison;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;

/** The operations that register, compare and delete schemas. */
final class SchemaWrites {
  /** How often a schema is compared anew because others were registered meanwhile. */
  private static final int ATTEMPTS_MAX = 20;

  private static final String NORMALIZE = "normalize";
  private static final String NORMALIZE_OPTION =
      "If true, normalizes the schema so that insignificant ordering is ignored.";
  private static final String PERMANENT = "permanent";
  private static final String PERMANENT_OPTION =
      "If true, deletes permanently. Requires a previous soft delete.";
  private static final String FORCE = "force";
  private static final String LEVEL = "level";
  private static final String VERBOSE_OPTION = "If true, lists the incompatibilities.";

  private SchemaWrites() {}

  static List<RegistryOperation> all() {
    return List.of(
        RegistryOperation.change(
                "POST",
                "/subjects/{subject}/versions",
                "Registers a schema, or returns its version if it is already registered.",
                session -> {
                  String subject = session.call().subject();
                  session.permissions().require(AclOperation.WRITE, subject);
                  requireContext(session, SubjectName.of(subject).ofContext());
                  if (session.call().isSet(FORCE)) {
                    session.permissions().require(AclOperation.ALTER_CONFIGS, subject);
                  }
                  return register(session, ATTEMPTS_MAX);
                })
            .option(NORMALIZE, NORMALIZE_OPTION)
            .option(
                FORCE,
                "If true, skips compatibility and Avro name checks. Requires permission to change the subject's config."),
        RegistryOperation.read(
                "POST",
                "/subjects/{subject}",
                "Looks up a schema among a subject's versions.",
                SchemaWrites::find)
            .option(NORMALIZE, NORMALIZE_OPTION)
            .option("deleted", "If true, includes soft-deleted entries."),
        RegistryOperation.read(
                "POST",
                "/compatibility/subjects/{subject}/versions",
                "Checks a schema against the versions that the compatibility level requires.",
                session -> compatible(session, withLevel(session)))
            .option(LEVEL, "Overrides the subject's compatibility level for this check.")
            .option("verbose", VERBOSE_OPTION),
        RegistryOperation.read(
                "POST",
                "/compatibility/subjects/{subject}/versions/{version}",
                "Checks whether a schema is compatible with one version.",
                session -> compatible(session, withVersion(session)))
            .option("verbose", VERBOSE_OPTION),
        RegistryOperation.change(
                "DELETE",
                "/subjects/{subject}/versions/{version}",
                "Soft-deletes a version and returns its number.",
                session -> {
                  String subject = session.call().subject();
                  int version = session.call().version();
                  boolean permanent = session.call().isSet(PERMANENT);
                  session.permissions().require(AclOperation.DELETE, subject);
                  return session.change(
                      state -> SchemaControl.deleteVersion(state, subject, version, permanent),
                      deleted -> deleted);
                })
            .option(PERMANENT, PERMANENT_OPTION),
        RegistryOperation.change(
                "DELETE",
                "/subjects/{subject}",
                "Soft-deletes a subject and returns its version numbers.",
                session -> {
                  String subject = session.call().subject();
                  boolean permanent = session.call().isSet(PERMANENT);
                  session.permissions().require(AclOperation.DELETE, subject);
                  return session.change(
                      state -> SchemaControl.deleteSubject(state, subject, permanent),
                      deleted -> deleted);
                })
            .option(PERMANENT, PERMANENT_OPTION));
  }

  /** Contexts are for the whole cluster, and their ids are kept forever. */
  private static void requireContext(RegistrySession session, SubjectName context) {
    if (session.state().isNew(context.context())) {
      session.permissions().require(AclOperation.CREATE, context.text());
    }
  }

  /**
   * Compares the schema with the versions that there are, then registers it. If other versions came
   * in between, all begins again.
   */
  private static CompletionStage<RegistryReply> register(RegistrySession session, int attempts) {
    SchemaProposal proposal = SchemaProposal.of(session);
    SubjectRules rules = session.rules(proposal.subject());
    rules.requireChanges();
    ParsedSchema parsed = proposal.read(session.reader());
    boolean normalize = session.call().isSet(NORMALIZE) || rules.normalizes();
    boolean imports = rules.mode() == RegistryMode.IMPORT;
    // Completing also checks the size of metadata and rules.
    SchemaProposal completed = proposal.completed(rules);
    SchemaContent content =
        imports
            ? imported(session, proposal, parsed, normalize)
            : completed.stored(parsed, normalize);
    // The stored form has resolved the escapes inside the schema.
    LoneSurrogates.refuse(content.text());
    if (content.text().length() > SchemaType.LENGTH_MAX) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT,
              "The stored form of the schema has %,d characters; the limit is %,d.",
              content.text().length(),
              SchemaType.LENGTH_MAX));
    }
    Comparison comparison = rules.comparison(content.metadata());
    if (!imports && proposal.id() == 0) {
      Optional<SchemaVersion> known =
          new VersionSearch(session, proposal, parsed, normalize).find(false);
      if (known.isPresent()) {
        return CompletableFuture.completedFuture(registered(known.get()));
      }
      if (!session.call().isSet(FORCE)) {
        checkNew(session, parsed, comparison);
      }
    }
    session.reader().checkWeight(SubjectName.of(proposal.subject()).context(), content, parsed);
    Registration registration =
        new Registration(
            proposal.subject(),
            content,
            content.guid(),
            proposal.id(),
            proposal.version(),
            comparison,
            DataContract.latest(session.state(), proposal.subject()));
    return session
        .writer()
        .decide(state -> SchemaControl.register(state, registration, session.limit()))
        .thenComposeAsync(
            version -> {
              if (version.isPresent()) {
                return CompletableFuture.completedFuture(registered(version.get()));
              }
              if (attempts == 1) {
                throw RegistryException.timedOut(
                    "Too many concurrent registrations under subject '%s'; try again."
                        .formatted(proposal.subject()));
              }
              return session.again(changed -> register(changed, attempts - 1));
            },
            session.workers());
  }

  /** The id may be known already, with the text as another registry has written it. */
  private static SchemaContent imported(
      RegistrySession session, SchemaProposal proposal, ParsedSchema parsed, boolean normalize) {
    SchemaContent content = proposal.stored(parsed, normalize);
    String context = SubjectName.of(proposal.subject()).context();
    SchemaIds.Registered known = session.state().ids(context).byId().get(proposal.id());
    if (known == null) {
      return content;
    }
    ParsedSchema other = session.reader().read(context, known.content());
    SchemaContent respelled =
        new SchemaProposal(proposal.subject(), known.content(), 0, 0).stored(other, normalize);
    return respelled.equals(content) ? known.content() : content;
  }

  private static void checkNew(
      RegistrySession session, ParsedSchema parsed, Comparison comparison) {
    parsed
        .problemAsNewSchema()
        .ifPresent(problem -> {
          throw RegistryException.badSchema(problem);
        });
    List<String> problems = problems(session, parsed, comparison);
    if (!problems.isEmpty()) {
      throw RegistryException.incompatible(session.call().subject(), String.join(" ", problems));
    }
  }

  private static RegistryReply registered(SchemaVersion version) {
    return RegistryReply.json(
        JsonNodeFactory.instance
            .objectNode()
            .put("id", version.id())
            .put("version", version.version())
            .put("guid", version.guid().toString()));
  }

  private static RegistryReply find(RegistrySession session) {
    SchemaProposal proposal = SchemaProposal.of(session);
    session.permissions().requireRead(proposal.subject());
    boolean withDeleted = session.call().isSet("deleted");
    Subject subject = session.state().subject(proposal.subject());
    if (subject == null || (subject.isDeleted() && !withDeleted)) {
      throw RegistryException.noSubject(proposal.subject());
    }
    boolean normalize =
        session.call().isSet(NORMALIZE) || session.rules(proposal.subject()).normalizes();
    return new VersionSearch(session, proposal, proposal.read(session.reader()), normalize)
        .find(withDeleted)
        .map(version -> RegistryReply.json(SchemaReads.view(session, version)))
        .orElseThrow(() ->
            RegistryException.noSchema(
                "subject '%s' has no version with this schema".formatted(proposal.subject())));
  }

  /** The versions that the level of the subject demands. */
  private static Comparison withLevel(RegistrySession session) {
    SubjectRules rules = session.rules(session.call().subject());
    return rules.comparison(
        session.call().parameter(LEVEL).map(SubjectRules::level).orElseGet(rules::level),
        SchemaProposal.of(session).completed(rules).content().metadata());
  }

  /** The level of the subject with one version only. */
  private static Comparison withVersion(RegistrySession session) {
    String name = session.call().subject();
    session.permissions().requireRead(name);
    int number = session.call().version();
    Subject subject = session.state().subject(name);
    Optional<SchemaVersion> version =
        subject == null
            ? Optional.empty()
            : number == SchemaControl.LATEST
                ? subject.latest(false)
                : Optional.ofNullable(subject.versions().get(number)).filter(one -> !one.deleted());
    if (version.isEmpty() && number != SchemaControl.LATEST) {
      throw RegistryException.noVersion(name, number);
    }
    SubjectRules rules = session.rules(name);
    return new Comparison(rules.level(), rules.policy(), version.stream().toList());
  }

  private static RegistryReply compatible(RegistrySession session, Comparison comparison) {
    SchemaProposal proposal = SchemaProposal.of(session);
    session.permissions().requireRead(proposal.subject());
    List<String> problems = problems(session, proposal.read(session.reader()), comparison);
    ObjectNode reply =
        JsonNodeFactory.instance.objectNode().put("is_compatible", problems.isEmpty());
    if (session.call().isSet("verbose")) {
      problems.forEach(reply.putArray("messages")::add);
    }
    return RegistryReply.json(reply);
  }

  private static List<String> problems(
      RegistrySession session, ParsedSchema parsed, Comparison comparison) {
    SchemaReader reader = session.reader();
    NavigableMap<Integer, Supplier<ParsedSchema>> versions = new TreeMap<>();
    for (SchemaVersion one : comparison.versions()) {
      versions.put(
          one.version(),
          () -> {
            session.deadline().check();
            return reader.read(one);
          });
    }
    return comparison.level().problems(parsed, versions, comparison.policy(), session.memory());
  }
}
