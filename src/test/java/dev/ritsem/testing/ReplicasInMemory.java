package dev.ritsem.testing;

import akka.Done;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.wire.calls.VerificationStatus;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The replicas of a broker in memory. */
public class ReplicasInMemory implements Replicas {
  private final List<? extends Partition> partitions;

  /**
   * @param partitions may grow later
   */
  public ReplicasInMemory(List<? extends Partition> partitions) {
    this.partitions = partitions;
  }

  @Override
  public @Nullable Partition find(TopicPartition topicPartition) {
    return partitions.stream()
        .filter(one -> one.id().topicPartition().equals(topicPartition))
        .findFirst()
        .orElse(null);
  }

  @Override
  public @Nullable Partition find(TopicId topicId, int partition) {
    return partitions.stream()
        .filter(one -> one.id().topicId().equals(topicId) && one.id().partition() == partition)
        .findFirst()
        .orElse(null);
  }

  @Override
  public long historyBytes() {
    return 0;
  }

  @Override
  public BrokerTopicMetrics metrics() {
    return BrokerTopicMetrics.ofAllTopics();
  }

  @Override
  public RepairMetrics repairMetrics() {
    return new RepairMetrics();
  }

  @Override
  public CompletionStage<VerificationStatus> verify(@Nullable String topic, boolean start) {
    throw new UnsupportedOperationException("there are no logs");
  }

  @Override
  public CompletionStage<ErrorCode> move(TopicPartition partition, Path logDirectory) {
    return CompletableFuture.completedFuture(ErrorCode.REPLICA_NOT_AVAILABLE);
  }

  @Override
  public boolean isOffline(Path logDirectory) {
    return false;
  }

  @Override
  public Collection<TopicPartition> withoutFiles(Path logDirectory) {
    return List.of();
  }

  @Override
  public FollowerFetchTargets followerFetchTargets() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Collection<Partition> all() {
    return List.copyOf(partitions);
  }

  @Override
  public CompletionStage<Done> ready() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public CompletionStage<Done> following(long imageVersion) {
    return ready();
  }

  @Override
  public CompletionStage<Done> close() {
    return ready();
  }

  @Override
  public void abandon() {}

  @Override
  public void measureFreeSpace() {}

  @Override
  public List<Path> fullDirectories() {
    return List.of();
  }
}
