package dev.ritsem.node.internal.takeover;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the groups in a node's partitions of {@code __consumer_offsets}: those of which a record is
 * left that was not deleted. Every key begins with its version and the group's id.
 */
final class StoredGroups {
  private static final String PARTITIONS = "__consumer_offsets-";
  private static final String SEGMENT = ".log";

  private final Disk disk;

  /** The group of each live key. */
  private final Map<ByteBuffer, String> groups = new HashMap<>();

  private StoredGroups(Disk disk) {
    this.disk = disk;
  }

  /** The ids of the groups, in order. {@link ReplicaCheck} reports directories that are missing. */
  static Set<String> in(Disk disk, List<Path> logDirectories) throws IOException {
    StoredGroups stored = new StoredGroups(disk);
    for (Path directory : logDirectories) {
      for (Disk.Entry partition :
          disk.exists(directory) ? disk.list(directory) : List.<Disk.Entry>of()) {
        if (partition.directory() && partition.name().matches(PARTITIONS + "\\d+")) {
          stored.read(partition.path());
        }
      }
    }
    return new TreeSet<>(stored.groups.values());
  }

  private void read(Path partition) throws IOException {
    List<Path> segments =
        disk.list(partition).stream()
            .map(Disk.Entry::path)
            .filter(path -> path.toString().endsWith(SEGMENT))
            .sorted()
            .toList();
    for (Path segment : segments) {
      for (RecordBatch batch : BatchIterator.over(disk.map(segment))) {
        if (!batch.hasValidCrc()) {
          break;
        }
        if (!batch.isControl()) {
          RecordIterator.toList(batch).forEach(this::add);
        }
      }
    }
  }

  private void add(LogRecord record) {
    ByteBuffer key = record.key();
    if (key == null) {
      return;
    }
    if (record.value() == null) {
      groups.remove(key);
    } else {
      FieldReader fields = new FieldReader(key.duplicate(), /* flexible= */ false);
      fields.int16();
      groups.put(key, fields.string());
    }
  }
}
