package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/**
 * With lost, delayed and failed requests and changing leaders, every accepted record is stored
 * exactly once, in order within its partition, and at the reported offset.
 */
class ProducerSimulationTest {
  private static final int RECORDS = 300;
  private static final long STEPS_MAX = 200_000;

  @Test
  void withoutFaultsAllRecordsAreStoredOnceAndInOrder() {
    Seeds.forEach(ProducerSimulationTest.class, 10, seed -> run(seed, 0, 0, 0));
  }

  @Test
  void lostRequestsAndResponsesNeitherLoseNorRepeatRecords() {
    Seeds.forEach(ProducerSimulationTest.class, 60, seed -> run(seed, 0.15, 0, 0));
  }

  @Test
  void retriableBrokerErrorsLoseAndDuplicateNoRecords() {
    Seeds.forEach(ProducerSimulationTest.class, 60, seed -> run(seed, 0.02, 0.2, 0));
  }

  @Test
  void movingLeadersWithLossesLoseAndDuplicateNoRecords() {
    Seeds.forEach(ProducerSimulationTest.class, 100, seed -> run(seed, 0.1, 0.1, 12));
  }

  @Test
  void brokersWithoutProducerStateLoseAndDuplicateNoRecords() {
    Seeds.forEach(
        ProducerSimulationTest.class,
        60,
        seed -> {
          Random random = Seeds.random(seed);
          SimulatedCluster cluster = new SimulatedCluster(random, 2);
          cluster.createTopic("t", 1 + random.nextInt(3));
          cluster.rejectUnknownProducers = true;
          for (int i = 0; i < 5; i++) {
            cluster.at(
                random.nextInt(400),
                () -> cluster.partitions.values().forEach(SimulatedPartition::forgetProducers));
          }
          new Run(cluster, random, 0).go();
        });
  }

  private static void run(long seed, double loss, double injected, int leaderMoves) {
    Random random = Seeds.random(seed);
    SimulatedCluster cluster = new SimulatedCluster(random, 3);
    cluster.createTopic("t", 1 + random.nextInt(4));
    cluster.loss = loss;
    cluster.injected = injected;
    if (random.nextBoolean()) {
      cluster.maxBatchBytes = 300;
    }
    new Run(cluster, random, leaderMoves).go();
  }

  private static final class Run {
    private final SimulatedCluster cluster;
    private final Random random;
    private final ProducerCore core;
    private final List<Taken> taken = new ArrayList<>();
    private int leaderMoves;

    private record Taken(String value, PendingProducerBatch batch, int index) {}

    Run(SimulatedCluster cluster, Random random, int leaderMoves) {
      this.cluster = cluster;
      this.random = random;
      this.leaderMoves = leaderMoves;
      Compression[] codecs = {Compression.NONE, Compression.LZ4, Compression.GZIP};
      ProducerLimits limits =
          ProducerLimitsForTests.create(codecs[random.nextInt(codecs.length)], 2_000);
      this.core = new ProducerCore(cluster.bootstrap(), limits, null, random, cluster.nowMs());
    }

    void go() {
      for (long step = 0; step < STEPS_MAX && !isDone(); step++) {
        feed();
        if (leaderMoves > 0 && random.nextInt(40) == 0) {
          leaderMoves--;
          List<TopicPartition> all = new ArrayList<>(cluster.partitions.keySet());
          cluster.moveLeader(all.get(random.nextInt(all.size())));
        }
        assertThat(cluster.step(core)).as("something goes on").isTrue();
        assertThat(core.failure()).isNull();
      }
      assertThat(isDone()).as("everything is acknowledged").isTrue();
      check();
    }

    private boolean isDone() {
      return taken.size() == RECORDS && core.isIdle();
    }

    private void feed() {
      int burst = random.nextInt(6);
      for (int i = 0; i < burst && taken.size() < RECORDS && core.hasRoom(); i++) {
        String value = "v" + taken.size() + "-" + "x".repeat(random.nextInt(60));
        byte[] key =
            random.nextBoolean()
                ? ("k" + random.nextInt(20)).getBytes(StandardCharsets.UTF_8)
                : null;
        PendingProducerBatch batch =
            core.append(
                "t",
                null,
                5,
                key,
                value.getBytes(StandardCharsets.UTF_8),
                List.of(),
                cluster.nowMs());
        if (batch == null) {
          break;
        }
        taken.add(new Taken(value, batch, batch.recordCount() - 1));
      }
      core.flush(taken.size() == RECORDS);
    }

    private void check() {
      Map<String, String> stored = new HashMap<>();
      Map<TopicPartition, List<Integer>> order = new HashMap<>();
      cluster.partitions.forEach((name, partition) -> {
        for (ByteBuffer bytes : partition.batches) {
          for (LogRecord record : RecordIterator.toList(RecordBatch.at(bytes, 0))) {
            String value = text(record);
            assertThat(stored.put(value, name + "@" + record.offset()))
                .as("stored once: " + value)
                .isNull();
            order
                .computeIfAbsent(name, any -> new ArrayList<>())
                .add(Integer.parseInt(value.substring(1, value.indexOf('-'))));
          }
        }
      });
      List<String> missing = new ArrayList<>();
      for (Taken record : taken) {
        if (!stored.containsKey(record.value())) {
          missing.add(record.value() + " of " + record.batch().partition());
        }
      }
      assertThat(missing).as("taken and not stored").isEmpty();
      order.values().forEach(numbers -> assertThat(numbers).isSorted());
      for (Taken record : taken) {
        assertThat(record.batch().isAcknowledged()).isTrue();
        long offset = record.batch().offset(record.index());
        if (offset >= 0) {
          assertThat(stored)
              .containsEntry(record.value(), record.batch().partition() + "@" + offset);
        }
      }
    }

    private static String text(LogRecord record) {
      ByteBuffer value = record.value();
      if (value == null) {
        throw new AssertionError("no value at " + record.offset());
      }
      return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }
  }
}
