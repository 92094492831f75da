package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A cluster in memory with the metadata topic. A seed chooses the next step: which task runs, which
 * request is handled, and which fails, before or after it was handled. Leaders change.
 */
final class SimulatedMetadataTopic {
  private static final int BROKERS = 3;
  static final int PARTITIONS = 2;
  private static final int BATCHES_MAX = 3;

  /** Some writes do not end in time. */
  private static final int WRITE_LIMIT_MS = 600_000;

  private final Random random;
  private final ManualClock clock = new ManualClock(1_000);
  private final ImagePublisher images = new ImagePublisher();
  private final List<Runnable> tasks = new ArrayList<>();
  private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));
  private final List<Request> requests = new ArrayList<>();
  private final List<List<RecordBatch>> logs = new ArrayList<>();
  private final int[] leaders = new int[PARTITIONS];
  private final int[] epochs = new int[PARTITIONS];
  private ClusterImage image = ClusterImage.EMPTY;
  private boolean faulty = true;
  private Consumer<RecordBatch> change = batch -> {};

  private record Timer(long atMs, Runnable task) {}

  private record Request(int broker, ApiMessage content, CompletableFuture<ApiMessage> response) {}

  SimulatedMetadataTopic(Random random) {
    this.random = random;
    for (int i = 0; i < PARTITIONS; i++) {
      logs.add(new ArrayList<>());
      leaders[i] = 1;
    }
  }

  /** A node that uses the topic. */
  TopicSegmentMetadata node() {
    return new TopicSegmentMetadata(
        parts(),
        MetadataTopicSettings.of(
            Map.of(
                "remote.log.metadata.topic.num.partitions",
                PARTITIONS,
                "remote.log.metadata.consume.wait.ms",
                WRITE_LIMIT_MS),
            BROKERS));
  }

  /** What a node needs of the cluster. */
  TopicSegmentMetadata.Parts parts() {
    return new TopicSegmentMetadata.Parts(
        (broker, api, request, version) -> send(broker, request),
        images,
        new CreatingController(),
        clock,
        random,
        (delayMs, task) -> timers.add(new Timer(clock.nowMs() + delayMs, task)),
        tasks::add);
  }

  private CompletionStage<ApiMessage> send(BrokerId broker, ApiMessage request) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    requests.add(new Request(broker.value(), request, response));
    return response;
  }

  private final class CreatingController implements Controller {
    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      boolean refused = faulty && random.nextBoolean();
      if (!refused && TopicsImage.of(image).find(MetadataTopic.NAME) == null) {
        publish();
      }
      TopicResult result =
          refused
              ? TopicResult.failure(
                  MetadataTopic.NAME, TopicId.ZERO, ErrorCode.INVALID_REPLICATION_FACTOR, "few")
              : TopicResult.success(MetadataTopic.NAME, TopicId.ZERO, PARTITIONS, 3, Map.of());
      return (CompletionStage<R>) CompletableFuture.completedFuture(List.of(result));
    }
  }

  private void publish() {
    TopicId id = new TopicId(5, 6);
    List<BrokerId> replicas = IntStream.rangeClosed(1, BROKERS).mapToObj(BrokerId::new).toList();
    if (TopicsImage.of(image).find(id) != null) {
      image = image.apply(new TopicEvent.TopicDeleted(id));
    }
    image =
        image.apply(
            new TopicEvent.TopicCreated(
                new TopicImage(
                    MetadataTopic.NAME,
                    id,
                    IntStream.range(0, PARTITIONS)
                        .mapToObj(one ->
                            new PartitionRegistration(
                                replicas,
                                replicas,
                                leaders[one] == 0 ? null : new BrokerId(leaders[one]),
                                epochs[one],
                                epochs[one]))
                        .toList(),
                    Map.of())));
    images.publish(image);
  }

  /** All batches of a partition. */
  List<RecordBatch> log(int partition) {
    return logs.get(partition);
  }

  /** Changes each batch in a fetch response; the log keeps the original. */
  void changeResponses(Consumer<RecordBatch> damage) {
    change = damage;
  }

  /** Ends all faults. */
  void heal() {
    faulty = false;
    for (int i = 0; i < PARTITIONS; i++) {
      leaders[i] = 1 + random.nextInt(BROKERS);
      epochs[i]++;
    }
    publish();
  }

  /** Does one thing that is due. */
  void step() {
    int choice = random.nextInt(20);
    if (choice < 10 && !tasks.isEmpty()) {
      tasks.remove(random.nextInt(tasks.size())).run();
    } else if (choice < 17 && !requests.isEmpty()) {
      handle(requests.remove(random.nextInt(requests.size())));
    } else if (choice < 19 && !timers.isEmpty()) {
      Timer next = timers.remove();
      clock.advanceMs(Math.max(0, next.atMs() - clock.nowMs()));
      tasks.add(next.task());
    } else if (faulty && random.nextInt(20) == 0) {
      int partition = random.nextInt(PARTITIONS);
      leaders[partition] = random.nextInt(BROKERS + 1);
      epochs[partition]++;
      if (TopicsImage.of(image).find(MetadataTopic.NAME) != null) {
        tasks.add(this::publish);
      }
    }
  }

  private void handle(Request request) {
    int fault = faulty ? random.nextInt(20) : 20;
    if (fault == 0) {
      request.response.completeExceptionally(new DisconnectException("before it was handled"));
    } else if (fault == 1) {
      request.response.completeExceptionally(new DisconnectException("after it was sent"));
      requests.add(new Request(request.broker, request.content, new CompletableFuture<>()));
    } else {
      ApiMessage response = respond(request);
      if (fault == 2) {
        request.response.completeExceptionally(new DisconnectException("after it was handled"));
      } else {
        request.response.complete(response);
      }
    }
  }

  private ApiMessage respond(Request request) {
    if (request.content instanceof ProduceRequestData produce) {
      return append(request.broker, produce);
    }
    return request.content instanceof FetchRequestData fetch
        ? read(request.broker, fetch)
        : offsets(request.broker, (ListOffsetsRequestData) request.content);
  }

  private short error(int broker, int partition) {
    boolean refused = faulty && random.nextInt(20) == 0;
    return (refused
            ? ErrorCode.NOT_ENOUGH_REPLICAS
            : leaders[partition] == broker ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER)
        .code();
  }

  private long end(int partition) {
    List<RecordBatch> log = logs.get(partition);
    return log.isEmpty() ? 0 : log.getLast().nextOffset();
  }

  private ProduceResponseData append(int broker, ProduceRequestData request) {
    PartitionProduceData wanted = request.topicData().iterator().next().partitionData().get(0);
    int partition = wanted.index();
    short error = error(broker, partition);
    long offset = end(partition);
    if (error == 0) {
      ByteBuffer bytes = ((MemoryRecords) wanted.records()).buffer().duplicate();
      RecordBatch batch =
          RecordBatch.at(ByteBuffer.allocate(bytes.remaining()).put(bytes).flip(), 0);
      batch.assign(offset, epochs[partition]);
      logs.get(partition).add(batch);
    }
    ProduceResponseData response = new ProduceResponseData();
    response
        .responses()
        .add(
            new TopicProduceResponse()
                .setPartitionResponses(
                    List.of(
                        new PartitionProduceResponse()
                            .setIndex(partition)
                            .setErrorCode(error)
                            .setBaseOffset(offset))));
    return response;
  }

  private FetchResponseData read(int broker, FetchRequestData request) {
    List<PartitionData> partitions = new ArrayList<>();
    for (FetchPartition wanted : request.topics().get(0).partitions()) {
      boolean lost = faulty && random.nextInt(50) == 0;
      short error = error(broker, wanted.partition());
      List<RecordBatch> batches =
          logs.get(wanted.partition()).stream()
              .filter(batch -> batch.nextOffset() > wanted.fetchOffset())
              .limit(error == 0 ? random.nextInt(BATCHES_MAX + 1) : 0)
              .toList();
      ByteBuffer bytes =
          ByteBuffer.allocate(batches.stream().mapToInt(RecordBatch::sizeInBytes).sum());
      for (RecordBatch batch : batches) {
        int position = bytes.position();
        change.accept(RecordBatch.at(bytes.put(batch.buffer().duplicate()), position));
      }
      partitions.add(
          new PartitionData()
              .setPartitionIndex(wanted.partition())
              .setErrorCode(lost ? ErrorCode.OFFSET_OUT_OF_RANGE.code() : error)
              .setRecords(MemoryRecords.readableRecords(bytes.flip())));
    }
    return new FetchResponseData()
        .setResponses(List.of(new FetchableTopicResponse().setPartitions(partitions)));
  }

  private ListOffsetsResponseData offsets(int broker, ListOffsetsRequestData request) {
    List<ListOffsetsPartitionResponse> partitions = new ArrayList<>();
    request
        .topics()
        .get(0)
        .partitions()
        .forEach(one ->
            partitions.add(
                new ListOffsetsPartitionResponse()
                    .setPartitionIndex(one.partitionIndex())
                    .setErrorCode(error(broker, one.partitionIndex()))
                    .setOffset(
                        one.timestamp() == MetadataRequests.LATEST
                            ? end(one.partitionIndex())
                            : 0)));
    return new ListOffsetsResponseData()
        .setTopics(List.of(new ListOffsetsTopicResponse().setPartitions(partitions)));
  }
}
