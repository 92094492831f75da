package dev.ritsem.broker.registry;

import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaLimitException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the version of a subject that has a schema, however its text was written. May take long, so
 * it does not run on an event loop.
 *
 * @param proposal as the client has sent it
 * @param parsed its schema
 * @param normalize whether differences without a meaning are ignored
 */
record VersionSearch(
    RegistrySession session, SchemaProposal proposal, ParsedSchema parsed, boolean normalize) {
  /** Versions that are parsed to find one with another text. */
  private static final int PARSED_MAX = 100;

  /** The newest version with the given metadata and rules, or else with those that it would get. */
  Optional<SchemaVersion> find(boolean withDeleted) {
    RegistryState state = session.state();
    Subject subject = state.subject(proposal.subject());
    if (subject == null) {
      return Optional.empty();
    }
    List<SchemaVersion> versions = new ArrayList<>(withDeleted ? subject.all() : subject.live());
    Collections.reverse(versions);
    return Stream.of(proposal, proposal.completed(new SubjectRules(state, proposal.subject())))
        .distinct()
        .flatMap(one -> find(one.stored(parsed, normalize), versions).stream())
        .findFirst();
  }

  private Optional<SchemaVersion> find(SchemaContent wanted, List<SchemaVersion> versions) {
    return versions.stream()
        .filter(one -> one.content().equals(wanted))
        .findFirst()
        .or(() ->
            versions.stream().limit(PARSED_MAX).filter(one -> isSame(one, wanted)).findFirst());
  }

  /** Other registries store texts that differ in spaces, or in what normalization removes. */
  private boolean isSame(SchemaVersion version, SchemaContent wanted) {
    SchemaContent stored = version.content();
    boolean sameReferences = stored.references().equals(wanted.references());
    if (!Objects.equals(stored.metadata(), wanted.metadata())
        || !Objects.equals(stored.ruleSet(), wanted.ruleSet())
        || !(sameReferences || wanted.references().isEmpty())) {
      return false;
    }
    session.deadline().check();
    try {
      return parsed.standsFor(session.reader().read(version), normalize, sameReferences);
    } catch (RegistryException | SchemaLimitException e) {
      // A text that cannot be read or normalized is another one.
      return false;
    }
  }
}
