package dev.ritsem.service.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Makes the images of docs/images anew, in target/screenshots/docs: a shop with three nodes. */
@Tag("nightly")
@Timeout(600)
class ConsoleImagesIT {
  private static final Path IMAGES = Path.of("target", "screenshots", "docs");
  private static final List<String> NAMES = List.of("Ada", "Grace", "Edsger", "Linus", "Ken");
  private static final List<String> CITIES = List.of("Berlin", "Lagos", "Lima", "Osaka");

  private final AtomicBoolean open = new AtomicBoolean(true);
  private final RandomGenerator random = Seeds.random(7);

  @Test
  void theViewsOfReadmeAreShown(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    int port = FreePorts.next();
    try (RitsemCluster cluster =
            RitsemCluster.start(
                ClusterPlan.of(3)
                    .with("ritsem.http.address", "localhost:" + port)
                    .with("ritsem.cluster.profile", "safe"));
        Browser browser = Browser.start(program.orElseThrow(), directory)) {
      for (String topic : List.of("orders", "payments", "shipments")) {
        cluster.createTopic(topic, 3, 3, Map.of("min.insync.replicas", "2"));
      }
      Thread shop = new Thread(() -> write(cluster), "shop");
      shop.start();
      cluster
          .admin()
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(10)))
          .toCompletableFuture()
          .join();

      browser.resize(1_200, 760, false);
      browser.open("http://localhost:" + port);
      // Long enough for a line in the charts.
      browser.awaitText("records (2 min)");
      browser.awaitText("records (4 min)");
      browser.awaitText("All 3 nodes are up");
      browser.screenshot(IMAGES.resolve("health.png"));

      browser.resize(1_280, 800, true);
      browser.open("http://localhost:" + port + "/topics/orders");
      browser.awaitText("Live");
      browser.awaitText("\"order\":");
      browser.evaluate("document.querySelectorAll('.record')[2].click()");
      browser.awaitText("Copy value");
      browser.screenshot(IMAGES.resolve("records.png"));
      open.set(false);
      shop.join();
    }
  }

  private void write(RitsemCluster cluster) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "client.id",
                "shop",
                "linger.ms",
                "25"),
            new StringSerializer(),
            new StringSerializer())) {
      for (int order = 10_000; open.get(); order++) {
        String value =
            "{\"order\":%d,\"customer\":{\"name\":\"%s\",\"city\":\"%s\"},\"total\":%.2f}"
                .formatted(order, one(NAMES), one(CITIES), 5 + 400 * random.nextDouble());
        Future<?> sent =
            producer.send(new ProducerRecord<>("orders", Integer.toString(order), value));
        if (order % 4 == 0) {
          // The lingering producer gives the rhythm.
          sent.get();
        }
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("the shop cannot write", e);
    }
  }

  private String one(List<String> some) {
    return some.get(random.nextInt(some.size()));
  }
}
