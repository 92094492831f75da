package dev.ritsem.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.directory.DiskReserve.Writer;
import dev.ritsem.broker.log.disk.Disk;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  private static final long DISK_BYTES = 4_000;

  private final DiskReserve reserve = new DiskReserve();

  private List<Writer> admittedWith(long freeBytes) {
    reserve.measured(new Disk.Space(DISK_BYTES, freeBytes), Settings.defaults());
    return Stream.of(Writer.values()).filter(reserve::admits).toList();
  }

  @Test
  void writersAreRefusedOneAfterTheOther() {
    assertThat(admittedWith(400)).containsExactly(Writer.values());
    assertThat(admittedWith(399))
        .containsExactly(Writer.FOLLOWER, Writer.COMPACTION, Writer.COORDINATOR);
    assertThat(admittedWith(299)).containsExactly(Writer.COMPACTION, Writer.COORDINATOR);
    assertThat(admittedWith(199)).containsExactly(Writer.COORDINATOR);
    assertThat(admittedWith(99)).isEmpty();
  }

  @Test
  void writesCountUntilTheNextMeasurement() {
    admittedWith(450);

    assertThat(reserve.take(Writer.PRODUCER, 60)).isTrue();
    assertThat(reserve.take(Writer.PRODUCER, 1)).isFalse();
    assertThat(admittedWith(450)).contains(Writer.PRODUCER);
  }
}
