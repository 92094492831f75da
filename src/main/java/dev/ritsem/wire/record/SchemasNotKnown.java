package dev.ritsem.wire.record;

import java.util.Set;

/**
 * A batch cannot be validated yet, because its records name schemas that have to be looked up. The
 * batch is unchanged. Has no stack trace, like {@link BatchRejected}.
 */
public final class SchemasNotKnown extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Set<NamedSchema> keys;
  private final transient Set<NamedSchema> values;

  SchemasNotKnown(Set<NamedSchema> keys, Set<NamedSchema> values) {
    super("Schemas are not loaded yet", null, false, false);
    this.keys = Set.copyOf(keys);
    this.values = Set.copyOf(values);
  }

  /** The schemas of keys. */
  public Set<NamedSchema> keys() {
    return keys;
  }

  /** The schemas of values. */
  public Set<NamedSchema> values() {
    return values;
  }
}
