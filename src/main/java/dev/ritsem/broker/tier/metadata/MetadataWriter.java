package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.RecordRequests;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to the metadata topic. A write is complete when this node has read it again.
 *
 * <p>Each partition gets one batch at a time, so that records keep their order. A batch is repeated
 * until it is committed; {@link PartitionSegments} ignores records that are there twice.
 * Thread-safe; does not block.
 */
final class MetadataWriter {
  private static final int OPEN_MAX = 100_000;
  private static final int BATCH_RECORDS_MAX = 500;
  private static final int BATCH_BYTES_MAX = 1 << 18;

  private final MetadataTopic topic;
  private final MetadataProgress progress;
  private final BrokerClient brokers;
  private final Clock clock;
  private final long limitMs;
  private final Backoff pauses;
  private final Timers timer;
  private final Executor executor;

  /** Writes that are not complete. */
  private final Set<Write> open = ConcurrentHashMap.newKeySet();

  /** Writes from before the topic existed; guarded by this. */
  private final List<Write> unplaced = new ArrayList<>();

  /** By partition of the topic; guarded by this. */
  private final Map<Integer, Queue> queues = new TreeMap<>();

  private volatile boolean closed;

  /** A record, with identity: two writes may have the same bytes. */
  private static final class Write {
    private final TopicIdPartition id;
    private final byte[] value;
    private final long deadlineNanos;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private Write(TopicIdPartition id, byte[] value, long deadlineNanos) {
      this.id = id;
      this.value = value;
      this.deadlineNanos = deadlineNanos;
    }
  }

  /** The writes to one partition. */
  private static final class Queue {
    private final Deque<Write> writes = new ArrayDeque<>();

    /** Whether a batch is sent, or waits for its repetition. */
    private boolean busy;

    private int failures;
    private @Nullable String problem;
  }

  /**
   * @param limitMs maximum time of a write
   * @param timer runs a task on the executor after some ms
   * @param executor completes writes
   */
  MetadataWriter(
      MetadataTopic topic,
      MetadataProgress progress,
      BrokerClient brokers,
      Clock clock,
      long limitMs,
      Backoff pauses,
      Timers timer,
      Executor executor) {
    this.topic = topic;
    this.progress = progress;
    this.brokers = brokers;
    this.clock = clock;
    this.limitMs = limitMs;
    this.pauses = pauses;
    this.timer = timer;
    this.executor = executor;
  }

  /** Writes a record. The future fails if the record was refused, or the outcome is not known. */
  CompletableFuture<Void> write(RemoteLogMetadata metadata) {
    if (closed || open.size() >= OPEN_MAX) {
      return CompletableFuture.failedFuture(
          new RetriableRemoteStorageException(
              closed
                  ? "This node is stopping"
                  : "%s records for %s are already pending; retry later"
                      .formatted(OPEN_MAX, MetadataTopic.NAME)));
    }
    Write write =
        new Write(
            metadata.topicIdPartition(),
            MetadataRecordFormat.write(metadata),
            Clock.later(clock.nanoTime(), TimeUnit.MILLISECONDS.toNanos(limitMs)));
    open.add(write);
    synchronized (this) {
      unplaced.add(write);
    }
    Callbacks.onComplete(write.done, (ok, failure) -> open.remove(write));
    if (topic.image() == null) {
      topic.create();
    }
    wake();
    return write.done;
  }

  /** Sends what can be sent, after a new write or a change of the topic. */
  void wake() {
    TopicImage image = topic.image();
    if (image == null || closed) {
      return;
    }
    List<Integer> ready = new ArrayList<>();
    synchronized (this) {
      int partitions = image.partitions().size();
      for (Write write : unplaced) {
        queues
            .computeIfAbsent(MetadataTopic.partitionOf(write.id, partitions), first -> new Queue())
            .writes
            .add(write);
      }
      unplaced.clear();
      queues.forEach((partition, queue) -> {
        if (!queue.busy && !queue.writes.isEmpty()) {
          queue.busy = true;
          ready.add(partition);
        }
      });
    }
    ready.forEach(this::send);
  }

  /** Sends the next batch of a partition that is busy. */
  private void send(int partition) {
    List<Write> batch = nextBatch(partition);
    if (batch.isEmpty()) {
      return;
    }
    TopicImage image = topic.image();
    BrokerId leader = image == null ? null : image.leader(partition);
    if (image == null || leader == null) {
      repeat(partition, batch, "has no leader");
      return;
    }
    Callbacks.onComplete(
        append(leader, image, partition, batch),
        (response, failure) -> onResponse(partition, batch, response, failure),
        executor);
  }

  // Also what a request throws is a failure, after which the batch is repeated.
  private CompletionStage<PartitionProduceResponse> append(
      BrokerId leader, TopicImage image, int partition, List<Write> batch) {
    try {
      return brokers
          .send(leader, ApiKeys.PRODUCE, MetadataRequests.produce(image, partition, records(batch)))
          .thenApply(response -> RecordRequests.onlyResult((ProduceResponseData) response));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private synchronized List<Write> nextBatch(int partition) {
    Queue queue = queues.getOrDefault(partition, new Queue());
    List<Write> batch = new ArrayList<>();
    int bytes = 0;
    while (!queue.writes.isEmpty() && batch.size() < BATCH_RECORDS_MAX && bytes < BATCH_BYTES_MAX) {
      Write next = queue.writes.remove();
      if (!next.done.isDone()) {
        batch.add(next);
        bytes += next.value.length;
      }
    }
    if (batch.isEmpty()) {
      queue.busy = false;
      queue.problem = null;
    }
    return batch;
  }

  private ByteBuffer records(List<Write> batch) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      long nowMs = clock.nowMs();
      batch.forEach(one -> builder.append(nowMs, null, ByteBuffer.wrap(one.value), List.of()));
      return builder.build();
    }
  }

  private void onResponse(
      int partition,
      List<Write> batch,
      @Nullable PartitionProduceResponse result,
      @Nullable Throwable failure) {
    if (result == null) {
      repeat(partition, batch, "cannot be written: " + CompletionCause.ofNullable(failure));
      return;
    }
    ErrorCode error = ErrorCode.of(result.errorCode());
    if (error != ErrorCode.NONE && error.retriable()) {
      repeat(partition, batch, "cannot be written: " + error);
      return;
    }
    for (int i = 0; i < batch.size(); i++) {
      CompletableFuture<Void> done = batch.get(i).done;
      if (error == ErrorCode.NONE) {
        Callbacks.logFailure(
            progress
                .whenRead(batch.get(i).id, result.baseOffset() + i)
                .thenRunAsync(() -> done.complete(null), executor));
      } else {
        done.completeExceptionally(
            new RemoteStorageException(
                "%s-%s rejected remote segment metadata: %s %s"
                    .formatted(MetadataTopic.NAME, partition, error, result.errorMessage())));
      }
    }
    synchronized (this) {
      Queue queue = queues.getOrDefault(partition, new Queue());
      queue.failures = 0;
      queue.problem = null;
    }
    send(partition);
  }

  private void repeat(int partition, List<Write> batch, String problem) {
    int failures;
    synchronized (this) {
      Queue queue = queues.computeIfAbsent(partition, first -> new Queue());
      for (int i = batch.size() - 1; i >= 0; i--) {
        queue.writes.addFirst(batch.get(i));
      }
      queue.problem = problem;
      failures = ++queue.failures;
    }
    if (!closed) {
      timer.afterMs(pauses.pauseMs(failures), () -> send(partition));
    }
  }

  /** Ends the writes whose time is over, oldest first. */
  void expire() {
    long now = clock.nanoTime();
    List<Write> expired =
        open.stream()
            .filter(write -> write.deadlineNanos - now <= 0)
            .sorted(Comparator.comparingLong(write -> write.deadlineNanos - now))
            .toList();
    for (Write write : expired) {
      write.done.completeExceptionally(
          new TimeoutException(
              "Remote segment metadata of %s was not written and read back within %s ms; the"
                      .formatted(write.id, limitMs)
                  + " outcome is unknown"));
    }
  }

  boolean isIdle() {
    return open.isEmpty();
  }

  /** What the partitions of the topic wait for, with their numbers. */
  synchronized Map<String, List<Integer>> problems() {
    Map<String, List<Integer>> problems = new TreeMap<>();
    queues.forEach((partition, queue) -> {
      if (queue.problem != null) {
        problems.computeIfAbsent(queue.problem, first -> new ArrayList<>()).add(partition);
      }
    });
    return problems;
  }

  /** Ends all writes; they may be in the topic all the same. */
  void close() {
    closed = true;
    open.forEach(write ->
        write.done.completeExceptionally(
            new RetriableRemoteStorageException("This node is stopping")));
  }
}
