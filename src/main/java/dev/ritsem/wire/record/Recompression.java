package dev.ritsem.wire.record;

import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the records of a batch again, within bounds on time and size. An attempt that exceeds
 * one ends at once, and the next begins anew: lz4 and zstd cannot change their level in a frame.
 */
final class Recompression {
  /** The bounds are checked after so many bytes, so small batches never read the clock. */
  private static final int CHECKED_BYTES = 16 * 1024;

  /** Writes the same records each time, without compression. */
  interface Source {
    void writeTo(OutputStream output) throws IOException;
  }

  private final RecordBatch batch;
  private final int bytesMax;
  private final CompressionTime time;
  private final PeakMemory memory;
  private final Source source;

  /** Whether the last attempt has failed by the size of its result. */
  private boolean overflowed;

  private boolean wasLate;

  Recompression(
      RecordBatch batch, int bytesMax, CompressionTime time, PeakMemory memory, Source source) {
    this.batch = batch;
    this.bytesMax = bytesMax;
    this.time = time;
    this.memory = memory;
    this.source = source;
  }

  /**
   * The records at the level or, if that takes too long, at a fast one.
   *
   * @param recordBytes their size without compression
   * @return null if they are too many, or the result is too large
   */
  @Nullable BatchBuffer write(Compression codec, CompressionLevels levels, long recordBytes)
      throws IOException {
    int level = levels.of(codec);
    int fast = levels.fast().of(codec);
    // Records that came without compression have not multiplied their sender's effort.
    boolean fastIsInTime =
        codec != Compression.GZIP
            || recordBytes <= Math.max(time.fastGzipBytesMax(), batch.sizeInBytes());
    if (level == fast && fastIsInTime) {
      return attempt(codec, fast, Long.MAX_VALUE);
    }
    BatchBuffer written = attempt(codec, level, time.nanosMax());
    wasLate = written == null && !overflowed;
    return wasLate && fastIsInTime ? attempt(codec, fast, Long.MAX_VALUE) : written;
  }

  /** Whether the topic's level took too long, so that another try may have another result. */
  boolean wasLate() {
    return wasLate;
  }

  private @Nullable BatchBuffer attempt(Compression codec, int level, long nanosMax)
      throws IOException {
    try {
      BatchBuffer buffer =
          BatchBuffer.rewriting(
              batch, bytesMax, memory, into -> compress(codec, level, nanosMax, into));
      return overflowed ? null : buffer;
    } catch (AttemptEnded e) {
      return null;
    }
  }

  private void compress(Compression codec, int level, long nanosMax, BatchBuffer buffer)
      throws IOException {
    try (OutputStream output = codec.compress(buffer, level)) {
      source.writeTo(new CheckedOutput(output, buffer, nanosMax));
    } finally {
      overflowed = buffer.overflowed();
    }
  }

  private static final class AttemptEnded extends RuntimeException {
    private static final long serialVersionUID = 1;

    AttemptEnded() {
      super(null, null, false, false);
    }
  }

  /** Passes records to a codec in pieces, and checks the bounds between them. */
  private final class CheckedOutput extends OutputStream {
    private final OutputStream codec;
    private final BatchBuffer buffer;
    private final long nanosMax;
    private int untilCheck = CHECKED_BYTES;
    private @Nullable Long startNanos;

    CheckedOutput(OutputStream codec, BatchBuffer buffer, long nanosMax) {
      this.codec = codec;
      this.buffer = buffer;
      this.nanosMax = nanosMax;
    }

    @Override
    public void write(int value) throws IOException {
      codec.write(value);
      passed(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      int done = 0;
      while (done < length) {
        int piece = Math.min(length - done, untilCheck);
        codec.write(bytes, offset + done, piece);
        done += piece;
        passed(piece);
      }
    }

    private void passed(int bytes) {
      untilCheck -= bytes;
      if (untilCheck == 0) {
        untilCheck = CHECKED_BYTES;
        if (buffer.overflowed() || (nanosMax < Long.MAX_VALUE && elapsedNanos() > nanosMax)) {
          throw new AttemptEnded();
        }
      }
    }

    private long elapsedNanos() {
      long now = time.cpuNanos().getAsLong();
      if (startNanos == null) {
        startNanos = now;
      }
      return now - startNanos;
    }
  }
}
