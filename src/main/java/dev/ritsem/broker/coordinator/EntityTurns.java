package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.PartitionCoordinator.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps entities with slow requests from holding up the others of their partition, and the thread.
 * Once slow requests have used up a {@link #TURN}, further ones of the same entities wait, in
 * order. These entities then take turns. If other entities go on to use up {@link #OVERRUN}, all
 * requests wait, as they do while it is the turn of another partition ({@link LoopTurns}). For one
 * actor.
 */
final class EntityTurns {
  /** How long slow work goes on before other work has a turn. */
  static final Duration TURN = Duration.ofMillis(50);

  /** Leaves places in the partition's queue for the other entities. */
  static final int WAITING_MAX = CoordinatorHandle.REQUESTS_MAX / 2;

  private static final Duration OVERRUN = TURN.multipliedBy(4);

  private static final Duration SLOW = Duration.ofMillis(1);

  private final Clock clock;
  private final LoopTurns.Part loop;
  private final Consumer<Request> handler;

  /** By entity; the first one is next. */
  private final Map<String, Deque<Request>> waiting = new LinkedHashMap<>();

  private int waitingCount;

  /** The entities with a slow request in this turn. */
  private final Set<String> slow = new HashSet<>();

  private long spentNanos;

  EntityTurns(Clock clock, LoopTurns loop, Consumer<Request> handler) {
    this.loop = loop.new Part();
    this.clock = clock;
    this.handler = handler;
  }

  /** Handles a request now, or in a later turn. */
  void offer(Request request) {
    String entityId = request.request().entityId();
    boolean isBehind = waiting.containsKey(entityId) || (isOver() && slow.contains(entityId));
    if (!isBehind && spentNanos < OVERRUN.toNanos() && !loop.mustWait()) {
      long nanos = handle(request);
      if (nanos >= SLOW.toNanos()) {
        spend(entityId, nanos);
      }
    } else if (!isBehind || waitingCount < WAITING_MAX) {
      waiting.computeIfAbsent(entityId, first -> new ArrayDeque<>()).add(request);
      waitingCount++;
    } else {
      request.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }

  /** Whether {@link #next} has to be called after a pause. */
  boolean needsNext() {
    return !slow.isEmpty() || !waiting.isEmpty();
  }

  /** Begins a turn, with one waiting request of each entity after the other. */
  void next() {
    slow.clear();
    spentNanos = 0;
    loop.endPause();
    if (waiting.isEmpty() || !loop.beginTurn()) {
      return;
    }
    while (!waiting.isEmpty() && !isOver()) {
      String entityId = waiting.keySet().iterator().next();
      Deque<Request> requests = Objects.requireNonNull(waiting.remove(entityId));
      Request oldest = requests.remove();
      waitingCount--;
      if (!requests.isEmpty()) {
        waiting.put(entityId, requests);
      }
      spend(entityId, handle(oldest));
    }
  }

  /** The coordinator stops. */
  void abandon() {
    waiting.values().forEach(requests -> requests.forEach(Request::undelivered));
    waiting.clear();
    waitingCount = 0;
    loop.endPause();
    loop.leaveLine();
  }

  private void spend(String entityId, long nanos) {
    slow.add(entityId);
    spentNanos += nanos;
    if (isOver()) {
      loop.beginPause();
    }
  }

  private boolean isOver() {
    return spentNanos >= TURN.toNanos();
  }

  /** Returns how long it took. */
  private long handle(Request request) {
    long startNanos = clock.nanoTime();
    handler.accept(request);
    return clock.nanoTime() - startNanos;
  }
}
