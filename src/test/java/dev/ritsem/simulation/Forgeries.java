package dev.ritsem.simulation;

import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What faults have written to one disk that may look valid: batches with an altered header or in a
 * wrong place, and whole files. The checker takes them for garbage, as a broker must.
 */
final class Forgeries {
  /**
   * @param fileName without the directory, because a replica can move
   * @param batches by position
   */
  private record Forgery(Path fileName, byte[] content, Map<Integer, StoredBatch> batches) {}

  private final List<Forgery> all = new ArrayList<>();

  void add(DamageTrial damage) {
    Path file = damage.changed().get(0);
    byte[] content = SegmentScanner.content(damage.after(), file);
    Map<Integer, StoredBatch> batches = new HashMap<>(SegmentScanner.batchesIn(content));
    SegmentScanner.batchesIn(SegmentScanner.content(damage.before(), file))
        .forEach(batches::remove);
    all.add(new Forgery(file.getFileName(), content, batches));
  }

  /** The last damage does not happen after all. */
  void removeLast() {
    all.remove(all.size() - 1);
  }

  boolean contains(Path file, int position, StoredBatch batch) {
    for (Forgery forgery : all) {
      if (batch.equals(forgery.batches().get(position)) && file.endsWith(forgery.fileName())) {
        return true;
      }
    }
    return false;
  }

  boolean contains(byte[] content) {
    return all.stream().anyMatch(forgery -> Arrays.equals(forgery.content(), content));
  }
}
