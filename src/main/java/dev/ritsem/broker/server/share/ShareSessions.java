package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.LongRounds;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * The share sessions on this broker, one per group and member, like Kafka's ShareSessionCache. A
 * session ends with its connection; then the records that the member holds are released.
 * Thread-safe.
 */
public final class ShareSessions {
  /** The session epoch that opens a session. */
  public static final int OPEN_EPOCH = 0;

  /** The session epoch that ends a session. */
  public static final int FINAL_EPOCH = -1;

  /** The member's names are charged separately. */
  private static final int SESSION_BYTES = 400;

  private static final int PARTITION_BYTES = 120;

  private final SharePartitions partitions;
  private final int sizeMax;
  private final MemoryBudget memory;
  private final Clock clock;
  private final LongRounds rounds;
  private final Map<Member, ShareSession> sessions = new ConcurrentHashMap<>();

  /** How many of {@link #sessions} each group has; never 0. */
  private final Map<String, Integer> countByGroup = new ConcurrentHashMap<>();

  /** Connections whose end is watched. */
  private final Set<Connection> watched = ConcurrentHashMap.newKeySet();

  /** Sessions that ended with their connection, or lost their memory or their place. */
  private final LongAdder evictions = new LongAdder();

  private record Member(String groupId, String memberId) implements Comparable<Member> {
    private static final Comparator<Member> ORDER =
        Comparator.comparing(Member::groupId).thenComparing(Member::memberId);

    @Override
    public int compareTo(Member other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * @param sizeMax maximum number of sessions
   */
  public ShareSessions(SharePartitions partitions, int sizeMax, MemoryBudget memory, Clock clock) {
    this.clock = clock;
    this.rounds = new LongRounds(clock);
    this.memory = memory;
    this.partitions = partitions;
    this.sizeMax = sizeMax;
  }

  int count() {
    return sessions.size();
  }

  long evictionCount() {
    return evictions.sum();
  }

  /**
   * Opens a session. It replaces an earlier one of the member, which keeps its records.
   *
   * @throws WireException SHARE_SESSION_LIMIT_REACHED
   */
  public ShareSession open(String groupId, String memberId, Connection connection) {
    Member member = new Member(groupId, memberId);
    if (sessions.size() >= sizeMax
        && !sessions.containsKey(member)
        && !makeRoomFor(connection.account())) {
      throw new WireException(
          ErrorCode.SHARE_SESSION_LIMIT_REACHED, "Too many share sessions on this broker.");
    }
    ShareSession session =
        new ShareSession(
            groupId,
            memberId,
            connection,
            opened -> memory.transients().claim(connection.account(), 0, () -> evictSoon(opened)));
    // First, because another thread may end the session as soon as it can find it.
    addToCount(groupId, 1);
    ShareSession replaced = sessions.put(member, session);
    if (replaced != null) {
      addToCount(groupId, -1);
      replaced.end();
      replaced.releaseMemory();
    }
    charge(session, SESSION_BYTES + HeapSize.of(groupId) + HeapSize.of(memberId));
    if (watched.add(connection)) {
      connection.onClose(() -> closed(connection));
    }
    return session;
  }

  /** Evicts a session of the account with the most, if that has over twice as many as this one. */
  private boolean makeRoomFor(String account) {
    Map<String, List<ShareSession>> byAccount =
        sessions.values().stream()
            .filter(session -> !session.isDisplaced())
            .collect(Collectors.groupingBy(ShareSession::account));
    int own = byAccount.getOrDefault(account, List.of()).size();
    List<ShareSession> most =
        byAccount.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
    if (most.size() > 2 * own + 1) {
      for (ShareSession session : most) {
        if (session.displace()) {
          evictSoon(session);
          return true;
        }
      }
    }
    return false;
  }

  /**
   * The session of a request, which then expects the next epoch. It may come over any connection.
   *
   * @throws WireException SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH
   */
  public ShareSession require(String groupId, String memberId, int epoch) {
    ShareSession session = sessions.get(new Member(groupId, memberId));
    if (session == null) {
      throw new WireException(
          ErrorCode.SHARE_SESSION_NOT_FOUND, "The member has no share session on this broker.");
    }
    if (epoch != FINAL_EPOCH) {
      session.advance(epoch);
    }
    return session;
  }

  /**
   * Adds partitions to a session.
   *
   * @throws WireException INVALID_REQUEST if it has too many; SHARE_SESSION_LIMIT_REACHED if there
   *     is no memory for them, and it is ended
   */
  public void add(ShareSession session, List<SharePartitionKey> keys) {
    int growth = session.addAll(keys);
    if (growth > 0) {
      charge(session, (long) growth * PARTITION_BYTES);
    }
  }

  private void charge(ShareSession session, long moreBytes) {
    session.memory().add(moreBytes);
    if (session.memory().isLost()) {
      end(session);
      throw new WireException(
          ErrorCode.SHARE_SESSION_LIMIT_REACHED,
          "This broker has no memory for the share session.");
    }
  }

  private void evictSoon(ShareSession session) {
    session.connection().eventLoop().execute(() -> evict(session));
  }

  private void evict(ShareSession session) {
    evictions.increment();
    end(session);
  }

  /** Ends a session and releases the records that its member holds. */
  public void end(ShareSession session) {
    if (!sessions.remove(new Member(session.groupId(), session.memberId()), session)) {
      return;
    }
    session.end();
    List<SharePartitionKey> keys = session.partitions();
    session.releaseMemory();
    for (SharePartitionKey key : keys) {
      SharePartition partition = partitions.find(key);
      if (partition != null) {
        partition.release(session.memberId());
      }
    }
    addToCount(session.groupId(), -1);
  }

  /** A group that is left without sessions needs its share partitions no longer. */
  private void addToCount(String groupId, int change) {
    if (countByGroup.merge(groupId, change, (count, by) -> count + by == 0 ? null : count + by)
        == null) {
      partitions.unused(groupId);
    }
  }

  private void closed(Connection connection) {
    watched.remove(connection);
    sessions.values().stream()
        .filter(session -> session.connection().equals(connection))
        .toList()
        .forEach(this::evictInTurn);
  }

  /** At once, unless its account keeps the event loop busy. It stays charged while it waits. */
  private void evictInTurn(ShareSession session) {
    Runnable eviction =
        () -> {
          long startNanos = clock.nanoTime();
          evict(session);
          rounds.culprits().worked(session.account(), startNanos);
          rounds.of(session.connection().eventLoop()).worked(session.account(), startNanos);
        };
    if (rounds.culprits().contain(session.connection().eventLoop(), session.account())) {
      Callbacks.logFailure(
          rounds.culprits().nextTurn(session.connection(), session.account()).thenRun(eviction));
    } else {
      eviction.run();
    }
  }
}
