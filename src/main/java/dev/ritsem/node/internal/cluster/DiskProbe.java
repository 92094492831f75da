package dev.ritsem.node.internal.cluster;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small write that shows how quickly the disk of a log directory responds. It overwrites a block
 * in place, so that its flush does not wait for the file system's journal, and with it for other
 * files. The file has no name while it is open. Used by one thread at a time.
 */
final class DiskProbe implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
  private static final String NAME = ".disk-probe";
  private static final int BLOCK_BYTES = 4_096;

  private final Disk disk;
  private final Path path;
  private @Nullable DiskFile file;

  DiskProbe(Disk disk, Path directory) {
    this.disk = disk;
    this.path = directory.resolve(NAME);
  }

  /** Writes and flushes. Blocks. A disk that fails is not slow; its logs notice the failure. */
  void run() {
    try {
      DiskFile open = file;
      if (open == null) {
        open = disk.open(path);
        file = open;
        disk.delete(path);
      }
      open.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
      open.force();
    } catch (IOException e) {
      LOG.debug("Cannot write {}", path, e);
    }
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.debug("Cannot close {}", path, e);
    }
  }
}
