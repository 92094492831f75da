package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.SimulatedEntity.Append;
import java.util.ArrayList;
import java.util.List;

/**
 * The partition of the offsets topic that has this group. It is replicated, so committed records
 * stay, and fenced by leader epochs, so only the newest leader appends. Uncommitted records of a
 * leader may or may not be in the log of the next one.
 */
final class OffsetsLog {
  private static final int QUICK_US = 3_000;
  private static final int SLOW_US = 100_000;
  private static final int ONE_IN_SLOW = 20;
  private static final int TOLD_LATE_MS = 300;
  private static final int LOAD_MS = 400;

  private final GroupEnvironment environment;
  private final List<Append> appends = new ArrayList<>();
  private int committed;
  private int leaderEpoch;
  private int leader;

  OffsetsLog(GroupEnvironment environment) {
    this.environment = environment;
  }

  int leader() {
    return leader;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  /** A broker becomes the leader and begins to load its log. */
  void elect(int broker) {
    int mayKeep = appends.size() - committed;
    int kept =
        environment.mutation.keptOf(committed)
            + (mayKeep == 0 ? 0 : environment.random.nextInt(mayKeep + 1));
    appends.subList(Math.min(kept, appends.size()), appends.size()).clear();
    committed = Math.min(committed, appends.size());
    leader = broker;
    leaderEpoch++;
    SimulatedGroupCoordinator next =
        new SimulatedGroupCoordinator(environment, broker, leaderEpoch);
    environment.trace.note(
        "broker " + broker + " leads in epoch " + leaderEpoch + " with " + appends.size());
    environment.host(next);
    int epoch = leaderEpoch;
    environment.scheduler.afterMs(
        1 + environment.random.nextInt(LOAD_MS),
        () -> {
          if (epoch == leaderEpoch) {
            // It loads once all that it had when its epoch began is committed.
            committed = appends.size();
            next.load(List.copyOf(appends));
          }
        });
  }

  /** Takes what a coordinator appends at once; the coordinator waits for one answer at a time. */
  void append(SimulatedGroupCoordinator from, List<Append> batch) {
    environment.scheduler.afterUs(delayUs(), () -> arrived(from, batch));
  }

  private void arrived(SimulatedGroupCoordinator from, List<Append> batch) {
    if (from.leaderEpoch() != leaderEpoch && !environment.mutation.takesOldLeaders()) {
      environment.scheduler.afterUs(delayUs(), from::lostLeadership);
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
              from.lostLeadership();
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
    return true;
  }

  private int delayUs() {
    return 100
        + environment.random.nextInt(
            environment.random.nextInt(ONE_IN_SLOW) == 0 ? SLOW_US : QUICK_US);
  }

  @Override
  public String toString() {
    return "%d of %d appends committed, broker %d leads in epoch %d"
        .formatted(committed, appends.size(), leader, leaderEpoch);
  }
}
