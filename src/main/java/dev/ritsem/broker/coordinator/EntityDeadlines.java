package dev.ritsem.broker.coordinator;

import dev.ritsem.base.limit.Shrinking;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The entities of a partition whose {@link StateMachineTimers} run, by the time of the first one.
 * Times are in ms of a monotonic clock. Not thread-safe.
 */
final class EntityDeadlines {
  private static final Comparator<Deadline> EARLIEST_FIRST =
      Comparator.comparingLong(Deadline::atMs).thenComparing(Deadline::entityId);

  /** One for each entity. */
  private final Map<String, Deadline> byEntity = Shrinking.map();

  /** The same. */
  private final TreeSet<Deadline> inOrder = new TreeSet<>(EARLIEST_FIRST);

  private record Deadline(String entityId, long atMs) {}

  /**
   * Moves an entity's deadline to an earlier time. A later one changes nothing, because each
   * heartbeat postpones a timer: the entity is checked at the earlier time, too.
   *
   * @param atMs {@link StateMachineTimers#NEVER} without timers
   */
  void atLatest(String entityId, long atMs) {
    Deadline known = byEntity.get(entityId);
    if (atMs < (known == null ? StateMachineTimers.NEVER : known.atMs())) {
      remove(entityId);
      Deadline earlier = new Deadline(entityId, atMs);
      byEntity.put(entityId, earlier);
      inOrder.add(earlier);
    }
  }

  void remove(String entityId) {
    Deadline known = byEntity.remove(entityId);
    if (known != null) {
      inOrder.remove(known);
    }
  }

  /** The first deadline; {@link StateMachineTimers#NEVER} if there is none. */
  long nextMs() {
    return inOrder.isEmpty() ? StateMachineTimers.NEVER : inOrder.first().atMs();
  }

  /** Removes the first entity whose deadline is reached; null if there is none. */
  @Nullable String takeDue(long nowMs) {
    if (nextMs() > nowMs) {
      return null;
    }
    String entityId = inOrder.first().entityId();
    remove(entityId);
    return entityId;
  }
}
