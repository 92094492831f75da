package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader with a real log on a disk that loses power or is full, step by step from a seed. After
 * the crash all acknowledged records must be there.
 */
@Tag("pre-merge")
class LeaderRoleSimulationTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final int LIVES = 4;
  private static final int STEPS = 60;

  @Test
  void withFlushMessages1APowerLossLosesNoAcknowledgedRecord() {
    LogConfig flushing = LogConfig.defaults().with(TopicSettings.FLUSH_MESSAGES, 1L);
    Seeds.forEach(
        LeaderRoleSimulationTest.class,
        150,
        seed -> {
          Random random = Seeds.random(seed);
          new History(random, flushing, disk -> disk.crash(random)).run();
        });
  }

  @Test
  void withoutFlushSettingsAKilledProcessLosesNoAcknowledgedRecord() {
    Seeds.forEach(
        LeaderRoleSimulationTest.class,
        150,
        seed ->
            new History(Seeds.random(seed), LogConfig.defaults(), SimulatedDisk::killProcess)
                .run());
  }

  private interface Crash {
    void happenTo(SimulatedDisk disk);
  }

  private static final class History {
    private final Random random;
    private final LogConfig config;
    private final Crash crash;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final ManualClock clock = new ManualClock(1_700_000_000_000L);

    /** Size of the batch that was acknowledged at an offset. */
    private final Map<Long, Integer> acknowledged = new HashMap<>();

    private int unanswered;
    private int appends;

    History(Random random, LogConfig config, Crash crash) {
      this.random = random;
      this.config = config.with(TopicSettings.SEGMENT_BYTES, 700);
      this.crash = crash;
    }

    void run() {
      for (int life = 0; life < LIVES; life++) {
        live(life);
        assertThat(unanswered).as("appends that nobody answered").isZero();
        crash.happenTo(disk);
        disk.emptied();
      }
      Log last = open();
      assertThat(sizesByOffset(last)).containsAllEntriesOf(acknowledged);
    }

    private void live(int life) {
      Log log = open();
      assertThat(sizesByOffset(log)).containsAllEntriesOf(acknowledged);
      LeaderRole leading =
          new LeaderRole(
              log,
              new RefusedBatches(),
              new LeaderAndIsr(new LeaderEpoch(life), life, List.of(SELF), List.of(SELF)),
              config,
              Leaders.node(SELF, clock),
              new RecordingOwner());
      List<Long> flushes = new ArrayList<>();
      if (random.nextInt(3) == 0) {
        disk.fullAfter(random.nextInt(4_000));
      }
      try {
        for (int step = 0; step < STEPS; step++) {
          step(log, leading, flushes);
        }
      } catch (RuntimeException fault) {
        // Like the owner: the leader's role ends, and its pending appends are not acknowledged.
      }
      leading.end(ErrorCode.KAFKA_STORAGE_ERROR, "The log is offline");
    }

    private void step(Log log, LeaderRole leading, List<Long> flushes) {
      switch (random.nextInt(4)) {
        case 0 -> flushes.add(log.view().logEndOffset());
        case 1 -> {
          if (!flushes.isEmpty()) {
            long upTo = flushes.remove(0);
            log.flushUpTo(upTo);
            leading.flushed();
          }
        }
        default -> append(leading);
      }
    }

    private void append(LeaderRole leading) {
      // Sizes tell batches apart: each is one byte longer than the one before.
      AppendRequest request =
          random.nextBoolean()
              ? Batches.allReplicas("x".repeat(++appends))
              : Batches.leaderOnly("x".repeat(++appends));
      int size = request.batches().sizeInBytes();
      unanswered++;
      leading.append(
          request,
          result -> {
            unanswered--;
            if (result.isStored()) {
              acknowledged.put(result.baseOffset(), size);
            }
          });
    }

    private Log open() {
      return Log.open(disk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
    }

    private static Map<Long, Integer> sizesByOffset(Log log) {
      Map<Long, Integer> sizes = new HashMap<>();
      long offset = log.view().logStartOffset();
      long end = log.view().logEndOffset();
      while (offset < end) {
        RecordsSlice records = log.view().read(offset, 1, true, end).records();
        try {
          ByteBuffer bytes = records.toByteBuffer();
          RecordBatch batch = RecordBatch.at(bytes, bytes.position());
          sizes.put(batch.baseOffset(), batch.sizeInBytes());
          offset = batch.nextOffset();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        } finally {
          records.release();
        }
      }
      return sizes;
    }
  }
}
