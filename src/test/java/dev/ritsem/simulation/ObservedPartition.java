package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.KeyValueState;
import dev.ritsem.simulation.invariant.ReplicaSight;
import dev.ritsem.simulation.invariant.ScannedReplica;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One partition as the checker knows it: its committed log, and what the disks contain of it. */
final class ObservedPartition {
  private final CommittedLog log;
  private final Map<BrokerId, Machine> machines;
  private final SimulatedDisk tier;
  private final SegmentScanner tierScanner;
  private final Map<BrokerId, SegmentScanner> scanners = new TreeMap<>();

  /**
   * The disks from which a fault has taken bytes, with the end of their logs at that time. The
   * batches before it may still be committed, because the replica may have confirmed them.
   */
  private final Map<BrokerId, Long> harmedBefore = new TreeMap<>();

  /** The number of segments that the last open log of a harmed replica had. */
  private record OpenLog(Life process, int segmentCount) {}

  private final Map<BrokerId, OpenLog> openLogs = new TreeMap<>();

  private final BitSet harmedInTier = new BitSet();

  /** The highest offset at which each replica's files began when a fault hit its disk. */
  private final Map<BrokerId, Long> localStarts = new TreeMap<>();

  /** The newest epoch in which each broker was seen to lead. */
  private final Map<BrokerId, Integer> ledEpochs = new TreeMap<>();

  /** The highest offset before which a client has been told that all records are deleted. */
  private long deletedBefore;

  private boolean lossAccepted;
  private boolean isDeleted;

  /** The size of the objects before an unclean election, which remain until they expire. */
  private long abandonedBytes;

  ObservedPartition(
      CommittedLog log,
      Map<BrokerId, Machine> machines,
      List<Path> logDirectories,
      SimulatedDisk tier) {
    this.tier = tier;
    this.tierScanner =
        new SegmentScanner(
            log, List.of(SimulatedTier.directoryOf(log.partition().topicId())), new Forgeries());
    this.log = log;
    this.machines = machines;
    machines.forEach((broker, machine) ->
        scanners.put(broker, new SegmentScanner(log, logDirectories, machine.forgeries())));
  }

  CommittedLog log() {
    return log;
  }

  TopicIdPartition id() {
    return log.partition();
  }

  /** Whether only brokers write to it. */
  boolean isInternal() {
    return SystemTopics.hasStateOfBrokers(id().topic());
  }

  /** Whether its topic is deleted, but can be undeleted. */
  boolean isDeleted() {
    return isDeleted;
  }

  void setDeleted(boolean deleted) {
    isDeleted = deleted;
    scanners.values().forEach(scanner -> scanner.setDeleted(deleted));
  }

  SegmentScanner scanner(BrokerId broker) {
    return Objects.requireNonNull(scanners.get(broker));
  }

  private SimulatedDisk disk(BrokerId broker) {
    return Objects.requireNonNull(machines.get(broker)).disk();
  }

  ScannedReplica files(BrokerId broker) {
    return scanner(broker).scan(disk(broker));
  }

  String describeDamaged(BrokerId broker) {
    return scanner(broker).describeDamaged(disk(broker));
  }

  /**
   * The segments with committed records that are not durable, in log directories with a clean mark.
   */
  List<Path> unflushedButMarkedClean(BrokerId broker) {
    SimulatedDisk disk = disk(broker);
    SimulatedDisk durable = disk.durableCopy();
    return scanner(broker).segmentsWithCommitted(disk).stream()
        .filter(file ->
            disk.exists(
                Objects.requireNonNull(file.getParent()).resolveSibling(".kafka_cleanshutdown")))
        .filter(file -> !file.toString().contains(".dirty-trash/"))
        .filter(file ->
            !durable.exists(file)
                || !Arrays.equals(
                    SegmentScanner.content(disk, file), SegmentScanner.content(durable, file)))
        .toList();
  }

  CrashSurvivors survivors(BrokerId broker, SimulatedDisk disk) {
    return new CrashSurvivors(log, scanner(broker), disk);
  }

  /** Whether a running broker would go on appending to a file that has no name. */
  boolean losesActiveSegment(DamageTrial damage) {
    SegmentScanner scanner = scanner(damage.victim().id());
    long activeBaseOffset = scanner.activeBaseOffset(damage.before());
    return scanner.segments(damage.before()).stream()
        .anyMatch(
            file -> SegmentScanner.baseOffsetOf(file) == activeBaseOffset && damage.unlinks(file));
  }

  ScannedReplica tierFiles() {
    return tierScanner.scan(tier);
  }

  /** The size of the partition's objects in the tier. */
  long tierBytes() {
    return tierScanner.segments(tier).stream()
        .mapToLong(file -> SegmentScanner.content(tier, file).length)
        .sum();
  }

  long abandonedTierBytes() {
    return abandonedBytes;
  }

  /** A replica has the records in the tier as if they were on its disk. */
  ReplicaSight sight(BrokerId broker) {
    ScannedReplica files = files(broker);
    if (log.isCompacted() && !harmedBefore.containsKey(broker) && !files.garbage().isEmpty()) {
      // The forgeries on this disk were repaired; see acceptMovedBatches.
      files = scanner(broker).acceptingMovedBatches().scan(disk(broker));
    }
    files.intact().or(tierFiles().intact());
    Long harmed = harmedBefore.get(broker);
    if (harmed != null
        && files.intact().length() > harmed
        && defect(files, log.deletableBefore()) == null
        && !hasUnknownSegments(broker)) {
      harmedBefore.remove(broker);
      openLogs.remove(broker);
    }
    BitSet lostInTier = log.requiredFrom(log.deletableBefore());
    lostInTier.and(harmedInTier);
    lostInTier.andNot(files.intact());
    return new ReplicaSight(
        broker, files, harmedBefore.containsKey(broker) || !lostInTier.isEmpty());
  }

  void noteOpenLog(BrokerId broker, LogView view) {
    if (harmedBefore.containsKey(broker)) {
      openLogs.put(
          broker,
          new OpenLog(Life.of(Objects.requireNonNull(machines.get(broker))), view.segmentCount()));
    }
  }

  /** Files from a backup are no part of a running log, even if they have all its records. */
  private boolean hasUnknownSegments(BrokerId broker) {
    OpenLog open = openLogs.get(broker);
    return open != null
        && open.process().continues()
        && scanner(broker).segments(disk(broker)).size() > open.segmentCount();
  }

  /**
   * A fault is about to damage an object. That harms each replica that relies on it, also one that
   * starts over later.
   */
  void harmTier(OffsetRange offsets) {
    harmedInTier.set((int) offsets.from(), (int) offsets.to());
  }

  /** A fault is about to hit a disk, and may bring back segments that the replica has deleted. */
  void noteLocalStart(BrokerId broker, SimulatedDisk disk) {
    scanner(broker).segments(disk).stream()
        .mapToLong(SegmentScanner::baseOffsetOf)
        .min()
        .ifPresent(start -> localStarts.merge(broker, start, Math::max));
  }

  /** Whether a replica had deleted a record before a fault, whatever its disk has now. */
  boolean hasDeleted(BrokerId broker, long offset) {
    return offset < localStarts.getOrDefault(broker, 0L);
  }

  /** Whether an object that a fault has damaged is not replaced yet. */
  boolean hasDamagedObject() {
    return !damagedInTierFrom(log.deletableBefore()).isEmpty();
  }

  /** The offsets whose object is damaged, and for which a DeleteRecords request has failed. */
  BitSet halfDeletedDamage() {
    return damagedInTierFrom(deletedBefore).get(0, (int) log.deletionRequestedBefore());
  }

  private BitSet damagedInTierFrom(long offset) {
    BitSet lost = log.requiredFrom(offset);
    lost.and(harmedInTier);
    lost.andNot(tierFiles().intact());
    return lost;
  }

  /** An idle leader can take its role, commit the appends that waited, and resign in one action. */
  boolean hasLedUnseen(BrokerId broker, LogView view, PartitionRegistration registration) {
    return hasNewCommits(view, registration) && isKnownToLead(broker, view.latestEpoch());
  }

  /** Whether a log has committed records that the checker does not know, and has not given up. */
  boolean hasNewCommits(LogView view, PartitionRegistration registration) {
    return !lossAccepted
        && registration.recovery().uncleanEpoch() == 0
        && view.highWatermark() > log.endOffset();
  }

  /** A fault is about to take bytes from a disk. */
  void harm(BrokerId broker) {
    long end = log.endOffset();
    for (StoredBatch batch : files(broker).uncommitted()) {
      end = batch.baseOffset() == end ? batch.nextOffset() : end;
    }
    harmedBefore.merge(broker, end, Math::max);
  }

  /**
   * Compaction moves batches too, and can put one just where a misdirected write once had it. Such
   * a batch is right if it is in order, and if the log lacks no record that it must have.
   */
  void acceptMovedBatches() {
    if (log.isCompacted()) {
      for (BrokerId broker : machines.keySet()) {
        scanner(broker).acceptMovedBatches();
      }
    }
  }

  /** The operator is going to request an unclean election. */
  void acceptLoss() {
    lossAccepted = true;
  }

  /**
   * Gives up the committed records after those in a replica's files, once per accepted loss;
   * returns whether one was accepted.
   */
  boolean loseAllAfterEndOf(BrokerId elected) {
    if (!lossAccepted) {
      return false;
    }
    lossAccepted = false;
    abandonedBytes = tierBytes();
    long divergesAt =
        files(elected).uncommitted().stream()
            .mapToLong(StoredBatch::baseOffset)
            .min()
            .orElse(Long.MAX_VALUE);
    log.truncate(Math.min(divergesAt, scanner(elected).endOffset(disk(elected))));
    scanners.values().forEach(SegmentScanner::forget);
    tierScanner.forget();
    return true;
  }

  void beginsToLead(BrokerId broker, int leaderEpoch) {
    ledEpochs.put(broker, leaderEpoch);
  }

  boolean isKnownToLead(BrokerId broker, int leaderEpoch) {
    return ledEpochs.getOrDefault(broker, -1) == leaderEpoch;
  }

  void deleted(long beforeOffset) {
    deletedBefore = Math.max(deletedBefore, beforeOffset);
  }

  long deletedBefore() {
    return deletedBefore;
  }

  /**
   * The batch that a leader commits next: from its disk, or from another one if that copy is
   * damaged.
   */
  StoredBatch nextBatch(BrokerId leader, LogView view) {
    StoredBatch own = findNext(leader, leader);
    if (own != null) {
      return own;
    }
    for (BrokerId other :
        harmedBefore.containsKey(leader) ? machines.keySet() : Set.<BrokerId>of()) {
      StoredBatch copy = findNext(other, leader);
      if (copy != null && copy.leaderEpoch() == view.epochAt(copy.baseOffset())) {
        return copy;
      }
    }
    throw new AssertionError(
        "the leader %s of %s has the high watermark %d, but no batch at offset %d: %s"
            .formatted(leader, log, view.highWatermark(), log.endOffset(), files(leader)));
  }

  /** A leader writes to its open file, even if a backup of a deleted topic has taken its name. */
  private @Nullable StoredBatch findNext(BrokerId broker, BrokerId leader) {
    return harmedBefore.containsKey(leader) && scanner(broker).holdsOtherTopic(disk(broker))
        ? null
        : scanner(broker).findNext(disk(broker));
  }

  /** How files differ from the committed log from an offset on; null if they do not. */
  @Nullable String defect(ScannedReplica files, long logStartOffset) {
    BitSet missing = log.requiredFrom(logStartOffset);
    missing.andNot(files.intact());
    if (!missing.isEmpty()) {
      return "offset " + missing.nextSetBit(0) + " is missing";
    }
    if (files.garbage().stream().anyMatch(garbage -> garbage.afterOffset() >= logStartOffset)) {
      return "it has unreadable bytes";
    }
    return KeyValueState.difference(log, files.intact(), logStartOffset);
  }
}
