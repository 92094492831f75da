package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ritsem.broker.log.Log;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams that stay open between two parts. */
class SegmentStreamsTest extends TieredPartitionInMemory {
  private static final int PART_BYTES = 400;

  private final SegmentStreams streams = new SegmentStreams(remote.storage, clock, 2);
  private List<RemoteLogSegmentMetadata> segments = List.of();

  @BeforeEach
  void copy(@TempDir Path directory) throws Exception {
    Log log = fill(directory);
    work(lead(log, 1));
    log.abandon();
    segments =
        remote.known().values().stream()
            .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset))
            .toList();
    assertThat(segments).hasSizeGreaterThan(3);
  }

  /** Reads a part; returns where the next one begins. */
  private int read(RemoteLogSegmentMetadata segment, int position, boolean goesOn)
      throws Exception {
    int size = Math.min(PART_BYTES, segment.segmentSizeInBytes() - position);
    ByteBuffer part = ByteBuffer.allocate(size);
    streams.read(segment, position, part, goesOn);
    int end = 0;
    while (RecordBatch.fits(part, end)) {
      assertThat(RecordBatch.at(part, end).hasValidCrc()).isTrue();
      end += RecordBatch.at(part, end).sizeInBytes();
    }
    assertThat(end).as("batches are smaller than a part").isPositive();
    return position + end;
  }

  @Test
  void allPartsOfASegmentComeFromOneRequest() throws Exception {
    RemoteLogSegmentMetadata segment = segments.get(0);
    int readBack = remote.requests();
    int parts = 0;
    for (int at = 0; at < segment.segmentSizeInBytes(); parts++) {
      at = read(segment, at, true);
    }
    assertThat(parts).isGreaterThan(2);
    assertThat(remote.requests() - readBack).isOne();
    assertThat(remote.openStreams()).isZero();
  }

  @Test
  void aReaderThatDoesNotGoOnLeavesNoStreamOpen() throws Exception {
    int next = read(segments.get(0), 0, false);
    assertThat(remote.openStreams()).isZero();

    next = read(segments.get(0), next, true);
    assertThat(remote.openStreams()).isOne();
    clock.advanceMs(4_999);
    streams.closeUnused();
    assertThat(remote.openStreams()).isOne();
    clock.advanceMs(1);
    streams.closeUnused();
    await().until(() -> remote.openStreams() == 0);
    assertThat(read(segments.get(0), next, false)).isGreaterThan(next);
  }

  @Test
  void theNumberOfOpenStreamsIsLimited() throws Exception {
    for (RemoteLogSegmentMetadata segment : segments) {
      var _ = read(segment, 0, true);
    }
    await().until(() -> remote.openStreams() == 2);
    streams.close();
    await().until(() -> remote.openStreams() == 0);
  }
}
