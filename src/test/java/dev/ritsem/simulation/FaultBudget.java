package dev.ritsem.simulation;

import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The limit of all faults that take bytes from a disk, as in TigerBeetle's simulator: an intact
 * copy of each committed record must remain on some replica or in the tier. Which one has it, and
 * whether any broker knows that, does not matter.
 *
 * <p>The budget is smaller in four cases, in which the promise of docs/concepts/guarantees.md ends:
 *
 * <ul>
 *   <li>Copies behind missing or zeroed bytes above a replica's checkpoints do not count. After a
 *       crash the replica takes such damage for an interrupted write, and truncates its log there.
 *   <li>The end of the log must remain on a replica for which an election waits, or be known there
 *       from a checkpoint. An election does not wait for a stopped replica that was out of sync.
 *   <li>Copies on replicas that a reassignment adds or removes do not count. A broker deletes such
 *       a replica on request, and cannot know of damage elsewhere that is still undetected now.
 *   <li>One replica of a compacted log must keep all records, because ranges from replicas that are
 *       compacted differently cannot be combined.
 * </ul>
 */
final class FaultBudget {
  private final Cluster cluster;
  private final ClusterObserver observer;

  /** The replicas that a reassignment would remove whose result is not known yet. */
  private final Map<TopicIdPartition, Set<BrokerId>> leaving = new HashMap<>();

  private boolean anyDamage;

  FaultBudget(Cluster cluster) {
    this.cluster = cluster;
    this.observer = cluster.observer();
  }

  /** Whether a machine may lose power now; if so, its disk counts as harmed. */
  boolean takePowerLoss(BrokerId victim) {
    observer.checkDisks();
    if (cluster.scenario().flushBeforeAck() && !anyDamage) {
      // The brokers promise that this takes no committed record.
      return true;
    }
    SimulatedDisk worst = cluster.machine(victim).disk().durableCopy();
    boolean allowed =
        observer.partitions().stream()
            .allMatch(partition -> leavesCopies(partition, victim, worst));
    if (allowed) {
      observer.partitions().forEach(partition -> partition.harm(victim));
    }
    return allowed;
  }

  /** Whether a disk may be changed to the given one now; if so, it counts as harmed. */
  boolean takeDamage(BrokerId victim, SimulatedDisk damaged) {
    observer.checkDisks();
    for (ObservedPartition partition : observer.partitions()) {
      if (!leavesCopies(partition, victim, damaged)
          || !sparesUncommitted(partition, victim, damaged)) {
        return false;
      }
    }
    anyDamage = true;
    observer.partitions().forEach(partition -> partition.harm(victim));
    return true;
  }

  /** Whether the tier may lose some offsets now. */
  boolean takeObjectDamage(ObservedPartition partition, OffsetRange offsets) {
    BitSet lost = new BitSet();
    lost.set((int) offsets.from(), (int) offsets.to());
    holders(partition)
        .forEach(
            broker ->
                lost.andNot(partition.scanner(broker).survivors(cluster.machine(broker).disk())));
    if (!lost.isEmpty()) {
      return false;
    }
    observer.checkDisks();
    anyDamage = true;
    partition.harmTier(offsets);
    return true;
  }

  /** Whether a partition may be moved to these brokers now. */
  boolean takeReassignment(ObservedPartition partition, List<BrokerId> target) {
    List<BrokerId> staying = holders(partition).stream().filter(target::contains).toList();
    BitSet lost = copies(partition, observer.registration(partition).replicas());
    lost.andNot(copies(partition, staying));
    lost.clear(0, (int) partition.deletedBefore());
    if (anyDamage && !lost.isEmpty()) {
      return false;
    }
    cluster.brokers().stream()
        .filter(broker -> !target.contains(broker))
        .forEach(leavingOf(partition)::add);
    return true;
  }

  /** The controller has decided on the last reassignment that was requested. */
  void reassignmentDecided(ObservedPartition partition) {
    leavingOf(partition).clear();
  }

  /**
   * Batches that are not committed yet may still be, and nothing protects their other copies. So
   * they are only cut off the newest segment, and not while its process runs.
   */
  private boolean sparesUncommitted(
      ObservedPartition partition, BrokerId victim, SimulatedDisk after) {
    ScannedReplica damaged = partition.scanner(victim).scan(after);
    List<StoredBatch> kept = damaged.uncommitted();
    boolean leavesGarbage = !damaged.garbage().equals(partition.files(victim).garbage());
    boolean anyLost = false;
    for (StoredBatch batch : partition.files(victim).uncommitted()) {
      anyLost |= !kept.contains(batch);
      if (anyLost
          && (cluster.machine(victim).isAlive()
              || leavesGarbage
              || batch.baseOffset() < partition.scanner(victim).activeBaseOffset(after)
              || kept.stream().anyMatch(other -> other.crc() == batch.crc()))) {
        return false;
      }
    }
    return true;
  }

  /** Also protects records that may be deleted or compacted away, but have not been. */
  private boolean leavesCopies(ObservedPartition partition, BrokerId victim, SimulatedDisk after) {
    List<BrokerId> others = new ArrayList<>(holders(partition));
    boolean victimCounts = others.remove(victim);
    BitSet remaining = copies(partition, others);
    BitSet lost = partition.files(victim).intact();
    boolean hadEnd = lost.length() >= partition.log().endOffset();
    BitSet own = partition.scanner(victim).survivors(after);
    if (victimCounts) {
      remaining.or(own);
    }
    lost.andNot(own);
    if (!lost.isEmpty() && partition.log().isCompacted() && !hasWholeCopy(partition, others)) {
      return false;
    }
    lost.andNot(remaining);
    return lost.nextSetBit((int) partition.deletedBefore()) < 0
        && ((!hadEnd && !knowsEnd(partition, victim))
            || partition.scanner(victim).knowsEnd(after)
            || isEndAwaitedWithout(partition, victim));
  }

  private boolean hasWholeCopy(ObservedPartition partition, List<BrokerId> brokers) {
    return brokers.stream()
        .anyMatch(broker -> partition.log().firstMissingIn(copies(partition, List.of(broker))) < 0);
  }

  /**
   * The controller may fence any member of the ISR next, and forgets it if as many others remain as
   * min.insync.replicas asks for.
   */
  private boolean isEndAwaitedWithout(ObservedPartition partition, BrokerId victim) {
    PartitionRegistration registration = observer.registration(partition);
    Predicate<BrokerId> keepsEnd = broker -> !broker.equals(victim) && knowsEnd(partition, broker);
    return registration.isr().stream().filter(keepsEnd.negate()).count()
            < ClusterScenario.MIN_IN_SYNC
        && Stream.of(
                registration.isr(),
                registration.eligibleLeaders(),
                registration.recovery().candidates())
            .flatMap(List::stream)
            .filter(holders(partition)::contains)
            .anyMatch(keepsEnd);
  }

  private boolean knowsEnd(ObservedPartition partition, BrokerId broker) {
    return partition.scanner(broker).knowsEnd(cluster.machine(broker).disk());
  }

  private List<BrokerId> holders(ObservedPartition partition) {
    PartitionRegistration registration = observer.registration(partition);
    return registration.targetReplicas().stream()
        .filter(
            broker ->
                !registration.addingReplicas().contains(broker)
                    && !leavingOf(partition).contains(broker))
        .toList();
  }

  private Set<BrokerId> leavingOf(ObservedPartition partition) {
    return leaving.computeIfAbsent(partition.id(), id -> new HashSet<>());
  }

  private BitSet copies(ObservedPartition partition, List<BrokerId> brokers) {
    BitSet copies = partition.tierFiles().intact();
    brokers.forEach(
        broker -> copies.or(partition.scanner(broker).survivors(cluster.machine(broker).disk())));
    return copies;
  }
}
