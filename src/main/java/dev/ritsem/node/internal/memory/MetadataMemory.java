package dev.ritsem.node.internal.memory;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Charges the cluster's metadata and this node's replicas to the memory budget. They are measured
 * now and then; what was admitted since counts in advance, also against large accounts.
 *
 * <p>An idle replica takes little, but any consumer can wake it. So new partitions are admitted
 * only if this node could hold all of its replicas active, and other state must leave room for
 * them. Every node also tells the controller its {@link #room}. Thread-safe.
 */
public final class MetadataMemory {
  private static final String ADMINISTRATION = "(administration)";

  /** They take over a minute, after which the controller has dropped a request. */
  private static final int MEASUREMENTS_UNTIL_DROPPED = 14;

  private final MemoryBudget budget;
  private final ImagePublisher images;
  private final Replicas replicas;
  private final Supplier<Settings> settings;

  /** Guarded by this, like all below. */
  private final MemoryBudget.Charge charge;

  private Measured measured = new Measured(-1, 0, 0);

  /** What waking replicas would take beyond the room that is charged or reserved for them. */
  private long ifAllWakeBytes;

  /** Of admitted requests without a response. */
  private long pendingBytes;

  /** Of requests that have ended since the last measurement began. */
  private long unmeasuredBytes;

  /** Requests that have timed out, the oldest first. The controller may still decide them. */
  private final Deque<Unanswered> unanswered = new ArrayDeque<>();

  private long measurements;

  /** The bytes of such requests between two measurements. */
  private record Unanswered(long measurement, long bytes) {}

  /**
   * An image in numbers.
   *
   * @param mostReplicaBytes of the replicas of one fenced broker. The controller may have no report
   *     of it, so this node stands for it
   */
  private record Measured(long version, long bytes, long mostReplicaBytes) {
    static Measured of(ClusterImage image) {
      return new Measured(
          image.version(), ImageSize.of(image).withCopies(), mostReplicaBytesOfFenced(image));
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

  /** An admitted request. */
  interface Reservation {
    /** Must be called when the request has ended. */
    void end(@Nullable Object response, @Nullable Throwable failure);
  }

  /**
   * Admits what a request would add.
   *
   * @throws WireException POLICY_VIOLATION, as for Kafka's own limits on metadata
   */
  Reservation reserve(ControllerRequest<?> request) {
    ClusterImage before = images.current();
    Settings defaults = settings.get();
    MetadataGrowth growth = MetadataGrowth.of(request, before, defaults);
    if (growth.equals(MetadataGrowth.NONE)) {
      return (response, failure) -> {};
    }
    long bytes = bytesOf(growth);
    synchronized (this) {
      long ifAllWake = growth.replicaBytes() == 0 || growth.isAdministration() ? 0 : ifAllWakeBytes;
      admit(growth, bytes + ifAllWake)
          .ifPresent(refusal -> {
            throw new WireException(ErrorCode.POLICY_VIOLATION, refusal.message());
          });
      pendingBytes += bytes;
      keepRoom();
    }
    return (response, failure) -> {
      if (is(ErrorCode.REQUEST_TIMED_OUT, failure)) {
        timedOut(bytes);
      } else if (is(ErrorCode.POLICY_VIOLATION, failure)
          || images.current().version() == before.version()) {
        ended(bytes, 0);
      } else {
        ended(bytes, bytesOf(MetadataGrowth.after(request, response, before, defaults)));
      }
    };
  }

  private static long bytesOf(MetadataGrowth growth) {
    return growth.bytes() + growth.replicaBytes();
  }

  private static boolean is(ErrorCode error, @Nullable Throwable failure) {
    return failure != null
        && CompletionCause.of(failure) instanceof WireException refusal
        && refusal.error() == error;
  }

  /** Internal topics have the most room, because everybody's groups and transactions need them. */
  private Optional<MemoryBudget.Refusal> admit(MetadataGrowth growth, long bytes) {
    if (!growth.isAdministration()) {
      return budget.admit(MemoryBudget.NODE, MemoryUse.METADATA, bytes);
    }
    return growth.replicaBytes() > 0
        ? budget.admitInUse(ADMINISTRATION, MemoryUse.METADATA, bytes)
        : budget.admit(ADMINISTRATION, MemoryUse.METADATA, bytes);
  }

  /**
   * What this node has for metadata and replicas. Unlike {@link #reserve}, this includes the room
   * that large accounts have to leave free, so that none of them can use it up with other state.
   */
  public NodeRoom room() {
    return new NodeRoom(budget.roomFor(MemoryUse.METADATA), budget.accountLimit());
  }

  private static long mostReplicaBytesOfFenced(ClusterImage image) {
    return BrokersImage.of(image).byId().values().stream()
        .filter(BrokerRegistration::fenced)
        .mapToLong(broker -> MetadataRoom.replicaBytesOn(broker.id(), image))
        .max()
        .orElse(0);
  }

  private synchronized void ended(long bytes, long added) {
    pendingBytes -= bytes;
    unmeasuredBytes += added;
    keepRoom();
  }

  private void keepRoom() {
    budget.expectMetadata(pendingBytes + unmeasuredBytes);
  }

  private synchronized void timedOut(long bytes) {
    boolean joins = !unanswered.isEmpty() && unanswered.getLast().measurement() == measurements;
    long earlier = joins ? unanswered.removeLast().bytes() : 0;
    unanswered.add(new Unanswered(measurements, earlier + bytes));
  }

  /** Updates the charge. Takes some 40 ms for 10,000 topics. One call at a time. */
  void measure() {
    long covered;
    Measured last;
    synchronized (this) {
      covered = unmeasuredBytes;
      last = measured;
    }
    ClusterImage image = images.current();
    Measured now = image.version() == last.version() ? last : Measured.of(image);
    long ofReplicas = 0;
    long ifAllActive = 0;
    for (Partition replica : replicas.all()) {
      String topic = replica.id().topicPartition().topic();
      ifAllActive += ReplicaSize.active(topic);
      ofReplicas += replica.isIdle() ? ReplicaSize.idle(topic) : ReplicaSize.active(topic);
    }
    long ofHistory = replicas.historyBytes();
    synchronized (this) {
      measured = now;
      long reserved = budget.reserve(ifAllActive - ofReplicas);
      ifAllWakeBytes = Math.max(ifAllActive, now.mostReplicaBytes()) - ofReplicas - reserved;
      unmeasuredBytes -= covered;
      measurements++;
      while (!unanswered.isEmpty()
          && measurements - unanswered.element().measurement() >= MEASUREMENTS_UNTIL_DROPPED) {
        pendingBytes -= unanswered.remove().bytes();
      }
      charge.resize(now.bytes() + ofReplicas + ofHistory);
      keepRoom();
    }
  }
}
