package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.github.luben.zstd.ZstdOutputStream;
import com.sun.management.ThreadMXBean;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

/** Hostile bytes always get an answer, and cost little memory and time. */
@Tag("pre-merge")
class HostileBatchTest {
  private static final int SEEDS = 4000;
  private static final long ALLOCATED_BYTES_MAX = 8L << 20;

  @Test
  void mutatedBatchesAreRejectedOrCanBeReadByKafka() {
    int[] accepted = new int[1];
    Seeds.forEach(
        HostileBatchTest.class,
        SEEDS,
        seed -> {
          Random chance = Seeds.random(seed);
          RandomRecords random = new RandomRecords(chance);
          ByteBuffer batch = random.batch(random.compression(), random.list(8));
          mutate(batch, chance);
          ByteBuffer sent = chance.nextBoolean() ? RandomRecords.direct(batch) : batch;
          try {
            ValidatedBatches validated =
                BatchValidator.validate(sent, rules(chance), RandomRecords.NOW_MS, Origin.CLIENT);
            assertThat(KafkaRecords.read(validated.buffer())).hasSize(validated.recordCount());
            accepted[0]++;
          } catch (BatchRejected expected) {
            assertThat(expected.error()).isNotEqualTo(ErrorCode.NONE);
          }
        });
    assertThat(accepted[0]).as("some mutations do no harm").isPositive();
  }

  @Test
  void readingMutatedBatchesEndsInRecordsOrInAWireError() {
    Seeds.forEach(
        HostileBatchTest.class,
        SEEDS,
        seed -> {
          Random chance = Seeds.random(seed);
          RandomRecords random = new RandomRecords(chance);
          ByteBuffer batch = random.batch(random.compression(), random.list(8));
          mutate(batch, chance);
          for (RecordBatch view : BatchIterator.over(batch)) {
            // The record count is 32 bits that any client can set; the actual records decide.
            try (RecordIterator records = RecordIterator.over(view)) {
              records.forEachRemaining(record -> assertThat(record).isNotNull());
            } catch (WireException expected) {
              assertThat(expected.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
            }
          }
        });
  }

  @Test
  void renumberedRecordsCanBeReadAlsoIfTheirNumbersHadSuperfluousBytes() {
    // Length, attributes, timestamp delta 0, offset delta 0, key "k", value "v", no headers.
    byte[] record = {22, 0, (byte) 0x80, 0, (byte) 0x80, (byte) 0x80, 0, 2, 'k', 2, 'v', 0};
    ByteBuffer sent = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + 2 * record.length);
    try (BatchBuilder header = new BatchBuilder(Compression.NONE)) {
      header.append(RandomRecords.NOW_MS, null, null, List.of());
      header.append(RandomRecords.NOW_MS, null, null, List.of());
      sent.put(0, header.build(), 0, RecordBatch.HEADER_BYTES);
    }
    sent.position(RecordBatch.HEADER_BYTES).put(record).put(record).flip();
    sent.putInt(RecordBatch.LENGTH_AT, sent.limit() - RecordBatch.LOG_OVERHEAD_BYTES);
    RecordBatch.at(sent, 0).writeCrc();

    ValidatedBatches validated =
        BatchValidator.validate(sent, BatchRules.DEFAULTS, RandomRecords.NOW_MS, Origin.CLIENT);

    assertThat(RecordIterator.toList(RecordBatch.at(validated.buffer(), 0)))
        .extracting(LogRecord::offset)
        .containsExactly(0L, 1L);
    assertThat(KafkaRecords.read(validated.buffer())).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(
      value = Compression.class,
      names = {"GZIP", "LZ4", "ZSTD"})
  void aDecompressionBombIsRejectedBeforeItNeedsMemory(Compression compression) throws IOException {
    ByteBuffer bomb = bomb(compression, BatchValidator.DECOMPRESSED_BYTES_MAX + 1);
    for (Compression target : List.of(compression, Compression.NONE)) {
      BatchRules rules = rules(Optional.of(target), 1 << 20);
      long before = allocatedBytes();
      BatchRejected rejected =
          catchThrowableOfType(
              BatchRejected.class,
              () -> BatchValidator.validate(bomb, rules, RandomRecords.NOW_MS, Origin.CLIENT));
      long allocated = allocatedBytes() - before;
      assertThat(rejected.error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
      assertThat(allocated).as("allocated bytes").isLessThan(ALLOCATED_BYTES_MAX);
    }
  }

  @Test
  void aTopicsSettingsDoNotLetABatchInflateFurther() throws IOException {
    ByteBuffer bomb = bomb(Compression.ZSTD, BatchValidator.DECOMPRESSED_BYTES_MAX + 1);
    BatchRules rules = rules(Optional.empty(), Integer.MAX_VALUE);

    assertThat(
            catchThrowableOfType(
                BatchRejected.class,
                () -> BatchValidator.validate(bomb, rules, RandomRecords.NOW_MS, Origin.CLIENT)))
        .extracting(BatchRejected::error)
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  /** Each of them becomes an object where the batch is read. */
  @Test
  void aBatchWithMillionsOfHeadersIsRejected() {
    ByteBuffer many = withHeaders(RecordsCheck.COMPRESSED_PARTS_MAX);
    assertThat(many.remaining()).isLessThan(1 << 20);

    BatchRejected rejected =
        catchThrowableOfType(
            BatchRejected.class,
            () ->
                BatchValidator.validate(
                    many, BatchRules.DEFAULTS, RandomRecords.NOW_MS, Origin.CLIENT));

    assertThat(rejected.error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(rejected).hasMessageContaining("1000000 records and headers");
  }

  private static ByteBuffer withHeaders(int count) {
    try (BatchBuilder batch = new BatchBuilder(Compression.ZSTD)) {
      RecordHeader header = new RecordHeader("", null);
      batch.append(
          RandomRecords.NOW_MS,
          ByteBuffer.allocate(20 << 20),
          ByteBuffer.allocate(20 << 20),
          Collections.nCopies(count, header));
      return batch.build();
    }
  }

  /** Batches that were stored by earlier versions, or by Apache Kafka. */
  @Test
  void anOutlineNeedsLittleMemory() {
    ByteBuffer batch = withHeaders(500_000);
    long before = allocatedBytes();
    try (RecordIterator records = RecordIterator.outlines(RecordBatch.at(batch, 0))) {
      LogRecord record = records.next();
      assertThat(record.timestamp()).isEqualTo(RandomRecords.NOW_MS);
      assertThat(record.headers()).hasSizeLessThanOrEqualTo(1_000);
      assertThat(record.key()).matches(key -> key.remaining() < 1 << 20);
      assertThat(records.hasNext()).isFalse();
    }
    assertThat(allocatedBytes() - before).isLessThan(ALLOCATED_BYTES_MAX);
  }

  @Test
  void aRequestInflatesOnlySoFar() throws IOException {
    DecompressedBytes decompressed = new DecompressedBytes();
    ByteBuffer large = bomb(Compression.ZSTD, 70 << 20);
    for (int i = 0; i < 2; i++) {
      assertThat(decompressed.areTooMany()).isFalse();
      BatchValidator.validate(
          large.duplicate(),
          BatchRules.DEFAULTS,
          RandomRecords.NOW_MS,
          Origin.CLIENT,
          decompressed,
          CompressionTime.UNLIMITED,
          PeakMemory.uncharged(),
          null);
    }
    assertThat(decompressed.areTooMany()).isTrue();
  }

  @Test
  void aRecordThatInflatesBeyondTheTopicsLimitIsNotStored() throws IOException {
    ByteBuffer small = bomb(Compression.ZSTD, 50 << 20);
    long before = allocatedBytes();
    BatchRejected rejected =
        catchThrowableOfType(
            BatchRejected.class,
            () ->
                BatchValidator.validate(
                    small,
                    rules(Optional.of(Compression.NONE), 1 << 20),
                    RandomRecords.NOW_MS,
                    Origin.CLIENT));
    assertThat(rejected.error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(allocatedBytes() - before).isLessThan(ALLOCATED_BYTES_MAX);
  }

  @Test
  void anAnnouncedLz4BlockIsNotAllocatedForEachBatch() throws IOException {
    ByteBuffer plain = uncompressed(new byte[1], 1);
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    try (OutputStream lz4 = new LZ4FrameOutputStream(frame, BLOCKSIZE.SIZE_4MB)) {
      lz4.write(bytesOf(RecordBatch.at(plain, 0).recordsBytes()));
    }
    RecordBatch batch = RecordBatch.at(withRecords(plain, Compression.LZ4, frame.toByteArray()), 0);

    long before = allocatedBytes();
    for (int i = 0; i < 200; i++) {
      assertThat(RecordIterator.toList(batch)).hasSize(1);
    }

    assertThat(allocatedBytes() - before).isLessThan(10 * ALLOCATED_BYTES_MAX);
  }

  @Test
  void anAnnouncedSnappyBlockIsNotAllocated() {
    byte[] announcesTwoGigabytes = {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 0x07, 0};
    assertSnappyRefused(announcesTwoGigabytes);
    ByteBuffer framed = ByteBuffer.allocate(40);
    framed.putLong(0x82534E4150505900L).putInt(1).putInt(1);
    framed.putInt(announcesTwoGigabytes.length).put(announcesTwoGigabytes).flip();
    byte[] bytes = new byte[framed.remaining()];
    framed.get(bytes);
    assertSnappyRefused(bytes);
    ByteBuffer longBlock = ByteBuffer.allocate(21);
    longBlock.putLong(0x82534E4150505900L).putInt(1).putInt(1).putInt(Integer.MAX_VALUE);
    assertSnappyRefused(longBlock.array());
  }

  @Test
  void snappyAsASingleRawBlockIsAccepted() throws IOException {
    ByteBuffer plain = new RandomRecords(Seeds.random(3)).batch(Compression.NONE, oneRecord());
    byte[] block = bytesOf(RecordBatch.at(plain, 0).recordsBytes());
    ByteBuffer sent = withRecords(plain, Compression.SNAPPY, Snappy.compress(block));
    ValidatedBatches validated =
        BatchValidator.validate(sent, BatchRules.INTERNAL, RandomRecords.NOW_MS, Origin.CLIENT);
    assertThat(KafkaRecords.read(validated.buffer())).isEqualTo(KafkaRecords.read(plain));
  }

  @Test
  void aHugeSnappyBlockIsRejectedButCanBeReadIfItIsStored() throws IOException {
    int bytes = (int) OperationLimit.SNAPPY_BLOCK.bytes();
    ByteBuffer huge = asOneSnappyBlock(uncompressed(new byte[bytes], 1));

    assertThatThrownBy(() -> validate(huge))
        .isInstanceOfSatisfying(
            BatchRejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
    assertThat(RecordIterator.toList(RecordBatch.at(huge, 0))).hasSize(1);
    validate(asOneSnappyBlock(uncompressed(new byte[bytes - 100], 1)));
    validate(bomb(Compression.SNAPPY, bytes));
  }

  @Test
  void aStoredSnappyBlockIsNotCopied() throws IOException {
    RecordBatch batch = RecordBatch.at(asOneSnappyBlock(uncompressed(noise(4 << 20), 1)), 0);
    long before = allocatedBytes();
    BatchFilter.apply(batch, (offset, key, tombstone) -> true);
    assertThat(allocatedBytes() - before).isLessThan(6 << 20);
  }

  @Test
  void aBatchThatGrowsWhenItIsFilteredGetsABufferOfItsSize() throws IOException {
    ByteBuffer plain = uncompressed(noise(3 << 20), 4);
    RecordBatch batch = RecordBatch.at(inZstd(plain, 23), 0);
    BatchFilter filter = BatchFilter.apply(batch, (offset, key, tombstone) -> offset > 0);

    long before = allocatedBytes();
    RecordBatch written =
        filter.write(CompressionLevels.DEFAULTS, CompressionTime.UNLIMITED, PeakMemory.uncharged());

    assertThat(allocatedBytes() - before).isLessThan(14 << 20);
    assertThat(written.sizeInBytes()).isGreaterThan(9 << 20).isEqualTo(written.buffer().capacity());
    assertThat(KafkaRecords.read(written.buffer()))
        .isEqualTo(KafkaRecords.read(plain).subList(1, 4));
  }

  @Test
  void aZstdWindowMustFitTheLimitRoundedUp() throws IOException {
    ByteBuffer plain = uncompressed(new byte[1 << 20], 1);
    assertThat(inflate(inZstd(plain, 25), 31 << 20)).isGreaterThan(1 << 20);
    assertThat(inflate(inZstd(plain, 27), 120 << 20)).isGreaterThan(1 << 20);
    assertThat(inflate(inZstd(plain, 23), 1 << 20)).as("level 19").isGreaterThan(1 << 20);
    assertThatThrownBy(() -> inflate(inZstd(plain, 26), 31 << 20))
        .hasMessageContaining("too much memory");
  }

  private static int inflate(ByteBuffer zstd, long windowBytesMax) throws IOException {
    ByteBuffer records = RecordBatch.at(zstd, 0).recordsBytes();
    try (InputStream input = Compression.ZSTD.decompress(records, Long.MAX_VALUE, windowBytesMax)) {
      return input.readAllBytes().length;
    }
  }

  private static byte[] noise(int bytes) {
    byte[] noise = new byte[bytes];
    Seeds.random(1).nextBytes(noise);
    return noise;
  }

  private static ByteBuffer uncompressed(byte[] value, int count) {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < count; i++) {
        batch.append(RandomRecords.NOW_MS, null, ByteBuffer.wrap(value), List.of());
      }
      return batch.build();
    }
  }

  private static ByteBuffer asOneSnappyBlock(ByteBuffer plain) throws IOException {
    byte[] records = bytesOf(RecordBatch.at(plain, 0).recordsBytes());
    return withRecords(plain, Compression.SNAPPY, Snappy.compress(records));
  }

  private static ByteBuffer inZstd(ByteBuffer plain, int windowBits) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (ZstdOutputStream out = new ZstdOutputStream(compressed)) {
      out.setLong(windowBits).write(bytesOf(RecordBatch.at(plain, 0).recordsBytes()));
    }
    return withRecords(plain, Compression.ZSTD, compressed.toByteArray());
  }

  /** Gzip members, frames, or streams of blocks: every form that Kafka reads is accepted. */
  @ParameterizedTest
  @EnumSource(
      value = Compression.class,
      names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
  void recordsInSeveralCompressedPartsAreAcceptedLikeInKafka(Compression codec) throws IOException {
    RandomRecords random = new RandomRecords(Seeds.random(7));
    ByteBuffer plain = random.batch(Compression.NONE, random.list(8));
    byte[] records = bytesOf(RecordBatch.at(plain, 0).recordsBytes());
    int cut = records.length / 3;
    ByteArrayOutputStream pieces = new ByteArrayOutputStream();
    pieces.write(compressed(codec, records, 0, cut));
    pieces.write(compressed(codec, records, cut, cut));
    pieces.write(compressed(codec, records, cut, 2 * cut));
    pieces.write(compressed(codec, records, 2 * cut, records.length));
    ByteBuffer sent = withRecords(plain, codec, pieces.toByteArray());
    List<LogRecord> read;
    try {
      read = KafkaRecords.read(sent);
    } catch (KafkaException refused) {
      assertThat(codec).as("Kafka reads one frame only").isEqualTo(Compression.LZ4);
      assertThat(catchThrowableOfType(BatchRejected.class, () -> validate(sent))).isNotNull();
      return;
    }
    assertThat(read).isEqualTo(KafkaRecords.read(plain));
    validate(sent);
    assertThat(RecordIterator.toList(RecordBatch.at(sent, 0))).isEqualTo(read);
  }

  private static byte[] compressed(Compression codec, byte[] records, int from, int to)
      throws IOException {
    BatchBuffer buffer = new BatchBuffer(1 << 20, Integer.MAX_VALUE);
    try (OutputStream out = codec.compress(buffer, CompressionLevels.DEFAULTS.of(codec))) {
      out.write(records, from, to - from);
    }
    return bytesOf(buffer.buffer().flip().position(RecordBatch.HEADER_BYTES));
  }

  @Test
  void validatingUncompressedRecordsAllocatesNothingPerRecord() {
    ByteBuffer batch;
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < 50_000; i++) {
        builder.append(RandomRecords.NOW_MS, null, ByteBuffer.allocate(10), List.of());
      }
      batch = RandomRecords.direct(builder.build());
    }
    validate(batch);
    long before = allocatedBytes();
    validate(batch);
    assertThat(allocatedBytes() - before).as("allocated bytes").isLessThan(4096);
  }

  private static void validate(ByteBuffer batch) {
    BatchValidator.validate(batch, BatchRules.INTERNAL, RandomRecords.NOW_MS, Origin.CLIENT);
  }

  private static void assertSnappyRefused(byte[] records) {
    ByteBuffer plain = new RandomRecords(Seeds.random(3)).batch(Compression.NONE, oneRecord());
    ByteBuffer sent = withRecords(plain, Compression.SNAPPY, records);
    long before = allocatedBytes();
    BatchRejected rejected = catchThrowableOfType(BatchRejected.class, () -> validate(sent));
    assertThat(rejected.error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(allocatedBytes() - before).isLessThan(1 << 20);
  }

  private static List<LogRecord> oneRecord() {
    return List.of(
        new LogRecord(0, RandomRecords.NOW_MS, null, ByteBuffer.allocate(500), List.of()));
  }

  /** A batch of one record with a value of that many zeros. */
  private static ByteBuffer bomb(Compression compression, int valueBytes) throws IOException {
    BatchBuffer buffer = new BatchBuffer(1 << 20, Integer.MAX_VALUE);
    byte[] varint = new byte[10];
    try (OutputStream out =
        compression.compress(buffer, CompressionLevels.DEFAULTS.of(compression))) {
      int length = 1 + 1 + 1 + 1 + Varints.sizeOf(valueBytes) + valueBytes + 1;
      new RecordPrefix().write(length, (byte) 0, 0, 0, out);
      out.write(varint, 0, Varints.put(varint, 0, -1));
      out.write(varint, 0, Varints.put(varint, 0, valueBytes));
      byte[] zeros = new byte[1 << 16];
      for (int left = valueBytes; left > 0; left -= zeros.length) {
        out.write(zeros, 0, Math.min(left, zeros.length));
      }
      out.write(0);
    }
    ByteBuffer batch = buffer.buffer().flip();
    byte[] compressed = bytesOf(batch.duplicate().position(RecordBatch.HEADER_BYTES));
    ByteBuffer plain = new RandomRecords(Seeds.random(5)).batch(Compression.NONE, oneRecord());
    return withRecords(plain, compression, compressed);
  }

  /** The header of a batch with other records behind it. */
  private static ByteBuffer withRecords(ByteBuffer header, Compression codec, byte[] records) {
    ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + records.length);
    batch.put(0, header, 0, RecordBatch.HEADER_BYTES);
    batch.put(RecordBatch.HEADER_BYTES, records);
    batch.putInt(RecordBatch.LENGTH_AT, batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES);
    RecordBatch view = RecordBatch.at(batch, 0);
    view.setCompression(codec);
    view.writeCrc();
    return batch;
  }

  private static void mutate(ByteBuffer batch, Random chance) {
    int from = chance.nextInt(3) == 0 ? 0 : RecordBatch.ATTRIBUTES_AT;
    int until = chance.nextBoolean() ? batch.limit() : Math.min(batch.limit(), 90);
    for (int i = 1 + chance.nextInt(3); i > 0; i--) {
      int at = from + chance.nextInt(until - from);
      batch.put(at, (byte) (chance.nextBoolean() ? chance.nextInt() : 1 << chance.nextInt(8)));
    }
    if (chance.nextInt(10) == 0) {
      batch.limit(chance.nextInt(batch.limit()));
    }
    if (chance.nextInt(5) > 0 && RecordBatch.fits(batch, 0)) {
      RecordBatch.at(batch, 0).writeCrc();
    }
  }

  private static BatchRules rules(Random chance) {
    Optional<Compression> codec =
        chance.nextBoolean() ? Optional.empty() : Compression.ofId(chance.nextInt(5));
    return rules(codec, 1 << 20);
  }

  private static BatchRules rules(Optional<Compression> codec, int maxMessageBytes) {
    return new BatchRules(
        maxMessageBytes,
        Integer.MAX_VALUE,
        codec,
        CompressionLevels.DEFAULTS,
        TimestampType.CREATE_TIME,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        false);
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @Test
  void aMegabyteOfEmptyGzipMembersIsRejected() throws IOException {
    ByteArrayOutputStream member = new ByteArrayOutputStream();
    new GZIPOutputStream(member).close();
    ByteBuffer sent = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + 50_000 * member.size());
    try (BatchBuilder header = new BatchBuilder(Compression.GZIP)) {
      header.append(RandomRecords.NOW_MS, null, null, List.of());
      sent.put(header.build().limit(RecordBatch.HEADER_BYTES));
    }
    while (sent.hasRemaining()) {
      sent.put(member.toByteArray());
    }
    sent.flip().putInt(RecordBatch.LENGTH_AT, sent.limit() - RecordBatch.LOG_OVERHEAD_BYTES);
    RecordBatch.at(sent, 0).writeCrc();

    assertThat(
            catchThrowableOfType(
                BatchRejected.class,
                () ->
                    BatchValidator.validate(
                        sent, BatchRules.DEFAULTS, RandomRecords.NOW_MS, Origin.CLIENT)))
        .isNotNull();
  }
}
