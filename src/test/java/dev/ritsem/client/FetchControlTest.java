package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchLimits;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.PartitionEnd;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.consumer.ReadPlan;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pause, resume and seek in the fetch core. */
class FetchControlTest {
  private static final long STEPS_MAX = 20_000;
  private static final int RECORDS = 400;
  private static final long PREFETCH_BYTES = 64_000;
  private static final int BATCH_BYTES = 61 + 8 + 100;

  private final Random random = Seeds.random(11);
  private final SimulatedCluster cluster = new SimulatedCluster(random, 2);

  private int valueBytes = 100;

  private FetchCore core(int partitions) {
    return core(partitions, RECORDS);
  }

  private FetchCore core(int partitions, int records) {
    cluster.createTopic("t", partitions);
    cluster.partitions.keySet().forEach(name -> append(name, records));
    return new FetchCore(
        cluster.bootstrap(),
        new ReadPlan(
            Set.of("t"), Position.earliest(), Map.of(), Map.of(), Optional.<Position>empty()),
        new FetchLimits(
            1,
            50_000,
            10_000,
            100,
            PREFETCH_BYTES,
            Optional.of(Position.earliest()),
            false,
            true,
            10_000_000,
            10,
            200,
            ProducerLimitsForTests.metadata()),
        random,
        cluster.nowMs());
  }

  private void append(TopicPartition name, int records) {
    SimulatedPartition partition = cluster.partition(name);
    for (int i = 0; i < records; i++) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      batch.append(partition.endOffset(), null, ByteBuffer.allocate(valueBytes), List.of());
      partition.append(batch.build(), Integer.MAX_VALUE, false);
    }
  }

  private void until(FetchCore core, BooleanSupplier condition) {
    for (long step = 0; step < STEPS_MAX && !condition.getAsBoolean(); step++) {
      cluster.step(core);
    }
    assertThat(core.failure()).isNull();
    assertThat(condition.getAsBoolean()).as("it came to be").isTrue();
  }

  private static @Nullable LogRecord take(FetchCore core, TopicPartition partition) {
    FetchedRecords ready = core.ready(partition);
    while (ready != null) {
      LogRecord record = ready.next();
      if (record != null) {
        return record;
      }
      core.onConsumed(ready);
      ready = core.ready(partition);
    }
    return null;
  }

  private static int takeAll(FetchCore core, TopicPartition partition) {
    int taken = 0;
    while (take(core, partition) != null) {
      taken++;
    }
    return taken;
  }

  @Test
  void stalledPartitionsDelayNoOthersAndStayWithinTheCredit() {
    FetchCore core = core(10);
    TopicPartition only = new TopicPartition("t", 3);
    int[] taken = new int[1];

    until(
        core,
        () -> {
          taken[0] += takeAll(core, only);
          assertThat(core.bufferedBytes()).isLessThanOrEqualTo(PREFETCH_BYTES + BATCH_BYTES);
          return taken[0] == RECORDS;
        });

    assertThat(core.bufferedBytes()).as("the others have what their shares hold").isPositive();
  }

  @Test
  void partitionsWithASmallShareAreFetchedInGroups() {
    int partitions = 400;
    int each = 10;
    FetchCore core = core(partitions, each);
    int[] taken = new int[1];

    until(
        core,
        () -> {
          cluster.partitions.keySet().forEach(partition -> taken[0] += takeAll(core, partition));
          assertThat(core.bufferedBytes()).isLessThanOrEqualTo(PREFETCH_BYTES + BATCH_BYTES);
          return taken[0] == partitions * each;
        });

    assertThat(core.fetches()).isLessThan(partitions * each / 10);
  }

  @Test
  void fetchedRecordsSurviveAPauseAndNoMoreAreFetched() {
    FetchCore core = core(1);
    TopicPartition only = new TopicPartition("t", 0);
    until(core, () -> core.bufferedBytes() > 0);
    core.pause(only);
    // Responses to earlier requests may still arrive.
    for (int step = 0; step < 200; step++) {
      cluster.step(core);
    }
    long buffered = core.bufferedBytes();
    long fetches = core.fetches();

    for (int step = 0; step < 200; step++) {
      cluster.step(core);
    }

    assertThat(core.ready()).isNull();
    assertThat(core.ready(only)).isNull();
    assertThat(core.bufferedBytes()).isEqualTo(buffered).isPositive();
    assertThat(core.fetches()).isEqualTo(fetches);
    core.resume(only);
    int[] taken = new int[1];
    assertThat(take(core, only)).extracting(LogRecord::offset).isEqualTo(0L);
    assertThat(core.fetches()).as("it was there").isEqualTo(fetches);
    until(core, () -> (taken[0] += takeAll(core, only)) == RECORDS - 1);
  }

  @Test
  void aSeekDropsFetchesInFlight() {
    FetchCore core = core(2);
    TopicPartition sought = new TopicPartition("t", 1);
    for (int round = 0; round < 200; round++) {
      int steps = random.nextInt(6);
      for (int step = 0; step < steps; step++) {
        cluster.step(core);
      }
      long target = random.nextInt(RECORDS);
      assertThat(core.seek(sought, new Position.Known(target))).isTrue();
      until(core, () -> core.ready(sought) != null);
      LogRecord first = take(core, sought);
      assertThat(first).isNotNull().extracting(LogRecord::offset).isEqualTo(target);
    }
    assertThat(core.seek(new TopicPartition("t", 7), Position.earliest())).isFalse();
  }

  @Test
  void eachEndOfAPartitionIsReturnedOnce() {
    FetchCore core = core(1);
    TopicPartition only = new TopicPartition("t", 0);
    List<PartitionEnd> ends = new ArrayList<>();
    int[] taken = new int[1];
    until(core, () -> tookTo(core, only, taken, RECORDS, ends));
    for (int step = 0; step < 500; step++) {
      cluster.step(core);
      tookTo(core, only, taken, RECORDS, ends);
    }
    assertThat(ends).containsExactly(new PartitionEnd(only, RECORDS));

    append(only, 3);
    until(core, () -> tookTo(core, only, taken, RECORDS + 3, ends) && ends.size() == 2);

    assertThat(ends).last().isEqualTo(new PartitionEnd(only, RECORDS + 3));
    assertThat(core.lag()).containsEntry(only, 0L);
  }

  /** As with flatMapConcat. */
  @Test
  void partitionsWithLargeBatchesCanBeReadOneAfterAnother() {
    valueBytes = 5_000;
    FetchCore core = core(40, 5);

    for (TopicPartition partition : cluster.partitions.keySet()) {
      int[] taken = new int[1];
      until(
          core,
          () -> {
            taken[0] += takeAll(core, partition);
            assertThat(core.bufferedBytes()).isLessThan(2 * PREFETCH_BYTES);
            return taken[0] == 5;
          });
    }
  }

  @Test
  void partitionsThatArePausedOneAfterAnotherStayWithinTheCreditAndLoseNothing() {
    valueBytes = 5_000;
    FetchCore core = core(40, 5);
    for (TopicPartition partition : cluster.partitions.keySet()) {
      until(core, () -> core.ready(partition) != null);
      assertThat(take(core, partition)).isNotNull();
      core.pause(partition);
      assertThat(core.bufferedBytes()).isLessThan(2 * PREFETCH_BYTES);
    }

    for (TopicPartition partition : cluster.partitions.keySet()) {
      core.resume(partition);
      List<Long> offsets = new ArrayList<>();
      until(
          core,
          () -> {
            Optional.ofNullable(take(core, partition))
                .ifPresent(record -> offsets.add(record.offset()));
            return offsets.size() == 4;
          });
      assertThat(offsets).containsExactly(1L, 2L, 3L, 4L);
    }
  }

  private static boolean tookTo(
      FetchCore core, TopicPartition partition, int[] taken, int wanted, List<PartitionEnd> ends) {
    taken[0] += takeAll(core, partition);
    PartitionEnd end = core.takeEnd();
    while (end != null) {
      assertThat(taken[0]).as("all before the end was delivered").isEqualTo((int) end.offset());
      ends.add(end);
      end = core.takeEnd();
    }
    return taken[0] == wanted && !ends.isEmpty();
  }
}
