package dev.ritsem.broker.registry;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** A change of the registry: one record of its topic. */
public sealed interface RegistryEvent {
  /** A version was registered or changed. */
  record SchemaStored(SchemaVersion schema) implements RegistryEvent {}

  /** A version is gone for good. */
  record SchemaRemoved(String subject, int version) implements RegistryEvent {}

  /** The versions of a subject up to this one were deleted. */
  record SubjectDeleted(String subject, int lastVersion) implements RegistryEvent {}

  /**
   * A subject has lost its last version: the tombstone for its {@link SubjectDeleted} record. It
   * changes no state.
   */
  record SubjectRemoved(String subject) implements RegistryEvent {}

  /** All deleted versions of a subject are gone for good. */
  record SubjectCleared(String subject) implements RegistryEvent {}

  /** What can be set for a subject, a context or all subjects. */
  enum SettingKind {
    CONFIG,
    MODE
  }

  /**
   * A config or mode was set.
   *
   * @param subject empty for all subjects
   * @param fields by the names of the record's value
   */
  record SettingStored(SettingKind kind, String subject, Map<String, JsonFragment> fields)
      implements RegistryEvent {
    public SettingStored {
      fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    }
  }

  /** A subject, a context or the registry has no config or mode of its own any more. */
  record SettingRemoved(SettingKind kind, String subject) implements RegistryEvent {}

  /**
   * Ids that were in use, so that they are not used again after their schemas are gone.
   *
   * @param lastIds by context
   */
  record IdsUsed(Map<String, Integer> lastIds) implements RegistryEvent {
    public IdsUsed {
      lastIds = Collections.unmodifiableMap(new TreeMap<>(lastIds));
    }
  }

  /**
   * A record whose key another registry has written in another way, for example with its fields in
   * another order. Compaction takes that for another key: the record would come back when this
   * one's tombstone is gone. See {@link KeySpelling}.
   */
  record Respelled(String key, RegistryEvent event) implements RegistryEvent {}
}
