package dev.ritsem.broker.http;

import java.io.ByteArrayOutputStream;

/** The body of a response while it is built, which is before the memory budget knows of it. */
final class ResponseBytes extends ByteArrayOutputStream {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  @Override
  public synchronized void write(int one) {
    checkRoom(1);
    super.write(one);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    checkRoom(length);
    super.write(bytes, from, length);
  }

  private void checkRoom(int more) {
    if (more > BYTES_MAX - size()) {
      throw HttpException.responseTooLarge();
    }
  }
}
