package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.image.ClusterImage;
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
 *   <li>If no replica is known to have all committed records, the replicas report their logs, and
 *       the {@linkplain LogSelection best log} becomes the ISR. Until then there is no leader.
 *   <li>Replicas on fenced or demoted brokers, brokers in controlled shutdown and failed log
 *       directories leave the ISR. The last in-sync replicas stay in it, because they have all
 *       acknowledged records. Damaged and outvoted logs leave it if an intact one remains.
 *   <li>If none of them is available, the first eligible leader that can lead replaces them.
 *       Without one, any replica does if unclean elections are allowed: records that only other
 *       replicas have are lost.
 *   <li>A reassignment completes when all added replicas are in sync, or all remaining ones if
 *       these are fewer than before, and a remaining replica can lead. It removes replicas only
 *       when all in-sync replicas have read their logs and found them equal, and those that remain
 *       span enough racks. It waits while replicas differ without a majority.
 *   <li>The leader is kept if possible. Otherwise the first in-sync replica that can lead is
 *       elected. A broker that is demoted or in controlled shutdown still leads if no other replica
 *       can.
 *   <li>While the ISR is smaller than {@code min.insync.replicas}, or spans fewer racks than {@code
 *       ritsem.min.insync.racks}, the replicas that leave it are eligible leaders (KIP-966).
 * </ol>
 */
final class NextPartitionRegistration {
  private final ClusterImage image;
  private final PartitionRegistration before;
  private final int minInSyncReplicas;
  private final InSyncRacks racks;
  private List<BrokerId> replicas;
  private List<BrokerId> isr;

  /** The replicas that have all committed records: the ISR before, and the eligible leaders. */
  private List<BrokerId> complete;

  // The next PartitionRecovery.
  private List<BrokerId> candidates;
  private int emptied;
  private boolean comparing;
  private List<LogReport> reports;
  private long deletedBefore;
  private @Nullable OffsetRange lost;
  private @Nullable ContentDifference difference;
  private boolean electedUncleanly;

  /** The replicas that have just read their logs for a comparison. */
  private List<BrokerId> compared = List.of();

  private List<BrokerId> adding;
  private List<BrokerId> removing;
  private List<OfflineReplica> offline;
  private boolean preferredFirst;
  private boolean uncleanAllowed;
  private boolean lossAccepted;

  /**
   * @param image with the state of the brokers
   * @param minInSyncReplicas of the topic
   */
  NextPartitionRegistration(
      ClusterImage image, PartitionRegistration before, int minInSyncReplicas, InSyncRacks racks) {
    // Each rack that a commit needs is a replica, too.
    this.minInSyncReplicas = Math.max(minInSyncReplicas, racks.minimum());
    this.racks = racks;
    this.image = image;
    this.before = before;
    this.replicas = before.replicas();
    this.isr = before.isr();
    this.complete = only(before.replicas(), before::isComplete);
    this.candidates = before.recovery().candidates();
    this.emptied = before.recovery().emptied();
    this.comparing = before.recovery().comparing();
    this.reports = before.recovery().reports();
    this.deletedBefore = before.recovery().deletedBefore();
    this.lost = before.recovery().lost();
    this.difference = before.recovery().difference();
    this.adding = before.addingReplicas();
    this.removing = before.removingReplicas();
    this.offline = before.offlineReplicas();
  }

  /**
   * Sets the ISR that the leader proposes. A leader with enough replicas commits without the
   * candidates.
   */
  NextPartitionRegistration withIsr(List<BrokerId> proposed) {
    isr = proposed;
    candidates = hasEnoughInSync() ? List.of() : candidates;
    return this;
  }

  /** Sets other replicas, and removes former replicas from the ISR. */
  NextPartitionRegistration withReplicas(
      List<BrokerId> proposed, List<BrokerId> added, List<BrokerId> removed) {
    replicas = proposed;
    isr = only(isr, proposed::contains);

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

  /** The replica on a broker may have lost its newest records, so it is no longer complete. */
  NextPartitionRegistration withLossOn(BrokerId broker, RecordLoss loss) {
    if (replicas.size() > 1) {
      becomeCandidate(broker);
    }
    if (loss == RecordLoss.ALL && candidates.contains(broker)) {
      boolean wasAmongTheLast =
          complete.size() + candidates.indexOf(broker) + emptied < requiredInSync();
      emptied += wasAmongTheLast ? 1 : 0;
      candidates = without(candidates, broker);
    }
    if (comparing && (candidates.isEmpty() || isEndUnknown())) {
      // All replicas that had the committed records have new disks, so any other may be the best.
      candidates = only(byRecords(), id -> !adding.contains(id));
      emptied = requiredInSync();
      lost = OffsetRange.startingAt(0);
    } else if (loss == RecordLoss.ALL && replicas.size() == 1) {
      lost = OffsetRange.startingAt(0);
    }
    return this;
  }

  private void becomeCandidate(BrokerId broker) {
    if (!complete.contains(broker)) {
      return;
    }
    complete = without(complete, broker);
    candidates = Stream.concat(Stream.of(broker), without(candidates, broker).stream()).toList();
    if (complete.isEmpty()) {
      comparing = true;
    } else {
      isr = isr.equals(List.of(broker)) ? complete : without(isr, broker);
    }
  }

  /** Replaces the report of a replica. */
  NextPartitionRegistration withReport(LogReport report) {
    LogReport old = before.recovery().reportOf(report.broker());
    if (report.isShort()
        && (old == null || !old.covers(report.brokerEpoch(), report.endOffset()))) {
      becomeCandidate(report.broker());
    }
    boolean accepted =
        old != null
            && old.lossAccepted()
            && old.damaged().containsAll(report.damaged())
            && (report.diverged() == null || report.diverged().equals(old.diverged()));
    reports =
        Stream.concat(
                reports.stream().filter(other -> !other.broker().equals(report.broker())),
                Stream.of(report.withLossAccepted(accepted)))
            .toList();
    return this;
  }

  /** Sets the result of a comparison under this leader. */
  NextPartitionRegistration withDigests(ComparedDigests digests, BrokerId leader) {
    difference = ContentDifference.after(digests, before, leader);
    // After a change of the reassignment, the replicas that remain may have been read long before.
    compared = digests.removing().equals(removing) ? digests.replicas() : List.of();
    return this;
  }

  /** An operator gives up the records that no available replica has. */
  NextPartitionRegistration acceptingLoss() {
    uncleanAllowed = true;
    lossAccepted = true;
    BrokerId leader = before.leader();
    if (leader != null) {
      difference =
          difference == null || difference.outvoted()
              ? difference
              : difference.decidedFor(leader, replicas);
      lost = null;
      reports = reports.stream().map(report -> report.withLossAccepted(true)).toList();
    }
    return this;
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
    if (comparing) {
      compareLogs();
    }
    if (!comparing) {
      dropUnavailable();
      replaceUnavailableIsr();
      dropOutvoted();
      dropDamaged();
      completeReassignment();
    }
    BrokerId leader = comparing ? null : elect();
    if (isr.isEmpty()) {
      // A reassignment removed all in-sync replicas, which callers allow only with unclean
      // elections. The ISR must not be empty, so the first remaining replica becomes its member.
      chooseUncleanly(replicas.get(0));
    }
    List<BrokerId> eligible = eligibleLeaders();
    boolean lacksRacks = racks.areTooFew(isr, replicas);
    PartitionRecovery recovery = recovery();
    boolean same =
        replicas.equals(before.replicas())
            && new HashSet<>(isr).equals(new HashSet<>(before.isr()))
            && eligible.equals(before.eligibleLeaders())
            && lacksRacks == before.lacksRacks()
            && recovery.equals(before.recovery())
            && adding.equals(before.addingReplicas())
            && removing.equals(before.removingReplicas())
            && offline.equals(before.offlineReplicas())
            && Objects.equals(leader, before.leader());
    return same
        ? Optional.empty()
        : Optional.of(
            before
                .next(replicas, isr, adding, removing, leader)
                .lackingRacks(lacksRacks)
                .with(
                    eligible,
                    recovery,
                    offline.stream().filter(one -> replicas.contains(one.broker())).toList()));
  }

  private PartitionRecovery recovery() {
    return new PartitionRecovery(
        only(candidates, id -> replicas.contains(id) && (comparing || !isr.contains(id))),
        comparing || !hasEnoughInSync() ? emptied : 0,
        comparing,
        reports.stream()
            .filter(
                report -> replicas.contains(report.broker()) && (comparing || report.isSuspect()))
            .toList(),
        electedUncleanly ? before.leaderEpoch() + 1 : before.recovery().uncleanEpoch(),
        deletedBefore,
        lost,
        difference == null ? null : difference.among(replicas),
        before.recovery().deletion());
  }

  /**
   * Ends the comparison when the candidates and all available replicas have reported. If the best
   * log may lack records that one of them has had, all other replicas must report, too.
   */
  private void compareLogs() {
    List<LogReport> current = currentReports();
    LogReport best = bestOf(current).orElse(null);
    OffsetRange missing =
        best == null ? null : LogSelection.missingFrom(best, isLastCandidate(best), current);
    List<BrokerId> silent = silentReplicas();
    if (best != null && silent.isEmpty()) {
      lost =
          isEndUnknown()
              ? OffsetRange.startingAt(best.endOffset())
              : missing == null ? lost : missing;
      choose(best.broker());
      long startOffset = LogSelection.startOffset(current);
      deletedBefore = startOffset > best.startOffset() ? startOffset : 0;
    } else if (!needsAllLogs()
        && comparedReplicas().equals(isr)
        && isr.stream().anyMatch(this::mayLead)) {
      // There is no other log to compare with.
      choose(isr.get(0));
    } else if (lossAccepted || (uncleanAllowed && silent.stream().noneMatch(this::isOnline))) {
      bestOf(current.stream().filter(report -> mayLead(report.broker())).toList())
          .map(LogReport::broker)
          .or(() -> byRecords().stream().filter(this::mayLead).findFirst())
          .ifPresent(this::chooseUncleanly);
    }
  }

  private Optional<LogReport> bestOf(List<LogReport> logs) {
    return LogSelection.best(logs, lastCandidates(), before.recovery().uncleanEpoch());
  }

  /**
   * Records may have been committed after an earlier candidate had left, but not after the last
   * ones. Their order means nothing once all of them have registered with new disks.
   */
  private List<BrokerId> lastCandidates() {
    return isEndUnknown()
        ? candidates
        : candidates.stream().limit(minInSyncReplicas - emptied).toList();
  }

  private boolean isLastCandidate(LogReport log) {
    return lastCandidates().contains(log.broker());
  }

  private boolean isEndUnknown() {
    return emptied >= requiredInSync();
  }

  private boolean needsAllLogs() {
    List<LogReport> current = currentReports();
    Optional<LogReport> best = bestOf(current);
    return best.filter(log -> LogSelection.mayLackRecords(log, isLastCandidate(log), current))
            .isPresent()
        || reports.stream()
            .filter(report -> report.isShort() && !current.contains(report))
            .anyMatch(report -> best.isEmpty() || candidates.contains(report.broker()));
  }

  private List<BrokerId> comparedReplicas() {
    boolean needsAll = needsAllLogs();
    return only(
        replicas,
        id ->
            isr.contains(id)
                || isOnline(id)
                || (isRegistered(id)
                    && (candidates.contains(id) || (needsAll && !adding.contains(id)))));
  }

  /** The replicas whose reports the comparison still needs. */
  List<BrokerId> silentReplicas() {
    List<LogReport> current = currentReports();
    return only(
        comparedReplicas(), id -> current.stream().noneMatch(report -> report.broker().equals(id)));
  }

  /** In the order of the replicas, so that the preferred leader wins among equal logs. */
  private List<LogReport> currentReports() {
    return replicas.stream()
        .flatMap(id -> reports.stream().filter(report -> report.broker().equals(id)))
        .filter(report -> before.isCurrent(report, BrokersImage.of(image)))
        .toList();
  }

  private boolean isRegistered(BrokerId replica) {
    return BrokersImage.of(image).find(replica) != null;
  }

  private void choose(BrokerId replica) {
    comparing = false;
    emptied = Math.min(emptied, requiredInSync() - 1);
    isr = List.of(replica);
    deletedBefore = 0;
    complete = isr;
  }

  private void chooseUncleanly(BrokerId replica) {
    choose(replica);
    candidates = List.of();
    emptied = 0;
    electedUncleanly = true;
  }

  private boolean hasEnoughInSync() {
    return isr.size() >= requiredInSync() && !racks.areTooFew(isr, replicas);
  }

  private int requiredInSync() {
    return Math.min(minInSyncReplicas, replicas.size());
  }

  private boolean isIntact(BrokerId replica) {
    return reports.stream()
        .noneMatch(report -> report.broker().equals(replica) && report.isDamaged());
  }

  /**
   * If all available members are damaged they stay, and repair each other while the partition
   * works.
   */
  private void dropDamaged() {
    List<BrokerId> intact = only(isr, this::isIntact);
    if (intact.stream().anyMatch(this::mayLead)) {
      isr = intact;
    }
  }

  /** An outvoted replica is no eligible leader either: it is about to set its records aside. */
  private void dropOutvoted() {
    List<BrokerId> agreeing = only(isr, id -> !isOutvoted(id));
    if (agreeing.stream().anyMatch(this::mayLead)) {
      isr = agreeing;
      complete = only(complete, id -> !isOutvoted(id));
    }
  }

  private boolean isOutvoted(BrokerId replica) {
    return difference != null && difference.outvoted() && difference.differing().contains(replica);
  }

  private List<BrokerId> eligibleLeaders() {
    return hasEnoughInSync()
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
    List<BrokerId> able = only(replicas, id -> complete.contains(id) && mayLead(id));
    if (!able.isEmpty()) {
      isr = List.of(able.stream().filter(this::isIntact).findFirst().orElse(able.get(0)));
    } else if (uncleanAllowed) {
      byRecords().stream().filter(this::mayLead).findFirst().ifPresent(this::chooseUncleanly);
    }
  }

  private void completeReassignment() {
    if (adding.isEmpty() && removing.isEmpty()) {
      return;
    }
    List<BrokerId> origin = only(replicas, replica -> !adding.contains(replica));
    List<BrokerId> target = only(replicas, replica -> !removing.contains(replica));
    List<BrokerId> staying = only(isr, replica -> !removing.contains(replica));
    if (isr.containsAll(PartitionRegistration.awaitedInIsr(replicas, adding, removing))
        && (removing.isEmpty()
            ? !isDisputed()
            : areProvenEqual() && racks.sufficeFor(staying, origin, target))
        && staying.stream().anyMatch(id -> mayLead(id) && isIntact(id))
        && reports.stream()
            .noneMatch(report -> removing.contains(report.broker()) && report.keepsLastCopy())) {
      replicas = target;
      isr = staying;
      adding = List.of();
      removing = List.of();
    }
  }

  /** Added replicas have copied the leader, so their votes must not settle a dispute. */
  private boolean isDisputed() {
    return difference != null && !difference.outvoted();
  }

  /** Otherwise a removed replica might have the only intact copy, although nobody knows yet. */
  private boolean areProvenEqual() {
    return compared.containsAll(isr)
        && (difference == null
            || (difference.outvoted() && removing.containsAll(difference.differing())));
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
            only(candidates, replicas::contains),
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
