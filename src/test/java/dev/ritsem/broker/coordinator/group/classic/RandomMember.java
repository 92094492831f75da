package dev.ritsem.broker.coordinator.group.classic;

import static dev.ritsem.broker.coordinator.group.classic.GroupUnderTest.GROUP;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A cooperative consumer: joins, computes the assignment if it is the leader, revokes partitions
 * that are not in its assignment and joins again, and sends heartbeats. It may lose responses,
 * pause, restart and leave.
 */
final class RandomMember {
  static final int PARTITIONS = 12;
  private static final int HEARTBEAT_MS = 3_000;
  private static final int REQUEST_TIMEOUT_MS = 70_000;

  private final GroupUnderTest group;
  private final Random random;
  private final @Nullable String instanceId;
  private final List<Answer<?>> asked;

  private String memberId = "";
  private int generation = -1;
  private final Set<Integer> owned = new TreeSet<>();
  private @Nullable Answer<JoinGroupResult> join;
  private @Nullable Answer<SyncGroupResult> sync;
  private @Nullable Answer<ErrorCode> beat;
  private long heartbeatAtMs;
  private long giveUpAtMs;
  private boolean mustJoin = true;
  private boolean left;

  /**
   * A member that has not joined yet.
   *
   * @param asked receives every response to this member
   */
  RandomMember(
      GroupUnderTest group, Random random, @Nullable String instanceId, List<Answer<?>> asked) {
    this.group = group;
    this.random = random;
    this.instanceId = instanceId;
    this.asked = asked;
  }

  String name() {
    return instanceId == null ? memberId : instanceId;
  }

  int generation() {
    return generation;
  }

  Set<Integer> owned() {
    return owned;
  }

  /** Whether it has its assignment and need not join again. */
  boolean isSettled() {
    return !left && !mustJoin && join == null && sync == null;
  }

  boolean hasLeft() {
    return left;
  }

  /** The process is killed and started again: only a static member is known afterwards. */
  void restart() {
    forgetGroup();
    memberId = "";
  }

  private void forgetGroup() {
    beat = null;
    join = null;
    sync = null;
    owned.clear();
    generation = -1;
    mustJoin = true;
  }

  void leave() {
    left = true;
    owned.clear();
    if (!memberId.isEmpty()) {
      Answer<LeaveGroupResult> answer = new Answer<>();
      asked.add(answer);
      group.driver.tell(
          new LeaveGroup(
              GROUP, List.of(new LeaveGroup.Leaver(memberId, instanceId, null)), answer));
    }
  }

  /** The answer that it waits for does not arrive. */
  void loseAnswer() {
    if (join != null) {
      join = null;
      mustJoin = true;
    } else if (sync != null) {
      sync = null;
      mustJoin = true;
    }
  }

  /** Takes its next step; returns its new partitions, if any. */
  @Nullable Set<Integer> act() {
    if (left) {
      return null;
    }
    long nowMs = group.driver.nowMs();
    if (join != null) {
      if (!join.isOpen()) {
        joined(join);
      } else if (nowMs > giveUpAtMs) {
        loseAnswer();
      }
    } else if (sync != null) {
      if (!sync.isOpen()) {
        return synced(sync);
      } else if (nowMs > giveUpAtMs) {
        loseAnswer();
      }
    } else if (mustJoin) {
      join();
    } else if (beat != null && !beat.isOpen()) {
      requestReceived();
    } else if (nowMs >= heartbeatAtMs) {
      heartbeat();
    }
    return null;
  }

  private void join() {
    Answer<JoinGroupResult> answer = new Answer<>();
    asked.add(answer);
    beat = null;
    join = answer;
    mustJoin = false;
    giveUpAtMs = group.driver.nowMs() + REQUEST_TIMEOUT_MS;
    group.driver.tell(
        new JoinGroup(
            GROUP,
            memberId,
            instanceId,
            "c",
            "/127.0.0.1",
            10_000,
            15_000,
            "consumer",
            List.of(Consumers.cooperative(3, owned.toArray(Integer[]::new))),
            instanceId == null,
            true,
            null,
            answer));
  }

  private void joined(Answer<JoinGroupResult> answer) {
    join = null;
    mustJoin = true;
    if (answer.refusal() != null) {
      return;
    }
    JoinGroupResult response = answer.response();
    switch (response.error()) {
      case NONE -> sync(response);
      case MEMBER_ID_REQUIRED -> memberId = response.memberId();
      case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> restart();
      default -> {}
    }
  }

  private void sync(JoinGroupResult joined) {
    memberId = joined.memberId();
    generation = joined.generation();
    mustJoin = false;
    heartbeatAtMs = group.driver.nowMs() + HEARTBEAT_MS;
    giveUpAtMs = group.driver.nowMs() + REQUEST_TIMEOUT_MS;
    boolean assigns = joined.leader().equals(memberId) && !joined.skipAssignment();
    Answer<SyncGroupResult> answer = new Answer<>();
    asked.add(answer);
    sync = answer;
    group.driver.tell(
        new SyncGroup(
            GROUP,
            memberId,
            instanceId,
            generation,
            "consumer",
            joined.protocolName(),
            assigns ? assign(joined.members()) : Map.of(),
            false,
            answer));
  }

  /** An even assignment that moves no partition directly from one member to another. */
  private Map<String, Bytes> assign(List<JoinGroupResult.Member> members) {
    Map<String, Set<Integer>> kept = new TreeMap<>();
    Map<Integer, String> owners = new HashMap<>();
    for (JoinGroupResult.Member member : members) {
      kept.put(member.memberId(), new TreeSet<>());
      Consumers.listOf(ConsumerProtocol.subscription(member.metadata()).orElseThrow().owned())
          .stream()
          .map(TopicPartition::partition)
          .forEach(partition -> owners.put(partition, member.memberId()));
    }
    int most = (PARTITIONS + members.size() - 1) / members.size();
    List<Integer> free = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      String owner = owners.get(partition);
      Set<Integer> share = owner == null ? null : kept.get(owner);
      if (share == null) {
        free.add(partition);
      } else if (share.size() < most) {
        share.add(partition);
      }
    }
    for (int partition : free) {
      kept.values().stream().min(Comparator.comparingInt(Set::size)).orElseThrow().add(partition);
    }
    Map<String, Bytes> assignments = new HashMap<>();
    kept.forEach((id, partitions) ->
        assignments.put(id, Consumers.assignment(partitions.toArray(Integer[]::new))));
    return assignments;
  }

  private @Nullable Set<Integer> synced(Answer<SyncGroupResult> answer) {
    sync = null;
    if (answer.refusal() != null || answer.response().error() != ErrorCode.NONE) {
      ErrorCode error = answer.refusal() != null ? answer.refusal() : answer.response().error();
      expelled(Objects.requireNonNull(error));
      mustJoin = true;
      return null;
    }
    Set<Integer> given = new HashSet<>();
    Consumers.listOf(ConsumerProtocol.assignment(answer.response().assignment()).orElseThrow())
        .forEach(partition -> given.add(partition.partition()));
    mustJoin = !given.containsAll(owned);
    owned.clear();
    owned.addAll(given);
    return given;
  }

  private void heartbeat() {
    Answer<ErrorCode> answer = new Answer<>();
    asked.add(answer);
    beat = answer;
    heartbeatAtMs = group.driver.nowMs() + HEARTBEAT_MS - random.nextInt(100);
    boolean patient = random.nextInt(4) != 0;
    group.driver.tell(new Heartbeat(GROUP, memberId, instanceId, generation, patient, answer));
    requestReceived();
  }

  /** Looks whether the last heartbeat was answered. */
  private void requestReceived() {
    Answer<ErrorCode> answer = beat;
    if (answer == null || answer.isOpen()) {
      return;
    }
    beat = null;
    ErrorCode error = answer.refusal() == null ? answer.response() : answer.refusal();
    if (error == ErrorCode.REBALANCE_IN_PROGRESS) {
      mustJoin = true;
    } else if (error != ErrorCode.NONE) {
      expelled(Objects.requireNonNull(error));
    }
  }

  /** What a consumer owns is lost when it was fenced. */
  private void expelled(ErrorCode error) {
    switch (error) {
      case UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID -> restart();
      case ILLEGAL_GENERATION -> forgetGroup();
      default -> {}
    }
  }
}
