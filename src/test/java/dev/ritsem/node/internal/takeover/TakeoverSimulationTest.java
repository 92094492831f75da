package dev.ritsem.node.internal.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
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
import dev.ritsem.broker.log.repair.DamageDiscard;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The first start on a partition of Apache Kafka, with any mix of message formats. Ritsem either
 * serves every record, or refuses a log with old messages before it has changed a byte. The gaps
 * that Kafka's compaction has left between segments are no damage, even after the journal is lost,
 * whatever the age of the checkpoints, and wherever a crash interrupts the first start. If the
 * topic is no longer compacted, or the file that shows the log to be Kafka's is lost, those above
 * the recovery point are damage, and accepting their loss costs no record.
 */
public class TakeoverSimulationTest extends SimulationContract<TakeoverSimulationTest.Outcome> {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);
  private static final Path LOG_DIRECTORY = Path.of("/kafka");
  private static final Path PARTITION = LOG_DIRECTORY.resolve("orders-0");
  private static final int CHANGES_BEFORE_CRASH_MAX = 50;

  /** What became of a log. */
  public enum Outcome {
    SERVED,
    SERVED_WITH_GAPS,
    SERVED_AFTER_ACCEPTED_LOSS,
    SERVED_UP_TO_TORN_SEGMENT,
    REFUSED_BY_CHECK,
    REFUSED_BY_NODE
  }

  public TakeoverSimulationTest() {
    super(300);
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

  /** Some partitions are copied to a node by hand, without the check and Kafka's checkpoints. */
  private static Outcome takeOver(Random random) throws IOException {
    KafkaLog kafka = new KafkaLog(random);
    Map<Path, ByteBuffer> before = kafka.files();
    Outcome outcome;
    if (random.nextInt(4) == 0) {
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
      while (kafka.random.nextInt(3) > 0) {
        startAndCrash(kafka, state);
      }
      log = kafka.open(state);
    } catch (LogIoException refusal) {
      assertThat(refusal).hasMessageContaining("format v0 or v1");
      return Outcome.REFUSED_BY_NODE;
    }
    if (kafka.random.nextBoolean()) {
      LogManifest journaled = log.integrity().manifest();
      kafka.crash();
      log = kafka.open(state.afterCrash().with(journaled, 0));
    }
    if (kafka.hasDoubtfulGaps()) {
      checkAndClose(acceptLoss(log, kafka, state), kafka);
      return kafka.served();
    }
    checkAndClose(log, kafka);
    kafka.disk.crash(kafka.random);
    OpenState clean = new OpenState(true, kafka.endOffset, 0, kafka.endOffset);
    Log withoutJournal = kafka.open(clean.with(LogManifest.lost(0), 0));
    verify(withoutJournal);
    checkAndClose(withoutJournal, kafka);
    return kafka.served();
  }

  /** Each gap above the recovery point is reported, and nothing else than gaps. */
  private static Log acceptLoss(Log damaged, KafkaLog kafka, OpenState state) {
    verify(damaged);
    assertThat(damaged.integrity().damage())
        .as("the damage of a log with doubtful gaps")
        .isSubsetOf(kafka.gaps)
        .containsAll(kafka.gaps.stream().filter(gap -> gap.to() > state.recoveryPoint()).toList());
    new LogRepair.Patch(new DamageDiscard(damaged).of(SegmentPatch.forDamageOf(damaged)))
        .run(damaged);
    kafka.crash();
    Log log = kafka.open(state.afterCrash().with(damaged.integrity().manifest(), 0));
    verify(log);
    return log;
  }

  /** The crash comes before any one change of the disk, or after the last. */
  private static void startAndCrash(KafkaLog kafka, OpenState state) {
    AtomicInteger changesLeft = new AtomicInteger(kafka.random.nextInt(CHANGES_BEFORE_CRASH_MAX));
    kafka.disk.beforeChange(() -> {
      if (changesLeft.decrementAndGet() < 0) {
        throw new CancellationException();
      }
    });
    try {
      kafka.open(state);
    } catch (CancellationException crash) {
      assertThat(changesLeft.get()).isNegative();
    } finally {
      kafka.disk.beforeChange(() -> {});
    }
    kafka.crash();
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
      RecordBatch header = RecordBatch.at(batch, batch.position());
      offset = header.nextOffset();
      if (!header.isEmpty()) {
        Channels.newChannel(served).write(batch);
      }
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
    private final boolean wasCompacted;
    private final boolean hasTopicId;
    private boolean hasGaps;

    /** Those between the segments that Kafka's own recovery keeps. */
    private final List<OffsetRange> gaps = new ArrayList<>();

    private int magic = RecordBatch.MAGIC_V2;
    private boolean hasOldMessages;
    private boolean hasTornClosedSegment;

    /** The offsets that Kafka's recovery point has had. */
    private final List<Long> recoveryPoints = new ArrayList<>();

    private long nextOffset;

    /** Where Kafka's own recovery ends the log: in the first torn segment. */
    private long endOffset;

    KafkaLog(Random random) throws IOException {
      this.random = random;
      this.stoppedCleanly = random.nextBoolean();
      this.isCompacted = random.nextBoolean();
      this.wasCompacted = isCompacted || random.nextBoolean();
      disk.createDirectories(PARTITION);
      this.hasTopicId = random.nextInt(3) > 0;
      if (hasTopicId || random.nextBoolean()) {
        AtomicFile.replaceDurably(
            disk,
            PARTITION.resolve(LogFileNames.PARTITION_METADATA),
            hasTopicId ? "version: 0\ntopic_id: " + ID.topicId() : "version: 0\nto");
      }
      for (int left = random.nextInt(SEGMENTS_MAX); left >= 0; left--) {
        boolean isTorn = !stoppedCleanly && random.nextInt(left == 0 ? 2 : 4) == 0;
        writeSegment(isTorn, wasCompacted && left > 0 && !isTorn && random.nextBoolean());
        hasTornClosedSegment |= isTorn && left > 0;
      }
    }

    private void writeSegment(boolean isTorn, boolean isCleaned) throws IOException {
      long endBeforeGap = nextOffset;
      if (wasCompacted && nextOffset > 0 && random.nextBoolean()) {
        nextOffset += 1 + random.nextInt(RECORDS_MAX);
        hasGaps = true;
      }
      long baseOffset = nextOffset;
      ByteArrayOutputStream segment = new ByteArrayOutputStream();
      for (int left = random.nextInt(BATCHES_MAX); left >= 0; left--) {
        nextOffset += isCleaned ? random.nextInt(2) : 0;
        segment.writeBytes(nextBatch());
      }
      if (!hasTornClosedSegment) {
        segment.writeTo(records);
        if (baseOffset > endBeforeGap) {
          gaps.add(new OffsetRange(endBeforeGap, baseOffset));
        }
        recoveryPoints.addAll(List.of(endBeforeGap, baseOffset));
        endOffset = nextOffset;
      }
      if (isTorn) {
        byte[] torn = OldMessages.of(magic, nextOffset++, 1, VALUE_BYTES_MAX);
        segment.write(torn, 0, random.nextInt(1, torn.length));
      }
      try (DiskFile file = disk.open(LogFileNames.file(PARTITION, baseOffset, LogFileNames.LOG))) {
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
      long baseOffset = nextOffset;
      int count = 1 + random.nextInt(RECORDS_MAX);
      nextOffset += count;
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

    void crash() {
      if (random.nextBoolean()) {
        disk.crash(random);
      } else {
        disk.killProcess();
      }
    }

    boolean hasDoubtfulGaps() {
      return !(isCompacted && hasTopicId) && !gaps.isEmpty();
    }

    Outcome served() {
      if (hasDoubtfulGaps()) {
        return Outcome.SERVED_AFTER_ACCEPTED_LOSS;
      }
      if (hasTornClosedSegment) {
        return Outcome.SERVED_UP_TO_TORN_SEGMENT;
      }
      return hasGaps ? Outcome.SERVED_WITH_GAPS : Outcome.SERVED;
    }

    /** A killed broker leaves checkpoints of any age. */
    OpenState checkpoints() {
      long recoveryPoint = recoveryPoints.get(random.nextInt(recoveryPoints.size()));
      return stoppedCleanly
          ? new OpenState(true, endOffset, 0, endOffset)
          : new OpenState(false, recoveryPoint, 0, random.nextLong(endOffset + 1));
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
