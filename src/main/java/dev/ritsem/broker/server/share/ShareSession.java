package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.Connection;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The share session of a member on this broker: the partitions that each of its fetches reads.
 * Thread-safe, because a member may use it over other connections than the one that opened it.
 */
public final class ShareSession {
  /** Maximum number of partitions of one session. */
  static final int PARTITIONS_MAX = 10_000;

  private final String groupId;
  private final String memberId;
  private final Connection connection;
  private final String account;
  private final SharedBudget<String>.Claim memory;

  /** Guarded by this, like the next three. */
  private Set<SharePartitionKey> partitions = new LinkedHashSet<>();

  private final Set<Runnable> endListeners = Shrinking.linkedSet();
  private int nextEpoch = 1;
  private int largestSize;
  private volatile int size;
  private volatile boolean hasEnded;
  private final AtomicBoolean isDisplaced = new AtomicBoolean();

  /**
   * @param memory makes the session's claim
   */
  ShareSession(
      String groupId,
      String memberId,
      Connection connection,
      Function<ShareSession, SharedBudget<String>.Claim> memory) {
    this.groupId = groupId;
    this.memberId = memberId;
    this.connection = connection;
    this.account = connection.account();
    this.memory = memory.apply(this);
  }

  SharedBudget<String>.Claim memory() {
    return memory;
  }

  String groupId() {
    return groupId;
  }

  String memberId() {
    return memberId;
  }

  Connection connection() {
    return connection;
  }

  String account() {
    return account;
  }

  /** Promises its place to another session; true for the first caller only. */
  boolean displace() {
    return isDisplaced.compareAndSet(false, true);
  }

  boolean isDisplaced() {
    return isDisplaced.get();
  }

  /** The partitions, those that delivered longest ago first. */
  public synchronized List<SharePartitionKey> partitions() {
    return List.copyOf(partitions);
  }

  public synchronized boolean has(SharePartitionKey key) {
    return partitions.contains(key);
  }

  public int size() {
    return size;
  }

  /** The key of a partition, which shares the group's id with the others. */
  public SharePartitionKey key(TopicId topicId, int partition) {
    return new SharePartitionKey(groupId, topicId, partition);
  }

  /**
   * Adds partitions to the session.
   *
   * @return by how much it exceeds its largest size so far; its table never shrinks
   * @throws WireException INVALID_REQUEST if it would have too many; then it gets none
   */
  synchronized int addAll(List<SharePartitionKey> keys) {
    // The count comes first: a client can choose keys with equal hashes.
    if (keys.size() > PARTITIONS_MAX
        || size + keys.stream().filter(key -> !partitions.contains(key)).count() > PARTITIONS_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "More than %s partitions in a share session.".formatted(PARTITIONS_MAX));
    }
    partitions.addAll(keys);
    size = partitions.size();
    int growth = Math.max(0, size - largestSize);
    largestSize += growth;
    return growth;
  }

  public synchronized void removeAll(Collection<SharePartitionKey> forgotten) {
    forgotten.forEach(partitions::remove);
    size = partitions.size();
  }

  /** A partition delivered records: others come first next time. */
  public synchronized void delivered(SharePartitionKey partition) {
    if (partitions.remove(partition)) {
      partitions.add(partition);
    }
  }

  /** Whether it was ended or replaced, so that no records may be acquired for it. */
  public boolean hasEnded() {
    return hasEnded;
  }

  /**
   * Runs a listener when the session ends or is replaced, or at once if that has happened.
   *
   * @param listener runs on any thread and must not block
   */
  public Waiter awaitEnd(Runnable listener) {
    synchronized (this) {
      if (!hasEnded) {
        endListeners.add(listener);
        return () -> forget(listener);
      }
    }
    listener.run();
    return () -> {};
  }

  private synchronized void forget(Runnable listener) {
    endListeners.remove(listener);
  }

  void end() {
    List<Runnable> listeners;
    synchronized (this) {
      hasEnded = true;
      listeners = List.copyOf(endListeners);
      endListeners.clear();
    }
    listeners.forEach(Runnable::run);
  }

  /** Drops the partitions too, because fetches that wait still refer to this object. */
  synchronized void releaseMemory() {
    memory.release();
    partitions = new LinkedHashSet<>();
  }

  /** Checks the epoch of a request and expects the next one. */
  synchronized void advance(int epoch) {
    if (epoch != nextEpoch) {
      throw new WireException(
          ErrorCode.INVALID_SHARE_SESSION_EPOCH,
          "Expected share session epoch %s, but got %s.".formatted(nextEpoch, epoch));
    }
    nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
  }
}
