package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.Stored;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replicas, ISR and leader of a partition, as in Kafka's class of the same name. The
 * constructor checks the invariants: replicas are distinct and not empty; the ISR is a subset of
 * the replicas; the leader, if any, is in the ISR; eligible leaders are replicas outside of it;
 * added and removed replicas are disjoint subsets of the replicas.
 *
 * <p>The names of the stored fields are short, because there can be very many partitions.
 *
 * <p>During a reassignment (KIP-455) the replicas are the target replicas, in their order, followed
 * by those to be removed.
 *
 * @param replicas the brokers with a replica; the first one is the preferred leader
 * @param isr the in-sync replicas; never empty, because the last one stays even while it is
 *     unavailable
 * @param eligibleLeaders replicas that left the ISR when it became smaller than {@code
 *     min.insync.replicas} (KIP-966), or lost too many racks. They have all committed records,
 *     because the leader commits none while there are some
 * @param lacksRacks whether the ISR spans fewer racks than {@code ritsem.min.insync.racks}. The
 *     leader then commits no records
 * @param storedRecovery see {@link #recovery}; null if it is empty
 * @param addingReplicas replicas added by the reassignment, which completes when they are in sync
 * @param removingReplicas replicas to be removed when the reassignment completes
 * @param leader null while no in-sync replica is available
 * @param leaderEpoch from 0; increases with each change of the leader, also to and from none, and
 *     with the removal of a replica, to fence its fetch requests
 * @param partitionEpoch from 0; increases with each change of this registration
 * @param offlineReplicas replicas with failed log directories or logs (KIP-858); entries with an
 *     old broker epoch are ignored
 */
public record PartitionRegistration(
    @Stored("r") List<BrokerId> replicas,
    @Stored("i") List<BrokerId> isr,
    @Stored(value = "g", omittedIfEmpty = true) List<BrokerId> eligibleLeaders,
    @Stored(value = "k", omittedIfEmpty = true) boolean lacksRacks,
    @Stored("s") @Nullable PartitionRecovery storedRecovery,
    @Stored(value = "a", omittedIfEmpty = true) List<BrokerId> addingReplicas,
    @Stored(value = "m", omittedIfEmpty = true) List<BrokerId> removingReplicas,
    @Stored("l") @Nullable BrokerId leader,
    @Stored("e") int leaderEpoch,
    @Stored("p") int partitionEpoch,
    @Stored(value = "o", omittedIfEmpty = true) List<OfflineReplica> offlineReplicas) {
  /** The maximum size of field names, leader and epochs. */
  private static final int STORED_BYTES_MAX = 62;

  private static final int OFFLINE_REPLICA_BYTES_MAX = 24;

  public PartitionRegistration {
    offlineReplicas = List.copyOf(offlineReplicas);
    storedRecovery = PartitionRecovery.NONE.equals(storedRecovery) ? null : storedRecovery;
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
    eligibleLeaders = List.copyOf(eligibleLeaders);
    addingReplicas = List.copyOf(addingReplicas);
    removingReplicas = List.copyOf(removingReplicas);
    require(!replicas.isEmpty(), "no replicas", replicas, isr);
    require(areDistinct(replicas), "duplicate replicas", replicas, isr);
    require(!isr.isEmpty(), "no in-sync replica", replicas, isr);
    require(areDistinct(isr), "duplicate in-sync replicas", replicas, isr);
    require(
        isr.equals(replicas) || new HashSet<>(replicas).containsAll(isr),
        "an ISR member that is not a replica",
        replicas,
        isr);
    require(
        leader == null || isr.contains(leader), "a leader that is not in the ISR", replicas, isr);
    require(
        replicas.containsAll(eligibleLeaders) && Collections.disjoint(eligibleLeaders, isr),
        "an eligible leader that is not a replica, or is in the ISR",
        replicas,
        isr);
    require(
        replicas.containsAll(addingReplicas) && replicas.containsAll(removingReplicas),
        "added or removed brokers that are not replicas",
        replicas,
        isr);
    require(
        Collections.disjoint(addingReplicas, removingReplicas),
        "replicas that are both added and removed",
        replicas,
        isr);
    require(removingReplicas.size() < replicas.size(), "no remaining replica", replicas, isr);
    if (leaderEpoch < 0 || partitionEpoch < 0) {
      throw new IllegalArgumentException(
          "leader epoch " + leaderEpoch + " or partition epoch " + partitionEpoch + " is negative");
    }
  }

  private static boolean areDistinct(List<BrokerId> brokers) {
    return brokers.size() < 2 || new HashSet<>(brokers).size() == brokers.size();
  }

  /** Creates the registration of a partition without a reassignment. */
  public PartitionRegistration(
      List<BrokerId> replicas,
      List<BrokerId> isr,
      @Nullable BrokerId leader,
      int leaderEpoch,
      int partitionEpoch) {
    this(replicas, isr, List.of(), List.of(), leader, leaderEpoch, partitionEpoch);
  }

  /** Creates the registration of a partition without eligible leaders and offline replicas. */
  public PartitionRegistration(
      List<BrokerId> replicas,
      List<BrokerId> isr,
      List<BrokerId> addingReplicas,
      List<BrokerId> removingReplicas,
      @Nullable BrokerId leader,
      int leaderEpoch,
      int partitionEpoch) {
    this(
        replicas,
        isr,
        List.of(),
        /* lacksRacks= */ false,
        null,
        addingReplicas,
        removingReplicas,
        leader,
        leaderEpoch,
        partitionEpoch,
        List.of());
  }

  /** The registration of a new partition; its first in-sync replica leads. */
  public static PartitionRegistration initial(List<BrokerId> replicas, List<BrokerId> isr) {
    return new PartitionRegistration(replicas, isr, isr.get(0), 0, 0);
  }

  /**
   * The next registration with the same replicas. Increases the partition epoch, and the leader
   * epoch if the leader changes.
   */
  public PartitionRegistration next(List<BrokerId> nextIsr, @Nullable BrokerId nextLeader) {
    return next(replicas, nextIsr, addingReplicas, removingReplicas, nextLeader);
  }

  /**
   * The next registration, without eligible leaders. Increases the partition epoch, and the leader
   * epoch if the leader changes or a replica is removed.
   */
  public PartitionRegistration next(
      List<BrokerId> nextReplicas,
      List<BrokerId> nextIsr,
      List<BrokerId> nextAdding,
      List<BrokerId> nextRemoving,
      @Nullable BrokerId nextLeader) {
    boolean sameLeadership =
        Objects.equals(leader, nextLeader) && nextReplicas.containsAll(replicas);
    return new PartitionRegistration(
        nextReplicas,
        nextIsr,
        List.of(),
        lacksRacks,
        storedRecovery,
        nextAdding,
        nextRemoving,
        nextLeader,
        sameLeadership ? leaderEpoch : Math.addExact(leaderEpoch, 1),
        Math.addExact(partitionEpoch, 1),
        offlineReplicas);
  }

  /** The same registration with other offline replicas. */
  public PartitionRegistration withOfflineReplicas(List<OfflineReplica> offline) {
    return with(eligibleLeaders, recovery(), offline);
  }

  /** The same registration with other candidates for an election, and other offline replicas. */
  PartitionRegistration with(
      List<BrokerId> eligible, PartitionRecovery next, List<OfflineReplica> offline) {
    if (next.equals(recovery())
        && eligible.equals(eligibleLeaders)
        && offline.equals(offlineReplicas)) {
      return this;
    }
    return new PartitionRegistration(
        replicas,
        isr,
        eligible,
        lacksRacks,
        next,
        addingReplicas,
        removingReplicas,
        leader,
        leaderEpoch,
        partitionEpoch,
        offline);
  }

  /** The same registration with another value of {@link #lacksRacks}. */
  PartitionRegistration lackingRacks(boolean lacks) {
    return lacks == lacksRacks
        ? this
        : new PartitionRegistration(
            replicas,
            isr,
            eligibleLeaders,
            lacks,
            storedRecovery,
            addingReplicas,
            removingReplicas,
            leader,
            leaderEpoch,
            partitionEpoch,
            offlineReplicas);
  }

  /** The registration when its topic is deleted. Brokers report their offline replicas anew. */
  PartitionRegistration deleted() {
    return next(isr, null).with(eligibleLeaders, recovery().with(deletion()), List.of());
  }

  /** What remains to be done about the deletions of its topic. */
  public PartitionDeletion deletion() {
    return Objects.requireNonNullElse(recovery().deletion(), PartitionDeletion.SETTLED);
  }

  /** The next registration, which differs only in its {@link #deletion}. */
  PartitionRegistration next(PartitionDeletion next) {
    return next(isr, leader).with(eligibleLeaders, recovery().with(next), offlineReplicas);
  }

  /** The next registration, which differs only in a higher leader epoch. */
  PartitionRegistration inLeaderEpoch(int epoch) {
    return new PartitionRegistration(
        replicas,
        isr,
        eligibleLeaders,
        lacksRacks,
        storedRecovery,
        addingReplicas,
        removingReplicas,
        leader,
        epoch,
        partitionEpoch + 1,
        offlineReplicas);
  }

  /**
   * The next registration of a mirror that becomes writable. Its open transactions have no
   * coordinator here.
   */
  PartitionRegistration promoted() {
    return inLeaderEpoch(leaderEpoch + 1)
        .with(
            eligibleLeaders,
            recovery().with(new PartitionDeletion(List.of(), leaderEpoch)),
            offlineReplicas);
  }

  /** Whether a deleted partition neither has a marker, nor has given up on its transaction. */
  boolean misses(TransactionEnd marker) {
    return !abortsTransactions()
        && !deletion().markers().contains(MissedMarker.of(marker, leaderEpoch));
  }

  /** Whether a deleted partition has given up on the markers that it has not recorded. */
  boolean abortsTransactions() {
    return deletion().abortsBeforeEpoch() == leaderEpoch;
  }

  /** The next registration of a deleted partition that gives up on them. */
  PartitionRegistration abortingTransactions() {
    return next(new PartitionDeletion(deletion().markers(), leaderEpoch));
  }

  /** What is known about suspect logs, and about an election that compares logs. */
  public PartitionRecovery recovery() {
    return storedRecovery == null ? PartitionRecovery.NONE : storedRecovery;
  }

  /**
   * Whether the replica's log reaches the end of the committed records, so that it can be elected.
   */
  public boolean isComplete(BrokerId replica) {
    return !recovery().comparing() && (isr.contains(replica) || eligibleLeaders.contains(replica));
  }

  /**
   * Whether a replica may join the ISR. A short log may not, because the leader may still count the
   * records that it has lost; nor may one with different records; a damaged log may if the leader's
   * log is damaged, too.
   */
  public boolean admitsToIsr(BrokerId replica) {
    if (recovery().differs(replica)) {
      return false;
    }
    LogReport report = recovery().reportOf(replica);
    return report == null
        || (!report.isShort()
            && (!report.isDamaged() || (leader != null && recovery().isDamaged(leader))));
  }

  /**
   * Whether a replica with this digest has to set its log aside and copy the leader's: it is
   * outvoted and has left the ISR, and nothing is known against the leader's log.
   */
  public boolean mustRecopy(BrokerId replica, OffsetRange offsets, long digest) {
    ContentDifference difference = recovery().difference();
    return difference != null
        && difference.outvoted()
        && difference.offsets().equals(offsets)
        && difference.deviating().contains(digest)
        && recovery().differs(replica)
        && !isr.contains(replica)
        && leader != null
        && !recovery().differs(leader)
        && recovery().reportOf(leader) == null;
  }

  /** Whether a reassignment has copied the log, and removes replicas after their comparison. */
  public boolean awaitsComparison() {
    return !removingReplicas.isEmpty()
        && isr.containsAll(awaitedInIsr(replicas, addingReplicas, removingReplicas));
  }

  /** The replicas that must be in sync before a reassignment completes. */
  static List<BrokerId> awaitedInIsr(
      List<BrokerId> replicas, List<BrokerId> adding, List<BrokerId> removing) {
    // A lower replication factor must not leave fewer copies than it names (KAFKA-19975).
    return adding.size() < removing.size()
        ? replicas.stream().filter(replica -> !removing.contains(replica)).toList()
        : adding;
  }

  /** Whether a report describes its log as it is now, when the partition has no leader. */
  public boolean isCurrent(LogReport report, BrokersImage brokers) {
    BrokerRegistration broker = brokers.find(report.broker());
    return leader == null
        && report.leaderEpoch() == leaderEpoch
        && broker != null
        && broker.epoch() == report.brokerEpoch();
  }

  /** The replicas that must report before the partition gets a leader, if it compares logs. */
  public List<BrokerId> awaitedReplicas(ClusterImage image) {
    return recovery().comparing()
        ? new NextPartitionRegistration(
                image, this, /* minInSyncReplicas= */ 1, InSyncRacks.of(image, Map.of(), 1))
            .silentReplicas()
        : List.of();
  }

  /** Whether a reassignment is in progress. */
  public boolean reassigning() {
    return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
  }

  /** The replicas after the current reassignment, if there is one. */
  public List<BrokerId> targetReplicas() {
    return replicas.stream().filter(replica -> !removingReplicas.contains(replica)).toList();
  }

  public BrokerId preferredLeader() {
    return replicas.get(0);
  }

  /** Whether a reassignment is adding the replica, and no committed record relies on it yet. */
  public boolean isArriving(BrokerId broker) {
    return addingReplicas.contains(broker)
        && !isr.contains(broker)
        && !eligibleLeaders.contains(broker)
        && !recovery().candidates().contains(broker);
  }

  public boolean hasReplica(BrokerId broker) {
    return replicas.contains(broker);
  }

  public boolean isLedBy(BrokerId broker) {
    return broker.equals(leader);
  }

  /** Whether a replica is available: its broker is active and its log has not failed. */
  public boolean isOnline(BrokerId replica, BrokersImage brokers) {
    return brokers.isActive(replica) && !isReportedOffline(replica, brokers);
  }

  /** Whether the broker's current incarnation has reported the replica as offline. */
  public boolean isReportedOffline(BrokerId replica, BrokersImage brokers) {
    BrokerRegistration broker = brokers.find(replica);
    return broker != null && offlineReplicas.contains(new OfflineReplica(replica, broker.epoch()));
  }

  /** An upper bound of the size in the journal. */
  long storedBytesMax() {
    int ids =
        replicas.size()
            + isr.size()
            + eligibleLeaders.size()
            + addingReplicas.size()
            + removingReplicas.size();
    return STORED_BYTES_MAX
        + (long) CborFields.NUMBER_BYTES_MAX * ids
        + (long) OFFLINE_REPLICA_BYTES_MAX * offlineReplicas.size()
        + (storedRecovery == null ? 0 : storedRecovery.storedBytesMax());
  }

  private static void require(
      boolean holds, String fault, List<BrokerId> replicas, List<BrokerId> isr) {
    if (!holds) {
      throw new IllegalArgumentException(
          "a partition with " + fault + ": replicas " + replicas + ", in-sync replicas " + isr);
    }
  }

  /** The same with both epochs so much higher. */
  public PartitionRegistration skipping(int epochs) {
    return new PartitionRegistration(
        replicas,
        isr,
        eligibleLeaders,
        lacksRacks,
        storedRecovery,
        addingReplicas,
        removingReplicas,
        leader,
        Math.addExact(leaderEpoch, epochs),
        Math.addExact(partitionEpoch, epochs),
        offlineReplicas);
  }
}
