package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.LruCache;
import org.jspecify.annotations.Nullable;

/**
 * The parsed schemas that were used last, limited by their memory. A schema holds its own copy of
 * all that it refers to, so a short one can be large. The newest always stays. Thread-safe.
 *
 * @param <K> names a schema
 * @param <V> has a schema
 */
public final class SchemaCache<K, V> {
  /** What a parsed schema takes for each character of its text, roughly. */
  static final int BYTES_PER_CHARACTER = 20;

  /** What an entry takes besides, as characters. */
  private static final int ENTRY_CHARACTERS = 50;

  private final long charactersMax;

  private final LruCache<K, V> entries;

  public SchemaCache(long bytesMax) {
    this.charactersMax = bytesMax / BYTES_PER_CHARACTER;
    this.entries = new LruCache<>(charactersMax);
  }

  /** The length of all texts that it can hold. */
  public long charactersMax() {
    return charactersMax;
  }

  /** Null if it is not there. */
  public @Nullable V find(K key) {
    return entries.find(key);
  }

  /**
   * Keeps a schema, in place of the oldest ones if necessary.
   *
   * @param length its {@link SchemaType#weight}
   */
  public void add(K key, V value, long length) {
    entries.put(key, value, length + ENTRY_CHARACTERS);
  }

  /** Forgets a schema. */
  public void remove(K key) {
    entries.remove(key);
  }
}
