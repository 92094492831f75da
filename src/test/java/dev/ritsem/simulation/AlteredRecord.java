package dev.ritsem.simulation;

import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.model.BrokerId;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.RecordIterator;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The fault that only digests can find: one replica gets another value for a committed record,
 * together with a valid checksum. Consumers would receive that value until the next comparison, so
 * the fault follows the others, in a cluster whose clients have finished.
 */
final class AlteredRecord {
  private static final int REPLICAS_MIN = 3;

  private AlteredRecord() {}

  /** Alters the last record of a partition; false if no partition has a suitable one. */
  static boolean inject(Cluster cluster) {
    for (ObservedPartition partition : cluster.observer().clientPartitions()) {
      List<BrokerId> replicas = cluster.observer().registration(partition).replicas();
      StoredBatch last = partition.log().at(partition.log().endOffset() - 1);
      // Only one replica's copy goes to the tier, where nothing is compared.
      if (replicas.size() >= REPLICAS_MIN
          && partition.tierBytes() == 0
          && last != null
          && last.kind() == StoredBatch.Kind.PLAIN
          && alter(
              cluster, partition, replicas.get(cluster.random().nextInt(replicas.size())), last)) {
        return true;
      }
    }
    return false;
  }

  private static boolean alter(
      Cluster cluster, ObservedPartition partition, BrokerId victim, StoredBatch last) {
    SimulatedDisk disk = cluster.machine(victim).disk();
    for (Path file : partition.scanner(victim).segments(disk)) {
      byte[] bytes = SegmentScanner.content(disk, file);
      int position = bytes.length - last.sizeInBytes();
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      if (position >= 0
          && last.equals(StoredBatch.at(buffer, position))
          && endsWithValue(RecordBatch.at(buffer, position))) {
        // The last byte is the number of headers.
        bytes[bytes.length - 2] ^= 1;
        RecordBatch.at(buffer, position).writeCrc();
        cluster.trace().fault("broker %s has another last record in %s".formatted(victim, file));
        partition.harm(victim);
        cluster.observer().report(partition.id(), Invariant::segmentsAltered);
        disk.put(file, bytes);
        return true;
      }
    }
    return false;
  }

  private static boolean endsWithValue(RecordBatch batch) {
    LogRecord record = RecordIterator.toList(batch).get(batch.recordsCount() - 1);
    ByteBuffer value = record.value();
    return !batch.isCompressed()
        && record.headers().isEmpty()
        && value != null
        && value.hasRemaining();
  }
}
