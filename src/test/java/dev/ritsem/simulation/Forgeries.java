package dev.ritsem.simulation;

import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What faults have written to one disk that may look valid: batches with an altered header or in a
 * wrong place, and whole files. The checker takes them for garbage, as a broker must.
 */
final class Forgeries {
  /** The directory is left out, because a replica can move. */
  private record Placed(Path fileName, int position, StoredBatch batch) {}

  private final Set<Placed> batches = new HashSet<>();
  private final Set<ByteBuffer> contents = new HashSet<>();

  void add(Path file, byte[] before, byte[] after) {
    Map<Integer, StoredBatch> genuine = SegmentScanner.batchesIn(before);
    SegmentScanner.batchesIn(after)
        .forEach(
            (position, batch) -> {
              if (!batch.equals(genuine.get(position))) {
                batches.add(new Placed(file.getFileName(), position, batch));
              }
            });
    contents.add(ByteBuffer.wrap(after));
  }

  boolean contains(Path file, int position, StoredBatch batch) {
    return !batches.isEmpty() && batches.contains(new Placed(file.getFileName(), position, batch));
  }

  boolean contains(byte[] content) {
    return contents.contains(ByteBuffer.wrap(content));
  }
}
