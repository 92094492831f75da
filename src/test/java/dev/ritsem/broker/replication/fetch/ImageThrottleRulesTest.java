package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.metadata.config.ConfigEvent;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ImageThrottleRulesTest {
  private static final BrokerId LEADER = new BrokerId(1);
  private static final BrokerId IN_SYNC = new BrokerId(2);
  private static final BrokerId COMING = new BrokerId(3);
  private static final TopicId TOPIC = new TopicId(1, 1);

  private final ImagePublisher images = new ImagePublisher();
  private final ImageThrottleRules leading = ImageThrottleRules.ofLeader(images, LEADER);
  private final ImageThrottleRules following = ImageThrottleRules.ofFollower(images, COMING);

  private void publish(MetadataEvent... events) {
    images.publish(images.current().applyAll(List.of(events)));
  }

  private static MetadataEvent topic() {
    return new TopicEvent.TopicCreated(
        new TopicImage(
            "t",
            TOPIC,
            List.of(
                PartitionRegistration.initial(
                    List.of(LEADER, IN_SYNC, COMING), List.of(LEADER, IN_SYNC))),
            Map.of()));
  }

  private static MetadataEvent topicConfig(String name, String value) {
    return new TopicEvent.TopicConfigsChanged(TOPIC, Map.of(name, value), Set.of());
  }

  @Test
  void withoutConfigsThereIsNoThrottle() {
    assertThat(images.current()).isEqualTo(ClusterImage.EMPTY);
    publish(topic());
    assertThat(leading.bytesPerSecond()).isEqualTo(Long.MAX_VALUE);
    assertThat(leading.names(TOPIC, 0, COMING)).isFalse();
    assertThat(leading.names(new TopicId(9, 9), 0, COMING)).isFalse();
  }

  @Test
  void eachSideHasItsOwnRateAndReplicas() {
    publish(
        topic(),
        new ConfigEvent.BrokerConfigsChanged(
            LEADER, Map.of("leader.replication.throttled.rate", "1000"), Set.of()),
        new ConfigEvent.BrokerConfigsChanged(
            null, Map.of("follower.replication.throttled.rate", "2000"), Set.of()),
        topicConfig("leader.replication.throttled.replicas", "0:1,0:2"),
        topicConfig("follower.replication.throttled.replicas", "0:3"));
    assertThat(leading.bytesPerSecond()).isEqualTo(1000);
    assertThat(following.bytesPerSecond()).isEqualTo(2000);
    assertThat(leading.names(TOPIC, 0, COMING)).isTrue();
    assertThat(following.names(TOPIC, 0, COMING)).isTrue();
    assertThat(leading.names(TOPIC, 0, IN_SYNC)).as("who is in sync is not held back").isFalse();
    assertThat(leading.names(TOPIC, 1, COMING)).isFalse();
  }

  @Test
  void blanksAroundTheReplicasDoNotCount() {
    publish(
        topic(),
        topicConfig("leader.replication.throttled.replicas", "0:2, 0:1"),
        topicConfig("follower.replication.throttled.replicas", "* "));
    assertThat(leading.names(TOPIC, 0, COMING)).isTrue();
    assertThat(following.names(TOPIC, 0, COMING)).isTrue();
  }

  @Test
  void aReplicaIsNotNamedByOneWithALongerNumber() {
    publish(
        topic(),
        topicConfig("leader.replication.throttled.replicas", "10:1,0:11"),
        topicConfig("follower.replication.throttled.replicas", "10:3,0:31,0:3"));
    assertThat(leading.names(TOPIC, 0, COMING)).isFalse();
    assertThat(following.names(TOPIC, 0, COMING)).isTrue();
  }

  @Test
  void aLongListIsNotParsedForEachReplica() throws Exception {
    String list = "1:2,".repeat(8_000) + "0:1";
    publish(topic(), topicConfig("leader.replication.throttled.replicas", list));
    assertThat(leading.names(TOPIC, 0, COMING)).isTrue();

    assertThat(Allocations.bytesOf(() -> leading.names(TOPIC, 0, COMING)))
        .isLessThan(list.length());
  }

  @Test
  void anAsteriskMeansAllReplicasAndAChangeAppliesImmediately() {
    publish(topic(), topicConfig("leader.replication.throttled.replicas", "*"));
    assertThat(leading.names(TOPIC, 0, COMING)).isTrue();
    publish(
        new TopicEvent.TopicConfigsChanged(
            TOPIC, Map.of(), Set.of("leader.replication.throttled.replicas")));
    assertThat(leading.names(TOPIC, 0, COMING)).isFalse();
  }
}
