package dev.ritsem.base.limit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The share of a {@link SharedBudget} for work that no client waits for. Steps of such work wait
 * for memory without holding any, and their owners take turns. Small steps have a quarter of the
 * budget and large ones an eighth, so small ones never wait for large ones. The last step that
 * begins may exceed that part. Thread-safe; does not block.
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

    /** By owner, the next one first; none is empty. */
    private final Map<K, Queue<Turn>> waiting = new LinkedHashMap<>();

    /** Contains no zeros. */
    private final Map<K, Long> held = new HashMap<>();

    private long total;

    private Lane(int partOfTheBudget) {
      this.partOfTheBudget = partOfTheBudget;
    }

    private long share() {
      return Math.max(1, budget.limit() / partOfTheBudget);
    }

    /** An owner gets only half, because its steps may all wait for a broker that hangs. */
    private boolean hasRoomFor(K owner) {
      return total < share() && 2 * held.getOrDefault(owner, 0L) < share();
    }

    private void count(K owner, long bytes) {
      total += bytes;
      held.merge(owner, bytes, Long::sum);
      held.remove(owner, 0L);
    }

    private void admit(List<Turn> admitted) {
      while (total < share()) {
        K owner = waiting.keySet().stream().filter(this::hasRoomFor).findFirst().orElse(null);
        Queue<Turn> turns = owner == null ? null : waiting.remove(owner);
        if (turns == null) {
          return;
        }
        Turn turn = turns.remove();
        if (!turns.isEmpty()) {
          waiting.put(turn.owner, turns);
        }
        count(turn.owner, turn.bytes);
        admitted.add(turn);
      }
    }
  }

  /** The memory of a step that runs. For one thread at a time. */
  public final class Turn {
    private final K owner;
    private final SharedBudget<K>.Claim claim;
    private final CompletableFuture<Turn> begun = new CompletableFuture<>();
    private Lane lane;
    private long bytes;

    private Turn(K owner, long bytes) {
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
   */
  public <T> CompletionStage<T> run(
      K owner, long bytes, Executor executor, Function<Turn, CompletionStage<T>> step) {
    Turn turn = new Turn(owner, bytes);
    CompletionStage<T> result =
        turn.begun.thenComposeAsync(step, executor).whenComplete((done, fault) -> turn.resize(0));
    synchronized (this) {
      turn.lane.waiting.computeIfAbsent(owner, first -> new ArrayDeque<>()).add(turn);
    }
    admit();
    return result;
  }

  private Lane laneFor(long bytes) {
    return bytes <= SMALL_BYTES_MAX ? small : large;
  }

  private void admit() {
    List<Turn> admitted = new ArrayList<>();
    synchronized (this) {
      small.admit(admitted);
      large.admit(admitted);
    }
    for (Turn turn : admitted) {
      turn.claim.resize(turn.bytes);
      turn.begun.complete(turn);
    }
  }
}
