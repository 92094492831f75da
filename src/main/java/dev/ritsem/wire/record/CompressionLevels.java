package dev.ritsem.wire.record;

/**
 * The compression levels of the broker ({@code compression.gzip.level}, {@code
 * compression.lz4.level}, {@code compression.zstd.level}; KIP-390). Snappy has no levels.
 *
 * @param gzip 1 to 9, or -1 for the codec's own default
 * @param lz4 1 to 17
 * @param zstd -131072 to 22
 */
public record CompressionLevels(int gzip, int lz4, int zstd) {
  public static final CompressionLevels DEFAULTS = new CompressionLevels(-1, 9, 3);

  /** The highest levels would use up their {@link CompressionTime} on more. */
  private static final long SLOW_BYTES_MAX = 1 << 20;

  private static final int GZIP_DEFAULT = 6;

  /** For records that a client waits for on an event loop: large ones get the defaults at most. */
  CompressionLevels forBytes(long uncompressed) {
    return uncompressed <= SLOW_BYTES_MAX
        ? this
        : new CompressionLevels(
            Math.min(gzip, GZIP_DEFAULT),
            Math.min(lz4, DEFAULTS.lz4),
            Math.min(zstd, DEFAULTS.zstd));
  }

  /** Levels that are fast on any data. That of lz4 is its default, which has its own algorithm. */
  CompressionLevels fast() {
    return new CompressionLevels(1, DEFAULTS.lz4, Math.min(zstd, DEFAULTS.zstd));
  }

  /** The level for a codec; 0 for those without levels. */
  public int of(Compression compression) {
    return switch (compression) {
      case GZIP -> gzip;
      case LZ4 -> lz4;
      case ZSTD -> zstd;
      case NONE, SNAPPY -> 0;
    };
  }
}
