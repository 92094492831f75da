package dev.ritsem.base.limit;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.function.Supplier;

/** The body of a response while it is built, which is before the memory budget knows of it. */
public final class ResponseBytes extends OutputStream {
  private static final long BYTES_MAX = OperationLimit.HTTP_RESPONSE.bytes();

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final Supplier<RuntimeException> tooLarge;

  /**
   * @param tooLarge is thrown by a write beyond {@link OperationLimit#HTTP_RESPONSE}
   */
  public ResponseBytes(Supplier<RuntimeException> tooLarge) {
    this.tooLarge = tooLarge;
  }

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

  public byte[] toByteArray() {
    return written.toByteArray();
  }

  private void checkRoom(int more) {
    if (more > BYTES_MAX - written.size()) {
      throw tooLarge.get();
    }
  }
}
