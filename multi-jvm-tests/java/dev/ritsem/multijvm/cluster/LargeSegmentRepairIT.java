package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** How long the repair of one flipped bit in a segment of 1 GB takes, and how much it copies. */
@Tag("nightly")
@Tag("alone")
@Timeout(600)
class LargeSegmentRepairIT {
  private static final TopicPartition PARTITION = new TopicPartition("large", 0);
  private static final int RECORD_BYTES = 100_000;
  private static final int RECORDS = 11_000;
  private static final Duration REPAIR_LIMIT = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @Test
  void aConsumerMeetsAFlippedBitOnTheLeader(@TempDir Path directory) throws IOException {
    cluster.start(directory);
    fill();
    RealNode leader = cluster.node(1);
    Path segment = firstSegment(leader);
    long position = Files.size(segment) / 2;
    flip(segment, position);

    Duration repair;
    try (KafkaConsumer<byte[], byte[]> consumer = Clients.consumer(cluster, Map.of())) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, position / RECORD_BYTES - 10);
      Stopwatch reading = Stopwatch.start();
      readPast(consumer, position / RECORD_BYTES + 10);
      Deadline.in(PATIENCE)
          .await(
              "the repair",
              () -> leader.log().contains("all damaged offsets resolved"),
              cluster::logTails);
      repair = reading.elapsed();
    }

    long copied = copiedBytes(leader);
    System.out.printf(
        "A segment of %d bytes was repaired with %d bytes, %d ms after a consumer began to read it%n",
        Files.size(segment), copied, repair.toMillis());
    assertThat(Files.size(segment)).isGreaterThan(1_000_000_000L);
    assertThat(Files.mismatch(segment, firstSegment(cluster.node(2)))).isEqualTo(-1);
    assertThat(copied).isBetween(1L, Files.size(segment) / 20);
    assertThat(repair).isLessThan(REPAIR_LIMIT);
  }

  private void fill() {
    Clients.createTopic(
        cluster,
        new NewTopic(PARTITION.topic(), Map.of(0, List.of(1, 2, 3)))
            .configs(Map.of("min.insync.replicas", "2")));
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(PARTITION.topic(), new byte[RECORD_BYTES]);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(producer, Collections.nCopies(RECORDS, record));
    }
    Clients.awaitAllInSync(cluster, PARTITION.topic(), 3);
    // After a restart the segment is flushed and sealed, and no range of it counts as verified.
    cluster.nodes().forEach(RealNode::stop);
    cluster.launchAll();
    Clients.awaitAllInSync(cluster, PARTITION.topic(), 3);
    try (Admin admin = Clients.admin(cluster)) {
      Clients.answer(admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).partitions());
    }
  }

  private void readPast(KafkaConsumer<byte[], byte[]> consumer, long offset) {
    Deadline deadline = Deadline.in(PATIENCE);
    for (long next = consumer.position(PARTITION); next <= offset; ) {
      assertThat(deadline.isOver()).as("stuck at offset %d", next).isFalse();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
        assertThat(record.offset()).isEqualTo(next++);
      }
    }
  }

  private static long copiedBytes(RealNode node) {
    return Pattern.compile("repairing offsets .* with (\\d+) bytes")
        .matcher(node.log())
        .results()
        .mapToLong(line -> Long.parseLong(line.group(1)))
        .sum();
  }

  private static Path firstSegment(RealNode node) {
    return node.logDirectory().resolve(PARTITION.toString()).resolve("%020d.log".formatted(0));
  }

  private static void flip(Path segment, long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(position);
      int intact = file.read();
      file.seek(position);
      file.write(intact ^ 1);
    }
  }
}
