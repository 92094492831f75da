package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Replaced;
import dev.ritsem.wire.record.RecordsSlice;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

class FetchOperationTest {
  private static final byte READ_COMMITTED = 1;

  private final AtomicInteger released = new AtomicInteger();

  /** A segment may be deleted between the two reads; its file is closed with the last reference. */
  @Test
  void recordsAreReleasedIfTheirAbortedTransactionsCannotBeRead() {
    LedPartition led = new LedPartitions().add(new TopicId(1, 1), "t", 0);
    PartitionView view = led.view();
    RecordsSlice records =
        Replaced.methods(
            RecordsSlice.class,
            RecordsSlice.EMPTY,
            Map.of("sizeInBytes", all -> 100, "release", all -> released.incrementAndGet()));
    LogView log =
        Replaced.methods(
            LogView.class,
            led.log().view(),
            Map.of(
                "read",
                all -> new LogRead(records, 0, 1),
                "abortedTransactions",
                all -> {
                  throw new WireException(ErrorCode.KAFKA_STORAGE_ERROR, "the segment is deleted");
                }));
    Partition partition =
        Replaced.methods(
            Partition.class,
            led,
            Map.of(
                "view",
                all ->
                    new PartitionView(
                        view.role(), view.leaderEpoch(), log, view.config(), ErrorCode.NONE, 0)));
    Replicas replicas =
        Replaced.methods(Replicas.class, new LedPartitions(), Map.of("find", all -> partition));

    FetchResponseData response =
        HandlerCalls.call(
            new FetchHandler(
                new PartitionLookup(replicas, new ImagePublisher()),
                new FetchSettings(1_000, 0, false),
                Runnable::run,
                MemoryBudget.unlimited(),
                new ManualClock(0),
                new Random(1)),
            12,
            new FetchRequestData()
                .setIsolationLevel(READ_COMMITTED)
                .setTopics(
                    List.of(
                        new FetchTopic()
                            .setTopic("t")
                            .setPartitions(
                                List.of(new FetchPartition().setPartitionMaxBytes(1_000))))),
            FetchResponseData.class,
            new ClosableConnection());

    assertThat(response.responses().get(0).partitions().get(0).errorCode())
        .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
    assertThat(released).hasValue(1);
  }
}
