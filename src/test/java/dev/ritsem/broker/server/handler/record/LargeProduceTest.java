package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.server.handler.AskedVerifier;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.SnappyBlocks;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that need large buffers, while another user holds the memory. */
class LargeProduceTest {
  private static final int LARGE_BYTES = 3 << 20;

  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition partition = partitions.add(new TopicId(1, 1), "orders", 0);
  private final MemoryBudget memory = new MemoryBudget(20 << 20);
  private final SharedBudget<String>.Claim others = memory.transients().pin("mallory", 20 << 20);
  private final ClosableConnection connection = new ClosableConnection();
  private final ProduceHandler handler =
      new ProduceHandler(
          new PartitionLookup(partitions, CoreController.ofBrokers(1).publisher()),
          (broker, api, sent, highest) -> new CompletableFuture<>(),
          new AskedVerifier(),
          NoSchemas.INSTANCE,
          Settings::defaults,
          memory,
          new ManualClock(0));

  @Test
  void aBatchThatGrowsLargeIsRetriedAndKeepsItsPlace() {
    partition.configure(
        LogConfig.of(
            Map.of("compression.type", "uncompressed", "max.message.bytes", "8000000"),
            Settings.defaults()));

    assertThat(produce(batch(Compression.ZSTD, 0, 900_000))).isEqualTo(ErrorCode.NONE);
    assertThat(produce(batch(Compression.ZSTD, 1, LARGE_BYTES)))
        .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    // After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would store records twice.
    assertThat(produce(batch(Compression.ZSTD, 2, 1))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);

    others.release();
    assertThat(produce(batch(Compression.ZSTD, 1, LARGE_BYTES))).isEqualTo(ErrorCode.NONE);
    assertThat(produce(batch(Compression.ZSTD, 2, 1))).isEqualTo(ErrorCode.NONE);
    assertThat(memory.used()).isZero();
  }

  @Test
  void aClosedConnectionKeepsRewrittenBatchesOnlyIfItsUserHasRoom() {
    partition.configure(
        LogConfig.of(Map.of("compression.type", "uncompressed"), Settings.defaults()));
    SharedBudget<String>.Claim orphans = memory.transients().pin(MemoryBudget.NODE, 10 << 20);

    assertThat(produce(batch(Compression.ZSTD, 0, 900_000))).isEqualTo(ErrorCode.NONE);

    connection.close();
    assertThat(produce(batch(Compression.NONE, 1, 900_000))).isEqualTo(ErrorCode.NONE);
    assertThat(produce(batch(Compression.ZSTD, 2, 900_000))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(produce(batch(Compression.NONE, 3, 1))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);

    orphans.release();
    assertThat(produce(batch(Compression.ZSTD, 2, 900_000))).isEqualTo(ErrorCode.NONE);
    assertThat(produce(batch(Compression.NONE, 3, 1))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aClosedConnectionKeepsErrorsOfRecordsOnlyIfItsUserHasRoom() {
    partition.configure(LogConfig.of(Map.of("cleanup.policy", "compact"), Settings.defaults()));
    SharedBudget<String>.Claim orphans = memory.transients().pin(MemoryBudget.NODE, 10 << 20);

    connection.close();
    assertThat(heldFor(batch(Compression.NONE, 0, 1))).isZero();

    orphans.release();
    assertThat(produce(batch(Compression.NONE, 0, 1))).isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void onlyLargeBlocksOfSnappyNeedMemory() throws IOException {
    assertThat(produce(batch(Compression.SNAPPY, 0, LARGE_BYTES))).isEqualTo(ErrorCode.NONE);
    assertThat(produce(asOneBlock(1))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);

    others.release();
    assertThat(produce(asOneBlock(1))).isEqualTo(ErrorCode.NONE);
  }

  private static ByteBuffer asOneBlock(int sequence) throws IOException {
    return SnappyBlocks.asOneBlock(batch(Compression.NONE, sequence, LARGE_BYTES));
  }

  private static ByteBuffer batch(Compression codec, int sequence, int valueBytes) {
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      batch.producer(7, (short) 0, sequence);
      batch.append(-1, null, ByteBuffer.allocate(valueBytes), List.of());
      return batch.build();
    }
  }

  private static ProduceRequestData request(ByteBuffer batch) {
    TopicProduceData topic =
        new TopicProduceData()
            .setName("orders")
            .setPartitionData(
                List.of(
                    new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch))));
    return new ProduceRequestData()
        .setAcks((short) 1)
        .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator()));
  }

  private ErrorCode produce(ByteBuffer batch) {
    ProduceResponseData response =
        HandlerCalls.call(handler, 9, request(batch), ProduceResponseData.class, connection);
    return ErrorCode.of(
        response.responses().iterator().next().partitionResponses().get(0).errorCode());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 600_000})
  void aRewrittenBatchIsChargedEvenIfPaddingHidesItsGrowth(int paddingBytes) {
    partition.configure(
        LogConfig.of(Map.of("compression.type", "uncompressed"), Settings.defaults()));
    ByteBuffer batch = batch(Compression.ZSTD, 0, 530_000);
    ByteBuffer padded = ByteBuffer.allocate(batch.remaining() + paddingBytes).put(batch);
    if (paddingBytes > 0) {
      padded.putLong(0).putInt(Integer.MAX_VALUE);
    }

    assertThat(heldFor(padded.clear())).isGreaterThan(530_000);
  }

  @Test
  void aBatchThatIsNotRewrittenIsNotChargedAgain() {
    assertThat(heldFor(batch(Compression.NONE, 0, 530_000))).isZero();
  }

  private long heldFor(ByteBuffer batch) {
    return HandlerCalls.start(handler, 9, request(batch), connection).held().get();
  }
}
