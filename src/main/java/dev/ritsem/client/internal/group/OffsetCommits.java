package dev.ritsem.client.internal.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The offset commits of a group member: one request at a time, so that offsets arrive in order.
 * Records that are done meanwhile go with the next request. Failed requests are retried while the
 * partition is owned.
 */
final class OffsetCommits {
  private final OffsetRequests requests;
  private final Backoff backoff;
  private final List<Waiting> waiting = new ArrayList<>();
  private boolean out;
  private int failures;
  private long retryAtMs = Long.MIN_VALUE;
  private long wakeAtMs = Long.MAX_VALUE;
  private long late;
  private long completedRequests;
  private long failedRequests;

  /** A listener that waits for the commit of these offsets. */
  private record Waiting(Map<AssignedPartition, Long> offsets, OffsetCommitListener listener) {}

  OffsetCommits(OffsetRequests requests, Backoff backoff) {
    this.requests = requests;
    this.backoff = backoff;
  }

  /** Records that were done after their partition was revoked. */
  long late() {
    return late;
  }

  /**
   * Marks records as done.
   *
   * @param cumulative whether a record marks all earlier ones too
   */
  void done(
      Collection<DeliveredRecord> records, boolean cumulative, OffsetCommitListener listener) {
    Map<AssignedPartition, Long> wanted = new HashMap<>();
    boolean tooLate = false;
    for (DeliveredRecord record : records) {
      AssignedPartition partition = record.from();
      if (partition.isRevoked()) {
        late++;
        tooLate = true;
      } else {
        if (cumulative) {
          partition.window.doneUpTo(record.offset());
        } else {
          partition.window.done(record.offset());
        }
        wanted.put(partition, 0L);
      }
    }
    wanted.replaceAll((partition, unknown) -> partition.window.committable());
    if (tooLate && wanted.isEmpty()) {
      listener.settled(OffsetCommitListener.Outcome.TOO_LATE);
    } else {
      waiting.add(new Waiting(wanted, listener));
    }
  }

  /** Marks records and all earlier ones as committed by a transaction. */
  void committedElsewhere(Collection<DeliveredRecord> records) {
    for (DeliveredRecord record : records) {
      AssignedPartition partition = record.from();
      if (!partition.isRevoked()) {
        partition.window.doneUpTo(record.offset());
        partition.committed(record.offset() + 1);
      }
    }
  }

  void report(MetricSample sample) {
    sample.add(StreamMetric.COMMITS_COMPLETED, completedRequests);
    sample.add(StreamMetric.COMMITS_FAILED, failedRequests);
    sample.add(StreamMetric.COMMITS_LATE, late);
  }

  /** Whether a request is in flight. */
  boolean isOut() {
    return out;
  }

  void poll(
      BrokerAddress coordinator,
      Collection<AssignedPartition> owned,
      long nowMs,
      Consumer<OutgoingRequest> send) {
    wakeAtMs = Long.MAX_VALUE;
    if (out) {
      return;
    }
    Map<AssignedPartition, Long> offsets = new HashMap<>();
    for (AssignedPartition partition : owned) {
      if (partition.isDirty()) {
        offsets.put(partition, partition.window.committable());
      }
    }
    if (!offsets.isEmpty() && nowMs < retryAtMs) {
      wakeAtMs = retryAtMs;
    } else if (!offsets.isEmpty()) {
      out = true;
      send.accept(
          new OutgoingRequest(
              coordinator,
              ConnectionPurpose.REQUESTS,
              ApiKeys.OFFSET_COMMIT,
              requests.commit(offsets),
              new GroupCall.CommitOffsets(offsets)));
    }
  }

  long wakeAtMs() {
    return wakeAtMs;
  }

  /**
   * The response.
   *
   * @return the worst of the errors of the partitions, or NONE
   */
  ErrorCode onResponse(
      GroupCall.CommitOffsets call, OffsetCommitResponseData response, long nowMs) {
    out = false;
    Map<String, AssignedPartition> requested = new HashMap<>();
    call.offsets()
        .keySet()
        .forEach(partition -> {
          requested.put(key(partition.topicId.toString(), partition), partition);
          requested.put(key(partition.partition().topic(), partition), partition);
        });
    ErrorCode worst = ErrorCode.NONE;
    for (var topic : response.topics()) {
      String name = topic.name().isEmpty() ? topic.topicId().toString() : topic.name();
      for (OffsetCommitResponsePartition result : topic.partitions()) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        AssignedPartition partition = requested.get(name + "/" + result.partitionIndex());
        if (error == ErrorCode.NONE && partition != null) {
          partition.committed(call.offsets().getOrDefault(partition, 0L));
        } else if (worst == ErrorCode.NONE || worst.retriable()) {
          worst = error;
        }
      }
    }
    if (worst == ErrorCode.NONE) {
      completedRequests++;
      failures = 0;
      retryAtMs = Long.MIN_VALUE;
    } else {
      pause(nowMs);
    }
    return worst;
  }

  private static String key(String topic, AssignedPartition partition) {
    return topic + "/" + partition.partition().partition();
  }

  /** A request failed; its offsets are committed again. */
  void onFailure(long nowMs) {
    out = false;
    pause(nowMs);
  }

  private void pause(long nowMs) {
    failedRequests++;
    failures++;
    retryAtMs = nowMs + backoff.pauseMs(failures);
  }

  /** Notifies listeners whose offsets are committed, or can no longer be. */
  void settle() {
    List<Waiting> settled = new ArrayList<>();
    Iterator<Waiting> all = waiting.iterator();
    while (all.hasNext()) {
      Waiting next = all.next();
      if (next.offsets().entrySet().stream().allMatch(OffsetCommits::isSettled)) {
        all.remove();
        settled.add(next);
      }
    }
    for (Waiting next : settled) {
      boolean lost =
          next.offsets().entrySet().stream()
              .anyMatch(wanted -> !wanted.getKey().isCommitted(wanted.getValue()));
      if (lost) {
        late++;
      }
      next.listener()
          .settled(
              lost
                  ? OffsetCommitListener.Outcome.TOO_LATE
                  : OffsetCommitListener.Outcome.COMMITTED);
    }
  }

  private static boolean isSettled(Map.Entry<AssignedPartition, Long> wanted) {
    return wanted.getKey().isRevoked() || wanted.getKey().isCommitted(wanted.getValue());
  }
}
