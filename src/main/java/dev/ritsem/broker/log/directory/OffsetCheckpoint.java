package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CheckpointFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint file of a log directory, with an offset per partition. A missing or damaged file
 * counts as empty, so that more is scanned. Thread-safe.
 */
final class OffsetCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoint.class);

  private final Disk disk;
  private final Path file;
  private final Map<TopicPartition, Long> offsets;

  /**
   * Deleted partitions that the file still names. So deleting many does not write the file for each
   * of them.
   */
  private final Set<TopicPartition> forgotten = new HashSet<>();

  /**
   * The offsets that were read without a checksum, until they are trusted or dropped. The file gets
   * no checksum while it has one of them.
   */
  private final Map<TopicPartition, Long> unchecked;

  private OffsetCheckpoint(Disk disk, Path file, CheckpointFile.Offsets read) {
    this.disk = disk;
    this.file = file;
    this.offsets = new HashMap<>(read.byPartition());
    this.unchecked = new HashMap<>(read.isChecked() ? Map.of() : read.byPartition());
    unchecked.values().removeIf(offset -> offset == 0);
  }

  static OffsetCheckpoint read(Disk disk, Path file) throws IOException {
    CheckpointFile.Offsets offsets = new CheckpointFile.Offsets(Map.of(), false);
    try {
      offsets = CheckpointFile.readOffsets(disk, file);
    } catch (NoSuchFileException e) {
      LOG.debug("{} does not exist", file);
    } catch (CorruptFileException e) {
      LOG.warn("{}; ignoring its offsets, so recovery may take longer", e.getMessage());
    }
    return new OffsetCheckpoint(disk, file, offsets);
  }

  synchronized long offset(TopicPartition partition) {
    return offsets.getOrDefault(partition, 0L);
  }

  synchronized long checkedOffset(TopicPartition partition) {
    return unchecked.containsKey(partition) ? 0 : offset(partition);
  }

  /** Keeps or drops a partition's offset, if it was read without a checksum. */
  synchronized void settleUnchecked(TopicPartition partition, boolean isTrusted) {
    Long offset = unchecked.remove(partition);
    if (!isTrusted) {
      offsets.remove(partition, offset);
    }
  }

  synchronized void trustAll() {
    unchecked.clear();
  }

  /** Replaces all offsets, if any has changed or the file is missing. Durable on return. */
  private void write(Map<TopicPartition, Long> changed) {
    Map<TopicPartition, Long> copy;
    try {
      if (changed.equals(offsets)
          && forgotten.isEmpty()
          && (offsets.isEmpty() || disk.exists(file))) {
        return;
      }
      copy = inOrder(changed);
      boolean isChecked = Collections.disjoint(copy.entrySet(), unchecked.entrySet());
      AtomicFile.replaceDurably(
          disk, file, CheckpointFile.ofOffsets(file, new CheckpointFile.Offsets(copy, isChecked)));
    } catch (IOException e) {
      throw new LogIoException("write", file, e);
    }
    offsets.clear();
    offsets.putAll(copy);
    forgotten.clear();
  }

  /**
   * Replaces all offsets. Gets them under the lock, so that it never overwrites a lowered offset
   * with an older one.
   */
  synchronized void write(Supplier<Map<TopicPartition, Long>> current) {
    write(current.get());
  }

  /** Writes lower offsets of some partitions at once; those that are not lower change nothing. */
  synchronized void lower(Map<TopicPartition, Long> lowered) {
    Map<TopicPartition, Long> changed = inOrder(offsets);
    lowered.forEach((partition, offset) ->
        changed.computeIfPresent(partition, (same, old) -> Math.min(old, offset)));
    if (!changed.equals(offsets)) {
      write(changed);
    }
  }

  /**
   * Writes an offset for one partition. Evaluates the condition under the lock, so that it never
   * overwrites an offset that was lowered meanwhile.
   */
  synchronized void set(TopicPartition partition, long offset, BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      Map<TopicPartition, Long> changed = inOrder(offsets);
      changed.put(partition, offset);
      write(changed);
    }
  }

  /** Removes a deleted partition; from the file with the next write. */
  synchronized void forget(TopicPartition partition) {
    unchecked.remove(partition);
    Long offset = offsets.remove(partition);
    if (offset != null && offset > 0) {
      forgotten.add(partition);
    }
  }

  /** Forgets all partitions that are not among these; returns those of them that had records. */
  synchronized Set<TopicPartition> retain(Set<TopicPartition> present) {
    List.copyOf(offsets.keySet()).stream()
        .filter(partition -> !present.contains(partition))
        .forEach(this::forget);
    return HashedCopy.of(forgotten);
  }

  /**
   * Called before a partition is created, so that it does not inherit the offset of a deleted one
   * with the same name: not even if the process ends before the next write.
   */
  synchronized void prepare(TopicPartition partition) {
    if (forgotten.contains(partition)) {
      write(HashedCopy.of(offsets));
    }
  }

  private static Map<TopicPartition, Long> inOrder(Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, Long> sorted =
        new TreeMap<>(
            Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    sorted.putAll(offsets);
    return sorted;
  }
}
