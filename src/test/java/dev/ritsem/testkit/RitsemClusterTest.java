package dev.ritsem.testkit;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.Producer;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.node.RitsemNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test clusters are isolated and release all resources. */
@Tag("pre-merge")
@Timeout(180)
class RitsemClusterTest {

  /** How the threads of a cluster and of its streams are named. */
  private static final List<String> OURS = List.of("ritsem", "test-streams", "tcp-proxy", "relay");

  @Test
  void nothingRemainsAfterTheEnd() {
    Set<Thread> before = ours();
    RitsemCluster cluster = RitsemCluster.start();
    List<Path> directories = cluster.runningNodes().get(0).logDirectories();
    writeAndRead(cluster, "left", "1");
    assertThat(ours()).as("new threads").anyMatch(thread -> !before.contains(thread));
    assertThat(directories).allMatch(Files::exists);

    cluster.close();

    assertThat(directories).noneMatch(Files::exists);
    awaitAsserted(() -> assertThat(before).containsAll(ours()));
  }

  @Test
  void clustersSideBySideDoNotMeet() {
    int clusters = 3;
    ExecutorService threads = Executors.newFixedThreadPool(clusters);
    try {
      List<CompletableFuture<String>> running =
          IntStream.range(0, clusters)
              .mapToObj(i -> CompletableFuture.supplyAsync(() -> use(i), threads))
              .toList();
      assertThat(running.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    } finally {
      threads.shutdown();
    }
  }

  private static String use(int number) {
    try (RitsemCluster cluster = RitsemCluster.start()) {
      // Each cluster has only its own records, also for equal topic names.
      writeAndRead(cluster, "same", "cluster " + number);
      return cluster.runningNodes().get(0).clusterId();
    }
  }

  @Test
  void aMisspeltSecuritySettingPreventsTheStartAndLeavesNothing() {
    Set<Thread> before = ours();

    assertThatThrownBy(() -> RitsemCluster.start(ClusterPlan.of(1).with("min.insync.replica", "1")))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("min.insync.replica");

    awaitAsserted(() -> assertThat(before).containsAll(ours()));
  }

  @Test
  void aKilledNodeReturnsWithAllAcknowledgedRecords() {
    try (RitsemCluster cluster = RitsemCluster.start()) {
      String servers = cluster.bootstrapServers();
      writeAndRead(cluster, "kept", "1", "2");
      RitsemNode first = cluster.runningNodes().get(0);
      cluster.killNode(1);
      assertThatThrownBy(cluster::runningNodes).isInstanceOf(IllegalStateException.class);

      cluster.startNode(1);

      assertThat(cluster.bootstrapServers()).isEqualTo(servers);
      assertThat(cluster.runningNodes().get(0)).isNotSameAs(first);
      assertThat(read(cluster, "kept")).containsExactly("1", "2");
    }
  }

  private static void writeAndRead(RitsemCluster cluster, String topic, String... values) {
    cluster.createTopic(topic, 1, 0, Map.of());
    Waiting.of(
        Source.from(List.of(values))
            .map(value -> new ProducerRecord<String, String>(topic, value))
            .runWith(
                Producer.sink(
                    cluster.producerSettings(new StringSerializer(), new StringSerializer())),
                cluster.system()));
    assertThat(read(cluster, topic)).containsExactly(values);
  }

  private static List<String> read(RitsemCluster cluster, String topic) {
    return Waiting.of(
        Consumer.plainSource(
                cluster.consumerSettings(new StringDeserializer(), new StringDeserializer()),
                Subscriptions.topics(topic).stoppingAt(StopAt.endAsOfNow()))
            .map(ConsumerRecord::value)
            .runWith(Sink.seq(), cluster.system()));
  }

  private static Set<Thread> ours() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> OURS.stream().anyMatch(thread.getName()::startsWith))
        .collect(Collectors.toSet());
  }
}
