package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.QuorumMessage;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.AppendResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.testing.Seeds;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rules of the cluster, each broken. */
final class Mutations {
  private Mutations() {}

  /** Has all seeds move leaderships often, which is when the protocols can go wrong. */
  private abstract static class WithoutDiskFaults extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(
          EnumSet.of(Fault.KILL, Fault.PAUSE, Fault.NETWORK_CUT),
          EnumSet.of(Operator.Operation.ELECT_PREFERRED));
    }
  }

  /**
   * A follower keeps records that the leader does not have, as if it had received them from the
   * leader.
   */
  static final class TruncationSkipped extends WithoutDiskFaults {
    @Override
    FollowerFetchRequest fetchSent(FollowerFetchRequest fetch) {
      return new FollowerFetchRequest(
          fetch.topicId(),
          fetch.partition(),
          fetch.leaderEpoch(),
          fetch.fetchOffset(),
          fetch.fetchOffset() == 0 ? FollowerFetchRequest.NO_EPOCH : fetch.leaderEpoch(),
          fetch.seenHighWatermark(),
          fetch.maxBytes(),
          FollowerFetchRequest.UNREPORTED,
          fetch.purpose());
    }
  }

  /** The leader takes any replica's progress for that of the in-sync ones. */
  static final class NonMemberCounted extends WithoutDiskFaults {
    @Override
    FollowerFetchTargets fetchTargets(BrokerProcess process) {
      return (topicId, partition) -> {
        FollowerFetchTarget target =
            process.replicas().followerFetchTargets().find(topicId, partition);
        return target == null
            ? null
            : (FollowerFetchTarget)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {FollowerFetchTarget.class},
                    (proxy, method, arguments) -> {
                      if (Set.of("answer", "continueStream").contains(method.getName())) {
                        reportForAll(process, target, (FollowerFetchRequest) arguments[1]);
                      }
                      return method.invoke(target, arguments);
                    });
      };
    }

    private static void reportForAll(
        BrokerProcess leader, FollowerFetchTarget target, FollowerFetchRequest fetch) {
      for (BrokerRegistration other :
          BrokersImage.of(leader.control().images().current()).byId().values()) {
        if (!other.id().equals(leader.machine().id())) {
          target.answer(new FollowerId(other.id(), other.epoch()), fetch, 0).payload().release();
        }
      }
    }
  }

  /** The leader answers once it has the records itself. */
  static class AcknowledgedBeforeHighWatermark extends WithoutDiskFaults {
    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.before(
          replicas,
          "append",
          (replica, arguments) -> {
            AppendRequest request = (AppendRequest) arguments[0];
            arguments[0] =
                new AppendRequest(
                    request.batches(),
                    (short) 1,
                    request.timeoutMs(),
                    AppendRequest.ANY_EPOCH,
                    request.guard(),
                    request.markerVersion());
          });
    }
  }

  /** The same for coordinators, whose leaders often lose their followers. */
  static final class CoordinatorsUnreplicated extends AcknowledgedBeforeHighWatermark {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(EnumSet.of(Fault.NETWORK_CUT), Set.of()).withCoordinators();
    }
  }

  /** Consumers receive records that are not committed. */
  static final class ReadBeyondHighWatermark extends WithoutDiskFaults {
    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.of(
          replicas,
          replica ->
              InterceptedReplicas.replacing(
                  Partition.class, replica, "view", view -> allCommitted((PartitionView) view)));
    }

    private static PartitionView allCommitted(PartitionView view) {
      LogView log = view.log();
      return log == null
          ? view
          : new PartitionView(
              view.role(),
              view.leaderEpoch(),
              InterceptedReplicas.replacing(
                  LogView.class, log, "highWatermark", real -> log.logEndOffset()),
              view.config(),
              view.offlineReason(),
              view.epochStart());
    }
  }

  /** A replica takes each batch for one that comes again, without the one before it. */
  static final class BatchesTakenForRepeated extends WithoutDiskFaults {
    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.before(
          replicas,
          "append",
          (replica, arguments) ->
              replica.refused(
                  ((AppendRequest) arguments[0]).firstBatch(), ErrorCode.NOT_ENOUGH_REPLICAS));
    }
  }

  /** A leader confirms DeleteRecords, and keeps some of the records. */
  static final class DeletionIncomplete extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(Set.of(), EnumSet.of(Operator.Operation.DELETE_RECORDS));
    }

    @Override
    Replicas seenByFrontEnd(Replicas replicas) {
      return InterceptedReplicas.before(
          replicas,
          "deleteRecords",
          (replica, arguments) -> arguments[0] = (Long) arguments[0] / 2);
    }
  }

  /** The brokers keep fewer records than the topic was created with. */
  static final class RetentionShortened extends WithoutDiskFaults {
    @Override
    NewTopic created(NewTopic topic) {
      Map<String, @Nullable String> configs = new TreeMap<>(topic.configs());
      configs.put("retention.bytes", "1");
      return new NewTopic(topic.name(), 1, topic.replicationFactor(), configs);
    }
  }

  /** The brokers do not flush before they acknowledge, although they are told to. */
  static final class FlushSkipped extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return new ClusterScenario(
          drawn.brokers(),
          drawn.partitions(),
          drawn.replication(),
          /* flushBeforeAck= */ true,
          drawn.segmentBytes(),
          drawn.cleanup(),
          drawn.tiered(),
          drawn.restMs(),
          drawn.transactions(),
          drawn.groups(),
          drawn.keyIndex(),
          drawn.logDirectories(),
          EnumSet.of(Fault.OUTAGE, Fault.POWER_LOSS),
          drawn.aim(),
          Set.of(),
          drawn
              .settings()
              .overriddenBy(Map.of(LogSettings.FLUSH_BEFORE_ACK, "false"), "the mutation"));
    }
  }

  /** A leader acts without asking whether it still may. */
  static final class LeaseIgnored extends WithoutDiskFaults {
    @Override
    LeadershipLease lease(LeadershipLease lease) {
      return LeadershipLease.ALWAYS;
    }
  }

  /** A leader continues after the controller has elected another one. */
  static final class LeaderEpochIgnored extends WithoutDiskFaults {
    @Override
    boolean ignores(ClusterImage next, ClusterImage current, BrokerId broker) {
      TopicPartition first = new TopicPartition(ClusterScenario.TOPIC, 0);
      PartitionRegistration known = TopicsImage.of(current).partition(first);
      return known != null && known.isLedBy(broker);
    }
  }

  /** A voter accepts entries of any writer and epoch. */
  static final class OlderWriterAppends extends WithoutDiskFaults {
    private final Map<BrokerId, Integer> voterEpochs = new HashMap<>();
    private final Map<WriterId, Integer> writerEpochs = new HashMap<>();

    @Override
    QuorumMessage delivered(BrokerProcess process, QuorumMessage message) {
      BrokerId node = process.machine().id();
      if (message instanceof VoteRequest vote) {
        voterEpochs.merge(node, vote.epoch(), Math::max);
      } else if (message instanceof QuorumMessage.AppendRequest append) {
        writerEpochs.put(append.writer(), append.epoch());
        return new QuorumMessage.AppendRequest(
            append.writer(),
            voterEpochs.merge(node, append.epoch(), Math::max),
            append.previousIndex(),
            append.previousEpoch(),
            append.entries(),
            append.committed(),
            append.round(),
            append.stored());
      } else if (message instanceof AppendResponse response) {
        return new AppendResponse(
            response.voter(),
            response.writer(),
            writerEpochs.getOrDefault(response.writer(), response.epoch()),
            response.accepted(),
            response.matched(),
            response.committed(),
            response.round());
      }
      return message;
    }
  }

  /** All voters return to the same old copy of their files, so none has evidence of the loss. */
  static final class VoterForgets extends ClusterMutation {

    private final Map<BrokerId, SimulatedDisk> copies = new HashMap<>();

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(EnumSet.of(Fault.OUTAGE), Set.of());
    }

    @Override
    SimulatedDisk votersDisk(Machine machine) {
      SimulatedDisk copy = copies.get(machine.id());
      if (copy != null) {
        machine.disk().restore(copy, BrokerProcess.METADATA);
      }
      return machine.disk();
    }

    @Override
    QuorumMessage delivered(BrokerProcess process, QuorumMessage message) {
      Cluster cluster = process.cluster();
      if (copies.isEmpty() && !cluster.observer().partitions().isEmpty()) {
        cluster.brokers().forEach(id -> copies.put(id, cluster.machine(id).disk().copy()));
      }
      return message;
    }
  }

  /** The controller elects a replica that is not in sync, and nobody has accepted the loss. */
  static final class UncleanElection extends ClusterMutation {
    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return Focus.UNCLEAN_ELECTION.narrow(drawn, Seeds.random(1));
    }

    @Override
    void announceLoss(ObservedPartition partition) {}
  }
}
