package dev.ritsem.wire.record;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.xerial.snappy.Snappy;

/**
 * Reads snappy as Kafka's clients write it: either the framing of the Java library (a 16-byte
 * header, then blocks, each behind its length) or, as librdkafka does, one bare block. Several
 * framed streams may follow each other.
 *
 * <p>The library's own reader allocates what a block's length prefix and its header announce, which
 * can be 2 GiB for ten bytes of input. This one checks both against the bytes that are there.
 */
final class SnappyInput extends InputStream {
  private static final long FRAMING_MAGIC = 0x82534E4150505900L;
  private static final int FRAMING_HEADER_BYTES = 16;
  private static final int FRAMING_VERSION_MIN = 1;

  /** The first half of the magic number, where the length of a block could be. */
  private static final int NEXT_STREAM = (int) (FRAMING_MAGIC >>> Integer.SIZE);

  /**
   * No block can hold more than this many times its size: the densest element of the format turns 3
   * bytes into 64.
   */
  private static final int EXPANSION_MAX = 22;

  private static final byte[] NOTHING = {};

  private final ByteBuffer input;
  private final long bytesMax;
  private final boolean framed;
  private byte[] copy = NOTHING;
  private byte[] block = NOTHING;
  private int blockPosition;
  private int blockLimit;

  SnappyInput(ByteBuffer input, long bytesMax) throws IOException {
    this.bytesMax = bytesMax;
    this.input = input;
    this.framed = skipHeader(input);
  }

  /** Whether a framed stream begins here; then its header is read. */
  private static boolean skipHeader(ByteBuffer input) throws IOException {
    if (input.remaining() < FRAMING_HEADER_BYTES
        || input.getLong(input.position()) != FRAMING_MAGIC) {
      return false;
    }
    int version = input.getInt(input.position() + Long.BYTES);
    if (version < FRAMING_VERSION_MIN) {
      throw new IOException("unsupported snappy framing version " + version);
    }
    input.position(input.position() + FRAMING_HEADER_BYTES);
    return true;
  }

  @Override
  public int read() throws IOException {
    return fill() ? block[blockPosition++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, blockLimit - blockPosition);
    System.arraycopy(block, blockPosition, target, offset, count);
    blockPosition += count;
    return count;
  }

  /** Whether there is at least one more byte; decompresses the next block if need be. */
  private boolean fill() throws IOException {
    while (blockPosition == blockLimit) {
      int length = findBlock();
      if (length == 0) {
        return false;
      }
      nextBlock(length);
    }
    return true;
  }

  /** Moves to the next block, and returns its compressed length; 0 at the end. */
  private int findBlock() throws IOException {
    while (framed && isAtNextStream()) {
      if (!skipHeader(input)) {
        throw new IOException("corrupt header between snappy streams");
      }
    }
    return framed && input.hasRemaining() ? nextLength() : input.remaining();
  }

  /** See {@link Compression#inflatedAtOnce}. Decompresses nothing. */
  static long largestBlock(ByteBuffer compressed) {
    ByteBuffer input = compressed.duplicate();
    long largest = 0;
    try {
      SnappyInput blocks = new SnappyInput(input, 0);
      while (mayBeLarge(input.remaining())) {
        int length = blocks.findBlock();
        if (mayBeLarge(length)) {
          // A block begins with its size.
          long size = ByteUtils.readUnsignedVarint(input.duplicate());
          long sizeMax =
              Math.min((long) length * EXPANSION_MAX, OperationLimit.INFLATED_BATCH.bytes());
          largest = Math.max(largest, length + Math.min(size, sizeMax));
        }
        input.position(input.position() + length);
      }
    } catch (IOException | IllegalArgumentException e) {
      // Reading ends there too, and reports it.
      return largest;
    }
    return largest;
  }

  private static boolean mayBeLarge(long compressedBytes) {
    return compressedBytes * (1 + EXPANSION_MAX) > PeakMemory.ORDINARY_BYTES_MAX;
  }

  private boolean isAtNextStream() {
    return input.remaining() >= Integer.BYTES && input.getInt(input.position()) == NEXT_STREAM;
  }

  private int nextLength() throws IOException {
    if (input.remaining() < Integer.BYTES) {
      throw new EOFException("truncated snappy block length");
    }
    int length = input.getInt();
    if (length <= 0 || length > input.remaining()) {
      throw new IOException(
          "invalid snappy block length "
              + length
              + " with "
              + input.remaining()
              + " bytes remaining");
    }
    return length;
  }

  private void nextBlock(int length) throws IOException {
    ByteBuffer compressed = nextOnHeap(length);
    int size = Snappy.uncompressedLength(compressed.array(), compressed.arrayOffset(), length);
    if (size < 0 || size > (long) length * EXPANSION_MAX) {
      throw new IOException(
          "snappy block of " + length + " bytes declares an invalid uncompressed size of " + size);
    }
    if (size > bytesMax) {
      throw new DecompressionLimitException(bytesMax);
    }
    if (block.length < size) {
      block = new byte[size];
    }
    blockLimit = Snappy.uncompress(compressed.array(), compressed.arrayOffset(), length, block, 0);
    blockPosition = 0;
  }

  /** The next bytes of the input; copied only if it has no array. */
  private ByteBuffer nextOnHeap(int length) {
    ByteBuffer next = input.slice(input.position(), length);
    input.position(input.position() + length);
    if (next.hasArray()) {
      return next;
    }
    if (copy.length < length) {
      copy = new byte[length];
    }
    return ByteBuffer.wrap(copy).put(next).flip();
  }
}
