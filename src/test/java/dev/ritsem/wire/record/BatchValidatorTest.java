package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.config.LogConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each validation rule: the error, and what is changed in the batch. */
class BatchValidatorTest {
  private static final long NOW_MS = RandomRecords.NOW_MS;
  private static final long HOUR_MS = 3_600_000L;

  @Test
  void aValidBatchIsUnchanged() {
    ByteBuffer batch = batch(Compression.NONE, NOW_MS, NOW_MS + 5, NOW_MS - 5);
    ByteBuffer before = RandomRecords.copy(batch);

    ValidatedBatches validated = validate(batch);

    assertThat(validated.buffer()).isEqualTo(before);
    assertThat(validated.batchCount()).isOne();
    assertThat(validated.recordCount()).isEqualTo(3);
    assertThat(validated.maxTimestamp()).isEqualTo(NOW_MS + 5);
    assertThat(validated.logAppendTimeMs()).isEqualTo(-1);
  }

  @Test
  void aBatchMayBeginAtAnyPositionOfTheBuffer() {
    ByteBuffer batch = batch(Compression.LZ4, NOW_MS);
    ByteBuffer frame = ByteBuffer.allocateDirect(batch.remaining() + 10);
    frame.position(7).put(batch.duplicate()).flip().position(7);

    ValidatedBatches validated =
        BatchValidator.validate(frame, topic(TimestampType.LOG_APPEND_TIME), NOW_MS, Origin.CLIENT);

    assertThat(validated.buffer().position()).isEqualTo(7);
    assertThat(frame.position()).as("the caller's position").isEqualTo(7);
    assertThat(KafkaRecords.read(validated.buffer())).hasSize(1);
  }

  @Test
  void theHighestLevelOfZstdNeedsOnlyASmallWindow() {
    BatchRules rules =
        new BatchRules(
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            Optional.of(Compression.ZSTD),
            new CompressionLevels(9, 17, 22),
            TimestampType.CREATE_TIME,
            HOUR_MS,
            HOUR_MS,
            false);
    try (BatchBuilder plain = new BatchBuilder(Compression.NONE)) {
      plain.append(NOW_MS, null, ByteBuffer.allocate(500_000), List.of());

      ByteBuffer stored =
          BatchValidator.validate(plain.build(), rules, NOW_MS, Origin.CLIENT).buffer();

      // The sixth byte of a frame has the window's exponent (RFC 8878).
      int windowLog = 10 + (Byte.toUnsignedInt(stored.get(RecordBatch.HEADER_BYTES + 5)) >> 3);
      assertThat(windowLog).isEqualTo(20);
      assertThat(validate(stored).recordCount()).isOne();
    }
  }

  @Test
  void noBatchAtAllIsInvalid() {
    assertRejected(ByteBuffer.allocate(0), ErrorCode.INVALID_RECORD);
    assertRejected(ByteBuffer.allocate(11), ErrorCode.INVALID_RECORD);
  }

  @Test
  void aBatchThatIsCutOffIsInvalid() {
    ByteBuffer batch = batch(Compression.NONE, NOW_MS);
    for (int length = 0; length < batch.limit(); length++) {
      assertRejected(batch.duplicate().limit(length), ErrorCode.INVALID_RECORD);
    }
  }

  @Test
  void aSecondBatchIsInvalidAndAnIncompleteOneIsIgnored() {
    ByteBuffer batch = batch(Compression.NONE, NOW_MS);
    ByteBuffer two = ByteBuffer.allocate(2 * batch.remaining());
    two.put(batch.duplicate()).put(batch.duplicate()).flip();

    assertRejected(two, ErrorCode.INVALID_RECORD);
    assertThat(validate(two.limit(two.limit() - 1)).sizeInBytes()).isEqualTo(batch.remaining());
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 1})
  void olderFormatsAreInvalid(byte magic) {
    assertRejected(broken(b -> b.put(RecordBatch.MAGIC_AT, magic)), ErrorCode.INVALID_RECORD);
  }

  @ParameterizedTest
  @ValueSource(bytes = {-1, 3, 127})
  void unknownFormatsAreCorrupt(byte magic) {
    assertRejected(broken(b -> b.put(RecordBatch.MAGIC_AT, magic)), ErrorCode.CORRUPT_MESSAGE);
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 13, 48})
  void aLengthBelowThatOfAHeaderIsCorrupt(int length) {
    assertRejected(broken(b -> b.putInt(RecordBatch.LENGTH_AT, length)), ErrorCode.CORRUPT_MESSAGE);
  }

  @Test
  void aLengthBeyondTheBufferIsInvalid() {
    assertRejected(
        broken(b -> b.putInt(RecordBatch.LENGTH_AT, Integer.MAX_VALUE)), ErrorCode.INVALID_RECORD);
  }

  @Test
  void anInvalidChecksumIsCorrupt() {
    assertRejected(
        broken(b -> b.put(b.limit() - 1, (byte) ~b.get(b.limit() - 1))), ErrorCode.CORRUPT_MESSAGE);
  }

  /** An operator sees them in different metrics. */
  @Test
  void theFaultIsNamed() {
    assertThat(rejection(broken(b -> b.putInt(RecordBatch.CRC_AT, 0)), compacted()).fault())
        .isEqualTo(BatchRejected.Fault.CHECKSUM);
    assertThat(rejection(withProducer(5, (short) 0, -1, false), compacted()).fault())
        .isEqualTo(BatchRejected.Fault.OFFSETS_OR_SEQUENCE);
  }

  @Test
  void aBaseOffsetOtherThanZeroIsInvalidFromAClientOnly() {
    ByteBuffer batch = sealed(b -> b.putLong(RecordBatch.BASE_OFFSET_AT, 5));
    assertRejected(batch, ErrorCode.INVALID_RECORD);
    assertThat(
            BatchValidator.validate(batch, BatchRules.DEFAULTS, NOW_MS, Origin.COORDINATOR)
                .recordCount())
        .isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 2, Integer.MAX_VALUE})
  void aCountOtherThanTheRecordsIsInvalid(int count) {
    assertRejected(
        sealed(b -> b.putInt(RecordBatch.RECORDS_COUNT_AT, count)), ErrorCode.INVALID_RECORD);
    assertRejected(
        sealed(b ->
            b.putInt(RecordBatch.RECORDS_COUNT_AT, count)
                .putInt(RecordBatch.LAST_OFFSET_DELTA_AT, count - 1)),
        ErrorCode.INVALID_RECORD);
  }

  @ParameterizedTest
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 1, Integer.MAX_VALUE})
  void aLastOffsetDeltaThatDiffersFromTheCountIsInvalid(int delta) {
    assertRejected(
        sealed(b -> b.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, delta)), ErrorCode.INVALID_RECORD);
  }

  @Test
  void controlRecordsAreForCoordinatorsOnly() {
    ByteBuffer marker =
        BatchBuilder.endTransaction(ControlRecordType.COMMIT, 3, 7, (short) 1, NOW_MS);
    assertRejected(marker, ErrorCode.INVALID_RECORD);
    BatchRules zstd = compressed(Compression.ZSTD, Integer.MAX_VALUE);
    ValidatedBatches validated = BatchValidator.validate(marker, zstd, NOW_MS, Origin.COORDINATOR);
    assertThat(validated.buffer()).as("stays as it is").isEqualTo(marker);
  }

  @Test
  void producerIdEpochAndSequenceMustBeSetTogether() {
    assertRejected(withProducer(5, (short) 0, -1, false), ErrorCode.INVALID_RECORD);
    assertRejected(withProducer(5, (short) -1, 0, false), ErrorCode.INVALID_RECORD);
    assertRejected(withProducer(-1, (short) -1, -1, true), ErrorCode.INVALID_RECORD);
    assertThat(validate(withProducer(5, (short) 0, 0, true)).recordCount()).isOne();
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void nullKeysAreNamedWhereTheTopicIsCompacted(Compression compression) {
    ByteBuffer batch;
    try (BatchBuilder builder = new BatchBuilder(compression)) {
      for (int i = 0; i < 5; i++) {
        builder.append(NOW_MS, i % 2 == 0 ? utf8("key") : null, utf8("value"), List.of());
      }
      batch = builder.build();
    }
    BatchRejected rejected = rejection(batch, compacted());
    assertThat(rejected.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(rejected.fault()).isEqualTo(BatchRejected.Fault.MISSING_KEYS);
    assertThat(rejected.recordErrors()).extracting(RecordError::batchIndex).containsExactly(1, 3);
  }

  @Test
  void noMoreThanABoundedNumberOfRecordsIsNamed() {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < 10 * RecordsCheck.RECORD_ERRORS_MAX; i++) {
        builder.append(NOW_MS, null, null, List.of());
      }
      BatchRejected rejected = rejection(builder.build(), compacted());
      assertThat(rejected.recordErrors()).hasSize(RecordsCheck.RECORD_ERRORS_MAX);
      assertThat(rejected).hasMessageContaining("due to 1000 record errors");
    }
  }

  @Test
  void timestampsOutOfRangeAreNamed() {
    BatchRules rules = timestamps(HOUR_MS, 60_000);
    assertThat(
            BatchValidator.validate(
                    batch(Compression.NONE, NOW_MS - HOUR_MS, NOW_MS + 60_000, -1),
                    rules,
                    NOW_MS,
                    Origin.CLIENT)
                .recordCount())
        .isEqualTo(3);
    BatchRejected rejected =
        rejection(
            batch(Compression.GZIP, NOW_MS, NOW_MS - HOUR_MS - 1, NOW_MS, NOW_MS + 60_001), rules);
    assertThat(rejected.error()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
    assertThat(rejected.recordErrors()).extracting(RecordError::batchIndex).containsExactly(1, 3);
  }

  @Test
  void timestampsAtTheEndsOfTheRangeOfALongDoNotWrap() {
    for (long timestamp : new long[] {Long.MIN_VALUE, Long.MAX_VALUE}) {
      ByteBuffer batch = sealed(b -> b.putLong(RecordBatch.BASE_TIMESTAMP_AT, timestamp));
      assertThat(rejection(batch, timestamps(HOUR_MS, HOUR_MS)).error())
          .isEqualTo(ErrorCode.INVALID_TIMESTAMP);
    }
  }

  @Test
  void aProducerCannotSetLogAppendTime() {
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE).timestampType(TimestampType.LOG_APPEND_TIME)) {
      builder.append(NOW_MS, null, null, List.of());
      assertThat(rejection(builder.build(), topic(TimestampType.LOG_APPEND_TIME)).error())
          .isEqualTo(ErrorCode.INVALID_TIMESTAMP);
    }
  }

  @Test
  void aClaimOfLogAppendTimeDoesNotHideTheTimestampsOfRecords() {
    ByteBuffer recent = batch(Compression.ZSTD, NOW_MS - 9, NOW_MS - 5);
    RecordBatch.at(recent, 0).setMaxTimestamp(TimestampType.LOG_APPEND_TIME, NOW_MS);
    RecordBatch stored = RecordBatch.at(validate(recent).buffer(), 0);
    assertThat(stored.hasLogAppendTime()).isFalse();
    assertThat(stored.maxTimestamp()).isEqualTo(NOW_MS - 5);

    ByteBuffer future = batch(Compression.ZSTD, NOW_MS + 2 * HOUR_MS);
    RecordBatch.at(future, 0).setMaxTimestamp(TimestampType.LOG_APPEND_TIME, NOW_MS);
    assertRejected(future, ErrorCode.INVALID_TIMESTAMP);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void logAppendTimeReplacesTheProducersTimestamps(Compression compression) {
    ValidatedBatches validated =
        BatchValidator.validate(
            batch(compression, 5, 7, 6),
            topic(TimestampType.LOG_APPEND_TIME),
            NOW_MS,
            Origin.CLIENT);
    assertThat(validated.logAppendTimeMs()).isEqualTo(NOW_MS);
    assertThat(validated.maxTimestamp()).isEqualTo(NOW_MS);
    assertThat(KafkaRecords.read(validated.buffer()))
        .extracting(LogRecord::timestamp)
        .containsExactly(NOW_MS, NOW_MS, NOW_MS);
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void anInvalidMaxTimestampIsCorrected(Compression compression) {
    ByteBuffer batch = batch(compression, NOW_MS, NOW_MS + 9);
    RecordBatch.at(batch, 0).setMaxTimestamp(TimestampType.CREATE_TIME, 3);
    ValidatedBatches validated = validate(batch);
    RecordBatch stored = RecordBatch.at(validated.buffer(), 0);
    assertThat(stored.maxTimestamp()).isEqualTo(NOW_MS + 9);
    assertThat(stored.hasValidCrc()).isTrue();
  }

  @Test
  void theLimitIsOnTheSizeAsSentAndOnTheSizeAsStored() {
    ByteBuffer plain;
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(NOW_MS, null, ByteBuffer.allocate(10_000), List.of());
      plain = builder.build();
    }
    int size = plain.remaining();
    ByteBuffer small = RandomRecords.copy(recompressed(plain, Compression.GZIP, size).buffer());
    assertThat(small.remaining()).isLessThan(size / 10);

    assertThat(recompressed(plain, Compression.NONE, size).sizeInBytes()).isEqualTo(size);
    assertTooLarge(plain, Compression.NONE, size - 1);
    assertTooLarge(plain, Compression.GZIP, size - 1);
    assertThat(recompressed(small, Compression.NONE, size).sizeInBytes()).isEqualTo(size);
    assertTooLarge(small, Compression.NONE, size - 1);
  }

  @Test
  void theLimitForDecompressedRecordsIsOnEachOfThem() {
    // Attributes, timestamp and offset delta, and the count of headers take a byte each; the
    // lengths of a null key and of the value one and two.
    int recordBytes = 7 + 1000;

    assertThat(
            BatchValidator.validate(
                    twoRecords(Compression.GZIP), recordsUpTo(recordBytes), NOW_MS, Origin.CLIENT)
                .recordCount())
        .isEqualTo(2);
    assertThat(
            BatchValidator.validate(
                    twoRecords(Compression.NONE), recordsUpTo(1), NOW_MS, Origin.CLIENT)
                .recordCount())
        .as("records that are not compressed")
        .isEqualTo(2);
    assertThat(rejection(twoRecords(Compression.GZIP), recordsUpTo(recordBytes - 1)))
        .hasMessageContaining("record 0 has 1007 bytes, more than the maximum of 1006")
        .extracting(BatchRejected::error)
        .isEqualTo(ErrorCode.INVALID_RECORD);
  }

  private static ByteBuffer twoRecords(Compression compression) {
    try (BatchBuilder builder = new BatchBuilder(compression)) {
      builder.append(NOW_MS, null, ByteBuffer.allocate(1000), List.of());
      builder.append(NOW_MS, null, ByteBuffer.allocate(1000), List.of());
      return builder.build();
    }
  }

  private static BatchRules recordsUpTo(int bytes) {
    return LogConfig.of(
            Map.of("max.decompressed.message.bytes", Integer.toString(bytes)), Settings.defaults())
        .batchRules();
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void outOfOrderOffsetsAreRenumbered(Compression compression) {
    ByteBuffer batch = batch(Compression.NONE, NOW_MS, NOW_MS, NOW_MS);
    RecordBatch view = RecordBatch.at(batch, 0);
    // Length, attributes and timestamp delta take a byte each, then comes the offset delta.
    batch.put(RecordBatch.HEADER_BYTES + 3, (byte) 2);
    view.writeCrc();
    ByteBuffer sent = compression == Compression.NONE ? batch : compressAsItIs(batch, compression);

    ValidatedBatches validated = validate(sent);

    assertThat(RecordBatch.at(validated.buffer(), 0).compressionId()).isEqualTo(compression.id());
    assertThat(KafkaRecords.read(validated.buffer()))
        .extracting(LogRecord::offset)
        .containsExactly(0L, 1L, 2L);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void unknownCodecsAreNotSupported(int codec) {
    assertRejected(
        sealed(b -> b.putShort(RecordBatch.ATTRIBUTES_AT, (short) codec)),
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  }

  @Test
  void zstdRequiresProduceVersion7() {
    ByteBuffer zstd = batch(Compression.ZSTD, NOW_MS);
    BatchValidator.checkForm(zstd, (short) 7);
    BatchValidator.checkForm(batch(Compression.LZ4, NOW_MS), (short) 3);
    ByteBuffer two = ByteBuffer.allocate(2 * zstd.remaining());
    two.put(zstd.duplicate()).put(zstd.duplicate()).flip();
    for (ByteBuffer refused : List.of(zstd, two)) {
      BatchRejected rejected =
          catchThrowableOfType(
              BatchRejected.class, () -> BatchValidator.checkForm(refused, (short) 6));
      assertThat(rejected.error()).isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    }
  }

  private static ByteBuffer batch(Compression compression, long... timestamps) {
    try (BatchBuilder builder = new BatchBuilder(compression)) {
      for (long timestamp : timestamps) {
        builder.append(timestamp, utf8("key"), utf8("value"), List.of());
      }
      return builder.build();
    }
  }

  private static ByteBuffer compressAsItIs(ByteBuffer plain, Compression compression) {
    BatchRewriter rewriter =
        new BatchRewriter(
            RecordBatch.at(plain, 0), Compression.NONE, compression, BatchRules.INTERNAL);
    try {
      return rewriter.rewrite(true, 0, CompressionTime.UNLIMITED, PeakMemory.uncharged()).buffer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A batch of one record, changed, with the checksum of before. */
  private static ByteBuffer broken(Consumer<ByteBuffer> change) {
    ByteBuffer batch = batch(Compression.NONE, NOW_MS);
    change.accept(batch);
    return batch;
  }

  /** A batch of one record, changed, with the checksum of after. */
  private static ByteBuffer sealed(Consumer<ByteBuffer> change) {
    ByteBuffer batch = broken(change);
    RecordBatch.at(batch, 0).writeCrc();
    return batch;
  }

  private static ByteBuffer withProducer(
      long id, short epoch, int sequence, boolean transactional) {
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .producer(id, epoch, sequence)
            .transactional(transactional)) {
      builder.append(NOW_MS, utf8("key"), utf8("value"), List.of());
      return builder.build();
    }
  }

  private static BatchRules compacted() {
    return rules(Optional.empty(), Integer.MAX_VALUE, TimestampType.CREATE_TIME, HOUR_MS, true);
  }

  private static BatchRules topic(TimestampType type) {
    return rules(Optional.empty(), Integer.MAX_VALUE, type, Long.MAX_VALUE, false);
  }

  private static BatchRules compressed(Compression codec, int maxBytes) {
    return rules(Optional.of(codec), maxBytes, TimestampType.CREATE_TIME, Long.MAX_VALUE, false);
  }

  private static BatchRules timestamps(long beforeMs, long afterMs) {
    return new BatchRules(
        Integer.MAX_VALUE,
        Integer.MAX_VALUE,
        Optional.empty(),
        CompressionLevels.DEFAULTS,
        TimestampType.CREATE_TIME,
        beforeMs,
        afterMs,
        false);
  }

  private static BatchRules rules(
      Optional<Compression> codec,
      int maxBytes,
      TimestampType type,
      long beforeMs,
      boolean compacted) {
    return new BatchRules(
        maxBytes,
        Integer.MAX_VALUE,
        codec,
        CompressionLevels.DEFAULTS,
        type,
        beforeMs,
        HOUR_MS,
        compacted);
  }

  private static ValidatedBatches validate(ByteBuffer batch) {
    return BatchValidator.validate(batch, BatchRules.DEFAULTS, NOW_MS, Origin.CLIENT);
  }

  private static ValidatedBatches recompressed(ByteBuffer batch, Compression codec, int maxBytes) {
    return BatchValidator.validate(
        RandomRecords.copy(batch), compressed(codec, maxBytes), NOW_MS, Origin.CLIENT);
  }

  private static BatchRejected rejection(ByteBuffer batch, BatchRules rules) {
    return catchThrowableOfType(
        BatchRejected.class, () -> BatchValidator.validate(batch, rules, NOW_MS, Origin.CLIENT));
  }

  private static void assertTooLarge(ByteBuffer batch, Compression codec, int maxBytes) {
    assertThat(rejection(RandomRecords.copy(batch), compressed(codec, maxBytes)).error())
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  private static void assertRejected(ByteBuffer batch, ErrorCode error) {
    BatchRejected rejected = rejection(batch, BatchRules.DEFAULTS);
    assertThat(rejected).as("rejection").isNotNull();
    assertThat(rejected.error()).as(rejected.getMessage()).isEqualTo(error);
  }

  private static ByteBuffer utf8(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }
}
