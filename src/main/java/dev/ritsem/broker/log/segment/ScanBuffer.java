package dev.ritsem.broker.log.segment;

import java.nio.ByteBuffer;

/**
 * A direct buffer for reading whole segments, which saves a copy of every byte. Each thread that
 * blocks on disks keeps one, and uses it for one scan at a time.
 */
public final class ScanBuffer {
  private static final ThreadLocal<ByteBuffer> BUFFERS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BatchScanner.CHECKSUM_BUFFER_BYTES));

  private ScanBuffer() {}

  public static ByteBuffer ofThisThread() {
    return BUFFERS.get();
  }
}
