package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterGroupConfigs;
import dev.ritsem.broker.metadata.config.GroupConfigAlteration;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.NewPartitions;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestLimitsTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @Test
  void entriesThatChangeNothingAreLimitedToo() {
    assertRefused(new CreateTopics(tooMany(new NewTopic("a", 0, 1, Map.of())), false));
    assertRefused(new DeleteTopics(tooMany(TopicRef.named("a")), null));
    assertRefused(new CreatePartitions(tooMany(NewPartitions.increaseTo("a", 2)), false, null));
    assertRefused(
        new AlterTopicConfigs(tooMany(ConfigAlteration.incremental("a", List.of())), false));
    assertRefused(
        new AlterGroupConfigs(tooMany(new GroupConfigAlteration("a", List.of(), false)), false));
  }

  /** Each gets an error message of its own, which repeats the topic's name. */
  @Test
  void anElectionNamesALimitedNumberOfPartitions() {
    ElectLeaders request =
        new ElectLeaders(ElectionType.PREFERRED, tooMany(new TopicPartition("a", 0)));

    assertThatThrownBy(request::checkSize).hasMessageContaining("excessively large");
  }

  @Test
  void namesThatNoTopicCanHaveCountAsText() {
    String name = "n".repeat(32_000);

    List<ControllerRequest<?>> requests =
        List.of(
            new DeleteTopics(Collections.nCopies(70, TopicRef.named(name)), null),
            new CreatePartitions(
                Collections.nCopies(70, NewPartitions.increaseTo(name, 2)), false, null));

    assertThat(requests)
        .allSatisfy(request ->
            assertThatThrownBy(request::checkSize).hasMessageContaining("excessively large"));
  }

  private static <T> List<T> tooMany(T entry) {
    return Collections.nCopies(50_001, entry);
  }

  private void assertRefused(ControllerRequest<?> request) {
    assertThatThrownBy(() -> cluster.core.decide(cluster.image, request))
        .hasMessageContaining("excessively large");
  }
}
