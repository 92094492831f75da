package dev.ritsem.service.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the images of docs/images anew, in target/screenshots/docs: a shop with three nodes in
 * three racks. Every page is also in target/screenshots/pages, light and dark.
 */
@Tag("nightly")
@Timeout(900)
class ConsoleImagesIT {
  private static final Path IMAGES = Path.of("target", "screenshots", "docs");
  private static final List<String> PAGES =
      List.of(
          "/",
          "/topics",
          "/topics/orders",
          "/groups",
          "/groups/billing",
          "/transactions",
          "/clients",
          "/nodes",
          "/nodes/1",
          "/partitions",
          "/balance",
          "/schemas",
          "/connectors",
          "/users",
          "/changes");
  private static final List<String> NAMES = List.of("Ada", "Grace", "Edsger", "Linus", "Ken");
  private static final List<String> CITIES = List.of("Berlin", "Lagos", "Lima", "Osaka");

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  private final AtomicBoolean open = new AtomicBoolean(true);
  private final RandomGenerator random = Seeds.random(7);

  @Test
  void theViewsOfReadmeAreShown(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    int port = FreePorts.next();
    for (int node = 1; node <= 3; node++) {
      cluster.with(
          node,
          NodeOptions.defaults()
              .with("broker.rack", "zone-" + (char) ('a' + node - 1))
              .with("ritsem.http.address", "localhost:" + (node == 1 ? port : FreePorts.next())));
    }
    cluster.start(directory.resolve("cluster"));
    try (Admin admin = Clients.admin(cluster);
        Browser browser = Browser.start(program.orElseThrow(), directory.resolve("browser"))) {
      for (String topic : List.of("orders", "payments", "shipments")) {
        Clients.createTopic(
            cluster, new NewTopic(topic, 3, (short) 3).configs(Map.of("min.insync.replicas", "2")));
      }
      Thread shop = new Thread(this::write, "shop");
      shop.start();
      admin
          .alterConsumerGroupOffsets(
              "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(10)))
          .all()
          .get();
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
      showAllPages(browser, "http://localhost:" + port, "");
      cluster.node(3).kill();
      browser.open("http://localhost:" + port);
      browser.awaitText("Node 3 is down");
      showAllPages(browser, "http://localhost:" + port, "-degraded");
      open.set(false);
      shop.join();
    }
  }

  private static void showAllPages(Browser browser, String url, String suffix) throws IOException {
    for (String page : PAGES) {
      browser.open(url + page);
      browser.await(
          "location.pathname === '%s' && !!document.querySelector('main .panel') && !/Loading…/.test(document.body.innerText)"
              .formatted(page),
          "true");
      for (boolean dark : List.of(false, true)) {
        browser.resize(1_280, 800, dark);
        browser.await("document.documentElement.dataset.theme", dark ? "dark" : "light");
        browser.screenshot(
            IMAGES
                .resolveSibling("pages")
                .resolve(
                    "page%s%s-%s.png"
                        .formatted(page.replace('/', '-'), suffix, dark ? "dark" : "light")));
      }
    }
  }

  private void write() {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", cluster.bootstrap(), "client.id", "shop", "linger.ms", "25"),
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
