package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The default addresses for inter-node connections. */
public final class NodeAddresses {
  /**
   * The distance from a listener's port to the default inter-node port, for example 9092 and 25521.
   */
  private static final int PORT_DISTANCE = 16_429;

  private static final int PORT_MAX = 65_535;

  private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");

  private static final String EVERYWHERE = "0.0.0.0";

  private NodeAddresses() {}

  /**
   * The default address of a node that is not listed as a voter. It has the host of the listener
   * for brokers, or for controllers if it is no broker. Its port must not change after a restart,
   * because the cluster rejects a second address of a node id while the first one may still be in
   * use.
   *
   * @throws SettingsException if other machines cannot reach this address
   */
  static NodeAddress ofOther(Settings settings, BrokerId self, List<NodeAddress> voters) {
    Listener listener =
        ClusterSettings.isBroker(settings)
            ? ClusterSettings.interBrokerListener(
                settings, SocketServerSettings.of(settings).listeners())
            : SocketServerSettings.controllerListener(settings).orElseThrow();
    boolean oneMachine = voters.stream().allMatch(voter -> LOOPBACK.contains(voter.host()));
    String host = host(listener, oneMachine);
    if (listener.port() == 0 || (LOOPBACK.contains(host) && !oneMachine)) {
      throw new SettingsException(
          ("%s must be set: %s does not list node %s, and the other nodes cannot reach it at its"
                  + " listener %s://%s:%s")
              .formatted(
                  ClusterSettings.ADDRESS,
                  ClusterSettings.VOTERS,
                  self,
                  listener.name(),
                  host,
                  listener.port()));
    }
    return new NodeAddress(
        host,
        ownListener(settings).map(NodeAddress::port).orElseGet(() -> portBeside(listener.port())));
  }

  /**
   * The port of a second purpose, beside one that the settings name; by default for other nodes.
   */
  public static int portBeside(int port) {
    int above = port + PORT_DISTANCE;
    return above <= PORT_MAX ? above : port - PORT_DISTANCE;
  }

  static boolean isLoopback(NodeAddress address) {
    return LOOPBACK.contains(address.host());
  }

  /** The address to bind for inter-node connections. */
  static NodeAddress toBind(Settings settings, NodeAddress address) {
    return settings
        .optional(ClusterSettings.BIND_ADDRESS)
        .flatMap(NodeAddress::read)
        .or(() -> ownListener(settings))
        .orElse(address);
  }

  private static Optional<NodeAddress> ownListener(Settings settings) {
    return SocketServerSettings.controllerListener(settings)
        .filter(listener -> listener.port() != 0)
        .map(listener ->
            new NodeAddress(listener.everywhere() ? EVERYWHERE : listener.host(), listener.port()));
  }

  private static String host(Listener listener, boolean oneMachine) {
    if (listener.advertised() != null) {
      return listener.advertised().host();
    }
    if (!listener.everywhere()) {
      return listener.host();
    }
    if (oneMachine) {
      return "localhost";
    }
    try {
      // Like Kafka for a listener without a host.
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }
}
