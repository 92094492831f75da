package dev.ritsem.broker.tier.storage;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/** Parts of files and arrays, one after the other, that can be read more than once. */
public final class ByteSource {
  static final ByteSource EMPTY = new ByteSource(List.of());

  private final List<Piece> pieces;
  private final long length;

  private ByteSource(List<Piece> pieces) {
    this.pieces = List.copyOf(pieces);
    this.length = pieces.stream().mapToLong(Piece::length).sum();
  }

  private interface Opener {
    InputStream open(long position) throws IOException;
  }

  private record Piece(Opener opener, long position, long length) {}

  public static ByteSource of(byte[] bytes) {
    return wrap(ByteBuffer.wrap(bytes.clone()));
  }

  /** The remaining bytes of a heap buffer, which must not change any more. */
  public static ByteSource wrap(ByteBuffer bytes) {
    byte[] array = bytes.array();
    return new ByteSource(
        List.of(
            new Piece(
                position ->
                    new ByteArrayInputStream(array, (int) position, array.length - (int) position),
                (long) bytes.arrayOffset() + bytes.position(),
                bytes.remaining())));
  }

  /** The file with the length that it has now. */
  static ByteSource of(Disk disk, Path file) throws IOException {
    try (DiskFile opened = disk.openForReading(file)) {
      return of(disk, file, opened.size());
    }
  }

  /** The file with the length that it should have. */
  static ByteSource of(Disk disk, Path file, long length) {
    return new ByteSource(
        List.of(
            new Piece(position -> new FileStream(disk.openForReading(file), position), 0, length)));
  }

  public static ByteSource join(List<ByteSource> sources) {
    return new ByteSource(sources.stream().flatMap(source -> source.pieces.stream()).toList());
  }

  public long length() {
    return length;
  }

  /** A part of these bytes. */
  ByteSource slice(long position, long sliceLength) {
    Objects.checkFromIndexSize(position, sliceLength, length);
    List<Piece> parts = new ArrayList<>();
    long skip = position;
    long missing = sliceLength;
    for (Piece piece : pieces) {
      long count = Math.min(missing, piece.length() - skip);
      if (count > 0) {
        parts.add(new Piece(piece.opener(), piece.position() + skip, count));
        missing -= count;
      }
      skip = Math.max(0, skip - piece.length());
    }
    return new ByteSource(parts);
  }

  /** All bytes. Reading fails if a file has become shorter. */
  InputStream open() {
    return new Reading(pieces.iterator());
  }

  int crc32c() throws IOException {
    try (CheckedInputStream bytes = new CheckedInputStream(open(), new CRC32C())) {
      bytes.transferTo(OutputStream.nullOutputStream());
      return (int) bytes.getChecksum().getValue();
    }
  }

  @Override
  public String toString() {
    return length + " bytes";
  }

  private static final class FileStream extends InputStream {
    private final DiskFile file;
    private long position;

    FileStream(DiskFile file, long position) {
      this.file = file;
      this.position = position;
    }

    @Override
    public int read() throws IOException {
      return readOne(this);
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
      int read = file.read(ByteBuffer.wrap(target, offset, count), position);
      position += read;
      return read == 0 && count > 0 ? -1 : read;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private static int readOne(InputStream stream) throws IOException {
    byte[] one = new byte[1];
    return stream.read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  private static final class Reading extends InputStream {
    private final Iterator<Piece> following;
    private @Nullable InputStream current;
    private long remaining;

    Reading(Iterator<Piece> pieces) {
      this.following = pieces;
    }

    @Override
    public int read() throws IOException {
      return readOne(this);
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, target.length);
      if (count == 0) {
        return 0;
      }
      while (remaining == 0) {
        close();
        if (!following.hasNext()) {
          return -1;
        }
        Piece next = following.next();
        current = next.opener().open(next.position());
        remaining = next.length();
      }
      if (current == null) {
        throw new IOException("the stream is closed");
      }
      int read = current.read(target, offset, (int) Math.min(count, remaining));
      if (read < 0) {
        throw new EOFException(
            String.format(Locale.ROOT, "the file is %,d bytes shorter than expected", remaining));
      }
      remaining -= read;
      return read;
    }

    @Override
    public void close() throws IOException {
      if (current != null) {
        current.close();
        current = null;
      }
    }
  }
}
