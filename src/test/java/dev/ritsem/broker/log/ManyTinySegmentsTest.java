package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A roll runs on an event loop, so it must not write a line for each segment every time. */
class ManyTinySegmentsTest extends LogFixture {
  private static final int SEGMENTS = 500;
  private static final int FIELDS = 6;

  @BeforeEach
  void addMany() {
    for (int i = 0; i < SEGMENTS; i++) {
      addSegment();
    }
  }

  @Test
  @Tag("pre-merge")
  void notEveryRollWritesTheChecksums() throws IOException {
    int writes = 0;
    for (int i = 0; i < 10; i++) {
      int before = storedChecksums();
      addSegment();
      writes += storedChecksums() > before ? 1 : 0;
    }
    assertThat(writes).isEqualTo(5);
  }

  @Test
  @Tag("pre-merge")
  void aStopWritesThoseThatAreMissing() throws IOException {
    addSegmentWithoutChecksums();

    closeAndReopen();

    assertThat(storedChecksums()).isEqualTo(log.view().segmentCount() - 1);
  }

  @Test
  @Tag("pre-merge")
  void aKillLosesNoRecords() throws IOException {
    addSegmentWithoutChecksums();
    log.flush();
    int records = values(0).size();

    killAndReopen();

    assertThat(values(0)).hasSize(records);
  }

  /** Waiting requests keep their views, so a copy for each roll would fill the heap. */
  @Test
  @Tag("pre-merge")
  void viewsShareTheirSegmentLists() throws Exception {
    SegmentList before = (SegmentList) log.published().segments();
    List<Segment> copy = List.copyOf(before);
    Segment last = before.get(SEGMENTS);

    assertThat(Allocations.bytesOf(() -> before.plus(last))).isLessThan(2 * SEGMENTS);
    assertThat(Allocations.bytesOf(() -> before.from(1))).isLessThan(2 * SEGMENTS);
    assertThat(before.replacing(3, 100, last))
        .hasSize(copy.size() - 96)
        .containsSequence(copy.get(2), last, copy.get(100));
    assertThat(before).isEqualTo(copy);
  }

  private void addSegmentWithoutChecksums() throws IOException {
    if (storedChecksums() == log.view().segmentCount() - 1) {
      addSegment();
    }
    assertThat(storedChecksums()).isLessThan(log.view().segmentCount() - 1);
  }

  private void addSegment() {
    append("a");
    log.roll();
  }

  private int storedChecksums() throws IOException {
    return CheckpointFile.readChecked(disk, DIRECTORY.resolve(IndexChecksums.FILE_NAME), FIELDS)
        .size();
  }
}
