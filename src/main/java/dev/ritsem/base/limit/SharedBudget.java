package dev.ritsem.base.limit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A limited amount, such as bytes or connections, that many owners share: addresses of
 * unauthenticated clients, or users. When it is used up, the owner that holds the most loses its
 * largest claim; of those of similar size, the oldest. So one owner may use all that no other
 * needs, and others still get their part.
 *
 * <p>A {@linkplain #pin pinned} claim cannot be taken back. It counts against its owner, but owners
 * with little or none of such claims always keep a quarter of the limit between them. However small
 * the limit becomes, an owner with no more than one {@linkplain #keepingRoomFor ordinary request}
 * holds little.
 *
 * <p>A claim can end in a {@linkplain #pinLeftover leftover}, which nothing refuses. So leftovers
 * beyond the limit use that quarter up, and each owner gets only a part of the rest.
 *
 * <p>Thread-safe.
 *
 * @param <K> the owners
 */
public final class SharedBudget<K> {
  private static final int UNPINNED_PART = 4;

  /** An owner whose pins stay within this part of the limit holds little. */
  private static final int LITTLE_PART = 16;

  /** The reserve holds the ordinary requests of a heavy owner, of the node's work, and one more. */
  private static final int RESERVED_REQUESTS = 3;

  /** Once leftovers have used half of the reserve, an owner may hold this part of the rest. */
  private static final int REST_PART = 32;

  /** Bounds the search for a loser among the claims before a login. */
  private static final int OLDEST_COMPARED = 128;

  private final long ownerLimit;
  private final long ordinary;
  private final BackgroundWork<K> background = new BackgroundWork<>(this);

  /** Guarded by this, like all below. */
  private long limit;

  private long used;
  private long pinned;
  private long pinnedInReserve;
  private long pinnedInBackground;
  private long overdraft;
  private long lostClaims;

  /** Also read without the lock. */
  private volatile long leftovers;

  /** Numbers claims and owners, the oldest lowest. A sorted set drops what compares as equal. */
  private long numbers;

  /** Counts the claims before a login. Nothing else makes them older. */
  private long arrivals;

  private final Map<K, Owner> owners = new HashMap<>();

  /** The owners with claims that can be taken back. */
  private final TreeSet<Owner> largestOwners =
      new TreeSet<>(
          Comparator.comparingLong((Owner owner) -> -owner.weight())
              .thenComparingLong(owner -> owner.number));

  private final TreeSet<Claim> oldestBeforeLogin =
      new TreeSet<>(Comparator.comparingLong(claim -> claim.number));

  private final class Owner {
    private final K key;
    private final long number = ++numbers;
    private long amount;
    private long pinnedAmount;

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

    /** The pins of an ordinary request do not make an owner lose claims before others. */
    private long weight() {
      return amount - Math.min(pinnedAmount, ordinary);
    }
  }

  /** A part of the budget that something holds until it is released, or taken back. */
  public final class Claim {
    /** Null if the claim is pinned. */
    private final @Nullable Runnable onLost;

    private final long number;

    /** Written under the budget's lock, like all below. */
    private K owner;

    private volatile long amount;
    private volatile boolean lost;
    private boolean released;
    private boolean isOfBackground;
    private boolean isLeftover;
    private boolean isBeforeLogin;
    private long arrival;

    /** What it was given of the reserve. It takes no more of that when it grows. */
    private long ofReserve;

    /** The part of a leftover that counts against the reserve for claims. */
    private long ofOverdraft;

    private Claim(K owner, long number, @Nullable Runnable onLost) {
      this.owner = owner;
      this.number = number;
      this.onLost = onLost;
    }

    /** Holds more, or less if it is negative. Without effect after a loss or the release. */
    public void add(long more) {
      change(() -> set(owner, lost ? 0 : amount + more));
    }

    /**
     * Holds this amount, also after a loss: for something that shrinks instead of ending. Takes no
     * lock if nothing changes.
     */
    public void resize(long wanted) {
      if (wanted != amount) {
        change(() -> {
          lost = false;
          set(owner, wanted);
        });
      }
    }

    /** Belongs to another owner from now on, and its age does not count. */
    public void moveTo(K another) {
      change(() -> {
        oldestBeforeLogin.remove(this);
        isBeforeLogin = false;
        set(another, amount);
      });
    }

    private double timesAge(long held) {
      return (double) held * (arrivals - arrival + 1);
    }

    public long amount() {
      return amount;
    }

    /** Whether the claim was taken back. */
    public boolean isLost() {
      return lost;
    }

    /** Ends the claim. */
    public void release() {
      synchronized (SharedBudget.this) {
        set(owner, 0);
        released = true;
      }
    }

    private void set(K newOwner, long newAmount) {
      if (!released) {
        long more = isLeftover ? overdraftBy(newOwner, newAmount - amount) : 0;
        long otherLeftovers = leftovers - amount;
        count(this, -1);
        ofOverdraft = Math.min(newAmount, ofOverdraft + more);
        if (isLeftover) {
          leftovers = otherLeftovers + newAmount;
        }
        owner = newOwner;
        amount = newAmount;
        count(this, 1);
      }
    }
  }

  public SharedBudget(long limit) {
    this(limit, Long.MAX_VALUE);
  }

  /**
   * @param ownerLimit an owner that holds more loses claims even if the budget is not used up
   */
  public SharedBudget(long limit, long ownerLimit) {
    this(limit, ownerLimit, 0);
  }

  private SharedBudget(long limit, long ownerLimit, long ordinary) {
    this.limit = limit;
    this.ownerLimit = ownerLimit;
    this.ordinary = ordinary;
  }

  /**
   * A budget in which an owner may pin or claim the amount of an ordinary request, whatever one
   * other owner holds.
   */
  static <K> SharedBudget<K> keepingRoomFor(long ordinary, long limit) {
    return new SharedBudget<>(limit, Long.MAX_VALUE, ordinary);
  }

  /**
   * Holds a part of the budget.
   *
   * @param onLost called by any thread when the part is taken back. It must not block, nor wait for
   *     a lock under which claims are changed
   */
  public Claim claim(K owner, long amount, Runnable onLost) {
    return open(owner, amount, onLost);
  }

  /**
   * The same for a client that has yet to log in, until the claim is {@linkplain Claim#moveTo
   * moved}. With many addresses, clients that only hold on can each be lighter than one that logs
   * in. So among these claims, amounts are multiplied by the age: the number of newer ones.
   */
  public Claim claimBeforeLogin(K owner, long amount, Runnable onLost) {
    Claim claim = claim(owner, 0, onLost);
    change(() -> {
      claim.isBeforeLogin = true;
      claim.arrival = ++arrivals;
      claim.set(owner, amount);
    });
    return claim;
  }

  /** Holds a part for work that cannot be interrupted, even beyond the limit. */
  public Claim pin(K owner, long amount) {
    return open(owner, amount, null);
  }

  /**
   * Like {@link #pin}, for what goes on after its claim has ended, as a closed connection's work.
   */
  public Claim pinLeftover(K owner, long amount) {
    Claim claim = pin(owner, 0);
    change(() -> {
      claim.isLeftover = true;
      claim.set(owner, amount);
    });
    return claim;
  }

  /** The sum of the leftovers. Takes no lock. */
  long leftovers() {
    return leftovers;
  }

  /**
   * How much of a leftover's growth is beyond the limit. An owner that has pinned more than a
   * little gets no further claims then, so the rest is not held against the others.
   */
  private long overdraftBy(K owner, long growth) {
    Owner known = owners.get(owner);
    long counted = Math.min(growth, little() - (known == null ? 0 : known.pinnedAmount));
    return Math.max(0, Math.min(counted, pinned - backgroundExcess() + growth - limit));
  }

  /**
   * Like {@link #pin}, unless pinned claims would take half of the limit for this owner, or three
   * quarters for all; then returns null. Only an owner that holds little may exceed the whole
   * limit, with one claim of any size. Background work counts as a quarter at most. Owners that
   * hold little have a reserve, which the others cannot use up.
   */
  public @Nullable Claim tryPin(K owner, long amount) {
    return tryPin(owner, amount, 0, 1);
  }

  /**
   * Like {@link #tryPin}, for what ordinary requests do not need. Only an owner that holds next to
   * nothing gets it from the reserve, so that a few owners cannot use that up.
   */
  public @Nullable Claim tryPinSparingReserve(K owner, long amount) {
    return tryPin(owner, amount, 0, REST_PART);
  }

  /** Like {@link #tryPin}, but the claim itself must fit into the three quarters or the reserve. */
  @Nullable Claim tryPinIfItFits(K owner, long amount) {
    return tryPin(owner, amount, amount, 1);
  }

  /**
   * @param partOfLittle an owner that would hold more than this part of little gets no reserve
   */
  private @Nullable Claim tryPin(K owner, long amount, long mustFit, int partOfLittle) {
    Claim claim = pin(owner, 0);
    change(() -> {
      Owner known = owners.get(owner);
      long own = known == null ? 0 : known.pinnedAmount;
      long quarter = limit / UNPINNED_PART;
      long counted = pinned - backgroundExcess();
      boolean fitsOwner = own < limit / 2 && (own <= little() || own + amount <= limit);
      if (fitsOwner && counted + mustFit < limit - quarter) {
        claim.set(owner, Math.max(1, amount));
      } else if (own + amount <= little() / partOfLittle && pinnedInReserve + amount <= reserve()) {
        claim.ofReserve = amount;
        claim.set(owner, Math.max(1, amount));
      }
    });
    return claim.amount == 0 ? null : claim;
  }

  private long little() {
    return Math.max(limit / LITTLE_PART, ordinary);
  }

  /** What owners that hold little may pin together, and also claim, when others hold the rest. */
  private long reserve() {
    return Math.max(limit / UNPINNED_PART, Math.min(limit, RESERVED_REQUESTS * ordinary));
  }

  /** Pins memory for work that can wait. */
  public BackgroundWork<K> background() {
    return background;
  }

  /** An empty pin for a step of {@link #background}. */
  synchronized Claim pinForBackground(K owner) {
    Claim claim = new Claim(owner, ++numbers, null);
    claim.isOfBackground = true;
    return claim;
  }

  /** What background work holds beyond a quarter is held against no other owner. */
  private long backgroundExcess() {
    return Math.max(0, pinnedInBackground - limit / UNPINNED_PART);
  }

  private Claim open(K owner, long amount, @Nullable Runnable onLost) {
    Claim claim;
    synchronized (this) {
      claim = new Claim(owner, ++numbers, onLost);
    }
    claim.resize(amount);
    return claim;
  }

  /** Changes the limit, and takes back what exceeds it. */
  public void limitTo(long newLimit) {
    change(() -> limit = newLimit);
  }

  public synchronized long limit() {
    return limit;
  }

  public synchronized long used() {
    return used;
  }

  /** How many claims were taken back so far. */
  public synchronized long lostClaims() {
    return lostClaims;
  }

  /** What each owner holds. */
  public synchronized Map<K, Long> byOwner() {
    Map<K, Long> amounts = new HashMap<>();
    owners.forEach((key, owner) -> amounts.put(key, owner.amount));
    return amounts;
  }

  private void change(Runnable change) {
    List<Runnable> losers = new ArrayList<>(0);
    synchronized (this) {
      change.run();
      while (!largestOwners.isEmpty() && holdsTooMuch(largestOwners.first())) {
        Claim loser = loserFor(largestOwners.first());
        loser.set(loser.owner, 0);
        loser.lost = true;
        lostClaims++;
        losers.add(loser.onLost);
      }
    }
    losers.forEach(Runnable::run);
  }

  /**
   * Before a login, an older claim may go instead of the largest one of the heaviest owner. It is
   * that of another owner only if all hold little, because one address can age the others at will.
   */
  private Claim loserFor(Owner heaviest) {
    Claim largest = heaviest.largestClaims.first();
    if (!largest.isBeforeLogin || heaviest.amount > ownerLimit) {
      return largest;
    }
    List<Claim> candidates =
        Stream.concat(oldestBeforeLogin.stream().limit(OLDEST_COMPARED), Stream.of(largest))
            .filter(claim -> heaviest.amount <= little() || claim.owner.equals(heaviest.key))
            .toList();
    K owner =
        Collections.max(
                candidates,
                Comparator.comparingDouble(claim ->
                    claim.timesAge(Objects.requireNonNull(owners.get(claim.owner)).amount)))
            .owner;
    return candidates.stream()
        .filter(claim -> claim.owner.equals(owner))
        .max(Comparator.comparingDouble(claim -> claim.timesAge(claim.amount)))
        .orElseThrow();
  }

  /** A heavier owner may have only pins left, for which this one must not pay. */
  private boolean holdsTooMuch(Owner largest) {
    long unpinnedMax = largest.amount <= ordinary ? reserve() : limit / UNPINNED_PART;
    return largest.amount > ownerLimit
        || (used - backgroundExcess() > limit
            && (largest.pinnedAmount > little()
                || used - pinned > unpinnedMax
                || exceedsRestOfReserve(largest)));
  }

  /** Any claim may become a leftover. Without this, each new owner could add a quarter. */
  private boolean exceedsRestOfReserve(Owner owner) {
    long rest = reserve() - overdraft - (used - pinned);
    return leftovers > little()
        && owner.amount > (rest >= reserve() / 2 ? little() : rest / REST_PART);
  }

  /** Adds a claim to the sums, or subtracts it. An empty one is not known to the budget. */
  private void count(Claim claim, int sign) {
    if (claim.amount == 0) {
      return;
    }
    Owner owner = owners.computeIfAbsent(claim.owner, Owner::new);
    largestOwners.remove(owner);
    owner.amount += sign * claim.amount;
    used += sign * claim.amount;
    if (claim.onLost == null) {
      owner.pinnedAmount += sign * claim.amount;
      pinned += sign * claim.amount;
      pinnedInBackground += claim.isOfBackground ? sign * claim.amount : 0;
      overdraft += sign * claim.ofOverdraft;
      pinnedInReserve += sign * claim.ofReserve;
    } else if (sign > 0) {
      owner.largestClaims.add(claim);
      if (claim.isBeforeLogin) {
        oldestBeforeLogin.add(claim);
      }
    } else {
      owner.largestClaims.remove(claim);
      if (claim.isBeforeLogin) {
        oldestBeforeLogin.remove(claim);
      }
    }
    if (!owner.largestClaims.isEmpty()) {
      largestOwners.add(owner);
    } else if (owner.amount == 0) {
      owners.remove(owner.key);
    }
  }
}
