package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupDriver.Beat;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a Kafka Streams application as the Java client behaves: it applies one assignment
 * after the other, reports its tasks when it has applied one, and reports nothing if the newest
 * assignment is what it has. After a failed heartbeat it reports its tasks again.
 */
final class SimulatedThread {
  private static final int REBALANCE_TIMEOUT_MS = 60_000;
  private boolean hasEmptyChangelogs;
  private static final Long CHANGELOG_RECORDS = 1_000_000L;

  final String id;
  final String processId;
  final @Nullable String instanceId;
  long nextMs;
  int heartbeats;

  /** The tasks that it has, while it applies an assignment those from before. */
  AssignedTasks tasks = AssignedTasks.NONE;

  int epoch;

  /** How long it restores a task; negative if it does not report positions, as before Kafka 4.4. */
  long restoreMs = -1;

  /** Since when it has a copy of each task. */
  private final Map<TaskId, Long> sinceMs = new HashMap<>();

  private AssignedTasks newest = AssignedTasks.NONE;
  private AssignedTasks reported = AssignedTasks.NONE;
  private @Nullable AssignedTasks applying;
  private long appliedMs;
  private boolean sendAll;

  SimulatedThread(String id, String processId, @Nullable String instanceId, long nowMs) {
    this.id = id;
    this.processId = processId;
    this.instanceId = instanceId;
    this.nextMs = nowMs;
  }

  /**
   * Sends a heartbeat and takes the response.
   *
   * @param lost whether the response does not arrive
   * @param applyMs how long it takes to apply an assignment
   */
  void beat(StreamsGroupDriver group, boolean lost, long applyMs) {
    long nowMs = group.log.nowMs();
    apply(nowMs, applyMs);
    heartbeats++;
    Beat beat = epoch == 0 ? Beat.join(id, processId) : Beat.of(id, epoch);
    if (epoch != 0 && (sendAll || !tasks.equals(reported))) {
      beat.owning(tasks);
    }
    if (epoch == 0) {
      beat.within(REBALANCE_TIMEOUT_MS);
    }
    if (restoreMs >= 0) {
      report(beat, nowMs);
    }
    Answer<StreamsHeartbeatResult> answer = group.tell(beat.as(instanceId));
    reported = tasks;
    if (lost) {
      sendAll = true;
      nextMs = nowMs + 100;
    } else if (answer.refusal() == null) {
      sendAll = false;
      take(answer.response(), nowMs, applyMs);
    } else {
      refused(answer.refusal(), nowMs);
    }
  }

  /** Then the client reports the ends as unknown. */
  void emptyChangelogs() {
    hasEmptyChangelogs = true;
  }

  private void report(Beat beat, long nowMs) {
    Map<TaskId, Long> offsets = new HashMap<>();
    Map<TaskId, Long> ends = new HashMap<>();
    tasks
        .all()
        .forEach(task -> {
          offsets.put(
              task, isRestored(task, nowMs) && !hasEmptyChangelogs ? CHANGELOG_RECORDS : 0L);
          ends.put(task, hasEmptyChangelogs ? Long.MAX_VALUE : CHANGELOG_RECORDS);
        });
    beat.restored(offsets, ends);
  }

  boolean isRestored(TaskId task, long nowMs) {
    return nowMs - sinceMs.getOrDefault(task, nowMs) >= restoreMs;
  }

  /** Its connection broke. */
  void reconnect(long nowMs) {
    sendAll = true;
    nextMs = nowMs;
  }

  private void refused(ErrorCode error, long nowMs) {
    sendAll = true;
    nextMs = nowMs + 100;
    switch (error) {
      case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> {
        epoch = 0;
        tasks = AssignedTasks.NONE;
        newest = AssignedTasks.NONE;
        applying = null;
      }
      case UNRELEASED_INSTANCE_ID -> nextMs = nowMs + 1_000;
      case COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR -> {}
      default -> throw new AssertionError(id + " was refused with " + error);
    }
  }

  private void take(StreamsHeartbeatResult response, long nowMs, long applyMs) {
    epoch = response.memberEpoch();
    nextMs = nowMs + response.heartbeatIntervalMs();
    AssignedTasks assignment = response.tasks();
    if (assignment != null) {
      newest = assignment;
    }
    begin(nowMs, applyMs);
  }

  private void begin(long nowMs, long applyMs) {
    if (applying == null && !newest.equals(tasks)) {
      applying = newest;
      appliedMs = nowMs + applyMs;
    }
    if (applying != null) {
      nextMs = Math.min(nextMs, Math.max(appliedMs, nowMs + 1));
    }
  }

  /** Finishes the assignment that it applies, and begins the next one. */
  void apply(long nowMs, long applyMs) {
    AssignedTasks applied = applying;
    if (applied != null && nowMs >= appliedMs) {
      tasks = applied;
      sinceMs.keySet().retainAll(applied.all().toList());
      applied.all().forEach(task -> sinceMs.putIfAbsent(task, nowMs));
      applying = null;
      begin(nowMs, applyMs);
    }
  }
}
