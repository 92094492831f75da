package dev.ritsem.broker.coordinator;

import dev.ritsem.base.limit.Shrinking;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The entities of a partition that wait for a step that no request has asked for, in one queue for
 * each account. Not thread-safe.
 */
final class DueEntities {
  private final Map<String, AccountQueue> queues = Shrinking.map();

  /** The queue that each entity is in. */
  private final Map<String, AccountQueue> byEntity = Shrinking.map();

  /** The entities of one account, oldest first, with those that are added later. */
  final class AccountQueue implements Iterator<String> {
    private final String account;
    private final Set<String> entityIds = Shrinking.linkedSet();

    private AccountQueue(String account) {
      this.account = account;
    }

    String account() {
      return account;
    }

    @Override
    public boolean hasNext() {
      return !entityIds.isEmpty();
    }

    @Override
    public String next() {
      String entityId = entityIds.iterator().next();
      DueEntities.this.remove(entityId);
      return entityId;
    }

    /** Must follow the last entity. Further ones begin a new queue. */
    void close() {
      queues.remove(account);
    }
  }

  /**
   * Adds an entity, or moves it from another account. In the same account it keeps its place.
   *
   * @param onNewQueue has to see to it that the queue is emptied and closed
   */
  void add(String account, String entityId, Consumer<AccountQueue> onNewQueue) {
    boolean isNew = !queues.containsKey(account);
    AccountQueue queue = queues.computeIfAbsent(account, AccountQueue::new);
    if (queue.entityIds.add(entityId)) {
      remove(entityId);
      byEntity.put(entityId, queue);
    }
    if (isNew) {
      onNewQueue.accept(queue);
    }
  }

  void remove(String entityId) {
    AccountQueue queue = byEntity.remove(entityId);
    if (queue != null) {
      queue.entityIds.remove(entityId);
    }
  }
}
