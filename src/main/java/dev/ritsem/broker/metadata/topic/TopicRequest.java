package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.quota.MutationClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A request to the controller about topics and partitions. */
public sealed interface TopicRequest<R> extends ControllerRequest<R> {
  /**
   * Creates topics.
   *
   * @param validateOnly whether to validate the request without creating topics
   * @param client pays for the partitions; null if it has no quotas
   */
  record CreateTopics(List<NewTopic> topics, boolean validateOnly, @Nullable MutationClient client)
      implements TopicRequest<List<TopicResult>> {
    public CreateTopics(List<NewTopic> topics, boolean validateOnly) {
      this(topics, validateOnly, null);
    }

    @Override
    public void checkSize() {
      TopicCreation.checkEntriesAndText(topics);
    }
  }

  /**
   * Deletes topics, each by its name or by its id.
   *
   * @param account of the user; see {@link DeletedTopic#deletedBy}
   */
  record DeleteTopics(List<TopicRef> topics, @Nullable MutationClient client, String account)
      implements TopicRequest<List<TopicResult>> {
    public DeleteTopics(List<TopicRef> topics, @Nullable MutationClient client) {
      this(topics, client, MemoryBudget.NODE);
    }

    @Override
    public void checkSize() {
      RequestLimits.checkEntries(topics);
      RequestLimits.checkText(
          topics.stream()
              .map(TopicRef::name)
              .mapToLong(name -> name == null ? 0 : name.length())
              .sum());
    }
  }

  /** Increases partition counts; the result has the new total. */
  record CreatePartitions(
      List<NewPartitions> topics, boolean validateOnly, @Nullable MutationClient client)
      implements TopicRequest<List<TopicResult>> {
    @Override
    public void checkSize() {
      RequestLimits.checkEntries(topics);
      RequestLimits.checkText(topics.stream().mapToLong(one -> one.topic().length()).sum());
    }
  }

  /** Changes topic configs (KIP-339). */
  record AlterTopicConfigs(List<ConfigAlteration> alterations, boolean validateOnly)
      implements TopicRequest<List<TopicResult>> {
    @Override
    public void checkSize() {
      TopicConfigChanges.checkSize(alterations);
    }
  }

  /**
   * Finds the topics that have segments in the remote storage, by their settings. The response has
   * those of the given ids.
   */
  record FindTieredTopics(List<TopicId> topics) implements TopicRequest<List<TopicId>> {}

  /**
   * Proposes in-sync replicas for partitions that this broker leads (KIP-497). The response has one
   * result per proposal, in their order. The whole request is rejected with STALE_BROKER_EPOCH or
   * BROKER_ID_NOT_REGISTERED.
   *
   * @param repeats whether an earlier request with some of these proposals may still arrive
   */
  record AlterPartitions(
      BrokerId leader, long brokerEpoch, List<IsrProposal> proposals, boolean repeats)
      implements TopicRequest<List<AlterPartitionResult>> {
    public AlterPartitions(BrokerId leader, long brokerEpoch, List<IsrProposal> proposals) {
      this(leader, brokerEpoch, proposals, /* repeats= */ false);
    }

    @Override
    public Optional<BrokerId> repeatingSender() {
      return Optional.of(leader);
    }

    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Takes back {@link ReportOfflineReplicas} for replicas whose logs are open again. Rejected with
   * STALE_BROKER_EPOCH or BROKER_ID_NOT_REGISTERED.
   */
  record ReportOnlineReplicas(BrokerId broker, long brokerEpoch, List<PartitionRef> partitions)
      implements TopicRequest<BrokerRegistration> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Reports offline replicas of an active broker, whose logs have failed. They leave the ISRs and
   * lose their leaderships until {@link ReportOnlineReplicas} or a restart of the broker. Rejected
   * with STALE_BROKER_EPOCH or BROKER_ID_NOT_REGISTERED.
   */
  record ReportOfflineReplicas(BrokerId broker, long brokerEpoch, List<PartitionRef> partitions)
      implements TopicRequest<BrokerRegistration> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Reports logs of a broker, each partition at most once. A report of an intact log withdraws the
   * last one. Rejected with STALE_BROKER_EPOCH or BROKER_ID_NOT_REGISTERED.
   */
  record ReportLogs(BrokerId broker, long brokerEpoch, List<ReportedLog> logs)
      implements TopicRequest<BrokerRegistration> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Reports a comparison of a partition's replicas. The response is the partition's registration
   * after it. Rejected with UNKNOWN_TOPIC_ID, or with FENCED_LEADER_EPOCH after an election.
   */
  record ReportDigests(PartitionRef partition, ComparedDigests digests)
      implements TopicRequest<PartitionRegistration> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Elects leaders (KIP-460): PREFERRED where the preferred replica is in sync and does not lead,
   * UNCLEAN where there is no leader. With a leader, UNCLEAN accepts the loss of records that its
   * {@link PartitionRecovery} names.
   *
   * @param partitions null for all; the results then omit partitions that need no election
   */
  record ElectLeaders(ElectionType type, @Nullable List<TopicPartition> partitions)
      implements TopicRequest<List<PartitionResult>> {
    @Override
    public void checkSize() {
      if (partitions != null) {
        RequestLimits.checkEntries(partitions);
      }
    }
  }

  /**
   * Starts or cancels reassignments (KIP-455). They complete after the response, when the added
   * replicas are in sync. {@link PartitionRegistration#reassigning} shows those in progress.
   *
   * @param factorMayChange whether the replication factor may change (KIP-860)
   */
  record AlterReassignments(List<NewReassignment> reassignments, boolean factorMayChange)
      implements TopicRequest<List<PartitionResult>> {}
}
