package dev.ritsem.broker.log.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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

  @Test
  void aFailedFlushIsNotedWithoutAFileHandle() throws IOException {
    fill(10);
    Path file = log.published().segments().get(0).file().path();
    disk.failNextFlush(file::equals);
    disk.refuseOpen(true);
    assertThatThrownBy(log::flush).hasRootCauseMessage("Input/output error");
    disk.refuseOpen(false);

    killAndReopen();
    log.flush();

    assertThat(disk.durableCopy().content(file)).isEqualTo(disk.content(file));
    assertThat(disk.list(DIRECTORY)).noneMatch(Disk.Entry::directory);
  }

  @Test
  void aLogIsNotOpenedAgainUntilItsFailedFlushIsNoted() throws IOException {
    fill(10);
    Path file = log.published().segments().get(0).file().path();
    disk.failNextFlush(file::equals);
    disk.denyAccess(path -> path.endsWith("flush-failed"));
    assertThatThrownBy(log::flush).hasRootCauseMessage("Input/output error");

    assertThatThrownBy(log::prepareReopening).isInstanceOf(LogIoException.class);
    disk.denyAccess(path -> false);
    log.prepareReopening();
    killAndReopen();
    log.flush();

    assertThat(disk.durableCopy().content(file)).isEqualTo(disk.content(file));
  }

  /** The other thread does not know yet that the log is broken. */
  @Test
  void aFlushThatHasWaitedForAFailedOneFailsToo() {
    fill(5);
    LogFlusher flusher = new LogFlusher(disk, 0, 0, NOW_MS);
    ThrowingCallable flush =
        () -> flusher.flush(DIRECTORY, log.published(), 5, flusher.begin(NOW_MS));
    disk.failNextFlush(file -> file.toString().endsWith(LogFileNames.LOG));
    assertThatThrownBy(flush).isInstanceOf(IOException.class);

    assertThatThrownBy(flush).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> flusher.close(DIRECTORY, log.published(), null))
        .isInstanceOf(IOException.class);
    assertThat(flusher.recoveryPoint()).isZero();
  }

  @Test
  void aRemovedSegmentWhoseRescueFailsToFlushIsWrittenAgain() throws IOException {
    fill(10);
    Path file = log.published().segments().get(0).file().path();
    byte[] intact = disk.content(file);
    disk.lose(file);
    disk.failNextFlush(file::equals);
    assertThatThrownBy(() -> ActiveFile.rescue(log)).isInstanceOf(LogIoException.class);

    killAndReopen();
    log.flush();

    assertThat(disk.durableCopy().content(file)).isEqualTo(intact);
  }

  @Test
  void aRemovedSegmentIsRescuedAroundASectorThatCannotBeRead() throws IOException {
    fill(10);
    Path file = log.published().segments().get(0).file().path();
    byte[] intact = disk.content(file);
    disk.breakSector(file, 0);
    disk.lose(file);

    ActiveFile.rescue(log);

    assertThat(disk.content(file))
        .hasSameSizeAs(intact)
        .endsWith(Arrays.copyOfRange(intact, BadSectors.SECTOR_BYTES, intact.length));
  }

  @Test
  void aSectorThatCannotBeReadIsNotOverwritten() throws IOException {
    fill(10);
    Path file = log.published().segments().get(0).file().path();
    byte[] intact = disk.content(file);
    disk.failNextFlush(file::equals);
    assertThatThrownBy(log::flush).isInstanceOf(BrokenLogException.class);
    disk.breakSector(file, 0);

    disk.killProcess();
    log = open(new OpenState(false, 0, 0, 10));

    assertThat(disk.content(file)).isEqualTo(intact);
  }
}
