package dev.ritsem.node;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every node holds all metadata, so the one with the least room limits it. */
@Tag("pre-merge")
class FullestNodeTest {
  private static final Map<String, String> LONG_CONFIG =
      Map.of(
          "leader.replication.throttled.replicas",
          IntStream.range(0, 4_000).mapToObj(i -> i + ":1").collect(Collectors.joining(",")));

  @Test
  void metadataIsRefusedForANodeThatNeitherReceivesTheRequestNorHostsTheTopic() throws Exception {
    ClusterPlan small = ClusterPlan.of(3).with("ritsem.memory.budget.bytes", "6000000");
    try (RitsemCluster cluster = RitsemCluster.start(small);
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      int receiver = admin.describeCluster().controller().get().id();
      int crowded = receiver == 1 ? 2 : 1;
      create(admin, "many", crowded, 110, Map.of());

      // Each try adds a topic, unless the receiver still counts the first one against itself.
      AtomicInteger tries = new AtomicInteger();
      awaitAsserted(() ->
          assertThatThrownBy(
                  () -> create(admin, "long" + tries.incrementAndGet(), receiver, 1, LONG_CONFIG))
              .hasMessageContaining("Node %s has no memory for more topics and configs", crowded));

      admin.deleteTopics(List.of("many")).all().get();
      awaitAsserted(() -> create(admin, "later", receiver, 1, LONG_CONFIG));
    }
  }

  private static void create(
      Admin admin, String topic, int node, int partitions, Map<String, String> configs)
      throws InterruptedException, ExecutionException {
    Map<Integer, List<Integer>> replicas =
        IntStream.range(0, partitions)
            .boxed()
            .collect(Collectors.toMap(partition -> partition, partition -> List.of(node)));
    admin.createTopics(List.of(new NewTopic(topic, replicas).configs(configs))).all().get();
  }
}
