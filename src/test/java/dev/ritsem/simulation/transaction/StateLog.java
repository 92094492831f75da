package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.SimulatedEntity.Append;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partition of the transaction topic that has one transactional id. It is replicated, so
 * committed records stay, and fenced by leader epochs, so only the newest leader appends.
 * Uncommitted records of a leader may or may not be in the log of the next one.
 */
final class StateLog {
  private static final int QUICK_US = 3_000;
  private static final int SLOW_US = 100_000;
  private static final int ONE_IN_SLOW = 20;
  private static final int TOLD_LATE_MS = 300;
  private static final int LOAD_MS = 400;
  private static final int LEARNS_WITHIN_MS = 2_000;

  private final TransactionEnvironment environment;
  private final String id;
  private final List<Append> appends = new ArrayList<>();
  private int committed;
  private int seen;
  private int leaderEpoch;
  private @Nullable SimulatedTransactionCoordinator newest;

  /** One that does not know yet that another took over. */
  private @Nullable SimulatedTransactionCoordinator replaced;

  /**
   * @param epochsLeft to the producer id that the log begins with; {@link
   *     TransactionScenario#ALL_EPOCHS} for an empty log
   */
  StateLog(TransactionEnvironment environment, String id, int epochsLeft) {
    this.environment = environment;
    this.id = id;
    if (epochsLeft != TransactionScenario.ALL_EPOCHS) {
      appends.add(new Append(0, List.of(StoredStates.used(id, environment, epochsLeft))));
      committed = 1;
    }
  }

  String id() {
    return id;
  }

  /** The coordinator that a node with outdated metadata knows. */
  @Nullable SimulatedTransactionCoordinator anyCoordinator() {
    SimulatedTransactionCoordinator old = replaced;
    return old != null && !old.isOver() && environment.random.nextBoolean() ? old : newest;
  }

  @Nullable SimulatedTransactionCoordinator coordinator() {
    return newest;
  }

  /** The coordinator's process has ended; another one takes over soon. */
  void killCoordinator() {
    SimulatedTransactionCoordinator victim = newest;
    if (victim != null) {
      newest = null;
      victim.die();
    }
  }

  /** Another coordinator takes over, and the one before learns of it in its own time. */
  void moveCoordinator() {
    SimulatedTransactionCoordinator before = newest;
    elect();
    if (before != null) {
      replaced = before;
      environment.scheduler.afterMs(environment.random.nextInt(LEARNS_WITHIN_MS), before::resign);
    }
  }

  /** A coordinator begins to load its log. */
  void elect() {
    int mayKeep = appends.size() - committed;
    int kept =
        environment.mutation.keptOf(committed)
            + (mayKeep == 0 ? 0 : environment.random.nextInt(mayKeep + 1));
    appends.subList(Math.min(kept, appends.size()), appends.size()).clear();
    committed = Math.min(committed, appends.size());
    seen = Math.min(seen, committed);
    leaderEpoch++;
    SimulatedTransactionCoordinator next =
        new SimulatedTransactionCoordinator(environment, this, leaderEpoch);
    newest = next;
    environment.trace.note(
        "%s: epoch %d begins with %d".formatted(id, leaderEpoch, appends.size()));
    int epoch = leaderEpoch;
    environment.scheduler.afterMs(
        1 + environment.random.nextInt(LOAD_MS),
        () -> {
          if (epoch == leaderEpoch && newest == next) {
            // It loads once all that it had when its epoch began is committed.
            commit(epoch, appends.size());
            next.load(List.copyOf(appends));
          }
        });
  }

  /** Takes what a coordinator appends at once; the coordinator waits for one answer at a time. */
  void append(SimulatedTransactionCoordinator from, List<Append> batch) {
    environment.scheduler.afterUs(delayUs(), () -> arrived(from, batch));
  }

  private void arrived(SimulatedTransactionCoordinator from, List<Append> batch) {
    if (from.leaderEpoch() != leaderEpoch) {
      environment.scheduler.afterUs(delayUs(), from::resign);
      return;
    }
    if (environment.happens(environment.injected().refusedAppends())) {
      environment.scheduler.afterUs(
          delayUs(), () -> from.refused(batch, ErrorCode.COORDINATOR_NOT_AVAILABLE));
      return;
    }
    appends.addAll(batch);
    int end = appends.size();
    int epoch = leaderEpoch;
    if (environment.happens(environment.injected().slowAppends())) {
      environment.scheduler.afterUs(
          delayUs(), () -> from.unknown(batch, ErrorCode.COORDINATOR_NOT_AVAILABLE));
      environment.scheduler.afterMs(
          environment.random.nextInt(TOLD_LATE_MS), () -> commit(epoch, end));
    } else {
      environment.scheduler.afterUs(
          delayUs(),
          () -> {
            if (commit(epoch, end)) {
              from.written(batch);
            } else {
              from.resign();
            }
          });
    }
  }

  /** Whether the leadership that appended is still the newest. */
  private boolean commit(int epoch, int end) {
    if (epoch != leaderEpoch) {
      return false;
    }
    committed = Math.max(committed, end);
    for (; seen < committed; seen++) {
      appends
          .get(seen)
          .records()
          .forEach(stored -> StoredStates.show(id, stored, environment.observer));
    }
    return true;
  }

  private int delayUs() {
    return 100
        + environment.random.nextInt(
            environment.random.nextInt(ONE_IN_SLOW) == 0 ? SLOW_US : QUICK_US);
  }

  @Override
  public String toString() {
    return "%s: %d of %d appends committed in epoch %d, %s"
        .formatted(id, committed, appends.size(), leaderEpoch, newest);
  }
}
