package dev.ritsem.simulation;

import dev.ritsem.log.LogView;
import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.MetadataEvent;
import dev.ritsem.metadata.quorum.QuorumMessage;
import dev.ritsem.metadata.quorum.QuorumParticipant;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.LeadershipLease;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.peer.FollowerFetchRequest;
import dev.ritsem.replication.peer.FollowerId;
import dev.ritsem.replication.role.AppendRequest;
import dev.ritsem.replication.role.RefusedBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Rules of the cluster, each broken. */
final class Sabotages {
  private Sabotages() {}

  /**
   * A follower keeps records that the leader does not have, as if it had received them from the
   * leader.
   */
  static final class TruncationSkipped extends ClusterSabotage {
    @Override
    FollowerFetchRequest fetchSent(FollowerFetchRequest fetch) {
      return new FollowerFetchRequest(
          fetch.topicId(),
          fetch.partition(),
          fetch.leaderEpoch(),
          fetch.fetchOffset(),
          fetch.fetchOffset() == 0 ? FollowerFetchRequest.NO_EPOCH : fetch.leaderEpoch(),
          fetch.seenHighWatermark(),
          fetch.maxBytes());
    }
  }

  /** A replica may lead, and only then remove what it had to remove as a follower. */
  static final class TruncationInNextRole extends ClusterSabotage {
    @Override
    boolean roleWaitsForTruncation() {
      return false;
    }
  }

  /** The leader takes any replica's progress for that of the in-sync ones. */
  static final class NonMemberCounted extends ClusterSabotage {
    @Override
    List<FollowerId> countedAs(FollowerId follower, PartitionRegistration registration) {
      List<FollowerId> counted = new ArrayList<>();
      counted.add(follower);
      registration.isr().stream()
          .filter(member -> !member.equals(follower.id()) && !registration.isLedBy(member))
          .forEach(member -> counted.add(new FollowerId(member, Long.MAX_VALUE)));
      return counted;
    }
  }

  /** The leader assumes that every follower that fetches has all records. */
  static final class JoinsWithoutCatchingUp extends ClusterSabotage {
    @Override
    long countedEnd(FollowerFetchRequest fetch, LogView leadersLog) {
      return leadersLog.logEndOffset();
    }
  }

  /** The leader answers once it has the records itself. */
  static final class AcknowledgedBeforeHighWatermark extends ClusterSabotage {
    @Override
    AppendRequest appendTaken(AppendRequest request) {
      return new AppendRequest(request.batches(), (short) 1, request.timeoutMs());
    }
  }

  /** Consumers receive records that are not committed. */
  static final class ReadBeyondHighWatermark extends ClusterSabotage {
    @Override
    long readableEnd(LogView leadersLog) {
      return leadersLog.logEndOffset();
    }
  }

  /** A replica takes each batch for one that comes again, without the one before it. */
  static final class BatchesTakenForRepeated extends ClusterSabotage {
    @Override
    void recall(RefusedBatches refused, RecordBatch next) {
      refused.add(next, ErrorCode.NOT_ENOUGH_REPLICAS);
    }
  }

  /** A leader acts without asking whether it still may. */
  static final class LeaseIgnored extends ClusterSabotage {
    @Override
    LeadershipLease lease(LeadershipLease lease) {
      return LeadershipLease.ALWAYS;
    }
  }

  /** A leader continues after the controller has elected another one. */
  static final class LeaderEpochIgnored extends ClusterSabotage {
    @Override
    boolean leadsOn(PartitionRegistration next) {
      return true;
    }
  }

  /** A voter accepts entries of any writer and epoch. */
  static final class OlderWriterAppends extends ClusterSabotage {
    @Override
    void quorumReceives(BrokerProcess process, QuorumMessage message) {
      QuorumParticipant participant = process.quorum();
      participant.receive(participant.asOfAnyEpoch(message), process.nowMs());
    }
  }

  /** A restarted voter has lost the newest entries that it had confirmed. */
  static final class VoterForgets extends ClusterSabotage {
    private static final int MESSAGES_PER_COPY = 150;

    private final Map<BrokerId, SimulatedDisk> copies = new HashMap<>();
    private int messages;

    @Override
    SimulatedDisk votersDisk(Machine machine) {
      SimulatedDisk copy = copies.get(machine.id());
      if (copy != null) {
        machine.replaceVotersDisk(copyOf(copy));
      }
      return machine.votersDisk();
    }

    @Override
    void quorumReceives(BrokerProcess process, QuorumMessage message) {
      super.quorumReceives(process, message);
      if (messages++ % MESSAGES_PER_COPY == 0) {
        copies.put(process.machine().id(), copyOf(process.machine().votersDisk()));
      }
    }

    private static SimulatedDisk copyOf(SimulatedDisk disk) {
      SimulatedDisk copy = new SimulatedDisk();
      try {
        for (Path file : disk.files()) {
          copy.put(file, disk.content(file));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return copy;
    }
  }

  /** The controller lets replicas lead that are not in sync. */
  static final class UncleanElection extends ClusterSabotage {
    @Override
    List<MetadataEvent> decided(ClusterImage image, List<MetadataEvent> events) {
      return events.stream().map(event -> uncleanly(image, event)).toList();
    }

    private static MetadataEvent uncleanly(ClusterImage image, MetadataEvent event) {
      if (!(event instanceof PartitionsChanged changed)) {
        return event;
      }
      return new PartitionsChanged(
          changed.changes().stream()
              .map(
                  change ->
                      new PartitionChange(
                          change.topicId(),
                          change.partition(),
                          uncleanly(image, change.registration())))
              .toList());
    }

    private static PartitionRegistration uncleanly(
        ClusterImage image, PartitionRegistration registration) {
      if (registration.leader() != null) {
        return registration;
      }
      return registration.replicas().stream()
          .filter(BrokersImage.of(image)::isActive)
          .filter(replica -> !registration.isr().contains(replica))
          .findFirst()
          .map(
              replica ->
                  new PartitionRegistration(
                      registration.replicas(),
                      List.of(replica),
                      replica,
                      registration.leaderEpoch(),
                      registration.partitionEpoch()))
          .orElse(registration);
    }
  }
}
