package dev.ritsem.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FailedFlushTest extends LogFixture {
  @Test
  void recordsOfAFailedFlushAreWrittenAgainBeforeTheyCountAsFlushed() throws IOException {
    fill(20);
    log.flush();
    fill(40);
    disk.failNextFlush(file -> file.toString().endsWith(LogFileNames.LOG));
    assertThatThrownBy(log::flush).isInstanceOf(BrokenLogException.class);

    killAndReopen();
    log.flush();

    assertThat(log.recoveryPoint()).isEqualTo(60);
    SimulatedDisk durable = disk.durableCopy();
    for (Segment segment : log.published().segments()) {
      Path file = segment.file().path();
      assertThat(durable.content(file)).isEqualTo(disk.content(file));
    }
  }
}
