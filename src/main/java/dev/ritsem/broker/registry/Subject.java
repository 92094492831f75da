package dev.ritsem.broker.registry;

import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.List;
import java.util.Optional;

/**
 * The versions of a subject. Immutable. Live and deleted ones are also kept apart, so that deleting
 * costs only as much as it changes.
 *
 * @param name with its context
 * @param versions by number; a registry keeps no subject without any
 */
record Subject(
    String name,
    PersistentMap<Integer, SchemaVersion> versions,
    PersistentMap<Integer, SchemaVersion> liveVersions,
    PersistentMap<Integer, SchemaVersion> deletedVersions) {
  static Subject withoutVersions(String name) {
    return new Subject(name, PersistentMap.empty(), PersistentMap.empty(), PersistentMap.empty());
  }

  /** With a version whose number is new. */
  Subject with(SchemaVersion added) {
    int number = added.version();
    return new Subject(
        name,
        versions.put(number, added),
        added.deleted() ? liveVersions : liveVersions.put(number, added),
        added.deleted() ? deletedVersions.put(number, added) : deletedVersions);
  }

  Subject without(int number) {
    return new Subject(
        name, versions.remove(number), liveVersions.remove(number), deletedVersions.remove(number));
  }

  /** The versions in order, without deleted ones. */
  List<SchemaVersion> live() {
    return List.copyOf(liveVersions.values());
  }

  /** The versions in order. */
  List<SchemaVersion> all() {
    return List.copyOf(versions.values());
  }

  boolean isDeleted() {
    return liveVersions.size() == 0;
  }

  Optional<SchemaVersion> latest(boolean withDeleted) {
    return (withDeleted ? versions : liveVersions)
        .values().stream().reduce((before, after) -> after);
  }

  int highest() {
    return latest(true).map(SchemaVersion::version).orElse(0);
  }
}
