package dev.ritsem.broker.server.handler.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.LedPartition;
import dev.ritsem.broker.server.handler.LedPartitions;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.junit.jupiter.api.Test;

class DescribeProducersHandlerTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  private final CoreController controller = CoreController.ofBrokers(1);
  private final TopicId topicId = controller.create(new NewTopic("t", 3, 1, Map.of())).id();
  private final LedPartitions partitions = new LedPartitions();
  private final LedPartition partition = partitions.add(topicId, "t", 0);
  private final DescribeProducersHandler handler =
      new DescribeProducersHandler(new PartitionLookup(partitions, controller.publisher()));

  @Test
  void returnsProducersAndOpenTransactions() {
    append(7, true, 0);
    append(8, true, 0);
    append(9, false, 0);
    append(9, false, 1);
    partition.append(
        AppendRequest.ending(
            new TransactionEnd(8, (short) 1, 6, true, (short) 2), NOW_MS + 5, 1_000, -1),
        result -> assertThat(result.isStored()).isTrue());

    PartitionResponse described = call(topic("t", 0)).get(0);
    assertThat(ErrorCode.of(described.errorCode())).isEqualTo(ErrorCode.NONE);
    assertThat(described.activeProducers())
        .containsExactlyInAnyOrder(
            state(7, 0, 0, NOW_MS, -1, 0),
            state(8, 1, -1, NOW_MS + 5, 6, -1),
            state(9, 0, 1, NOW_MS, -1, -1));
  }

  @Test
  void aFollowerDescribesItsOwnLog() {
    append(7, true, 0);
    partition.follow();
    assertThat(call(topic("t", 0)).get(0).activeProducers()).hasSize(1);
  }

  @Test
  void eachPartitionHasItsOwnError() {
    assertThat(call(topic("t", 0, 1, 5, -1, 0), topic("absent", 0)))
        .extracting(part -> ErrorCode.of(part.errorCode()))
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(call()).isEmpty();
  }

  @Test
  void producersAreChargedWhileTheyWaitForAnotherPartition() {
    LongStream.range(0, 100).forEach(id -> append(id, false, 0));
    CompletableFuture<Void> opening = new CompletableFuture<>();
    partitions.add(topicId, "t", 1).opensAfter(opening);

    HandlerCalls.FutureReply reply =
        HandlerCalls.start(
            handler,
            0,
            request(topic("t", 0, 1)),
            new HandlerCalls.SomeConnection("PLAINTEXT", null));

    assertThat(reply.sent()).isNotDone();
    assertThat(reply.held()).hasValueGreaterThan(100 * 50);
    opening.complete(null);
    assertThat(reply.sent()).isCompleted();
    assertThat(reply.held()).as("the response is charged by itself").hasValue(0);
  }

  private void append(long producerId, boolean transactional, int sequence) {
    VerificationGuard guard =
        transactional
            ? Objects.requireNonNull(
                partition.verificationGuard("user", producerId, (short) 0, sequence, true))
            : null;
    BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) 0, sequence)
            .transactional(transactional);
    builder.append(NOW_MS, null, ByteBuffer.allocate(3), List.of());
    partition.append(
        new AppendRequest(
            BatchValidator.validate(builder.build(), BatchRules.DEFAULTS, NOW_MS, Origin.CLIENT),
            AppendRequest.ACKS_ALL,
            1_000,
            AppendRequest.ANY_EPOCH,
            guard,
            (short) 0),
        result -> assertThat(result.isStored()).isTrue());
  }

  private static ProducerState state(
      long id, int epoch, int sequence, long timestamp, int coordinatorEpoch, long start) {
    return new ProducerState()
        .setProducerId(id)
        .setProducerEpoch(epoch)
        .setLastSequence(sequence)
        .setLastTimestamp(timestamp)
        .setCoordinatorEpoch(coordinatorEpoch)
        .setCurrentTxnStartOffset(start);
  }

  private static TopicRequest topic(String name, Integer... partitions) {
    return new TopicRequest().setName(name).setPartitionIndexes(List.of(partitions));
  }

  private static DescribeProducersRequestData request(TopicRequest... topics) {
    return new DescribeProducersRequestData()
        .setTopics(new TopicRequestCollection(List.of(topics).iterator()));
  }

  private List<PartitionResponse> call(TopicRequest... topics) {
    return HandlerCalls.call(handler, 0, request(topics), DescribeProducersResponseData.class)
        .topics()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }
}
