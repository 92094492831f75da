package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.Leaders;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a node logs about the segments that retention deletes. */
@Timeout(60)
class RetentionLinesTest {
  private static final int PARTITIONS = 12;
  private static final List<BrokerId> SELF = List.of(ReplicationTestNode.SELF);
  private static final Path HOME = Path.of("/node");
  private static final Settings SETTINGS =
      Settings.of(
          Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("20", "a test")));
  private static final ClusterImage IMAGE =
      Leaders.cluster(ReplicationTestNode.CLUSTER_ID, ReplicationTestNode.SELF)
          .apply(
              new TopicCreated(
                  new TopicImage(
                      "rides",
                      new TopicId(1, 1),
                      Collections.nCopies(PARTITIONS, PartitionRegistration.initial(SELF, SELF)),
                      Map.of("retention.ms", "1000"))));

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);

  @Test
  void tenDeletionsASecondAreNamedAndTheOthersAreCounted() {
    try (CapturedLog log = new CapturedLog("Retention");
        ReplicationTestNode node =
            ReplicationTestNode.withSettings(
                SETTINGS, IMAGE, new SimulatedDisk(), HOME, List.of(HOME.resolve("data")), clock)) {
      node.awaitReady();
      appendWhenLogsBeginAt(node, 0);
      assertThat(log.lines()).isEmpty();

      clock.advanceMs(10_000);
      appendWhenLogsBeginAt(node, 1);
      assertThat(log.lines())
          .hasSize(10)
          .doesNotHaveDuplicates()
          .allMatch(line ->
              line.matches(
                  "rides-\\d+: retention deleted 1 segment; the local log now begins at offset 1"));

      clock.advanceMs(10_000);
      appendWhenLogsBeginAt(node, 2);
      assertThat(log.lines())
          .hasSize(20)
          .filteredOn(line -> line.contains("suppressed"))
          .singleElement()
          .asString()
          .endsWith("begins at offset 2 (2 similar messages suppressed)");
    }
  }

  /** The owner of a log answers the append after it has logged the deletion. */
  private void appendWhenLogsBeginAt(ReplicationTestNode node, long offset) {
    for (int index = 0; index < PARTITIONS; index++) {
      Partition partition = node.leader("rides", index);
      Patience.await(
          "the log begins at " + offset,
          () -> {
            LogView view = partition.view().log();
            return offset == 0
                || (view != null && view.logStartOffset() == offset && view.segmentCount() == 1);
          });
      CompletableFuture<AppendResult> result = new CompletableFuture<>();
      partition.append(Batches.leaderOnlyAt(clock.nowMs()), result::complete);
      assertThat(result.join().isStored()).isTrue();
    }
  }
}
