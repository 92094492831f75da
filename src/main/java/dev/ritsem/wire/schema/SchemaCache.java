package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The parsed schemas that were used last, limited by their memory. A schema holds its own copy of
 * all that it refers to, so a short one can be large. All accounts can use a schema, and it counts
 * against the one that added it. Idle schemas are evicted first, and then those of the heaviest
 * account. The newest is not evicted for others; if it outweighs every other account, it may come
 * on top of the limit. That excess is charged to its account, and the schema is evicted if the
 * memory budget takes it back. Work that keeps a schema while it waits must charge it, as with
 * {@link dev.ritsem.base.limit.SharedPins}. Thread-safe.
 *
 * @param <K> names a schema
 * @param <V> has a schema
 */
public final class SchemaCache<K, V> {
  /** What a parsed schema takes for each character of its text, roughly. */
  public static final int BYTES_PER_CHARACTER = 20;

  /** Accounts that have left must not keep their share from those that need more. */
  static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** What an entry takes besides, as characters. */
  private static final int ENTRY_CHARACTERS = 50;

  private final long charactersMax;
  private final SharedBudget<String> budget;
  private final Clock clock;

  /** The least recently used first. Guarded by this, like all below. */
  private final Map<K, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);

  /** By account, without zeros. */
  private final Map<String, Long> weights = new HashMap<>();

  private long totalWeight;

  /** For what the newest schema takes beyond the limit; null within the limit. */
  private SharedBudget<String>.@Nullable Claim excess;

  private final class Cached {
    private final K key;
    private final V value;
    private final String account;
    private final long weight;
    private long usedNanos = clock.nanoTime();

    private Cached(K key, V value, String account, long weight) {
      this.key = key;
      this.value = value;
      this.account = account;
      this.weight = weight;
    }
  }

  public SchemaCache(long bytesMax, MemoryBudget budget, Clock clock) {
    this.budget = budget.transients();
    this.charactersMax = bytesMax / BYTES_PER_CHARACTER;
    this.clock = clock;
  }

  /** The length of all texts that it can hold. */
  public long charactersMax() {
    return charactersMax;
  }

  /** Null if it is not there. */
  public synchronized @Nullable V find(K key) {
    Cached found = entries.get(key);
    if (found == null) {
      return null;
    }
    found.usedNanos = clock.nanoTime();
    return found.value;
  }

  /**
   * Keeps a schema, in place of others if necessary. Call it without a lock, because its charge can
   * make the budget shed other holdings.
   *
   * @param length its {@link SchemaType#weight}
   */
  public void add(String account, K key, V value, long length) {
    add(account, key, value, length, true);
  }

  /** Like {@link #add}, unless the key has a value. */
  public void addIfAbsent(String account, K key, V value, long length) {
    add(account, key, value, length, false);
  }

  private void add(String account, K key, V value, long length, boolean replaces) {
    SharedBudget<String>.Claim claim;
    long excessBytes;
    synchronized (this) {
      if (!replaces && find(key) != null) {
        return;
      }
      Cached newest = insert(account, key, value, length);
      releaseExcess();
      excessBytes = (totalWeight - charactersMax) * BYTES_PER_CHARACTER;
      if (excessBytes <= 0) {
        return;
      }
      claim = budget.claim(account, 0, () -> evict(newest));
      excess = claim;
    }
    claim.resize(excessBytes);
  }

  private Cached insert(String account, K key, V value, long length) {
    remove(key);
    Cached newest = new Cached(key, value, account, length + ENTRY_CHARACTERS);
    // Not among the entries yet, so that it is not evicted.
    count(account, newest.weight);
    for (Cached next = nextToEvict(newest); next != null; next = nextToEvict(newest)) {
      remove(next.key);
    }
    entries.put(key, newest);
    return newest;
  }

  private @Nullable Cached nextToEvict(Cached newest) {
    if (totalWeight <= charactersMax || entries.isEmpty()) {
      return null;
    }
    Cached oldest = entries.values().iterator().next();
    if (newest.usedNanos - oldest.usedNanos >= IDLE_NANOS) {
      return oldest;
    }
    Map.Entry<String, Long> heaviest =
        weights.entrySet().stream()
            .filter(one -> !one.getKey().equals(newest.account) || one.getValue() > newest.weight)
            .max(Map.Entry.comparingByValue())
            .orElseThrow();
    if (heaviest.getValue() < newest.weight && totalWeight - newest.weight <= charactersMax) {
      return null;
    }
    return entries.values().stream()
        .filter(one -> one.account.equals(heaviest.getKey()))
        .findFirst()
        .orElseThrow();
  }

  /** Forgets a schema. */
  public synchronized void remove(K key) {
    Cached removed = entries.remove(key);
    if (removed != null) {
      count(removed.account, -removed.weight);
    }
    if (totalWeight <= charactersMax) {
      releaseExcess();
    }
  }

  private synchronized void evict(Cached cached) {
    if (cached.equals(entries.get(cached.key))) {
      remove(cached.key);
    }
  }

  private void releaseExcess() {
    if (excess != null) {
      excess.release();
      excess = null;
    }
  }

  private void count(String account, long weight) {
    totalWeight += weight;
    weights.merge(account, weight, Long::sum);
    weights.remove(account, 0L);
  }
}
