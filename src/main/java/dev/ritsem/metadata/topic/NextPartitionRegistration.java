package dev.ritsem.metadata.topic;

import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.broker.RecordLoss;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.model.BrokerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A builder for the next registration of a partition, like Kafka's PartitionChangeBuilder. All
 * decisions about replicas, ISR and leader are made here, in this order:
 *
 * <ol>
 *   <li>Replicas on fenced brokers, brokers in controlled shutdown and failed log directories leave
 *       the ISR. The last in-sync replicas stay in it, because they have all acknowledged records.
 *   <li>If none of them is available, the first eligible leader that can lead replaces them.
 *       Without one, any replica does if unclean elections are allowed: records that only other
 *       replicas have are lost.
 *   <li>A reassignment completes when all added replicas are in sync, or all remaining ones if
 *       these are fewer than before, and a remaining replica can lead.
 *   <li>The leader is kept if possible. Otherwise the first in-sync replica that can lead is
 *       elected. A broker in controlled shutdown still leads if no other replica can.
 *   <li>While the ISR is smaller than {@code min.insync.replicas}, the replicas that leave it are
 *       eligible leaders (KIP-966).
 * </ol>
 */
final class NextPartitionRegistration {
  private final ClusterImage image;
  private final PartitionRegistration before;
  private final int minInSyncReplicas;
  private List<BrokerId> replicas;
  private List<BrokerId> isr;

  /** The replicas that have all committed records: the ISR before, and the eligible leaders. */
  private List<BrokerId> complete;

  private @Nullable BrokerId lastKnownLeader;
  private List<BrokerId> adding;
  private List<BrokerId> removing;
  private List<OfflineReplica> offline;
  private boolean preferredFirst;
  private boolean uncleanAllowed;

  /**
   * @param image with the state of the brokers
   * @param minInSyncReplicas of the topic
   */
  NextPartitionRegistration(
      ClusterImage image, PartitionRegistration before, int minInSyncReplicas) {
    this.minInSyncReplicas = minInSyncReplicas;
    this.image = image;
    this.before = before;
    this.replicas = before.replicas();
    this.isr = before.isr();
    this.complete = only(before.replicas(), before::isComplete);
    this.lastKnownLeader = before.lastKnownLeader();
    this.adding = before.addingReplicas();
    this.removing = before.removingReplicas();
    this.offline = before.offlineReplicas();
  }

  /** Sets the proposed ISR. */
  NextPartitionRegistration withIsr(List<BrokerId> proposed) {
    isr = proposed;
    return this;
  }

  /** Sets other replicas, and removes former replicas from the ISR. */
  NextPartitionRegistration withReplicas(
      List<BrokerId> proposed, List<BrokerId> added, List<BrokerId> removed) {
    replicas = proposed;
    isr = only(isr, proposed::contains);
    lastKnownLeader =
        lastKnownLeader != null && proposed.contains(lastKnownLeader) ? lastKnownLeader : null;
    adding = added;
    removing = removed;
    return this;
  }

  /** Marks the replica on a broker as offline. */
  NextPartitionRegistration withOfflineReplica(BrokerRegistration broker) {
    List<OfflineReplica> changed = new ArrayList<>(offline);
    changed.removeIf(one -> one.broker().equals(broker.id()));
    changed.add(new OfflineReplica(broker.id(), broker.epoch()));
    offline = changed;
    return this;
  }

  /** Marks the replica on a broker as usable again. */
  NextPartitionRegistration withOnlineReplica(BrokerRegistration broker) {
    offline = offline.stream().filter(one -> !one.broker().equals(broker.id())).toList();
    return this;
  }

  /**
   * The replica on a broker may have lost records. It stays in the ISR only if no other is better.
   */
  NextPartitionRegistration withLossOn(BrokerId broker, RecordLoss loss) {
    complete = without(complete, broker);
    if (loss != RecordLoss.SOME && broker.equals(lastKnownLeader)) {
      lastKnownLeader = null;
    }
    isr = isr.equals(List.of(broker)) ? successorsOf(broker, loss) : without(isr, broker);
    return this;
  }

  /** The ISR in place of its last member. */
  private List<BrokerId> successorsOf(BrokerId last, RecordLoss loss) {
    if (!complete.isEmpty()) {
      if (lastKnownLeader == null && loss == RecordLoss.SOME) {
        lastKnownLeader = last;
      }
      return complete;
    }
    if (lastKnownLeader != null) {
      // All may have lost records; this one had the most.
      return List.of(lastKnownLeader);
    }
    List<BrokerId> others = without(byRecords(), last);
    if (loss != RecordLoss.ALL || others.isEmpty()) {
      return List.of(last);
    }
    // An empty leader would have the other replicas remove all that they have.
    return others.stream().filter(this::mayLead).findFirst().map(List::of).orElse(others);
  }

  /** Elects the preferred replica if possible, even if the current leader is available. */
  NextPartitionRegistration preferredFirst() {
    preferredFirst = true;
    return this;
  }

  /** Allows an unclean election if no in-sync replica can lead. */
  NextPartitionRegistration uncleanAllowed(boolean allowed) {
    uncleanAllowed = allowed;
    return this;
  }

  /** Returns the next registration, or empty if nothing changes. */
  Optional<PartitionRegistration> decide() {
    dropUnavailable();
    replaceUnavailableIsr();
    completeReassignment();
    BrokerId leader = elect();
    if (isr.isEmpty()) {
      // A reassignment removed all in-sync replicas, which callers allow only with unclean
      // elections. The ISR must not be empty, so the first remaining replica becomes its member.
      isr = replicas.subList(0, 1);
      complete = List.of();
    }
    List<BrokerId> eligible = eligibleLeaders();
    if (leader != null || (lastKnownLeader != null && isr.contains(lastKnownLeader))) {
      lastKnownLeader = null;
    }
    boolean same =
        replicas.equals(before.replicas())
            && new HashSet<>(isr).equals(new HashSet<>(before.isr()))
            && eligible.equals(before.eligibleLeaders())
            && Objects.equals(lastKnownLeader, before.lastKnownLeader())
            && adding.equals(before.addingReplicas())
            && removing.equals(before.removingReplicas())
            && offline.equals(before.offlineReplicas())
            && Objects.equals(leader, before.leader());
    return same
        ? Optional.empty()
        : Optional.of(
            before
                .next(replicas, isr, adding, removing, leader)
                .with(
                    eligible,
                    lastKnownLeader,
                    offline.stream().filter(one -> replicas.contains(one.broker())).toList()));
  }

  private List<BrokerId> eligibleLeaders() {
    return isr.size() >= Math.min(minInSyncReplicas, replicas.size())
        ? List.of()
        : only(replicas, id -> complete.contains(id) && !isr.contains(id));
  }

  private boolean mayLead(BrokerId replica) {
    return BrokersImage.of(image).mayLead(replica) && isOnline(replica);
  }

  private boolean isOnline(BrokerId replica) {
    return before.withOfflineReplicas(offline).isOnline(replica, BrokersImage.of(image));
  }

  private void dropUnavailable() {
    List<BrokerId> able = only(isr, this::mayLead);
    List<BrokerId> remaining = able.isEmpty() ? only(isr, this::isOnline) : able;
    if (!remaining.isEmpty()) {
      isr = remaining;
    }
  }

  private void replaceUnavailableIsr() {
    if (isr.stream().anyMatch(this::isOnline)) {
      return;
    }
    List<BrokerId> candidates = new ArrayList<>(only(replicas, complete::contains));
    if (uncleanAllowed) {
      candidates.addAll(byRecords());
    }
    List<BrokerId> able = only(candidates, this::mayLead);
    if (!able.isEmpty()) {
      isr = able.subList(0, 1);
      complete = complete.containsAll(isr) ? complete : List.of();
    }
  }

  private void completeReassignment() {
    if (adding.isEmpty() && removing.isEmpty()) {
      return;
    }
    List<BrokerId> staying = only(isr, replica -> !removing.contains(replica));
    // A lower replication factor must not leave fewer copies than it names (KAFKA-19975).
    List<BrokerId> awaited =
        adding.size() < removing.size()
            ? only(replicas, replica -> !removing.contains(replica))
            : adding;
    if (isr.containsAll(awaited) && staying.stream().anyMatch(this::mayLead)) {
      replicas = only(replicas, replica -> !removing.contains(replica));
      isr = staying;
      adding = List.of();
      removing = List.of();
    }
  }

  private @Nullable BrokerId elect() {
    BrokerId leader = before.leader();
    List<BrokerId> able = only(replicas, id -> isr.contains(id) && mayLead(id));
    if (preferredFirst && able.contains(replicas.get(0))) {
      return replicas.get(0);
    }
    if (leader != null && able.contains(leader)) {
      return leader;
    }
    if (!able.isEmpty()) {
      return able.get(0);
    }
    List<BrokerId> leaving = only(replicas, id -> isr.contains(id) && isOnline(id));
    if (leaving.isEmpty()) {
      return null;
    }
    return leader != null && leaving.contains(leader) ? leader : leaving.get(0);
  }

  /** The replicas by the records that they are likely to have; added ones have the fewest. */
  private List<BrokerId> byRecords() {
    return Stream.of(
            Stream.ofNullable(lastKnownLeader).toList(),
            only(replicas, id -> !adding.contains(id)),
            adding)
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  private static List<BrokerId> without(List<BrokerId> ids, BrokerId one) {
    return only(ids, id -> !id.equals(one));
  }

  private static List<BrokerId> only(List<BrokerId> ids, Predicate<BrokerId> condition) {
    return ids.stream().filter(condition).toList();
  }
}
