package dev.ritsem.wire.schema;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Numbers as Avro and Protobuf write them: seven bits a byte, and the sign in the lowest one. */
public final class ZigZag {
  private static final int LONG_BITS = 64;

  private ZigZag() {}

  public static void writeLong(long value, ByteArrayOutputStream out) {
    long left = (value << 1) ^ (value >> (LONG_BITS - 1));
    while ((left & ~0x7fL) != 0) {
      out.write((int) ((left & 0x7f) | 0x80));
      left >>>= 7;
    }
    out.write((int) left);
  }

  /**
   * Reads a number.
   *
   * @throws IOException if it has more than 64 bits
   */
  static long readLong(ByteBuffer in) throws IOException {
    long value = 0;
    for (int shift = 0; shift < LONG_BITS; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new IOException("a number has more than 64 bits");
  }

  /**
   * Reads a number.
   *
   * @throws IOException if it has more than 32 bits
   */
  public static int readInt(ByteBuffer in) throws IOException {
    long value = readLong(in);
    if (value != (int) value) {
      throw new IOException("a number has more than 32 bits");
    }
    return (int) value;
  }
}
