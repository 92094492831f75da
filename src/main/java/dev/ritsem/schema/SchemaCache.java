package dev.ritsem.schema;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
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

  /** The least recently used first. Guarded by this, like the sum. */
  private final Map<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

  private long characters;

  private record Entry<V>(V value, long characters) {}

  public SchemaCache(long bytesMax) {
    this.charactersMax = bytesMax / BYTES_PER_CHARACTER;
  }

  /** The length of all texts that it can hold. */
  public long charactersMax() {
    return charactersMax;
  }

  /** Null if it is not there. */
  public synchronized @Nullable V find(K key) {
    Entry<V> found = entries.get(key);
    return found == null ? null : found.value();
  }

  /**
   * Keeps a schema, in place of the oldest ones if necessary.
   *
   * @param length its {@link SchemaType#weight}
   */
  public synchronized void add(K key, V value, long length) {
    remove(key);
    entries.put(key, new Entry<>(value, length + ENTRY_CHARACTERS));
    characters += length + ENTRY_CHARACTERS;
    Iterator<Entry<V>> oldest = entries.values().iterator();
    while (characters > charactersMax && entries.size() > 1) {
      characters -= oldest.next().characters();
      oldest.remove();
    }
  }

  /** Forgets a schema. */
  public synchronized void remove(K key) {
    Entry<V> removed = entries.remove(key);
    characters -= removed == null ? 0 : removed.characters();
  }
}
