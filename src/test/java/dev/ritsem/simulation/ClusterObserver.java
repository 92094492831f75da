package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaStatus;
import dev.ritsem.simulation.BrokerService.AtOffset;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.CommittedLog.Cleanup;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.ReplicaSight;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The checker of a cluster simulation, which reports all events to the invariants. It takes the
 * high watermarks from the leaders and the records from the disks. The metadata only tell it which
 * partitions exist and where their replicas are; nothing in them excuses a loss that the operator
 * has not accepted.
 */
final class ClusterObserver {
  private final List<Invariant> invariants;
  private final ClusterScenario scenario;
  private final Scheduler scheduler;
  private final Map<BrokerId, Machine> machines;
  private final SimulatedTier tier;

  private final ClusterMutation mutation;

  /** The partitions of the committed metadata. */
  private final Map<TopicIdPartition, ObservedPartition> partitions = new LinkedHashMap<>();

  /** The logs of the replicas that were leaders after their last action. */
  private final IdentityHashMap<ReplicaHandle, Log> leading = new IdentityHashMap<>();

  private ClusterImage image = ClusterImage.EMPTY;
  private final List<ClusterImage> images = new ArrayList<>();
  private int leaderships;

  ClusterObserver(
      List<Invariant> invariants,
      ClusterScenario scenario,
      Scheduler scheduler,
      Map<BrokerId, Machine> machines,
      SimulatedTier tier,
      ClusterMutation mutation) {
    this.tier = tier;
    this.mutation = mutation;
    this.invariants = invariants;
    this.scenario = scenario;
    this.scheduler = scheduler;
    this.machines = machines;
    if (!scenario.sparesDisks()) {
      invariants.forEach(Invariant::disksMayLoseData);
    }
  }

  /** The entries that the controller has committed. */
  ClusterImage image() {
    return image;
  }

  List<ObservedPartition> partitions() {
    return List.copyOf(partitions.values());
  }

  /** The partitions that clients produce to; the others belong to internal topics. */
  List<ObservedPartition> clientPartitions() {
    return partitions.values().stream().filter(partition -> !partition.isInternal()).toList();
  }

  /** Null if the segment's topic is deleted. */
  @Nullable ObservedPartition partitionOf(RemoteLogSegmentMetadata segment) {
    var id = segment.topicIdPartition();
    return partitions.get(
        new TopicIdPartition(WireIds.topicId(id.topicId()), id.topic(), id.partition()));
  }

  CommittedLog logOf(TopicIdPartition partition) {
    return Objects.requireNonNull(partitions.get(partition)).log();
  }

  boolean exists(TopicIdPartition partition) {
    return partitions.containsKey(partition);
  }

  PartitionRegistration registration(ObservedPartition partition) {
    return Objects.requireNonNull(registration(image, partition.id()));
  }

  private static @Nullable PartitionRegistration registration(
      ClusterImage image, TopicIdPartition id) {
    TopicImage topic = DeletedTopicsImage.findUnpurged(image, id.topicId());
    return topic == null ? null : topic.partition(id.partition());
  }

  /** How often a replica has begun to lead. */
  int leaderships() {
    return leaderships;
  }

  // Metadata.

  void metadataCommitted(BrokerId writer, ClusterImage committed) {
    invariants.forEach(invariant -> invariant.metadataCommitted(writer, committed));
    if (committed.version() > image.version()) {
      ClusterImage before = image;
      images.add(before);
      image = committed;
      partitions
          .keySet()
          .removeIf(id ->
              mutation.undeletes()
                  ? registration(image, id) == null
                  : TopicsImage.of(image).find(id.topicId()) == null);
      partitions.values().forEach(this::followDeletion);
      TopicsImage.of(image).all().stream()
          .filter(topic -> !mutation.checksItself(topic))
          .forEach(this::observe);
      partitions.values().forEach(partition -> applyAcceptedLoss(partition, before));
    }
  }

  private void followDeletion(ObservedPartition partition) {
    boolean isDeleted = TopicsImage.of(image).find(partition.id().topicId()) == null;
    partition.setDeleted(isDeleted);
    if (isDeleted
        && TopicsImage.of(image).find(partition.id().topic()) != null
        && Exclusion.REUSED_NAME.applies()) {
      partition.log().mayAbortBefore(registration(partition).leaderEpoch());
    }
  }

  /** An unclean election excuses a loss only if the operator has requested it. */
  private void applyAcceptedLoss(ObservedPartition partition, ClusterImage before) {
    PartitionRegistration old = registration(before, partition.id());
    PartitionRegistration now = registration(partition);
    if (old != null
        && now.recovery().uncleanEpoch() > old.recovery().uncleanEpoch()
        && partition.loseAllAfterEndOf(now.isr().get(0))) {
      invariants.forEach(invariant -> invariant.lossAccepted(partition.log()));
    }
  }

  /** All images before the current one. */
  List<ClusterImage> earlierImages() {
    return Collections.unmodifiableList(images);
  }

  private void observe(TopicImage topic) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      partitions.computeIfAbsent(
          new TopicIdPartition(topic.id(), topic.name(), number),
          id ->
              new ObservedPartition(
                  new CommittedLog(id, cleanupOf(topic), scenario.horizons()),
                  machines,
                  scenario.logDirectories(),
                  tier.finished()));
    }
  }

  /** An internal topic may be compacted, but never loses records by age or size. */
  private Cleanup cleanupOf(TopicImage topic) {
    return SystemTopics.hasStateOfBrokers(topic.name())
        ? new Cleanup("compact".equals(topic.configs().get("cleanup.policy")), -1, -1)
        : scenario.cleanup();
  }

  void metadataApplied(BrokerId broker, ClusterImage applied) {
    invariants.forEach(invariant -> invariant.metadataApplied(broker, applied));
  }

  void writerCommitted(BrokerId writer, int life, int epoch) {
    invariants.forEach(invariant -> invariant.writerCommitted(writer, life, epoch));
  }

  // Replicas.

  /** After each action of a broker's process. */
  void look(BrokerId broker, ReplicaHandle replica) {
    ObservedPartition partition = partitions.get(replica.id());
    if (partition == null) {
      return;
    }
    ReplicaStatus status = replica.status();
    Log open = status.log();
    boolean leads = status.role() == Role.LEADER;
    if (status.idle() != null
        || (leads && !partition.isKnownToLead(broker, status.leaderEpoch().value()))) {
      lookForNewLeader(partition, broker, replica.view());
    }
    // One action can advance the high watermark and end the leadership.
    Log led = leads && open != null ? leading.put(replica, open) : leading.remove(replica);
    if (led != null && !leads) {
      commit(partition, broker, led.view());
    }
    if (open == null) {
      lookForBriefLeader(partition, broker, replica.log());
    } else {
      partition.noteOpenLog(broker, open.view());
      if (leads || partition.hasLedUnseen(broker, open.view(), registration(partition))) {
        commit(partition, broker, open.view());
      }
      expire(partition.log());
      invariants.forEach(
          invariant -> invariant.startsAt(partition.log(), broker, open.logStartOffset()));
    }
  }

  /** One action can also begin a leadership, commit the appends that waited, and end it. */
  private void lookForBriefLeader(ObservedPartition partition, BrokerId broker, @Nullable Log log) {
    if (log != null
        && log.isOpen()
        && partition.hasNewCommits(log.view(), registration(partition))) {
      int epoch = log.view().latestEpoch();
      if (Stream.concat(images.stream(), Stream.of(image))
          .map(any -> TopicsImage.of(any).find(partition.id().topicId()))
          .filter(topic -> topic != null && partition.id().partition() < topic.partitions().size())
          .map(topic -> topic.partitions().get(partition.id().partition()))
          .anyMatch(then -> then.isLedBy(broker) && then.leaderEpoch() == epoch)) {
        commit(partition, broker, log.view());
      }
    }
  }

  /** A replica without the lease leads only in name: clients see it as offline. */
  private void lookForNewLeader(ObservedPartition partition, BrokerId broker, PartitionView view) {
    LogView log = view.log();
    if (log != null
        && view.role() == Role.LEADER
        && !partition.isKnownToLead(broker, view.leaderEpoch())) {
      partition.beginsToLead(broker, view.leaderEpoch());
      leaderships++;
      expire(partition.log());
      ReplicaSight sight = partition.sight(broker);
      invariants.forEach(invariant ->
          invariant.leads(partition.log(), sight, view.leaderEpoch(), log.logEndOffset()));
    }
  }

  private void commit(ObservedPartition partition, BrokerId leader, LogView view) {
    CommittedLog log = partition.log();
    while (log.endOffset() < view.highWatermark()) {
      StoredBatch batch = partition.nextBatch(leader, view);
      invariants.forEach(invariant -> invariant.committed(log, batch));
      log.commit(batch);
      if (partition.id().topic().equals(SystemTopics.REMOTE_LOG_METADATA)) {
        tier.metadataCommitted(batch);
      }
      if (partition.id().topic().equals(SystemTopics.TRANSACTION_STATE)) {
        TransactionDecisions.in(batch).forEach(this::decided);
      }
    }
  }

  /** Applies the retention to a log. */
  void expire(CommittedLog log) {
    log.expire(latestClockMs());
  }

  /** The time of the clock that is furthest ahead. */
  long latestClockMs() {
    return MachineClock.START_MS + scheduler.nowMs() + 2L * scenario.clockOffsetMsMax();
  }

  /** A broker has stopped in order. It need not have opened the files of a former replica. */
  void stopped(BrokerId broker) {
    for (ObservedPartition partition : partitions.values()) {
      if (images.stream()
              .map(earlier -> TopicsImage.of(earlier).find(partition.id().topicId()))
              .filter(
                  topic -> topic != null && partition.id().partition() < topic.partitions().size())
              .allMatch(
                  topic -> topic.partitions().get(partition.id().partition()).hasReplica(broker))
          && registration(partition).hasReplica(broker)) {
        List<Path> unflushed = partition.unflushedButMarkedClean(broker);
        invariants.forEach(invariant -> invariant.markedClean(broker, unflushed));
      }
    }
  }

  /** Compares all disks with the committed logs. */
  void checkDisks() {
    for (ObservedPartition partition : partitions.values()) {
      expire(partition.log());
      PartitionRegistration registration = registration(partition);
      List<ReplicaSight> replicas = registration.replicas().stream().map(partition::sight).toList();
      invariants.forEach(invariant -> invariant.disks(partition.log(), registration, replicas));
    }
  }

  /** What the disks contain, for people. */
  String describeDisks() {
    StringBuilder text = new StringBuilder();
    for (ObservedPartition partition : partitions.values()) {
      text.append(
          "%n%s is committed up to offset %d"
              .formatted(partition.log(), partition.log().endOffset()));
      for (BrokerId broker : registration(partition).replicas()) {
        text.append("%n  broker %s: %s".formatted(broker, partition.files(broker)));
        text.append(partition.describeDamaged(broker));
      }
      text.append("%n  tier: %s".formatted(partition.tierFiles()));
    }
    return text.toString();
  }

  // Clients. What they report about a deleted topic does not matter any more.

  void acknowledged(TopicIdPartition partition, StoredBatch batch) {
    report(partition, (invariant, log) -> invariant.acknowledged(log, batch));
  }

  /** A batch was acknowledged, or called a duplicate without an offset. */
  void answered(TopicIdPartition partition, ProducedBatch batch, AtOffset result) {
    if (result.succeeded()) {
      acknowledged(partition, batch.storedAs(result));
    } else {
      RecordBatch sent = RecordBatch.at(batch.bytes(), 0);
      report(
          partition,
          (invariant, log) -> invariant.duplicate(log, sent.producerId(), sent.baseSequence()));
    }
  }

  void refused(TopicIdPartition partition, long producerId, int baseSequence, ErrorCode error) {
    report(partition, (invariant, log) -> invariant.refused(log, producerId, baseSequence, error));
  }

  void consumed(TopicIdPartition partition, long fetchOffset, List<StoredBatch> batches) {
    report(partition, (invariant, log) -> invariant.consumed(log, fetchOffset, batches));
  }

  private void decided(TransactionEnd end) {
    partitions.values().forEach(partition -> partition.log().decided(end));
  }

  void consumedDamage(TopicIdPartition partition, long offset, long statedOffset) {
    report(partition, (invariant, log) -> invariant.consumedDamage(log, offset, statedOffset));
  }

  void consumedCommitted(
      TopicIdPartition partition, List<StoredBatch> batches, List<AbortedTransaction> aborted) {
    report(partition, (invariant, log) -> invariant.consumedCommitted(log, batches, aborted));
  }

  void readOutOfRange(TopicIdPartition partition, long offset) {
    report(partition, (invariant, log) -> invariant.readOutOfRange(log, offset));
  }

  void offered(TopicIdPartition partition, int leaderEpoch, long logStartOffset) {
    report(partition, (invariant, log) -> invariant.offered(log, leaderEpoch, logStartOffset));
  }

  void deleted(ObservedPartition partition, long beforeOffset, int leaderEpoch) {
    partition.deleted(beforeOffset);
    report(partition.id(), (invariant, log) -> invariant.deleted(log, beforeOffset, leaderEpoch));
  }

  void served(
      TopicIdPartition partition,
      BrokerId broker,
      int leaderEpoch,
      long nowMs,
      long stoodStillUntilMs) {
    report(
        partition,
        (invariant, log) ->
            invariant.served(partition, broker, leaderEpoch, nowMs, stoodStillUntilMs));
  }

  void report(Consumer<Invariant> event) {
    invariants.forEach(event);
  }

  void report(TopicIdPartition id, BiConsumer<Invariant, CommittedLog> event) {
    ObservedPartition partition = partitions.get(id);
    if (partition != null) {
      invariants.forEach(invariant -> event.accept(invariant, partition.log()));
    }
  }

  /**
   * Whether the log has accepted an old batch of a producer again, after all its records were
   * deleted. It then refuses the next one, and a Kafka client begins a new epoch (KIP-360).
   */
  boolean hasRepeatedSequence(TopicIdPartition id, long producerId) {
    Set<Integer> sequences = new HashSet<>();
    return Objects.requireNonNull(partitions.get(id)).log().batches().stream()
        .anyMatch(
            batch -> batch.producerId() == producerId && !sequences.add(batch.baseSequence()));
  }
}
