package dev.ritsem.wire.record;

import java.util.Optional;

/**
 * The rules for batches of producers, from the topic's configuration.
 *
 * @param maxMessageBytes largest batch in bytes as it will be stored, header included, compressed
 *     ({@code max.message.bytes})
 * @param decompressedRecordBytesMax largest record of a compressed batch ({@code
 *     max.decompressed.message.bytes})
 * @param compression the codec of stored batches ({@code compression.type}); empty to keep the
 *     producer's
 * @param timestampBeforeMaxMs how far a record's timestamp may lie before the broker's time
 * @param timestampAfterMaxMs how far a record's timestamp may lie after the broker's time
 * @param compacted whether the topic is compacted, so that each record needs a key
 * @param boundsHeaders whether a record may have only {@link #BOUNDED_HEADERS_MAX} headers, with
 *     names that {@link RecordIterator#bounded} reads
 */
public record BatchRules(
    int maxMessageBytes,
    int decompressedRecordBytesMax,
    Optional<Compression> compression,
    CompressionLevels levels,
    TimestampType timestampType,
    long timestampBeforeMaxMs,
    long timestampAfterMaxMs,
    boolean compacted,
    boolean boundsHeaders) {

  /** So many take about a megabyte in memory, besides their bytes. */
  static final int BOUNDED_HEADERS_MAX = 10_000;

  /** Rules that allow any number of headers, as Kafka does. */
  public BatchRules(
      int maxMessageBytes,
      int decompressedRecordBytesMax,
      Optional<Compression> compression,
      CompressionLevels levels,
      TimestampType timestampType,
      long timestampBeforeMaxMs,
      long timestampAfterMaxMs,
      boolean compacted) {
    this(
        maxMessageBytes,
        decompressedRecordBytesMax,
        compression,
        levels,
        timestampType,
        timestampBeforeMaxMs,
        timestampAfterMaxMs,
        compacted,
        false);
  }

  /** The rules of a topic with default settings. */
  public static final BatchRules DEFAULTS =
      new BatchRules(
          1_048_588,
          Integer.MAX_VALUE,
          Optional.empty(),
          CompressionLevels.DEFAULTS,
          TimestampType.CREATE_TIME,
          Long.MAX_VALUE,
          3_600_000L,
          false);

  /** The rules for the broker's own records: any size, any time. */
  public static final BatchRules INTERNAL =
      new BatchRules(
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Optional.empty(),
          CompressionLevels.DEFAULTS,
          TimestampType.CREATE_TIME,
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          false);

  /** Copies the rules with another limit for the stored size of a batch. */
  public BatchRules withMaxMessageBytes(int bytes) {
    return new BatchRules(
        bytes,
        decompressedRecordBytesMax,
        compression,
        levels,
        timestampType,
        timestampBeforeMaxMs,
        timestampAfterMaxMs,
        compacted,
        boundsHeaders);
  }

  /**
   * Copies the rules with bounded headers, and another limit for a record of a compressed batch.
   */
  public BatchRules withBoundedRecords(int bytes) {
    return new BatchRules(
        maxMessageBytes,
        bytes,
        compression,
        levels,
        timestampType,
        timestampBeforeMaxMs,
        timestampAfterMaxMs,
        compacted,
        true);
  }
}
