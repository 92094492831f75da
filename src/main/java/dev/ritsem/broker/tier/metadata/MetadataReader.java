package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.tier.metadata.MetadataProgress.Phase;
import dev.ritsem.broker.tier.metadata.MetadataProgress.Position;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.FetchedBatches;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the metadata topic from the leaders of its partitions. Each leader gets one request at a
 * time per phase, for all partitions that are needed from it, and responds when there are new
 * records. Thread-safe; does not block.
 */
final class MetadataReader {
  private final MetadataTopic topic;
  private final MetadataProgress progress;

  /** Connections per phase, because a request that waits delays those behind it. */
  private final Map<Phase, BrokerClient> brokers = new EnumMap<>(Phase.class);

  private final Clock clock;
  private final Backoff pauses;
  private final Timers timer;
  private final Executor executor;
  private final MetadataBatches batches = new MetadataBatches();
  private final Set<Loop> running = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** The requests of a phase to one leader, one after the other. */
  private record Loop(Phase phase, BrokerId leader) {}

  /**
   * @param timer runs a task on the executor after some ms
   * @param executor decodes records and completes writes
   */
  MetadataReader(
      MetadataTopic topic,
      MetadataProgress progress,
      BrokerClient brokers,
      Clock clock,
      Backoff pauses,
      Timers timer,
      Executor executor) {
    this.topic = topic;
    this.progress = progress;
    for (Phase phase : Phase.values()) {
      this.brokers.put(phase, brokers.withOwnConnections());
    }
    this.clock = clock;
    this.pauses = pauses;
    this.timer = timer;
    this.executor = executor;
  }

  void close() {
    closed = true;
  }

  /** Starts the requests that are missing, after a change of leaders or of wanted partitions. */
  void wake() {
    TopicImage image = topic.image();
    if (closed || image == null) {
      return;
    }
    for (Phase phase : Phase.values()) {
      for (Position position : progress.positions(phase)) {
        BrokerId leader = image.leader(position.partition());
        if (leader == null) {
          progress.failed(position.cursor(), "has no leader", clock.nanoTime());
          if (position.failures() == 0) {
            wake(); // others may have waited for it
          }
        } else if (running.add(new Loop(phase, leader))) {
          executor.execute(() -> step(new Loop(phase, leader)));
        }
      }
    }
  }

  private void step(Loop loop) {
    TopicImage image = topic.image();
    List<Position> all =
        closed || image == null
            ? List.of()
            : progress.positions(loop.phase()).stream()
                .filter(one -> loop.leader().equals(image.leader(one.partition())))
                .toList();
    if (image == null || all.isEmpty()) {
      running.remove(loop);
      wake(); // a partition may have come meanwhile
      return;
    }
    long now = clock.nanoTime();
    List<Position> due = all.stream().filter(one -> isDue(one, now)).toList();
    if (due.isEmpty()) {
      long waitNanos = all.stream().mapToLong(one -> one.notBeforeNanos() - now).min().orElse(0);
      timer.afterMs(TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1, () -> step(loop));
      return;
    }
    Callbacks.onComplete(
        request(loop, image, due),
        (done, failure) -> {
          if (failure != null) {
            String reason = "cannot be read: " + CompletionCause.of(failure);
            due.forEach(one -> failed(one, reason));
          }
          wake(); // positions may have changed their phase
          step(loop);
        },
        executor);
  }

  private static boolean isDue(Position position, long now) {
    return position.failures() == 0 || position.notBeforeNanos() - now <= 0;
  }

  private void failed(Position position, String problem) {
    progress.failed(position.cursor(), problem, pauseEnd(position));
  }

  private long pauseEnd(Position position) {
    return clock.nanoTime()
        + TimeUnit.MILLISECONDS.toNanos(pauses.pauseMs(position.failures() + 1));
  }

  // Also what a request throws is a failure of the step.
  private CompletionStage<Void> request(Loop loop, TopicImage image, List<Position> due) {
    List<Position> unknown = due.stream().filter(one -> !one.isKnown()).toList();
    try {
      return unknown.isEmpty() ? fetch(loop, image, due) : locate(loop, image, unknown);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<ApiMessage> send(Loop loop, ApiKeys api, ApiMessage request) {
    BrokerClient connected = brokers.get(loop.phase());
    return connected == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("no client for phase " + loop.phase()))
        : connected.send(loop.leader(), api, request);
  }

  private CompletionStage<Void> locate(Loop loop, TopicImage image, List<Position> unknown) {
    return offsets(loop, image, unknown, MetadataRequests.EARLIEST)
        .thenCombine(
            offsets(loop, image, unknown, MetadataRequests.LATEST),
            (starts, ends) -> {
              for (Position one : unknown) {
                located(one, starts.get(one.partition()), ends.get(one.partition()));
              }
              return null;
            });
  }

  private CompletionStage<Map<Integer, ListOffsetsPartitionResponse>> offsets(
      Loop loop, TopicImage image, List<Position> positions, long timestamp) {
    return send(loop, ApiKeys.LIST_OFFSETS, MetadataRequests.offsets(image, positions, timestamp))
        .thenApply(response -> MetadataRequests.partitions((ListOffsetsResponseData) response));
  }

  private void located(
      Position position,
      @Nullable ListOffsetsPartitionResponse start,
      @Nullable ListOffsetsPartitionResponse end) {
    if (start == null || end == null) {
      failed(position, "is missing from the response");
    } else if (start.errorCode() != 0 || end.errorCode() != 0) {
      short error = start.errorCode() != 0 ? start.errorCode() : end.errorCode();
      failed(position, "cannot be read: " + ErrorCode.of(error));
    } else {
      progress.located(position.cursor(), start.offset(), end.offset());
    }
  }

  private CompletionStage<Void> fetch(Loop loop, TopicImage image, List<Position> due) {
    return send(loop, ApiKeys.FETCH, MetadataRequests.fetch(image, due))
        .thenApply(response -> {
          FetchResponseData fetched = (FetchResponseData) response;
          short error = fetched.errorCode();
          Map<Integer, FetchedBatches> partitions = FetchedBatches.byPartition(fetched);
          if (error != 0) {
            throw new WireException(ErrorCode.of(error), "the fetch request was refused");
          }
          return partitions;
        })
        .thenAcceptAsync(
            partitions -> due.forEach(one -> read(image, one, partitions.get(one.partition()))),
            executor);
  }

  private void read(TopicImage image, Position position, @Nullable FetchedBatches fetched) {
    if (fetched == null) {
      failed(position, "is missing from the response");
      return;
    }
    ErrorCode error = ErrorCode.of(fetched.errorCode());
    if (fetched.diverges() || error == ErrorCode.OFFSET_OUT_OF_RANGE) {
      progress.restart(
          position.cursor(),
          "has lost or replaced records, and is being reread from the beginning",
          pauseEnd(position));
    } else if (error != ErrorCode.NONE) {
      failed(position, "cannot be read: " + error);
    } else {
      apply(position, fetched.batches(), MetadataTopic.isCompacted(image));
    }
  }

  /** Applies the batches before the first damaged one, which is fetched again after a pause. */
  private void apply(Position position, ByteBuffer fetched, boolean compacted) {
    long from = position.next();
    for (RecordBatch batch : BatchIterator.over(fetched)) {
      if (!MetadataBatches.isIntact(batch, from, compacted)) {
        damaged(position, from);
        return;
      }
      List<OffsetMetadata> records = batches.decode(position.partition(), batch);
      progress
          .read(position.cursor(), from, records, batch.nextOffset(), batch.partitionLeaderEpoch())
          .forEach(write -> write.complete(null));
      from = batch.nextOffset();
    }
    if (from == position.next() && fetched.hasRemaining()) {
      // Leaders send whole batches, so the length field is wrong.
      damaged(position, from);
    } else {
      progress.succeeded(position.cursor());
    }
  }

  private void damaged(Position position, long offset) {
    failed(position, "has a damaged batch at offset " + offset);
  }
}
