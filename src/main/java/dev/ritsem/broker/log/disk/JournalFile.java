package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A segment file of a journal, which is written at its end.
 *
 * <p>Invariant: {@code sizeInBytes} is the end of the last complete write. Bytes behind it belong
 * to a write that was not acknowledged, and the next write overwrites them.
 */
public abstract class JournalFile {
  private final Disk disk;
  private final Path path;
  private final DiskFile file;
  private int sizeInBytes;

  /** Opens the file, or creates it. */
  protected JournalFile(Disk disk, Path path) throws IOException {
    this.disk = disk;
    this.path = path;
    this.file = disk.open(path);
  }

  public final int sizeInBytes() {
    return sizeInBytes;
  }

  public final Path path() {
    return path;
  }

  /** False if the file was removed, cut or replaced since it was opened. */
  public final boolean isInPlace() throws IOException {
    long size = disk.sizeOf(path);
    return size >= sizeInBytes && size == file.size();
  }

  /** The whole file, for recovery. */
  public final ByteBuffer readAll() throws IOException {
    return readBytes(0, Math.toIntExact(file.size()));
  }

  protected final ByteBuffer readBytes(int position, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    file.read(bytes, position);
    return bytes.flip();
  }

  /** The exception for data on disk that was valid before. */
  protected final BrokenLogException corrupt(int position) {
    return new BrokenLogException(path, "the entry at position " + position + " is corrupt", null);
  }

  /** Sets the end of the last complete write that the recovery found. */
  public final void recovered(int validBytes) {
    sizeInBytes = validBytes;
  }

  /** Appends bytes and returns their position. They are durable after {@link #force}. */
  public final int append(ByteBuffer bytes) throws IOException {
    int position = sizeInBytes;
    int size = bytes.remaining();
    file.write(bytes, position);
    sizeInBytes += size;
    return position;
  }

  /**
   * Writes the bytes from a position on again. After a failed flush they can still be read, but no
   * later flush would write them.
   */
  public final void rewriteFrom(int position) throws IOException {
    if (position < sizeInBytes) {
      file.write(readBytes(position, sizeInBytes - position), position);
    }
  }

  public final void force() throws IOException {
    file.force();
  }

  /** Truncates the file; durable on return. */
  public final void truncate(int position) throws IOException {
    Removal.destroyFrom(file, position);
    file.force();
    sizeInBytes = position;
  }

  /** Removes the remains of an incomplete write, which no other will overwrite. */
  public final void seal() throws IOException {
    if (file.size() > sizeInBytes) {
      truncate(sizeInBytes);
    }
  }

  public final void close() throws IOException {
    file.close();
  }

  public final void delete() throws IOException {
    file.close();
    Removal.destroy(disk, path);
  }

  @Override
  public final String toString() {
    return path.toString();
  }
}
