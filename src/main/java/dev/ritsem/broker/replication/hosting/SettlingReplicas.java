package dev.ritsem.broker.replication.hosting;

import akka.Done;
import dev.ritsem.broker.replication.hosting.ReplicaSupervisor.AwaitImage;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The changes that replicas have not applied yet, and the requests that wait for them. Clients can
 * make changes without pause, so these are numbered, and nothing waits for later ones. A change
 * that was skipped or held back counts as applied when the role that replaces it is.
 */
final class SettlingReplicas {
  /** A replica gets no further role commands while it has so many. */
  private static final int OPEN_MAX = 4;

  private record Waiting(AwaitImage request, long mark) {}

  /** For each open role command of a replica, the oldest change that it stands for. Never empty. */
  private final Map<ReplicaHandle, Deque<Long>> open = new HashMap<>();

  /** The oldest change that was held back from a replica. */
  private final Map<ReplicaHandle, Long> behind = new HashMap<>();

  /** Replicas that catch up only in their turn. */
  private final Set<ReplicaHandle> awaitingTurn = new HashSet<>();

  /** The changes in both maps, oldest first. */
  private final Set<Long> owed = new LinkedHashSet<>();

  /** Requests for an image that has not arrived. */
  private final List<AwaitImage> early = new ArrayList<>();

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long lastChange;
  private long version;

  /** The replica is sent its newest role. */
  void begin(ReplicaHandle partition) {
    Long heldBack = behind.remove(partition);
    open.computeIfAbsent(partition, key -> new ArrayDeque<>(OPEN_MAX))
        .add(heldBack == null ? newChange() : heldBack);
  }

  private long newChange() {
    owed.add(++lastChange);
    return lastChange;
  }

  /** Whether a change must be held back, because clients make them faster than it applies them. */
  boolean holdsBack(ReplicaHandle partition) {
    boolean isBehind = isFull(partition);
    if (isBehind) {
      behind.computeIfAbsent(partition, key -> newChange());
    }
    return isBehind;
  }

  /** Holds a change back until {@link #takeTurn}. Returns false if it awaits a turn already. */
  boolean awaitTurn(ReplicaHandle partition) {
    behind.computeIfAbsent(partition, key -> newChange());
    return awaitingTurn.add(partition);
  }

  /** Runs {@code catchUp} as {@link #settled} does, unless a role has brought the change along. */
  void takeTurn(ReplicaHandle partition, Runnable catchUp) {
    awaitingTurn.remove(partition);
    catchUpIfBehind(partition, catchUp);
  }

  private boolean isFull(ReplicaHandle partition) {
    Deque<Long> commands = open.get(partition);
    return commands != null && commands.size() >= OPEN_MAX;
  }

  /**
   * The replica has answered its oldest command.
   *
   * @param catchUp gives it its newest role, if any; runs if a change was held back
   */
  void settled(ReplicaHandle partition, boolean skipped, Runnable catchUp) {
    Deque<Long> commands = open.get(partition);
    if (commands == null) {
      return;
    }
    boolean mayLackRole = isFull(partition);
    Long oldest = commands.remove();
    if (commands.isEmpty()) {
      open.remove(partition);
      owed.remove(oldest);
    } else if (skipped) {
      owed.remove(commands.remove());
      commands.addFirst(oldest);
    } else {
      owed.remove(oldest);
    }
    if (mayLackRole || !awaitingTurn.contains(partition)) {
      catchUpIfBehind(partition, catchUp);
    }
  }

  private void catchUpIfBehind(ReplicaHandle partition, Runnable catchUp) {
    if (behind.containsKey(partition) && !isFull(partition)) {
      catchUp.run();
      dropHeldBack(partition);
    }
  }

  /** The replica will apply nothing more. */
  void remove(ReplicaHandle partition) {
    Deque<Long> commands = open.remove(partition);
    if (commands != null) {
      commands.forEach(owed::remove);
    }
    dropHeldBack(partition);
  }

  private void dropHeldBack(ReplicaHandle partition) {
    Long heldBack = behind.remove(partition);
    if (heldBack != null) {
      owed.remove(heldBack);
    }
  }

  /** Stands for all changes so far. */
  long mark() {
    return lastChange;
  }

  boolean hasApplied(long mark) {
    return owed.isEmpty() || owed.iterator().next() > mark;
  }

  boolean hasApplied(ReplicaHandle partition, long mark) {
    Deque<Long> commands = open.get(partition);
    return commands == null || commands.element() > mark;
  }

  /** The changes of the image of this version have been begun or held back. */
  void assigned(long imageVersion) {
    version = imageVersion;
    List<AwaitImage> requests = List.copyOf(early);
    early.clear();
    requests.stream().filter(request -> !request.done().isDone()).forEach(this::enqueue);
  }

  void await(AwaitImage request) {
    // Those that have timed out.
    waiting.removeIf(one -> one.request().done().isDone());
    enqueue(request);
  }

  private void enqueue(AwaitImage request) {
    if (version > 0 && request.version() <= version) {
      waiting.add(new Waiting(request, mark()));
    } else {
      early.add(request);
    }
  }

  void completeRequests() {
    while (!waiting.isEmpty() && hasApplied(waiting.element().mark())) {
      waiting.remove().request().done().complete(Done.getInstance());
    }
  }

  void abandon() {
    Stream.concat(early.stream(), waiting.stream().map(Waiting::request))
        .forEach(request ->
            request
                .done()
                .completeExceptionally(new IllegalStateException("the node is stopping")));
  }
}
