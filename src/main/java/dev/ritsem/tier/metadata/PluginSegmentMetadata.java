package dev.ritsem.tier.metadata;

import dev.ritsem.tier.metadata.PartitionNotices.State;
import dev.ritsem.tier.storage.KafkaPlugin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata of remote segments in a plug-in that was made for Kafka. Reads and writes wait for
 * it, up to a time limit. What it hears of partitions does not hold the caller.
 */
final class PluginSegmentMetadata implements RemoteLogMetadataManager {
  private static final Logger log = LoggerFactory.getLogger(PluginSegmentMetadata.class);

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final PluginCalls calls;
  private final Duration limit;
  private final PartitionNotices notices;

  /**
   * @param limit how long a call may take
   * @param againMs when a notice is repeated that has failed
   */
  PluginSegmentMetadata(
      KafkaPlugin<RemoteLogMetadataManager> plugin, Duration limit, long againMs) {
    this.calls = new PluginCalls(plugin);
    this.limit = limit;
    this.notices = new PartitionNotices(this::tell, againMs);
  }

  private <R> R call(String method, KafkaPlugin.Call<RemoteLogMetadataManager, R> call)
      throws RemoteStorageException {
    return calls.call(method, limit, call);
  }

  /** Without effect: the plug-in has its settings. */
  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment)
      throws RemoteStorageException {
    return call(
        "addRemoteLogSegmentMetadata", metadata -> metadata.addRemoteLogSegmentMetadata(segment));
  }

  @Override
  public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
      RemoteLogSegmentMetadataUpdate update) throws RemoteStorageException {
    return call(
        "updateRemoteLogSegmentMetadata",
        metadata -> metadata.updateRemoteLogSegmentMetadata(update));
  }

  @Override
  public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
      RemotePartitionDeleteMetadata deletion) throws RemoteStorageException {
    return call(
        "putRemotePartitionDeleteMetadata",
        metadata -> metadata.putRemotePartitionDeleteMetadata(deletion));
  }

  @Override
  public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
      TopicIdPartition partition, int epoch, long offset) throws RemoteStorageException {
    return call(
        "remoteLogSegmentMetadata",
        metadata -> metadata.remoteLogSegmentMetadata(partition, epoch, offset));
  }

  @Override
  public Optional<RemoteLogSegmentMetadata> nextSegmentWithTxnIndex(
      TopicIdPartition partition, int epoch, long offset) throws RemoteStorageException {
    return call(
        "nextSegmentWithTxnIndex",
        metadata -> metadata.nextSegmentWithTxnIndex(partition, epoch, offset));
  }

  @Override
  public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch)
      throws RemoteStorageException {
    return call(
        "highestOffsetForEpoch", metadata -> metadata.highestOffsetForEpoch(partition, epoch));
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition)
      throws RemoteStorageException {
    return call(
        "listRemoteLogSegments", metadata -> copy(metadata.listRemoteLogSegments(partition)));
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
      TopicIdPartition partition, int epoch) throws RemoteStorageException {
    return call(
        "listRemoteLogSegments",
        metadata -> copy(metadata.listRemoteLogSegments(partition, epoch)));
  }

  /** The iterator belongs to the plug-in, too. */
  private static Iterator<RemoteLogSegmentMetadata> copy(
      Iterator<RemoteLogSegmentMetadata> segments) {
    List<RemoteLogSegmentMetadata> all = new ArrayList<>();
    segments.forEachRemaining(all::add);
    return all.iterator();
  }

  @Override
  public long remoteLogSize(TopicIdPartition partition, int epoch) throws RemoteStorageException {
    return call("remoteLogSize", metadata -> metadata.remoteLogSize(partition, epoch));
  }

  @Override
  public void onPartitionLeadershipChanges(
      Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {
    notices.add(leaders, State.LEADS);
    notices.add(followers, State.FOLLOWS);
  }

  @Override
  public void onStopPartitions(Set<TopicIdPartition> partitions) {
    notices.add(partitions, State.STOPPED);
  }

  private void tell(Map<State, Set<TopicIdPartition>> partitions) throws RemoteStorageException {
    Set<TopicIdPartition> stopped = partitions.getOrDefault(State.STOPPED, Set.of());
    if (!stopped.isEmpty()) {
      boolean unused =
          call(
              "onStopPartitions",
              metadata -> {
                metadata.onStopPartitions(stopped);
                return true;
              });
    }
    Set<TopicIdPartition> leaders = partitions.getOrDefault(State.LEADS, Set.of());
    Set<TopicIdPartition> followers = partitions.getOrDefault(State.FOLLOWS, Set.of());
    if (!leaders.isEmpty() || !followers.isEmpty()) {
      boolean unused =
          call(
              "onPartitionLeadershipChanges",
              metadata -> {
                metadata.onPartitionLeadershipChanges(leaders, followers);
                return true;
              });
    }
  }

  @Override
  public boolean isReady(TopicIdPartition partition) {
    return notices.isDelivered(partition)
        && callWithoutError("isReady", limit, metadata -> metadata.isReady(partition));
  }

  @Override
  public void close() {
    notices.close();
    boolean unused =
        callWithoutError(
            "close",
            CLOSE_LIMIT,
            metadata -> {
              metadata.close();
              return true;
            });
  }

  /** Calls a method that cannot report a failure; returns false after one. */
  private boolean callWithoutError(
      String method, Duration limit, KafkaPlugin.Call<RemoteLogMetadataManager, Boolean> call) {
    try {
      return calls.call(method, limit, call);
    } catch (RemoteStorageException e) {
      log.error(
          "The class of remote.log.metadata.manager.class.name failed ({}): {}",
          method,
          e.getMessage(),
          e);
      return false;
    }
  }
}
