package dev.ritsem.log;

import java.nio.ByteBuffer;

/**
 * A direct buffer for reading whole segments, which saves a copy of every byte. Each thread that
 * blocks on disks keeps one, and uses it for one scan at a time.
 */
final class ScanBuffer {
  private static final ThreadLocal<ByteBuffer> BUFFERS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BatchScanner.CHECKSUM_BUFFER_BYTES));

  private ScanBuffer() {}

  static ByteBuffer ofThisThread() {
    return BUFFERS.get();
  }
}
