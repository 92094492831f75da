package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.RetiredCounters;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.state.StateQuery;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.state.TaskStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task, which is one partition number of all inputs together with its state. As a standby it
 * follows the changelog. When the group makes it active, a {@link TaskTakeover} leads to an {@link
 * ActiveTask}.
 *
 * <p>The store only ever contains committed changes. After a failed transaction, whatever its
 * outcome, the task therefore becomes a standby again, and takes over anew if the next heartbeat
 * confirms its assignment.
 */
final class TaskCore extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCore.class);
  private static final int FAILURES_MAX = 10;

  private final CoreFactory cores;
  private final int partition;
  private final TaskStore store;
  private final ActiveTask.BatchProcessor graph;
  private final RetiredCounters formerOwners = new RetiredCounters();
  private ChangelogFollower follower;
  private boolean assigned;

  /** Their number, once this one has been active. */
  private int tasks;

  /** Null for a standby. Otherwise, exactly one of the next two fields is set. */
  private @Nullable TaskWriter writer;

  private @Nullable TaskTakeover takeover;
  private @Nullable ActiveTask active;

  /** Since the last commit. */
  private int failures;

  /** The last offset of each input that was found deleted. */
  private final Map<TopicPartition, Long> gaps = new HashMap<>();

  TaskCore(
      CoreFactory cores, int partition, Store store, ActiveTask.BatchProcessor graph, long nowMs) {
    this.cores = cores;
    this.partition = partition;
    this.store = new TaskStore(store);
    this.graph = graph;
    this.follower = new ChangelogFollower(cores, partition, this.store, nowMs);
  }

  /** A heartbeat has confirmed the membership, and has said whether the task is active here. */
  void onHeartbeat(GroupMemberIdentity member, boolean isActive, long nowMs) {
    assigned = isActive;
    if (writer != null) {
      writer.renew(member);
    } else if (isActive) {
      writer = new TaskWriter(cores, partition, member, nowMs);
      takeover = new TaskTakeover(cores, member.memberId(), store, follower, writer, nowMs);
    }
  }

  /** Finishes the current transaction and becomes a standby. */
  void revoke() {
    assigned = false;
  }

  TaskStatus status() {
    if (active != null) {
      return new TaskStatus(
          partition, TaskStatus.Phase.RUNNING, store.position(), store.position());
    }
    return new TaskStatus(
        partition,
        writer == null ? TaskStatus.Phase.STANDBY : TaskStatus.Phase.RESTORING,
        store.position(),
        follower.endOffset());
  }

  /** Empty unless the task is running: a standby can be in the middle of a transaction. */
  Optional<byte[]> answer(StateQuery query) {
    return active == null
        ? Optional.empty()
        : Optional.of(query.answer(store.entries(), partition, tasks));
  }

  @Override
  public void report(MetricSample sample) {
    formerOwners.report(sample);
    reportOwner(sample);
    follower.report(sample);
    String task = Integer.toString(partition);
    sample.add(StreamMetric.STATE_BYTES, store.bytes(), "partition", task);
    if (active == null && follower.endOffset() >= 0) {
      long lag = Math.max(0, follower.endOffset() - store.position());
      sample.add(StreamMetric.STATE_RESTORE_LAG, lag, "partition", task);
    }
  }

  private void reportOwner(MetricSample sample) {
    if (writer != null) {
      writer.report(sample);
    }
    if (active != null) {
      active.report(sample);
    }
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    if (active == null) {
      follower.read(nowMs);
    }
    if (writer != null) {
      advanceOwner(writer, nowMs, poll);
    }
    if (active == null) {
      poll.accept(follower);
    }
  }

  private void advanceOwner(TaskWriter owner, long nowMs, Consumer<ClientCore> poll) {
    if (takeover != null && assigned) {
      poll.accept(takeover);
      TaskCheckpoint start = takeover.start();
      if (start != null) {
        LOG.info("Task {} of {} is running", partition, cores.topics().applicationId());
        tasks = follower.partitions();
        active = new ActiveTask(cores, partition, tasks, store, owner, start, graph, nowMs);
        takeover = null;
      }
    }
    if (active != null) {
      active.draining(!assigned);
      poll.accept(active);
    }
    if (!assigned) {
      owner.onRevoked(nowMs);
    }
    poll.accept(owner);
    RuntimeException failure = owner.failure();
    boolean graphIsDone = active == null || !active.isProcessing();
    if (graphIsDone && (failure != null || (!assigned && !owner.isWriting()))) {
      becomeStandby(nowMs);
      if (failure instanceof OffsetOutOfRangeException gap) {
        onGap(gap);
      } else if (failure != null) {
        onWriteFailed(failure);
      }
    }
  }

  private void becomeStandby(long nowMs) {
    if (active != null) {
      failures = active.hasCommitted() ? 0 : failures;
      formerOwners.add(follower::report);
      follower = new ChangelogFollower(cores, partition, store, nowMs);
    }
    formerOwners.add(this::reportOwner);
    writer = null;
    takeover = null;
    active = null;
  }

  /**
   * A newer owner may have processed the deleted records, so they are lost only if the next
   * takeover starts there again.
   */
  private void onGap(OffsetOutOfRangeException gap) {
    Map<TopicPartition, Long> offsets = gap.offsetOutOfRangePartitions();
    if (gaps.entrySet().containsAll(offsets.entrySet())) {
      throw gap;
    }
    gaps.putAll(offsets);
    LOG.warn(
        "Task {} of {} returns to its last commit: the input at {} no longer exists",
        partition,
        cores.topics().applicationId(),
        offsets);
  }

  private void onWriteFailed(RuntimeException failure) {
    // An outage may last, and each attempt is logged.
    failures += failure instanceof RetriableException ? 0 : 1;
    if (isPermanent(failure) || failures >= FAILURES_MAX) {
      throw failure;
    }
    LOG.warn(
        "Task {} of {} returns to its last commit: {}",
        partition,
        cores.topics().applicationId(),
        failure.toString());
  }

  private static boolean isPermanent(RuntimeException failure) {
    return !(failure instanceof ApiException)
        || failure instanceof AuthenticationException
        || failure instanceof AuthorizationException
        || failure instanceof RecordTooLargeException
        || failure instanceof InvalidRecordException;
  }
}
