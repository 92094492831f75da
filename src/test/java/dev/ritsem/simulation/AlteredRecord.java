package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * The fault that only digests can find: one replica gets another value for a committed record,
 * together with a valid checksum. Consumers would receive that value until the next comparison, so
 * the fault follows the others, in a cluster whose clients have finished.
 *
 * <p>An altered leader is often copied at once, by a follower that loses its directory or by added
 * replicas. That can leave no majority: see {@link DifferenceRemedy}.
 */
final class AlteredRecord {
  private static final int REPLICAS_MIN = 3;

  private final Cluster cluster;
  private final ObservedPartition partition;
  private final StoredBatch last;

  private AlteredRecord(Cluster cluster, ObservedPartition partition, StoredBatch last) {
    this.cluster = cluster;
    this.partition = partition;
    this.last = last;
  }

  /** Alters the last record of a partition; false if no partition has a suitable one. */
  static boolean inject(Cluster cluster) {
    for (ObservedPartition partition : cluster.observer().clientPartitions()) {
      StoredBatch last = partition.log().at(partition.log().endOffset() - 1);
      // Only one replica's copy goes to the tier, where nothing is compared.
      if (cluster.observer().registration(partition).replicas().size() >= REPLICAS_MIN
          && partition.tierBytes() == 0
          && last != null
          && last.nextOffset() > partition.log().deletionRequestedBefore()
          && last.kind() == StoredBatch.Kind.PLAIN
          && new AlteredRecord(cluster, partition, last).inject()) {
        return true;
      }
    }
    return false;
  }

  /** Restarts the brokers that do not know of a mark on their disk, so that they confirm it. */
  static void readRestoredMarks(Cluster cluster) {
    List<BrokerId> brokers =
        cluster.observer().clientPartitions().stream()
            .flatMap(partition -> DifferenceRemedy.withUnreadMark(cluster, partition))
            .distinct()
            .toList();
    for (BrokerId broker : brokers) {
      cluster.kill(broker);
      cluster.start(broker);
    }
  }

  /** Until the earlier copies are confirmed, they have no vote. */
  static boolean areCopiesConfirmed(Cluster cluster) {
    return cluster.observer().clientPartitions().stream()
        .filter(one -> cluster.observer().registration(one).replicas().size() >= REPLICAS_MIN)
        .noneMatch(one -> DifferenceRemedy.hasCopies(cluster, one));
  }

  private boolean inject() {
    List<BrokerId> replicas = new ArrayList<>(registration().replicas());
    Collections.shuffle(replicas, cluster.random());
    BrokerId leader = registration().leader();
    if (leader == null || cluster.random().nextBoolean()) {
      return alter(replicas.get(0));
    }
    if (!alter(leader)) {
      return false;
    }
    replicas.remove(leader);
    if (cluster.brokers().size() > registration().replicas().size()
        && cluster.random().nextBoolean()) {
      addReplicas();
    } else {
      loseDirectory(replicas.get(0));
    }
    return true;
  }

  private void addReplicas() {
    cluster.trace().fault("%s is to be on all brokers".formatted(partition.log()));
    List<BrokerId> before = registration().replicas();
    cluster.brokers().stream().filter(id -> !before.contains(id)).forEach(partition::harm);
    Operator.reassign(cluster, partition, cluster.brokers());
  }

  private void loseDirectory(BrokerId follower) {
    SimulatedDisk disk = cluster.machine(follower).disk();
    Path directory =
        Objects.requireNonNull(partition.scanner(follower).segments(disk).get(0).getParent());
    cluster.kill(follower);
    cluster.trace().fault("broker %s loses %s".formatted(follower, directory));
    partition.harm(follower);
    disk.loseDirectory(directory);
    cluster.start(follower);
  }

  private PartitionRegistration registration() {
    return cluster.observer().registration(partition);
  }

  private boolean alter(BrokerId victim) {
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
