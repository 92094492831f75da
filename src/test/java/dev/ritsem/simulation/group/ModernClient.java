package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeatResult;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.simulation.group.Ticket.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member of the consumer protocol.
 *
 * <p>As in the Java client, two activities run side by side. Heartbeats are sent at their interval,
 * with all fields after a failed one. And the member changes from one assignment to the next: it
 * revokes partitions, adds new ones, and calls the application's callbacks for both, which takes
 * time. Only then it reports the assignment, and continues with the last one that it received
 * meanwhile. A member that does not know the topic yet first reports that it has nothing.
 */
final class ModernClient extends GroupClient {
  private static final int API_VERSION = 1;
  private static final int COMMIT_VERSION = 9;

  /** The durations of the application: until its next poll, to revoke, to add. */
  private static final int POLLING_MS = 400;

  private static final int REVOKING_MS = 300;
  private static final int TAKING_MS = 2_500;

  private static final int TOPIC_KNOWN_MS = 1_000;

  private static final Step NOTHING = new Step(-1, new TreeSet<>());

  private final String memberId;
  private int epoch = ConsumerHeartbeat.JOIN_EPOCH;
  private int intervalMs;

  /** The last received assignment. */
  private Step target = NOTHING;

  /** The applied assignment. */
  private Step reached = NOTHING;

  /** The reported assignment; null if the coordinator may not know it. */
  private @Nullable Step reported;

  private boolean isMoving;
  private boolean isBeating;
  private long topicKnownMs;
  private int attempt;

  /** Counts how often it started without partitions; earlier activities are then void. */
  private int life;

  /**
   * An assignment that the member applies.
   *
   * @param number its sequence number; a repeated assignment has the same one
   */
  private record Step(int number, SortedSet<Integer> partitions) {}

  ModernClient(String name, @Nullable String instanceId, GroupEnvironment environment) {
    super(name, instanceId, environment);
    this.memberId = environment.ids.nextUuid().toString();
  }

  @Override
  void join() {
    topicKnownMs = environment().scheduler.nowMs() + environment().random.nextInt(TOPIC_KNOWN_MS);
    reported = null;
    beat();
  }

  private void beat() {
    int number = ++attempt;
    isBeating = true;
    boolean all = reported == null;
    Step now = reached;
    boolean hasOwned = all || !now.equals(reported);
    reported = now;
    int sentEpoch = epoch;
    Map<TopicId, List<Integer>> held =
        now.partitions().isEmpty()
            ? Map.of()
            : Map.of(GroupEnvironment.TOPIC_ID, List.copyOf(now.partitions()));
    wire()
        .<ConsumerHeartbeatResult>ask(
            coordinator(),
            "beats in "
                + sentEpoch
                + (hasOwned ? " with " + now.partitions() : "")
                + (all ? " and says all" : ""),
            REQUEST_LIMIT_MS,
            reply ->
                new ConsumerHeartbeat(
                    API_VERSION,
                    GroupScenario.GROUP,
                    memberId,
                    sentEpoch,
                    instanceId(),
                    null,
                    all ? REBALANCE_MS : -1,
                    all ? List.of(GroupScenario.TOPIC) : null,
                    null,
                    null,
                    hasOwned ? held : null,
                    name(),
                    "/127.0.0.1",
                    topic -> true,
                    null,
                    false,
                    reply),
            answer -> now(number, () -> beaten(answer)),
            () ->
                now(
                    number,
                    () -> {
                      reported = null;
                      findCoordinator();
                    }));
  }

  private void now(int number, Runnable event) {
    if (number == attempt) {
      event.run();
    }
  }

  private void beaten(Answer<ConsumerHeartbeatResult> answer) {
    ConsumerHeartbeatResult told = answer.response();
    if (told != null) {
      isBeating = false;
      countHeartbeat();
      epoch = told.memberEpoch();
      intervalMs = told.heartbeatIntervalMs();
      aim(told.assignment());
      // Until the revocation has ended, it has its old partitions, in its current epoch.
      own(List.copyOf(owned()), epoch);
      if (target.equals(reached) && !reached.equals(reported)) {
        beat();
      } else {
        beatLater();
      }
      move();
      return;
    }
    ErrorCode error = answer.error();
    reported = null;
    if (error == ErrorCode.FENCED_MEMBER_EPOCH || error == ErrorCode.UNKNOWN_MEMBER_ID) {
      fenced(error);
    } else {
      // A coordinator that is not there, an instance id that is not free yet: later.
      findCoordinator();
    }
  }

  private void aim(@Nullable Map<TopicId, SortedSet<Integer>> assignment) {
    if (assignment == null) {
      return;
    }
    SortedSet<Integer> given = assignment.getOrDefault(GroupEnvironment.TOPIC_ID, new TreeSet<>());
    if (target.number() < 0 || !given.equals(target.partitions())) {
      target = new Step(target.number() + 1, new TreeSet<>(given));
    }
  }

  /** Begins to apply the last received assignment, unless another one is in progress. */
  private void move() {
    if (isMoving || target.equals(reached)) {
      return;
    }
    long unknownMs = topicKnownMs - environment().scheduler.nowMs();
    Step next = unknownMs > 0 ? new Step(target.number(), new TreeSet<>()) : target;
    if (next.equals(reached)) {
      afterInThisLife(unknownMs, this::move);
    } else if (reached.number() >= 0 && next.partitions().equals(reached.partitions())) {
      arrive(next);
    } else {
      isMoving = true;
      boolean givesUp = !next.partitions().containsAll(owned());
      int untilMs = POLLING_MS + (givesUp ? REVOKING_MS : 0);
      afterInThisLife(environment().random.nextInt(untilMs), () -> take(next));
    }
  }

  private void take(Step next) {
    boolean isNew = !owned().containsAll(next.partitions());
    own(next.partitions(), epoch);
    afterInThisLife(
        isNew ? environment().random.nextInt(TAKING_MS) : 0,
        () -> {
          isMoving = false;
          arrive(next);
        });
  }

  private void arrive(Step next) {
    reached = next;
    if (!isBeating) {
      // The coordinator waits for this.
      beat();
    }
    move();
  }

  private void afterInThisLife(long ms, Runnable event) {
    int mine = life;
    after(
        ms,
        () -> {
          if (mine == life) {
            event.run();
          }
        });
  }

  private void beatLater() {
    int number = attempt;
    after(intervalMs, () -> now(number, this::beat));
  }

  @Override
  void fenced(ErrorCode error) {
    disown();
    life++;
    isMoving = false;
    target = NOTHING;
    reached = NOTHING;
    epoch = ConsumerHeartbeat.JOIN_EPOCH;
    own(new ArrayList<>(), -1);
    join();
  }

  @Override
  void tryAgain() {
    beat();
  }

  @Override
  void leave() {
    int leaveEpoch =
        instanceId() == null ? ConsumerHeartbeat.LEAVE_EPOCH : ConsumerHeartbeat.LEAVE_STATIC_EPOCH;
    if (epoch != ConsumerHeartbeat.JOIN_EPOCH) {
      Function<ResponseCallback<ConsumerHeartbeatResult>, GroupRequest> request =
          reply ->
              new ConsumerHeartbeat(
                  API_VERSION,
                  GroupScenario.GROUP,
                  memberId,
                  leaveEpoch,
                  instanceId(),
                  null,
                  -1,
                  null,
                  null,
                  null,
                  null,
                  name(),
                  "/127.0.0.1",
                  topic -> true,
                  null,
                  false,
                  reply);
      wire().ask(coordinator(), "leaves", REQUEST_LIMIT_MS, request, answer -> {}, () -> {});
    }
    goAway();
  }

  @Override
  CommitterIdentity committer() {
    return new CommitterIdentity(memberId, instanceId(), epoch, false, COMMIT_VERSION);
  }

  @Override
  int fetchEpoch() {
    return epoch;
  }

  @Override
  String memberId() {
    return memberId;
  }

  @Override
  boolean isSettled() {
    return epoch > 0 && target.equals(reached) && reached.equals(reported);
  }
}
