package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A request to the controller about brokers. */
public sealed interface BrokerRequest<R> extends ControllerRequest<R> {
  /**
   * Registers a broker, fenced. Partitions that an earlier incarnation led have no leader until the
   * broker is unfenced. The response has the broker epoch, which the broker's later requests
   * contain.
   *
   * @param clusterId the cluster that its data directories belong to
   * @param incarnation random id generated at each start of the broker's process
   * @param endpoints at least one
   * @param rack of the broker, if configured
   * @param logDirs its log directories
   * @param previousBrokerEpoch in which it stopped in order, with the records that it has now; not
   *     positive if it did not
   * @param newDirectories whether all of them were empty at this start, and the broker has not
   *     registered since
   * @param hasLogs whether any of them had a partition at this start
   */
  record RegisterBroker(
      BrokerId id,
      String clusterId,
      UUID incarnation,
      List<Endpoint> endpoints,
      @Nullable String rack,
      List<RegisteredLogDir> logDirs,
      long previousBrokerEpoch,
      boolean newDirectories,
      boolean hasLogs)
      implements BrokerRequest<BrokerRegistration> {
    public RegisterBroker {
      endpoints = List.copyOf(endpoints);
      logDirs = List.copyOf(logDirs);
    }

    /** The registration of a broker that may have lost records which were not flushed. */
    public RegisterBroker(
        BrokerId id,
        String clusterId,
        UUID incarnation,
        List<Endpoint> endpoints,
        @Nullable String rack,
        List<RegisteredLogDir> logDirs) {
      this(
          id,
          clusterId,
          incarnation,
          endpoints,
          rack,
          logDirs,
          /* previousBrokerEpoch= */ -1,
          /* newDirectories= */ false,
          /* hasLogs= */ false);
    }

    /** The request of a cluster member; see {@link BrokerRegistration#memberUid}. */
    public RegisterBroker ofMember(long memberUid) {
      return new RegisterBroker(
          id,
          clusterId,
          new UUID(incarnation.getMostSignificantBits(), memberUid),
          endpoints,
          rack,
          logDirs,
          previousBrokerEpoch,
          newDirectories,
          hasLogs);
    }

    /** The request with which a broker that is in use registers again. */
    public RegisterBroker repeated() {
      return new RegisterBroker(
          id,
          clusterId,
          incarnation,
          endpoints,
          rack,
          logDirs,
          previousBrokerEpoch,
          /* newDirectories= */ false,
          hasLogs);
    }
  }

  /**
   * Unfences a broker whose logs are open. It becomes the leader of its partitions without a
   * leader, with new leader epochs.
   */
  record UnfenceBroker(BrokerId broker, long brokerEpoch)
      implements BrokerRequest<BrokerRegistration> {}

  /** Fences a broker that stops or is unreachable, which moves its leaderships. */
  record FenceBroker(BrokerId broker, long brokerEpoch)
      implements BrokerRequest<BrokerRegistration> {}

  /**
   * Fences the brokers of a rack that failed, in one decision: each partition gets its new leader
   * at once. Registrations that have changed are left alone. The response is the number of fenced
   * brokers.
   */
  record FenceBrokers(List<FenceBroker> brokers) implements BrokerRequest<Integer> {
    public FenceBrokers {
      brokers = List.copyOf(brokers);
    }
  }

  /**
   * Removes a broker's registration (KIP-700); a running broker registers again. The response is
   * the last registration; BROKER_ID_NOT_REGISTERED if there was none.
   */
  record UnregisterBroker(BrokerId broker) implements BrokerRequest<BrokerRegistration> {}

  /**
   * Demotes a broker that is sick, or restores it. Rejected with STALE_BROKER_EPOCH or
   * BROKER_ID_NOT_REGISTERED.
   *
   * @param reason see {@link BrokerRegistration#demotion}
   */
  record DemoteBroker(BrokerId broker, long brokerEpoch, String reason)
      implements BrokerRequest<BrokerRegistration> {}

  /**
   * Reports a broker's state (KIP-631). A fenced broker that is ready and has caught up with the
   * image is unfenced. A broker that wants to stop hands over its leaderships to other in-sync
   * replicas. After the response allows the shutdown, it fences itself and stops.
   *
   * <p>Rejected with STALE_BROKER_EPOCH or BROKER_ID_NOT_REGISTERED; the broker then registers
   * again.
   *
   * @param brokerEpoch from its registration
   * @param imageVersion of the broker's image
   * @param ready whether its logs are open, so that it can lead
   * @param wantsShutdown whether it requests a controlled shutdown
   */
  record BrokerHeartbeat(
      BrokerId id, long brokerEpoch, long imageVersion, boolean ready, boolean wantsShutdown)
      implements BrokerRequest<HeartbeatReply> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }
}
