package dev.ritsem.testkit;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.Connector;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testkit.Link.Kind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The faults and the clock of the test kit, each observed by its effect on a client. */
@Tag("pre-merge")
@Timeout(300)
class FaultsTest {

  @Test
  @RitsemTest(nodes = 3, settings = "min.insync.replicas=2")
  void aKilledLeaderIsReplacedAndReturns(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      send(producer, topic, 100);

      int killed = cluster.killLeader(topic, 0);
      send(producer, topic, 100);

      await("another node leads", () -> cluster.leader(topic, 0) != killed);
      cluster.startNode(killed);
      send(producer, topic, 100);
      assertThat(cluster.runningNodes()).hasSize(3);
      assertThat(latest(cluster.admin(), topic)).isEqualTo(300);
    }
  }

  @Test
  @RitsemTest(nodes = 4)
  void aNewTopicIsAwaitedAtASlowNodeButNotAtOneThatIsCutOff(RitsemCluster cluster)
      throws Exception {
    // Node 4 is no voter, so the controller does not wait for it.
    cluster.link(4, Kind.CONTROL).delay(Duration.ofMillis(500));
    String slow = cluster.createTopic(1);
    assertThat(topicsAt(cluster, 4)).contains(slow);

    cluster.link(4, Kind.CONTROL).cut();
    String cut = cluster.createTopic(1);
    assertThat(topicsAt(cluster, 4)).doesNotContain(cut);
  }

  private static List<String> topicsAt(RitsemCluster cluster, int node) throws Exception {
    Connector connector = cluster.runningNodes().get(node - 1).inProcess();
    try (Admin admin = Admin.create(AdminSettings.create().withConnector(connector))) {
      return admin.listTopics().toCompletableFuture().get().stream()
          .map(TopicListing::name)
          .toList();
    }
  }

  @Test
  @RitsemTest
  void aDroppedConnectionIsOpenedAgain(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      for (int i = 0; i < 5; i++) {
        send(producer, topic, 20);
        cluster.link(1, Kind.CLIENTS).dropConnections();
      }
      send(producer, topic, 20);
    }
    assertThat(latest(cluster.admin(), topic)).isEqualTo(120);
  }

  @Test
  @RitsemTest
  void aSlowLinkIsSlowUntilItIsHealed(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      send(producer, topic, 1);
      cluster.link(1, Kind.CLIENTS).delay(Duration.ofMillis(400));
      long before = System.nanoTime();

      send(producer, topic, 1);

      assertThat(Duration.ofNanos(System.nanoTime() - before))
          .as("there and back")
          .isGreaterThanOrEqualTo(Duration.ofMillis(800));
      cluster.link(1, Kind.CLIENTS).heal();
      send(producer, topic, 1);
    }
  }

  @Test
  @RitsemTest
  void aFailedDiskRejectsWritesAndLosesNothing(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      send(producer, topic, 10);
    }
    cluster.disk(1).fail();
    try (KafkaProducer<String, String> producer = producer(cluster, "3000")) {
      assertThatThrownBy(() -> send(producer, topic, 1)).isInstanceOf(ExecutionException.class);
    }
    cluster.killNode(1);
    cluster.disk(1).repair();
    cluster.startNode(1);

    assertThat(latest(cluster.admin(), topic)).isEqualTo(10);
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      send(producer, topic, 1);
    }
  }

  @Test
  void aNodeWhoseDisksHaveFailedIsToBeRestarted() throws Exception {
    String http = "localhost:" + FreePorts.next();
    try (RitsemCluster cluster =
            RitsemCluster.start(ClusterPlan.of(1).with("ritsem.http.address", http));
        KafkaProducer<String, String> producer = producer(cluster, "3000")) {
      String topic = cluster.createTopic(1);
      send(producer, topic, 1);
      assertThat(liveness(http)).isEqualTo(200);
      cluster.disk(1).fail();
      assertThatThrownBy(() -> send(producer, topic, 1)).isInstanceOf(ExecutionException.class);
      await("it is no longer live", () -> liveness(http) == 503);
    }
  }

  private static int liveness(String http) {
    try {
      return HttpClient.newHttpClient()
          .send(
              HttpRequest.newBuilder(URI.create("http://" + http + "/health/live")).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  @RitsemTest(nodes = 3, settings = "log.dirs=first,second")
  void aFailedLogDirectoryTakesOnlyItsReplicasOffline(
      RitsemCluster cluster, @TestTopic(partitions = 6) String topic) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (KafkaProducer<String, String> producer = producer(cluster, "120000");
        org.apache.kafka.clients.admin.Admin admin =
            org.apache.kafka.clients.admin.Admin.create(config)) {
      sendToAll(producer, topic, 6);
      cluster.disk(2).fail("second");
      sendToAll(producer, topic, 6);

      await(
          "half of the replicas on node 2 are out of sync and lead nothing",
          () ->
              partitions(admin, topic).stream()
                      .filter(one -> one.isr().stream().noneMatch(node -> node.id() == 2))
                      .filter(one -> one.leader() != null && one.leader().id() != 2)
                      .count()
                  == 3);
      sendToAll(producer, topic, 6);
      assertThat(admin.describeCluster().nodes().get()).as("it is still there").hasSize(3);
      Map<String, LogDirDescription> directories =
          admin.describeLogDirs(List.of(2)).allDescriptions().get().get(2);
      assertThat(directories)
          .allSatisfy((path, description) -> {
            if (path.endsWith("second")) {
              assertThat(description.error()).isInstanceOf(KafkaStorageException.class);
            } else {
              assertThat(description.error()).isNull();
            }
          });

      cluster.killNode(2);
      cluster.startNode(2);
      await(
          "it starts without that directory and its replicas",
          () ->
              partitions(admin, topic).stream()
                      .filter(one -> one.isr().stream().anyMatch(node -> node.id() == 2))
                      .count()
                  == 3);
      sendToAll(producer, topic, 6);

      cluster.killNode(2);
      cluster.disk(2).repair();
      cluster.startNode(2);
      await(
          "all are in sync again",
          () -> partitions(admin, topic).stream().allMatch(one -> one.isr().size() == 3));
    }
  }

  private static List<TopicPartitionInfo> partitions(
      org.apache.kafka.clients.admin.Admin admin, String topic) {
    try {
      return admin
          .describeTopics(List.of(topic))
          .allTopicNames()
          .get()
          .values()
          .iterator()
          .next()
          .partitions();
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static void sendToAll(
      KafkaProducer<String, String> producer, String topic, int partitions) throws Exception {
    for (int partition = 0; partition < partitions; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, null, "value")).get();
    }
  }

  @Test
  @RitsemTest(manualClock = true)
  void retentionIsAMatterOfTheTestsTime(
      RitsemCluster cluster,
      TestClock clock,
      @TestTopic(configs = {"retention.ms=3600000", "segment.ms=1800000"}) String topic)
      throws Exception {
    try (KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      sendAt(producer, topic, clock.nowMs());
      clock.advance(Duration.ofMinutes(40));
      // The segment is older than 30 minutes, so this record starts another.
      sendAt(producer, topic, clock.nowMs());
      assertThat(earliest(cluster.admin(), topic)).isEqualTo(0);

      // The node looks every five minutes, and flushes a segment before it lets it go.
      await(
          "the first segment is deleted",
          () -> {
            clock.advance(Duration.ofMinutes(30));
            return earliest(cluster.admin(), topic) > 0;
          });
    }
  }

  @Test
  @RitsemTest(manualClock = true)
  void advancingTheClockFailsNoReplicaThatIsWritingItsJournal(
      RitsemCluster cluster, TestClock clock) throws Exception {
    int partitions = 100;
    String topic = cluster.createTopic(partitions);
    try (CapturedLog failures =
            new CapturedLog("dev.ritsem.broker.replication.hosting.OfflineReplicas", Level.WARN);
        KafkaProducer<String, String> producer = producer(cluster, "120000")) {
      for (int partition = 0; partition < partitions; partition++) {
        // A replica records its first segment while the response is on its way.
        producer.send(new ProducerRecord<>(topic, partition, null, "value")).get();
        clock.advance(Duration.ofMinutes(1));
      }

      assertThat(failures.lines()).isEmpty();
    }
  }

  @Test
  @RitsemTest(manualClock = true)
  void aMemberThatIsCutOffIsOutWhenItsSessionIsOver(
      RitsemCluster cluster, TestClock clock, @TestTopic String topic) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "readers");
    try (Admin inside =
            Admin.create(
                AdminSettings.create().withConnector(cluster.inProcess()), cluster.system());
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (consumer.assignment().isEmpty()) {
        consumer.poll(Duration.ofMillis(100));
      }
      assertThat(stableGroups(inside)).hasSize(1);

      cluster.link(1, Kind.CLIENTS).cut();

      await(
          "the member has left",
          () -> {
            // A heartbeat that the node already has extends the session once more.
            clock.advance(Duration.ofMinutes(5));
            return stableGroups(inside).isEmpty();
          });
      cluster.link(1, Kind.CLIENTS).heal();
    }
  }

  private static List<GroupListing> stableGroups(Admin admin) {
    return Waiting.of(admin.listGroups(Set.of(GroupState.STABLE), Set.of()));
  }

  private static KafkaProducer<String, String> producer(
      RitsemCluster cluster, String deliveryTimeoutMs) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "delivery.timeout.ms",
            deliveryTimeoutMs,
            "request.timeout.ms",
            "2000",
            "linger.ms",
            "0"),
        new StringSerializer(),
        new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, String topic, int count)
      throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(producer.send(new ProducerRecord<>(topic, "value")));
    }
    for (Future<RecordMetadata> future : sent) {
      future.get();
    }
  }

  private static void sendAt(KafkaProducer<String, String> producer, String topic, long timestampMs)
      throws Exception {
    producer.send(new ProducerRecord<>(topic, 0, timestampMs, null, "value")).get();
  }

  private static long earliest(Admin admin, String topic) {
    return offset(admin, topic, OffsetQuery.earliest());
  }

  private static long latest(Admin admin, String topic) {
    return offset(admin, topic, OffsetQuery.latest());
  }

  private static long offset(Admin admin, String topic, OffsetQuery query) {
    TopicPartition partition = new TopicPartition(topic, 0);
    return Waiting.of(admin.listOffsets(Map.of(partition, query)))
        .values()
        .iterator()
        .next()
        .offset();
  }
}
