package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A topic's {@code ritsem.min.insync.racks}, with the racks under which the brokers are registered.
 * A broker without a rack could be anywhere, so it adds none.
 *
 * @param minimum 1 requires nothing
 * @param isOverride whether the topic sets the minimum itself
 */
public record InSyncRacks(BrokersImage brokers, int minimum, boolean isOverride) {
  private static final String CONFIG = TopicSettings.MIN_INSYNC_RACKS.name();

  /** The rule for a topic with these configs. */
  public static InSyncRacks of(ClusterImage image, Map<String, String> configs, int brokerDefault) {
    String own = configs.get(CONFIG);
    return new InSyncRacks(
        BrokersImage.of(image),
        own == null ? brokerDefault : TopicSettings.MIN_INSYNC_RACKS.read(own),
        own != null);
  }

  static InSyncRacks of(ClusterImage image, Map<String, String> configs, TopicConfigRules rules) {
    return of(image, configs, brokerDefault(image, rules));
  }

  static int brokerDefault(ClusterImage image, TopicConfigRules rules) {
    String text = rules.brokerValue(image, CONFIG);
    return text == null ? 1 : TopicSettings.MIN_INSYNC_RACKS.read(text);
  }

  /**
   * Whether some of a partition's replicas are in too few racks to commit records. Like {@code
   * min.insync.replicas}, the minimum is limited to the number of replicas. It is not limited to
   * their racks, because it would then lapse silently when a rack is removed.
   */
  boolean areTooFew(List<BrokerId> members, List<BrokerId> replicas) {
    return spanFewer(members, Math.min(minimum, replicas.size()));
  }

  /**
   * Whether committed records would remain in too few racks if a partition deleted some of their
   * copies.
   */
  public boolean areNeeded(List<BrokerId> deleted, List<BrokerId> kept) {
    return spanFewer(kept, minimum) && !racksOf(kept).containsAll(racksOf(deleted));
  }

  /**
   * Whether a reassignment may keep only these in-sync members of its target. They must span as
   * many racks as the target needs or has. The racks or the minimum may have changed since {@link
   * #checkMove}, so they must also pass for its origin.
   */
  boolean sufficeFor(List<BrokerId> members, List<BrokerId> origin, List<BrokerId> target) {
    return !areNeeded(target, members)
        && !(areTooFew(members, target) && racksOf(members).size() < racksOf(origin).size());
  }

  /**
   * Rejects replicas that could never commit a record.
   *
   * @throws WireException with the given error
   */
  void check(TopicPartition partition, List<BrokerId> replicas, ErrorCode error) {
    if (areUnfit(replicas)) {
      Set<String> racks = racksOf(replicas);
      throw new WireException(
          error,
          ("%s=%s requires replicas in %s racks, but the replicas %s of %s are in %s. Place them on"
                  + " running brokers with different values of broker.rack, or lower %s for the"
                  + " topic.")
              .formatted(
                  CONFIG,
                  minimum,
                  minimum,
                  replicas,
                  partition,
                  racks.isEmpty() ? "no rack" : racks,
                  CONFIG));
    }
  }

  /**
   * Like {@link #check} for the target of a reassignment. Replicas that are in too few racks
   * already may move, so that their brokers can be replaced.
   */
  void checkMove(TopicPartition partition, List<BrokerId> from, List<BrokerId> to) {
    if (!areUnfit(from) || racksOf(to).size() < racksOf(from).size()) {
      check(partition, to, ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    }
  }

  /**
   * Returns the brokers among which automatic placement chooses. Placement treats the brokers
   * without a rack as one more rack, so they are left out if racks are required and the others are
   * enough.
   */
  List<BrokerRegistration> candidates(List<BrokerRegistration> usable, int replicationFactor) {
    List<BrokerRegistration> inRacks = usable.stream().filter(InSyncRacks::hasRack).toList();
    return minimum > 1 && inRacks.size() >= replicationFactor ? inRacks : usable;
  }

  /** Like {@link #check} for consecutive partitions of a topic. */
  void checkAll(String topic, int first, List<PartitionRegistration> partitions, ErrorCode error) {
    for (int i = 0; i < partitions.size(); i++) {
      check(new TopicPartition(topic, first + i), partitions.get(i).targetReplicas(), error);
    }
  }

  /**
   * Returns new partitions of a topic with {@link PartitionRegistration#lacksRacks} set.
   *
   * @throws WireException with INVALID_REPLICA_ASSIGNMENT, as {@link #check}
   */
  List<PartitionRegistration> admit(String topic, int first, List<PartitionRegistration> created) {
    checkAll(topic, first, created, ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    return created.stream()
        .map(one -> one.lackingRacks(areTooFew(one.isr(), one.replicas())))
        .toList();
  }

  /** The brokers' default must allow topics with few replicas. An override is taken literally. */
  private boolean areUnfit(List<BrokerId> replicas) {
    return isOverride ? spanFewer(replicas, minimum) : areTooFew(replicas, replicas);
  }

  private boolean spanFewer(List<BrokerId> members, int racks) {
    return racks > 1 && racksOf(members).size() < racks;
  }

  private Set<String> racksOf(List<BrokerId> members) {
    return members.stream()
        .map(brokers::find)
        .filter(Objects::nonNull)
        .filter(InSyncRacks::hasRack)
        .map(BrokerRegistration::rack)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean hasRack(BrokerRegistration broker) {
    String rack = broker.rack();
    return rack != null && !rack.isEmpty();
  }
}
