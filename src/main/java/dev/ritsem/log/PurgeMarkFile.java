package dev.ritsem.log;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.BadSectors;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.log.disk.Removal;
import dev.ritsem.model.TopicIdPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with a log's {@link PurgeMark}, which Kafka ignores: offset i64, id i64, CRC-32C i32.
 * The checksum also covers the topic id and the partition, so that another log's file is not valid.
 */
final class PurgeMarkFile {

  static final String NAME = "purge-mark";

  private static final Logger LOG = LoggerFactory.getLogger(PurgeMarkFile.class);
  private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

  private final Disk disk;
  private final Path file;
  private final Path prepared;
  private final TopicIdPartition partition;

  PurgeMarkFile(Disk disk, Path directory, TopicIdPartition partition) {
    this.disk = disk;
    this.file = directory.resolve(NAME);
    this.prepared = LogFileNames.withSuffix(file, LogFileNames.CLEANED);
    this.partition = partition;
  }

  boolean exists() throws IOException {
    return disk.exists(file);
  }

  /** The stored mark; empty if the file is damaged. */
  Optional<PurgeMark> read() throws IOException {
    ByteBuffer content = ByteBuffer.allocate(BYTES);
    try (DiskFile source = disk.openForReading(file)) {
      BadSectors.read(source, content, 0);
    }
    PurgeMark mark = new PurgeMark(Math.max(0, content.getLong(0)), content.getLong(Long.BYTES));
    if (encode(mark).equals(content.clear())) {
      return Optional.of(mark);
    }
    LOG.info("{} is damaged; deriving the purge offset from the records", file);
    return Optional.empty();
  }

  /** Writes a mark that can be derived again, without waiting for the disk. */
  void write(PurgeMark mark) throws IOException {
    AtomicFile.replace(disk, file, encode(mark));
  }

  void writeDurably(PurgeMark mark) throws IOException {
    AtomicFile.replaceDurably(disk, file, encode(mark));
  }

  /** Writes and forces the next mark beside the current one. */
  void prepare(PurgeMark mark) throws IOException {
    AtomicFile.replaceDurably(disk, prepared, encode(mark));
  }

  /** Makes the prepared mark the current one, without waiting for the disk. */
  void installPrepared() throws IOException {
    Removal.rename(disk, prepared, file);
  }

  private ByteBuffer encode(PurgeMark mark) {
    CRC32C checksum = new CRC32C();
    checksum.update(
        ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES)
            .putLong(partition.topicId().mostSignificantBits())
            .putLong(partition.topicId().leastSignificantBits())
            .putInt(partition.partition())
            .putLong(mark.offset())
            .putLong(mark.id())
            .flip());
    return ByteBuffer.allocate(BYTES)
        .putLong(mark.offset())
        .putLong(mark.id())
        .putInt((int) checksum.getValue())
        .flip();
  }
}
