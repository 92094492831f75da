package dev.ritsem.simulation.transaction;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.IsrCandidates;
import dev.ritsem.broker.replication.role.IsrRules;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.RecordingOwner;
import dev.ritsem.broker.replication.role.RefusedBatches;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A partition that transactions write to: the log and the leadership of the broker's own, with one
 * follower that is never far behind. A new leader has what all in-sync replicas had, and perhaps
 * some of what came after it.
 */
final class DataPartition {
  private static final BrokerId LEADER = new BrokerId(0);
  private static final BrokerId FOLLOWER = new BrokerId(1);
  private static final long FOLLOWER_EPOCH = 1;
  private static final Path DIRECTORY = Path.of("/data/topic-0");
  private static final int PULL_US = 8_000;
  private static final int ELECTED_WITHIN_MS = 2_000;
  private static final int APPEND_LIMIT_MS = 1_000;
  private static final long LAG_MAX_MS = 1_000_000;
  private static final int SEGMENT_BYTES = 3_000;

  private final TransactionEnvironment environment;
  private final TopicIdPartition id;
  private final SimulatedDisk disk = new SimulatedDisk();
  private final LogConfig config;
  private final Verifier verifier;
  private final RefusedBatches refused = new RefusedBatches();
  private Log log;
  private @Nullable LeaderRole leading;
  private int leaderEpoch;

  DataPartition(TransactionEnvironment environment, int number) {
    this(environment, new TopicIdPartition(new TopicId(7, number), "topic", number));
  }

  DataPartition(TransactionEnvironment environment, TopicIdPartition id) {
    this.environment = environment;
    this.id = id;
    this.verifier = new Verifier(environment, id.topicPartition());
    this.config =
        LogConfig.defaults()
            .with(TopicSettings.SEGMENT_BYTES, SEGMENT_BYTES)
            .with(TopicSettings.INDEX_INTERVAL_BYTES, 200)
            .with(TopicSettings.RETENTION_MS, -1L)
            .withProducerIdExpirationMs(Long.MAX_VALUE)
            .withTransactionVerification(environment.mutation.verifies());
    this.log = Log.open(disk, DIRECTORY, id, config, environment.clock, OpenState.UNKNOWN);
  }

  int number() {
    return id.partition();
  }

  TopicPartition topicPartition() {
    return id.topicPartition();
  }

  LogView view() {
    return log.view();
  }

  boolean isLed() {
    return leading != null;
  }

  /** The epoch of its newest leader. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  /** A leader is elected, for the first time or again. */
  void lead() {
    if (leading != null) {
      return;
    }
    leaderEpoch++;
    List<BrokerId> both = List.of(LEADER, FOLLOWER);
    leading =
        new LeaderRole(
            log,
            refused,
            new LeaderAndIsr(new LeaderEpoch(leaderEpoch), leaderEpoch, both, both),
            config,
            new LeaderRole.Node(
                LEADER,
                environment.clock,
                LeadershipLease.ALWAYS,
                IsrRules.of(LAG_MAX_MS),
                IsrCandidates.in(() -> ClusterImage.EMPTY),
                () -> FOLLOWER_EPOCH),
            new RecordingOwner());
    environment.trace.note("%s: led in epoch %d".formatted(this, leaderEpoch));
    pullSoon();
  }

  /**
   * Its leader stops, with or without responses to waiting requests; another one is elected soon.
   */
  void loseLeader() {
    LeaderRole lost = leading;
    if (lost == null) {
      return;
    }
    leading = null;
    if (environment.random.nextBoolean()) {
      lost.end(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The leader has moved");
    }
    LogView view = log.view();
    long kept =
        view.highWatermark()
            + environment.random.nextInt((int) (view.logEndOffset() - view.highWatermark()) + 1);
    if (environment.random.nextBoolean()) {
      restart(view.highWatermark());
    }
    log.truncateTo(environment.mutation.keptUpTo(kept, view.highWatermark()));
    environment.trace.note(this + " loses its leader");
    environment.scheduler.afterMs(environment.random.nextInt(ELECTED_WITHIN_MS), this::lead);
  }

  /** The process that has the log is killed and started again. */
  private void restart(long highWatermark) {
    long recoveryPoint = log.recoveryPoint();
    log.abandon();
    disk.killProcess();
    log =
        Log.open(
            disk,
            DIRECTORY,
            id,
            config,
            environment.clock,
            new OpenState(false, recoveryPoint, 0, highWatermark));
  }

  /**
   * A producer's batch has arrived.
   *
   * @param adds whether the leader adds the partition to the transaction (KIP-890)
   */
  void produce(String transactionalId, ByteBuffer batch, boolean adds, Consumer<ErrorCode> answer) {
    LeaderRole led = leading;
    RecordBatch header = RecordBatch.at(batch, batch.position());
    if (led == null) {
      refused.add(header, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    admit(
        transactionalId,
        new ProducerIdAndEpoch(header.producerId(), header.producerEpoch()),
        header.baseSequence(),
        adds,
        error -> {
          refused.add(header, error);
          answer.accept(error);
        },
        guard -> append(led, batch, guard, answer));
  }

  /**
   * Admits a producer's transaction, if necessary after a verification by its coordinator.
   *
   * @param admitted receives the guard; null if the transaction is already open
   */
  void admit(
      String transactionalId,
      ProducerIdAndEpoch producer,
      int sequence,
      boolean adds,
      Consumer<ErrorCode> refused,
      Consumer<@Nullable VerificationGuard> admitted) {
    LeaderRole led = leading;
    if (led == null) {
      refused.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    VerificationGuard guard;
    try {
      guard =
          adds || config.verifiesTransactions()
              ? led.guards()
                  .guard(
                      log, "user", producer.producerId(), producer.producerEpoch(), sequence, adds)
              : null;
    } catch (WireException refusal) {
      refused.accept(refusal.error());
      return;
    }
    if (guard == null) {
      admitted.accept(null);
    } else if (guard.await(
        verdict -> {
          if (verdict == ErrorCode.NONE) {
            admitted.accept(guard);
          } else {
            refused.accept(verdict);
          }
        })) {
      verifier.ask(
          transactionalId, producer.producerId(), producer.producerEpoch(), adds, guard::settle);
    }
  }

  private void append(
      LeaderRole led,
      ByteBuffer batch,
      @Nullable VerificationGuard guard,
      Consumer<ErrorCode> answer) {
    append(
        led,
        new AppendRequest(
            BatchValidator.validate(
                batch, BatchRules.INTERNAL, environment.clock.nowMs(), Origin.COORDINATOR),
            AppendRequest.ACKS_ALL,
            APPEND_LIMIT_MS,
            AppendRequest.ANY_EPOCH,
            guard,
            (short) 0),
        answer);
  }

  /** A marker has arrived. */
  void end(TransactionEnd end, Consumer<ErrorCode> answer) {
    LeaderRole led = leading;
    if (led == null) {
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else if (!environment.mutation.writesMarkers(number())) {
      answer.accept(ErrorCode.NONE);
    } else {
      append(
          led,
          AppendRequest.ending(
              end, environment.clock.nowMs(), APPEND_LIMIT_MS, AppendRequest.ANY_EPOCH),
          error -> {
            environment.trace.note("partition %d: %s: %s".formatted(number(), end, error));
            answer.accept(error);
          });
    }
  }

  /** Appends what a coordinator on the leader's broker has decided. */
  void append(AppendRequest request, Consumer<ErrorCode> answer) {
    LeaderRole led = leading;
    if (led == null) {
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else {
      append(led, request, answer);
    }
  }

  private void append(LeaderRole led, AppendRequest request, Consumer<ErrorCode> answer) {
    if (led != leading) {
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    led.append(request, result -> answer.accept(result.error()));
    pullSoon();
    environment.scheduler.afterMs(
        APPEND_LIMIT_MS + 1,
        () -> {
          if (led == leading) {
            led.timeReached();
          }
        });
  }

  /** The follower replicates all current records. */
  private void pullSoon() {
    LeaderRole led = leading;
    long end = log.view().logEndOffset();
    environment.scheduler.afterUs(
        environment.random.nextInt(PULL_US),
        () -> {
          if (led != null && led == leading) {
            led.followerFetched(FOLLOWER, FOLLOWER_EPOCH, led.leaderEpoch(), end);
          }
        });
  }

  /** Whether it has a leader, all records are committed, and no transaction is open. */
  boolean isQuiet() {
    LogView view = log.view();
    return leading != null && view.lastStableOffset() == view.logEndOffset();
  }

  @Override
  public String toString() {
    LogView view = log.view();
    return "partition %d: stable %d, committed %d, end %d%s, producers %s"
        .formatted(
            number(),
            view.lastStableOffset(),
            view.highWatermark(),
            view.logEndOffset(),
            leading == null ? ", not led" : "",
            log.producers().listing());
  }
}
