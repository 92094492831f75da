package dev.ritsem.wire.record;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Lz4Compression;
import org.apache.kafka.common.compress.ZstdCompression;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;

/**
 * The codec of a batch. Its number is in the batch's attributes, its name in {@code
 * compression.type}.
 *
 * <p>Decompression accepts untrusted bytes: it streams, allocates no more than the input justifies,
 * stops at a given number of bytes, and reports invalid input as {@link IOException}.
 */
public enum Compression {
  NONE(0, "none"),
  GZIP(1, "gzip"),
  SNAPPY(2, "snappy"),
  LZ4(3, "lz4"),
  ZSTD(4, "zstd");

  private static final Compression[] BY_ID = values();
  private static final int GZIP_INPUT_BYTES = 8 * 1024;
  private static final int GZIP_OUTPUT_BYTES = 16 * 1024;
  private static final int ZSTD_SMALL_LEVEL_MAX = 6;
  private static final int ZSTD_TABLE_BITS = 20;

  /** The window of the levels up to 19, which is always accepted. */
  private static final int ZSTD_WINDOW_BITS_MIN = 23;

  /** The window of level 22, and the largest that Kafka reads. */
  private static final int ZSTD_WINDOW_BITS_MAX = 27;

  /** Allocating a codec's buffers costs more than decompressing a small batch. */
  private static final ThreadLocal<BufferSupplier> BUFFERS =
      ThreadLocal.withInitial(ThreadBuffers::new);

  /**
   * Keeps the blocks and windows of one thread. Its streams may move to other threads.
   *
   * <p>Large ones stay only until the garbage collector finds them. They cannot be dropped at once,
   * because each of thousands of tiny LZ4 batches may announce blocks of 4 MB.
   */
  private static final class ThreadBuffers extends BufferSupplier {
    private static final int SMALL_BYTES_MAX = 256 * 1024;

    private final Thread owner = Thread.currentThread();
    private final BufferSupplier small = BufferSupplier.create();
    private WeakReference<BufferSupplier> large = new WeakReference<>(BufferSupplier.create());

    @Override
    public ByteBuffer get(int capacity) {
      return Thread.currentThread().equals(owner)
          ? kept(capacity).get(capacity)
          : ByteBuffer.allocate(capacity);
    }

    @Override
    public void release(ByteBuffer buffer) {
      if (Thread.currentThread().equals(owner)) {
        kept(buffer.capacity()).release(buffer);
      }
    }

    private BufferSupplier kept(int capacity) {
      BufferSupplier kept = capacity <= SMALL_BYTES_MAX ? small : large.get();
      if (kept == null) {
        kept = BufferSupplier.create();
        large = new WeakReference<>(kept);
      }
      return kept;
    }

    @Override
    public void close() {
      small.close();
      large.clear();
    }
  }

  private final int id;
  private final String wireName;

  Compression(int id, String wireName) {
    this.id = id;
    this.wireName = wireName;
  }

  /** The number in bits 0 to 2 of a batch's attributes. */
  public int id() {
    return id;
  }

  /** The name as {@code compression.type} writes it. */
  public String wireName() {
    return wireName;
  }

  /** The codec with a number, if any. */
  public static Optional<Compression> ofId(int id) {
    return id >= 0 && id < BY_ID.length ? Optional.of(BY_ID[id]) : Optional.empty();
  }

  /** The codec with a name, if any. */
  public static Optional<Compression> ofName(String name) {
    for (Compression compression : BY_ID) {
      if (compression.wireName.equals(name)) {
        return Optional.of(compression);
      }
    }
    return Optional.empty();
  }

  /**
   * Reads compressed bytes, from the buffer's position to its limit. Must be used and closed on the
   * thread that calls this.
   *
   * @param decompressedBytesMax reading further than this fails with a {@link
   *     DecompressionLimitException}
   * @throws IOException if the bytes have no valid header of this codec
   */
  public InputStream decompress(ByteBuffer compressed, long decompressedBytesMax)
      throws IOException {
    return decompress(compressed, decompressedBytesMax, Long.MAX_VALUE);
  }

  /**
   * The same with a limit for what the codec holds at once.
   *
   * @param heldBytesMax for a block of Snappy or the window of zstd; the others hold 4 MB at most
   */
  InputStream decompress(ByteBuffer compressed, long decompressedBytesMax, long heldBytesMax)
      throws IOException {
    ByteBuffer input = compressed.duplicate();
    try {
      return new BoundedDecompression(
          open(input, decompressedBytesMax, heldBytesMax), decompressedBytesMax);
    } catch (RuntimeException e) {
      throw new IOException("not a " + wireName + " stream", e);
    }
  }

  private InputStream open(ByteBuffer input, long bytesMax, long heldBytesMax) throws IOException {
    return switch (this) {
      case NONE -> new ByteBufferInputStream(input);
      case GZIP ->
          new BufferedInputStream(
              new GzipInput(new ByteBufferInputStream(input), GZIP_INPUT_BYTES), GZIP_OUTPUT_BYTES);
      case SNAPPY -> new SnappyInput(input, Math.min(bytesMax, heldBytesMax));
      case LZ4 ->
          new Lz4Compression.Builder()
              .build()
              .wrapForInput(input, RecordBatch.MAGIC_V2, BUFFERS.get());
      case ZSTD ->
          ZstdCompression.wrapForZstdInput(input, BUFFERS.get())
              .setLongMax(zstdWindowBits(heldBytesMax));
    };
  }

  /**
   * The heap that reading a batch's records takes, where that can be more than a few megabytes: a
   * block of Snappy, and its copy. May be 0 for blocks of an ordinary size.
   */
  public static long inflatedAtOnce(RecordBatch batch) {
    return batch.compressionId() == SNAPPY.id ? SnappyInput.largestBlock(batch.recordsBytes()) : 0;
  }

  /** Rounds up to a power of two. */
  private static int zstdWindowBits(long bytes) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(bytes - 1);
    return Math.max(ZSTD_WINDOW_BITS_MIN, Math.min(bits, ZSTD_WINDOW_BITS_MAX));
  }

  /**
   * A stream that compresses into the target. Closing it writes the end of the compressed data.
   *
   * @param level from {@link CompressionLevels#of}; ignored by codecs without levels
   */
  OutputStream compress(BatchBuffer target, int level) {
    if (this == ZSTD && level > ZSTD_SMALL_LEVEL_MAX) {
      return zstdWithSmallTables(target, level);
    }
    org.apache.kafka.common.compress.Compression codec =
        switch (this) {
          case NONE -> org.apache.kafka.common.compress.Compression.NONE;
          case GZIP -> org.apache.kafka.common.compress.Compression.gzip().level(level).build();
          case SNAPPY -> org.apache.kafka.common.compress.Compression.snappy().build();
          case LZ4 -> org.apache.kafka.common.compress.Compression.lz4().level(level).build();
          case ZSTD -> org.apache.kafka.common.compress.Compression.zstd().level(level).build();
        };
    return codec.wrapForOutput(target, RecordBatch.MAGIC_V2);
  }

  /** Level 22 would take 700 MB outside the heap, and clear them for every batch. */
  private static OutputStream zstdWithSmallTables(BatchBuffer target, int level) {
    try {
      return new BufferedOutputStream(
          new ZstdOutputStreamNoFinalizer(target, level)
              .setWindowLog(ZSTD_TABLE_BITS)
              .setHashLog(ZSTD_TABLE_BITS)
              .setChainLog(ZSTD_TABLE_BITS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot compress with zstd at level " + level, e);
    }
  }
}
