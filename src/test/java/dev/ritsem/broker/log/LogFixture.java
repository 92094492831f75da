package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A log on a simulated disk, with a clock that the test sets. */
public abstract class LogFixture {
  public static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);
  public static final Path DIRECTORY = Path.of("/data/orders-0");
  public static final long NOW_MS = 1_700_000_000_000L;

  public final SimulatedDisk disk = new SimulatedDisk();
  public final ManualClock clock = new ManualClock(NOW_MS);
  public LogConfig config =
      LogConfig.defaults()
          .with(TopicSettings.SEGMENT_BYTES, 1000)
          .with(TopicSettings.INDEX_INTERVAL_BYTES, 200);

  @SuppressWarnings("this-escape") // Opening uses only the fields above.
  public Log log = open(OpenState.UNKNOWN);

  public Log open(OpenState state) {
    return Log.open(disk, DIRECTORY, ID, config, clock, state);
  }

  public void closeAndReopen() {
    log.close();
    log = open(new OpenState(true, log.recoveryPoint(), log.view().logStartOffset(), 0));
  }

  public void killAndReopen() {
    long recoveryPoint = log.recoveryPoint();
    long logStartOffset = log.view().logStartOffset();
    disk.killProcess();
    log = open(new OpenState(false, recoveryPoint, logStartOffset, 0));
  }

  public LogAppend append(String... values) {
    LogAppend appended = log.appendAsLeader(TestBatches.of(clock.nowMs(), values), 0);
    log.advanceHighWatermark(Long.MAX_VALUE);
    return appended;
  }

  public List<String> values(long from) {
    List<String> values = new ArrayList<>();
    long offset = from;
    while (offset < log.view().logEndOffset()) {
      LogRead read = log.view().read(offset, 300, true, Long.MAX_VALUE);
      List<LogRecord> records = records(read.records());
      for (LogRecord record : records) {
        if (record.offset() >= offset) {
          assertThat(record.offset()).isEqualTo(offset++);
          ByteBuffer value = record.value();
          values.add(value == null ? "" : StandardCharsets.UTF_8.decode(value).toString());
        }
      }
    }
    return values;
  }

  public static List<LogRecord> records(RecordsSlice slice) {
    List<LogRecord> records = new ArrayList<>();
    try {
      ByteBuffer bytes = slice.toByteBuffer();
      slice.release();
      while (bytes.hasRemaining()) {
        RecordBatch batch = RecordBatch.at(bytes, bytes.position());
        assertThat(batch.hasValidCrc()).isTrue();
        records.addAll(RecordIterator.toList(batch));
        bytes.position(bytes.position() + batch.sizeInBytes());
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return records;
  }

  public List<String> fill(int count) {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String value = "value-" + i;
      append(value);
      all.add(value);
      clock.advanceMs(1);
    }
    return all;
  }

  public long segmentCount() {
    return disk.files().stream().filter(file -> file.toString().endsWith(".log")).count();
  }
}
