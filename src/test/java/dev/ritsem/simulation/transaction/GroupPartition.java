package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.SimulatedLeadership;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachine;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.TopicOffsets;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The partition with the offsets of the group for which all producers read, and the group's
 * coordinator, which is where the partition is led. Offsets are written in transactions like
 * records, behind the same guards, and count when the marker comes.
 */
final class GroupPartition {
  /** Distinguishes it from the partitions with records. */
  static final int NUMBER = 100;

  private static final String GROUP = "readers";
  private static final String INPUT = "input";
  private static final int FIRST_VERSION_THAT_ADDS_PARTITIONS = 5;
  private static final int TOLD_WITHIN_US = 20;

  private final TransactionEnvironment environment;
  private final DataPartition log;
  private final GroupStateMachineFactory machines;
  private @Nullable SimulatedLeadership<GroupEvent, GroupRequest, GroupStateMachine> coordinator;
  private int coordinatorEpoch;

  /** All of the log up to here must be committed before it is loaded; -1 before that is known. */
  private long loadUpTo = -1;

  GroupPartition(TransactionEnvironment environment) {
    this.environment = environment;
    this.log =
        new DataPartition(
            environment,
            new TopicIdPartition(new TopicId(7, NUMBER), SystemTopics.CONSUMER_OFFSETS, NUMBER));
    this.machines =
        new GroupStateMachineFactory(
            GroupSettings.of(Settings.defaults()),
            () -> ClusterImage.EMPTY,
            IdSource.from(environment.random),
            new GroupMeters(new Metrics()),
            (group, patterns, permissions) -> {});
  }

  DataPartition log() {
    return log;
  }

  /** The group's coordinator; null if there is none. */
  private @Nullable SimulatedLeadership<GroupEvent, GroupRequest, GroupStateMachine> coordinator() {
    SimulatedLeadership<GroupEvent, GroupRequest, GroupStateMachine> current = coordinator;
    if (current != null
        && (current.isOver() || !log.isLed() || log.leaderEpoch() != coordinatorEpoch)) {
      current.resign();
      current = null;
      loadUpTo = -1;
    }
    if (current == null && log.isLed()) {
      loadUpTo = loadUpTo < 0 ? log.view().logEndOffset() : loadUpTo;
      if (log.view().highWatermark() >= loadUpTo) {
        coordinatorEpoch = log.leaderEpoch();
        current =
            new SimulatedLeadership<>(
                machines,
                GroupTypes.RECORDS,
                coordinatorEpoch,
                log.view(),
                environment.clock,
                log::append,
                message -> environment.scheduler.afterUs(TOLD_WITHIN_US, message));
      }
    }
    coordinator = current;
    return current;
  }

  private void ask(GroupRequest request) {
    SimulatedLeadership<GroupEvent, GroupRequest, GroupStateMachine> asked = coordinator();
    if (asked == null) {
      request.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);
    } else {
      asked.handle(request);
    }
  }

  /**
   * TxnOffsetCommit has arrived.
   *
   * @param input which partition was read
   * @param offset the next one to read
   * @param adds whether the broker adds the group's partition to the transaction (KIP-890)
   */
  void commit(
      String transactionalId,
      ProducerIdAndEpoch producer,
      int input,
      long offset,
      boolean adds,
      ResponseCallback<ErrorCode> reply) {
    log.admit(
        transactionalId,
        producer,
        RecordBatch.NO_SEQUENCE,
        adds,
        refused -> reply.refuse(refused, null),
        guard -> ask(request(producer, input, offset, adds, guard, reply)));
  }

  private static CommitOffsets request(
      ProducerIdAndEpoch producer,
      int input,
      long offset,
      boolean adds,
      @Nullable VerificationGuard guard,
      ResponseCallback<ErrorCode> reply) {
    return new CommitOffsets(
        GROUP,
        new CommitterIdentity(
            "",
            null,
            CommitterIdentity.NO_GENERATION,
            /* transactional= */ true,
            adds ? FIRST_VERSION_THAT_ADDS_PARTITIONS : 0),
        CommitOffsets.BROKERS_RETENTION,
        producer,
        guard,
        List.of(new CommitOffsets.Partition(INPUT, TopicId.ZERO, input, offset, -1, "")),
        new ResponseCallback<>() {
          @Override
          public void send(List<ErrorCode> errors) {
            if (errors.get(0) == ErrorCode.NONE) {
              reply.send(ErrorCode.NONE);
            } else {
              reply.refuse(errors.get(0), null);
            }
          }

          @Override
          public void refuse(ErrorCode error, @Nullable String message) {
            reply.refuse(error, message);
          }
        });
  }

  /** OffsetFetch has arrived: where to read on, once no transaction may change that any more. */
  void fetch(int input, ResponseCallback<Long> reply) {
    ask(
        new FetchOffsets(
            GROUP,
            null,
            CommitterIdentity.NO_GENERATION,
            /* requireStable= */ true,
            List.of(new FetchOffsets.Topic(INPUT, TopicId.ZERO, List.of(input))),
            new ResponseCallback<>() {
              @Override
              public void send(List<TopicOffsets> answer) {
                PartitionOffset told = answer.get(0).partitions().get(0);
                if (told.error() == ErrorCode.NONE) {
                  reply.send(Math.max(0, told.offset()));
                } else {
                  reply.refuse(told.error(), null);
                }
              }

              @Override
              public void refuse(ErrorCode error, @Nullable String message) {
                reply.refuse(error, message);
              }
            }));
  }

  /** The committed offset of an input; empty if it is unknown at the moment. */
  OptionalLong committed(int input) {
    long[] told = {-1};
    fetch(
        input,
        new ResponseCallback<>() {
          @Override
          public void send(Long offset) {
            told[0] = offset;
          }

          @Override
          public void refuse(ErrorCode error, @Nullable String message) {
            environment.trace.note(
                "the offset of input %d is not told: %s".formatted(input, error));
          }
        });
    return told[0] < 0 ? OptionalLong.empty() : OptionalLong.of(told[0]);
  }

  /** A marker has arrived: it goes through the coordinator, in order among its own records. */
  void end(TransactionEnd end, Consumer<ErrorCode> answer) {
    SimulatedLeadership<GroupEvent, GroupRequest, GroupStateMachine> asked = coordinator();
    if (asked == null) {
      answer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else {
      asked.endTransaction(end, answer);
    }
  }
}
