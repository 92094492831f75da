package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class CoordinatorLocatorTest {
  private static final TopicId TOPIC_ID = new TopicId(1, 2);
  private static final CoordinatorTopic TOPIC =
      new CoordinatorTopic(
          SystemTopics.CONSUMER_OFFSETS, 3, 1, Map.of("cleanup.policy", "compact"));

  private final ImagePublisher images = new ImagePublisher();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final List<NewTopic> asked = new ArrayList<>();
  private final List<CompletableFuture<List<TopicResult>>> creations = new ArrayList<>();
  private final CoordinatorLocator locator =
      new CoordinatorLocator(TOPIC, images, controller(), clock);

  private ClusterImage image = ClusterImage.EMPTY;

  @Test
  void partitionsAreThoseOfKafkaForAName() {
    assertThat(CoordinatorTopic.partitionOf("my-group", 50)).isEqualTo(12);
    assertThat(CoordinatorTopic.partitionOf("", 50)).isZero();
    // The only number without a positive counterpart.
    assertThat("polygenelubricants".hashCode()).isEqualTo(Integer.MIN_VALUE);
    assertThat(CoordinatorTopic.partitionOf("polygenelubricants", 50)).isZero();
  }

  @Test
  void concurrentRequestsCreateTheTopicOnceAndWaitForIt() {
    register(1);
    CompletionStage<BrokerRegistration> first = locator.locate("a");
    CompletionStage<BrokerRegistration> second = locator.locate("b");
    assertThat(asked).hasSize(1);
    assertThat(asked.get(0).partitions()).isEqualTo(3);
    assertThat(asked.get(0).configs()).containsEntry("cleanup.policy", "compact");
    assertThat(first.toCompletableFuture()).isNotDone();
    created(1, 1, 1);
    creations.get(0).complete(List.of(result(ErrorCode.NONE)));
    assertThat(first.toCompletableFuture().join().id()).isEqualTo(new BrokerId(1));
    assertThat(second.toCompletableFuture().join().id()).isEqualTo(new BrokerId(1));
  }

  @Test
  void aFailedCreationIsRetriedAfterAPause() {
    assertThat(refusal(locator.locate("a"), ErrorCode.INVALID_REPLICATION_FACTOR))
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(refusal(locator.locate("a"), ErrorCode.NONE))
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(asked).hasSize(1);
    clock.advanceMs(500);
    locator.locate("a");
    assertThat(asked).hasSize(2);
  }

  @Test
  void eachNameBelongsToTheLeaderOfItsPartition() {
    register(1);
    register(2);
    created(2, 1, 2);
    for (int i = 0; i < 20; i++) {
      int expected = List.of(2, 1, 2).get(CoordinatorTopic.partitionOf("g" + i, 3));
      assertThat(locator.locate("g" + i).toCompletableFuture().join().id().value())
          .isEqualTo(expected);
    }
    publish(new BrokerEvent.BrokerFenced(new BrokerId(2), 2));
    assertThat(refusal(locator.locate(nameOf(0)), ErrorCode.NONE))
        .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(asked).isEmpty();
  }

  private static String nameOf(int partition) {
    for (int i = 0; ; i++) {
      if (CoordinatorTopic.partitionOf("g" + i, 3) == partition) {
        return "g" + i;
      }
    }
  }

  /**
   * The result of locating a coordinator after the pending creation, if any, has ended like this.
   */
  private ErrorCode refusal(CompletionStage<BrokerRegistration> located, ErrorCode creation) {
    creations.forEach(open -> open.complete(List.of(result(creation))));
    Throwable failure = located.handle((broker, why) -> why).toCompletableFuture().join();
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return ((WireException) cause).error();
  }

  private static TopicResult result(ErrorCode error) {
    return error == ErrorCode.NONE
        ? TopicResult.success(TOPIC.name(), TOPIC_ID, 3, 1, Map.of())
        : TopicResult.failure(TOPIC.name(), TopicId.ZERO, error, "no");
  }

  private void register(int id) {
    publish(
        new BrokerEvent.BrokerRegistered(
            new BrokerRegistration(new BrokerId(id), new UUID(0, id), id, List.of(), null, false)));
  }

  private void created(int... leaders) {
    List<PartitionRegistration> partitions = new ArrayList<>();
    for (int leader : leaders) {
      List<BrokerId> replicas = List.of(new BrokerId(leader));
      partitions.add(PartitionRegistration.initial(replicas, replicas));
    }
    publish(
        new TopicEvent.TopicCreated(new TopicImage(TOPIC.name(), TOPIC_ID, partitions, Map.of())));
  }

  private void publish(MetadataEvent event) {
    image = image.apply(event);
    images.publish(image);
  }

  /** A controller that only creates topics, and leaves the answers to the test. */
  private Controller controller() {
    return new Controller() {
      @Override
      @SuppressWarnings("unchecked") // CreateTopics names this type as its response
      public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
        if (!(request instanceof CreateTopics creation)) {
          throw new UnsupportedOperationException(request.toString());
        }
        asked.addAll(creation.topics());
        CompletableFuture<List<TopicResult>> response = new CompletableFuture<>();
        creations.add(response);
        return (CompletionStage<R>) response;
      }
    };
  }
}
