package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Replaces a whole small file in one step: the new content is written beside it and takes its name.
 * Whenever the process dies, the old or the new content is there; if the machine dies, that holds
 * only for content that was {@link #force forced}.
 */
public final class AtomicFile {
  private static final int PIECE_BYTES = 32 << 10;

  /** Writes without waiting for the disk: for content that can be made again, or forced later. */
  public static void replace(Disk disk, Path file, ByteBuffer content) throws IOException {
    write(disk, file, target -> target.write(content, 0), /* isDurable= */ false);
  }

  public static void replace(Disk disk, Path file, String content) throws IOException {
    replace(disk, file, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
  }

  /** Writes and waits until content and name survive a crash of the machine. */
  public static void replaceDurably(Disk disk, Path file, String content) throws IOException {
    replaceDurably(disk, file, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
  }

  /** Writes and waits until content and name survive a crash of the machine. */
  public static void replaceDurably(Disk disk, Path file, ByteBuffer content) throws IOException {
    write(disk, file, target -> target.write(content, 0), /* isDurable= */ true);
  }

  /** Replaces a file by the content of another one, piece by piece. */
  public static void copy(Disk disk, DiskFile source, Path file, boolean isDurable)
      throws IOException {
    Content pieces =
        target -> {
          ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
          for (long at = 0; source.read(piece.clear(), at) > 0; at += piece.limit()) {
            target.write(piece.flip(), at);
          }
        };
    write(disk, file, pieces, isDurable);
  }

  private interface Content {
    void writeTo(DiskFile target) throws IOException;
  }

  private static void write(Disk disk, Path file, Content content, boolean isDurable)
      throws IOException {
    Path temporary = LogFileNames.withSuffix(file, LogFileNames.TEMPORARY);
    try (DiskFile target = Removal.openEmpty(disk, temporary)) {
      content.writeTo(target);
      if (isDurable) {
        target.force();
      }
    }
    Removal.rename(disk, temporary, file);
    Path directory = file.getParent();
    if (isDurable && directory != null) {
      disk.forceDirectory(directory);
    }
  }

  /** The same for content that other users of the machine must not read. */
  public static void replaceSecretly(Disk disk, Path file, ByteBuffer content) throws IOException {
    Path temporary = LogFileNames.withSuffix(file, LogFileNames.TEMPORARY);
    disk.open(temporary).close();
    disk.closeToOthers(temporary);
    replaceDurably(disk, file, content);
  }

  /** Makes a file's content survive a crash of the machine. */
  public static void force(Disk disk, Path file) throws IOException {
    try (DiskFile target = disk.openForReading(file)) {
      target.force();
    }
  }

  /** The whole content, big-endian, from position 0. */
  public static ByteBuffer read(Disk disk, Path file) throws IOException {
    try (DiskFile source = disk.openForReading(file)) {
      return readAll(source);
    }
  }

  public static String readText(Disk disk, Path file) throws IOException {
    return StandardCharsets.UTF_8.decode(read(disk, file)).toString();
  }

  /**
   * Reads a file that can be rebuilt, or that a node can do without.
   *
   * @throws NoSuchFileException if there is none
   * @throws CorruptFileException if the disk cannot read its content
   */
  public static ByteBuffer readDerived(Disk disk, Path file) throws IOException {
    try (DiskFile source = disk.openForReading(file)) {
      try {
        return readAll(source);
      } catch (IOException e) {
        throw CorruptFileException.unlessPassing(file, e);
      }
    }
  }

  /** Like {@link #readDerived}, for text. */
  public static String readDerivedText(Disk disk, Path file) throws IOException {
    return StandardCharsets.UTF_8.decode(readDerived(disk, file)).toString();
  }

  private static ByteBuffer readAll(DiskFile source) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(source.size()));
    source.read(content, 0);
    return content.flip();
  }

  private AtomicFile() {}
}
