package dev.ritsem.broker.coordinator;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.limit.Limiter;
import org.jspecify.annotations.Nullable;

/** Thread-safe handle of a coordinator on this broker. */
final class CoordinatorHandle {
  /** Maximum number of requests of one account that wait in one partition. */
  static final int REQUESTS_MAX = 10_000;

  /** The same for all accounts, so that one cannot take all places. */
  private static final int TOTAL_MAX = REQUESTS_MAX + REQUESTS_MAX / 4;

  private final Limiter<String> waiting = new Limiter<>();

  private volatile @Nullable ActorRef<PartitionCoordinator.Command> actor;
  private volatile boolean wasLoaded;
  private volatile boolean hasEnded;

  /** The coordinator, also while it loads; null before it has started and once it stops. */
  @Nullable ActorRef<PartitionCoordinator.Command> actor() {
    return hasEnded ? null : actor;
  }

  /** The coordinator if it has loaded its partition; else null. */
  @Nullable ActorRef<PartitionCoordinator.Command> active() {
    return wasLoaded ? actor() : null;
  }

  void started(ActorRef<PartitionCoordinator.Command> coordinator) {
    actor = coordinator;
  }

  void loaded() {
    wasLoaded = true;
  }

  /** Whether the partition has ever been loaded. */
  boolean wasLoaded() {
    return wasLoaded;
  }

  void deactivate() {
    hasEnded = true;
  }

  /** Reserves a place in the queue; false if it is full. */
  boolean enter(String account) {
    return waiting.tryAcquireWithReserve(account, 1, TOTAL_MAX, REQUESTS_MAX);
  }

  void leave(String account) {
    waiting.release(account, 1);
  }
}
