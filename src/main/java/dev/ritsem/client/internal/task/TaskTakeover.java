package dev.ritsem.client.internal.task;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.diagnostics.ApplicationGroup;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.store.StoreChanges;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps by which an instance becomes the owner of a task:
 *
 * <ol>
 *   <li>InitProducerId fences the previous owner and ends its transaction.
 *   <li>The group's offsets are fetched.
 *   <li>A marker is committed to the changelog. This succeeds only if no other owner has come
 *       between.
 *   <li>The state is restored up to the marker, so no stale end offset can cut the restore short.
 *   <li>The state and the offsets are verified against the last {@link TaskCheckpoint}.
 * </ol>
 */
final class TaskTakeover extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(TaskTakeover.class);
  private static final long FIRST_REPORT_MS = 1_000;
  private static final long REPORT_INTERVAL_MS = 10_000;

  private final String applicationId;
  private final String memberId;
  private final TaskStore store;
  private final ChangelogFollower follower;
  private final TaskWriter writer;
  private final GroupOffsetsFetch group;
  private final Backoff backoff;
  private final long maxBlockMs;
  private final boolean startsAtGroupOffsets;
  private long lastPosition;
  private long progressMs;
  private long reportAtMs;
  private boolean marked;
  private boolean restoresEverything;
  private @Nullable CopiedInputs copied;
  private @Nullable TaskCheckpoint start;

  TaskTakeover(
      CoreFactory cores,
      String memberId,
      TaskStore store,
      ChangelogFollower follower,
      TaskWriter writer,
      long nowMs) {
    this.applicationId = cores.topics().applicationId();
    this.memberId = memberId;
    this.store = store;
    this.follower = follower;
    this.writer = writer;
    this.group = new GroupOffsetsFetch(cores, follower.changelog().partition(), writer.metadata());
    this.backoff = cores.backoff();
    this.maxBlockMs = cores.maxBlockMs();
    this.startsAtGroupOffsets = cores.config().get(StateKeys.START_AT_GROUP_OFFSETS);
    this.progressMs = nowMs;
    this.reportAtMs = nowMs + FIRST_REPORT_MS;
  }

  /** Where the new owner starts; null until the takeover is complete. */
  @Nullable TaskCheckpoint start() {
    return start;
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    watchProgress(nowMs);
    if (!writer.isIdle()) {
      return;
    }
    Map<TopicIdPartition, OffsetAndMetadata> offsets = group.offsets();
    if (offsets == null) {
      poll.accept(group);
    } else if (!marked) {
      StoreChanges marker = new StoreChanges();
      marker.put(TaskStore.OWNER, memberId.getBytes(StandardCharsets.UTF_8));
      writer.write(List.of(), marker, Map.of(), Map.of(), nowMs);
      marked = true;
    } else if (store.position() > writer.lastOffset()) {
      verify(offsets, nowMs, poll);
    }
  }

  private void watchProgress(long nowMs) {
    if (store.position() != lastPosition) {
      lastPosition = store.position();
      progressMs = nowMs;
    }
    if (nowMs - progressMs > maxBlockMs) {
      writer.abort(
          new TimeoutException("No progress for %s ms while %s".formatted(maxBlockMs, activity())),
          nowMs);
    } else if (nowMs >= reportAtMs) {
      LOG.info("Task {} of {} is {}", follower.changelog().partition(), applicationId, activity());
      reportAtMs = nowMs + REPORT_INTERVAL_MS;
    }
  }

  private String activity() {
    return marked
        ? "restoring %s: offset %s of at least %s"
            .formatted(
                follower.changelog(),
                store.position(),
                Math.max(store.position(), follower.endOffset()))
        : "waiting for the transaction and group coordinators";
  }

  private void verify(
      Map<TopicIdPartition, OffsetAndMetadata> offsets, long nowMs, Consumer<ClientCore> poll) {
    if (follower.lastRecordOffset() != writer.lastOffset()) {
      writer.abort(
          new ProducerFencedException("Another owner has written to " + follower.changelog()),
          nowMs);
      return;
    }
    TaskCheckpoint last = store.checkpoint().orElse(TaskCheckpoint.NONE);
    if (last.checksum() == store.checksum()) {
      if (store.checkpoint().isEmpty() && !startsAtGroupOffsets) {
        refuseInherited(offsets);
      }
      if (copied == null) {
        copied = new CopiedInputs(last.offsets(), writer.metadata(), backoff);
      }
      Map<TopicIdPartition, Long> checkpointed = copied.offsets();
      if (checkpointed == null) {
        poll.accept(copied);
      } else {
        start = new TaskCheckpoint(last.checksum(), last.time(), reconcile(checkpointed, offsets));
      }
    } else if (restoresEverything) {
      throw unusable(
          "it does not match its checksum, so changelog records were deleted or another producer wrote to the changelog");
    } else {
      restoresEverything = true;
      follower.startOver(
          "it does not match the checksum, for example because tombstones expired before it saw them",
          nowMs);
    }
  }

  private static boolean isForeign(OffsetAndMetadata offset) {
    return ApplicationGroup.Progress.of(offset.metadata()).isEmpty();
  }

  private void refuseInherited(Map<TopicIdPartition, OffsetAndMetadata> offsets) {
    offsets.forEach((input, offset) -> {
      if (isForeign(offset) && offset.offset() > 0) {
        throw new IllegalStateException(
            "The group %1$s has the offset %2$s in %3$s, but the application has no state, so its results would lack the earlier records. To read the input from the beginning, choose another application id, or run: ritsem groups --reset-application --group %1$s. To start there with empty state, set %4$s to true."
                .formatted(
                    applicationId,
                    offset.offset(),
                    input.topicPartition(),
                    StateKeys.START_AT_GROUP_OFFSETS.name()));
      }
    });
  }

  /**
   * The checkpoint's offsets apply, because group offsets can expire, unless an operator has reset
   * them.
   */
  private Map<TopicIdPartition, Long> reconcile(
      Map<TopicIdPartition, Long> checkpointed,
      Map<TopicIdPartition, OffsetAndMetadata> committed) {
    Map<TopicIdPartition, Long> offsets = new HashMap<>(checkpointed);
    committed.forEach((input, offset) -> {
      long inState = checkpointed.getOrDefault(input, 0L);
      if (isForeign(offset)) {
        LOG.info(
            "The offset of {} in group {} was reset to {}; the state includes the records before offset {}",
            input.topicPartition(),
            applicationId,
            offset.offset(),
            inState);
        offsets.put(input, offset.offset());
      } else if (offset.offset() > inState) {
        throw unusable(
            "it includes %s up to offset %s, but the group has committed offset %s, so the changelog was deleted or truncated"
                .formatted(input.topicPartition(), inState, offset.offset()));
      }
    });
    return offsets;
  }

  private IllegalStateException unusable(String reason) {
    return new IllegalStateException(
        "Cannot use the state in %s: %s. To rebuild it from the input, run: ritsem groups --reset-application --group %s"
            .formatted(follower.changelog(), reason, applicationId));
  }
}
