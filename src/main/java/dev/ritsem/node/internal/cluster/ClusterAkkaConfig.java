package dev.ritsem.node.internal.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.ritsem.broker.liveness.ClusterRoles;
import dev.ritsem.broker.liveness.HeartbeatUnanswered;
import dev.ritsem.broker.liveness.membership.ControllerHost;
import dev.ritsem.broker.liveness.membership.MembershipTimings;
import dev.ritsem.broker.metadata.publishing.ControlMessageSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The Akka configuration of a node in a cluster. */
public final class ClusterAkkaConfig {
  /**
   * Remoting. One lane per direction, because messages are rare. Few pooled buffers, because each
   * has the maximum frame size. Fast reconnects, because other nodes wait for a node that returns.
   * Rare heartbeats of watches, because Akka Cluster monitors members. {@link RemotingTls} changes
   * the transport.
   */
  private static final String REMOTING =
      """
      akka {
        actor.provider = cluster
        io.dns.inet-address.provider-object = "dev.ritsem.node.internal.cluster.NodeHostResolver$Provider"
        remote.watch-failure-detector {
          heartbeat-interval = 10 s
          unreachable-nodes-reaper-interval = 10 s
          acceptable-heartbeat-pause = 30 s
          expected-response-after = 10 s
        }
        remote.deployment { enable-allow-list = on, allowed-actor-classes = [] }
        remote.artery {
          transport = tcp
          # On a busy machine the default of 3 s ends the start.
          bind.bind-timeout = 30 s
          advanced {
            maximum-frame-size = 2 MiB
            buffer-pool-size = 4
            compression { actor-refs.max = off, manifests.max = off }
            inbound-lanes = 1
            outbound-lanes = 1
            outbound-restart-backoff = 200 ms
            outbound-restart-timeout = 5 s
            handshake-retry-interval = 300 ms
            # A node that has restarted drops all messages until the next handshake.
            inject-handshake-interval = 1 s
            # Each stop waits so long for nodes that have stopped before.
            shutdown-flush-timeout = 200 ms
            death-watch-notification-flush-timeout = 500 ms
            tcp.connection-timeout = 1 s
          }
        }
      }
      """;

  /**
   * Membership. In a network partition the side without a majority of the voters is downed.
   * Unstable members are not downed, because partition leadership does not depend on membership. A
   * removal needs no safety margin, because the quorum journal fences a former controller.
   */
  private static final String MEMBERSHIP =
      """
      akka {
        cluster {
          jmx.enabled = off
          downing-provider-class = "dev.ritsem.broker.liveness.membership.DowningByMajority"
          split-brain-resolver.down-all-when-unstable = off
          down-removal-margin = 0 ms
          # FormationCore retries.
          retry-unsuccessful-join-after = off
          leader-actions-interval = 200 ms
          allow-weakly-up-members = 3 s
          run-coordinated-shutdown-when-down = on
          # Unused, because there is only one data center.
          multi-data-center.failure-detector.heartbeat-interval = 1 h
        }
        coordinated-shutdown.phases {
          before-service-unbind.timeout = 30 s
          cluster-sharding-shutdown-region.timeout = 3 s
          cluster-exiting.timeout = 3 s
        }
      }
      """;

  /**
   * Replicas decide themselves when they passivate, and the metadata say which ones exist. The
   * state of Sharding stays on this node, because no other one has its role.
   */
  private static final String SHARDING =
      """
      akka.cluster.sharding {
        passivation.strategy = none
        remember-entities = off
        state-store-mode = ddata
        retry-interval = 1 s
        coordinator-failure-backoff = 500 ms
        waiting-for-state-timeout = 1 s
        updating-state-timeout = 500 ms
        handoff-timeout = 5 s
        shard-start-timeout = 5 s
        shard-failure-backoff = 1 s
        rebalance-interval = 1 h
        # A stopping node waits one interval, although no other node can take over its coordinator.
        coordinator-singleton.hand-over-retry-interval = 50 ms
        distributed-data {
          durable.keys = []
          delta-crdt.enabled = off
          gossip-interval = 10 s
          notify-subscribers-interval = 2 s
        }
      }
      """;

  /** The serialization of all messages between nodes. */
  public static final Config MESSAGES =
      ControlMessageSerializer.config(
          ClusterFormation.Message.class,
          ControllerHost.HostMessage.class,
          HeartbeatUnanswered.class);

  private ClusterAkkaConfig() {}

  /** The configuration of a cluster node's actor system; it overrides that of a single node. */
  public static Config of(ClusterSettings settings, MembershipTimings timings) {
    List<String> roles = new ArrayList<>(List.of(ClusterRoles.broker(settings.self())));
    if (settings.controls()) {
      roles.add(ClusterRoles.VOTER);
    }
    if (settings.heartbeatPort() != null) {
      roles.add(ClusterRoles.heartbeatsAt(settings.heartbeatPort()));
    }
    return ConfigFactory.parseMap(
            Map.of(
                "akka.remote.artery.canonical.hostname", settings.address().hostForAkka(),
                "akka.remote.artery.canonical.port", settings.address().port(),
                "akka.remote.artery.bind.hostname", settings.bindAddress().host(),
                "akka.remote.artery.bind.port", settings.bindAddress().port()))
        .withValue("akka.cluster.roles", ConfigValueFactory.fromIterable(roles))
        .withFallback((settings.controls() ? timings : timings.patient()).config())
        .withFallback(MESSAGES)
        .withFallback(ConfigFactory.parseString(REMOTING))
        .withFallback(ConfigFactory.parseString(MEMBERSHIP))
        .withFallback(ConfigFactory.parseString(SHARDING));
  }
}
