package dev.ritsem.broker.log.disk;

import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.client.KeyedTopic.Entry;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The machine's file system, through {@code java.nio}. A thread that is interrupted while it uses a
 * channel closes it (that is how {@link FileChannel} is), so the threads that use a log must not be
 * interrupted.
 */
public enum NioDisk implements Disk {
  INSTANCE;

  @Override
  public DiskFile open(Path file) throws IOException {
    return new NioFile(
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  @Override
  public DiskFile openForReading(Path file) throws IOException {
    return new NioFile(FileChannel.open(file, StandardOpenOption.READ));
  }

  @Override
  public KeptFiles keptFiles() {
    return KeptFiles.OF_PROCESS;
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public long sizeOf(Path file) throws IOException {
    Entry entry = entry(file);
    return entry == null ? -1 : entry.sizeInBytes();
  }

  @Override
  public Optional<Object> identityOf(Path file) throws IOException {
    try {
      return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public ByteBuffer map(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      // The mapping outlives the channel.
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    }
  }

  @Override
  public List<Entry> list(Path directory) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory)) {
      for (Path path : paths) {
        Entry entry = entry(path);
        if (entry != null) {
          entries.add(entry);
        }
      }
    }
    return entries;
  }

  /** Null if the file was deleted after it had been listed. */
  private static @Nullable Entry entry(Path path) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
      return new Entry(
          path, attributes.isDirectory() ? 0 : attributes.size(), attributes.isDirectory());
    } catch (NoSuchFileException deleted) {
      return null;
    }
  }

  @Override
  public boolean isLink(Path path) {
    return Files.isSymbolicLink(path);
  }

  @Override
  public long lastModifiedMs(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toMillis();
  }

  @Override
  public void setLastModifiedMs(Path file, long ms) throws IOException {
    Files.setLastModifiedTime(file, FileTime.fromMillis(ms));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    // The JDK finds out that it exists by an exception, which takes longer than the system call.
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
  }

  @Override
  public void closeToOthers(Path path) {
    PrivateFiles.closeToOthers(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Of all ways to name a file, only a hard link fails in one step if the name is taken. */
  @Override
  public boolean renameIfAbsent(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (FileAlreadyExistsException taken) {
      return false;
    }
    Files.delete(from);
    return true;
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.deleteIfExists(path);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public Path realPath(Path directory) throws IOException {
    return directory.toRealPath();
  }

  @Override
  public AutoCloseable lock(Path file, boolean shared, String holder) throws IOException {
    return FileLocks.take(file, shared, holder);
  }

  @Override
  public Space space(Path path) throws IOException {
    FileStore store = Files.getFileStore(path);
    return new Space(store.getTotalSpace(), store.getUsableSpace());
  }

  /** A file of the machine's file system. */
  private record NioFile(FileChannel channel) implements DiskFile {
    private static final int HEAP_PIECE_BYTES = 1 << 20;

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      long at = position;
      while (source.hasRemaining()) {
        int written = channel.write(pieceOf(source), at);
        if (written <= 0) {
          throw new EOFException("no bytes were written at position " + at);
        }
        source.position(source.position() + written);
        at += written;
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      long at = position;
      while (target.hasRemaining()) {
        int read = channel.read(pieceOf(target), at);
        if (read < 0) {
          break;
        }
        target.position(target.position() + read);
        at += read;
      }
      return (int) (at - position);
    }

    /** The JDK passes heap bytes through a direct buffer of their size, which the thread keeps. */
    private static ByteBuffer pieceOf(ByteBuffer bytes) {
      int count =
          bytes.isDirect() ? bytes.remaining() : Math.min(HEAP_PIECE_BYTES, bytes.remaining());
      return bytes.slice(bytes.position(), count);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      return channel.transferTo(position, count, target);
    }

    /**
     * Transfers the bytes to /dev/null, which on Linux costs a sixth of reading them. Elsewhere
     * they are read.
     */
    @Override
    public void force() throws IOException {
      channel.force(false);
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
