package dev.ritsem.broker.http;

import dev.ritsem.base.limit.OperationLimit;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;

/** The body of a response while it is built, which is before the memory budget knows of it. */
final class ResponseBytes extends OutputStream {
  private static final long BYTES_MAX = OperationLimit.HTTP_RESPONSE.bytes();

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  @Override
  public void write(int one) {
    checkRoom(1);
    written.write(one);
  }

  @Override
  public void write(byte[] bytes, int from, int length) {
    checkRoom(length);
    written.write(bytes, from, length);
  }

  byte[] toByteArray() {
    return written.toByteArray();
  }

  private void checkRoom(int more) {
    if (more > BYTES_MAX - written.size()) {
      throw HttpException.responseTooLarge();
    }
  }
}
