package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupDriver.Heartbeat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that behaves like clients of the consumer protocol: it respects its heartbeat
 * interval, revokes partitions before it reports that, sends all fields after a lost response, and
 * rejoins when it is fenced.
 */
final class SimulatedMember {
  final String id;
  final @Nullable String instanceId;
  List<String> topics;

  /** The partitions that it reads now. */
  Map<TopicId, SortedSet<Integer>> held = new HashMap<>();

  int epoch;
  long nextMs;
  int heartbeats;

  /** The end of its current revocation; until then it reads the other partitions. */
  long revokedMs;

  /** Whether it lets its heartbeats wait for news. */
  boolean mayHold;

  private @Nullable Answer<ConsumerHeartbeatResult> waiting;
  private long sentMs;
  private int intervalMs;
  private List<String> metadata = List.of();
  private boolean sayAll = true;
  private boolean acknowledge;
  private Map<TopicId, SortedSet<Integer>> pending = Map.of();

  SimulatedMember(String id, @Nullable String instanceId, List<String> topics, long nowMs) {
    this.id = id;
    this.instanceId = instanceId;
    this.topics = topics;
    this.nextMs = nowMs;
  }

  void subscribe(List<String> newTopics) {
    topics = newTopics;
    sayAll = true;
  }

  /**
   * Sends a heartbeat and takes the answer.
   *
   * @param lost whether the answer does not arrive
   * @param revocationMs how long it takes to give something up
   */
  void beat(ConsumerGroupDriver group, boolean lost, long revocationMs) {
    long nowMs = group.log.nowMs();
    finishRevocation(nowMs);
    heartbeats++;
    sentMs = nowMs;
    boolean joins = epoch == 0;
    Map<TopicId, List<Integer>> owned =
        joins ? Map.of() : sayAll || acknowledge ? ConsumerGroupDriver.owned(held) : null;
    Answer<ConsumerHeartbeatResult> answer =
        group.tell(
            new Heartbeat(
                id,
                epoch,
                instanceId,
                sayAll || joins ? 60_000 : -1,
                sayAll || joins ? topics : null,
                null,
                null,
                owned,
                mayHold));
    if (sayAll || joins) {
      metadata = topics;
    }
    nextMs = nowMs + ConsumerGroupDriver.HEARTBEAT_MS;
    waiting = null;
    if (lost) {
      sayAll = true;
      nextMs = nowMs + 100;
    } else if (answer.isOpen()) {
      waiting = answer;
      nextMs = Long.MAX_VALUE;
    } else {
      answered(answer, nowMs, revocationMs);
    }
  }

  /** Takes an answer that was kept back, once it is there. */
  void look(long nowMs, long revocationMs) {
    Answer<ConsumerHeartbeatResult> answer = waiting;
    if (answer != null && !answer.isOpen()) {
      waiting = null;
      answered(answer, nowMs, revocationMs);
    }
  }

  /** It has lost its connection, and with it the answer. */
  void reconnect(long nowMs) {
    if (waiting != null) {
      waiting = null;
      sayAll = true;
      nextMs = nowMs;
    }
  }

  private void answered(Answer<ConsumerHeartbeatResult> answer, long nowMs, long revocationMs) {
    if (answer.refusal() == null) {
      sayAll = !topics.equals(metadata);
      acknowledge = false;
      take(answer.response(), nowMs, revocationMs);
    } else {
      refused(answer.refusal(), nowMs);
    }
  }

  private void refused(@Nullable ErrorCode error, long nowMs) {
    sayAll = true;
    nextMs = nowMs + 100;
    switch (error == null ? ErrorCode.NONE : error) {
      case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> {
        epoch = 0;
        held = new HashMap<>();
        pending = Map.of();
      }
      case UNRELEASED_INSTANCE_ID -> nextMs = nowMs + 1_000;
      case COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR -> {}
      default -> throw new AssertionError(id + " was refused with " + error);
    }
  }

  private void take(ConsumerHeartbeatResult answer, long nowMs, long revocationMs) {
    epoch = answer.memberEpoch();
    // Like in the Java client, the timer starts with the request, and again when the interval
    // changes.
    boolean same = answer.heartbeatIntervalMs() == intervalMs;
    intervalMs = answer.heartbeatIntervalMs();
    nextMs = Math.max(nowMs, (same ? sentMs : nowMs) + intervalMs);
    Map<TopicId, SortedSet<Integer>> assignment = answer.assignment();
    if (assignment == null) {
      return;
    }
    pending = assignment;
    boolean gives =
        held.entrySet().stream()
            .anyMatch(topic ->
                !assignment
                    .getOrDefault(topic.getKey(), new TreeSet<>())
                    .containsAll(topic.getValue()));
    revokedMs = gives ? nowMs + revocationMs : nowMs;
    nextMs = Math.min(nextMs, Math.max(revokedMs, nowMs));
    finishRevocation(nowMs);
  }

  /** Adds new partitions, and reports them, only after the revocation has ended. */
  private void finishRevocation(long nowMs) {
    if (!pending.isEmpty() || !held.isEmpty()) {
      if (nowMs >= revokedMs && !held.equals(pending)) {
        held = new HashMap<>(pending);
        acknowledge = true;
      }
    }
  }
}
