package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordHeader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

class CommittedRecordsTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final long PRODUCER = 9;
  private static final long NO_PRODUCER = -1;

  @Test
  void anAbortedTransactionThatBeganBeforeTheFetchIsLeftOut() throws Exception {
    // Offsets 3 to 9 belong to a transaction; the fetch begins at 5.
    ByteBuffer bytes = batch(5, PRODUCER);
    ByteBuffer open = batch(6, NO_PRODUCER);
    ByteBuffer all = ByteBuffer.allocate(bytes.remaining() + open.remaining());
    all.put(bytes).put(open).flip();
    List<AbortedTransaction> aborted =
        List.of(new AbortedTransaction().setProducerId(PRODUCER).setFirstOffset(3));

    CommittedRecords.Fetched fetched =
        records(offset -> response(all).setAbortedTransactions(aborted))
            .fetch(5, 1_000, size -> true)
            .toCompletableFuture()
            .get();

    assertThat(fetched.records()).extracting(LogRecord::offset).containsExactly(6L);
    assertThat(fetched.next()).isEqualTo(7);
  }

  @Test
  void aCorruptRecordIsNotDelivered() {
    ByteBuffer bytes = batch(5, NO_PRODUCER);
    bytes.put(bytes.limit() - 2, (byte) 1);

    assertThat(records(offset -> response(bytes)).fetch(5, 1_000, size -> true))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("The batch at offset 5 is corrupt");
  }

  @Test
  void aDamagedOffsetDoesNotMakeRecordsLookDeleted() throws Exception {
    ByteBuffer bytes =
        ByteBuffer.allocate(1_000).put(batch(5, NO_PRODUCER)).put(batch(70, NO_PRODUCER)).flip();

    assertThat(
            records(offset -> response(bytes))
                .fetch(5, 1_000, size -> true)
                .toCompletableFuture()
                .get()
                .next())
        .isEqualTo(6);
  }

  @Test
  void aDeletedRecordIsMissing() throws Exception {
    CommittedRecords records = records(offset -> response(batch(offset + 1, NO_PRODUCER)));

    assertThat(
            records
                .find(new TreeSet<>(List.of(5L, 6L, 8L)), size -> true, () -> true)
                .toCompletableFuture()
                .get())
        .containsOnlyKeys(6L);
  }

  @Test
  void aSearchThatIsGivenUpDoesNotMakeRecordsLookDeleted() {
    CommittedRecords records = records(offset -> response(batch(offset, NO_PRODUCER)));

    assertThat(records.find(new TreeSet<>(List.of(5L)), size -> true, () -> false)).isCompleted();
    assertThat(records.find(new TreeSet<>(List.of(5L, 7L)), size -> true, () -> false))
        .isCompletedExceptionally();
  }

  /** Its high watermark may be behind that of the leader before. */
  @Test
  void aRecordThatANewLeaderDoesNotShowYetIsNotTakenForDeleted() {
    CommittedRecords records =
        records(
            offset -> response(offset < 7 ? batch(offset, NO_PRODUCER) : ByteBuffer.allocate(0)));

    assertThatThrownBy(() ->
            records
                .find(new TreeSet<>(List.of(5L, 7L)), size -> true, () -> true)
                .toCompletableFuture()
                .get())
        .cause()
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE));
  }

  @Test
  void aBatchThatInflatesIsReadInParts() throws Exception {
    BatchBuilder batch = new BatchBuilder(Compression.ZSTD);
    for (int i = 0; i < 5; i++) {
      batch.append(0, null, ByteBuffer.allocate(3 << 20), List.of());
    }
    ByteBuffer bytes = batch.build();
    CommittedRecords records = records(offset -> response(bytes.duplicate()));

    CommittedRecords.Fetched first =
        records.fetch(0, 1_000, size -> true).toCompletableFuture().get();
    CommittedRecords.Fetched rest =
        records.fetch(first.next(), 1_000, size -> true).toCompletableFuture().get();

    assertThat(first.records()).extracting(LogRecord::offset).containsExactly(0L, 1L, 2L);
    assertThat(rest.records()).extracting(LogRecord::offset).containsExactly(3L, 4L);
    assertThat(rest.next()).isEqualTo(5);
  }

  @Test
  void aLargeRecordIsNotInflatedWithoutMemory() {
    BatchBuilder batch = new BatchBuilder(Compression.ZSTD);
    batch.append(0, null, ByteBuffer.allocate(12 << 20), List.of());
    ByteBuffer bytes = batch.build();
    CommittedRecords records = records(offset -> response(bytes.duplicate()));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    CompletionStage<CommittedRecords.Fetched> read =
        records.fetch(0, 1_000, size -> size < 1 << 20);

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(12 << 20);
    assertThat(read)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("waits for memory");
  }

  /**
   * Records of a partition.
   *
   * @param log the response for a fetch offset
   */
  private static CommittedRecords records(LongFunction<PartitionData> log) {
    BrokerId leader = new BrokerId(1);
    TopicImage topic =
        new TopicImage(
            PARTITION.topic(),
            new TopicId(1, 1),
            List.of(PartitionRegistration.initial(List.of(leader), List.of(leader))),
            Map.of());
    ImagePublisher images = new ImagePublisher();
    images.publish(ClusterImage.EMPTY.apply(new TopicCreated(topic)));
    return new CommittedRecords(
        PARTITION,
        images,
        (broker, api, request, version) -> {
          long offset =
              ((FetchRequestData) request).topics().get(0).partitions().get(0).fetchOffset();
          return CompletableFuture.completedFuture(
              new FetchResponseData()
                  .setResponses(
                      List.of(
                          new FetchableTopicResponse().setPartitions(List.of(log.apply(offset))))));
        },
        Runnable::run);
  }

  private static PartitionData response(ByteBuffer batches) {
    return new PartitionData().setRecords(new WireRecords(new MemoryRecordsSlice(batches)));
  }

  private static ByteBuffer batch(long offset, long producer) {
    BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(offset);
    if (producer != NO_PRODUCER) {
      batch.producer(producer, (short) 0, 0).transactional(true);
    }
    batch.append(0, null, ByteBuffer.allocate(1), List.of());
    return batch.build();
  }

  @Test
  void aRecordThatInflatesBeyondTheLimitIsLeftOut() throws Exception {
    BatchBuilder batch = new BatchBuilder(Compression.ZSTD);
    batch.append(0, null, null, List.of(new RecordHeader("k".repeat(20 << 20), null)));
    batch.append(0, null, null, Collections.nCopies(200_000, new RecordHeader("", null)));
    batch.append(0, null, ByteBuffer.allocate(1), List.of());
    ByteBuffer bytes = batch.build();
    CommittedRecords records = records(offset -> response(bytes.duplicate()));

    assertThat(
            records
                .find(new TreeSet<>(List.of(0L, 1L, 2L)), size -> true, () -> true)
                .toCompletableFuture()
                .get()
                .keySet())
        .containsExactly(2L);
  }
}
