package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.MetadataSerializer;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EventWritesTest {
  private static final TopicId ID = new TopicId(Long.MAX_VALUE, Long.MIN_VALUE);
  private static final PartitionRegistration LARGE =
      new PartitionRegistration(
          List.of(id(1), id(2), id(3), id(4)),
          List.of(id(1), id(2), id(3)),
          List.of(id(4)),
          List.of(id(1)),
          id(1),
          Integer.MAX_VALUE,
          Integer.MAX_VALUE);

  private final MetadataSerializer serializer = new MetadataSerializer();

  @Test
  void noEventIsLargerThanItIsReckonedToBe() {
    TopicImage topic =
        new TopicImage("\u20ac".repeat(249), ID, Collections.nCopies(500, LARGE), Map.of());
    List<MetadataEvent> events =
        List.of(
            new TopicCreated(topic),
            new PartitionsChanged(Collections.nCopies(500, new PartitionChange(ID, 9_999, LARGE))),
            new TopicConfigsChanged(ID, Map.of("key", "\u20ac".repeat(5_000)), Set.of("a", "b")));

    for (MetadataEvent event : events) {
      assertThat(EventWrites.sizeOf(event))
          .isGreaterThanOrEqualTo(serializer.toBinary(event).length)
          .isLessThan(4L * serializer.toBinary(event).length);
    }
  }

  @Test
  void fencingABrokerWithManyPartitionsNeedsSeveralWrites() {
    ClusterFixture cluster = ClusterFixture.ofBrokers(3);
    for (int topic = 0; topic < 12; topic++) {
      cluster.created("t" + topic, 2_000, 3);
    }
    ControllerResult<?> fenced =
        cluster.core.decide(cluster.image, new FenceBroker(id(0), cluster.broker(0).epoch()));

    List<List<MetadataEvent>> writes = fenced.writes();

    assertThat(writes).hasSizeGreaterThan(1);
    List<MetadataEvent> inOrder = new ArrayList<>();
    for (List<MetadataEvent> write : writes) {
      int bytes = write.stream().mapToInt(event -> serializer.toBinary(event).length).sum();
      assertThat(bytes).isLessThan(1024 * 1024);
      inOrder.addAll(write);
    }
    assertThat(inOrder).isEqualTo(fenced.events());
  }

  private static BrokerId id(int id) {
    return new BrokerId(id);
  }
}
