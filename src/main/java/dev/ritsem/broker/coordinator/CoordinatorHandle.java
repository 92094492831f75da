package dev.ritsem.broker.coordinator;

import akka.actor.typed.ActorRef;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Thread-safe handle of a coordinator on this broker. */
final class CoordinatorHandle {
  /** Maximum number of requests that wait in one partition. */
  static final int REQUESTS_MAX = 10_000;

  private final AtomicInteger waiting = new AtomicInteger();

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
  boolean enter() {
    if (waiting.incrementAndGet() > REQUESTS_MAX) {
      waiting.decrementAndGet();
      return false;
    }
    return true;
  }

  void leave() {
    waiting.decrementAndGet();
  }
}
