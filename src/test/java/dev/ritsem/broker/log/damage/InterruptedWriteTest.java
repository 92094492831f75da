package dev.ritsem.broker.log.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterruptedWriteTest {
  private static final Path FILE = Path.of("/segment.log");

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void aPowerLossCutsAFileAtASector() {
    assertThat(InterruptedWrite.mayEndAt(1_024)).isTrue();
    assertThat(InterruptedWrite.mayEndAt(1_000)).isFalse();
  }

  /**
   * A file of 2,048 bytes, with damage that begins at offset 256, whose first six bytes are zero.
   */
  @ParameterizedTest
  @CsvSource({
    "100, 1500, 512, 1024, true",
    "100, 1500, 513, 1025, false",
    "100, 1500, 100, 512, true",
    "100, 1024, 1024, 1536, false",
    "506, 1000, 506, 512, false",
    "505, 1000, 505, 512, true"
  })
  void zerosAreUnwrittenIfTheyFillASectorOfTheDamage(
      int position, int endPosition, int zerosFrom, int zerosTo, boolean explained)
      throws IOException {
    byte[] bytes = new byte[2_048];
    Arrays.fill(bytes, (byte) 1);
    Arrays.fill(bytes, zerosFrom, zerosTo, (byte) 0);

    assertThat(explains(bytes, position, endPosition)).isEqualTo(explained);
  }

  @ParameterizedTest
  @CsvSource({"38, 38, false", "38, 39, true", "38, 30, true", "0, 76, true"})
  void damageAtTheEndIsTornUnlessItsLengthsLeadToTheEnd(int first, int second, boolean explained)
      throws IOException {
    byte[] bytes = new byte[100];
    Arrays.fill(bytes, (byte) 1);
    ByteBuffer.wrap(bytes)
        .putInt(RecordBatch.LENGTH_AT, first)
        .putInt(RecordBatch.LOG_OVERHEAD_BYTES + first + RecordBatch.LENGTH_AT, second);

    assertThat(explains(bytes, 0, 100)).isEqualTo(explained);
  }

  private boolean explains(byte[] bytes, int position, int endPosition) throws IOException {
    disk.put(FILE, bytes);
    try (DiskFile file = disk.openForReading(FILE)) {
      return InterruptedWrite.explains(
          new Damage(OffsetRange.startingAt(256), position, endPosition), file);
    }
  }
}
