package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.backup.restore.SavedBatches;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.link.MirrorStop;
import dev.ritsem.broker.metadata.link.MirrorStop.Reason;
import dev.ritsem.broker.metadata.link.RestoreDecisions;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.KeyValueState;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checker of one mirror partition. It compares the disks with the committed log of the source,
 * and believes nothing that the link reports about itself.
 */
final class ObservedMirror {
  /** Far more than any simulation writes. */
  private static final long OFFSETS_MAX = 1 << 20;

  private final Cluster cluster;
  private final TopicIdPartition id;
  private final CommittedLog source;

  /** The source's batches that an unclean election has taken away. */
  private final List<StoredBatch> lostAtSource = new ArrayList<>();

  private List<StoredBatch> seenAtSource = List.of();
  private final Map<String, Integer> checkedFiles = new HashMap<>();
  private long committedEnd;

  /** Where the markers of a promotion begin, which expire like any record. */
  private long firstOwnOffset = Long.MAX_VALUE;

  /** The one broker on which faults may alter its files. */
  private @Nullable BrokerId damaged;

  ObservedMirror(Cluster cluster, TopicIdPartition id, CommittedLog source) {
    this.cluster = cluster;
    this.id = id;
    this.source = source;
  }

  CommittedLog source() {
    return source;
  }

  TopicId sourceId() {
    return source.partition().topicId();
  }

  boolean exists() {
    return TopicsImage.of(cluster.observer().image()).find(id.topicId()) != null;
  }

  private TopicImage topic() {
    return Objects.requireNonNull(TopicsImage.of(cluster.observer().image()).find(id.topicId()));
  }

  private PartitionRegistration registration() {
    return topic().partitions().get(id.partition());
  }

  boolean isPromoted() {
    return MirrorTopics.linkOf(topic()).isEmpty();
  }

  Optional<MirrorStop> stop() {
    return Objects.requireNonNull(
            LinksImage.of(cluster.observer().image()).mirrors().get(id.topicId()))
        .stopped()
        .stream()
        .filter(stop -> stop.partition() == id.partition())
        .findFirst();
  }

  /** Called before the source's log is truncated. */
  void rememberSource() {
    seenAtSource = List.copyOf(source.batches());
  }

  void sourceLostRecords() {
    seenAtSource.stream().filter(batch -> !source.contains(batch)).forEach(lostAtSource::add);
  }

  /** Looks at a process that is about to report, and may end before the next check. */
  void look(BrokerProcess process) {
    Partition replica = process.replicas().find(id.topicId(), id.partition());
    LogView log = replica == null ? null : replica.view().log();
    if (log != null) {
      committedEnd = Math.max(committedEnd, log.highWatermark());
    }
  }

  /** The highest high watermark that any replica has had. */
  long committedEnd() {
    for (BrokerId broker : cluster.brokers()) {
      logOn(broker).ifPresent(log -> committedEnd = Math.max(committedEnd, log.highWatermark()));
    }
    return committedEnd;
  }

  private Optional<PartitionView> viewOn(BrokerId broker) {
    return cluster.isRunning(broker)
        ? Optional.ofNullable(cluster.process(broker).replicas().find(id.topicId(), id.partition()))
            .map(Partition::view)
        : Optional.empty();
  }

  private Optional<LogView> logOn(BrokerId broker) {
    return viewOn(broker).map(PartitionView::log);
  }

  /** Returns the end of the source, which a switch has found final. */
  long checkHasEverything() {
    require(
        committedEnd() >= source.endOffset() && !source.hasOpenTransaction(),
        "SwitchIsExact",
        "it is committed up to %d, and its source is %s up to %d"
            .formatted(
                committedEnd,
                source.hasOpenTransaction() ? "open" : "committed",
                source.endOffset()));
    return source.endOffset();
  }

  /** A batch that the source has lost, from a backup that is older than this checker. */
  void allow(Collection<StoredBatch> lost) {
    lost.stream().filter(batch -> !lostAtSource.contains(batch)).forEach(lostAtSource::add);
  }

  /** A replica that has not exactly the restored batches, apart from compaction and retention. */
  @Nullable String differenceFrom(List<StoredBatch> saved, long startOffset, long endOffset) {
    for (BrokerId broker : registration().replicas()) {
      LogView log = logOn(broker).orElseThrow();
      List<StoredBatch> copied =
          batchesOn(cluster.machine(broker).disk()).stream()
              .filter(batch -> !isOwn(batch))
              .toList();
      boolean hasAll =
          source.isCompacted()
              || saved.stream()
                  .allMatch(batch ->
                      batch.nextOffset() <= log.logStartOffset() || copied.contains(batch));
      if (!hasAll
          || log.logEndOffset() < endOffset
          || log.logStartOffset() < startOffset
          || copied.stream().anyMatch(batch -> batch.nextOffset() > endOffset)) {
        return "RestoreIsAtomic: %s on broker %s has %d batches from offset %d to %d, and the point %d from %d to %d"
            .formatted(
                id.topicPartition(),
                broker,
                copied.size(),
                log.logStartOffset(),
                log.logEndOffset(),
                saved.size(),
                startOffset,
                endOffset);
      }
    }
    return null;
  }

  void checkSourceEndsAt(long offset) {
    require(
        source.endOffset() == offset,
        "SwitchIsExact",
        "its source has grown from %d to %d".formatted(offset, source.endOffset()));
  }

  boolean isHitBy(DamageTrial damage) {
    return damage.changed().stream()
        .anyMatch(file -> file.toString().contains("/" + id.topicPartition()));
  }

  /**
   * Whether another replica would keep all records, even if it lost power. See {@link
   * Exclusion#UNCOMMITTED_RECORDS} for why the uncommitted ones count.
   */
  boolean survives(DamageTrial damage) {
    BrokerId victim = damage.victim().id();
    BitSet held = offsetsIn(batchesOn(damage.before()));
    return (damaged == null || damaged.equals(victim))
        && registration().replicas().stream()
            .filter(broker -> !broker.equals(victim))
            .map(broker -> offsetsIn(batchesOn(cluster.machine(broker).disk().durableCopy())))
            .anyMatch(copies -> held.stream().allMatch(copies::get));
  }

  /** Whether other replicas have the records that a broker has not flushed. */
  boolean survivesPowerLoss(BrokerId victim) {
    SimulatedDisk disk = cluster.machine(victim).disk();
    BitSet lost = offsetsIn(batchesOn(disk)).get(0, (int) committedEnd());
    lost.andNot(offsetsIn(batchesOn(disk.durableCopy())));
    registration().replicas().stream()
        .filter(broker -> !broker.equals(victim) && !broker.equals(damaged))
        .forEach(broker -> lost.andNot(offsetsIn(batchesOn(cluster.machine(broker).disk()))));
    return lost.isEmpty();
  }

  void take(DamageTrial damage) {
    damaged = damage.victim().id();
  }

  private static BitSet offsetsIn(List<StoredBatch> batches) {
    BitSet offsets = new BitSet();
    batches.stream()
        .flatMap(batch -> batch.records().stream())
        // No checksum covers a base offset, so a flipped bit can give it any value.
        .filter(record -> record.offset() >= 0 && record.offset() < OFFSETS_MAX)
        .forEach(record -> offsets.set((int) record.offset()));
    return offsets;
  }

  private List<StoredBatch> batchesOn(SimulatedDisk disk) {
    return segments(disk).stream()
        .flatMap(file -> batchesIn(SegmentScanner.content(disk, file)).stream())
        .toList();
  }

  void check() {
    long committed = committedEnd();
    if (isPromoted()) {
      // Its retention goes on after the source's topic is deleted.
      cluster.observer().expire(source);
    } else {
      // So does the compaction of any mirror.
      source.expireDeletions(cluster.observer().latestClockMs());
    }
    for (BrokerId broker : cluster.brokers()) {
      // A power loss can tear a header, which the recovery then cuts off.
      boolean isTrusted = !broker.equals(damaged) && logOn(broker).isPresent();
      for (Path file : isTrusted ? segments(cluster.machine(broker).disk()) : List.<Path>of()) {
        byte[] bytes = SegmentScanner.content(cluster.machine(broker).disk(), file);
        if (!Objects.equals(
            checkedFiles.put(broker + ":" + file, Arrays.hashCode(bytes)),
            Arrays.hashCode(bytes))) {
          batchesIn(bytes).forEach(batch -> check(broker, batch));
        }
      }
      logOn(broker)
          .ifPresent(log ->
              require(
                  Math.min(log.logStartOffset(), firstOwnOffset) <= source.deletableBefore(),
                  "MirrorLosesNothing",
                  "broker %s starts at %d".formatted(broker, log.logStartOffset())));
      viewOn(broker)
          .filter(view ->
              view.role() == Role.LEADER
                  && view.leaderEpoch() == registration().leaderEpoch()
                  && cluster.scenario().sparesDisks())
          .map(PartitionView::log)
          .ifPresent(log ->
              require(
                  log.logEndOffset() >= committed,
                  "MirrorLosesNothing",
                  "leader %s ends at %d, before %d"
                      .formatted(broker, log.logEndOffset(), committed)));
    }
    stop()
        .ifPresent(stop ->
            require(
                stop.reason() == Reason.DIVERGED
                    ? !lostAtSource.isEmpty() || !cluster.scenario().sparesDisks()
                    : stop.reason() == Reason.COMPACTED && source.isCompacted(),
                "MirrorStopsForAReason",
                stop.describe()));
  }

  /**
   * Does what {@code ritsem health} asks for if a power loss or damage has taken the end of the log
   * from all in-sync replicas, and another one keeps it. The link must copy those records again.
   */
  void acceptLostEnd() {
    ClusterScenario scenario = cluster.scenario();
    if ((damaged != null
            || (scenario.faults().contains(Fault.POWER_LOSS) && !scenario.flushBeforeAck()))
        && registration().recovery().reports().stream()
            .anyMatch(report -> report.diverged() != null && !report.lossAccepted())) {
      Operator.ask(cluster, new ElectLeaders(ElectionType.UNCLEAN, List.of(id.topicPartition())));
    }
  }

  private void check(BrokerId broker, StoredBatch batch) {
    if (isOwn(batch)) {
      firstOwnOffset = Math.min(firstOwnOffset, batch.baseOffset());
    }
    require(
        !isOwn(batch) || (isPromoted() && isAbort(batch)),
        "MirrorEpochsStayBelow",
        "broker %s has %s".formatted(broker, batch));
    require(isKnown(batch), "MirrorMatchesSource", "broker %s has %s".formatted(broker, batch));
  }

  private boolean isKnown(StoredBatch batch) {
    boolean fillsGap =
        (isAbort(batch) || batch.records().isEmpty())
            && batch.baseOffset() < source.deletableBefore();
    // A leader goes on committing until it hears of the deletion, but is no longer observed.
    boolean isUnobserved =
        !cluster.observer().exists(source.partition()) && batch.baseOffset() >= source.endOffset();
    return isUnobserved
        || (isOwn(batch) && isAbort(batch))
        || fillsGap
        || source.contains(batch)
        || lostAtSource.contains(batch);
  }

  private static boolean isOwn(StoredBatch batch) {
    return batch.leaderEpoch() >= Links.MIRROR_EPOCH_MIN;
  }

  private static boolean isAbort(StoredBatch batch) {
    return batch.kind() == StoredBatch.Kind.ABORT_MARKER;
  }

  private void require(boolean condition, String rule, String otherwise) {
    if (!condition) {
      throw new AssertionError("%s: %s: %s".formatted(rule, id.topicPartition(), otherwise));
    }
  }

  private List<Path> segments(SimulatedDisk disk) {
    return cluster.scenario().logDirectories().stream()
        .flatMap(
            directory -> filesIn(directory.resolve(id.topicPartition().toString()), disk).stream())
        .filter(SegmentScanner::isSegment)
        .toList();
  }

  /** A broker with an old image can still have an earlier mirror under the same name. */
  private List<Path> filesIn(Path directory, SimulatedDisk disk) {
    List<Path> files = disk.filesBelow(directory);
    boolean isOfAnother =
        files.stream()
            .map(Path::toString)
            .anyMatch(
                name -> name.endsWith(".journaled") && !name.endsWith(id.topicId() + ".journaled"));
    return isOfAnother ? List.of() : files;
  }

  /** With the producer IDs that they had before a restore. */
  private static List<StoredBatch> batchesIn(byte[] bytes) {
    List<StoredBatch> batches = new ArrayList<>();
    int at = 0;
    StoredBatch batch = StoredBatch.at(ByteBuffer.wrap(bytes), at);
    while (batch != null) {
      batches.add(
          StoredBatch.of(
              SavedBatches.withOriginalProducer(RecordBatch.at(ByteBuffer.wrap(bytes), at))));
      at += batch.sizeInBytes();
      batch = StoredBatch.at(ByteBuffer.wrap(bytes), at);
    }
    return batches;
  }

  /**
   * A mirror that no longer follows may begin with a gap of deleted records, which its log start
   * offset has not crossed. A promotion aborts the transactions whose markers it lacks.
   */
  private BitSet requiredOf(LogView log, List<StoredBatch> batches, long endOffset) {
    long firstCopied =
        batches.stream()
            .filter(batch -> batch.nextOffset() > log.logStartOffset() && source.contains(batch))
            .mapToLong(StoredBatch::baseOffset)
            .min()
            .orElse(endOffset);
    BitSet required =
        source.requiredFrom(
            Math.max(log.logStartOffset(), Math.min(firstCopied, source.deletableBefore())));
    Set<Long> ended = new HashSet<>();
    for (StoredBatch batch :
        isPromoted() && source.isCompacted()
            ? source.batches().reversed()
            : List.<StoredBatch>of()) {
      if (batch.kind() == StoredBatch.Kind.TRANSACTIONAL && !ended.contains(batch.producerId())) {
        required.clear((int) batch.baseOffset(), (int) batch.nextOffset());
      } else if (batch.kind() != StoredBatch.Kind.PLAIN && batch.baseOffset() < endOffset) {
        ended.add(batch.producerId());
      }
    }
    return required;
  }

  /** What is not as it must be after the last fault; null if nothing. */
  @Nullable String obstacle() {
    PartitionRegistration registration = registration();
    if (registration.leader() == null
        || !registration.isr().containsAll(registration.replicas())
        || registration.recovery().difference() != null) {
      return "%s is %s".formatted(id.topicPartition(), registration);
    }
    return registration.replicas().stream()
        .flatMap(broker ->
            Stream.ofNullable(defectOn(broker))
                .map(
                    defect -> "%s on broker %s: %s".formatted(id.topicPartition(), broker, defect)))
        .findFirst()
        .orElse(null);
  }

  private @Nullable String defectOn(BrokerId broker) {
    LogView log = logOn(broker).orElse(null);
    if (log == null) {
      return "it is offline";
    }
    boolean follows =
        !isPromoted()
            && !RestoreDecisions.isBeingRestored(topic())
            && stop().isEmpty()
            && cluster.observer().exists(source.partition());
    List<StoredBatch> batches = batchesOn(cluster.machine(broker).disk());
    if (log.highWatermark() < log.logEndOffset()
        || (follows && log.logEndOffset() != source.endOffset())) {
      return "it is committed up to %d of %d, and its source up to %d"
          .formatted(log.highWatermark(), log.logEndOffset(), source.endOffset());
    }
    if ((isPromoted() || follows) && log.lastStableOffset() < log.highWatermark()) {
      return "a transaction is open from offset " + log.lastStableOffset();
    }
    if (follows && batches.stream().anyMatch(lostAtSource::contains)) {
      return "MirrorMatchesSource: it continues behind records that its source has lost";
    }
    if (broker.equals(damaged)
        && !batches.stream()
            .filter(batch -> batch.nextOffset() > log.logStartOffset())
            .allMatch(this::isKnown)) {
      return "MirrorMatchesSource: it keeps a forged batch";
    }
    BitSet present = offsetsIn(batches);
    int end =
        (int)
            batches.stream()
                .filter(batch -> batch.leaderEpoch() < Links.MIRROR_EPOCH_MIN)
                .mapToLong(StoredBatch::nextOffset)
                .max()
                .orElse(0);
    BitSet missing = requiredOf(log, batches, end);
    missing.andNot(present);
    if (!missing.get(0, end).isEmpty()) {
      return "MirrorMatchesSource: offset %d is missing".formatted(missing.nextSetBit(0));
    }
    String difference =
        follows ? KeyValueState.difference(source, present, log.logStartOffset()) : null;
    return difference == null ? null : "MirrorMatchesSource: " + difference;
  }
}
