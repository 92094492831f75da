package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.ClusterContents;
import dev.ritsem.testing.Purges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of Apache Kafka is killed while it is used, and taken over. The same clients use it for a
 * while, {@code -Dritsem.use.seconds=N}. Then Apache Kafka continues, and has the same.
 */
@Tag("nightly")
@Timeout(value = 3, unit = TimeUnit.HOURS)
class KafkaAfterLongUseIT {
  private static final Duration USE =
      Duration.ofSeconds(Integer.getInteger("ritsem.use.seconds", 60));

  private static final Duration USE_OF_KAFKA = Duration.ofSeconds(20);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void kafkaHasWhatWasThereAtTheEnd(@TempDir Path directory) throws Exception {
    Path logs = directory.resolve("node-1").resolve("log");
    RealNode node =
        nodes.prepare(
            directory,
            NodeOptions.defaults()
                .with("log.dirs", logs.toString())
                .with(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("super.users", "User:ANONYMOUS"));
    node.installKafka();
    node.start();
    try (MixedUse use = new MixedUse(node.bootstrap(), new Random(Seed.chosen()))) {
      FutureTask<Void> used =
          new FutureTask<>(() -> {
            use.run(USE_OF_KAFKA.plus(USE));
            return null;
          });
      new Thread(used, "use").start();
      Stopwatch.start().holdUntil(USE_OF_KAFKA);
      node.kill();
      node.changeHands("takeover");
      node.install(Checkout.root());
      node.start();
      used.get();
      use.check();
      use.keepAll();
    }
    Purges.ofAllDeletedTopics(node.bootstrap());
    List<String> ofRitsem = contents(node);
    node.stop();
    node.changeHands("release-to-kafka");
    node.installKafka();
    node.start();

    assertThat(contents(node)).containsExactlyElementsOf(ofRitsem);
  }

  /** The stored state of a share group may be one write ahead. */
  private static List<String> contents(RealNode node) throws Exception {
    MixedUse.awaitLoaded(node.bootstrap());
    return ClusterContents.of(node.bootstrap()).stream()
        .filter(line -> !line.contains(" Share "))
        .toList();
  }
}
