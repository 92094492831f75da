package dev.ritsem.broker.tier;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogTiering;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The leader of a partition, or a follower, with a real log, without actors. */
final class LeaderOfLog implements Partition {
  private final Log log;
  private final Role role;
  private boolean refusesDeletions;

  volatile Optional<MemoryBudget.Refusal> uploadRefusal = Optional.empty();
  volatile int refusedBelowBytes = Integer.MAX_VALUE;
  volatile int chargedSegments;

  LeaderOfLog(Log log) {
    this(log, Role.LEADER);
  }

  LeaderOfLog(Log log, Role role) {
    this.log = log;
    this.role = role;
  }

  void refuseDeletions() {
    refusesDeletions = true;
  }

  @Override
  public TopicIdPartition id() {
    return log.id();
  }

  @Override
  public PartitionView view() {
    return role == Role.OFFLINE
        ? new PartitionView(role, 0, null, log.config(), ErrorCode.KAFKA_STORAGE_ERROR, 0)
        : new PartitionView(role, 0, log.view(), log.config(), ErrorCode.NONE, 0);
  }

  @Override
  public CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset) {
    if (refusesDeletions) {
      return CompletableFuture.completedFuture(
          new DeleteRecordsResult(ErrorCode.NOT_LEADER_OR_FOLLOWER, null, -1));
    }
    long start = log.deleteRecordsBefore(beforeOffset);
    var _ = log.applyRetention();
    return CompletableFuture.completedFuture(DeleteRecordsResult.deleted(start));
  }

  @Override
  public void serveRemote(RemoteLog remote) {
    log.serveRemote(remote);
  }

  @Override
  public LogTiering tiering() {
    return log.tiering();
  }

  @Override
  public Optional<MemoryBudget.Refusal> admitUpload(int sizeInBytes, BrokerId self) {
    return sizeInBytes < refusedBelowBytes ? uploadRefusal : Optional.empty();
  }

  @Override
  public void chargeRemote(int segments) {
    chargedSegments = segments;
  }

  // Not used by tiered storage.

  @Override
  public BrokerTopicMetrics metrics() {
    throw new UnsupportedOperationException();
  }

  @Override
  public LongAdder readBytes() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void checkAppendable(RecordBatch batch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void refused(RecordBatch batch, ErrorCode error) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void append(AppendRequest request, Consumer<AppendResult> listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public @Nullable VerificationGuard verificationGuard(
      String account, long producerId, short producerEpoch, int baseSequence, boolean adds) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<List<ProducerListing>> producers() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Waiter awaitProgress(long seenEndOffset, boolean readCommitted, Runnable listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public OptionalLong followerEnd(BrokerId follower) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <E extends RoleExtension, T> CompletionStage<T> askLeader(
      Class<E> extension, Function<E, CompletionStage<T>> question) {
    throw new UnsupportedOperationException();
  }
}
