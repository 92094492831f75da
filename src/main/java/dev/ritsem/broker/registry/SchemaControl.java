package dev.ritsem.broker.registry;

import dev.ritsem.broker.registry.RegistryEvent.IdsUsed;
import dev.ritsem.broker.registry.RegistryEvent.SchemaRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryEvent.SettingRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SubjectDeleted;
import dev.ritsem.broker.registry.RegistryEvent.SubjectRemoved;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which versions are registered and deleted. Quick enough for an event loop. */
final class SchemaControl {
  /** A version in a path that stands for the newest one. */
  static final int LATEST = -1;

  private static final int CONTEXT_LENGTH_MAX = 255;

  /** So that {@link IdsUsed} fits into a batch, even if each character is escaped. */
  private static final int CONTEXTS_CHARACTERS_MAX = 150_000;

  /** What a context counts besides its name. */
  private static final int CHARACTERS_PER_CONTEXT = 20;

  private SchemaControl() {}

  /**
   * Registers a schema, unless the subject has it.
   *
   * @return the version; empty if it has to be compared with other versions first
   * @throws RegistryException if the registry cannot take it
   */
  static RegistryDecision<Optional<SchemaVersion>> register(
      RegistryState state, Registration added, RegistryMemoryLimit limit) {
    SubjectRules rules = new SubjectRules(state, added.subject());
    rules.requireChanges();
    boolean imports = rules.mode() == RegistryMode.IMPORT;
    if (imports != added.id() > 0) {
      throw RegistryException.notPermitted(
          imports
              ? "Subject '%s' is in IMPORT mode and accepts only schemas with an id."
                  .formatted(added.subject())
              : "A schema with an id can be registered only in IMPORT mode.");
    }
    List<SchemaVersion> same = same(state, added.subject(), added.content());
    Optional<SchemaVersion> live =
        same.stream()
            .filter(one -> !one.deleted())
            .filter(one -> !imports || one.id() == added.id())
            .reduce((before, after) -> after);
    if (live.isPresent()) {
      return RegistryDecision.of(live);
    }
    if (!imports
        && !(rules.comparison(added.content().metadata()).equals(added.compatible())
            && DataContract.latest(state, added.subject()).equals(added.inherited()))) {
      return RegistryDecision.of(Optional.empty());
    }
    checkReferences(state, added, imports);
    String context = SubjectName.of(added.subject()).context();
    if (state.isNew(context)) {
      requireRoomForContext(state, context);
    }
    Map<String, JsonFragment> more = Map.of(RegistryMemoryLimit.OWNER, limit.owner());
    limit.require(
        state,
        RegistryState.entrySize(added.subject())
            + state.sizeIfNew(context)
            + JsonFragment.sizeInBytes(more)
            + added.content().sizeInBytes());
    SchemaVersion version =
        new SchemaVersion(
            added.subject(),
            versionOf(state, added),
            idOf(state, added),
            added.guid(),
            added.content(),
            false,
            more);
    List<RegistryEvent> events = new ArrayList<>();
    // The new version takes the place of those that were deleted.
    List<SubjectAndVersion> replaced =
        same.stream()
            .filter(one -> one.deleted() && one.version() != version.version())
            .map(SchemaVersion::place)
            .toList();
    state
        .unusedOf(replaced)
        .forEach(one -> events.add(new SchemaRemoved(one.subject(), one.version())));
    events.add(new SchemaStored(version));
    return new RegistryDecision<>(events, Optional.of(version));
  }

  private static void requireRoomForContext(RegistryState state, String context) {
    if (context.length() > CONTEXT_LENGTH_MAX) {
      throw RegistryException.tooLarge(
          "The name of a context can have at most %s characters.".formatted(CONTEXT_LENGTH_MAX));
    }
    long characters =
        Stream.concat(
                Stream.of(context), state.contexts().values().stream().map(SchemaIds::context))
            .mapToLong(name -> name.length() + CHARACTERS_PER_CONTEXT)
            .sum();
    if (characters > CONTEXTS_CHARACTERS_MAX) {
      throw RegistryException.tooLarge(
          "The registry has no room for another context, because it keeps the IDs of deleted ones too: use a context that has had schemas before.");
    }
  }

  /** The versions of a subject with this content, in order. */
  static List<SchemaVersion> same(RegistryState state, String subject, SchemaContent content) {
    Subject found = state.subject(subject);
    return found == null
        ? List.of()
        : found.all().stream().filter(one -> one.content().equals(content)).toList();
  }

  private static void checkReferences(
      RegistryState state, Registration added, boolean withDeleted) {
    String context = SubjectName.of(added.subject()).context();
    for (SchemaReference reference : added.content().references()) {
      SubjectAndVersion place = reference.place(context);
      SchemaVersion used = state.version(place.subject(), place.version());
      if (used == null || (used.deleted() && !withDeleted)) {
        throw RegistryException.badSchema(
            "it refers to version %s of subject '%s', which does not exist"
                .formatted(place.version(), place.subject()));
      }
    }
  }

  private static int versionOf(RegistryState state, Registration added) {
    Subject subject = state.subject(added.subject());
    if (added.version() <= 0 || added.id() <= 0) {
      int highest = subject == null ? 0 : subject.highest();
      if (highest == Integer.MAX_VALUE) {
        throw RegistryException.tooLarge(
            "Subject '%s' has run out of version numbers: permanently delete the latest version."
                .formatted(added.subject()));
      }
      return highest + 1;
    }
    SchemaVersion known = state.version(added.subject(), added.version());
    if (known != null && !known.content().equals(added.content())) {
      throw RegistryException.notPermitted(
          "Version %s of subject '%s' already exists with a different schema."
              .formatted(added.version(), added.subject()));
    }
    return added.version();
  }

  private static int idOf(RegistryState state, Registration added) {
    SchemaIds ids = state.ids(SubjectName.of(added.subject()).context());
    if (added.id() > 0) {
      SchemaIds.Registered known = ids.byId().get(added.id());
      if (known != null && !known.content().equals(added.content())) {
        throw RegistryException.idInUse(added.id());
      }
      return added.id();
    }
    return ids.find(added.guid(), added.content())
        .orElseGet(
            () -> ids.last() == Integer.MAX_VALUE ? unusedId(ids, added.guid()) : ids.last() + 1);
  }

  /**
   * An id for a registry in which a record has the highest one, so that counting has ended. It
   * comes from the content: an id of a schema that was deleted for good hardly comes again, and if
   * so, most likely for the same schema.
   */
  private static int unusedId(SchemaIds ids, UUID guid) {
    int id = (int) guid.getLeastSignificantBits() & Integer.MAX_VALUE;
    while (id == 0 || ids.byId().get(id) != null) {
      id = (id + 1) & Integer.MAX_VALUE;
    }
    return id;
  }

  /**
   * Deletes a version. It stays readable until it is deleted for good.
   *
   * @param number the version, or {@link #LATEST}
   * @param permanent removes one that was deleted before
   * @return its number
   */
  static RegistryDecision<Integer> deleteVersion(
      RegistryState state, String name, int number, boolean permanent) {
    new SubjectRules(state, name).requireChanges();
    Subject subject = present(state, name);
    SchemaVersion version =
        number == LATEST ? subject.latest(permanent).orElse(null) : subject.versions().get(number);
    if (version == null) {
      throw number == LATEST
          ? RegistryException.subjectDeleted(name)
          : RegistryException.noVersion(name, number);
    }
    if (version.deleted() != permanent) {
      throw permanent
          ? RegistryException.versionNotDeleted(version.subject(), version.version())
          : RegistryException.versionDeleted(version.subject(), version.version());
    }
    checkUnused(state, List.of(version), permanent);
    return new RegistryDecision<>(
        permanent
            ? removal(state, subject, List.of(version))
            : List.of(new SchemaStored(version.asDeleted())),
        version.version());
  }

  /**
   * Deletes all versions of a subject. They stay readable until they are deleted for good.
   *
   * @param permanent removes one that was deleted before
   * @return the numbers of the versions
   */
  static RegistryDecision<List<Integer>> deleteSubject(
      RegistryState state, String name, boolean permanent) {
    new SubjectRules(state, name).requireChanges();
    Subject subject = present(state, name);
    if (subject.isDeleted() != permanent) {
      throw permanent
          ? RegistryException.subjectNotDeleted(name)
          : RegistryException.subjectDeleted(name);
    }
    List<SchemaVersion> versions = permanent ? subject.all() : subject.live();
    checkUnused(state, versions, permanent);
    return new RegistryDecision<>(
        permanent
            ? removal(state, subject, versions)
            : List.of(new SubjectDeleted(name, subject.highest())),
        versions.stream().map(SchemaVersion::version).toList());
  }

  /**
   * Finds a subject, also a deleted one.
   *
   * @throws RegistryException if there is none
   */
  static Subject present(RegistryState state, String name) {
    Subject subject = state.subject(name);
    if (subject == null) {
      throw RegistryException.noSubject(name);
    }
    return subject;
  }

  /** Records of deleted schemas are still read, so these count until they are gone for good. */
  private static void checkUnused(
      RegistryState state, List<SchemaVersion> removed, boolean permanent) {
    Set<SubjectAndVersion> places =
        removed.stream().map(SchemaVersion::place).collect(Collectors.toSet());
    state
        .usersOf(places)
        .filter(user -> permanent || !user.deleted())
        .findFirst()
        .ifPresent(user -> {
          SubjectAndVersion used =
              user.used().filter(places::contains).min(Comparator.naturalOrder()).orElseThrow();
          throw RegistryException.stillUsed(used.subject(), used.version(), user.id());
        });
  }

  /** With its last version, a subject loses its settings and the record of its deletion, too. */
  private static List<RegistryEvent> removal(
      RegistryState state, Subject subject, List<SchemaVersion> versions) {
    List<RegistryEvent> events = new ArrayList<>();
    versions.forEach(one -> events.add(new SchemaRemoved(one.subject(), one.version())));
    if (versions.size() == subject.versions().size()) {
      // Not earlier: the records of soft-deleted versions can still say that they are live.
      events.add(new SubjectRemoved(subject.name()));
      for (SettingKind kind : SettingKind.values()) {
        if (state.settings(kind).get(subject.name()) != null) {
          events.add(new SettingRemoved(kind, subject.name()));
        }
      }
    }
    int last = state.ids(SubjectName.of(subject.name()).context()).last();
    if (versions.stream().anyMatch(one -> one.id() == last)) {
      Map<String, Integer> lastIds = new HashMap<>();
      state.contexts().values().forEach(ids -> lastIds.put(ids.context(), ids.last()));
      events.add(new IdsUsed(lastIds));
    }
    return events;
  }
}
