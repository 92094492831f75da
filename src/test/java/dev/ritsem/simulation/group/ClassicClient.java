package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.simulation.group.Ticket.Answer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member of the classic protocol: JoinGroup, SyncGroup, heartbeats, and JoinGroup again when
 * requested.
 */
final class ClassicClient extends GroupClient {
  static final int SESSION_MS = 6_000;
  private static final int HEARTBEAT_MS = 1_000;
  private static final int JOIN_LIMIT_MS = REBALANCE_MS + 5_000;
  private static final int COMMIT_VERSION = 8;

  private final ClientAssignor assignor;
  private Stage stage = Stage.OUTSIDE;
  private String memberId = JoinGroup.UNKNOWN_MEMBER_ID;
  private int joinedGeneration = -1;
  private boolean isLeader;

  /** How many partitions the topic had when it shared them out. */
  private int sharedOut;

  /** Counts its attempts; responses to earlier ones are ignored. */
  private int attempt;

  private enum Stage {
    OUTSIDE,
    JOINING,
    SYNCING,
    MEMBER
  }

  ClassicClient(
      String name,
      @Nullable String instanceId,
      ClientAssignor assignor,
      GroupEnvironment environment) {
    super(name, instanceId, environment);
    this.assignor = assignor;
  }

  @Override
  void join() {
    if (assignor == ClientAssignor.RANGE) {
      disown();
    }
    stage = Stage.JOINING;
    int number = ++attempt;
    Bytes subscription = new ClassicSubscription(new TreeSet<>(owned()), generation()).encoded();
    wire()
        .<JoinGroupResult>ask(
            coordinator(),
            "joins as " + memberId,
            JOIN_LIMIT_MS,
            reply ->
                new JoinGroup(
                    GroupScenario.GROUP,
                    memberId,
                    instanceId(),
                    name(),
                    "/127.0.0.1",
                    SESSION_MS,
                    REBALANCE_MS,
                    "consumer",
                    List.of(new ClassicProtocol(assignor.protocol(), subscription)),
                    instanceId() == null,
                    true,
                    null,
                    reply),
            answer -> now(number, () -> joined(answer)),
            () -> now(number, this::findCoordinator));
  }

  private void now(int number, Runnable event) {
    if (number == attempt) {
      event.run();
    }
  }

  private void joined(Answer<JoinGroupResult> answer) {
    JoinGroupResult told = answer.response();
    ErrorCode error = told == null ? answer.error() : told.error();
    if (error == ErrorCode.MEMBER_ID_REQUIRED && told != null) {
      memberId = told.memberId();
      join();
    } else if (error != ErrorCode.NONE || told == null) {
      refused(error);
    } else {
      memberId = told.memberId();
      joinedGeneration = told.generation();
      isLeader = told.leader().equals(memberId);
      sync(told);
    }
  }

  private void sync(JoinGroupResult told) {
    stage = Stage.SYNCING;
    int number = ++attempt;
    Map<String, Bytes> shares = told.skipAssignment() ? Map.of() : shares(told);
    wire()
        .<SyncGroupResult>ask(
            coordinator(),
            "syncs in " + joinedGeneration,
            JOIN_LIMIT_MS,
            reply ->
                new SyncGroup(
                    GroupScenario.GROUP,
                    memberId,
                    instanceId(),
                    joinedGeneration,
                    "consumer",
                    told.protocolName(),
                    shares,
                    false,
                    reply),
            answer -> now(number, () -> synced(answer)),
            () -> now(number, this::findCoordinator));
  }

  /** What everybody gets, if it is the leader. */
  private Map<String, Bytes> shares(JoinGroupResult told) {
    SortedMap<String, ClassicSubscription> members = new TreeMap<>();
    told.members()
        .forEach(
            member -> members.put(member.memberId(), ClassicSubscription.of(member.metadata())));
    Map<String, Bytes> shares = new TreeMap<>();
    if (!members.isEmpty()) {
      sharedOut = environment().partitions();
      assignor
          .assign(members, environment().partitions())
          .forEach((member, share) -> shares.put(member, ClassicSubscription.assignment(share)));
    }
    return shares;
  }

  private void synced(Answer<SyncGroupResult> answer) {
    SyncGroupResult told = answer.response();
    ErrorCode error = told == null ? answer.error() : told.error();
    if (error != ErrorCode.NONE || told == null) {
      refused(error);
      return;
    }
    stage = Stage.MEMBER;
    SortedSet<Integer> share = ClassicSubscription.assigned(told.assignment());
    boolean hasGivenUp = !share.containsAll(owned());
    own(share, joinedGeneration);
    int number = ++attempt;
    if (assignor == ClientAssignor.COOPERATIVE && hasGivenUp) {
      // Its revoked partitions can now go to another member.
      join();
    } else {
      after(HEARTBEAT_MS, () -> now(number, this::beat));
    }
  }

  private void beat() {
    int number = attempt;
    wire()
        .<ErrorCode>ask(
            coordinator(),
            "beats in " + joinedGeneration,
            REQUEST_LIMIT_MS,
            reply ->
                new Heartbeat(
                    GroupScenario.GROUP, memberId, instanceId(), joinedGeneration, false, reply),
            answer -> now(number, () -> beaten(answer, number)),
            () -> now(number, this::findCoordinator));
  }

  private void beaten(Answer<ErrorCode> answer, int number) {
    ErrorCode told = answer.response();
    ErrorCode error = told == null ? answer.error() : told;
    if (told != null) {
      countHeartbeat();
    }
    if (error != ErrorCode.NONE) {
      refused(error);
    } else if (isLeader && sharedOut != environment().partitions()) {
      // Only the leader looks for partitions without an owner.
      join();
    } else {
      after(HEARTBEAT_MS, () -> now(number, this::beat));
    }
  }

  private void refused(ErrorCode error) {
    if (isAboutCoordinator(error)) {
      findCoordinator();
    } else if (error == ErrorCode.FENCED_INSTANCE_ID) {
      // Another one has its instance id; a client stops then.
      die();
    } else if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.ILLEGAL_GENERATION) {
      fenced(error);
    } else if (error == ErrorCode.REBALANCE_IN_PROGRESS) {
      join();
    } else {
      // It cannot join at the moment; its user starts it again.
      stage = Stage.OUTSIDE;
      findCoordinator();
    }
  }

  @Override
  void fenced(ErrorCode error) {
    disown();
    if (error == ErrorCode.UNKNOWN_MEMBER_ID) {
      memberId = JoinGroup.UNKNOWN_MEMBER_ID;
    }
    joinedGeneration = -1;
    join();
  }

  @Override
  void tryAgain() {
    switch (stage) {
      case OUTSIDE, JOINING, SYNCING -> join();
      case MEMBER -> beat();
    }
  }

  @Override
  void leave() {
    if (!memberId.isEmpty() && instanceId() == null) {
      Function<ResponseCallback<LeaveGroupResult>, GroupRequest> request =
          reply ->
              new LeaveGroup(GroupScenario.GROUP, List.of(new Leaver(memberId, null, null)), reply);
      wire().ask(coordinator(), "leaves", REQUEST_LIMIT_MS, request, answer -> {}, () -> {});
    }
    goAway();
  }

  @Override
  CommitterIdentity committer() {
    return new CommitterIdentity(memberId, instanceId(), generation(), false, COMMIT_VERSION);
  }

  @Override
  int fetchEpoch() {
    return -1;
  }

  @Override
  String memberId() {
    return memberId;
  }

  @Override
  boolean isSettled() {
    return stage == Stage.MEMBER;
  }
}
