package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * As in Kafka, blanks and control characters around a config's value do not count. The controller
 * must read such a value like the log does.
 */
class PaddedConfigsTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(2);

  /** The remote segments of a topic that does not count as tiered are deleted. */
  @ParameterizedTest
  @ValueSource(strings = {"true ", " TRUE", "\ttrue\u0001"})
  void aTopicIsTiered(String value) {
    assertThat(TopicImage.isTiered(topicWith("remote.storage.enable", value))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true ", "\u0001true"})
  void deliveryIsDelayed(String value) {
    assertThat(DelayedDelivery.isOn(topicWith("ritsem.delayed.delivery.enable", value))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"true ", "\u0001true"})
  void uncleanElectionsAreAllowed(String value) {
    TopicImage topic = topicWith("unclean.leader.election.enable", value);

    LeaderElection election = new LeaderElection(new ClusterFixture.FewConfigs(), 0);
    assertThat(election.uncleanAllowed(cluster.image, topic)).isTrue();
  }

  /** An exception here would prevent the failover of all partitions of the broker. */
  @ParameterizedTest
  @ValueSource(strings = {"1 ", "\u00011"})
  void aLeaderIsReplaced(String value) {
    topicWith("min.insync.replicas", value);

    cluster.fence(0);

    assertThat(cluster.topic("a").leader(0)).isEqualTo(new BrokerId(1));
  }

  private TopicImage topicWith(String name, String value) {
    Objects.requireNonNull(TopicSettings.find(name)).read(value);
    TopicImage topic = cluster.assigned("a", 0, 1);
    cluster.apply(new TopicEvent.TopicConfigsChanged(topic.id(), Map.of(name, value), Set.of()));
    return cluster.topic("a");
  }
}
