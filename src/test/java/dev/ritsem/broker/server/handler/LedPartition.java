package dev.ritsem.broker.server.handler;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.keyindex.KeyIndexExtension;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.IsrCandidates;
import dev.ritsem.broker.replication.role.IsrRules;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.RecordingOwner;
import dev.ritsem.broker.replication.role.RefusedBatches;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A partition with a real log and this broker as its only replica and leader, unless a test changes
 * that. Everything runs on the caller's thread.
 */
public final class LedPartition implements Partition {
  private static final BrokerId SELF = new BrokerId(1);
  private static final int LEADER_EPOCH = 3;

  private final Log log;
  private final RefusedBatches refused = new RefusedBatches();
  private final LeaderRole leading;
  private LogConfig config;
  private final BrokerTopicMetrics metrics = BrokerTopicMetrics.ofAllTopics();
  private final LongAdder readBytes = new LongAdder();
  private DirectoryThreads threads = DirectoryThreads.ALL;
  private boolean leads = true;
  private @Nullable String lastPayer;
  private CompletionStage<?> open = CompletableFuture.completedFuture(null);

  public LedPartition(TopicIdPartition id) {
    this(id, LogConfig.defaults());
  }

  LedPartition(TopicIdPartition id, LogConfig config) {
    this.config = config;
    ManualClock clock = new ManualClock(1_700_000_000_000L);
    this.log =
        Log.open(
            new SimulatedDisk(),
            Path.of("/data", id.topicPartition().toString()),
            id,
            config,
            clock,
            OpenState.UNKNOWN);
    this.leading =
        new LeaderRole(
            log,
            refused,
            new LeaderAndIsr(new LeaderEpoch(LEADER_EPOCH), 0, List.of(SELF), List.of(SELF)),
            config,
            new LeaderRole.Node(
                SELF, clock, LeadershipLease.ALWAYS, IsrRules.of(10_000), new Alone(), () -> 1),
            new RecordingOwner());
  }

  /** No replica may join. */
  private static final class Alone implements IsrCandidates {
    @Override
    public boolean mayJoin(BrokerId broker, long brokerEpoch) {
      return false;
    }

    @Override
    public long brokerEpoch(BrokerId broker) {
      return 1;
    }
  }

  /** Another broker leads. */
  public void follow() {
    leads = false;
  }

  public void withoutVerification() {
    configure(config.withTransactionVerification(false));
  }

  public void configure(LogConfig next) {
    config = next;
    leading.reconfigure(config);
  }

  /** The account of the last append. */
  public @Nullable String lastPayer() {
    return lastPayer;
  }

  public Log log() {
    return log;
  }

  /** Puts it into one of several log directories. */
  public void moveTo(DirectoryThreads directory) {
    threads = directory;
  }

  @Override
  public DirectoryThreads threads() {
    return threads;
  }

  @Override
  public TopicIdPartition id() {
    return log.id();
  }

  @Override
  public PartitionView view() {
    return new PartitionView(
        leads ? Role.LEADER : Role.FOLLOWER, LEADER_EPOCH, log.view(), config, ErrorCode.NONE, 0);
  }

  @Override
  public BrokerTopicMetrics metrics() {
    return metrics;
  }

  @Override
  public LongAdder readBytes() {
    return readBytes;
  }

  @Override
  public void checkAppendable(RecordBatch batch) {
    view().checkAppendable();
  }

  @Override
  public void refused(RecordBatch batch, ErrorCode error) {
    refused.add(batch, error);
  }

  @Override
  public void append(AppendRequest request, Consumer<AppendResult> listener) {
    lastPayer = request.account();
    leading.append(request, listener);
  }

  @Override
  public @Nullable VerificationGuard verificationGuard(
      String account, long producerId, short producerEpoch, int baseSequence, boolean adds) {
    if (!leads) {
      throw new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker leads");
    }
    return adds || config.verifiesTransactions()
        ? leading.guards().guard(log, account, producerId, producerEpoch, baseSequence, adds)
        : null;
  }

  @Override
  public CompletionStage<List<ProducerListing>> producers() {
    return open.thenApply(opened -> log.producers().listing());
  }

  /** Lists its producers only after this stage, as an idle replica that has to wake. */
  public void opensAfter(CompletionStage<?> opening) {
    open = opening;
  }

  @Override
  public <E extends RoleExtension, T> CompletionStage<T> askLeader(
      Class<E> extension, Function<E, CompletionStage<T>> question) {
    KeyedBatches.attachIndex(log);
    RoleExtension role =
        new KeyIndexExtension(0)
            .begin(
                new ReplicaExtension.Context(
                    log,
                    leading,
                    new ManualClock(0),
                    Runnable::run,
                    DirectoryThreads.ALL,
                    () -> {},
                    delay -> {}));
    return question.apply(extension.cast(role));
  }

  @Override
  public Waiter awaitProgress(long seenEndOffset, boolean readCommitted, Runnable listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset) {
    throw new UnsupportedOperationException();
  }

  @Override
  public OptionalLong followerEnd(BrokerId follower) {
    return OptionalLong.empty();
  }
}
