package dev.ritsem.node.internal.memory;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Charges the cluster's metadata and this node's replicas to the memory budget. They are measured
 * now and then; what was admitted since counts in advance.
 *
 * <p>An idle replica takes little, but any consumer can wake it. So new partitions are admitted
 * only if this node could hold all of its replicas active, and other state must leave room for
 * them. The other brokers tell the controller their {@link #replicasMax}. Thread-safe.
 */
public final class MetadataMemory {
  private static final String ADMINISTRATION = "(administration)";
  private static final long ACTIVE_REPLICA_BYTES = 20_000;
  private static final long IDLE_REPLICA_BYTES = 3_000;

  /** The controller, which may move to this node, has an image of its own. */
  static final int IMAGES = 2;

  /** The copies of the encoded image while a snapshot is saved or loaded. */
  static final int ENCODED_IMAGES = 3;

  /** What users may fill of the quorum's 63 MB for a snapshot. Without one, its log only grows. */
  private static final long ENCODED_BYTES_MAX = 48L << 20;

  /** They take over a minute, after which the controller has dropped a request. */
  private static final int MEASUREMENTS_UNTIL_DROPPED = 14;

  private final MemoryBudget budget;
  private final ImagePublisher images;
  private final Replicas replicas;
  private final Supplier<Settings> settings;

  /** Read for each heartbeat, so without the lock. */
  private volatile Measured measured = new Measured(-1, 0, 0, 0);

  /** Guarded by this, like all below. */
  private final MemoryBudget.Charge charge;

  /** What waking replicas would take beyond the room that is charged or reserved for them. */
  private long ifAllWakeBytes;

  /** Of admitted requests without a response. */
  private long pendingBytes;

  /** Of requests that have ended since the last measurement began. */
  private long unmeasuredBytes;

  /** What the requests without a response add to a snapshot. */
  private long pendingEncodedBytes;

  /** The same for those that have ended since the last measurement began. */
  private long unmeasuredEncodedBytes;

  /** Requests that have timed out, the oldest first. The controller may still decide them. */
  private final Deque<Unanswered> unanswered = new ArrayDeque<>();

  private long measurements;

  /** The bytes of such requests between two measurements. */
  private record Unanswered(long measurement, long bytes) {}

  /**
   * An image in numbers.
   *
   * @param mostReplicas of one fenced broker. The controller may have no report of it, so this node
   *     stands for it
   */
  private record Measured(long version, long bytes, long encodedBytes, long mostReplicas) {
    static Measured of(ClusterImage image) {
      long encodedBytes = MetadataSubjects.FORMAT.sizeOf(image);
      return new Measured(
          image.version(),
          IMAGES * HeapSize.of(image) + ENCODED_IMAGES * encodedBytes,
          encodedBytes,
          mostReplicasOfFenced(image));
    }
  }

  public MetadataMemory(
      MemoryBudget budget, ImagePublisher images, Replicas replicas, Supplier<Settings> settings) {
    this.budget = budget;
    this.images = images;
    this.replicas = replicas;
    this.settings = settings;
    this.charge = budget.charge(MemoryBudget.NODE, MemoryUse.METADATA);
  }

  /**
   * An admitted request.
   *
   * @param end must run when the request has ended
   * @param timeOut runs instead if it has timed out
   */
  record Reservation(Runnable end, Runnable timeOut) {}

  /**
   * Admits what a request would add.
   *
   * @throws WireException POLICY_VIOLATION, as for Kafka's own limits on metadata
   */
  Reservation reserve(ControllerRequest<?> request) {
    ClusterImage before = images.current();
    MetadataGrowth growth = MetadataGrowth.of(request, before, settings.get());
    if (growth.equals(MetadataGrowth.NONE)) {
      return new Reservation(() -> {}, () -> {});
    }
    long bytes = growth.bytes() + growth.replicas() * ACTIVE_REPLICA_BYTES;
    synchronized (this) {
      checkSnapshotFits(growth);
      long ifAllWake = growth.replicas() == 0 || growth.isAdministration() ? 0 : ifAllWakeBytes;
      admit(growth, bytes + pendingBytes + unmeasuredBytes + ifAllWake)
          .ifPresent(
              refusal -> {
                throw new WireException(ErrorCode.POLICY_VIOLATION, refusal.message());
              });
      pendingBytes += bytes;
      pendingEncodedBytes += growth.encodedBytes();
    }
    return new Reservation(
        () -> ended(growth, bytes, images.current().version() != before.version()),
        () -> timedOut(growth, bytes));
  }

  private synchronized void checkSnapshotFits(MetadataGrowth growth) {
    if (!growth.isAdministration()
        && measured.encodedBytes()
                + pendingEncodedBytes
                + unmeasuredEncodedBytes
                + growth.encodedBytes()
            > ENCODED_BYTES_MAX) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "The cluster's metadata would exceed the limit of %s MB. Delete topics or configs first."
              .formatted(ENCODED_BYTES_MAX >> 20));
    }
  }

  /** Internal topics have the most room, because everybody's groups and transactions need them. */
  private Optional<MemoryBudget.Refusal> admit(MetadataGrowth growth, long bytes) {
    if (!growth.isAdministration()) {
      return budget.admit(MemoryBudget.NODE, MemoryUse.METADATA, bytes);
    }
    return growth.replicas() > 0
        ? budget.admitInUse(ADMINISTRATION, MemoryUse.METADATA, bytes)
        : budget.admit(ADMINISTRATION, MemoryUse.METADATA, bytes);
  }

  /**
   * How many active replicas this node can hold in all, beside its other state. Unlike {@link
   * #reserve}, this includes the room that large accounts have to leave free, so that none of them
   * can use it up without creating partitions.
   */
  public int replicasMax() {
    long room = budget.roomFor(MemoryUse.METADATA) - measured.bytes();
    long bytes = Math.max(0, Math.min(room, budget.accountLimit()));
    return (int) Math.min(Integer.MAX_VALUE, bytes / ACTIVE_REPLICA_BYTES);
  }

  private static long mostReplicasOfFenced(ClusterImage image) {
    return BrokersImage.of(image).byId().values().stream()
        .filter(BrokerRegistration::fenced)
        .mapToLong(broker -> ReplicaRoom.replicasOn(broker.id(), image))
        .max()
        .orElse(0);
  }

  private synchronized void ended(MetadataGrowth growth, long bytes, boolean mayHaveAdded) {
    awaitMeasurement(growth);
    pendingBytes -= bytes;
    unmeasuredBytes += mayHaveAdded ? bytes : 0;
  }

  private synchronized void awaitMeasurement(MetadataGrowth growth) {
    pendingEncodedBytes -= growth.encodedBytes();
    unmeasuredEncodedBytes += growth.encodedBytes();
  }

  private synchronized void timedOut(MetadataGrowth growth, long bytes) {
    awaitMeasurement(growth);
    boolean joins = !unanswered.isEmpty() && unanswered.getLast().measurement() == measurements;
    long earlier = joins ? unanswered.removeLast().bytes() : 0;
    unanswered.add(new Unanswered(measurements, earlier + bytes));
  }

  /** Updates the charge. Takes some 40 ms for 10,000 topics. One call at a time. */
  void measure() {
    long covered;
    long coveredEncoded;
    Measured last;
    synchronized (this) {
      covered = unmeasuredBytes;
      coveredEncoded = unmeasuredEncodedBytes;
      last = measured;
    }
    ClusterImage image = images.current();
    Measured now = image.version() == last.version() ? last : Measured.of(image);
    long ofReplicas = 0;
    long ifAllActive = 0;
    for (Partition replica : replicas.all()) {
      ifAllActive += ACTIVE_REPLICA_BYTES;
      ofReplicas += replica.isIdle() ? IDLE_REPLICA_BYTES : ACTIVE_REPLICA_BYTES;
    }
    synchronized (this) {
      measured = now;
      long reserved = budget.reserve(ifAllActive - ofReplicas);
      ifAllWakeBytes =
          Math.max(ifAllActive, now.mostReplicas() * ACTIVE_REPLICA_BYTES) - ofReplicas - reserved;
      unmeasuredBytes -= covered;
      unmeasuredEncodedBytes -= coveredEncoded;
      measurements++;
      while (!unanswered.isEmpty()
          && measurements - unanswered.element().measurement() >= MEASUREMENTS_UNTIL_DROPPED) {
        pendingBytes -= unanswered.remove().bytes();
      }
      charge.resize(now.bytes() + ofReplicas);
    }
  }
}
