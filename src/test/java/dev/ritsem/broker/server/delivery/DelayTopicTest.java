package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class DelayTopicTest {
  private static final TopicIdPartition TARGET = new TopicIdPartition(new TopicId(9, 9), "t", 0);

  private final ImagePublisher images = new ImagePublisher();

  /** Otherwise its first records would count as delivered. */
  @Test
  void aTopicThatIsCreatedAgainIsAnotherOne() {
    TopicImage deleted = topic("t.delayed", 1, 1);
    publish(new TopicCreated(topic("t", 9, 1)), new TopicCreated(deleted));
    DelayTopic source = source(deleted, 0);
    assertThat(source.goesTo(TARGET)).isTrue();

    publish(new TopicDeleted(deleted.id()), new TopicCreated(topic("t.delayed", 2, 1)));
    assertThat(source.goesTo(TARGET)).isFalse();
  }

  /** Otherwise both the old and the new target would get each record. */
  @Test
  void morePartitionsOfTheTargetChangeWhereRecordsGo() {
    TopicImage delayed = topic("t.delayed", 1, 3);
    publish(new TopicCreated(topic("t", 9, 1)), new TopicCreated(delayed));
    assertThat(source(delayed, 1).goesTo(TARGET)).isTrue();

    publish(new PartitionsCreated(TARGET.topicId(), 1, topic("t", 9, 1).partitions()));
    assertThat(source(delayed, 1).goesTo(TARGET)).isFalse();
    assertThat(source(delayed, 2).goesTo(TARGET)).isTrue();
  }

  /** Each partition could keep another version of the topic's configs. */
  @Test
  void theImageOfTheTopicIsNotKept() {
    TopicImage delayed = topic("t.delayed", 1, 1);
    WeakReference<TopicImage> first = new WeakReference<>(delayed);
    DelayTopic source = source(delayed, 0);
    delayed = topic("t.delayed", 1, 2);
    publish(new TopicCreated(topic("t", 9, 1)), new TopicCreated(delayed));

    System.gc();

    assertThat(first.get()).isNull();
    assertThat(source.goesTo(TARGET)).isTrue();
  }

  private void publish(TopicEvent... events) {
    ClusterImage image = images.current();
    for (TopicEvent event : events) {
      image = image.apply(event);
    }
    images.publish(image);
  }

  private DelayTopic source(TopicImage topic, int partition) {
    Controller none =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            throw new AssertionError("nothing is requested");
          }
        };
    CoordinatorTopic groups = new CoordinatorTopic(SystemTopics.CONSUMER_OFFSETS, 1, 1, Map.of());
    return new DelayTopic(
        topic,
        partition,
        images,
        (broker, api, request, version) -> {
          throw new AssertionError("nothing is sent");
        },
        new CoordinatorLocator(groups, images, none, new ManualClock(0)),
        Runnable::run);
  }

  private static TopicImage topic(String name, int id, int partitions) {
    List<BrokerId> replicas = List.of(new BrokerId(1));
    return new TopicImage(
        name,
        new TopicId(id, id),
        Collections.nCopies(partitions, PartitionRegistration.initial(replicas, replicas)),
        Map.of());
  }
}
