package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.Connection;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The share session of a member on this broker: the partitions that each of its fetches reads. Used
 * on the event loop of its connection.
 */
public final class ShareSession {
  /** Maximum number of partitions of one session. */
  static final int PARTITIONS_MAX = 10_000;

  private final String groupId;
  private final String memberId;
  private final Connection connection;
  private final String account;
  private final SharedBudget<String>.Claim memory;
  private volatile Set<SharePartitionKey> partitions = new LinkedHashSet<>();
  private int nextEpoch = 1;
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

  /** Any thread. */
  String account() {
    return account;
  }

  /** Promises its place to another session; true for the first caller only. Any thread. */
  boolean displace() {
    return isDisplaced.compareAndSet(false, true);
  }

  /** Any thread. */
  boolean isDisplaced() {
    return isDisplaced.get();
  }

  /** The partitions, those that delivered longest ago first. */
  public List<SharePartitionKey> partitions() {
    return List.copyOf(partitions);
  }

  public boolean has(SharePartitionKey key) {
    return partitions.contains(key);
  }

  /** Any thread. */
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
   * @throws WireException INVALID_REQUEST if it would have too many; then it gets none
   */
  void addAll(List<SharePartitionKey> keys) {
    // The count comes first: a client can choose keys with equal hashes.
    if (keys.size() > PARTITIONS_MAX
        || size + keys.stream().filter(key -> !partitions.contains(key)).count() > PARTITIONS_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "More than %s partitions in a share session.".formatted(PARTITIONS_MAX));
    }
    partitions.addAll(keys);
    size = partitions.size();
  }

  public void removeAll(Collection<SharePartitionKey> forgotten) {
    forgotten.forEach(partitions::remove);
    size = partitions.size();
  }

  /** A partition delivered records: others come first next time. */
  public void delivered(SharePartitionKey partition) {
    if (partitions.remove(partition)) {
      partitions.add(partition);
    }
  }

  /** Whether the records of its member have been released. */
  public boolean hasEnded() {
    return hasEnded;
  }

  void end() {
    hasEnded = true;
  }

  /** Drops the partitions too, because fetches that wait still refer to this object. Any thread. */
  void releaseMemory() {
    memory.release();
    partitions = new LinkedHashSet<>();
  }

  /** Checks the epoch of a request and expects the next one. */
  void advance(int epoch) {
    if (epoch != nextEpoch) {
      throw new WireException(
          ErrorCode.INVALID_SHARE_SESSION_EPOCH,
          "Expected share session epoch %s, but got %s.".formatted(nextEpoch, epoch));
    }
    nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
  }
}
