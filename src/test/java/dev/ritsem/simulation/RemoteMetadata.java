package dev.ritsem.simulation;

import dev.ritsem.tier.metadata.SegmentHistory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;

/**
 * One broker's view of the metadata in the {@link SimulatedTier}. Like the metadata topic's reader,
 * it learns the changes of other brokers late, and its own before a write returns.
 */
final class RemoteMetadata implements RemoteLogMetadataManager, SegmentHistory {
  private static final int LAG_MS_MAX = 800;

  private final SimulatedTier tier;
  private final Machine machine;
  private final Random random;
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> known = new LinkedHashMap<>();
  private final Map<TopicIdPartition, Long> deletedUpTo = new HashMap<>();
  private final Set<TopicIdPartition> loading = new HashSet<>();
  private final Set<TopicIdPartition> loaded = new HashSet<>();
  private int position;

  RemoteMetadata(SimulatedTier tier, Machine machine, Random random) {
    this.tier = tier;
    this.machine = machine;
    this.random = random;
    readLater();
  }

  private void readLater() {
    machine.afterMs(
        random.nextInt(LAG_MS_MAX),
        () -> {
          readToTheEnd();
          loaded.addAll(loading);
          loading.clear();
          readLater();
        });
  }

  private void readToTheEnd() {
    for (; position < tier.history().size(); position++) {
      RemoteLogSegmentMetadata segment = tier.history().get(position);
      RemoteLogSegmentMetadata before = known.put(segment.remoteLogSegmentId(), segment);
      if (before != null
          && before.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED
          && segment.state() != before.state()) {
        deletedUpTo.merge(segment.topicIdPartition(), segment.endOffset() + 1, Math::max);
      }
      if (segment.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
        known.remove(segment.remoteLogSegmentId());
      }
    }
  }

  @Override
  public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment) {
    tier.commit(segment);
    readToTheEnd();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
      RemoteLogSegmentMetadataUpdate update) {
    return addRemoteLogSegmentMetadata(
        Objects.requireNonNull(tier.newest(update.remoteLogSegmentId())).createWithUpdates(update));
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition) {
    return known.values().stream()
        .filter(segment -> segment.topicIdPartition().equals(partition))
        .toList()
        .iterator();
  }

  @Override
  public void onPartitionLeadershipChanges(
      Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {
    Stream.concat(leaders.stream(), followers.stream())
        .filter(partition -> !loaded.contains(partition))
        .forEach(loading::add);
  }

  @Override
  public void onStopPartitions(Set<TopicIdPartition> partitions) {
    loading.removeAll(partitions);
    loaded.removeAll(partitions);
  }

  @Override
  public boolean isReady(TopicIdPartition partition) {
    return loaded.contains(partition);
  }

  @Override
  public void readAgain(TopicIdPartition partition) {
    loaded.remove(partition);
    loading.add(partition);
  }

  @Override
  public long deletedUpTo(TopicIdPartition partition) {
    return deletedUpTo.getOrDefault(partition, 0L);
  }

  @Override
  public Optional<String> waitsFor(TopicIdPartition partition) {
    return Optional.empty();
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}

  // Only Apache Kafka calls the following methods of a plugin.

  @Override
  public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
      TopicIdPartition partition, int epoch, long offset) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
      RemotePartitionDeleteMetadata deletion) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
      TopicIdPartition partition, int epoch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long remoteLogSize(TopicIdPartition partition, int epoch) {
    throw new UnsupportedOperationException();
  }
}
