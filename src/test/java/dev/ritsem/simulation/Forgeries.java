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
   * @param fileName with that of its directory, but not of the log directory, because a replica can
   *     move
   * @param batches by position
   * @param originals the batches that the broker had written, by position
   */
  private record Forgery(
      Path fileName,
      byte[] content,
      Map<Integer, StoredBatch> batches,
      Map<Integer, StoredBatch> originals) {}

  private final List<Forgery> all = new ArrayList<>();

  void add(DamageTrial damage) {
    Path file = damage.changed().get(0);
    byte[] content = SegmentScanner.content(damage.after(), file);
    Map<Integer, StoredBatch> batches = new HashMap<>(SegmentScanner.batchesIn(content));
    Map<Integer, StoredBatch> before =
        SegmentScanner.batchesIn(SegmentScanner.content(damage.before(), file));
    before.forEach(batches::remove);
    // A second flip of the same bit restores a batch.
    all.stream()
        .filter(earlier -> file.endsWith(earlier.fileName()))
        .forEach(earlier -> earlier.originals().forEach(batches::remove));
    before.entrySet().removeIf(stored -> contains(file, stored.getKey(), stored.getValue()));
    all.add(
        new Forgery(
            file.subpath(Math.max(0, file.getNameCount() - 2), file.getNameCount()),
            content,
            batches,
            before));
  }

  /** The last damage does not happen after all. */
  void removeLast() {
    all.removeLast();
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
