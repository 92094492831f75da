package dev.ritsem.broker.coordinator;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one account's slow work from holding up an event loop. Work runs at once, until the
 * partition has spent a {@link #TURN} on it. The account that ended the turn then has to queue, in
 * all partitions of the loop: it gets one turn at a time, each behind everything else that the loop
 * has to do. Its partitions take turns, and so do its entities within a partition.
 *
 * <p>Only after a {@link #LONG_TURN}, such as a huge assignment, does the account have to rest, so
 * that others can take many steps before the next one. Otherwise the loop is never left idle, and
 * an account that queues by chance loses little. For one actor.
 */
final class CoordinatorTurns {
  /** How long work goes on before other work has a turn. */
  static final Duration TURN = Duration.ofMillis(50);

  /** An account rests for twice the time by which its turn exceeded this. */
  static final Duration LONG_TURN = Duration.ofMillis(200);

  /** The turn may have been long because the whole process was paused. */
  private static final Duration REST_MAX = Duration.ofSeconds(2);

  /** Leaves places in the partition's queue for the other accounts and entities. */
  static final int WAITING_MAX = CoordinatorHandle.REQUESTS_MAX / 2;

  /** So many entities of an account find a place even beyond {@link #WAITING_MAX}. */
  static final int ENTITIES_MIN = 100;

  private final Clock clock;
  private final Limiter<String> loopTurns;
  private final Executor loop;
  private final BiConsumer<Duration, Runnable> later;
  private final Consumer<String> onTurn;

  /** By account. */
  private final Map<String, Line> lines = new HashMap<>();

  private final Set<String> paused = new HashSet<>();

  private int waitingCount;
  private long spentNanos;

  /**
   * @param ifStopped runs instead of the work if the coordinator stops before
   * @param ifDismissed runs instead after {@link #dismiss}; null if the work keeps waiting
   * @param client waits for the work; null if none does
   */
  record Work(
      Runnable action,
      Runnable ifStopped,
      @Nullable Runnable ifDismissed,
      @Nullable ResponseCallback<?> client) {
    Work(Runnable action, Runnable ifStopped) {
      this(action, ifStopped, null, null);
    }

    boolean isAbandoned() {
      return client != null && client.isAbandoned();
    }
  }

  /**
   * @param turn completes when it is this line's turn, which must then be released; null if it asks
   *     for none, because the account is paused
   * @param entities the first one is next
   */
  private record Line(@Nullable CompletionStage<Void> turn, Map<Object, EntityWork> entities) {}

  /** What waits for one entity, at least one piece. The responses go first. */
  private record EntityWork(Deque<Work> responses, Deque<Work> others) {
    EntityWork() {
      this(new ArrayDeque<>(1), new ArrayDeque<>());
    }

    boolean isEmpty() {
      return responses.isEmpty() && others.isEmpty();
    }
  }

  /**
   * @param loopTurns shared by the partitions of the loop
   * @param later runs something on the loop after a delay, even if the coordinator has stopped
   * @param onTurn called on any thread with an account; {@link #next} has to follow
   */
  CoordinatorTurns(
      Clock clock,
      Limiter<String> loopTurns,
      Executor loop,
      BiConsumer<Duration, Runnable> later,
      Consumer<String> onTurn) {
    this.clock = clock;
    this.loopTurns = loopTurns;
    this.loop = loop;
    this.later = later;
    this.onTurn = onTurn;
  }

  /** Whether so much waits that further work of the entity should be refused. */
  boolean isFull(String account, Object entity) {
    Line line = waitingCount < WAITING_MAX ? null : lines.get(account);
    return line != null
        && (line.entities().containsKey(entity) || line.entities().size() >= ENTITIES_MIN);
  }

  /** Runs work now or in a later turn, after the account's earlier work on the entity. */
  void offer(String account, Object entity, Work work) {
    if (mustQueue(account)) {
      waitingFor(account, entity).others().add(work);
      waitingCount++;
    } else {
      runNow(account, work);
    }
  }

  /**
   * Like {@link #offer}, for a response that has waited for a commit. It takes none of the places,
   * because a large group has thousands at once. Instead the entity's other work waits for it.
   */
  void respond(String account, Object entity, Work response) {
    if (mustQueue(account)) {
      waitingFor(account, entity).responses().add(response);
    } else {
      runNow(account, response);
    }
  }

  /** Forgets offered work, if it still waits. */
  void withdraw(String account, Object entity, Work work) {
    Line line = lines.get(account);
    EntityWork waiting = line == null ? null : line.entities().get(entity);
    if (line != null && waiting != null && waiting.others().remove(work)) {
      waitingCount--;
      if (waiting.isEmpty()) {
        line.entities().remove(entity);
      }
    }
  }

  /** Removes the account's offered work that must not wait for a long pause. */
  void dismiss(String account) {
    Line line = lines.get(account);
    if (line == null) {
      return;
    }
    List<Runnable> dismissals = new ArrayList<>();
    for (EntityWork waiting : line.entities().values()) {
      waiting.others().stream()
          .map(Work::ifDismissed)
          .filter(Objects::nonNull)
          .forEach(dismissals::add);
      waiting.others().removeIf(work -> work.ifDismissed() != null);
    }
    line.entities().values().removeIf(EntityWork::isEmpty);
    waitingCount -= dismissals.size();
    dismissals.forEach(Runnable::run);
  }

  /** Ends the account's requests and responses whose clients have gone, as a stop would. */
  void dropAbandoned(String account) {
    Line line = lines.get(account);
    if (line == null) {
      return;
    }
    List<Work> dropped = new ArrayList<>();
    // Asks only once, because a client can go at any time.
    Predicate<Work> drops = work -> work.isAbandoned() && dropped.add(work);
    for (EntityWork waiting : line.entities().values()) {
      waiting.responses().removeIf(drops);
      int before = waiting.others().size();
      waiting.others().removeIf(drops);
      waitingCount -= before - waiting.others().size();
    }
    line.entities().values().removeIf(EntityWork::isEmpty);
    dropped.forEach(work -> work.ifStopped().run());
  }

  /** Lets all further work of the account in this partition wait, in its order. */
  void pause(String account) {
    paused.add(account);
  }

  /** Ends the pauses that are no longer needed. */
  void resumeUnless(Predicate<String> staysPaused) {
    for (String account : List.copyOf(paused)) {
      if (!staysPaused.test(account)) {
        paused.remove(account);
        Line line = lines.get(account);
        if (line != null && line.turn() == null) {
          lines.put(account, queue(account, line.entities()));
        }
      }
    }
  }

  private boolean mustQueue(String account) {
    return lines.containsKey(account) || paused.contains(account) || loopTurns.heldBy(account) > 0;
  }

  private EntityWork waitingFor(String account, Object entity) {
    Line line = lines.computeIfAbsent(account, first -> queue(account, new LinkedHashMap<>()));
    return line.entities().computeIfAbsent(entity, first -> new EntityWork());
  }

  private void runNow(String account, Work work) {
    long nanos = run(work);
    if (nanos > LONG_TURN.toNanos()) {
      Callbacks.onSuccess(
          loopTurns.acquireWhenFree(account, 1, Runnable::run), () -> endTurn(account, nanos));
    }
    spentNanos += nanos;
    if (spentNanos >= TURN.toNanos()) {
      spentNanos = 0;
      lines.computeIfAbsent(account, first -> queue(account, new LinkedHashMap<>()));
    }
  }

  /** Runs the account's turn: one piece of work of each entity after the other. */
  void next(String account) {
    Map<Object, EntityWork> entities = Objects.requireNonNull(lines.get(account)).entities();
    long nanos = 0;
    while (!entities.isEmpty() && nanos < TURN.toNanos() && !paused.contains(account)) {
      nanos += run(takeNext(entities));
    }
    if (nanos >= TURN.toNanos()) {
      // Even with nothing left: what arrives next must not run right after this turn.
      lines.put(account, queue(account, entities));
    } else if (entities.isEmpty()) {
      lines.remove(account);
    } else {
      lines.put(account, new Line(null, entities));
    }
    endTurn(account, nanos);
  }

  private void endTurn(String account, long nanos) {
    long restNanos = Math.min(REST_MAX.toNanos(), 2 * (nanos - LONG_TURN.toNanos()));
    if (restNanos > 0) {
      later.accept(Duration.ofNanos(restNanos), () -> loopTurns.release(account, 1));
    } else {
      loopTurns.release(account, 1);
    }
  }

  /** The coordinator stops. */
  void abandon() {
    Map<String, Line> left = new HashMap<>(lines);
    lines.clear();
    waitingCount = 0;
    left.forEach((account, line) -> {
      CompletionStage<Void> turn = line.turn();
      if (turn != null) {
        Callbacks.onSuccess(turn, () -> loopTurns.release(account, 1));
      }
      for (EntityWork waiting : line.entities().values()) {
        waiting.responses().forEach(work -> work.ifStopped().run());
        waiting.others().forEach(work -> work.ifStopped().run());
      }
    });
  }

  private Line queue(String account, Map<Object, EntityWork> entities) {
    CompletionStage<Void> turn = loopTurns.acquireWhenFree(account, 1, Runnable::run);
    // Through the loop's queue: an actor that gets a message from itself keeps the thread.
    Callbacks.onComplete(turn, (done, failure) -> onTurn.accept(account), loop);
    return new Line(turn, entities);
  }

  private Work takeNext(Map<Object, EntityWork> entities) {
    Object entity = entities.keySet().iterator().next();
    EntityWork waiting = Objects.requireNonNull(entities.remove(entity));
    Work oldest = waiting.responses().poll();
    if (oldest == null) {
      oldest = waiting.others().remove();
      waitingCount--;
    }
    if (!waiting.isEmpty()) {
      entities.put(entity, waiting);
    }
    return oldest;
  }

  /** Returns how long it took. */
  private long run(Work work) {
    long startNanos = clock.nanoTime();
    work.action().run();
    return clock.nanoTime() - startNanos;
  }
}
