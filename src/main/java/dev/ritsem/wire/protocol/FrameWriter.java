package dev.ritsem.wire.protocol;

import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * Serialises one message into one buffer. In responses small record slices are copied into it;
 * large ones are only stored with their positions.
 */
final class FrameWriter implements Writable {
  /**
   * Record slices up to this size are copied into a response. Otherwise each of them would need two
   * more system calls, and the client would wake up for each part.
   */
  static final int COPIED_BYTES_MAX = 8_192;

  private static final int[] NO_POSITIONS = {};

  private final ByteBuffer buffer;
  private final int start;
  private final boolean copyRecords;
  private List<RecordsSlice> slices = List.of();
  private int[] positions = NO_POSITIONS;

  private FrameWriter(ByteBuffer buffer, boolean copyRecords) {
    this.buffer = buffer;
    this.start = buffer.position();
    this.copyRecords = copyRecords;
  }

  /** Writes from the buffer's position on, and notes large record slices. */
  static FrameWriter notingSlices(ByteBuffer buffer) {
    return new FrameWriter(buffer, false);
  }

  /** Writes from the buffer's position on, records too. */
  static FrameWriter copyingRecords(ByteBuffer buffer) {
    return new FrameWriter(buffer, true);
  }

  @Override
  public void writeByte(byte value) {
    buffer.put(value);
  }

  @Override
  public void writeShort(short value) {
    buffer.putShort(value);
  }

  @Override
  public void writeInt(int value) {
    buffer.putInt(value);
  }

  @Override
  public void writeLong(long value) {
    buffer.putLong(value);
  }

  @Override
  public void writeDouble(double value) {
    buffer.putDouble(value);
  }

  @Override
  public void writeByteArray(byte[] value) {
    buffer.put(value);
  }

  @Override
  public void writeByteBuffer(ByteBuffer value) {
    buffer.put(value.duplicate());
  }

  @Override
  public void writeUnsignedVarint(int value) {
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      buffer.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    buffer.put((byte) rest);
  }

  @Override
  public void writeVarint(int value) {
    writeUnsignedVarint((value << 1) ^ (value >> 31));
  }

  @Override
  public void writeVarlong(long value) {
    long rest = (value << 1) ^ (value >> 63);
    while ((rest & ~0x7fL) != 0) {
      buffer.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    buffer.put((byte) rest);
  }

  @Override
  public void writeRecords(BaseRecords records) {
    if (!copyRecords && records instanceof WireRecords wire) {
      if (isCopied(wire)) {
        copy(wire.slice());
      } else {
        note(wire.slice());
      }
    } else {
      buffer.put(WireRecords.bytesOf(records));
    }
  }

  /** Whether a response contains the bytes of these records instead of their slice. */
  static boolean isCopied(WireRecords records) {
    return records.sizeInBytes() <= COPIED_BYTES_MAX;
  }

  private void copy(RecordsSlice slice) {
    int end = buffer.position() + slice.sizeInBytes();
    int limit = buffer.limit();
    try {
      slice.copyTo(buffer.limit(end), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    buffer.limit(limit);
    slice.release();
  }

  private void note(RecordsSlice slice) {
    if (positions.length == slices.size()) {
      positions = Arrays.copyOf(positions, Math.max(4, 2 * positions.length));
    }
    if (slices.isEmpty()) {
      slices = new ArrayList<>(4);
    }
    positions[slices.size()] = buffer.position() - start;
    slices.add(slice);
  }

  /** The written bytes, with their length in the first 4 bytes. */
  EncodedResponse finish() {
    int sliceBytes = 0;
    for (RecordsSlice slice : slices) {
      sliceBytes = Math.addExact(sliceBytes, slice.sizeInBytes());
    }
    int inlineBytes = buffer.position() - start;
    int total = Math.addExact(inlineBytes, sliceBytes);
    buffer.putInt(start, total - Integer.BYTES);
    return new EncodedResponse(buffer.flip().position(start), slices, positions, total);
  }
}
