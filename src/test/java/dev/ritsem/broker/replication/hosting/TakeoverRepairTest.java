package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.RecoveringCluster.ALL;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.files;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica starts on the files that a power loss has left to Apache Kafka. */
@Tag("pre-merge")
class TakeoverRepairTest {
  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theOtherReplicasFillAGapBetweenItsSegments(int broker) throws IOException {
    BrokerId victim = new BrokerId(broker);
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      ReplicationTestCluster cluster = replicas.cluster;
      Path segment = cluster.segments(victim).get(0);
      Path partition = segment.resolveSibling("");
      byte[] records = Files.readAllBytes(segment);
      Path topicId = partition.resolve(LogFileNames.PARTITION_METADATA);
      List<String> ofKafka = Files.readAllLines(topicId).subList(0, 2);
      cluster.kill(victim);
      cluster.fence(victim);
      for (Path file : files(cluster.homeOf(victim))) {
        if (!file.endsWith(LogDirectory.ADDED) && !file.endsWith("meta.properties")) {
          Files.delete(file);
        }
      }
      // The takeover of the metadata has created it.
      Files.createDirectories(partition.resolveSibling("ritsem-decisions"));
      Files.write(topicId, ofKafka);
      int batchBytes = RecordBatch.at(ByteBuffer.wrap(records), 0).sizeInBytes();
      Files.write(segment, Arrays.copyOf(records, 3 * batchBytes));
      Path behindGap = LogFileNames.file(partition, 6, LogFileNames.LOG);
      Files.write(behindGap, Arrays.copyOfRange(records, 6 * batchBytes, records.length));

      cluster.restart(victim);

      Patience.await(
          "all replicas are intact and in sync",
          () -> {
            cluster.clock.advanceMs(50);
            return cluster.registration().isr().size() == ALL.size()
                && cluster.registration().recovery().reports().isEmpty()
                && !cluster.partition(victim).isSuspect();
          });
      ByteArrayOutputStream repaired = new ByteArrayOutputStream();
      for (Path file : cluster.segments(victim)) {
        repaired.writeBytes(Files.readAllBytes(file));
      }
      assertThat(repaired.toByteArray()).isEqualTo(records);
      assertThat(behindGap).as("the segment that recovery has kept").isNotEmptyFile();
      assertThat(cluster.registration().recovery().lost()).isNull();
    }
  }
}
