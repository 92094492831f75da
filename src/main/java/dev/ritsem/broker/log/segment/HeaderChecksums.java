package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Confirms the base offsets in a part of a sealed segment. Between two gaps, a damaged base offset
 * contradicts no neighbor, so only the segment's checksum exposes it. The first check reads all
 * headers, and remembers that checksum at every megabyte for the later ones. Thread-safe.
 */
final class HeaderChecksums {
  private static final int INTERVAL_BYTES = 1 << 20;

  /** The confirmed checksums of the headers before some positions. */
  private final NavigableMap<Integer, Long> known =
      new ConcurrentSkipListMap<>(Map.of(0, Segment.EMPTY_CHECKSUM));

  HeaderChecksums(int sizeInBytes, long checksum) {
    known.put(sizeInBytes, checksum);
  }

  /** Whether the headers between two positions are as they were written. Blocks. */
  boolean confirm(DiskFile file, int from, int to) throws IOException {
    Map.Entry<Integer, Long> start = Objects.requireNonNull(known.floorEntry(from));
    Map.Entry<Integer, Long> end = Objects.requireNonNull(known.ceilingEntry(to));
    if (file.size() < end.getKey()) {
      return false;
    }
    ByteBuffer buffer = ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES);
    BatchScanner batches = new BatchScanner(file, start.getKey(), end.getKey(), buffer);
    Map<Integer, Long> passed = new HashMap<>();
    long checksum = start.getValue();
    while (batches.next()) {
      checksum = Segment.checksumAfter(checksum, batches.batch());
      if (batches.position() / INTERVAL_BYTES < batches.endPosition() / INTERVAL_BYTES) {
        passed.put(batches.endPosition(), checksum);
      }
    }
    boolean isConfirmed = batches.isAtEnd() && checksum == end.getValue();
    if (isConfirmed) {
      known.putAll(passed);
    }
    return isConfirmed;
  }
}
