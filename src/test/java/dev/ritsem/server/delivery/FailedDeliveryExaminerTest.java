package dev.ritsem.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.config.Settings;
import dev.ritsem.coordinator.group.GroupTypes;
import dev.ritsem.coordinator.group.offset.DeliveryExaminer.FailedDelivery;
import dev.ritsem.coordinator.group.offset.ExaminedDelivery;
import dev.ritsem.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.metadata.controller.Controller;
import dev.ritsem.metadata.controller.ControllerRequest;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicId;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.protocol.WireRecords;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.BatchIterator;
import dev.ritsem.record.Compression;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.MemoryRecordsSlice;
import dev.ritsem.record.RecordHeader;
import dev.ritsem.record.RecordIterator;
import dev.ritsem.testing.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which records of a consumer group go to its dead-letter topic, and when the offset moves. */
class FailedDeliveryExaminerTest {
  private static final String GROUP = "g";
  private static final TopicPartition ONE = new TopicPartition("t", 0);
  private static final TopicPartition TWO = new TopicPartition("t", 1);
  private static final int LIMIT = 3;
  private static final long END = 100;

  private final ImagePublisher images = new ImagePublisher();
  private final List<ExaminedDelivery> results = new ArrayList<>();
  private final List<LogRecord> letters = new ArrayList<>();
  private final Deque<Errors> produceErrors = new ArrayDeque<>();
  private FailedDeliveryExaminer examiner;

  @BeforeEach
  void create() {
    images.publish(
        ClusterImage.EMPTY
            .apply(new TopicCreated(topic("t", 1, Map.of())))
            .apply(
                new TopicCreated(
                    topic("dlq.t", 2, Map.of("errors.deadletterqueue.group.enable", "true"))))
            .apply(new TopicCreated(topic("dlq.closed", 3, Map.of())))
            .apply(configs("dlq.t")));
    Controller none =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            throw new AssertionError("no topic is created");
          }
        };
    examiner =
        new FailedDeliveryExaminer(
            images,
            GroupTypes.configs(Settings.defaults()),
            new DeadLetterTopics(images, this::send, none, Settings::defaults),
            this::send,
            Runnable::run,
            request -> results.add((ExaminedDelivery) request),
            (delayMs, task) -> task.run(),
            new ManualClock(0));
  }

  private static GroupConfigsChanged configs(String letterTopic) {
    return new GroupConfigsChanged(
        GROUP,
        Map.of(
            "ritsem.consumer.delivery.count.limit",
            String.valueOf(LIMIT),
            "errors.deadletterqueue.topic.name",
            letterTopic),
        Set.of());
  }

  private static TopicImage topic(String name, int id, Map<String, String> configs) {
    List<BrokerId> replicas = List.of(new BrokerId(1));
    PartitionRegistration partition = PartitionRegistration.initial(replicas, replicas);
    return new TopicImage(name, new TopicId(id, id), List.of(partition, partition), configs);
  }

  /** A log with a record at every offset below {@link #END}, and the dead-letter topic. */
  private CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short version) {
    if (request instanceof FetchRequestData fetch) {
      long offset = fetch.topics().get(0).partitions().get(0).fetchOffset();
      BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(offset);
      ByteBuffer value = ByteBuffer.wrap(("v" + offset).getBytes(StandardCharsets.UTF_8));
      batch.append(0, null, value, List.of(new RecordHeader("own", null)));
      ByteBuffer bytes = offset < END ? batch.build() : ByteBuffer.allocate(0);
      return CompletableFuture.completedFuture(
          new FetchResponseData()
              .setResponses(
                  List.of(
                      new FetchableTopicResponse()
                          .setPartitions(
                              List.of(
                                  new PartitionData()
                                      .setRecords(
                                          new WireRecords(new MemoryRecordsSlice(bytes))))))));
    }
    Errors error = produceErrors.isEmpty() ? Errors.NONE : produceErrors.remove();
    if (error == Errors.NONE) {
      ByteBuffer written =
          WireRecords.bytesOf(
              ((ProduceRequestData) request)
                  .topicData()
                  .iterator()
                  .next()
                  .partitionData()
                  .get(0)
                  .records());
      BatchIterator.over(written).forEach(one -> letters.addAll(RecordIterator.toList(one)));
    }
    ProduceResponseData response = new ProduceResponseData();
    response
        .responses()
        .add(
            new TopicProduceResponse()
                .setPartitionResponses(
                    List.of(new PartitionProduceResponse().setErrorCode(error.code()))));
    return CompletableFuture.completedFuture(response);
  }

  private static ExaminedDelivery result(TopicPartition partition, long offset, long next) {
    return new ExaminedDelivery(GROUP, partition, offset, next);
  }

  @Test
  void belowTheLimitTheRecordIsDeliveredAgain() {
    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT - 1)));

    assertThat(results).containsExactly(result(ONE, 7, 7));
    assertThat(letters).isEmpty();
  }

  @Test
  void atTheLimitTheRecordIsCopiedBeforeTheOffsetMoves() {
    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT)));

    assertThat(results).containsExactly(result(ONE, 7, 8));
    assertThat(letters).hasSize(1);
    assertThat(letters.get(0).value())
        .isEqualTo(ByteBuffer.wrap("v7".getBytes(StandardCharsets.UTF_8)));
    assertThat(letters.get(0).headers())
        .extracting(RecordHeader::key)
        .contains("own", "__dlq.errors.offset", "__dlq.errors.delivery.count");
  }

  @Test
  void withoutARecordNothingFailed() {
    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, END, LIMIT)));

    assertThat(results).containsExactly(result(ONE, END, ExaminedDelivery.NO_RECORD));
  }

  @Test
  void onlyOneOfAConsumersPartitionsGivesUpARecord() {
    examiner.examine(
        GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT), new FailedDelivery(TWO, 9, LIMIT + 1)));

    assertThat(results).containsExactly(result(TWO, 9, 10), result(ONE, 7, 7));
    assertThat(letters).hasSize(1);
  }

  @Test
  void aFailedWriteIsRepeated() {
    produceErrors.add(Errors.NOT_ENOUGH_REPLICAS);

    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT)));

    assertThat(results).containsExactly(result(ONE, 7, 8));
    assertThat(letters).hasSize(1);
  }

  @Test
  void aRecordThatIsTooLargeIsNamedByItsPlace() {
    produceErrors.add(Errors.MESSAGE_TOO_LARGE);

    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT)));

    assertThat(results).containsExactly(result(ONE, 7, 8));
    assertThat(letters).singleElement().matches(letter -> letter.value() == null);
  }

  @Test
  void withoutADeadLetterTopicNoRecordIsGivenUp() {
    images.publish(images.current().apply(configs("dlq.closed")));
    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT)));
    images.publish(images.current().apply(configs("dlq.missing")));
    examiner.examine(GROUP, List.of(new FailedDelivery(ONE, 7, LIMIT)));

    assertThat(results).containsExactly(result(ONE, 7, 7), result(ONE, 7, 7));
    assertThat(letters).isEmpty();
  }
}
