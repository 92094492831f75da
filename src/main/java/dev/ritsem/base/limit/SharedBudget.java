package dev.ritsem.base.limit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A limited amount, such as bytes or connections, that many owners share: addresses of
 * unauthenticated clients, or users. When it is used up, the owner that holds the most loses its
 * largest claim; of those of similar size, the oldest. So one owner may use all that no other
 * needs, and others still get their part.
 *
 * <p>Thread-safe.
 *
 * @param <K> the owners
 */
public final class SharedBudget<K> {
  private final long limit;
  private final long ownerLimit;

  /** Guarded by this, like all below. */
  private long used;

  /** Numbers claims and owners, the oldest lowest. A sorted set drops what compares as equal. */
  private long numbers;

  private final Map<K, Owner> owners = new HashMap<>();
  private final TreeSet<Owner> largestOwners =
      new TreeSet<>(
          Comparator.comparingLong((Owner owner) -> -owner.amount)
              .thenComparingLong(owner -> owner.number));

  private final class Owner {
    private final K key;
    private final long number = ++numbers;
    private long amount;

    /**
     * Less than twice as much is similar: otherwise a client that logs in holds more than those
     * that only fill the budget, and would go first.
     */
    private final TreeSet<Claim> largestClaims =
        new TreeSet<>(
            Comparator.comparingInt((Claim claim) -> Long.numberOfLeadingZeros(claim.amount))
                .thenComparingLong(claim -> claim.number));

    private Owner(K key) {
      this.key = key;
    }
  }

  /** A part of the budget that something holds until it is released, or taken back. */
  public final class Claim {
    private final Runnable onLost;

    /** Guarded by the budget, like all below. */
    private final long number = ++numbers;

    private K owner;
    private long amount;
    private boolean ended;

    private Claim(K owner, Runnable onLost) {
      this.owner = owner;
      this.onLost = onLost;
    }

    /** Holds more, or less if it is negative. Without effect after the end. */
    public void add(long more) {
      change(this, owner, more);
    }

    /** Belongs to another owner from now on. Without effect after the end. */
    public void moveTo(K another) {
      change(this, another, 0);
    }

    /** Ends the claim. */
    public void release() {
      end(this);
    }
  }

  public SharedBudget(long limit) {
    this(limit, limit);
  }

  /**
   * @param ownerLimit an owner that holds more loses claims even if the budget is not used up
   */
  public SharedBudget(long limit, long ownerLimit) {
    this.limit = limit;
    this.ownerLimit = ownerLimit;
  }

  /**
   * Holds a part of the budget.
   *
   * @param onLost called once, by any thread, if the part is taken back. It must not block
   */
  public Claim claim(K owner, long amount, Runnable onLost) {
    Claim claim;
    synchronized (this) {
      claim = new Claim(owner, onLost);
      attach(claim);
    }
    claim.add(amount);
    return claim;
  }

  public synchronized long used() {
    return used;
  }

  private void change(Claim claim, K owner, long more) {
    List<Claim> lost = new ArrayList<>(0);
    synchronized (this) {
      if (claim.ended) {
        return;
      }
      detach(claim);
      claim.owner = owner;
      claim.amount += more;
      attach(claim);
      while (used > limit || (used > ownerLimit && largestOwners.first().amount > ownerLimit)) {
        Claim largest = largestOwners.first().largestClaims.first();
        end(largest);
        lost.add(largest);
      }
    }
    lost.forEach(one -> one.onLost.run());
  }

  private synchronized void end(Claim claim) {
    if (!claim.ended) {
      claim.ended = true;
      detach(claim);
    }
  }

  private void attach(Claim claim) {
    Owner owner = owners.computeIfAbsent(claim.owner, Owner::new);
    largestOwners.remove(owner);
    owner.largestClaims.add(claim);
    owner.amount += claim.amount;
    used += claim.amount;
    largestOwners.add(owner);
  }

  private void detach(Claim claim) {
    Owner owner = owners.get(claim.owner);
    if (owner == null) {
      throw new IllegalStateException("the claim has no owner");
    }
    largestOwners.remove(owner);
    owner.largestClaims.remove(claim);
    owner.amount -= claim.amount;
    used -= claim.amount;
    if (owner.largestClaims.isEmpty()) {
      owners.remove(owner.key);
    } else {
      largestOwners.add(owner);
    }
  }
}
