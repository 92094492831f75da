package dev.ritsem.testkit;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.KeptFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Injects disk faults into a test node. A failed disk rejects writes but still allows reads, like a
 * file system that was remounted read-only. Thread-safe.
 */
public final class FailingDisk {
  private final Disk disk;
  private volatile boolean failed;
  private volatile boolean full;

  /** The name of the directory below which the disk fails; empty for everywhere. */
  private volatile String where = "";

  FailingDisk(Disk disk) {
    this.disk = disk;
  }

  /** Makes all writes fail. */
  public void fail() {
    fail("");
  }

  /**
   * Makes writes fail only under the directory with this name, such as one entry of {@code
   * log.dirs}.
   */
  public void fail(String directory) {
    where = directory;
    failed = true;
  }

  /** Makes the disk report no free space. Within a second the node refuses new records. */
  public void fill() {
    full = true;
  }

  /** Clears all disk faults. Restart the node if one of its writes has failed. */
  public void repair() {
    failed = false;
    full = false;
  }

  boolean hasFailed() {
    return failed;
  }

  private void checkTakes(Path path) throws IOException {
    if (failed && (where.isEmpty() || lies(path, where))) {
      throw new IOException(path + ": Input/output error (disk failure injected by the test)");
    }
  }

  private static boolean lies(Path path, String directory) {
    for (Path part : path) {
      if (part.toString().equals(directory)) {
        return true;
      }
    }
    return false;
  }

  /** The disk as the node sees it. */
  Disk view() {
    return new View();
  }

  private final class View implements Disk {
    @Override
    public DiskFile open(Path file) throws IOException {
      checkTakes(file);
      return new File(file, disk.open(file));
    }

    @Override
    public DiskFile openForReading(Path file) throws IOException {
      return disk.openForReading(file);
    }

    @Override
    public KeptFiles keptFiles() {
      return disk.keptFiles();
    }

    @Override
    public Optional<Object> identityOf(Path file) throws IOException {
      return disk.identityOf(file);
    }

    @Override
    public boolean exists(Path path) throws IOException {
      return disk.exists(path);
    }

    @Override
    public ByteBuffer map(Path file) throws IOException {
      return disk.map(file);
    }

    @Override
    public List<Entry> list(Path directory) throws IOException {
      return disk.list(directory);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
      return disk.lastModifiedMs(file);
    }

    @Override
    public void setLastModifiedMs(Path file, long ms) throws IOException {
      checkTakes(file);
      disk.setLastModifiedMs(file, ms);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
      checkTakes(directory);
      disk.createDirectories(directory);
    }

    @Override
    public void closeToOthers(Path path) {
      disk.closeToOthers(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      checkTakes(from);
      disk.rename(from, to);
    }

    @Override
    public boolean renameIfAbsent(Path from, Path to) throws IOException {
      checkTakes(from);
      return disk.renameIfAbsent(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
      checkTakes(path);
      disk.delete(path);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
      checkTakes(directory);
      disk.forceDirectory(directory);
    }

    @Override
    public Path realPath(Path directory) throws IOException {
      return disk.realPath(directory);
    }

    @Override
    public AutoCloseable lock(Path file, boolean shared, String holder) throws IOException {
      checkTakes(file);
      return disk.lock(file, shared, holder);
    }

    @Override
    public Space space(Path path) throws IOException {
      Space space = disk.space(path);
      return full ? new Space(space.totalBytes(), 0) : space;
    }
  }

  /** A file that takes nothing more once the disk has failed. */
  private final class File implements DiskFile {
    private final Path path;
    private final DiskFile file;

    File(Path path, DiskFile file) {
      this.path = path;
      this.file = file;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      checkTakes(path);
      file.write(source, position);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      return file.transferTo(position, count, target);
    }

    @Override
    public void force() throws IOException {
      checkTakes(path);
      file.force();
    }

    @Override
    public void truncate(long size) throws IOException {
      checkTakes(path);
      file.truncate(size);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
