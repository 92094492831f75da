package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.feature.ImageMetadata;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.SteppingClock;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Polls two partitions of one record each. */
class RecordPollTest {
  private static final String TOPIC = "orders";
  private static final BrokerId BROKER = new BrokerId(1);
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));

  /** Fetch requests that succeed before all others fail. */
  private int fetchesLeft = Integer.MAX_VALUE;

  private ErrorCode error = ErrorCode.NOT_LEADER_OR_FOLLOWER;

  private MemoryRecords batches =
      MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
  private long position;
  private Clock clock = new ManualClock(0);
  private Executor threads = Runnable::run;
  private final MemoryBudget budget = new MemoryBudget(80_000_000);
  private TopicReader reader;
  private final List<String> payers = new ArrayList<>();

  @BeforeEach
  void connect() {
    PartitionRegistration partition =
        PartitionRegistration.initial(List.of(BROKER), List.of(BROKER));
    ImagePublisher images = new ImagePublisher();
    images.publish(
        ClusterImage.EMPTY.apply(
            new TopicCreated(
                new TopicImage(
                    TOPIC, new TopicId(1, 2), List.of(partition, partition), Map.of()))));
    BrokerClient brokers =
        (broker, api, request, version) -> {
          PayerTag.in(request).ifPresent(payers::add);
          return CompletableFuture.completedFuture(respond(api, request));
        };
    reader = new TopicReader(brokers, BROKER, Runnable::run, new ImageMetadata(images), budget);
  }

  @Test
  void recordsThatWereReadAreSentAlsoIfTheNextPartitionFails() {
    fetchesLeft = 1;

    assertThat(poll()).isEqualTo(Map.of(PARTITIONS.get(0), 1L));
  }

  @Test
  void aPositionAboveTheHighWatermarkStaysUnlessTheLeaderRefusesIt() {
    position = 5;
    batches = MemoryRecords.EMPTY;
    assertThat(poll().values()).containsExactly(5L, 5L);

    fetchesLeft = 0;
    error = ErrorCode.OFFSET_OUT_OF_RANGE;
    assertThat(poll().values()).containsExactly(0L, 0L);
  }

  @Test
  void eachFetchNamesTheUser() {
    assertThat(poll()).hasSize(2);
    assertThat(payers).containsExactly("User:ada", "User:ada");
  }

  @Test
  void aPollWithoutRecordsReportsTheFailure() {
    fetchesLeft = 0;

    assertThatThrownBy(this::poll).hasCauseInstanceOf(NotLeaderOrFollowerException.class);
  }

  @Test
  void aSlowPollEndsAfterItsFirstRecord() {
    assertThat(poll()).hasSize(2);

    clock = new SteppingClock(1_000);
    assertThat(poll()).isEqualTo(Map.of(PARTITIONS.get(0), 1L));
  }

  @Test
  void slowInflatingEndsAPollAlsoWithoutRecords() {
    batches = MemoryRecords.EMPTY;
    AtomicInteger tasks = new AtomicInteger();
    threads =
        task -> {
          tasks.incrementAndGet();
          task.run();
        };
    Clock slow = new SteppingClock(1_000);
    clock =
        new Clock() {
          @Override
          public long nowMs() {
            return 0;
          }

          @Override
          public long nanoTime() {
            return 0;
          }

          @Override
          public long threadCpuNanos() {
            // The first task inflates.
            return tasks.get() == 1 ? slow.nanoTime() : 0;
          }
        };

    assertThat(poll()).containsOnlyKeys(PARTITIONS.get(0));
  }

  @Test
  void recordsAreInflatedAndDecodedInTurnsOfTheUser() {
    AtomicInteger tasks = new AtomicInteger();
    threads =
        task -> {
          tasks.incrementAndGet();
          task.run();
        };

    assertThat(poll()).hasSize(2);
    assertThat(tasks).as("two for each partition").hasValue(4);
  }

  @Test
  void pollsThatWaitForAThreadHoldNoMoreThanTheBudget() {
    batches = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1_000_000]));
    Queue<Runnable> waiting = new ArrayDeque<>();
    threads = waiting::add;

    var polls = IntStream.range(0, 100).mapToObj(user -> start("User:" + user, 10_000)).toList();

    assertThat(waiting.size()).isBetween(40, 80);
    assertThat(budget.transients().used()).isGreaterThan(waiting.size() * 1_000_000L);
    assertThat(polls.get(99)).isCompletedExceptionally();
    assertThatThrownBy(polls.get(99)::join).hasCauseInstanceOf(ReplicaNotAvailableException.class);
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
    assertThat(polls).allMatch(CompletableFuture::isDone);
    // Some are refused when they grow, which makes room for the others.
    assertThat(polls).anyMatch(poll -> !poll.isCompletedExceptionally());
    assertThat(budget.transients().used()).isZero();
  }

  @Test
  void inflatedRecordsAndTheResponseSoFarAreChargedWhileTheyWait() {
    batches =
        MemoryRecords.withRecords(Compression.gzip().build(), new SimpleRecord(new byte[600_000]));
    Queue<Runnable> waiting = new ArrayDeque<>();
    threads = waiting::add;
    var _ = start("User:ada", 1_000_000);

    waiting.remove().run();
    assertThat(budget.transients().used()).as("the record").isGreaterThan(600_000);

    waiting.remove().run();
    waiting.remove().run();
    assertThat(budget.transients().used()).as("its base64 and the next").isGreaterThan(1_400_000);
  }

  @Test
  void aPollOfSmallRecordsIsNeverRefused() {
    var _ = budget.transients().pin("User:ada", budget.limit());

    assertThat(poll()).hasSize(2);
  }

  private Map<TopicPartition, Long> poll() {
    return start("User:ada", 10_000).join();
  }

  private CompletableFuture<Map<TopicPartition, Long>> start(String user, int bytesMax) {
    Map<TopicPartition, Long> starts = new LinkedHashMap<>();
    PARTITIONS.forEach(partition -> starts.put(partition, position));
    RecordPoll poll =
        new RecordPoll(
            reader,
            starts,
            /* fromStart= */ true,
            new ConsumedRecords(EmbeddedFormat.BINARY, null, bytesMax),
            clock,
            threads);
    return reader.inTurn(user, poll::run).toCompletableFuture();
  }

  private ApiMessage respond(ApiKeys api, ApiMessage request) {
    return api == ApiKeys.FETCH ? fetch() : offsets((ListOffsetsRequestData) request);
  }

  private static ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
    List<ListOffsetsPartitionResponse> partitions =
        request.topics().get(0).partitions().stream()
            .map(one ->
                new ListOffsetsPartitionResponse()
                    .setPartitionIndex(one.partitionIndex())
                    .setOffset(one.timestamp() == ClusterReader.END ? 1 : 0))
            .toList();
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(partitions)));
  }

  private FetchResponseData fetch() {
    PartitionData partition =
        fetchesLeft-- > 0
            ? new PartitionData().setRecords(MemoryRecords.readableRecords(batches.buffer()))
            : new PartitionData().setErrorCode(error.code());
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition))));
  }
}
