package dev.ritsem.broker.registry;

import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.List;
import java.util.Optional;

/**
 * The versions of a subject. Immutable.
 *
 * @param name with its context
 * @param versions by number; at least one
 */
record Subject(String name, PersistentMap<Integer, SchemaVersion> versions) {
  /** The versions in order, without deleted ones. */
  List<SchemaVersion> live() {
    return versions.values().stream().filter(one -> !one.deleted()).toList();
  }

  /** The versions in order. */
  List<SchemaVersion> all() {
    return List.copyOf(versions.values());
  }

  boolean isDeleted() {
    return versions.values().stream().allMatch(SchemaVersion::deleted);
  }

  Optional<SchemaVersion> latest(boolean withDeleted) {
    return versions.values().stream()
        .filter(one -> withDeleted || !one.deleted())
        .reduce((before, after) -> after);
  }

  int highest() {
    return latest(true).map(SchemaVersion::version).orElse(0);
  }
}
