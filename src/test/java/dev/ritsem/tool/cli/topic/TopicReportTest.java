package dev.ritsem.tool.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

class TopicReportTest {
  private static final Node NORTH = new Node(1, "host", 9_092, "north");
  private static final Node ALSO_NORTH = new Node(2, "host", 9_093, "north");
  private static final Node SOUTH = new Node(3, "host", 9_094, "south");
  private static final ConfigEntry TWO_RACKS = new ConfigEntry("ritsem.min.insync.racks", "2");

  @Test
  void aPartitionThatIsInSyncInTooFewRacksIsUnderMinIsr() {
    assertThat(isUnderMinIsr(List.of(NORTH, ALSO_NORTH), TWO_RACKS)).isTrue();
    assertThat(isUnderMinIsr(List.of(NORTH, SOUTH), TWO_RACKS)).isFalse();
  }

  @Test
  void withoutTheRackConfigOnlyReplicasCount() {
    assertThat(isUnderMinIsr(List.of(NORTH, ALSO_NORTH))).isFalse();
    assertThat(isUnderMinIsr(List.of(NORTH))).isTrue();
  }

  private static boolean isUnderMinIsr(List<Node> isr, ConfigEntry... more) {
    TopicPartitionInfo partition =
        new TopicPartitionInfo(0, NORTH, List.of(NORTH, ALSO_NORTH, SOUTH), isr);
    List<ConfigEntry> configs = new ArrayList<>(List.of(more));
    configs.add(new ConfigEntry("min.insync.replicas", "2"));
    TopicDescription topic = new TopicDescription("rides", false, List.of(partition));
    return TopicReport.of(topic, new Config(configs), Map.of(), Map.of()).isUnderMinIsr(partition);
  }
}
