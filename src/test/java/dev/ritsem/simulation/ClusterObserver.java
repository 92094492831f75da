package dev.ritsem.simulation;

import dev.ritsem.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.metadata.broker.BrokerRegistration;
import dev.ritsem.metadata.broker.BrokersImage;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.MetadataEvent;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.simulation.invariant.Invariant;
import dev.ritsem.simulation.invariant.LogMirror;
import dev.ritsem.simulation.invariant.ReplicaSight;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The observer of a cluster simulation, which reports all events to the invariants.
 *
 * <p>It also knows which partitions may lose acknowledged records ({@link #isVoid}): without
 * flush-before-ack, those whose in-sync replicas and eligible leaders all lost unflushed data in
 * power failures.
 */
final class ClusterObserver {
  private final List<Invariant> invariants;
  private final boolean flushBeforeAck;
  private final Map<TopicIdPartition, Map<BrokerId, SeenReplica>> replicas = new LinkedHashMap<>();
  private final Map<TopicIdPartition, List<StoredBatch>> committed = new HashMap<>();
  private final Set<TopicIdPartition> touched = new LinkedHashSet<>();
  private final Set<TopicIdPartition> withoutPromise = new LinkedHashSet<>();

  /** Machines that lost power, until a later incarnation of their broker has left the ISRs. */
  private final Map<BrokerId, LostBytes> lostBytes = new TreeMap<>();

  private ClusterImage image = ClusterImage.EMPTY;

  ClusterObserver(List<Invariant> invariants, boolean flushBeforeAck) {
    this.invariants = invariants;
    this.flushBeforeAck = flushBeforeAck;
  }

  /** The entries that the controller has committed. */
  ClusterImage image() {
    return image;
  }

  // Metadata.

  void metadataCommitted(BrokerId writer, long version, MetadataEvent event) {
    invariants.forEach(invariant -> invariant.metadataCommitted(writer, version, event));
    if (version == image.version() + 1) {
      image = image.apply(event);
      checkPromises(event);
      touched.addAll(replicas.keySet());
    }
  }

  void metadataApplied(BrokerId broker, long version, MetadataEvent event) {
    invariants.forEach(invariant -> invariant.metadataApplied(broker, version, event));
  }

  void writerCommitted(BrokerId writer, int life, int epoch) {
    invariants.forEach(invariant -> invariant.writerCommitted(writer, life, epoch));
  }

  // Machines.

  /** Power loss; messages in flight may still name any earlier incarnation. */
  void lostPower(BrokerId broker) {
    if (flushBeforeAck) {
      return;
    }
    Set<UUID> gone = new HashSet<>();
    LostBytes before = lostBytes.get(broker);
    if (before != null) {
      gone.addAll(before.incarnations());
    }
    BrokerRegistration registered = BrokersImage.of(image).find(broker);
    if (registered != null) {
      gone.add(registered.incarnation());
    }
    lostBytes.put(broker, new LostBytes(gone, false));
  }

  boolean hasLostBytes(BrokerId broker) {
    return lostBytes.containsKey(broker);
  }

  /** Whether nothing is promised about the partition any more. */
  boolean isVoid(TopicIdPartition partition) {
    return withoutPromise.contains(partition);
  }

  private void checkPromises(MetadataEvent event) {
    if (lostBytes.isEmpty()) {
      return;
    }
    if (event instanceof BrokerRegistered registered) {
      BrokerRegistration now = registered.broker();
      LostBytes lost = lostBytes.get(now.id());
      if (lost != null && !lost.incarnations().contains(now.incarnation())) {
        lostBytes.put(now.id(), new LostBytes(lost.incarnations(), true));
      }
    }
    Set<BrokerId> stillInSync = new HashSet<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int p = 0; p < topic.partitions().size(); p++) {
        PartitionRegistration partition = topic.partitions().get(p);
        List<BrokerId> complete =
            partition.replicas().stream().filter(partition::isComplete).toList();
        if (lostBytes.keySet().containsAll(complete)) {
          withoutPromise.add(new TopicIdPartition(topic.id(), topic.name(), p));
        } else {
          stillInSync.addAll(complete);
          // It leads again if the others crash, too.
          stillInSync.addAll(partition.recovery().candidates());
        }
      }
    }
    lostBytes
        .entrySet()
        .removeIf(
            lost -> lost.getValue().registeredAgain() && !stillInSync.contains(lost.getKey()));
  }

  /**
   * A machine's loss.
   *
   * @param incarnations of its broker until then
   * @param registeredAgain whether a later one is known to the controller: it leaves the ISRs then
   */
  private record LostBytes(Set<UUID> incarnations, boolean registeredAgain) {}

  // Replicas.

  void opened(TopicIdPartition partition, BrokerId broker, SeenReplica replica) {
    replicas.computeIfAbsent(partition, p -> new TreeMap<>()).put(broker, replica);
    touched.add(partition);
  }

  /** The broker's process has ended, and with it its replicas. */
  void closed(BrokerId broker) {
    replicas.values().forEach(byBroker -> byBroker.remove(broker));
  }

  /** A replica was deleted. */
  void closed(TopicIdPartition partition, BrokerId broker) {
    replicas.getOrDefault(partition, new TreeMap<>()).remove(broker);
  }

  void changed(TopicIdPartition partition) {
    touched.add(partition);
  }

  /** A replica begins to lead, and has the lease for it. */
  void leads(TopicIdPartition partition, BrokerId broker) {
    touched.add(partition);
    if (!isVoid(partition)) {
      SeenReplica replica = seen(partition, broker);
      if (replica != null) {
        ReplicaSight sight = replica.sight(broker);
        replica.mirror().followFromTheStart(sight.view());
        invariants.forEach(invariant -> invariant.leads(partition, sight));
      }
    }
  }

  // Clients.

  void acknowledged(TopicIdPartition partition, StoredBatch batch) {
    if (!isVoid(partition)) {
      invariants.forEach(invariant -> invariant.acknowledged(partition, batch));
    }
  }

  void refused(TopicIdPartition partition, long producerId, int baseSequence, ErrorCode error) {
    if (!isVoid(partition)) {
      invariants.forEach(
          invariant -> invariant.refused(partition, producerId, baseSequence, error));
    }
  }

  void consumed(TopicIdPartition partition, List<StoredBatch> batches) {
    if (!isVoid(partition)) {
      invariants.forEach(invariant -> invariant.consumed(partition, batches));
    }
  }

  void readOutOfRange(TopicIdPartition partition, long offset) {
    if (!isVoid(partition)) {
      invariants.forEach(invariant -> invariant.readOutOfRange(partition, offset));
    }
  }

  void served(
      TopicIdPartition partition,
      BrokerId broker,
      int leaderEpoch,
      long nowMs,
      long stoodStillUntilMs) {
    invariants.forEach(
        invariant -> invariant.served(partition, broker, leaderEpoch, nowMs, stoodStillUntilMs));
  }

  // After each event.

  void check() {
    if (touched.isEmpty()) {
      return;
    }
    List<TopicIdPartition> now = List.copyOf(touched);
    touched.clear();
    now.stream().filter(partition -> !isVoid(partition)).forEach(this::check);
  }

  /** What the replicas of a partition hold, for people. */
  String describe(TopicIdPartition partition) {
    StringBuilder text = new StringBuilder();
    replicas
        .getOrDefault(partition, Map.of())
        .forEach(
            (broker, replica) -> {
              ReplicaSight sight = replica.sight(broker);
              List<StoredBatch> batches = sight.mirror().batches();
              text.append(
                  "%n%s on broker %s: %s, high watermark %d, ends with %s"
                      .formatted(
                          partition.topicPartition(),
                          broker,
                          sight.leads() ? "leads" : "follows",
                          sight.view().highWatermark(),
                          batches.subList(Math.max(0, batches.size() - 6), batches.size())));
            });
    return text.toString();
  }

  boolean isCommitted(TopicIdPartition partition, long producerId, int baseSequence) {
    return committed.getOrDefault(partition, List.of()).stream()
        .anyMatch(
            batch -> batch.producerId() == producerId && batch.baseSequence() == baseSequence);
  }

  /** The end of the committed records. */
  long committedEnd(TopicIdPartition partition) {
    List<StoredBatch> batches = committed.getOrDefault(partition, List.of());
    return batches.isEmpty() ? 0 : batches.get(batches.size() - 1).nextOffset();
  }

  /** The newest leader epoch, as committed. */
  int leaderEpoch(TopicIdPartition partition) {
    PartitionRegistration registration =
        TopicsImage.of(image).partition(partition.topicPartition());
    return registration == null ? -1 : registration.leaderEpoch();
  }

  /** How many replicas are in sync, as committed. */
  int isrSize(TopicIdPartition partition) {
    PartitionRegistration registration =
        TopicsImage.of(image).partition(partition.topicPartition());
    return registration == null ? 0 : registration.isr().size();
  }

  private void check(TopicIdPartition partition) {
    PartitionRegistration registration =
        TopicsImage.of(image).partition(partition.topicPartition());
    if (registration == null) {
      return;
    }
    List<StoredBatch> truth = committed.computeIfAbsent(partition, p -> new ArrayList<>());
    List<ReplicaSight> members = new ArrayList<>();
    replicas
        .getOrDefault(partition, Map.of())
        .forEach(
            (broker, replica) -> {
              ReplicaSight sight = replica.sight(broker);
              if (sight.leads()) {
                commit(partition, sight, truth);
              }
              if (registration.isComplete(broker) && !hasLostBytes(broker)) {
                members.add(sight);
              }
            });
    invariants.forEach(invariant -> invariant.after(partition, registration, members, truth));
  }

  private void commit(TopicIdPartition partition, ReplicaSight leader, List<StoredBatch> truth) {
    List<StoredBatch> batches = leader.mirror().batches();
    for (int i = truth.size(); i < batches.size(); i++) {
      StoredBatch batch = batches.get(i);
      if (batch.nextOffset() > leader.view().highWatermark()) {
        return;
      }
      truth.add(batch);
      invariants.forEach(invariant -> invariant.committed(partition, batch));
    }
  }

  private @Nullable SeenReplica seen(TopicIdPartition partition, BrokerId broker) {
    return replicas.getOrDefault(partition, Map.of()).get(broker);
  }

  /** A replica, with what has been read of its log. */
  record SeenReplica(State state, LogMirror mirror) {
    ReplicaSight sight(BrokerId broker) {
      ReplicaSight sight = state.sight(broker, mirror);
      mirror.follow(sight.view());
      return sight;
    }
  }

  /** How to look at a replica. */
  interface State {
    ReplicaSight sight(BrokerId broker, LogMirror mirror);
  }
}
