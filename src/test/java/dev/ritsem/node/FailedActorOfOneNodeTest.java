package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.admin.Health;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.RunningActors;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the operator of a standalone or hosted node sees of a failed actor. */
@Tag("pre-merge")
@Timeout(120)
class FailedActorOfOneNodeTest {
  @TempDir Path data;

  @Test
  void restartsShowInHealthMetricsAndAtLastTheLivenessProbe() throws Exception {
    ObservedNode node = new ObservedNode(data, Map.of());
    try (Admin admin =
        Admin.create(
            AdminSettings.create(Map.of("bootstrap.servers", node.node().bootstrapServers())))) {
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", node.node().bootstrapServers()),
              new StringSerializer(),
              new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", "opens a log")).get();
      }
      RunningActors.fail(node.actor("replicas/scrubber").orElseThrow());
      Patience.await(() -> node.restarts().actorCount() == 1);
      failReplicas(node);

      Health health = admin.describeHealth().toCompletableFuture().get();
      assertThat(health.status()).isEqualTo(Health.Status.HEALTHY);
      assertThat(health.problems())
          .map(Health.Problem::examples)
          .contains(List.of("replicas: restarted the node 1 time", "scrubber: failed 1 time"));
      assertThat(node.get("/metrics").body())
          .contains(
              "ritsem_server_supervision_actorrestarts_total 1",
              "ritsem_server_supervision_noderestarts_total 1");
      assertThat(node.get("/health/live").statusCode()).isEqualTo(200);

      failReplicas(node);
      failReplicas(node);

      assertThat(node.get("/health/live").body()).contains("the actor replicas fails again");
      assertThat(admin.describeHealth().toCompletableFuture().get().status())
          .isEqualTo(Health.Status.DEGRADED);
      node.awaitEndedRunsFreed();
    } finally {
      node.node().stop().toCompletableFuture().get();
    }
    assertThat(node.restarts().nodeCount()).as("after an orderly stop").isEqualTo(3);
    assertThat(openFiles()).noneMatch(file -> file.startsWith(data));
  }

  /** None where the system does not list them. */
  private static List<Path> openFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    for (File link :
        Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
      files.add(link.getCanonicalFile().toPath());
    }
    return files;
  }

  private static void failReplicas(ObservedNode node) {
    int runs = node.runs();
    RunningActors.fail(node.actor("replicas").orElseThrow());
    Patience.await("the node restarts", () -> node.runs() > runs);
  }

  @Test
  void aHostedNodeStopsAndLeavesTheApplicationRunning() throws Exception {
    Map<String, String> settings =
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString());
    try (HostedNode hosted = HostedNode.prepare(settings)) {
      ActorSystem<Void> system =
          ActorSystem.create(Behaviors.empty(), "shop", hosted.setup(ConfigFactory.load()));
      try {
        RitsemNode node = hosted.start(system).toCompletableFuture().get();

        RunningActors.of(system).stream()
            .filter(actor -> RunningActors.kindOf(actor).equals("replicas"))
            .forEach(RunningActors::fail);

        node.stopped().toCompletableFuture().get();
        assertThat(system.getWhenTerminated().toCompletableFuture()).isNotDone();
        HostedNode.prepare(settings).close();
      } finally {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get();
      }
    }
  }
}
