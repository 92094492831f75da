package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The limit of all faults that take bytes from a disk, as in TigerBeetle's simulator: an intact
 * copy of each committed record must remain on some replica or in the tier. Which one has it, and
 * whether any broker knows that, does not matter.
 *
 * <p>The {@link VoterBudget} does the same for the metadata. Every other limit is an {@link
 * Exclusion}.
 */
final class FaultBudget {
  private final Cluster cluster;
  private final ClusterObserver observer;
  private final SparedFiles spared;
  private final VoterBudget voters;

  /** For each partition, the last process whose active segment was removed while it ran. */
  private final Map<TopicIdPartition, Life> unlinked = new HashMap<>();

  /** The partitions whose segments or objects a fault has ever damaged. */
  private final Set<TopicIdPartition> damaged = new HashSet<>();

  FaultBudget(Cluster cluster) {
    this.cluster = cluster;
    this.observer = cluster.observer();
    this.spared = new SparedFiles(cluster);
    this.voters = new VoterBudget(cluster);
  }

  /** Whether a machine may lose power now; if so, its disk counts as harmed. */
  boolean takePowerLoss(BrokerId victim) {
    observer.checkDisks();
    if (Exclusion.NEWEST_RECORDS.applies() && !cluster.mutation().survivesPowerLoss(victim)) {
      return false;
    }
    // With that setting, the brokers promise that this takes no committed record from an intact
    // log.
    List<ObservedPartition> exposed =
        observer.partitions().stream()
            .filter(one -> !cluster.scenario().flushBeforeAck() || damaged.contains(one.id()))
            .toList();
    if (exposed.isEmpty()) {
      return true;
    }
    SimulatedDisk worst = cluster.machine(victim).disk().durableCopy();
    boolean allowed =
        !Exclusion.NEWEST_RECORDS.applies()
            || exposed.stream().allMatch(partition -> leavesCopies(partition, victim, worst));
    if (allowed) {
      exposed.forEach(partition -> partition.harm(victim));
    }
    return allowed;
  }

  /** Whether the damage may happen now; if so, the checker is told of it. */
  boolean takeDamage(DamageTrial damage) {
    if (spared.excludes(damage) || !voters.allows(damage)) {
      return false;
    }
    observer.checkDisks();
    Forgeries forgeries = damage.victim().forgeries();
    if (damage.fault().forgesContent()) {
      forgeries.add(damage);
    }
    if (!observer.partitions().stream().allMatch(partition -> allows(partition, damage))
        || !cluster.mutation().takesDamage(damage)) {
      if (damage.fault().forgesContent()) {
        forgeries.removeLast();
      }
      return false;
    }
    voters.take(damage);
    if (damage.changes(BrokerProcess.JOURNAL_CHECKPOINT)) {
      observer.report(invariant -> invariant.journalCheckpointAltered(damage.victim().id()));
    }
    observer.partitions().forEach(partition -> take(partition, damage));
    return true;
  }

  private boolean allows(ObservedPartition partition, DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    return leavesCopies(partition, victim, damage.after())
        && !(Exclusion.REASSIGNED_COPIES.applies() && hitsOnlyCopyOnItsWay(partition, damage))
        && !(partition.losesActiveSegment(damage) && isUnlinkedElsewhere(partition, victim))
        && !(Exclusion.COMPACTED_RANGES.applies() && hitsLastWholeCopy(partition, damage))
        && !(Exclusion.UNCOMMITTED_RECORDS.applies() && hitsUncommitted(partition, damage))
        && !(Exclusion.PAGE_CACHE.applies()
            && new PageCache(cluster, partition, damage).hasUndetectableDamage());
  }

  private void take(ObservedPartition partition, DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    partition.noteLocalStart(victim, damage.before());
    if (partition.losesActiveSegment(damage)) {
      unlinked.put(partition.id(), Life.of(damage.victim()));
    }
    if (partition.scanner(victim).segments(damage.before()).stream().anyMatch(damage::changes)
        || partition.losesActiveSegment(damage)
        || hitsCopyOnItsWay(partition, damage)) {
      partition.harm(victim);
      damaged.add(partition.id());
      observer.report(partition.id(), Invariant::segmentsAltered);
    }
    if (Exclusion.PAGE_CACHE.applies()) {
      BitSet offsets = new PageCache(cluster, partition, damage).damagedOffsets();
      observer.report(
          partition.id(), (invariant, log) -> invariant.damagedInPageCache(log, offsets));
    }
  }

  /** Such a copy replaces the replica when its move to another log directory completes. */
  private static boolean hitsCopyOnItsWay(ObservedPartition partition, DamageTrial damage) {
    String directory = "/" + partition.id().topicPartition() + ".";
    return damage.changed().stream()
        .filter(SegmentScanner::isSegment)
        .map(Path::toString)
        .anyMatch(file -> file.contains(directory) && file.contains("-future/"));
  }

  private boolean hitsOnlyCopyOnItsWay(ObservedPartition partition, DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    return hitsCopyOnItsWay(partition, damage)
        && !hasWholeCopy(
            partition, holders(partition).stream().filter(id -> !id.equals(victim)).toList());
  }

  /** Two replicas with removed files would confirm records of which no disk has a copy. */
  private boolean isUnlinkedElsewhere(ObservedPartition partition, BrokerId victim) {
    Life life = unlinked.get(partition.id());
    return Exclusion.NEWEST_RECORDS.applies()
        && life != null
        && life.continues()
        && !life.machine().id().equals(victim);
  }

  /** Whether the tier may lose some offsets now. */
  boolean takeObjectDamage(ObservedPartition partition, OffsetRange offsets) {
    BitSet lost = new BitSet();
    lost.set((int) offsets.from(), (int) offsets.to());
    List<BrokerId> removed = observer.registration(partition).removingReplicas();
    holders(partition).stream()
        .filter(broker -> !(Exclusion.REASSIGNED_COPIES.applies() && removed.contains(broker)))
        .filter(broker ->
            !(Exclusion.VERIFIED_OBJECTS.applies() && partition.hasDeleted(broker, offsets.from())))
        .forEach(broker -> lost.andNot(survivors(partition, broker).offsets()));
    if (!lost.isEmpty()) {
      return false;
    }
    observer.checkDisks();
    damaged.add(partition.id());
    partition.harmTier(offsets);
    return true;
  }

  /**
   * Batches that are not committed yet may still be, and nothing protects their other copies. So
   * they are only cut off the newest segment, and not while its process runs.
   */
  private boolean hitsUncommitted(ObservedPartition partition, DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    SimulatedDisk after = damage.after();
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
        return true;
      }
    }
    return false;
  }

  private boolean leavesCopies(ObservedPartition partition, BrokerId victim, SimulatedDisk after) {
    List<BrokerId> others = new ArrayList<>(holders(partition));
    boolean victimCounts = others.remove(victim);
    BitSet remaining = copies(partition, others);
    ScannedReplica before = partition.files(victim);
    if (isUnlinkedElsewhere(partition, victim)
        && !partition.scanner(victim).scan(after).uncommitted().containsAll(before.uncommitted())) {
      return false;
    }
    BitSet lost = before.intact();
    // A log whose records have all expired has its end in the name of its segment.
    long end =
        lost.isEmpty()
            ? partition.scanner(victim).activeBaseOffset(cluster.machine(victim).disk())
            : lost.length();
    boolean knewEnd = end >= partition.log().endOffset() || survivors(partition, victim).knowsEnd();
    CrashSurvivors survivors = partition.survivors(victim, after);
    BitSet own = survivors.offsets();
    if (victimCounts) {
      remaining.or(own);
    }
    lost.andNot(own);
    if (Exclusion.COMPACTED_RANGES.applies()
        && !lost.isEmpty()
        && partition.log().isCompacted()
        && !hasWholeCopy(partition, others)) {
      return false;
    }
    lost.andNot(remaining);
    return lost.nextSetBit((int) protectedFrom(partition)) < 0
        && !(Exclusion.UNAWAITED_REPLICAS.applies()
            && knewEnd
            && !survivors.knowsEnd()
            && !isEndAwaitedWithout(partition, victim));
  }

  private static long protectedFrom(ObservedPartition partition) {
    return Exclusion.EXPIRED_RECORDS.applies()
        ? partition.deletedBefore()
        : partition.log().deletableBefore();
  }

  /** Also the batches without records count, which compaction leaves at the end of a segment. */
  private boolean hitsLastWholeCopy(ObservedPartition partition, DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    SegmentScanner scanner = partition.scanner(victim);
    return partition.log().isCompacted()
        && (scanner.emptyBatches(damage.after()) < scanner.emptyBatches(damage.before())
            || undoesCompaction(scanner, damage))
        && !hasWholeCopy(
            partition, holders(partition).stream().filter(id -> !id.equals(victim)).toList());
  }

  /** A running broker takes the older, longer version of a segment for damage. */
  private static boolean undoesCompaction(SegmentScanner scanner, DamageTrial damage) {
    return damage.hitsRunningBroker()
        && !damage.fault().forgesContent()
        && scanner.segments(damage.before()).stream()
            .anyMatch(file -> damage.after().sizeOf(file) > damage.before().sizeOf(file));
  }

  private boolean hasWholeCopy(ObservedPartition partition, List<BrokerId> brokers) {
    return brokers.stream()
        .filter(broker -> partition.files(broker).garbage().isEmpty())
        .filter(broker -> !partition.scanner(broker).hasCutSegment(cluster.machine(broker).disk()))
        .anyMatch(broker -> lacked(partition, broker).isEmpty());
  }

  /** Records whose deletion was requested count until it has succeeded. */
  private BitSet lacked(ObservedPartition partition, BrokerId broker) {
    CommittedLog log = partition.log();
    boolean isPending = partition.deletedBefore() < log.deletionRequestedBefore();
    BitSet lacked = log.requiredFrom(isPending ? protectedFrom(partition) : log.deletableBefore());
    lacked.andNot(copies(partition, List.of(broker)));
    return lacked;
  }

  /**
   * The controller may fence any member of the ISR next, and forgets it if as many others remain as
   * min.insync.replicas asks for. The victim may still join, by a proposal that is on its way.
   */
  private boolean isEndAwaitedWithout(ObservedPartition partition, BrokerId victim) {
    PartitionRegistration registration = observer.registration(partition);
    Predicate<BrokerId> keepsEnd =
        broker -> !broker.equals(victim) && survivors(partition, broker).knowsEnd();
    return Stream.concat(registration.isr().stream(), Stream.of(victim))
                .distinct()
                .filter(keepsEnd.negate())
                .count()
            < minInSync(partition)
        && Stream.of(
                registration.isr(),
                registration.eligibleLeaders(),
                registration.recovery().candidates())
            .flatMap(List::stream)
            .filter(holders(partition)::contains)
            .anyMatch(keepsEnd);
  }

  private int minInSync(ObservedPartition partition) {
    TopicImage topic = DeletedTopicsImage.findUnpurged(observer.image(), partition.id().topicId());
    // An internal topic that a broker has created has the default.
    String configured =
        Objects.requireNonNull(topic).configs().getOrDefault("min.insync.replicas", "1");
    return Math.min(Integer.parseInt(configured), holders(partition).size());
  }

  private CrashSurvivors survivors(ObservedPartition partition, BrokerId broker) {
    return partition.survivors(broker, cluster.machine(broker).disk());
  }

  private List<BrokerId> holders(ObservedPartition partition) {
    PartitionRegistration registration = observer.registration(partition);
    if (!Exclusion.REASSIGNED_COPIES.applies()) {
      return registration.replicas();
    }
    List<BrokerId> kept =
        registration.awaitsComparison() ? registration.targetReplicas() : registration.replicas();
    return kept.stream().filter(broker -> !registration.addingReplicas().contains(broker)).toList();
  }

  private BitSet copies(ObservedPartition partition, List<BrokerId> brokers) {
    BitSet copies = partition.tierFiles().intact();
    brokers.forEach(broker -> copies.or(survivors(partition, broker).offsets()));
    return copies;
  }
}
