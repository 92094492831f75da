package dev.ritsem.simulation;

import dev.ritsem.log.Log;
import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.model.BrokerId;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.Partition;
import dev.ritsem.replication.PartitionHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The faults that change what a disk had stored. Each is tried on a copy first, for the {@link
 * FaultBudget}.
 */
final class DiskDamage {
  private static final int BLOCK_BYTES = 512;
  private static final int LOST_BATCHES_MAX = 4;
  private static final int ONE_IN_NEWEST = 3;

  private final Cluster cluster;
  private final Random random;
  private final FaultBudget budget;
  private final Map<BrokerId, SimulatedDisk> backups = new TreeMap<>();
  private int injected;

  /** A change of a disk, which is the same for the disk and for a copy of it. */
  private record Damage(String description, Consumer<SimulatedDisk> change) {}

  DiskDamage(Cluster cluster, FaultBudget budget) {
    this.cluster = cluster;
    this.random = cluster.random();
    this.budget = budget;
  }

  int injected() {
    return injected;
  }

  /** Takes a snapshot of a disk, whether its process runs, has crashed or has stopped. */
  void backUp(BrokerId broker) {
    backups.put(broker, cluster.machine(broker).disk().copy());
  }

  /** Does nothing if the fault finds no target now, or would destroy a last copy. */
  void inject(Fault fault, BrokerId victim) {
    SimulatedDisk disk = cluster.machine(victim).disk();
    List<ObservedPartition> partitions = cluster.observer().partitions();
    if (partitions.isEmpty()) {
      return;
    }
    ObservedPartition partition = any(partitions);
    Damage damage = draw(fault, partition, victim, disk);
    if (damage == null) {
      return;
    }
    SimulatedDisk trial = disk.copy();
    damage.change().accept(trial);
    if (budget.takeDamage(victim, trial)) {
      cluster.trace().fault("broker %s has %s: %s".formatted(victim, fault, damage.description()));
      damage.change().accept(disk);
      injected++;
      if (cluster.machine(victim).isAlive()) {
        cluster.observer().damagedWhileRunning(partition.id());
      }
    }
  }

  private @Nullable Damage draw(
      Fault fault, ObservedPartition partition, BrokerId victim, SimulatedDisk disk) {
    return switch (fault) {
      case DAMAGED_SIDE_FILE -> ofSideFile(disk);
      case LOST_PARTITION_DIRECTORY -> lose(partition.scanner(victim).directories(disk));
      case WIPED_DISK -> lose(cluster.scenario().logDirectories());
      case RESTORED_BACKUP -> restore(backups.get(victim));
      default -> ofSegment(fault, partition, victim);
    };
  }

  private static @Nullable Damage lose(List<Path> directories) {
    return directories.isEmpty()
        ? null
        : new Damage(directories.toString(), disk -> directories.forEach(disk::loseDirectory));
  }

  private static @Nullable Damage restore(@Nullable SimulatedDisk backup) {
    return backup == null ? null : new Damage("all files", disk -> disk.restore(backup));
  }

  private @Nullable Damage ofSegment(Fault fault, ObservedPartition partition, BrokerId victim) {
    SegmentScanner scanner = partition.scanner(victim);
    SimulatedDisk disk = cluster.machine(victim).disk();
    boolean running = cluster.machine(victim).isAlive();
    List<Path> segments = scanner.segments(disk);
    if (segments.isEmpty()) {
      return null;
    }
    Path newest = segments.get(segments.size() - 1);
    Path file = random.nextInt(ONE_IN_NEWEST) == 0 ? newest : any(segments);
    List<Integer> batches = scanner.batchPositions(disk, file);
    if (batches.isEmpty()) {
      return null;
    }
    byte[] bytes = SegmentScanner.content(disk, file);
    int index = random.nextInt(batches.size());
    int batch = batches.get(index);
    return switch (fault) {
      case FLIPPED_BIT ->
          flip(
              file,
              bytes,
              random.nextInt(batch + RecordBatch.CRC_AT, positionOf(index + 1, batches, bytes)));
      case FLIPPED_HEADER_BIT ->
          running && isInPageCache(partition, victim, ByteBuffer.wrap(bytes).getLong(batch))
              ? null
              : flip(file, bytes, batch + random.nextInt(RecordBatch.CRC_AT));
      case ZEROED_BLOCK ->
          zero(
              file,
              bytes,
              batch / BLOCK_BYTES * BLOCK_BYTES,
              (batch / BLOCK_BYTES + 1) * BLOCK_BYTES);
      case LOST_WRITE ->
          zero(
              file,
              bytes,
              batch,
              positionOf(index + 1 + random.nextInt(LOST_BATCHES_MAX), batches, bytes));
      case CUT_SEGMENT ->
          cut(file, bytes, random.nextBoolean() ? batch : random.nextInt(bytes.length));
      // A process would go on writing to the open file, and the budget cannot foresee that.
      case LOST_SEGMENT -> running && file.equals(newest) ? null : loseSegment(file, disk);
      default -> throw new IllegalArgumentException(fault + " is no damage of a segment");
    };
  }

  /**
   * A broker trusts the page cache: it sends records without verifying them for a while after it
   * has appended or verified them. A client notices all damage there except in these header fields.
   */
  private boolean isInPageCache(ObservedPartition partition, BrokerId victim, long offset) {
    if (!cluster.process(victim).hasBroker()) {
      return false;
    }
    Partition replica =
        cluster
            .process(victim)
            .replicas()
            .find(partition.id().topicId(), partition.id().partition());
    Log log = replica instanceof PartitionHandle handle ? handle.log() : null;
    return log != null && !log.view().mayBlock(offset);
  }

  private static int positionOf(int index, List<Integer> batches, byte[] bytes) {
    return index < batches.size() ? batches.get(index) : bytes.length;
  }

  /** The records alone, or with their indexes. */
  private Damage loseSegment(Path file, SimulatedDisk disk) {
    String name = file.toString();
    String prefix = random.nextBoolean() ? name : name.substring(0, name.lastIndexOf(".log"));
    List<Path> lost =
        disk.files().stream().filter(one -> one.toString().startsWith(prefix)).toList();
    return new Damage(lost.toString(), changed -> lost.forEach(changed::lose));
  }

  /** A broker refuses to start without meta.properties, which is right. */
  private @Nullable Damage ofSideFile(SimulatedDisk disk) {
    Map<String, List<Path>> byKind = new TreeMap<>();
    for (Path file : disk.files()) {
      String kind = file.toString().replaceAll("\\d+", "");
      if (!kind.matches(".*/(topic|__\\w+)-.*\\.log.*|.*meta\\.properties|.*/snapshots/.*")
          && !(kind.contains("/journal/") && needsJournal())) {
        byKind.computeIfAbsent(kind, unused -> new ArrayList<>()).add(file);
      }
    }
    if (byKind.isEmpty()) {
      return null;
    }
    Path file = any(any(List.copyOf(byKind.values())));
    byte[] bytes = SegmentScanner.content(disk, file);
    return switch (bytes.length == 0 ? 0 : random.nextInt(3)) {
      case 0 -> new Damage(file + " is lost", changed -> changed.lose(file));
      case 1 -> flip(file, bytes, random.nextInt(bytes.length));
      default -> cut(file, bytes, random.nextInt(bytes.length));
    };
  }

  /** Without its manifest a compacted log cannot tell missing segments from Apache Kafka's gaps. */
  private boolean needsJournal() {
    Set<Fault> faults = cluster.scenario().faults();
    return (faults.contains(Fault.LOST_SEGMENT) || faults.contains(Fault.CUT_SEGMENT))
        && cluster.observer().partitions().stream()
            .anyMatch(partition -> partition.log().isCompacted());
  }

  private Damage flip(Path file, byte[] bytes, int position) {
    int bit = random.nextInt(Byte.SIZE);
    bytes[position] = (byte) (bytes[position] ^ (1 << bit));
    return new Damage(
        "%s, byte %d, bit %d".formatted(file, position, bit), disk -> disk.put(file, bytes));
  }

  private static Damage zero(Path file, byte[] bytes, int from, int to) {
    Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
    return new Damage(
        "%s, bytes %d to %d of %d".formatted(file, from, to, bytes.length),
        disk -> disk.put(file, bytes));
  }

  private static Damage cut(Path file, byte[] bytes, int size) {
    return new Damage(
        "%s, cut to %d of %d bytes".formatted(file, size, bytes.length),
        disk -> disk.put(file, Arrays.copyOf(bytes, size)));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
