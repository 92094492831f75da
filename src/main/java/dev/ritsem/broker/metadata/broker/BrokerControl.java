package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerDemoted;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerFenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerShutdownBegun;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnfenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnregistered;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.DemoteBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBrokers;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The controller's decisions about brokers: registration, fencing and controlled shutdown. The
 * states of a broker in the image:
 *
 * <pre>
 *   (unknown) --register--> fenced --unfence--> active --wants shutdown--> leaving
 *                             ^                   |                          |
 *                             +------ fence ------+---------- fence ---------+
 *                             +--- register, by a later incarnation
 * </pre>
 *
 * <p>A restarted broker registers with a new incarnation and leaves all ISRs in which another
 * replica remains. Partitions without another in-sync replica have no leader until the broker is
 * unfenced. Both steps increase the leader epoch, which fences requests of the old incarnation and
 * makes followers truncate its uncommitted records.
 *
 * <p>A broker that may have lost records also leaves the ISRs in which it is the last member, if
 * there are eligible leaders; without them the partition compares its logs (KIP-966).
 *
 * <p>The resulting partition changes may be committed in a later write than the broker's change. A
 * new controller completes them if they are missing. Those of a registration come before it,
 * because the image does not say what a broker has lost.
 */
public final class BrokerControl implements SubjectControl {
  /**
   * The maximum lag of a broker's image, in events, for unfencing. A broker that lags further would
   * become leader of partitions that it does not know yet.
   */
  static final long BEHIND_MAX_EVENTS = 1_000;

  private final BrokerLiveness liveness;
  private final BrokerPartitionChanges partitions;

  public BrokerControl(BrokerLiveness liveness, BrokerPartitionChanges partitions) {
    this.liveness = liveness;
    this.partitions = partitions;
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(RegisterBroker.class, this::register);
    decisions.on(BrokerHeartbeat.class, this::heartbeat);
    decisions.on(
        UnfenceBroker.class,
        (image, request) -> unfence(image, request.broker(), request.brokerEpoch()));
    decisions.on(
        FenceBroker.class,
        (image, request) -> fence(image, request.broker(), request.brokerEpoch()));
    decisions.on(FenceBrokers.class, this::fenceAll);
    decisions.on(DemoteBroker.class, this::demote);
    decisions.on(UnregisterBroker.class, (image, request) -> unregister(image, request.broker()));
  }

  private ControllerResult<BrokerRegistration> register(
      ClusterImage image, RegisterBroker request) {
    checkClusterId(image, request.clusterId());
    checkEndpoints(request);
    BrokerRegistration before = BrokersImage.of(image).find(request.id());
    if (before != null && before.incarnation().equals(request.incarnation())) {
      return updated(image, before, request);
    }
    if (before != null && !before.fenced() && liveness.isAlive(before)) {
      throw new WireException(
          ErrorCode.DUPLICATE_BROKER_REGISTRATION,
          "Another broker is registered with that broker id. If the broker was recently restarted"
              + " this should self-resolve once its earlier incarnation is known to be gone.");
    }
    BrokerRegistered fenced = new BrokerRegistered(registration(image, request, true, false));
    List<MetadataEvent> events =
        new ArrayList<>(
            partitions.afterLossOn(image.apply(fenced), request.id(), loss(before, request)));
    BrokerRegistration after = registration(image.applyAll(events), request, true, false);
    events.add(new BrokerRegistered(after));
    return new ControllerResult<>(events, after);
  }

  private static RecordLoss loss(@Nullable BrokerRegistration before, RegisterBroker request) {
    if (before == null) {
      // The broker was unregistered, or takes over from Kafka: there is nothing to compare with.
      if (request.newDirectories()) {
        return RecordLoss.ALL;
      }
      return request.previousBrokerEpoch() > 0 ? RecordLoss.NONE : RecordLoss.SOME;
    }
    if (before.epoch() == request.previousBrokerEpoch()) {
      return RecordLoss.NONE;
    }
    List<String> known = ids(before.logDirs());
    List<String> now = ids(request.logDirs());
    if (now.containsAll(known)) {
      return RecordLoss.SOME;
    }
    boolean allNew =
        !now.isEmpty()
            && now.size() == request.logDirs().size()
            && Collections.disjoint(known, now);
    // No checksum covers the ids, and a disk with logs is not new.
    return allNew && !request.hasLogs() ? RecordLoss.ALL : RecordLoss.DIRECTORY;
  }

  private static List<String> ids(List<RegisteredLogDir> directories) {
    return directories.stream().map(RegisteredLogDir::id).filter(Objects::nonNull).toList();
  }

  /**
   * Handles a repeated registration of the same incarnation, which may have new endpoints or a new
   * rack.
   */
  private static ControllerResult<BrokerRegistration> updated(
      ClusterImage image, BrokerRegistration before, RegisterBroker request) {
    BrokerRegistration after =
        registration(image, request, before.fenced(), before.inControlledShutdown());
    return isUnchanged(before, after)
        ? ControllerResult.unchanged(before)
        : new ControllerResult<>(List.of(new BrokerRegistered(after)), after);
  }

  private static BrokerRegistration registration(
      ClusterImage image, RegisterBroker request, boolean fenced, boolean inControlledShutdown) {
    // The version of the registration event is higher than all earlier broker epochs.
    long epoch = image.version() + 1;
    return new BrokerRegistration(
        request.id(),
        request.incarnation(),
        epoch,
        request.rack(),
        fenced,
        inControlledShutdown,
        request.endpoints(),
        request.logDirs());
  }

  /** Unfences a ready broker, and moves the leaderships of a broker in controlled shutdown. */
  private ControllerResult<HeartbeatReply> heartbeat(
      ClusterImage image, BrokerHeartbeat heartbeat) {
    BrokerRegistration broker = checkEpoch(image, heartbeat.id(), heartbeat.brokerEpoch());
    List<MetadataEvent> events = List.of();
    if (heartbeat.wantsShutdown() && !broker.fenced() && !broker.inControlledShutdown()) {
      MetadataEvent begun = new BrokerShutdownBegun(broker.id(), broker.epoch());
      events = withPartitionChanges(image, begun, broker.id());
    } else if (broker.fenced() && isReady(image, broker, heartbeat)) {
      MetadataEvent unfenced = new BrokerUnfenced(broker.id(), broker.epoch());
      events = withPartitionChanges(image, unfenced, broker.id());
    }
    ClusterImage after = image.applyAll(events);
    boolean fenced = !BrokersImage.of(after).isActive(broker.id());
    boolean mayShutDown =
        heartbeat.wantsShutdown()
            && (fenced || !partitions.hasLeadershipToHandOver(after, broker.id()));
    return new ControllerResult<>(events, new HeartbeatReply(fenced, mayShutDown, after.version()));
  }

  private static boolean isReady(
      ClusterImage image, BrokerRegistration broker, BrokerHeartbeat heartbeat) {
    return heartbeat.ready()
        && !heartbeat.wantsShutdown()
        && !broker.inControlledShutdown()
        && heartbeat.imageVersion() >= broker.epoch()
        && heartbeat.imageVersion() >= image.version() - BEHIND_MAX_EVENTS;
  }

  private ControllerResult<BrokerRegistration> unfence(
      ClusterImage image, BrokerId id, long epoch) {
    BrokerRegistration broker = checkEpoch(image, id, epoch);
    if (!broker.fenced()) {
      return ControllerResult.unchanged(broker);
    }
    return decided(image, new BrokerUnfenced(id, epoch), id);
  }

  private ControllerResult<BrokerRegistration> fence(ClusterImage image, BrokerId id, long epoch) {
    BrokerRegistration broker = checkEpoch(image, id, epoch);
    if (broker.fenced()) {
      return ControllerResult.unchanged(broker);
    }
    return decided(image, new BrokerFenced(id, epoch), id);
  }

  private ControllerResult<BrokerRegistration> demote(ClusterImage image, DemoteBroker request) {
    BrokerRegistration broker = checkEpoch(image, request.broker(), request.brokerEpoch());
    if (broker.equals(broker.withDemotion(request.reason()))) {
      return ControllerResult.unchanged(broker);
    }
    return decided(
        image, new BrokerDemoted(broker.id(), broker.epoch(), request.reason()), broker.id());
  }

  private ControllerResult<Integer> fenceAll(ClusterImage image, FenceBrokers request) {
    List<MetadataEvent> events = new ArrayList<>();
    Set<BrokerId> fenced = new HashSet<>();
    for (FenceBroker one : request.brokers()) {
      BrokerRegistration broker = BrokersImage.of(image).find(one.broker());
      if (broker != null
          && broker.epoch() == one.brokerEpoch()
          && !broker.fenced()
          && fenced.add(broker.id())) {
        events.add(new BrokerFenced(broker.id(), broker.epoch()));
      }
    }
    if (!events.isEmpty()) {
      events.addAll(partitions.afterChangeOf(image.applyAll(events), fenced));
    }
    return new ControllerResult<>(events, fenced.size());
  }

  /** Removes a registration; partitions keep the broker id among their replicas. */
  private ControllerResult<BrokerRegistration> unregister(ClusterImage image, BrokerId id) {
    BrokerRegistration broker = BrokersImage.of(image).find(id);
    if (broker == null) {
      throw new WireException(
          ErrorCode.BROKER_ID_NOT_REGISTERED,
          "Broker ID %s is not currently registered".formatted(id));
    }
    MetadataEvent gone = new BrokerUnregistered(id, broker.epoch());
    // Its id may return with any disk.
    List<MetadataEvent> events =
        new ArrayList<>(partitions.afterLossOn(image.apply(gone), id, RecordLoss.DIRECTORY));
    events.add(gone);
    return new ControllerResult<>(events, broker);
  }

  private ControllerResult<BrokerRegistration> decided(
      ClusterImage image, MetadataEvent event, BrokerId id) {
    return new ControllerResult<>(
        withPartitionChanges(image, event, id),
        checkKnown(BrokersImage.of(image.apply(event)).find(id), id));
  }

  private List<MetadataEvent> withPartitionChanges(
      ClusterImage image, MetadataEvent event, BrokerId id) {
    List<MetadataEvent> events = new ArrayList<>();
    events.add(event);
    events.addAll(partitions.afterChangeOf(image.apply(event), Set.of(id)));
    return events;
  }

  private static void checkClusterId(ClusterImage image, String clusterId) {
    if (!image.clusterId().equals(clusterId)) {
      throw new WireException(
          ErrorCode.INCONSISTENT_CLUSTER_ID,
          "Expected cluster ID %s, but got cluster ID %s".formatted(image.clusterId(), clusterId));
    }
  }

  private static void checkEndpoints(RegisterBroker request) {
    long names = request.endpoints().stream().map(Endpoint::listenerName).distinct().count();
    if (names == 0 || names < request.endpoints().size()) {
      throw new WireException(
          ErrorCode.INVALID_REGISTRATION,
          "Broker %s must have at least one listener, and no two of the same name."
              .formatted(request.id()));
    }
  }

  /** Returns the broker's registration, and rejects requests with another broker epoch. */
  public static BrokerRegistration checkEpoch(ClusterImage image, BrokerId id, long epoch) {
    BrokerRegistration broker = checkKnown(BrokersImage.of(image).find(id), id);
    if (broker.epoch() != epoch) {
      throw new WireException(
          ErrorCode.STALE_BROKER_EPOCH,
          "Expected broker epoch %s, but got broker epoch %s".formatted(broker.epoch(), epoch));
    }
    return broker;
  }

  private static BrokerRegistration checkKnown(@Nullable BrokerRegistration broker, BrokerId id) {
    if (broker == null) {
      throw new WireException(
          ErrorCode.BROKER_ID_NOT_REGISTERED,
          "No broker registration found for broker id %s".formatted(id));
    }
    return broker;
  }

  private static boolean isUnchanged(BrokerRegistration before, BrokerRegistration after) {
    return before.endpoints().equals(after.endpoints())
        && Objects.equals(before.rack(), after.rack());
  }
}
