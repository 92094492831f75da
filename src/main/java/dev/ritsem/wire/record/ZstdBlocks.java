package dev.ritsem.wire.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Limits the frames and compressed blocks of zstd (RFC 8878), by their headers alone. A block of 16
 * bytes can make the decoder build three tables, which takes as long as 4 KB of output. Invalid
 * input ends the count, and is left to the decoder.
 */
final class ZstdBlocks {
  /** About 120 ms of the slowest ones. An encoder makes one for up to 128 KB of records. */
  private static final int BLOCKS_MAX = 32_768;

  /** A batch may have a further block for so many of its bytes. */
  private static final int BYTES_PER_FURTHER_BLOCK = 1024;

  private static final int MAGIC = 0xFD2FB528;
  private static final int SKIPPABLE_MAGIC = 0x184D2A50;
  private static final int SKIPPABLE_MASK = 0xFFFFFFF0;

  /** A skippable frame's header; every other frame is longer. */
  private static final int FRAME_BYTES_MIN = 8;

  private static final int SINGLE_SEGMENT_FLAG = 0x20;
  private static final int CHECKSUM_FLAG = 0x04;
  private static final int BLOCK_HEADER_BYTES = 3;
  private static final int RUN_BLOCK = 1;
  private static final int COMPRESSED_BLOCK = 2;

  private final ByteBuffer input;
  private final int blocksMax;
  private int blocks;

  private ZstdBlocks(ByteBuffer compressed) {
    this.input = compressed.slice().order(ByteOrder.LITTLE_ENDIAN);
    this.blocksMax = BLOCKS_MAX + input.remaining() / BYTES_PER_FURTHER_BLOCK;
  }

  /** Checks the bytes from the buffer's position to its limit. */
  static void check(ByteBuffer compressed) throws DecompressionLimitException {
    if (compressed.remaining() > BLOCKS_MAX) {
      new ZstdBlocks(compressed).countFrames();
    }
  }

  private void countFrames() throws DecompressionLimitException {
    while (input.remaining() >= FRAME_BYTES_MIN) {
      count();
      int magic = input.getInt();
      if (magic == MAGIC) {
        int descriptor = Byte.toUnsignedInt(input.get());
        skip(headerBytesAfter(descriptor));
        countBlocks();
        skip((descriptor & CHECKSUM_FLAG) == 0 ? 0 : Integer.BYTES);
      } else if ((magic & SKIPPABLE_MASK) == SKIPPABLE_MAGIC) {
        skip(Integer.toUnsignedLong(input.getInt()));
      } else {
        return;
      }
    }
  }

  private static int headerBytesAfter(int descriptor) {
    int windowBytes = (descriptor & SINGLE_SEGMENT_FLAG) == 0 ? 1 : 0;
    int dictionaryIdBytes = (1 << (descriptor & 3)) / 2;
    int sizeFlag = descriptor >> 6;
    int contentSizeBytes = sizeFlag == 0 ? 1 - windowBytes : 1 << sizeFlag;
    return windowBytes + dictionaryIdBytes + contentSizeBytes;
  }

  private void countBlocks() throws DecompressionLimitException {
    boolean isLast = false;
    while (!isLast && input.remaining() >= BLOCK_HEADER_BYTES) {
      int header = Short.toUnsignedInt(input.getShort()) | (Byte.toUnsignedInt(input.get()) << 16);
      isLast = (header & 1) != 0;
      int type = (header >> 1) & 3;
      if (type == COMPRESSED_BLOCK) {
        count();
      }
      skip(type == RUN_BLOCK ? 1 : header >> 3);
    }
  }

  private void count() throws DecompressionLimitException {
    if (++blocks > blocksMax) {
      throw new DecompressionLimitException(blocksMax, "blocks and frames");
    }
  }

  private void skip(long bytes) {
    input.position(input.position() + (int) Math.min(bytes, input.remaining()));
  }
}
