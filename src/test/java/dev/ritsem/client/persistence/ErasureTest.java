package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Producer;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One entity of many is erased under load, while its leader is killed. */
class ErasureTest {
  private static final String SECRET = "date of birth";
  private static final String ERASED = "Person|erased";

  /** A replica that returns after the removal cannot compare its last records with the leader's. */
  @ParameterizedTest(name = "the killed node misses the removal: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("pre-merge")
  void itsBytesAreInNoFile(boolean missesRemoval) throws IOException {
    eraseOneOf(1_000, missesRemoval);
  }

  @Test
  @Tag("nightly")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void itsBytesAreInNoFileAmongManyEntities() throws IOException {
    eraseOneOf(100_000, /* missesRemoval= */ true);
  }

  private static void eraseOneOf(int entities, boolean missesRemoval) throws IOException {
    // Only the times differ from the defaults.
    ClusterPlan plan =
        ClusterPlan.of(3)
            .with("log.cleaner.backoff.ms", "200")
            .with("log.segment.delete.delay.ms", "0")
            .with("log.retention.check.interval.ms", "500");
    try (RitsemCluster cluster = RitsemCluster.start(plan)) {
      ActorTestKit kit =
          ActorTestKit.create(Diary.config(cluster, "ritsem.persistence.partitions = 2"));
      try {
        Diary.Instance person = Diary.recover(kit, ERASED);
        person.write(SECRET, SECRET);
        person.run(diary -> diary.saveSnapshot(SECRET));
        // What a crash between the two steps of a save leaves behind.
        get(
            Source.single(
                    new ProducerRecord<>("akka-journal-snapshots", ERASED + "/1/orphan", SECRET))
                .runWith(
                    Producer.sink(
                        cluster.producerSettings(new StringSerializer(), new StringSerializer())),
                    kit.system()));
        write(kit, 0, entities / 2).toCompletableFuture().join();
        assertThat(filesWithSecret(cluster)).hasSizeGreaterThanOrEqualTo(6);
        setLag(cluster, "akka-journal", "ritsem.erasure.lag.ms");
        setLag(cluster, "akka-journal-snapshots", "max.compaction.lag.ms");

        person.write(SECRET);

        int partition = Math.abs(ERASED.hashCode() % 1024) / 512;
        // The early victim's log ends with an event that will be erased.
        int early = missesRemoval ? cluster.killLeader("akka-journal", partition) : -1;
        CompletionStage<?> load = write(kit, entities / 2, entities);
        var erasure =
            RitsemPersistence.erase(kit.system(), RitsemPersistence.JOURNAL, Set.of(ERASED));
        int killed = missesRemoval ? early : cluster.killLeader("akka-journal", partition);
        get(erasure);
        load.toCompletableFuture().join();
        if (missesRemoval) {
          awaitRemoval(cluster);
        }
        cluster.startNode(killed);

        awaitRemoval(cluster);
        Diary.Instance reborn = Diary.recover(kit, ERASED);
        assertThat(reborn.recovered()).isEmpty();
        assertThat(reborn.write("new")).isEqualTo(4);
        assertUnchanged(kit, entities);
      } finally {
        kit.shutdownTestKit();
      }
    }
  }

  private static void awaitRemoval(RitsemCluster cluster) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() -> assertThat(filesWithSecret(cluster)).isEmpty());
  }

  private static CompletionStage<?> write(ActorTestKit kit, int from, int to) {
    return Source.range(from, to - 1)
        .mapAsyncUnordered(
            200, number -> Diary.writeOnce(kit, "Person|" + number, "event of " + number))
        .run(kit.system());
  }

  private static void assertUnchanged(ActorTestKit kit, int entities) {
    Source.range(0, entities - 1)
        .mapAsyncUnordered(
            200,
            number ->
                Diary.history(kit, "Person|" + number)
                    .thenApply(events -> assertThat(events).containsExactly("event of " + number)))
        .run(kit.system())
        .toCompletableFuture()
        .join();
  }

  private static void setLag(RitsemCluster cluster, String topic, String config) {
    get(
        cluster
            .admin()
            .incrementalAlterConfig(
                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                List.of(
                    new AlterConfigOp(new ConfigEntry(config, "3000"), AlterConfigOp.OpType.SET))));
  }

  private static List<Path> filesWithSecret(RitsemCluster cluster) throws IOException {
    List<Path> found = new ArrayList<>();
    for (RitsemNode node : cluster.runningNodes()) {
      try (Stream<Path> files = Files.walk(node.logDirectories().get(0))) {
        files.filter(file -> Files.isRegularFile(file) && hasSecret(file)).forEach(found::add);
      }
    }
    return found;
  }

  private static boolean hasSecret(Path file) {
    try {
      return !file.endsWith(".lock") && Files.readString(file, ISO_8859_1).contains(SECRET);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
