package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The registration of a broker with the controller (KIP-631).
 *
 * @param incarnation id generated at each start of the broker's process; see {@link #memberUid}
 * @param epoch assigned by the controller and increased with each registration; requests with an
 *     older one are rejected (STALE_BROKER_EPOCH)
 * @param rack the broker's rack, if configured; replicas are spread over racks
 * @param fenced whether the broker is excluded from leadership and from clients' metadata: after
 *     its registration until it is ready, and after it became unreachable
 * @param inControlledShutdown whether the broker is about to stop: it hands over its leaderships,
 *     cannot be elected and joins no ISR, until it restarts
 * @param endpoints in the order of the broker's listeners
 * @param logDirs the broker's log directories
 * @param demotion why the broker is sick, as a clause; null if it is not. Until it is well again or
 *     restarts, it is treated like one in controlled shutdown
 */
public record BrokerRegistration(
    BrokerId id,
    UUID incarnation,
    long epoch,
    @Nullable String rack,
    boolean fenced,
    @Stored(value = "inControlledShutdown", omittedIfEmpty = true) boolean inControlledShutdown,
    List<Endpoint> endpoints,
    @Stored(value = "logDirs", omittedIfEmpty = true) List<RegisteredLogDir> logDirs,
    @Nullable String demotion) {
  public BrokerRegistration {
    endpoints = List.copyOf(endpoints);
    logDirs = List.copyOf(logDirs);
    if (epoch < 0) {
      throw new IllegalArgumentException("broker epoch " + epoch + " is negative");
    }
  }

  /** The cluster member that has registered, which is the second half of the incarnation. */
  public long memberUid() {
    return incarnation.getLeastSignificantBits();
  }

  /** Creates the registration of a broker that is not demoted. */
  public BrokerRegistration(
      BrokerId id,
      UUID incarnation,
      long epoch,
      @Nullable String rack,
      boolean fenced,
      boolean inControlledShutdown,
      List<Endpoint> endpoints,
      List<RegisteredLogDir> logDirs) {
    this(id, incarnation, epoch, rack, fenced, inControlledShutdown, endpoints, logDirs, null);
  }

  /** Creates the registration of a broker that is not in controlled shutdown. */
  public BrokerRegistration(
      BrokerId id,
      UUID incarnation,
      long epoch,
      List<Endpoint> endpoints,
      @Nullable String rack,
      boolean fenced) {
    this(id, incarnation, epoch, rack, fenced, false, endpoints, List.of());
  }

  /** Whether the broker can be elected as a leader and can join an ISR. */
  public boolean mayLead() {
    return !fenced && !inControlledShutdown && !isDemoted();
  }

  public boolean isDemoted() {
    return demotion != null;
  }

  BrokerRegistration withDemotion(String reason) {
    return new BrokerRegistration(
        id,
        incarnation,
        epoch,
        rack,
        fenced,
        inControlledShutdown,
        endpoints,
        logDirs,
        reason.isEmpty() ? null : reason);
  }

  /** The endpoint that clients of a listener use. */
  public Optional<Endpoint> endpoint(String listenerName) {
    return endpoints.stream().filter(e -> e.listenerName().equals(listenerName)).findFirst();
  }

  BrokerRegistration withFenced(boolean nowFenced) {
    return new BrokerRegistration(
        id,
        incarnation,
        epoch,
        rack,
        nowFenced,
        inControlledShutdown,
        endpoints,
        logDirs,
        demotion);
  }

  BrokerRegistration inControlledShutdownNow() {
    return new BrokerRegistration(
        id, incarnation, epoch, rack, fenced, true, endpoints, logDirs, demotion);
  }
}
