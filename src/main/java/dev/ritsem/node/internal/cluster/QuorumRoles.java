package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The metadata voters and the roles of a node, according to Kafka's settings. */
final class QuorumRoles {
  static final Setting<List<String>> VOTERS =
      Setting.ofList("controller.quorum.voters", List.of())
          .rule("a list of id@host:port", list -> list.stream().allMatch(QuorumRoles::isVoter))
          .documentation(
              "The voters of the metadata quorum, by node id and inter-node address. Use the same"
                  + " list on every node. A majority must be available: three voters tolerate one"
                  + " failure, five tolerate two. A node runs standalone if it has no list, or if"
                  + " it lists only itself and has no inter-node address (ritsem.cluster.address"
                  + " or a listener in controller.listener.names).")
          .build();

  static final Setting<List<String>> BOOTSTRAP_SERVERS =
      Setting.ofList("controller.quorum.bootstrap.servers", List.of())
          .rule(
              "a list of host:port",
              list -> list.stream().allMatch(text -> NodeAddress.read(text).isPresent()))
          .documentation(
              "Addresses used to discover the quorum on the first start if"
                  + " controller.quorum.voters is not set. In a new cluster, the nodes at these"
                  + " addresses become the voters and must all use the same list; other nodes"
                  + " need only one reachable address. Use 'ritsem voters' to change the voters"
                  + " later.")
          .build();

  static final Setting<List<String>> PROCESS_ROLES =
      Setting.ofList("process.roles", List.of())
          .oneOf("broker", "controller")
          .documentation(
              "The roles of this node. A broker hosts partitions and serves clients; a controller"
                  + " stores the cluster metadata if it is a voter. If controller.quorum.voters"
                  + " is set, exactly the listed nodes are controllers. Default: both roles for a"
                  + " listed node, otherwise broker.")
          .build();

  static final Setting<Boolean> AUTO_JOIN =
      Setting.ofBoolean("controller.quorum.auto.join.enable", false)
          .documentation(
              "Whether a node with the controller role joins the quorum automatically. Otherwise,"
                  + " add it with 'ritsem voters --add'.")
          .build();

  static final String CONTROLLER = "controller";
  private static final String BROKER = "broker";

  private QuorumRoles() {}

  /**
   * Reads the voters; empty if none are configured.
   *
   * @throws SettingsException if the settings contradict each other or require an unsupported role
   *     or quorum
   */
  static List<VoterAddress> voters(Settings settings, BrokerId self) {
    List<String> roles = settings.get(PROCESS_ROLES);
    List<VoterAddress> listed = settings.get(VOTERS).stream().map(QuorumRoles::voter).toList();
    if (listed.isEmpty()) {
      return ofBootstrapServers(settings, self, roles);
    }
    checkDistinct(listed);
    boolean votes = listed.stream().anyMatch(voter -> voter.id().equals(self));
    boolean controls = roles.contains(CONTROLLER);
    // Nodes that have found the voters may become some, and then no settings file has to change.
    if (!roles.isEmpty() && votes != controls && !(controls && KnownVoters.areFound(settings))) {
      throw new SettingsException(
          "%s is %s%s, but node %s is %s %s%s"
              .formatted(
                  PROCESS_ROLES,
                  String.join(",", roles),
                  at(settings, PROCESS_ROLES),
                  self,
                  votes ? "listed in" : "missing from",
                  VOTERS,
                  at(settings, VOTERS)));
    }
    return listed;
  }

  private static List<VoterAddress> ofBootstrapServers(
      Settings settings, BrokerId self, List<String> roles) {
    List<NodeAddress> servers = servers(settings);
    Optional<NodeAddress> own = ownServer(settings);
    if (own.isPresent() && servers.size() == 1) {
      return List.of(new VoterAddress(self, own.get()));
    }
    if (!servers.isEmpty()) {
      throw new SettingsException(
          ("%s%s lists voter addresses, but this node has not discovered their node ids yet."
                  + " Start it once, or set %s to the id and address of each voter, for example %s")
              .formatted(
                  BOOTSTRAP_SERVERS, at(settings, BOOTSTRAP_SERVERS), VOTERS, example(servers)));
    }
    Optional<Listener> listener = SocketServerSettings.controllerListener(settings);
    boolean brokerOnly = roles.equals(List.of(BROKER));
    if (brokerOnly || listener.isPresent()) {
      throw new SettingsException(
          "%s%s makes this node a cluster member: set %s to the voters of the metadata quorum"
              .formatted(
                  brokerOnly ? PROCESS_ROLES + "=broker" : "the listener " + listener.get().name(),
                  brokerOnly ? at(settings, PROCESS_ROLES) : "",
                  VOTERS));
    }
    return List.of();
  }

  /**
   * The addresses at which a node asks for the voters. Empty if it needs not: its settings name
   * them, or itself as the only one.
   */
  static List<NodeAddress> toAsk(Settings settings) {
    List<NodeAddress> servers = servers(settings);
    boolean alone = servers.size() == 1 && ownServer(settings).isPresent();
    return settings.get(VOTERS).isEmpty() && !alone ? servers : List.of();
  }

  private static List<NodeAddress> servers(Settings settings) {
    return settings.get(BOOTSTRAP_SERVERS).stream()
        .map(text -> NodeAddress.read(text).orElseThrow())
        .toList();
  }

  /**
   * Whether a node keeps a journal of the metadata.
   *
   * @param listed whether it is among the voters
   */
  static boolean controls(Settings settings, boolean listed) {
    List<String> roles = settings.get(PROCESS_ROLES);
    return roles.isEmpty() ? listed : roles.contains(CONTROLLER);
  }

  /** The address of this node among those in the settings, if it is a voter of a new cluster. */
  static Optional<NodeAddress> ownServer(Settings settings) {
    List<String> roles = settings.get(PROCESS_ROLES);
    if (roles.equals(List.of(BROKER))) {
      return Optional.empty();
    }
    List<NodeAddress> servers = servers(settings);
    return SocketServerSettings.controllerListener(settings)
        .flatMap(listener ->
            servers.stream().filter(server -> isAddressOf(listener, server)).findFirst());
  }

  /** Whether the address belongs to this listener of this machine. */
  private static boolean isAddressOf(Listener listener, NodeAddress address) {
    if (listener.advertised() != null
        && listener.advertised().host().equalsIgnoreCase(address.host())
        && listener.advertised().port() == address.port()) {
      return true;
    }
    return listener.port() == address.port()
        && (listener.host().equalsIgnoreCase(address.host())
            || (listener.everywhere() && isThisMachine(address.host())));
  }

  private static boolean isThisMachine(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (UnknownHostException | SocketException e) {
      return false;
    }
  }

  private static String example(List<NodeAddress> servers) {
    StringBuilder list = new StringBuilder();
    for (int i = 0; i < servers.size(); i++) {
      list.append(i == 0 ? "" : ",").append(i + 1).append('@').append(servers.get(i));
    }
    return list.toString();
  }

  private static String at(Settings settings, Setting<?> setting) {
    return settings.source(setting).map(source -> " (" + source + ")").orElse("");
  }

  private static void checkDistinct(List<VoterAddress> voters) {
    Set<BrokerId> ids = new HashSet<>();
    Set<NodeAddress> addresses = new HashSet<>();
    for (VoterAddress voter : voters) {
      if (!ids.add(voter.id()) || !addresses.add(voter.address())) {
        throw new SettingsException(
            "%s lists node %s or address %s twice".formatted(VOTERS, voter.id(), voter.address()));
      }
    }
  }

  private static boolean isVoter(String text) {
    int at = text.indexOf('@');
    return at > 0
        && at < 10
        && text.substring(0, at).chars().allMatch(c -> c >= '0' && c <= '9')
        && NodeAddress.read(text.substring(at + 1)).isPresent();
  }

  private static VoterAddress voter(String text) {
    int at = text.indexOf('@');
    return new VoterAddress(
        new BrokerId(Integer.parseInt(text.substring(0, at))),
        NodeAddress.read(text.substring(at + 1)).orElseThrow());
  }
}
