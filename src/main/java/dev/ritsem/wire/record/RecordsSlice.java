package dev.ritsem.wire.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * Consecutive record batches to send, in a segment file or in memory. They do not change before the
 * release. The receiver {@link #release releases} a slice exactly once, after the last byte was
 * sent or the attempt has failed; until then the file stays open.
 */
public interface RecordsSlice {
  /** A slice without a byte. */
  RecordsSlice EMPTY = new MemoryRecordsSlice(ByteBuffer.allocate(0));

  int sizeInBytes();

  /** Whether the bytes take memory of this node until the release; those of files do not. */
  boolean isInMemory();

  /**
   * Sends some of the bytes, as many as the channel takes now.
   *
   * @param position first byte to send, counted from the slice's beginning
   * @return how many bytes went out; 0 if the channel takes none now
   * @throws java.io.EOFException if the file no longer holds bytes that it must hold: the caller
   *     closes the connection, because trying again would spin
   */
  long transferTo(WritableByteChannel channel, long position) throws IOException;

  /**
   * All bytes on the heap or in memory that stays valid after {@link #release}; for readers in this
   * JVM.
   */
  ByteBuffer toByteBuffer() throws IOException;

  /**
   * Copies bytes to the buffer's position, as many as it has room for; where a transfer is not
   * possible or not worth it.
   *
   * @param from first byte to copy, counted from the slice's beginning
   */
  void copyTo(ByteBuffer target, int from) throws IOException;

  /**
   * A slice with the first bytes of this one, which it replaces: only the new one is released.
   *
   * @param bytes as many as some whole batches have
   */
  RecordsSlice first(int bytes);

  void release();
}
