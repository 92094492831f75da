package dev.ritsem.multijvm.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader is paused for 15 seconds, and continues with its old state. Requests wait in its sockets
 * and are processed first: it must neither acknowledge records nor respond with old data.
 */
@Tag("nightly")
@Timeout(300)
class PausedLeaderIT {
  private static final Duration PAUSE = Duration.ofSeconds(15);
  private static final short ALL = -1;
  private static final short LEADER_ONLY = 1;
  private static final byte[] KEY = "written to the zombie".getBytes(UTF_8);

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @Test
  void aResumedLeaderNeitherAcknowledgesNorServesOldData(@TempDir Path directory)
      throws IOException {
    cluster.start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "paused")) {
      RealNode victim = topic.leader(false);
      Set<Integer> led = topic.ledBy(victim);
      TopicPartition partition = new TopicPartition(topic.name(), led.iterator().next());
      try (WireConnection produce = new WireConnection(victim.address());
          WireConnection produceToLeader = new WireConnection(victim.address());
          WireConnection fetch = new WireConnection(victim.address());
          WireConnection latest = new WireConnection(victim.address())) {
        latest.send(WireRequests.latest(partition));
        assertThat(endIn(latest.receive())).as("what the leader says before").isPresent();

        topic.watchGaps();
        Stopwatch paused = Stopwatch.start();
        victim.pause();
        topic.awaitFlow();
        topic.reportGaps("SIGSTOP of a leader", led);
        paused.holdUntil(PAUSE);
        long end = topic.load().newestOffset(partition.partition()) + 1;
        produce.send(WireRequests.produce(partition, ALL, KEY));
        fetch.send(WireRequests.fetch(partition, 0));
        latest.send(WireRequests.latest(partition));
        if (!RealNodes.areKafka()) {
          // Apache Kafka's leader appends with acks=1 until it learns that another one was elected.
          produceToLeader.send(WireRequests.produce(partition, LEADER_ONLY, KEY));
        }
        victim.resume();

        mustNotAcknowledge(produce);
        mustNotBeStale("fetch", fetch, end);
        mustNotBeStale("latest offset", latest, end);
        if (!RealNodes.areKafka()) {
          mustNotAcknowledge(produceToLeader);
        }
      }
      cluster.restore();
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.awaitFlow();
      topic.audit();
      assertThat(Clients.readAll(cluster, partition))
          .noneMatch(record -> Arrays.equals(record.key(), KEY));
    }
  }

  private static void mustNotAcknowledge(WireConnection zombie) {
    try {
      ProduceResponseData answer = (ProduceResponseData) zombie.receive();
      short error = answer.responses().iterator().next().partitionResponses().get(0).errorCode();
      assertThat(Errors.forCode(error)).as("what the zombie answers").isNotEqualTo(Errors.NONE);
    } catch (IOException closed) {
      // No answer is no acknowledgement.
    }
  }

  /**
   * @param end where the partition ends at least, as everybody else knows
   */
  private static void mustNotBeStale(String question, WireConnection zombie, long end) {
    try {
      Optional<Long> answer = endIn(zombie.receive());
      answer.ifPresent(seen -> {
        if (RealNodes.areKafka()) {
          System.out.printf("the zombie's %s: %d of %d%n", question, seen, end);
        } else {
          assertThat(seen)
              .as("the end in the zombie's answer to %s", question)
              .isGreaterThanOrEqualTo(end);
        }
      });
    } catch (IOException closed) {
      // No answer is not a stale one.
    }
  }

  /** Where the partition ends by this answer; empty if the answer is an error. */
  private static Optional<Long> endIn(ApiMessage answer) {
    if (answer instanceof FetchResponseData fetched) {
      if (fetched.errorCode() != Errors.NONE.code()) {
        return Optional.empty();
      }
      FetchResponseData.PartitionData partition = fetched.responses().get(0).partitions().get(0);
      return partition.errorCode() == Errors.NONE.code()
          ? Optional.of(partition.highWatermark())
          : Optional.empty();
    }
    ListOffsetsResponseData.ListOffsetsPartitionResponse partition =
        ((ListOffsetsResponseData) answer).topics().get(0).partitions().get(0);
    return partition.errorCode() == Errors.NONE.code()
        ? Optional.of(partition.offset())
        : Optional.empty();
  }
}
