package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The election of partition leaders: after broker changes, for balance, and on request. */
final class LeaderElection {
  /** The maximum number of leaderships that return to preferred replicas in one commit. */
  static final int BALANCED_AT_ONCE_MAX = 1_000;

  private final TopicConfigRules rules;
  private final int imbalancePercentage;

  /**
   * @param imbalancePercentage the share of a broker's preferred partitions with another leader
   *     that {@link #balance} tolerates
   */
  LeaderElection(TopicConfigRules rules, int imbalancePercentage) {
    this.rules = rules;
    this.imbalancePercentage = imbalancePercentage;
  }

  /** Whether a topic allows unclean elections, which can lose acknowledged records. */
  boolean uncleanAllowed(ClusterImage image, TopicImage topic) {
    return inForce(image, topic, TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE);
  }

  private int minInSyncReplicas(ClusterImage image, TopicImage topic) {
    return inForce(image, topic, TopicSettings.MIN_INSYNC_REPLICAS);
  }

  InSyncRacks racks(ClusterImage image, TopicImage topic) {
    return InSyncRacks.of(image, topic.configs(), rules);
  }

  private <T> T inForce(ClusterImage image, TopicImage topic, TopicSetting<T> setting) {
    String own = topic.configs().get(setting.name());
    String text = own == null ? rules.brokerValue(image, setting.name()) : own;
    return text == null ? setting.defaultValue() : setting.read(text);
  }

  /** Begins the next registration of a partition, by the configs of its topic. */
  NextPartitionRegistration next(
      ClusterImage image, TopicImage topic, PartitionRegistration before) {
    return new NextPartitionRegistration(
            image, before, minInSyncReplicas(image, topic), racks(image, topic))
        .uncleanAllowed(uncleanAllowed(image, topic));
  }

  /**
   * Returns the partition changes after brokers became available or unavailable.
   *
   * @param image which already has the brokers' changes
   */
  List<PartitionChange> afterChangeOf(ClusterImage image, Set<BrokerId> brokers) {
    return adjustToImage(image, partition -> !Collections.disjoint(brokers, partition.replicas()));
  }

  /**
   * Returns the partition changes after the restart of a broker that may have lost records.
   *
   * @param image which already has the new registration
   */
  List<PartitionChange> afterLossOn(ClusterImage image, BrokerId broker, RecordLoss loss) {
    return changes(
        image,
        (topic, before) ->
            before.hasReplica(broker)
                ? next(image, topic, before).withLossOn(broker, loss).decide()
                : Optional.empty());
  }

  /** The same for deleted topics, to which all brokers are down. */
  List<PartitionChange> afterLossInDeleted(ClusterImage image, BrokerId broker, RecordLoss loss) {
    ClusterImage allDown = image.with(BrokersImage.PART, BrokersImage.PART.empty());
    return changes(
        DeletedTopicsImage.of(image).all().stream().map(DeletedTopic::topic).toList(),
        (topic, before) ->
            before.hasReplica(broker)
                ? new NextPartitionRegistration(
                        allDown, before, minInSyncReplicas(image, topic), racks(image, topic))
                    .withLossOn(broker, loss)
                    .decide()
                : Optional.empty());
  }

  /** Returns the elections for a topic that the image has just got back. */
  List<PartitionChange> afterUndelete(ClusterImage image, TopicId id) {
    return changes(
        List.of(TopicsImage.of(image).require(id)),
        (topic, before) -> next(image, topic, before).decide());
  }

  /**
   * Returns the changes for partitions whose ISR is large enough for a lowered minimum, or has been
   * judged by another minimum of racks.
   */
  List<PartitionChange> afterChangedMinimum(ClusterImage image) {
    int racksDefault = InSyncRacks.brokerDefault(image, rules);
    return changes(
        image,
        (topic, before) ->
            (!before.eligibleLeaders().isEmpty()
                        && before.isr().size() >= minInSyncReplicas(image, topic))
                    || before.lacksRacks()
                        != InSyncRacks.of(image, topic.configs(), racksDefault)
                            .areTooFew(before.isr(), before.replicas())
                ? next(image, topic, before).decide()
                : Optional.empty());
  }

  /**
   * Returns the changes for partitions that do not match the current state of brokers and configs.
   */
  List<PartitionChange> adjustToImage(
      ClusterImage image, Predicate<PartitionRegistration> affected) {
    return changes(
        image,
        (topic, before) ->
            affected.test(before) ? next(image, topic, before).decide() : Optional.empty());
  }

  /** Whether the broker leads a partition that another in-sync replica can take over. */
  boolean hasLeadershipToHandOver(ClusterImage image, BrokerId broker) {
    BrokersImage brokers = BrokersImage.of(image);
    return TopicsImage.of(image).all().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(partition -> partition.isLedBy(broker))
        .anyMatch(partition ->
            partition.isr().stream()
                .anyMatch(id -> brokers.mayLead(id) && partition.isOnline(id, brokers)));
  }

  /** Returns the changes after replicas have reported their logs. */
  List<PartitionChange> afterReports(ClusterImage image, List<ReportedLog> logs) {
    List<PartitionChange> changes = new ArrayList<>();
    for (ReportedLog log : logs) {
      TopicImage topic = TopicsImage.of(image).find(log.partition().topicId());
      int number = log.partition().partition();
      PartitionRegistration before = topic == null ? null : topic.partition(number);
      if (topic != null && before != null && before.hasReplica(log.report().broker())) {
        next(image, topic, before)
            .withReport(log.report())
            .decide()
            .ifPresent(after -> changes.add(new PartitionChange(topic.id(), number, after)));
      }
    }
    return changes;
  }

  /** Returns the change after the replicas of a partition have compared their digests. */
  ControllerResult<PartitionRegistration> afterComparison(
      ClusterImage image, PartitionRef ref, ComparedDigests digests) {
    TopicImage topic = TopicsImage.of(image).find(ref.topicId());
    PartitionRegistration before = topic == null ? null : topic.partition(ref.partition());
    if (topic == null || before == null) {
      throw new WireException(ErrorCode.UNKNOWN_TOPIC_ID);
    }
    BrokerId leader = before.leader();
    if (before.leaderEpoch() != digests.leaderEpoch()
        || leader == null
        || !digests.replicas().contains(leader)) {
      throw new WireException(ErrorCode.FENCED_LEADER_EPOCH, "The partition has another leader.");
    }
    Optional<PartitionRegistration> after =
        next(image, topic, before).withDigests(digests, leader).decide();
    return new ControllerResult<>(
        PartitionChanges.events(
            after.map(next -> new PartitionChange(topic.id(), ref.partition(), next)).stream()
                .toList()),
        after.orElse(before));
  }

  /** Returns the changes for partitions whose files have failed on a broker. */
  List<PartitionChange> afterLogFailure(
      ClusterImage image, BrokerRegistration broker, List<PartitionRef> lost) {
    return changes(image, broker, lost, false, next -> next.withOfflineReplica(broker));
  }

  /** Returns the changes for partitions whose files can be used again on a broker. */
  List<PartitionChange> afterLogReturn(
      ClusterImage image, BrokerRegistration broker, List<PartitionRef> returned) {
    return changes(image, broker, returned, true, next -> next.withOnlineReplica(broker));
  }

  /**
   * @param reportedOffline the state of the replicas that change
   */
  private List<PartitionChange> changes(
      ClusterImage image,
      BrokerRegistration broker,
      List<PartitionRef> partitions,
      boolean reportedOffline,
      UnaryOperator<NextPartitionRegistration> change) {
    List<PartitionChange> changes = new ArrayList<>();
    for (PartitionRef ref : partitions) {
      TopicImage topic = TopicsImage.of(image).find(ref.topicId());
      PartitionRegistration before = topic == null ? null : topic.partition(ref.partition());
      if (topic != null
          && before != null
          && before.hasReplica(broker.id())
          && before.isReportedOffline(broker.id(), BrokersImage.of(image)) == reportedOffline) {
        change
            .apply(next(image, topic, before))
            .decide()
            .ifPresent(
                after -> changes.add(new PartitionChange(topic.id(), ref.partition(), after)));
      }
    }
    return changes;
  }

  /**
   * Returns leaderships to preferred replicas that are in sync, for brokers whose imbalance exceeds
   * the limit.
   */
  List<PartitionChange> balance(ClusterImage image) {
    Set<BrokerId> imbalanced = imbalanced(image);
    List<PartitionChange> changes =
        changes(
            image,
            (topic, before) ->
                before.leader() == null
                        || before.isLedBy(before.preferredLeader())
                        || !imbalanced.contains(before.preferredLeader())
                    ? Optional.empty()
                    : preferred(image, topic, before));
    return changes.subList(0, Math.min(changes.size(), BALANCED_AT_ONCE_MAX));
  }

  /** The brokers that lead too few of their preferred partitions. */
  private Set<BrokerId> imbalanced(ClusterImage image) {
    Map<BrokerId, Integer> preferring = new HashMap<>();
    Map<BrokerId, Integer> ledElsewhere = new HashMap<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (PartitionRegistration partition : topic.partitions()) {
        BrokerId preferred = partition.preferredLeader();
        preferring.merge(preferred, 1, Integer::sum);
        if (!partition.isLedBy(preferred)) {
          ledElsewhere.merge(preferred, 1, Integer::sum);
        }
      }
    }
    ledElsewhere
        .entrySet()
        .removeIf(broker ->
            100L * broker.getValue()
                <= (long) imbalancePercentage * preferring.getOrDefault(broker.getKey(), 0));
    return ledElsewhere.keySet();
  }

  /**
   * Handles an ElectLeaders request (KIP-460).
   *
   * @param partitions null for all; the response then omits partitions that need no election
   */
  ControllerResult<List<PartitionResult>> elect(
      ClusterImage image, ElectionType type, @Nullable List<TopicPartition> partitions) {
    List<PartitionResult> results = new ArrayList<>();
    // A client may name a partition twice; both results are the same.
    Map<TopicPartition, PartitionChange> changes = new LinkedHashMap<>();
    for (TopicPartition partition : partitions == null ? all(image) : partitions) {
      try {
        changes.put(partition, elect(image, type, partition, /* isNamed= */ partitions != null));
        results.add(PartitionResult.success(partition));
      } catch (WireException refused) {
        if (partitions != null || refused.error() != ErrorCode.ELECTION_NOT_NEEDED) {
          results.add(new PartitionResult(partition, refused.error(), refused.getMessage()));
        }
      }
    }
    return new ControllerResult<>(PartitionChanges.events(List.copyOf(changes.values())), results);
  }

  /** Only a request that names a partition accepts a loss where there is a leader. */
  private PartitionChange elect(
      ClusterImage image, ElectionType type, TopicPartition wanted, boolean isNamed) {
    TopicImage topic = PartitionChanges.requireTopic(image, wanted);
    PartitionRegistration before = PartitionChanges.require(topic, wanted);
    boolean preferred = type == ElectionType.PREFERRED;
    boolean isNeeded =
        preferred
            ? !before.isLedBy(before.preferredLeader())
            : before.leader() == null || (isNamed && before.recovery().hasUnacceptedLoss());
    if (!isNeeded) {
      throw new WireException(
          ErrorCode.ELECTION_NOT_NEEDED, "Leader election not needed for topic partition.");
    }
    if (!preferred && before.leader() != null) {
      requireAllCopiesSearched(before, BrokersImage.of(image));
    }
    Optional<PartitionRegistration> after =
        preferred
            ? preferred(image, topic, before)
            : next(image, topic, before).acceptingLoss().decide();
    return after
        .filter(next -> preferred ? next.isLedBy(next.preferredLeader()) : next.leader() != null)
        .map(next -> new PartitionChange(topic.id(), wanted.partition(), next))
        .orElseThrow(() -> notAvailable(preferred));
  }

  /** A replica that returned with the records later would differ from the others for good. */
  private static void requireAllCopiesSearched(
      PartitionRegistration partition, BrokersImage brokers) {
    if (partition.replicas().stream().noneMatch(partition.recovery()::isDamaged)) {
      return;
    }
    for (BrokerId replica : partition.replicas()) {
      if (brokers.find(replica) != null && !partition.isOnline(replica, brokers)) {
        throw new WireException(
            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            ("The replica on node %s is offline and may have an intact copy. Start the node, with an"
                    + " empty disk if its data is lost, or unregister it.")
                .formatted(replica));
      }
    }
  }

  private Optional<PartitionRegistration> preferred(
      ClusterImage image, TopicImage topic, PartitionRegistration before) {
    return next(image, topic, before)
        .uncleanAllowed(false)
        .preferredFirst()
        .decide()
        .filter(after -> after.isLedBy(after.preferredLeader()));
  }

  private static WireException notAvailable(boolean preferred) {
    return preferred
        ? new WireException(
            ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, "The preferred leader was not available.")
        : new WireException(
            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "Eligible topic partition leaders are not available.");
  }

  private static List<TopicPartition> all(ClusterImage image) {
    List<TopicPartition> all = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        all.add(new TopicPartition(topic.name(), partition));
      }
    }
    return all;
  }

  private static List<PartitionChange> changes(
      ClusterImage image,
      BiFunction<TopicImage, PartitionRegistration, Optional<PartitionRegistration>> next) {
    return changes(TopicsImage.of(image).all(), next);
  }

  private static List<PartitionChange> changes(
      Collection<TopicImage> topics,
      BiFunction<TopicImage, PartitionRegistration, Optional<PartitionRegistration>> next) {
    List<PartitionChange> changes = new ArrayList<>();
    for (TopicImage topic : topics) {
      List<PartitionRegistration> partitions = topic.partitions();
      for (int partition = 0; partition < partitions.size(); partition++) {
        int number = partition;
        next.apply(topic, partitions.get(partition))
            .ifPresent(after -> changes.add(new PartitionChange(topic.id(), number, after)));
      }
    }
    return changes;
  }
}
