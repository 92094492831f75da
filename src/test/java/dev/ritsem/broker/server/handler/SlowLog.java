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
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One log for all partitions, which tells a test of each read that finds records. */
public final class SlowLog {
  private final LedPartition led = new LedPartitions().add(new TopicId(1, 1), "t", 0);
  private final List<Runnable> waiting = new ArrayList<>();
  private final Runnable onRead;

  public SlowLog(Runnable onRead) {
    this.onRead = onRead;
  }

  /** Appends a batch of one record with a value of that size. All records have the same key. */
  public SlowLog append(Compression codec, int valueBytes) {
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      batch.append(-1, ByteBuffer.allocate(1), ByteBuffer.allocate(valueBytes), List.of());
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

  private PartitionView view() {
    PartitionView view = led.view();
    LogView log =
        Replaced.methods(
            LogView.class, led.log().view(), Map.of("read", this::read, "mayBlock", all -> false));
    return new PartitionView(
        view.role(), view.leaderEpoch(), log, view.config(), ErrorCode.NONE, 0);
  }

  private LogRead read(Object... all) {
    LogRead read =
        led.log().view().read((long) all[0], (int) all[1], (boolean) all[2], (long) all[3]);
    if (!read.isEmpty()) {
      onRead.run();
    }
    return read;
  }
}
