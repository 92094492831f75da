package dev.ritsem.broker.keyindex;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file with one sorted entry for each offset of a range. It consists of blocks that
 * end with a checksum. The checksum also covers the file's name and the block's number, so a block
 * in the wrong place is invalid too.
 *
 * @param toOffset exclusive
 * @param leaderEpoch of the last record, which identifies the log's history up to there
 */
record KeyRun(long fromOffset, long toOffset, int leaderEpoch) {
  static final int BLOCK_BYTES = 4096;
  static final int BLOCK_ENTRIES = (BLOCK_BYTES - Integer.BYTES) / KeyEntry.BYTES;

  private static final Pattern NAME =
      Pattern.compile(
          "0*(\\d{1,18})-0*(\\d{1,18})-(-?\\d{1,9})" + Pattern.quote(LogFileNames.KEY_RUN));

  /** A run that must be rebuilt from the log. */
  static final class UnreadableRunException extends IOException {
    private static final long serialVersionUID = 1L;

    final long fromOffset;

    UnreadableRunException(KeyRun run, IOException cause) {
      super("the key index file %s is unreadable: %s".formatted(run.name(), cause), cause);
      this.fromOffset = run.fromOffset;
    }
  }

  static Optional<KeyRun> named(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(
            new KeyRun(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3))))
        : Optional.empty();
  }

  String name() {
    return LogFileNames.of(fromOffset, "-")
        + LogFileNames.of(toOffset, "-")
        + leaderEpoch
        + LogFileNames.KEY_RUN;
  }

  long size() {
    return toOffset - fromOffset;
  }

  /** Writes the entries of one block. Only the last block may have fewer than the maximum. */
  void write(DiskFile file, long number, List<KeyEntry> entries) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    entries.forEach(entry -> entry.writeTo(block));
    block.putInt(checksum(block, block.position(), number));
    file.write(block.flip(), number * BLOCK_BYTES);
  }

  private int checksum(ByteBuffer block, int bytes, long number) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(4 * Long.BYTES)
            .putLong(fromOffset)
            .putLong(toOffset)
            .putLong(leaderEpoch)
            .putLong(number)
            .flip());
    crc.update(block.slice(0, bytes));
    return (int) crc.getValue();
  }

  /** A reader that opens the file when it needs a block, also again after {@link #close}. */
  final class RunReader implements SortedEntries, Closeable {
    private final Disk disk;
    private final Path path;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private @Nullable DiskFile file;

    /** The number of the verified block in the buffer; -1 if there is none. */
    private long loaded = -1;

    RunReader(Disk disk, Path directory) {
      this.disk = disk;
      this.path = directory.resolve(name());
    }

    @Override
    public long size() {
      return KeyRun.this.size();
    }

    @Override
    public KeyEntry get(long index) throws IOException {
      if (index / BLOCK_ENTRIES != loaded) {
        try {
          load(index / BLOCK_ENTRIES);
        } catch (IOException e) {
          throw FileFaults.isPassing(e) ? e : new UnreadableRunException(KeyRun.this, e);
        }
      }
      return KeyEntry.at(block, (int) (index % BLOCK_ENTRIES));
    }

    private void load(long number) throws IOException {
      loaded = -1;
      if (file == null) {
        file = disk.openForReading(path);
      }
      int bytes = KeyEntry.BYTES * (int) Math.min(BLOCK_ENTRIES, size() - number * BLOCK_ENTRIES);
      if (file.read(block.clear(), number * BLOCK_BYTES) < bytes + Integer.BYTES
          || block.getInt(bytes) != checksum(block, bytes, number)) {
        throw new CorruptFileException(
            path, "block " + number + " is incomplete or has a wrong checksum");
      }
      loaded = number;
    }

    @Override
    public void close() throws IOException {
      DiskFile open = file;
      file = null;
      if (open != null) {
        open.close();
      }
    }
  }
}
