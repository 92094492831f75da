package dev.ritsem.base.limit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cached values that operations hold while they wait. A cache stops counting a value when it
 * evicts it, so each is pinned in the budget until its last holder ends: once, to the account of
 * its oldest holder. Thread-safe.
 *
 * @param <K> names a value
 * @param <V> the values
 */
public final class SharedPins<K, V> {
  private final SharedBudget<String> budget;

  /** Guarded by this. */
  private final Map<K, Pinned> pinned = new HashMap<>();

  private final class Pinned {
    private final K key;
    private final V value;
    private final SharedBudget<String>.Claim claim;

    /** An account for each holder, the oldest first. Guarded by the {@link SharedPins}. */
    private final List<String> accounts = new ArrayList<>();

    private Pinned(K key, V value, SharedBudget<String>.Claim claim) {
      this.key = key;
      this.value = value;
      this.claim = claim;
    }
  }

  /** The values of one operation. For one thread at a time, which must not hold a lock. */
  public final class Holder implements AutoCloseable {
    private final String account;
    private final List<Pinned> held = new ArrayList<>();

    /** Without the values that others had pinned before. */
    private long pinnedBytes;

    private Holder(String account) {
      this.account = account;
    }

    /**
     * Holds a value until {@link #close}. One that is held already is never refused.
     *
     * @return the value to use, which is that of other holders if they have one with this key
     * @throws PeakMemory.NoMemoryNow if the budget has no room for it
     */
    public V hold(K key, V value, long bytes) {
      synchronized (SharedPins.this) {
        Pinned known = pinned.get(key);
        if (known != null) {
          return join(known);
        }
      }
      // Not under the lock, because a pin can make the budget shed other holdings.
      SharedBudget<String>.Claim claim = pin(bytes);
      synchronized (SharedPins.this) {
        Pinned first = pinned.putIfAbsent(key, new Pinned(key, value, claim));
        if (first != null) {
          claim.release();
        }
        return join(Objects.requireNonNull(pinned.get(key)));
      }
    }

    private SharedBudget<String>.Claim pin(long bytes) {
      pinnedBytes += bytes;
      if (pinnedBytes <= PeakMemory.SMALL_SCHEMAS_BYTES_MAX) {
        return budget.pin(account, bytes);
      }
      SharedBudget<String>.Claim claim =
          pinnedBytes <= PeakMemory.ORDINARY_BYTES_MAX
              ? budget.tryPin(account, bytes)
              : budget.tryPinSparingReserve(account, bytes);
      if (claim == null) {
        throw PeakMemory.NoMemoryNow.forSchema();
      }
      return claim;
    }

    private V join(Pinned one) {
      one.accounts.add(account);
      held.add(one);
      return one.value;
    }

    @Override
    public void close() {
      for (Pinned one : held) {
        String payer = leave(one, account);
        if (payer == null) {
          one.claim.release();
        } else {
          one.claim.moveTo(payer);
        }
      }
      held.clear();
    }
  }

  /**
   * @param budget the {@linkplain MemoryBudget#transients transient holdings}
   */
  public SharedPins(SharedBudget<String> budget) {
    this.budget = budget;
  }

  /** For an operation of an account. */
  public Holder newHolder(String account) {
    return new Holder(account);
  }

  /** Null if no operation holds it. */
  public synchronized @Nullable V find(K key) {
    Pinned found = pinned.get(key);
    return found == null ? null : found.value;
  }

  /** Gives an outdated value to no further operation. It stays pinned for those that hold it. */
  public synchronized void forgetIf(K key, Predicate<V> isOutdated) {
    pinned.computeIfPresent(key, (same, one) -> isOutdated.test(one.value) ? null : one);
  }

  /** Returns the account of the oldest remaining holder; null if there is none. */
  private synchronized @Nullable String leave(Pinned one, String account) {
    one.accounts.remove(account);
    if (!one.accounts.isEmpty()) {
      return one.accounts.get(0);
    }
    pinned.remove(one.key, one);
    return null;
  }
}
