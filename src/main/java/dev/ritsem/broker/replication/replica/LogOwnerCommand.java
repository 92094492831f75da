package dev.ritsem.broker.replication.replica;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.FollowerRole;
import dev.ritsem.broker.replication.role.LeaderAndIsr;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.broker.replication.role.MirrorAppend;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The messages to a {@link LogOwner}. */
public sealed interface LogOwnerCommand {
  // From the parent, ReplicaEntity.

  /** At the start and after a repair: the log is being opened. Requests wait for it. */
  record Open(CompletionStage<Log> opening) implements LogOwnerCommand {}

  /** Answered with {@link ReplicaEntity.RoleSettled}. */
  sealed interface RoleCommand extends LogOwnerCommand {}

  record Lead(LeaderAndIsr committed, PartitionRecovery recovery) implements RoleCommand {}

  record Follow(LeaderEpoch leaderEpoch, BrokerId leader, PartitionRecovery recovery)
      implements RoleCommand {}

  /** The partition has no leader, or this replica no role. */
  record StandDown(LeaderEpoch leaderEpoch) implements RoleCommand {}

  record Reconfigure(LogConfig config) implements LogOwnerCommand {}

  /** Close the log and stop, if the replica is still unused: {@link IdlingBehavior}. */
  record BecomeIdle(ReplicaHandle target, ReplicaListener listener)
      implements LogOwnerCommand, DeadLetterSuppression {
    void refuse() {
      listener.staysInUse(target);
    }
  }

  /** The answer to {@link ReplicaEntity.LogChanged}. */
  record Journaled(LogManifest manifest) implements LogOwnerCommand, DeadLetterSuppression {}

  /** The manifest of a truncated log is journaled. */
  enum TruncationJournaled implements LogOwnerCommand {
    MESSAGE
  }

  sealed interface EndCommand extends LogOwnerCommand {}

  /** The log directory has failed: do not touch the log any more. */
  record GoOffline(String reason) implements EndCommand {}

  /** Flush, close, then stop. */
  record Close(ErrorCode reason, ActorRef<LogOwner.Closed> replyTo) implements EndCommand {}

  /**
   * Deletes the log, then stops.
   *
   * @param reason the error for requests: the topic was deleted, or the replica was moved away
   */
  record Delete(ErrorCode reason) implements EndCommand {}

  // Requests, each answered exactly once; UndeliveredRequests does it if they come too late.

  record Append(AppendRequest request, Consumer<AppendResult> listener, ReplicaHandle target)
      implements LogOwnerCommand, PendingAppend, DeadLetterSuppression {
    @Override
    public void applyTo(LeaderRole leader, Log log) {
      long endBefore = log.view().logEndOffset();
      leader.append(request, listener);
      long messages = log.view().logEndOffset() - endBefore;
      target.metrics().count(Event.PRODUCE_REQUESTS);
      if (messages > 0) {
        target.metrics().count(Event.MESSAGES_IN, messages);
        target.metrics().count(Event.BYTES_IN, request.batches().sizeInBytes());
      }
    }
  }

  record AppendMirrored(MirrorAppend read, CompletableFuture<Long> reply, ReplicaHandle target)
      implements LogOwnerCommand, DeadLetterSuppression {}

  record DeleteRecords(
      long beforeOffset, CompletableFuture<DeleteRecordsResult> reply, ReplicaHandle target)
      implements LogOwnerCommand, DeadLetterSuppression {}

  record AskLeader<E, T>(
      Class<E> extension,
      Function<E, CompletionStage<T>> question,
      CompletableFuture<CompletionStage<T>> reply,
      ReplicaHandle target)
      implements LogOwnerCommand, DeadLetterSuppression {
    void applyTo(RoleExtension leaders) {
      reply.complete(question.apply(extension.cast(leaders)));
    }
  }

  record ListProducers(CompletableFuture<List<ProducerListing>> reply, ReplicaHandle target)
      implements LogOwnerCommand, DeadLetterSuppression {}

  /**
   * From work beside the log: something that only its writer may do, and that does not block.
   *
   * @param what for the message if it fails
   */
  record RunOnLog<T>(String what, Function<Log, T> action, CompletableFuture<Optional<T>> reply)
      implements LogOwnerCommand, DeadLetterSuppression {
    void applyTo(Log log) {
      reply.complete(Optional.of(action.apply(log)));
    }

    /** Without effect if it was applied. */
    void refuse() {
      reply.complete(Optional.empty());
    }
  }

  /**
   * Closes the log, changes its files and opens it again; the replica then continues in its role.
   *
   * @param started completed with false if the log is not the one that the repair was prepared for
   */
  record Repair(LogRepair repair, CompletableFuture<Boolean> started)
      implements LogOwnerCommand, DeadLetterSuppression {}

  // To the leader's role; without effect on a replica that does not lead.

  sealed interface LeaderCommand extends LogOwnerCommand {
    void applyTo(LeaderRole leader);
  }

  /** A follower has everything before the offset. */
  record FollowerFetched(
      FollowerId follower, int leaderEpoch, long fetchOffset, long logStartOffset)
      implements LeaderCommand {
    @Override
    public void applyTo(LeaderRole leader) {
      leader.followerStartsAt(
          follower.id(), follower.brokerEpoch(), new LeaderEpoch(leaderEpoch), logStartOffset);
      leader.followerFetched(
          follower.id(), follower.brokerEpoch(), new LeaderEpoch(leaderEpoch), fetchOffset);
    }
  }

  record FollowerDisconnected(FollowerId follower) implements LeaderCommand {
    @Override
    public void applyTo(LeaderRole leader) {
      leader.followerDisconnected(follower.id(), follower.brokerEpoch());
    }
  }

  /** Periodic check: followers may lag or have caught up. */
  record CheckFollowers() implements LeaderCommand {
    static final CheckFollowers INSTANCE = new CheckFollowers();

    @Override
    public void applyTo(LeaderRole leader) {
      leader.checkFollowers();
    }
  }

  /** The controller has answered a proposal of this leader. */
  record IsrAnswered(IsrProposal proposal, AlterPartitionResult result) implements LeaderCommand {
    @Override
    public void applyTo(LeaderRole leader) {
      leader.isrAnswered(proposal, result);
    }
  }

  // To a follower's role; without effect once the replica has another one.

  sealed interface FollowerCommand extends LogOwnerCommand {
    FollowerRole role();

    void apply();

    /** Runs in any case. */
    default void release() {}
  }

  /**
   * The leader has responded.
   *
   * @param releaseRecords gives the memory of its records back
   */
  record LeaderResponded(
      FollowerRole role,
      FollowerFetchRequest fetch,
      FollowerFetchResponse response,
      Runnable releaseRecords,
      ReplicaHandle partition)
      implements FollowerCommand, DeadLetterSuppression {
    @Override
    public void apply() {
      if (!role.awaits(fetch)) {
        return;
      }
      if (response instanceof FollowerFetchResponse.Records fetched) {
        partition.metrics().count(Event.REPLICATION_BYTES_IN, fetched.records().sizeInBytes());
        role.responded(response);
        partition.leaderHas(fetched.highWatermark());
      } else {
        role.responded(response);
      }
    }

    @Override
    public void release() {
      releaseRecords.run();
    }
  }

  /** The connection to the leader stands, or is lost. */
  record LeaderConnection(FollowerRole role, boolean connected) implements FollowerCommand {
    @Override
    public void apply() {
      role.connectionChanged(connected);
    }
  }

  /** Turns events on the connection's thread into messages. */
  record LeaderListener(FollowerRole role, ActorRef<LogOwnerCommand> actor, ReplicaHandle partition)
      implements FollowerFetchListener {
    @Override
    public void answered(
        FollowerFetchRequest fetch, FollowerFetchResponse response, Runnable release) {
      actor.tell(new LeaderResponded(role, fetch, response, release, partition));
    }

    @Override
    public void linkUp() {
      actor.tell(new LeaderConnection(role, /* connected= */ true));
    }

    @Override
    public void linkDown() {
      actor.tell(new LeaderConnection(role, /* connected= */ false));
    }
  }

  // Commands of the log, independent of the role.

  /** Periodic work of the node that concerns this log. */
  record Maintain(Maintenance task) implements LogOwnerCommand {}

  /** The periodic tasks. */
  enum Maintenance {
    /** Roll a segment that is old enough, delete those that have expired. */
    RETENTION,
    /** Flush, if flush.ms has passed since the last time. */
    FLUSH,
    /** Remove idle idempotent producers. */
    PRODUCER_EXPIRATION
  }

  // Messages that the actor sends to itself.

  record Opened(@Nullable Log log, @Nullable Throwable fault) implements LogOwnerCommand {}

  /** From {@link LogTasks}. */
  record TaskDone(LogTasks.Task task, @Nullable Throwable fault) implements LogOwnerCommand {}

  /** The last message that the owner of an idle replica's log receives. */
  enum Idle implements LogOwnerCommand {
    MESSAGE
  }

  /** From the log, on any thread. */
  enum IntegrityChanged implements LogOwnerCommand, DeadLetterSuppression {
    MESSAGE
  }

  /** The wake-ups that the role's extension has requested. */
  enum WakeExtension implements LogOwnerCommand, DeadLetterSuppression {
    PROGRESS,
    TIMER
  }

  enum WakeReaders implements LogOwnerCommand {
    MESSAGE
  }

  enum RoleTimeReached implements LogOwnerCommand {
    MESSAGE
  }
}
