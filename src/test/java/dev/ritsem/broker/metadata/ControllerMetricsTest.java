package dev.ritsem.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ControllerMetricsTest {
  /** The next reading may never come. */
  @Test
  void theImageOfTheLastReadingIsNotKept() {
    ImagePublisher images = new ImagePublisher();
    TopicId id = new TopicId(1, 1);
    List<BrokerId> replicas = List.of(new BrokerId(1));
    List<PartitionRegistration> one = List.of(PartitionRegistration.initial(replicas, replicas));
    images.publish(
        ClusterImage.EMPTY.apply(new TopicCreated(new TopicImage("t", id, one, Map.of()))));
    WeakReference<ClusterImage> read = new WeakReference<>(images.current());
    ControllerMetrics metrics = new ControllerMetrics(new BrokerId(1), images, new ManualClock(0));
    assertThat(metrics.tables().get(0).rows().all().size()).isOne();

    images.publish(images.current().apply(new TopicDeleted(id)));
    System.gc();

    assertThat(read.get()).isNull();
    metrics.close();
  }
}
