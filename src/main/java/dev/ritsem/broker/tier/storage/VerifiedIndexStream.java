package dev.ritsem.broker.tier.storage;

import dev.ritsem.broker.log.disk.CorruptFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** The bytes of an index in an object. Its end is an exception unless they have their checksum. */
final class VerifiedIndexStream extends CheckedInputStream {
  private final String object;
  private final int expected;

  VerifiedIndexStream(InputStream index, String object, int expected) {
    super(index, new CRC32C());
    this.object = object;
    this.expected = expected;
  }

  @Override
  public int read() throws IOException {
    return checked(super.read());
  }

  @Override
  public int read(byte[] target, int offset, int count) throws IOException {
    return checked(super.read(target, offset, count));
  }

  private int checked(int result) throws IOException {
    if (result < 0 && (int) getChecksum().getValue() != expected) {
      throw new CorruptFileException(Path.of(object), "checksum mismatch in an index");
    }
    return result;
  }
}
