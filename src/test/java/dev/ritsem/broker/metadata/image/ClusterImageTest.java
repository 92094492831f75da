package dev.ritsem.broker.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerFenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnfenced;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.feature.FeatureLevelSet;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ClusterImageTest {
  private static final BrokerId B1 = new BrokerId(1);
  private static final BrokerId B2 = new BrokerId(2);
  private static final TopicId ID = new TopicId(1, 1);
  private static final PartitionRegistration PARTITION =
      PartitionRegistration.initial(List.of(B1), List.of(B1));

  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.applyAll(
          List.of(
              new ClusterFormatted("c"),
              new ControllerElected(B1, 3),
              new BrokerRegistered(broker(4)),
              new BrokerUnfenced(B1, 4),
              new TopicCreated(topic("a", ID)),
              new ProducerIdsReserved(0, 10)));

  static List<MetadataEvent> eventsThatDoNotFollow() {
    PartitionRegistration older = new PartitionRegistration(List.of(B1), List.of(B1), B1, 0, 0);
    return List.of(
        new ClusterFormatted("again"),
        new ControllerElected(B1, 3),
        new BrokerRegistered(broker(4)),
        new BrokerFenced(B1, 3),
        new BrokerUnfenced(B2, 4),
        new TopicCreated(topic("a", new TopicId(2, 2))),
        new TopicCreated(topic("b", ID)),
        new TopicDeleted(new TopicId(9, 9)),
        new PartitionsCreated(ID, 2, List.of(PARTITION)),
        new PartitionsCreated(new TopicId(9, 9), 1, List.of(PARTITION)),
        new PartitionsChanged(List.of(new PartitionChange(ID, 0, older))),
        new PartitionsChanged(List.of(new PartitionChange(ID, 1, older))),
        new TopicConfigsChanged(new TopicId(9, 9), Map.of(), Set.of()),
        new ProducerIdsReserved(9, 10));
  }

  @ParameterizedTest
  @MethodSource("eventsThatDoNotFollow")
  void refusesAnEventThatDoesNotFollowFromTheImage(MetadataEvent event) {
    assertThatThrownBy(() -> IMAGE.apply(event)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void itsVersionIsTheNumberOfEvents() {
    assertThat(IMAGE.version()).isEqualTo(6);
    assertThat(IMAGE.apply(new ControllerElected(B1, 4)).version()).isEqualTo(7);
  }

  @Test
  void anOlderImageStaysAsItWas() {
    ClusterImage after =
        IMAGE.applyAll(
            List.of(
                new TopicConfigsChanged(ID, Map.of("k", "v"), Set.of()),
                new PartitionsCreated(ID, 1, List.of(PARTITION)),
                new BrokerFenced(B1, 4)));

    assertThat(TopicsImage.of(after).partition(new TopicPartition("a", 1))).isEqualTo(PARTITION);
    assertThat(TopicsImage.of(IMAGE).partition(new TopicPartition("a", 1))).isNull();
    assertThat(TopicsImage.of(IMAGE).find(ID)).isEqualTo(topic("a", ID));
    assertThat(BrokersImage.of(IMAGE).isActive(B1)).isTrue();
    assertThat(BrokersImage.of(after).isActive(B1)).isFalse();
    assertThat(BrokersImage.of(after).active()).isEmpty();
  }

  @Test
  void aFeatureAtLevelZeroIsOff() {
    ClusterImage on = IMAGE.apply(new FeatureLevelSet("f", (short) 2));
    assertThat(FeaturesImage.of(on).has("f", 2)).isTrue();
    assertThat(FeaturesImage.of(on.apply(new FeatureLevelSet("f", (short) 0))).has("f", 1))
        .isFalse();
  }

  @Test
  void aDeletedTopicCanBeCreatedAgainWithAnotherId() {
    TopicId next = new TopicId(2, 2);
    ClusterImage after =
        IMAGE.applyAll(List.of(new TopicDeleted(ID), new TopicCreated(topic("a", next))));

    assertThat(TopicsImage.of(after).find("a")).isSameAs(TopicsImage.of(after).find(next));
    assertThat(TopicsImage.of(after).find(ID)).isNull();
  }

  @Test
  void listsTopicsByName() {
    ClusterImage image =
        IMAGE.applyAll(
            List.of(
                new TopicCreated(topic("c", new TopicId(3, 3))),
                new TopicCreated(topic("b", new TopicId(2, 2)))));

    assertThat(TopicsImage.of(image).all())
        .extracting(TopicImage::name)
        .containsExactly("a", "b", "c");
    assertThat(TopicsImage.of(image).from("b"))
        .extracting(TopicImage::name)
        .containsExactly("b", "c");
  }

  @Test
  void recognisesInternalTopics() {
    assertThat(topic("__consumer_offsets", ID).internal()).isTrue();
    assertThat(topic("__mine", ID).internal()).isFalse();
  }

  @Test
  void invalidPartitionsAreRejected() {
    assertImpossible(List.of(), List.of(), null);
    assertImpossible(List.of(B1, B1), List.of(B1), B1);
    assertImpossible(List.of(B1), List.of(B2), B2);
    assertImpossible(List.of(B1), List.of(), null);
    assertImpossible(List.of(B1, B2), List.of(B1), B2);
  }

  @Test
  void theLeaderEpochGrowsExactlyWithTheLeader() {
    PartitionRegistration both = PartitionRegistration.initial(List.of(B1, B2), List.of(B1, B2));

    assertThat(both.next(List.of(B1), B1))
        .isEqualTo(new PartitionRegistration(List.of(B1, B2), List.of(B1), B1, 0, 1));
    assertThat(both.next(List.of(B2), B2))
        .isEqualTo(new PartitionRegistration(List.of(B1, B2), List.of(B2), B2, 1, 1));
    assertThat(both.next(List.of(B2), null).leaderEpoch()).isEqualTo(1);
  }

  private static void assertImpossible(
      List<BrokerId> replicas, List<BrokerId> isr, @Nullable BrokerId leader) {
    assertThatThrownBy(() -> new PartitionRegistration(replicas, isr, leader, 0, 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static TopicImage topic(String name, TopicId id) {
    return new TopicImage(name, id, List.of(PARTITION), Map.of());
  }

  private static BrokerRegistration broker(long epoch) {
    return new BrokerRegistration(
        B1,
        new UUID(epoch, 0),
        epoch,
        List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9092)),
        null,
        true);
  }
}
