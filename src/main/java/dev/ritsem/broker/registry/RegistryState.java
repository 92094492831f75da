package dev.ritsem.broker.registry;

import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.registry.RegistryEvent.IdsUsed;
import dev.ritsem.broker.registry.RegistryEvent.Respelled;
import dev.ritsem.broker.registry.RegistryEvent.SchemaRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryEvent.SettingRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SettingStored;
import dev.ritsem.broker.registry.RegistryEvent.SubjectCleared;
import dev.ritsem.broker.registry.RegistryEvent.SubjectDeleted;
import dev.ritsem.broker.registry.RegistryEvent.SubjectRemoved;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All schemas and their settings: the result of the topic's records, in their order. Immutable.
 *
 * @param subjects by their names with the context
 * @param contexts the ids, by the names of contexts
 * @param configs by subject; the empty name is for all subjects
 * @param modes the same
 * @param respelled records under keys that are not written as here, by these keys
 * @param sizeInBytes an estimate of the memory that all takes
 * @param copiesCharge in bytes, for contents that are shared in memory but repeated in the log
 */
public record RegistryState(
    PersistentMap<String, Subject> subjects,
    PersistentMap<String, SchemaIds> contexts,
    PersistentMap<String, Setting> configs,
    PersistentMap<String, Setting> modes,
    PersistentMap<String, Respelled> respelled,
    long sizeInBytes,
    long copiesCharge) {
  /** A registry without schemas. */
  public static final RegistryState EMPTY =
      new RegistryState(
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          0,
          0);

  /** What a version or setting takes in the maps. */
  private static final long ENTRY_BYTES = 500;

  /** So many copies in the log cost as much as the content. This bounds the time of a load. */
  static final int COPIES_PER_CONTENT = 16;

  /** A config or mode, with the fields of its record. */
  record Setting(String subject, Map<String, JsonFragment> fields) {
    long sizeInBytes() {
      return entrySize(subject) + JsonFragment.sizeInBytes(fields);
    }
  }

  boolean isEmpty() {
    return subjects.size() + contexts.size() + configs.size() + modes.size() == 0;
  }

  @Nullable Subject subject(String name) {
    return subjects.get(name);
  }

  @Nullable SchemaVersion version(String subject, int version) {
    Subject found = subjects.get(subject);
    return found == null ? null : found.versions().get(version);
  }

  SchemaIds ids(String context) {
    SchemaIds known = contexts.get(context);
    return known == null ? SchemaIds.of(context) : known;
  }

  /** The versions that use one of these, without themselves. */
  Stream<SchemaVersion> usersOf(Set<SubjectAndVersion> used) {
    Function<SchemaVersion, Boolean> isUser = oncePerContent(one -> one.usesOneOf(used));
    return withReferences().filter(one -> isUser.apply(one) && !used.contains(one.place()));
  }

  /** Those of these versions that no other one uses, in order. */
  Set<SubjectAndVersion> unusedOf(List<SubjectAndVersion> places) {
    Set<SubjectAndVersion> unused = new TreeSet<>(places);
    if (!unused.isEmpty()) {
      // Two versions of a content are enough: the second one counts if the first uses itself.
      Function<SchemaVersion, AtomicInteger> scans = oncePerContent(user -> new AtomicInteger());
      withReferences()
          .filter(user -> scans.apply(user).incrementAndGet() <= 2)
          .flatMap(user -> user.used().filter(used -> !used.equals(user.place())))
          .forEach(unused::remove);
    }
    return unused;
  }

  private Stream<SchemaVersion> withReferences() {
    return subjects.values().stream()
        .flatMap(subject -> subject.versions().values().stream())
        .filter(one -> !one.content().references().isEmpty());
  }

  /**
   * Keeps the result for all versions of a context that share a content. Its references are charged
   * once, so they must not be scanned for each version.
   */
  private static <T> Function<SchemaVersion, T> oncePerContent(Function<SchemaVersion, T> compute) {
    Map<String, IdentityHashMap<SchemaContent, T>> byContext = new HashMap<>();
    return version ->
        byContext
            .computeIfAbsent(
                SubjectName.of(version.subject()).context(), context -> new IdentityHashMap<>())
            .computeIfAbsent(version.content(), content -> compute.apply(version));
  }

  PersistentMap<String, Setting> settings(SettingKind kind) {
    return kind == SettingKind.CONFIG ? configs : modes;
  }

  /** The state after a record. */
  RegistryState with(RegistryEvent event) {
    if (event instanceof SchemaStored stored) {
      return put(stored.schema());
    }
    if (event instanceof SchemaRemoved removed) {
      SchemaVersion version = version(removed.subject(), removed.version());
      return version == null ? this : without(version);
    }
    if (event instanceof SubjectDeleted deleted) {
      RegistryState state = this;
      for (SchemaVersion version : subjectOrNew(deleted.subject()).liveVersions()) {
        if (version.version() > deleted.lastVersion()) {
          break;
        }
        state = state.put(version.asDeleted());
      }
      return state;
    }
    if (event instanceof SubjectRemoved) {
      return this;
    }
    if (event instanceof SubjectCleared cleared) {
      RegistryState state = this;
      for (SchemaVersion version : subjectOrNew(cleared.subject()).deletedVersions()) {
        state = state.without(version);
      }
      return state;
    }
    if (event instanceof SettingStored stored) {
      return with(stored.kind(), stored.subject(), new Setting(stored.subject(), stored.fields()));
    }
    if (event instanceof SettingRemoved removed) {
      return with(removed.kind(), removed.subject(), null);
    }
    if (event instanceof Respelled other) {
      RegistryState state = with(other.event());
      boolean isStored = KeySpelling.isStored(other.event());
      Respelled before = respelled.get(other.key());
      return new RegistryState(
          state.subjects,
          state.contexts,
          state.configs,
          state.modes,
          isStored ? respelled.put(other.key(), other) : respelled.remove(other.key()),
          state.sizeInBytes
              + (isStored ? sizeOf(other) : 0)
              - (before == null ? 0 : sizeOf(before)),
          state.copiesCharge);
    }
    PersistentMap<String, SchemaIds> used = contexts;
    long size = sizeInBytes;
    for (Map.Entry<String, Integer> last : ((IdsUsed) event).lastIds().entrySet()) {
      used = used.put(last.getKey(), ids(last.getKey()).used(last.getValue()));
      size += sizeIfNew(last.getKey());
    }
    return new RegistryState(subjects, used, configs, modes, respelled, size, copiesCharge);
  }

  /** Whether this is neither the default context nor one that has ever had a schema. */
  boolean isNew(String context) {
    return !context.equals(SubjectName.DEFAULT_CONTEXT) && contexts.get(context) == null;
  }

  /** What the first use of a context adds. It stays for good, because its ids do. */
  long sizeIfNew(String context) {
    return isNew(context) ? entrySize(context) : 0;
  }

  /** A record stays as it was read until it is written anew. */
  private static long sizeOf(Respelled one) {
    return entrySize(one.key())
        + (one.event() instanceof SchemaStored stored
            ? sizeOf(stored.schema(), null)
            : one.event() instanceof SettingStored setting
                ? JsonFragment.sizeInBytes(setting.fields())
                : 0);
  }

  private Subject subjectOrNew(String name) {
    Subject found = subjects.get(name);
    return found == null ? Subject.withoutVersions(name) : found;
  }

  private RegistryState with(SettingKind kind, String subject, @Nullable Setting setting) {
    PersistentMap<String, Setting> all = settings(kind);
    Setting before = all.get(subject);
    PersistentMap<String, Setting> changed =
        setting == null ? all.remove(subject) : all.put(subject, setting);
    return new RegistryState(
        subjects,
        contexts,
        kind == SettingKind.CONFIG ? changed : configs,
        kind == SettingKind.MODE ? changed : modes,
        respelled,
        sizeInBytes
            + (setting == null ? 0 : setting.sizeInBytes())
            - (before == null ? 0 : before.sizeInBytes()),
        copiesCharge);
  }

  private RegistryState put(SchemaVersion added) {
    SchemaVersion before = version(added.subject(), added.version());
    RegistryState base = before == null ? this : without(before);
    String context = SubjectName.of(added.subject()).context();
    SchemaIds ids = base.ids(context);
    SchemaIds.Registered known = ids.byId().get(added.id());
    // Versions with the same content share its text.
    SchemaVersion shared =
        known != null && known.content().equals(added.content())
            ? added.with(known.content())
            : added;
    return new RegistryState(
        base.subjects.put(added.subject(), base.subjectOrNew(added.subject()).with(shared)),
        base.contexts.put(context, ids.add(shared)),
        configs,
        modes,
        respelled,
        base.sizeInBytes + sizeOf(added, known) + base.sizeIfNew(context),
        base.copiesCharge + copyCharge(added, known));
  }

  private RegistryState without(SchemaVersion removed) {
    Subject subject = subjects.get(removed.subject());
    if (subject == null) {
      return this;
    }
    Subject rest = subject.without(removed.version());
    String context = SubjectName.of(removed.subject()).context();
    SchemaIds ids = ids(context).remove(removed);
    SchemaIds.Registered others = ids.byId().get(removed.id());
    return new RegistryState(
        rest.versions().size() == 0
            ? subjects.remove(removed.subject())
            : subjects.put(removed.subject(), rest),
        contexts.put(context, ids),
        configs,
        modes,
        respelled,
        sizeInBytes - sizeOf(removed, others),
        copiesCharge - copyCharge(removed, others));
  }

  /** What a version or setting takes without its content. */
  static long entrySize(String subject) {
    return ENTRY_BYTES + subject.length() * 2L;
  }

  /**
   * What a version adds.
   *
   * @param others the content that other versions with its id have
   */
  private static long sizeOf(SchemaVersion version, SchemaIds.@Nullable Registered others) {
    return entrySize(version.subject())
        + JsonFragment.sizeInBytes(version.more())
        + (others != null && others.content().equals(version.content())
            ? 0
            : version.content().sizeInBytes());
  }

  /** What a version's content costs if another version has it too. */
  private static long copyCharge(SchemaVersion version, SchemaIds.@Nullable Registered others) {
    return others != null && others.content().equals(version.content())
        ? others.contentBytes() / COPIES_PER_CONTENT
        : 0;
  }
}
