package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.TimedExecutor;
import dev.ritsem.base.concurrent.TurnOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The share of a {@link SharedBudget} for work that no client waits for. Steps of such work wait
 * for memory without holding any, and their owners take turns. Small steps have a quarter of the
 * budget and large ones an eighth, so small ones never wait for large ones. The last step that
 * begins may exceed that part, and so may one small step of a cheap owner. Thread-safe; does not
 * block.
 *
 * @param <K> the owners
 */
public final class BackgroundWork<K> {
  private static final long SMALL_BYTES_MAX = 4 << 20;

  private final SharedBudget<K> budget;

  /** Guarded by this, like the fields of lanes and turns. */
  private final Lane small = new Lane(4);

  private final Lane large = new Lane(8);

  private final class Lane {
    private final int partOfTheBudget;

    /** By owner; none is empty. */
    private final Map<K, Queue<Turn>> waiting = new HashMap<>();

    private final TurnOrder<K> order = new TurnOrder<>();

    /** Contains no zeros. */
    private final Map<K, Long> held = new HashMap<>();

    private long total;

    /** The last step that began although the lane was full. */
    private @Nullable Turn spare;

    private Lane(int partOfTheBudget) {
      this.partOfTheBudget = partOfTheBudget;
    }

    private long share() {
      return Math.max(1, budget.limit() / partOfTheBudget);
    }

    private boolean hasRoomFor(K owner) {
      return total < share() && isBelowHalf(owner);
    }

    /** An owner gets only half, because its steps may all wait for a broker that hangs. */
    private boolean isBelowHalf(K owner) {
      return 2 * held.getOrDefault(owner, 0L) < share();
    }

    private void count(K owner, long bytes) {
      total += bytes;
      held.merge(owner, bytes, Long::sum);
      held.remove(owner, 0L);
    }

    private void admit(List<Turn> admitted) {
      while (total < share()) {
        K owner = order.take(this::hasRoomFor);
        if (owner == null) {
          return;
        }
        admitted.add(begin(owner));
      }
    }

    /** One step of a cheap owner need not wait until an expensive one ends. */
    private void admitSpare(List<Turn> admitted) {
      if (spare == null || spare.bytes == 0 || spare.lane != this) {
        K owner = order.takeCheap(this::isBelowHalf);
        spare = owner == null ? null : begin(owner);
        if (spare != null) {
          admitted.add(spare);
        }
      }
    }

    private void queueUp(Turn turn) {
      order.add(
          turn.owner,
          TimedExecutor.topicOf(turn.executor),
          TimedExecutor.recentNanosOf(turn.executor));
    }

    private void withdraw(Turn turn) {
      Queue<Turn> turns = waiting.get(turn.owner);
      if (turns != null && turns.remove(turn) && turns.isEmpty()) {
        waiting.remove(turn.owner);
        order.remove(turn.owner);
      }
    }

    private Turn begin(K owner) {
      Queue<Turn> turns = Objects.requireNonNull(waiting.get(owner));
      Turn turn = turns.remove();
      if (turns.isEmpty()) {
        waiting.remove(owner);
      } else {
        queueUp(turns.element());
      }
      count(owner, turn.bytes);
      return turn;
    }
  }

  /** The memory of a step that runs. For one thread at a time. */
  public final class Turn {
    private final K owner;
    private final Executor executor;
    private final SharedBudget<K>.Claim claim;
    private final CompletableFuture<Turn> begun = new CompletableFuture<>();
    private Lane lane;
    private long bytes;

    private Turn(K owner, long bytes, Executor executor) {
      this.executor = executor;
      this.owner = owner;
      this.claim = budget.pinForBackground(owner);
      this.lane = laneFor(bytes);
      this.bytes = bytes;
    }

    /** Holds at least this much, if there is room. If not, the step should end and ask anew. */
    public boolean tryHold(long wanted) {
      synchronized (BackgroundWork.this) {
        if (wanted <= bytes) {
          return true;
        }
        if (!mayGrowTo(wanted)) {
          return false;
        }
        set(lane == large ? large : laneFor(wanted), wanted);
      }
      claim.resize(wanted);
      admit();
      return true;
    }

    private boolean mayGrowTo(long wanted) {
      return lane == large
          ? large.total - bytes < large.share()
          : wanted <= SMALL_BYTES_MAX || (large.waiting.isEmpty() && large.hasRoomFor(owner));
    }

    /** Corrects the estimate with which the step began. */
    public void resize(long actual) {
      synchronized (BackgroundWork.this) {
        set(lane, actual);
      }
      claim.resize(actual);
      admit();
    }

    private void set(Lane newLane, long newBytes) {
      lane.count(owner, -bytes);
      lane = newLane;
      bytes = newBytes;
      lane.count(owner, bytes);
    }
  }

  BackgroundWork(SharedBudget<K> budget) {
    this.budget = budget;
  }

  /**
   * Runs a step on the executor when it is its turn, and holds memory until its result is complete.
   * The caller must bound the steps that wait.
   *
   * @param executor if it is a {@link TimedExecutor}, an owner with cheap steps goes first, and
   *     topics share turns by prefix
   * @return the result; cancelling it removes a step that still waits
   */
  public <T> CompletableFuture<T> run(
      K owner, long bytes, Executor executor, Function<Turn, CompletionStage<T>> step) {
    Turn turn = new Turn(owner, bytes, executor);
    // A copy, so that a step that has begun gives its memory back although it is cancelled.
    CompletableFuture<T> result =
        turn.begun
            .thenComposeAsync(step, executor)
            .whenComplete((done, fault) -> turn.resize(0))
            .copy();
    Callbacks.onComplete(
        result,
        (done, fault) -> {
          if (result.isCancelled()) {
            withdraw(turn);
          }
        });
    synchronized (this) {
      turn.lane.waiting.computeIfAbsent(owner, first -> new ArrayDeque<>()).add(turn);
      turn.lane.queueUp(turn);
    }
    admit();
    return result;
  }

  private synchronized void withdraw(Turn turn) {
    turn.lane.withdraw(turn);
  }

  private Lane laneFor(long bytes) {
    return bytes <= SMALL_BYTES_MAX ? small : large;
  }

  private void admit() {
    List<Turn> admitted = new ArrayList<>();
    synchronized (this) {
      small.admit(admitted);
      small.admitSpare(admitted);
      large.admit(admitted);
    }
    for (Turn turn : admitted) {
      turn.claim.resize(turn.bytes);
      turn.begun.complete(turn);
    }
  }
}
