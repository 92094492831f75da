package dev.ritsem.broker.log.flush;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FlushAfterTruncationTest extends LogFixture {
  @Test
  void segmentsFarBeforeTheCutAreNotForcedAgain() throws IOException {
    int ofShortLog = forcesAfterTruncation(3);

    assertThat(forcesAfterTruncation(20)).isEqualTo(ofShortLog);
  }

  private int forcesAfterTruncation(int newSegments) throws IOException {
    rollTimes(newSegments);
    log.flush();
    long offset = log.view().logEndOffset() - 3;
    log.prepareTruncation(offset);
    log.truncateTo(offset);
    rollTimes(2);
    int before = disk.forces();
    log.flush();
    assertEverythingIsDurable();
    return disk.forces() - before;
  }

  @Test
  void segmentsBeforeTheCutThatWereNotFlushedStillAre() throws IOException {
    rollTimes(5);
    log.truncateTo(9);

    log.flush();

    assertEverythingIsDurable();
  }

  private void rollTimes(int times) {
    for (int i = 0; i < times; i++) {
      fill(2);
      log.roll();
    }
  }

  private void assertEverythingIsDurable() throws IOException {
    assertThat(log.hasUnflushedClosedSegments()).isFalse();
    SimulatedDisk durable = disk.durableCopy();
    for (Segment segment : log.published().segments()) {
      Path file = segment.file().path();
      assertThat(durable.content(file)).isEqualTo(disk.content(file));
    }
  }
}
