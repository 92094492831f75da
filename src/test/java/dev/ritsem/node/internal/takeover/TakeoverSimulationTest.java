package dev.ritsem.node.internal.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.simulation.SimulationContract;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The first start on a partition of Apache Kafka, with any mix of message formats. Ritsem either
 * serves every record, or refuses a log with old messages before it has changed a byte. The gaps
 * that Kafka's compaction has left between segments are no damage, even after the journal is lost.
 */
public class TakeoverSimulationTest extends SimulationContract<TakeoverSimulationTest.Outcome> {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);
  private static final Path LOG_DIRECTORY = Path.of("/kafka");
  private static final Path PARTITION = LOG_DIRECTORY.resolve("orders-0");

  /** What became of a log. */
  public enum Outcome {
    SERVED,
    SERVED_WITH_GAPS,
    REFUSED_BY_CHECK,
    REFUSED_BY_NODE
  }

  public TakeoverSimulationTest() {
    super(100);
  }

  @Override
  protected Outcome run(long seed) {
    try {
      return takeOver(Seeds.random(Seeds.scramble(seed)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected void assertNotEmpty(List<Outcome> runs) {
    if (runs.size() > 1) {
      assertThat(runs).contains(Outcome.values());
    }
  }

  /**
   * Some partitions are copied to a node by hand, without the check and Kafka's checkpoints. Those
   * have no gaps: without a recovery point, a gap counts as the lost end of an unflushed segment.
   */
  private static Outcome takeOver(Random random) throws IOException {
    KafkaLog kafka = new KafkaLog(random);
    Map<Path, ByteBuffer> before = kafka.files();
    Outcome outcome;
    if (!kafka.hasGaps && random.nextInt(4) == 0) {
      outcome = start(kafka, OpenState.UNKNOWN);
    } else if (new MessageFormatCheck(kafka.disk, List.of(LOG_DIRECTORY))
        .search(progress -> {})
        .isEmpty()) {
      outcome = start(kafka, kafka.checkpoints());
      assertThat(outcome).as("the start after the check").isEqualTo(kafka.served());
    } else {
      outcome = Outcome.REFUSED_BY_CHECK;
    }
    if (outcome != kafka.served()) {
      assertThat(kafka.hasOldMessages).as("a refused log has old messages").isTrue();
      assertThat(kafka.files()).as("the files of a refused log").isEqualTo(before);
    }
    return outcome;
  }

  private static Outcome start(KafkaLog kafka, OpenState state) throws IOException {
    Log log;
    try {
      log = kafka.open(state);
    } catch (LogIoException refusal) {
      assertThat(refusal).hasMessageContaining("format v0 or v1");
      return Outcome.REFUSED_BY_NODE;
    }
    checkAndClose(log, kafka);
    kafka.disk.crash(kafka.random);
    OpenState clean = new OpenState(true, kafka.endOffset, 0, kafka.endOffset);
    Log withoutJournal = kafka.open(clean.with(LogManifest.lost(0), 0));
    verify(withoutJournal);
    checkAndClose(withoutJournal, kafka);
    return kafka.served();
  }

  /** Without a journal, no reader passes a gap until its segment is verified. */
  private static void verify(Log log) {
    LogWork verification = LogVerification.of(log, /* suspectOnly= */ true);
    LogWork.Step step = verification.step();
    while (step instanceof LogWork.More) {
      step = verification.step();
    }
  }

  private static void checkAndClose(Log log, KafkaLog kafka) throws IOException {
    assertThat(List.of(log.view().logEndOffset(), log.integrity().damage()))
        .as("the end and the damaged records of an accepted log")
        .containsExactly(kafka.endOffset, List.of());
    assertThat(read(log))
        .as("the records of an accepted log")
        .isEqualTo(kafka.records.toByteArray());
    log.close();
  }

  private static byte[] read(Log log) throws IOException {
    ByteArrayOutputStream served = new ByteArrayOutputStream();
    log.advanceHighWatermark(Long.MAX_VALUE);
    for (long offset = 0; offset < log.view().logEndOffset(); ) {
      RecordsSlice slice = log.view().read(offset, 1, true, Long.MAX_VALUE).records();
      ByteBuffer batch = slice.toByteBuffer();
      offset = RecordBatch.at(batch, batch.position()).nextOffset();
      Channels.newChannel(served).write(batch);
      slice.release();
    }
    return served.toByteArray();
  }

  /** A partition whose topic has changed its message format at random times. */
  private static final class KafkaLog {
    private static final int SEGMENTS_MAX = 4;
    private static final int BATCHES_MAX = 6;
    private static final int RECORDS_MAX = 5;
    private static final int VALUE_BYTES_MAX = 2_000;
    private static final int ONE_IN_FORMAT_CHANGES = 8;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ByteArrayOutputStream records = new ByteArrayOutputStream();
    private final Random random;
    private final boolean stoppedCleanly;
    private final boolean isCompacted;
    private boolean hasGaps;
    private int magic = RecordBatch.MAGIC_V2;
    private boolean hasOldMessages;
    private long activeBaseOffset;
    private long endOffset;

    KafkaLog(Random random) throws IOException {
      this.random = random;
      this.stoppedCleanly = random.nextBoolean();
      this.isCompacted = random.nextBoolean();
      disk.createDirectories(PARTITION);
      AtomicFile.replace(
          disk,
          PARTITION.resolve(LogFileNames.PARTITION_METADATA),
          "version: 0\ntopic_id: " + ID.topicId());
      for (int left = random.nextInt(SEGMENTS_MAX); left >= 0; left--) {
        writeSegment(/* isTorn= */ left == 0 && !stoppedCleanly && random.nextBoolean());
      }
    }

    private void writeSegment(boolean isTorn) throws IOException {
      if (isCompacted && endOffset > 0 && random.nextBoolean()) {
        endOffset += 1 + random.nextInt(RECORDS_MAX);
        hasGaps = true;
      }
      activeBaseOffset = endOffset;
      ByteArrayOutputStream segment = new ByteArrayOutputStream();
      for (int left = random.nextInt(BATCHES_MAX); left >= 0; left--) {
        segment.writeBytes(nextBatch());
      }
      segment.writeTo(records);
      if (isTorn) {
        byte[] torn = OldMessages.of(magic, endOffset, 1, VALUE_BYTES_MAX);
        segment.write(torn, 0, random.nextInt(torn.length));
      }
      try (DiskFile file =
          disk.open(LogFileNames.file(PARTITION, activeBaseOffset, LogFileNames.LOG))) {
        file.write(ByteBuffer.wrap(segment.toByteArray()), 0);
        file.force();
      }
      disk.forceDirectory(PARTITION);
    }

    private byte[] nextBatch() {
      if (random.nextInt(ONE_IN_FORMAT_CHANGES) == 0) {
        magic = random.nextInt(RecordBatch.MAGIC_V2 + 1);
      }
      hasOldMessages |= magic < RecordBatch.MAGIC_V2;
      long baseOffset = endOffset;
      int count = 1 + random.nextInt(RECORDS_MAX);
      endOffset += count;
      return random.nextBoolean()
          ? OldMessages.compressed(magic, baseOffset, count)
          : OldMessages.of(magic, baseOffset, count, random.nextInt(VALUE_BYTES_MAX));
    }

    Log open(OpenState state) {
      LogConfig config =
          LogConfig.defaults()
              .with(TopicSettings.CLEANUP_POLICY, List.of(isCompacted ? "compact" : "delete"));
      return Log.open(disk, PARTITION, ID, config, new ManualClock(0), state);
    }

    Outcome served() {
      return hasGaps ? Outcome.SERVED_WITH_GAPS : Outcome.SERVED;
    }

    OpenState checkpoints() {
      return stoppedCleanly
          ? new OpenState(true, endOffset, 0, endOffset)
          : new OpenState(false, activeBaseOffset, 0, random.nextLong(endOffset + 1));
    }

    Map<Path, ByteBuffer> files() throws IOException {
      Map<Path, ByteBuffer> files = new HashMap<>();
      for (Path file : disk.files()) {
        files.put(file, ByteBuffer.wrap(disk.content(file)));
      }
      return files;
    }
  }
}
