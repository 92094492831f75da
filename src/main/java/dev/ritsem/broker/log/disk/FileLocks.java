package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * The lock files that this process holds. When a process closes any channel to a file, Linux
 * releases all its locks on that file. So a file that is locked here is never opened again.
 *
 * <p>A lock file names its holder: the process id and a description.
 */
final class FileLocks {
  private static final int HOLDER_BYTES_MAX = 1_024;

  /** By the file's real path; guarded by this class's lock. */
  private static final Map<Path, Held> HELD = new HashMap<>();

  private static final class Held {
    private final FileChannel channel;
    private final boolean shared;
    private final String holder;
    private int users = 1;

    Held(FileChannel channel, boolean shared, String holder) {
      this.channel = channel;
      this.shared = shared;
      this.holder = holder;
    }
  }

  private FileLocks() {}

  /**
   * Takes a lock; closing the result gives it back.
   *
   * @param shared a shared lock excludes only exclusive ones
   * @param holder description of this process, which replaces the content of the file; empty to
   *     keep the content
   * @throws FileLockedException if another holder excludes this one
   */
  static synchronized AutoCloseable take(Path file, boolean shared, String holder)
      throws IOException {
    Path key = file.toAbsolutePath().resolveSibling(".").toRealPath().resolve(file.getFileName());
    Held known = HELD.get(key);
    if (known != null) {
      if (!shared || !known.shared) {
        throw new FileLockedException(key, "this process (" + known.holder + ")");
      }
      known.users++;
    } else {
      HELD.put(key, new Held(open(key, shared, holder), shared, holder));
    }
    return () -> release(key);
  }

  private static synchronized void release(Path key) throws IOException {
    Held known = HELD.get(key);
    if (known != null && --known.users == 0) {
      HELD.remove(key);
      known.channel.close();
    }
  }

  private static FileChannel open(Path file, boolean shared, String holder) throws IOException {
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
      if (lock == null) {
        throw new FileLockedException(file, holderNamedIn(channel));
      }
      if (!holder.isEmpty()) {
        String text = ProcessHandle.current().pid() + " " + holder;
        channel.truncate(0);
        channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
      }
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw new FileLockedException(file, "this process");
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  // Names the last process that shared the lock; it may have ended since.
  private static String holderNamedIn(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(HOLDER_BYTES_MAX);
    channel.read(bytes, 0);
    String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    int space = text.indexOf(' ');
    boolean named = space > 0 && text.substring(0, space).chars().allMatch(Character::isDigit);
    return named && ProcessHandle.of(Long.parseLong(text.substring(0, space))).isPresent()
        ? "process %s (%s)".formatted(text.substring(0, space), text.substring(space + 1))
        : "another process";
  }
}
