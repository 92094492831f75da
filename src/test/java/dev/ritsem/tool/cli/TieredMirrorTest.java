package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.io.File;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mirror whose old segments go to the tier. */
@Tag("pre-merge")
class TieredMirrorTest extends LinkedNodes {
  private static final int RECORDS = 300;

  @Override
  Stream<String> moreSettings(String node) {
    File tier = directory.resolve(node + "-tier").toFile();
    assertThat(tier.mkdir()).isTrue();
    return Stream.of(
        "ritsem.tier=" + tier,
        "rlmm.config.remote.log.metadata.topic.num.partitions=1",
        "remote.log.manager.task.interval.ms=100",
        "log.retention.check.interval.ms=100");
  }

  @Test
  void itsRecordsAreReadFromTheTierBeforeAndAfterTheSwitch() throws Exception {
    configure(source, "segment.bytes=1048576,file.delete.delay.ms=1");
    create();
    configure(target, "remote.storage.enable=true,local.retention.bytes=1");
    writeMany(source);
    awaitLocalStartAfter(RECORDS / 2);
    assertThat(read(target)).hasSize(RECORDS).isEqualTo(read(source));

    assertThat(link("switch", "east", "--verify").exitCode()).isZero();
    writeMany(target);

    awaitLocalStartAfter(RECORDS);
    assertThat(read(target)).hasSize(2 * RECORDS).startsWith(read(source).toArray(String[]::new));
  }

  private static void configure(StartedNode node, String configs) {
    assertThat(
            ToolRun.at(
                    node.bootstrapServers(),
                    "",
                    "configs",
                    "--alter",
                    "--topic",
                    "orders",
                    "--add-config",
                    configs)
                .err())
        .isEmpty();
  }

  private static void writeMany(StartedNode node) throws Exception {
    try (KafkaProducer<String, String> producer = producer(node, Map.of())) {
      for (int number = 0; number < RECORDS; number++) {
        producer.send(new ProducerRecord<>("orders", number + "x".repeat(30_000))).get();
      }
    }
  }

  private void awaitLocalStartAfter(long offset) {
    try (Admin admin = admin(target)) {
      Patience.awaitAsserted(() ->
          assertThat(
                  admin
                      .listOffsets(Map.of(ORDERS, OffsetSpec.earliestLocal()))
                      .partitionResult(ORDERS)
                      .get()
                      .offset())
              .isGreaterThan(offset));
    }
  }
}
