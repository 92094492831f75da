package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Records that were just written or verified are served without another check. A reader may then
 * receive a damaged batch, but must never be led past it.
 */
class DamagedFreshRecordsTest {
  private static final Path SEGMENT = LogFileNames.file(LogFixture.DIRECTORY, 0, LogFileNames.LOG);
  private static final int BATCHES = 4;
  private static final int RECORDS_PER_BATCH = 2;

  enum Trust {
    WRITTEN,
    VERIFIED,
    VERIFIED_IN_CLOSED_SEGMENT
  }

  @ParameterizedTest
  @EnumSource
  void noBitOfAHeaderMakesAReadSkipItsBatch(Trust trust) throws IOException {
    int batchBytes = new Running(trust).disk.content(SEGMENT).length / BATCHES;
    for (int batch = 0; batch < BATCHES; batch++) {
      for (int bit = 0; bit < RecordBatch.BASE_TIMESTAMP_AT * Byte.SIZE; bit++) {
        Running running = new Running(trust);
        byte[] bytes = running.disk.content(SEGMENT);
        bytes[batch * batchBytes + bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        running.disk.put(SEGMENT, bytes);

        for (int record = 0; record < RECORDS_PER_BATCH; record++) {
          int offset = batch * RECORDS_PER_BATCH + record;
          try {
            assertThat(running.read(offset, batchBytes))
                .as("a read at offset %d with bit %d of its header flipped", offset, bit)
                .isEqualTo(ByteBuffer.wrap(bytes, batch * batchBytes, batchBytes));
          } catch (WireException e) {
            assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
            assertThat(running.log.integrity().isSuspect()).isTrue();
          }
        }
      }
    }
  }

  @Test
  void aReadDoesNotPassDamageThatIsLocatedMeanwhile() throws IOException {
    Running running = new Running(Trust.VERIFIED_IN_CLOSED_SEGMENT);
    running.log.footprint().closeIdleFiles();
    running.log.footprint().closeIdleFiles();
    running.disk.corrupt(SEGMENT, RecordBatch.MAGIC_AT);
    SegmentHealth health = running.log.published().segments().get(0).health();
    int batchBytes = running.disk.content(SEGMENT).length / BATCHES;
    Damage damage = new Damage(new OffsetRange(0, RECORDS_PER_BATCH), 0, batchBytes);
    running.disk.beforeOpen(() -> health.verified(List.of(damage)));

    assertThatThrownBy(() -> running.read(1, batchBytes)).isInstanceOf(WireException.class);
    assertThat(health.isSuspect()).isFalse();
  }

  private static final class Running extends LogFixture {
    Running(Trust trust) {
      for (int batch = 0; batch < BATCHES; batch++) {
        append("first", "second of batch " + batch);
      }
      if (trust == Trust.VERIFIED_IN_CLOSED_SEGMENT) {
        log.roll();
        append("in the next segment");
      }
      if (trust != Trust.WRITTEN) {
        clock.advanceMs(10_000);
        log.view().readAhead(0, 1_000);
      }
    }

    /** The first bytes of a read. */
    ByteBuffer read(long offset, int bytes) throws IOException {
      RecordsSlice records = log.view().read(offset, 1_000, true, Long.MAX_VALUE).records();
      ByteBuffer buffer = records.toByteBuffer();
      records.release();
      return buffer.slice(buffer.position(), Math.min(bytes, buffer.remaining()));
    }
  }
}
