package dev.ritsem.broker.tier.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.Objects;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/**
 * A range of an object, read from the connection as it arrives. After a broken connection it goes
 * on where it was: an object never changes.
 *
 * <p>A long range is requested in growing pieces. A reader often needs only the first records, and
 * then closes the stream: a connection with the rest of a long response cannot be used again.
 */
final class S3Download extends InputStream {
  private static final int WHOLE_BYTES_MAX = 4 << 20;

  /** Enough for what a consumer fetches by default, from a position that an index has named. */
  private static final int FIRST_PIECE_BYTES = (1 << 20) + (128 << 10);

  private static final int PIECE_BYTES_MAX = 1 << 30;
  private static final int GROWTH = 4;
  private static final int BREAKS_MAX = 3;

  /** Requests a range of the object. */
  interface Ranges {
    InputStream open(long position, int length) throws RemoteStorageException;
  }

  private final String name;
  private final Ranges ranges;
  private final long end;
  private long position;
  private InputStream piece = InputStream.nullInputStream();
  private long pieceEnd;
  private int pieceBytes;
  private int breaks;

  private S3Download(String name, Ranges ranges, long position, long length) {
    this.name = name;
    this.ranges = ranges;
    this.position = position;
    this.pieceEnd = position;
    this.end = position + length;
    this.pieceBytes = length <= WHOLE_BYTES_MAX ? WHOLE_BYTES_MAX : FIRST_PIECE_BYTES;
  }

  /** Requests the first piece, so a missing object is reported here. */
  static S3Download begin(String name, Ranges ranges, long position, long length)
      throws RemoteStorageException {
    S3Download download = new S3Download(name, ranges, position, length);
    if (length > 0) {
      download.requestPiece();
    }
    return download;
  }

  private void requestPiece() throws RemoteStorageException {
    int length = (int) Math.min(pieceBytes, end - position);
    piece = ranges.open(position, length);
    pieceEnd = position + length;
    pieceBytes = (int) Math.min(PIECE_BYTES_MAX, (long) GROWTH * pieceBytes);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int count) throws IOException {
    Objects.checkFromIndexSize(offset, count, target.length);
    if (count == 0) {
      return 0;
    }
    while (position < end) {
      // Sockets do not notice interrupts.
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the download of " + name + " from S3 was interrupted");
      }
      if (position == pieceEnd) {
        nextPiece();
      }
      try {
        return readPiece(target, offset, count);
      } catch (IOException e) {
        if (e instanceof SocketTimeoutException || ++breaks > BREAKS_MAX) {
          throw new IOException(
              String.format(
                  Locale.ROOT,
                  "the download of %s from S3 failed at byte %,d: %s",
                  name,
                  position,
                  e),
              e);
        }
        pieceEnd = position;
      }
    }
    return -1;
  }

  private void nextPiece() throws IOException {
    piece.close();
    try {
      requestPiece();
    } catch (RemoteResourceNotFoundException e) {
      throw new EOFException(
          String.format(
              Locale.ROOT, "%s has no data at position %,d: %s", name, position, e.getMessage()));
    } catch (RemoteStorageException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private int readPiece(byte[] target, int offset, int count) throws IOException {
    int read = piece.read(target, offset, (int) Math.min(count, pieceEnd - position));
    if (read < 0) {
      throw new EOFException(
          String.format(Locale.ROOT, "the S3 response ended %,d bytes early", pieceEnd - position));
    }
    position += read;
    return read;
  }

  @Override
  public void close() throws IOException {
    position = end;
    piece.close();
  }
}
