package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One log for all partitions, which tells a test of each read that finds records. */
public final class SlowLog {
  private final LedPartition led = new LedPartitions().add(new TopicId(1, 1), "t", 0);
  private final List<Runnable> waiting = new ArrayList<>();
  private final Runnable onRead;
  private boolean isDamaged;
  private int laterEpochs;
  private long highWatermarkMax = Long.MAX_VALUE;

  public SlowLog(Runnable onRead) {
    this.onRead = onRead;
  }

  /** Appends a batch of one record with a value of that size. All records have the same key. */
  public SlowLog append(Compression codec, int valueBytes) {
    return append(codec, valueBytes, -1);
  }

  public SlowLog append(Compression codec, int valueBytes, long timestampMs) {
    return append(codec, List.of(valueBytes), timestampMs);
  }

  /** Appends a batch with a record for each size of a value. */
  public SlowLog append(Compression codec, List<Integer> valueSizes, long timestampMs) {
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      for (int bytes : valueSizes) {
        batch.append(timestampMs, ByteBuffer.allocate(1), ByteBuffer.allocate(bytes), List.of());
      }
      ValidatedBatches batches =
          BatchValidator.validate(batch.build(), BatchRules.INTERNAL, 0, Origin.CLIENT);
      led.append(
          AppendRequest.ofClient(batches, (short) 1, 0, null, ""),
          result -> assertThat(result.error()).isEqualTo(ErrorCode.NONE));
    }
    List<Runnable> woken = List.copyOf(waiting);
    waiting.clear();
    woken.forEach(Runnable::run);
    return this;
  }

  /** From now on, the last batch of each read is corrupt. */
  public void damage() {
    isDamaged = true;
  }

  /** As after a change of the leader, until its followers have fetched. */
  public void holdHighWatermarkAt(long offset) {
    highWatermarkMax = offset;
  }

  public void configure(LogConfig config) {
    led.configure(config);
  }

  public Replicas replicas() {
    return Replaced.methods(
        Replicas.class, new LedPartitions(), Map.of("find", all -> partition()));
  }

  public Partition partition() {
    return Replaced.methods(
        Partition.class,
        led,
        Map.of("view", all -> view(), "awaitProgress", all -> await((Runnable) all[2])));
  }

  private Waiter await(Runnable listener) {
    waiting.add(listener);
    return () -> waiting.remove(listener);
  }

  public int waiterCount() {
    return waiting.size();
  }

  public void nextLeaderEpoch() {
    laterEpochs++;
  }

  private PartitionView view() {
    PartitionView view = led.view();
    long highWatermark = Math.min(led.log().view().highWatermark(), highWatermarkMax);
    LogView log =
        Replaced.methods(
            LogView.class,
            led.log().view(),
            Map.of(
                "read",
                this::read,
                "mayBlock",
                all -> false,
                "highWatermark",
                all -> highWatermark));
    return new PartitionView(
        view.role(), view.leaderEpoch() + laterEpochs, log, view.config(), ErrorCode.NONE, 0);
  }

  private LogRead read(Object... all) {
    LogRead read =
        led.log().view().read((long) all[0], (int) all[1], (boolean) all[2], (long) all[3]);
    if (!read.isEmpty()) {
      onRead.run();
    }
    return isDamaged && !read.isEmpty() ? damaged(read) : read;
  }

  private static LogRead damaged(LogRead read) {
    ByteBuffer bytes = ByteBuffer.allocate(read.records().sizeInBytes());
    try {
      bytes.put(read.takeBytes()).flip().put(bytes.limit() - 2, (byte) 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new LogRead(new MemoryRecordsSlice(bytes), read.fetchOffset(), read.upToOffset());
  }
}
