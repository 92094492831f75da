package dev.ritsem.wire.record;

import java.util.Comparator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The schema that a key or value names. It is comparable so that hash tables stay fast if a client
 * chooses global ids with equal hashes.
 *
 * @param id in front of the data; 0 if a header has a global id instead
 * @param guid the global id; null if there is none
 */
public record NamedSchema(int id, @Nullable UUID guid) implements Comparable<NamedSchema> {
  private static final Comparator<NamedSchema> ORDER =
      Comparator.comparingInt(NamedSchema::id)
          .thenComparing(NamedSchema::guid, Comparator.nullsFirst(Comparator.naturalOrder()));

  static NamedSchema of(int id) {
    return new NamedSchema(id, null);
  }

  static NamedSchema of(UUID guid) {
    return new NamedSchema(0, guid);
  }

  @Override
  public int compareTo(NamedSchema other) {
    return ORDER.compare(this, other);
  }

  /** The id as people and registries write it. */
  @Override
  public String toString() {
    return guid == null ? Integer.toString(id) : guid.toString();
  }
}
