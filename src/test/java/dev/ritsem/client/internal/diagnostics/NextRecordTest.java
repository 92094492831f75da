package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.diagnostics.NextRecord.Kind;
import dev.ritsem.wire.routing.FetchedBatches;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class NextRecordTest {
  private static final long PRODUCER = 7;
  private static final short EPOCH = 0;
  private static final long TIME_MS = 1_000;

  private static MemoryRecords records(long offset, long... timesMs) {
    return MemoryRecords.withRecords(offset, Compression.NONE, 0, simple(timesMs));
  }

  private static MemoryRecords transactional(long offset, long... timesMs) {
    return MemoryRecords.withTransactionalRecords(
        offset, Compression.NONE, PRODUCER, EPOCH, 0, 0, simple(timesMs));
  }

  private static SimpleRecord[] simple(long... timesMs) {
    return Arrays.stream(timesMs)
        .mapToObj(time -> new SimpleRecord(time, new byte[1]))
        .toArray(SimpleRecord[]::new);
  }

  private static MemoryRecords marker(long offset, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, TIME_MS, 0, PRODUCER, EPOCH, new EndTransactionMarker(type, 0));
  }

  private static FetchedBatches fetched(long end, long stable, MemoryRecords... batches) {
    ByteBuffer all =
        ByteBuffer.allocate(Stream.of(batches).mapToInt(MemoryRecords::sizeInBytes).sum());
    Stream.of(batches).forEach(batch -> all.put(batch.buffer().duplicate()));
    return new FetchedBatches((short) 0, false, all.flip(), end, stable, List.of());
  }

  private static FetchedBatches aborted(FetchedBatches fetched, long firstOffset) {
    return new FetchedBatches(
        fetched.errorCode(),
        fetched.diverges(),
        fetched.batches(),
        fetched.highWatermark(),
        fetched.lastStableOffset(),
        List.of(new AbortedTransaction().setProducerId(PRODUCER).setFirstOffset(firstOffset)));
  }

  @Test
  void theNextRecordMayBeInTheMiddleOfABatch() {
    assertThat(NextRecord.of(6, fetched(8, 8, records(5, 100, 200, 300))))
        .isEqualTo(new NextRecord(Kind.RECORD, 6, 200L));
  }

  @Test
  void aMarkerIsNoRecordToRead() {
    MemoryRecords commit = marker(5, ControlRecordType.COMMIT);

    assertThat(NextRecord.of(5, fetched(6, 6, commit)))
        .isEqualTo(new NextRecord(Kind.NONE, 6, null));
    assertThat(NextRecord.of(5, fetched(7, 7, commit, records(6, 100))))
        .isEqualTo(new NextRecord(Kind.RECORD, 6, 100L));
  }

  @Test
  void abortedRecordsAreNoneToRead() {
    FetchedBatches all =
        fetched(
            8, 8, transactional(4, 100), marker(5, ControlRecordType.ABORT), transactional(6, 9));

    assertThat(NextRecord.of(4, aborted(all, 4))).isEqualTo(new NextRecord(Kind.RECORD, 6, 9L));
    assertThat(NextRecord.of(4, all).offset()).isEqualTo(4);
  }

  @Test
  void anOpenTransactionHoldsTheReader() {
    assertThat(NextRecord.of(5, fetched(9, 5)))
        .isEqualTo(new NextRecord(Kind.TRANSACTION, 5, null));
    assertThat(NextRecord.of(4, fetched(9, 5, marker(4, ControlRecordType.COMMIT))))
        .isEqualTo(new NextRecord(Kind.TRANSACTION, 5, null));
  }

  @Test
  void aSearchGoesOnBehindBatchesWithoutRecords() {
    assertThat(NextRecord.of(4, fetched(9, 9, marker(4, ControlRecordType.COMMIT))))
        .isEqualTo(new NextRecord(Kind.SEARCHING, 5, null));
  }

  @Test
  void aRecordWithoutATimeHasNoAge() {
    assertThat(NextRecord.of(0, fetched(1, 1, records(0, -1))).timeMs()).isNull();
    assertThat(NextRecord.of(0, fetched(1, 1, records(0, 0))).timeMs()).isNull();
  }
}
