package dev.ritsem.base.limit;

import dev.ritsem.base.BrokerId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The heap that clients make a node hold, with an account for each principal, or for each address
 * without a login. Sizes are estimates, in bytes.
 *
 * <p><b>Transient holdings</b>, such as waiting requests and sessions, are {@linkplain #transients
 * claims}. They share what durable state leaves, and the heaviest account loses them first.
 *
 * <p><b>Durable state</b>, such as offsets and producer IDs, is {@linkplain #charge charged}, which
 * always succeeds: a replay must not fail. Code that is about to append more of it {@linkplain
 * #admit asks} first. An account may grow to four times the room that remains, so one alone gets
 * four fifths. Logs do not say who wrote a record, so replayed state belongs to {@link #NODE} and
 * counts against every account, like all state without a known author; a small account may grow all
 * the same.
 *
 * <p>Followers may follow many leaders. So they say when they are {@linkplain #isShort short}, and
 * their leaders then admit state only for small accounts. The same holds while a follower is away
 * or behind, once it has {@linkplain Backlog missed} a tenth of the room.
 *
 * <p>Thread-safe.
 */
public final class MemoryBudget {
  /** The account of state whose author is not known. */
  public static final String NODE = "(replayed or replicated)";

  /** The account of the segments that deliveries of delayed records begin. */
  public static final String DELIVERIES = "(deliveries)";

  /** The account of the groups of all delay topics. */
  public static final String DELAY_POSITIONS = "(positions of delay topics)";

  /** Any user may have filled these. */
  private static final List<String> UNOWNED = List.of(NODE, DELIVERIES, DELAY_POSITIONS);

  /** Transient holdings always have this part of the budget. */
  private static final int TRANSIENT_PART = 5;

  /** What a request with a megabyte of data holds at most, with its copies and its connection. */
  private static final long ORDINARY_REQUEST_BYTES = 6 << 20;

  /** In a tiny budget, an ordinary request has only this part. */
  private static final int ORDINARY_REQUEST_PART = 10;

  /** Durable state and leftovers of closed connections may exceed the budget by this part. */
  private static final int OVERDRAFT_PART = 3;

  private static final int TIMES_THE_REST = 4;

  /** For state that is in use: one account alone gets nine tenths. */
  private static final int TIMES_THE_REST_IN_USE = 9;

  /** An account below this part of the durable limit is small. */
  private static final int SMALL_PART = 50;

  /** The part of the room that small accounts always share, and that metadata takes from them. */
  private static final int FIXED_PART = 10;

  /** A follower that is not short has a fifth of its room left, for two leaders at least. */
  private static final int AWAY_PART = 10;

  /** The transient limit follows durable state in this many steps, which spares its lock. */
  private static final int STEPS = 256;

  private final long limit;
  private final long durableLimit;
  private final SharedBudget<String> transients;
  private final @Nullable HeapGuard guard;

  /** Guarded by this, like all below. Without empty accounts. */
  private final Map<String, Account> accounts = new HashMap<>();

  private final Account total = new Account();
  private final Set<BrokerId> shortFollowers = new HashSet<>();
  private final Set<BrokerId> presentFollowers = new HashSet<>();

  /** For each follower, the sum of the backlogs of the logs whose ISR lacks it. Without zeros. */
  private final Map<BrokerId, Long> missedOutOfIsr = new HashMap<>();

  /** The same for the other logs, which count only while the follower is not connected. */
  private final Map<BrokerId, Long> missedInIsr = new HashMap<>();

  private int replicationFactor = 1;

  /** The highest {@link #replicationFactor} so far, which a failure does not lower. */
  private int fullReplicationFactor = 1;

  private long reserved;
  private long expectedMetadata;
  private boolean heapIsNearlyFull;
  private long transientLimit;
  private long refusals;
  private @Nullable Refusal lastRefusal;

  /** Read for each fetch, so without the lock. */
  private volatile boolean isShort;

  private volatile boolean areLogsOpening;

  /**
   * Durable state that was not admitted.
   *
   * @param follower the node that lacks the memory; null for this one
   * @param isAway whether that is only assumed, because the follower is not connected or is behind
   */
  public record Refusal(String owner, MemoryUse use, @Nullable BrokerId follower, boolean isAway) {
    /** Whose state it is, in words. */
    public String subject() {
      return owner.equals(NODE) ? "any user" : owner;
    }

    /** For the client. */
    public String message() {
      if (isAway) {
        return "Node %s is away or behind, and may have no memory for more %s of %s: let it catch up, or move its replicas"
            .formatted(follower, use.text(), subject());
      }
      return "%s has no memory for more %s of %s: delete unused ones, or increase its heap"
          .formatted(
              follower == null ? "The node" : "Node " + follower.value(), use.text(), subject());
    }
  }

  /**
   * What one account holds.
   *
   * @param mostly the largest part of it, in words
   */
  public record Holder(String owner, long bytes, String mostly) {}

  private final class Account {
    private final Map<MemoryUse, Long> bytes = new EnumMap<>(MemoryUse.class);

    long of(MemoryUse use) {
      return bytes.getOrDefault(use, 0L);
    }

    long ofCoordinators() {
      return Arrays.stream(MemoryUse.values())
          .filter(MemoryUse::movesWithLeader)
          .mapToLong(this::of)
          .sum();
    }

    long held() {
      return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** With what the node would get from failed leaders, if theirs are as full. */
    long afterFailover() {
      long sum = 0;
      for (MemoryUse use : MemoryUse.values()) {
        sum += of(use) * copiesOf(use);
      }
      return sum;
    }
  }

  /** The durable state of one thing, such as a group. Used by one thread at a time. */
  public final class Charge {
    private final MemoryUse use;
    private String owner;
    private long bytes;

    private Charge(String owner, MemoryUse use) {
      this.owner = owner;
      this.use = use;
    }

    public long bytes() {
      return bytes;
    }

    /** Sets the size; 0 releases it. Takes no lock if nothing changes. */
    public void resize(long size) {
      if (size != bytes) {
        book(owner, use, size - bytes);
        bytes = size;
      }
    }

    /** Belongs to another account from now on. */
    public void moveTo(String another) {
      if (!another.equals(owner)) {
        book(another, use, bytes);
        book(owner, use, -bytes);
        owner = another;
      }
    }
  }

  /**
   * By how much one log that this node leads has grown without each of its followers. What expires
   * makes room, because the follower forgets it too, but only in the same log. Thread-safe.
   */
  public final class Backlog {
    /** Guarded by the budget, like all below. */
    private List<BrokerId> followers = List.of();

    private List<BrokerId> inSync = List.of();

    /**
     * Negative if the log has shrunk. Replaced instead of changed: fetches read it without the
     * lock.
     */
    private volatile Map<BrokerId, Long> growth = Map.of();

    private Backlog() {}

    /** Sets the log's followers and its ISR; no followers if this node does not lead it. */
    public void followersAre(List<BrokerId> all, List<BrokerId> isr) {
      synchronized (MemoryBudget.this) {
        count(-1);
        followers = all;
        inSync = isr;
        grow(0);
        count(1);
      }
    }

    /** The log's charges have changed by so much. */
    public void add(long bytes) {
      synchronized (MemoryBudget.this) {
        count(-1);
        grow(bytes);
        count(1);
      }
    }

    /** The follower has the whole log. Takes no lock if it has missed nothing, as when in sync. */
    public void caughtUp(BrokerId follower) {
      if (growth.getOrDefault(follower, 0L) == 0) {
        return;
      }
      synchronized (MemoryBudget.this) {
        count(-1);
        Map<BrokerId, Long> next = new HashMap<>(growth);
        next.remove(follower);
        growth = Map.copyOf(next);
        count(1);
      }
    }

    private void grow(long bytes) {
      Map<BrokerId, Long> next = new HashMap<>();
      for (BrokerId follower : followers) {
        if (!inSync.contains(follower) || !presentFollowers.contains(follower)) {
          next.put(follower, growth.getOrDefault(follower, 0L) + bytes);
        }
      }
      growth = Map.copyOf(next);
    }

    /** Adds the growth to the followers' sums, or takes it out. */
    private void count(int sign) {
      growth.forEach((follower, bytes) -> {
        Map<BrokerId, Long> sums = inSync.contains(follower) ? missedInIsr : missedOutOfIsr;
        sums.merge(follower, sign * Math.max(0, bytes), Long::sum);
        sums.remove(follower, 0L);
      });
    }
  }

  /** A budget that relies on estimates alone. */
  public MemoryBudget(long limit) {
    this(limit, null);
  }

  public MemoryBudget(long limit, @Nullable HeapGuard guard) {
    this.guard = guard;
    this.limit = limit;
    this.durableLimit = limit - limit / TRANSIENT_PART;
    this.transientLimit = limit;
    this.transients =
        SharedBudget.keepingRoomFor(
            Math.min(ORDINARY_REQUEST_BYTES, limit / ORDINARY_REQUEST_PART), limit);
  }

  /** A budget that refuses nothing. */
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE / STEPS);
  }

  /** For an account's work on schemas, which the {@link HeapGuard} also measures. */
  public PeakMemory newPeakMemory(String account) {
    return new PeakMemory(transients, account, guard);
  }

  /** Where transient holdings are claimed, by account. */
  public SharedBudget<String> transients() {
    return transients;
  }

  /** An empty charge. */
  public Charge charge(String owner, MemoryUse use) {
    return new Charge(owner, use);
  }

  /** The backlog of a log without followers. */
  public Backlog backlog() {
    return new Backlog();
  }

  /** Decides whether an account may add durable state; charges nothing. Empty if it may. */
  public synchronized Optional<Refusal> admit(String owner, MemoryUse use, long bytes) {
    long all = bytes * copiesOf(use);
    if (hasRoom(owner, use, all, TIMES_THE_REST) || fitsBesideLargeAccounts(owner, use, all)) {
      return Optional.empty();
    }
    return Optional.of(refuse(owner, use, null));
  }

  /**
   * The same for a little growth of something that exists, such as a new assignment of a group. It
   * has more room, so that running clients keep working when new state is refused.
   */
  public synchronized Optional<Refusal> admitInUse(String owner, MemoryUse use, long bytes) {
    long all = bytes * copiesOf(use);
    return isSpared(owner, use, bytes)
            || hasRoom(owner, use, all, TIMES_THE_REST_IN_USE)
            || fitsBesideLargeAccounts(owner, use, all)
        ? Optional.empty()
        : Optional.of(refuse(owner, use, null));
  }

  /**
   * Like {@link #admit}, for any addition to something that exists, such as a member of a group. A
   * small account may make it even if others have left no room.
   */
  public synchronized Optional<Refusal> admitGrowth(String owner, MemoryUse use, long bytes) {
    return !heapIsNearlyFull && isSpared(owner, use, bytes)
        ? Optional.empty()
        : admit(owner, use, bytes);
  }

  /** Small accounts may exceed the durable limit, but all together not the whole budget. */
  private boolean isSpared(String owner, MemoryUse use, long bytes) {
    return isSmall(afterFailover(owner) + bytes * copiesOf(use))
        && total.held() + expected(use) + bytes <= limit
        && !isSwampedBy(bytes);
  }

  /** What closed connections have left cannot make room for durable state, as claims do. */
  private long leftoversInDurableRoom() {
    return Math.max(0, transients.leftovers() - (limit - durableLimit));
  }

  /** Whether leftovers have taken so much that even small accounts must wait for their end. */
  private boolean isSwampedBy(long bytes) {
    return leftoversInDurableRoom() > 0
        && total.held() + transients.leftovers() + bytes > limit + limit / OVERDRAFT_PART;
  }

  /** What counts even against a small account, beside what is charged. */
  private long expected(MemoryUse use) {
    return use == MemoryUse.METADATA ? expectedMetadata : 0;
  }

  private Refusal refuse(String owner, MemoryUse use, @Nullable BrokerId follower) {
    refusals++;
    boolean hasSaidSo = presentFollowers.contains(follower) && shortFollowers.contains(follower);
    lastRefusal = new Refusal(owner, use, follower, follower != null && !hasSaidSo);
    return lastRefusal;
  }

  /** The same for state that these followers will have too. */
  public synchronized Optional<Refusal> admit(
      String owner, MemoryUse use, long bytes, List<BrokerId> followers) {
    return refusalByFollower(owner, use, bytes, followers).or(() -> admit(owner, use, bytes));
  }

  /** Like {@link #admitInUse(String, MemoryUse, long)}, if these followers will have it too. */
  public synchronized Optional<Refusal> admitInUse(
      String owner, MemoryUse use, long bytes, List<BrokerId> followers) {
    return refusalByFollower(owner, use, bytes, followers).or(() -> admitInUse(owner, use, bytes));
  }

  private Optional<Refusal> refusalByFollower(
      String owner, MemoryUse use, long bytes, List<BrokerId> followers) {
    if (isSmall(afterFailover(owner) + bytes)) {
      return Optional.empty();
    }
    return followers.stream()
        .filter(follower -> shortFollowers.contains(follower) || hasMissedMuch(follower))
        .findFirst()
        .map(follower -> refuse(owner, use, follower));
  }

  private boolean hasMissedMuch(BrokerId follower) {
    long inIsr = presentFollowers.contains(follower) ? 0 : missedInIsr.getOrDefault(follower, 0L);
    return inIsr + missedOutOfIsr.getOrDefault(follower, 0L) > durableLimit / AWAY_PART;
  }

  /** A follower's connection has ended. If it was short, it will be so again when it is back. */
  public synchronized void followerIsAway(BrokerId follower) {
    presentFollowers.remove(follower);
  }

  /** A connected follower has said whether it {@link #isShort}. */
  public synchronized void followerIsShort(BrokerId follower, boolean isShortNow) {
    presentFollowers.add(follower);
    if (isShortNow) {
      shortFollowers.add(follower);
    } else {
      shortFollowers.remove(follower);
    }
  }

  /** Whether durable state has taken all the room that a large account may have. */
  public boolean isShort() {
    return isShort;
  }

  /** The node has begun or ceased to open the logs that it needs at its start. */
  public void logsAreOpening(boolean areOpening) {
    areLogsOpening = areOpening;
  }

  /** Whether the node starts, so that the state of some logs is not charged yet. */
  public boolean areLogsOpening() {
    return areLogsOpening;
  }

  /** Whether there is more durable state than was ever admitted, as after a replay. */
  public synchronized boolean isOverfull() {
    return total.held() > durableLimit;
  }

  /** Whether durable state exceeds even the whole budget, or the heap is nearly full. */
  public synchronized boolean isExhausted() {
    return heapIsNearlyFull || total.held() > limit;
  }

  private boolean isSmall(long accountBytes) {
    return accountBytes <= durableLimit / SMALL_PART;
  }

  private boolean hasRoom(String owner, MemoryUse use, long bytes, int timesTheRest) {
    long rest = durableLimit - total.afterFailover() - bytes;
    if (heapIsNearlyFull || rest < expected(use) || isSwampedBy(bytes)) {
      return false;
    }
    if (!owner.equals(NODE) && isSmall(afterFailover(owner) + bytes)) {
      return true;
    }
    long kept = reserved + expectedMetadata;
    long counted = bytes + kept + (UNOWNED.contains(owner) ? 0 : afterFailover(owner));
    for (String unowned : UNOWNED) {
      counted += afterFailover(unowned);
    }
    return counted / timesTheRest <= rest - kept - leftoversInDurableRoom();
  }

  /**
   * The room that large accounts have left can be gone: replicas have woken or come from another
   * node, the failover that it was kept for has happened, or an estimate was wrong. That must not
   * shut out the small ones, so they share a fixed part whatever the cause, within the overdraft.
   * Beyond that part, large accounts count with what they hold now, metadata with a fixed part but
   * at most half of what these leave, and what came from one failed node not at all.
   */
  private boolean fitsBesideLargeAccounts(String owner, MemoryUse use, long bytes) {
    if (heapIsNearlyFull
        || isSwampedBy(bytes)
        || use == MemoryUse.METADATA
        || owner.equals(NODE)
        || !isSmall(afterFailover(owner) + bytes)) {
      return false;
    }
    long small = bytes;
    long large = -total.of(MemoryUse.METADATA);
    for (Account account : accounts.values()) {
      if (isSmall(account.afterFailover())) {
        small += account.afterFailover();
      } else {
        large += account.held();
      }
    }
    long fixedPart = durableLimit / FIXED_PART;
    if (small <= fixedPart && total.held() + bytes <= limit + limit / OVERDRAFT_PART) {
      return true;
    }
    long ignored = Math.min(ofFailedNodes(), durableLimit / fullReplicationFactor);
    long left = durableLimit - (large - ignored);
    return small <= left - Math.min(fixedPart, left / 2);
  }

  /**
   * The replayed state of coordinators. A node that had little of its own has kept no room for it,
   * so it may come on top of the durable limit.
   */
  private long ofFailedNodes() {
    Account unowned = accounts.get(NODE);
    return unowned == null || fullReplicationFactor == 1 ? 0 : unowned.ofCoordinators();
  }

  private long afterFailover(String owner) {
    Account account = accounts.get(owner);
    return account == null ? 0 : account.afterFailover();
  }

  private int copiesOf(MemoryUse use) {
    return use.movesWithLeader() ? replicationFactor : 1;
  }

  /**
   * Keeps room for a failover.
   *
   * @param replicas how many running nodes have a replica of a coordinator's partition
   */
  public synchronized void coordinatorsHave(int replicas) {
    replicationFactor = Math.max(1, replicas);
    fullReplicationFactor = Math.max(fullReplicationFactor, replicas);
  }

  /**
   * Keeps room for state that can appear without being admitted, in place of the last such room.
   * Only large accounts have to leave it free.
   *
   * @return the room that is kept, which is at most half of that for durable state
   */
  public synchronized long reserve(long bytes) {
    reserved = Math.min(bytes, durableLimit / 2);
    return reserved;
  }

  /**
   * Keeps room for metadata that was admitted but may not be charged yet, in place of the last such
   * room. A part of it may be charged already, so it counts only against large accounts and further
   * metadata, and never makes the node {@linkplain #isExhausted exhausted}.
   */
  public synchronized void expectMetadata(long bytes) {
    expectedMetadata = bytes;
  }

  /**
   * The backstop for wrong estimates. While the heap is nearly full, no durable state is admitted,
   * and transient holdings have only their minimum.
   */
  public void heapIsNearlyFull(boolean isNearlyFull) {
    synchronized (this) {
      heapIsNearlyFull = isNearlyFull;
    }
    adjustTransients();
  }

  private void book(String owner, MemoryUse use, long more) {
    synchronized (this) {
      Account account = accounts.computeIfAbsent(owner, first -> new Account());
      account.bytes.merge(use, more, Long::sum);
      total.bytes.merge(use, more, Long::sum);
      if (account.held() == 0) {
        accounts.remove(owner);
      }
    }
    adjustTransients();
  }

  /** Not under this lock: losers of claims may release charges. */
  private void adjustTransients() {
    long wanted;
    synchronized (this) {
      long all = total.afterFailover();
      isShort = heapIsNearlyFull || all / TIMES_THE_REST > durableLimit - all;
      long step = Math.max(1, limit / STEPS);
      long durable = heapIsNearlyFull ? durableLimit : total.held() / step * step;
      wanted = limit - Math.min(durableLimit, durable);
      if (wanted == transientLimit) {
        return;
      }
      transientLimit = wanted;
    }
    transients.limitTo(wanted);
    if (wanted != transientLimit()) {
      // Another thread's newer limit may have been overwritten.
      transients.limitTo(transientLimit());
    }
  }

  private synchronized long transientLimit() {
    return transientLimit;
  }

  /** The size of the budget. */
  public long limit() {
    return limit;
  }

  /** The durable state that one account may have while it is alone. */
  public long accountLimit() {
    return durableLimit / (TIMES_THE_REST + 1) * TIMES_THE_REST;
  }

  /** The room for durable state that all other kinds leave to one; negative if they exceed it. */
  public synchronized long roomFor(MemoryUse use) {
    return durableLimit - total.afterFailover() + total.of(use) * copiesOf(use);
  }

  /** The durable state of one kind. */
  public synchronized long used(MemoryUse use) {
    return total.of(use);
  }

  /** All durable state and transient holdings. */
  public long used() {
    long claimed = transients.used();
    synchronized (this) {
      return claimed + total.held();
    }
  }

  /** Whether durable state has half of its room, so that unused state should expire early. */
  public synchronized boolean isCrowded() {
    return heapIsNearlyFull || total.afterFailover() > durableLimit / 2;
  }

  /** How often durable state was refused so far. */
  public synchronized long refusals() {
    return refusals;
  }

  public synchronized Optional<Refusal> lastRefusal() {
    return Optional.ofNullable(lastRefusal);
  }

  /** The accounts that hold the most, the heaviest first. */
  public List<Holder> heaviest(int count) {
    Map<String, Long> claimed = transients.byOwner();
    synchronized (this) {
      accounts.keySet().forEach(owner -> claimed.putIfAbsent(owner, 0L));
      return claimed.entrySet().stream()
          .map(one -> holder(one.getKey(), one.getValue()))
          .sorted(Comparator.comparingLong(Holder::bytes).reversed().thenComparing(Holder::owner))
          .limit(count)
          .toList();
    }
  }

  private Holder holder(String owner, long claimed) {
    Account account = accounts.getOrDefault(owner, new Account());
    MemoryUse largest =
        Arrays.stream(MemoryUse.values()).max(Comparator.comparingLong(account::of)).orElseThrow();
    return new Holder(
        owner,
        claimed + account.held(),
        account.of(largest) > claimed ? largest.text() : "requests and sessions");
  }
}
