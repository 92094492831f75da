package dev.ritsem.broker.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.transaction.MarkersWritten;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionRequest;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachine;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.ReplicaAssignment;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.testing.TestActors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class WriteTxnMarkersSenderTest {
  private static final BrokerId FIRST = new BrokerId(1);
  private static final BrokerId SECOND = new BrokerId(2);
  private static final TopicPartition OF_FIRST = new TopicPartition("t", 0);
  private static final TopicPartition OF_SECOND = new TopicPartition("t", 1);
  private static final long WAIT_S = 60;

  @RegisterExtension final TestActors actors = TestActors.plain();

  private final CoreController controller = CoreController.ofBrokers(2);
  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
  private final BlockingQueue<MarkersWritten> notified = new LinkedBlockingQueue<>();

  /** The versions that the controller has named. */
  private final BlockingQueue<Long> versions = new LinkedBlockingQueue<>();

  /** What this broker knows of the cluster. */
  private final ImagePublisher images = new ImagePublisher();

  private volatile boolean imagesArrive = true;

  /** The response of the second broker; null if there is none. */
  private volatile @Nullable ErrorCode answer = ErrorCode.NONE;

  private WriteTxnMarkersSender sender;

  private record Sent(BrokerId to, TopicPartition partition) {}

  @BeforeEach
  void start() {
    controller.publisher().subscribe(this::arrive);
    controller.create(topic("t"));
    sender =
        new WriteTxnMarkersSender(
            actors.system(),
            images,
            this::respond,
            new ObservedController(),
            SystemClock.INSTANCE,
            DispatcherSelector.defaultDispatcher());
    sender.reportTo(
        new TransactionCoordinator(
            new Notified(),
            () -> CompletableFuture.completedFuture(0L),
            () -> 0,
            SystemClock.INSTANCE,
            (delayMs, task) -> {},
            new PatternThread(Runnable::run, () -> 0)));
  }

  @Test
  void eachLeaderGetsItsMarkersAndTheCoordinatorIsNotified() throws Exception {
    PendingMarkers markers = markers(OF_FIRST, OF_SECOND);
    sender.send(markers);

    MarkersWritten done = next(notified);
    assertThat(done.partitions()).isEqualTo(markers.partitions());
    assertThat(done.number()).isEqualTo(markers.number());
    assertThat(sent)
        .containsExactlyInAnyOrder(new Sent(FIRST, OF_FIRST), new Sent(SECOND, OF_SECOND));
  }

  @Test
  void markersAreRepeatedUntilTheyAreWritten() throws Exception {
    answer = ErrorCode.NOT_ENOUGH_REPLICAS;
    sender.send(markers(OF_SECOND));
    next(sent);
    next(sent);
    answer = null;
    next(sent);
    next(sent);
    assertThat(notified).isEmpty();

    answer = ErrorCode.NONE;
    next(notified);
  }

  @Test
  void markersFollowTheLeader() throws Exception {
    answer = null;
    sender.send(markers(OF_SECOND));
    assertThat(next(sent).to()).isEqualTo(SECOND);

    BrokerRegistration gone =
        Objects.requireNonNull(BrokersImage.of(controller.image()).find(SECOND));
    controller.ask(new FenceBroker(SECOND, gone.epoch()));
    next(notified);
    assertThat(sent).contains(new Sent(FIRST, OF_SECOND));
  }

  @Test
  void markersWaitForATopicThatThisBrokerDoesNotKnowYet() throws Exception {
    imagesArrive = false;
    controller.create(topic("new"));
    sender.send(markers(new TopicPartition("new", 0)));
    long version = next(versions);
    assertThat(images.current().version()).isLessThan(version);
    assertThat(notified).isEmpty();

    imagesArrive = true;
    images.publish(controller.image());
    assertThat(next(sent).partition()).isEqualTo(new TopicPartition("new", 0));
    next(notified);
  }

  @Test
  void theMetadataKeepTheMarkersOfADeletedTopic() throws Exception {
    controller.ask(new DeleteTopics(List.of(TopicRef.named("t")), null));
    sender.send(markers(OF_FIRST, OF_SECOND));
    next(notified);
    assertThat(sent).isEmpty();
    assertThat(
            Objects.requireNonNull(DeletedTopicsImage.of(controller.image()).findLast("t"))
                .topic()
                .partitions())
        .allSatisfy(partition -> assertThat(partition.deletion().markers()).hasSize(1));
  }

  private CompletionStage<ApiMessage> respond(
      BrokerId to, ApiKeys api, ApiMessage request, short version) {
    assertThat(api).isEqualTo(ApiKeys.WRITE_TXN_MARKERS);
    ErrorCode error = to.equals(SECOND) ? answer : ErrorCode.NONE;
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    for (WritableTxnMarker marker : ((WriteTxnMarkersRequestData) request).markers()) {
      assertThat(
              new TransactionEnd(
                  marker.producerId(),
                  marker.producerEpoch(),
                  marker.coordinatorEpoch(),
                  marker.transactionResult(),
                  marker.transactionVersion()))
          .isEqualTo(new TransactionEnd(77, (short) 3, 5, true, (short) 2));
      WritableTxnMarkerResult result =
          new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(result);
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        WritableTxnMarkerTopicResult ofTopic =
            new WritableTxnMarkerTopicResult().setName(topic.name());
        result.topics().add(ofTopic);
        for (int partition : topic.partitionIndexes()) {
          sent.add(new Sent(to, new TopicPartition(topic.name(), partition)));
          if (error != null) {
            ofTopic
                .partitions()
                .add(
                    new WritableTxnMarkerPartitionResult()
                        .setPartitionIndex(partition)
                        .setErrorCode(error.code()));
          }
        }
      }
    }
    return error == null
        ? CompletableFuture.failedFuture(new DisconnectException("no response"))
        : CompletableFuture.completedFuture(response);
  }

  private void arrive(ClusterImage image) {
    if (imagesArrive) {
      images.publish(image);
    }
  }

  private final class ObservedController implements Controller {
    @Override
    public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
      return controller
          .ask(request, timeout)
          .whenComplete((response, failure) -> {
            if (response instanceof Long version) {
              versions.add(version);
            }
          });
    }
  }

  private static PendingMarkers markers(TopicPartition... partitions) {
    return new PendingMarkers("a", 77, (short) 3, true, 5, 2, Set.of(partitions), 1, "ada");
  }

  /** Each broker leads one of two partitions and follows the other. */
  private static NewTopic topic(String name) {
    return new NewTopic(
        name,
        NewTopic.USE_DEFAULT,
        NewTopic.USE_DEFAULT,
        List.of(new ReplicaAssignment(0, List.of(1, 2)), new ReplicaAssignment(1, List.of(2, 1))),
        Map.of());
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(WAIT_S, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return Objects.requireNonNull(next);
  }

  private final class Notified
      implements Coordinators<TransactionRequest, TransactionStateMachine> {
    @Override
    public void tell(TransactionRequest request) {
      MarkersWritten written = (MarkersWritten) request;
      notified.add(written);
      written.reply().send(ErrorCode.NONE);
    }

    @Override
    public int partitionFor(String entityId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T> CompletionStage<List<T>> collect(
        Function<? super TransactionStateMachine, ? extends @Nullable T> view) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
      throw new UnsupportedOperationException();
    }
  }
}
