package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes share the metadata of remote segments through the topic of a real cluster. */
@Tag("pre-merge")
@Timeout(300)
class TopicSegmentMetadataTest {
  private static final int PARTITIONS = 2;
  private static final long LIMIT_S = 60;
  private static final TopicIdPartition ORDERS = partition(1);

  private final RandomSegments random = new RandomSegments(Seeds.random(1));

  private static TopicIdPartition partition(int number) {
    return new TopicIdPartition(new Uuid(1, 2), number, "orders");
  }

  private static MetadataTopicSettings settings(int voters) {
    return MetadataTopicSettings.of(
        Map.of("remote.log.metadata.topic.num.partitions", PARTITIONS), voters);
  }

  @Test
  void whatOneNodeWritesAllNodesRead() throws Exception {
    try (RitsemCluster cluster = RitsemCluster.start();
        ConnectedNode writing =
            new ConnectedNode(cluster, (TransportConnector) cluster.inProcess(), settings(1));
        ConnectedNode reading = new ConnectedNode(cluster, settings(1))) {
      TopicSegmentMetadata writer = writing.metadata();
      TopicSegmentMetadata reader = reading.metadata();
      assertThat(writer.isReady(ORDERS)).isFalse();
      assertThatThrownBy(() -> writer.listRemoteLogSegments(ORDERS))
          .isInstanceOf(RemoteResourceNotFoundException.class);
      writer.onPartitionLeadershipChanges(Set.of(ORDERS), Set.of());
      assertThatThrownBy(() -> writer.listRemoteLogSegments(ORDERS))
          .isInstanceOf(ReplicaNotAvailableException.class);

      RemoteLogSegmentMetadata first = copy(writer, ORDERS, 0);
      assertThat(writer.isReady(ORDERS)).isTrue();
      assertThat(writer.waitsFor(ORDERS)).isEmpty();
      assertThat(writer.remoteLogSegmentMetadata(ORDERS, 0, 5)).contains(first);
      assertThat(writer.highestOffsetForEpoch(ORDERS, 0)).contains(9L);
      assertThat(writer.remoteLogSize(ORDERS, 0)).isEqualTo(first.segmentSizeInBytes());

      reader.onPartitionLeadershipChanges(Set.of(), Set.of(ORDERS));
      Patience.await(() -> reader.isReady(ORDERS));
      assertThat(list(reader, ORDERS)).containsExactly(first);
      RemoteLogSegmentMetadata second = copy(writer, ORDERS, 10);
      Patience.await(() -> list(reader, ORDERS).equals(List.of(first, second)));

      // Records about it were passed before it was assigned.
      TopicIdPartition later = partition(3);
      RemoteLogSegmentMetadata early = copy(writer, later, 0);
      reader.onPartitionLeadershipChanges(Set.of(later), Set.of());
      Patience.await(() -> reader.isReady(later));
      assertThat(list(reader, later)).containsExactly(early);
      assertThat(list(reader, ORDERS)).containsExactly(first, second);

      writer.onStopPartitions(Set.of(ORDERS));
      assertThat(writer.isReady(ORDERS)).isFalse();
    }
  }

  @Tag("nightly")
  @Test
  void writesGoOnWhenTheLeaderOfThePartitionIsKilled() throws Exception {
    try (RitsemCluster cluster = RitsemCluster.start(ClusterPlan.of(3));
        ConnectedNode writing = new ConnectedNode(cluster, settings(3));
        ConnectedNode reading = new ConnectedNode(cluster, settings(3))) {
      Set<TopicIdPartition> partitions = Set.of(partition(0), partition(1), partition(2));
      writing.metadata().onPartitionLeadershipChanges(partitions, Set.of());
      reading.metadata().onPartitionLeadershipChanges(Set.of(), partitions);
      copy(writing.metadata(), ORDERS, 0);
      int metadataPartition = MetadataTopic.partitionOf(ORDERS, PARTITIONS);

      List<RemoteLogSegmentMetadata> copied = new ArrayList<>();
      CompletableFuture<Integer> killed = new CompletableFuture<>();
      for (int i = 1; i < 200 || !killed.isDone(); i++) {
        if (i == 50) {
          killed.completeAsync(() -> cluster.killLeader(MetadataTopic.NAME, metadataPartition));
        }
        copied.add(copy(writing.metadata(), ORDERS, 10L * i));
      }

      List<RemoteLogSegmentMetadata> written = list(writing.metadata(), ORDERS);
      assertThat(written).hasSize(copied.size() + 1).containsAll(copied);
      Patience.await(() -> list(reading.metadata(), ORDERS).equals(written));
      cluster.startNode(killed.get(LIMIT_S, TimeUnit.SECONDS));
    }
  }

  /** Writes the records of a segment with ten offsets. */
  private RemoteLogSegmentMetadata copy(
      TopicSegmentMetadata metadata, TopicIdPartition partition, long start) throws Exception {
    RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(partition);
    RemoteLogSegmentMetadata started =
        new RemoteLogSegmentMetadata(id, start, start + 9, 1, 1, 1, 1_000, Map.of(0, start), false);
    metadata.addRemoteLogSegmentMetadata(started).get(LIMIT_S, TimeUnit.SECONDS);
    var finished = random.update(id, RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
    metadata.updateRemoteLogSegmentMetadata(finished).get(LIMIT_S, TimeUnit.SECONDS);
    return started.createWithUpdates(finished);
  }

  private static List<RemoteLogSegmentMetadata> list(
      TopicSegmentMetadata metadata, TopicIdPartition partition) throws Exception {
    List<RemoteLogSegmentMetadata> all = new ArrayList<>();
    Iterator<RemoteLogSegmentMetadata> segments = metadata.listRemoteLogSegments(partition);
    segments.forEachRemaining(all::add);
    return all;
  }
}
