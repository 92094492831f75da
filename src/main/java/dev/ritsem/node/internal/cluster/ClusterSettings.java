package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster settings of a node.
 *
 * @param self this node
 * @param address the address for other nodes
 * @param bindAddress the address to bind; differs from {@code address} behind a forwarded port
 * @param voters the metadata voters; empty only while the node looks for them
 * @param controls whether the node keeps a journal of the metadata, so that it can be a voter
 * @param heartbeatPort where a node that is only a controller takes heartbeats; null for a broker,
 *     which registers its address
 */
public record ClusterSettings(
    BrokerId self,
    NodeAddress address,
    NodeAddress bindAddress,
    List<VoterAddress> voters,
    boolean controls,
    @Nullable Integer heartbeatPort) {
  public static final Setting<String> ADDRESS =
      Setting.ofString("ritsem.cluster.address")
          .rule("host:port", text -> NodeAddress.read(text).isPresent())
          .documentation(
              "The address that other nodes use to connect to this node. Default: this node's"
                  + " address in controller.quorum.voters; for a broker that is not listed there,"
                  + " the host of its inter-broker listener and that listener's port plus 16429.")
          .build();

  public static final Setting<String> BIND_ADDRESS =
      Setting.ofString("ritsem.cluster.bind.address")
          .rule("host:port", text -> NodeAddress.read(text).isPresent())
          .documentation(
              "The bind address for inter-node connections, if it differs from the advertised"
                  + " address: for example behind port forwarding, or to bind to all interfaces"
                  + " (0.0.0.0). Default: the listener in controller.listener.names, otherwise"
                  + " ritsem.cluster.address.")
          .build();

  public static final Setting<List<String>> VOTERS = QuorumRoles.VOTERS;

  public static final Setting<List<String>> PROCESS_ROLES = QuorumRoles.PROCESS_ROLES;

  public static final Setting<String> INTER_BROKER_LISTENER =
      Setting.ofString("inter.broker.listener.name")
          .documentation(
              "The listener to which followers on other nodes connect. Default: the first"
                  + " listener.")
          .build();

  static final Setting<String> INTER_BROKER_PROTOCOL =
      Setting.ofString("security.inter.broker.protocol", "PLAINTEXT")
          .oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")
          .documentation(
              "Selects the listener named after this security protocol as the inter-broker"
                  + " listener. With PLAINTEXT, inter.broker.listener.name is used.")
          .build();

  static final Setting<List<String>> INTER_BROKER_ACCEPTED =
      Setting.ofList("ritsem.inter.broker.accepted.listeners", List.of())
          .documentation(
              "Additional listeners that accept inter-node connections during a rolling change of"
                  + " inter.broker.listener.name. If controller.listener.names is not set,"
                  + " control messages can also use these listeners' protocols. If it is set,"
                  + " list a plaintext controller listener here to keep accepting its control"
                  + " messages while you migrate to TLS.")
          .build();

  public ClusterSettings {
    voters = List.copyOf(voters);
  }

  /** The settings of a broker, which controls if it is among the voters. */
  ClusterSettings(
      BrokerId self, NodeAddress address, NodeAddress bindAddress, List<VoterAddress> voters) {
    this(
        self,
        address,
        bindAddress,
        voters,
        voters.stream().anyMatch(voter -> voter.id().equals(self)),
        null);
  }

  /** A metadata voter, with the address of its node. */
  public record VoterAddress(BrokerId id, NodeAddress address) {
    static VoterAddress of(dev.ritsem.broker.metadata.quorum.Voter voter) {
      return new VoterAddress(
          voter.id(), NodeAddress.read(voter.host() + ":" + voter.port()).orElseThrow());
    }
  }

  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "The cluster",
        "A node is part of a cluster if controller.quorum.voters lists other nodes.",
        List.of(
            VOTERS,
            QuorumRoles.BOOTSTRAP_SERVERS,
            QuorumRoles.AUTO_JOIN,
            PROCESS_ROLES,
            ADDRESS,
            BIND_ADDRESS,
            INTER_BROKER_LISTENER,
            INTER_BROKER_PROTOCOL,
            INTER_BROKER_ACCEPTED));
  }

  /**
   * Whether the node is part of a cluster. A node that is its only voter is not, unless it has an
   * address for other nodes.
   *
   * @throws SettingsException if the settings contradict each other
   */
  public static boolean clustered(Settings settings, BrokerId self) {
    List<VoterAddress> voters = QuorumRoles.voters(settings, self);
    if (voters.isEmpty() && settings.optional(ADDRESS).isPresent()) {
      throw new SettingsException(
          "%s is set (%s), but %s is not: set it to the voters of the metadata quorum"
              .formatted(ADDRESS, settings.source(ADDRESS).orElse(""), VOTERS));
    }
    return voters.stream().anyMatch(voter -> !voter.id().equals(self))
        || settings.optional(ADDRESS).isPresent()
        || SocketServerSettings.controllerListener(settings).isPresent();
  }

  /** Whether the node has partitions and serves clients; otherwise it is only a controller. */
  public static boolean isBroker(Settings settings) {
    return !settings.get(PROCESS_ROLES).equals(List.of(QuorumRoles.CONTROLLER));
  }

  /**
   * The settings of a node that is only a controller, with the listener at which it takes the
   * heartbeats of brokers. Apache Kafka's settings have no such listener, so its port follows from
   * that for controllers. Other settings stay as they are.
   */
  static Settings withHeartbeatListener(Settings settings) {
    return isBroker(settings)
        ? settings
        : SocketServerSettings.withListenerForBrokers(
            settings, interBrokerName(settings), NodeAddresses::portBeside);
  }

  /** Whether the controller can run on this node. */
  public static boolean mayControl(Settings settings, BrokerId self) {
    return !clustered(settings, self) || of(settings, self).controls();
  }

  /** Whether the node has to become a voter by itself. */
  public static boolean joinsVoters(Settings settings, BrokerId self) {
    return settings.get(QuorumRoles.AUTO_JOIN)
        && clustered(settings, self)
        && of(settings, self).controls();
  }

  /** The number of metadata voters; 1 for a single node. */
  public static int voterCount(Settings settings, BrokerId self) {
    return clustered(settings, self) ? QuorumRoles.voters(settings, self).size() : 1;
  }

  /** The addresses of the voters in the settings as endpoints of Kafka's controllers. */
  public static Map<BrokerId, Endpoint> controllerEndpoints(Settings settings, BrokerId self) {
    return controllerEndpoints(settings, self, ClusterImage.EMPTY);
  }

  /** The addresses of the current voters as endpoints of Kafka's controllers. */
  public static Map<BrokerId, Endpoint> controllerEndpoints(
      Settings settings, BrokerId self, ClusterImage image) {
    String listener =
        SocketServerSettings.controllerListener(settings).map(Listener::name).orElse("CONTROLLER");
    Map<BrokerId, Endpoint> endpoints = new TreeMap<>();
    for (VoterAddress voter : votersIn(image, QuorumRoles.voters(settings, self))) {
      NodeAddress address = voter.address();
      endpoints.put(
          voter.id(), new Endpoint(listener, "PLAINTEXT", address.host(), address.port()));
    }
    return endpoints;
  }

  /**
   * Reads the settings of a node in a cluster.
   *
   * @throws SettingsException if they contradict each other
   */
  public static ClusterSettings of(Settings settings, BrokerId self) {
    List<VoterAddress> voters = QuorumRoles.voters(settings, self);
    Optional<NodeAddress> listed =
        voters.stream()
            .filter(voter -> voter.id().equals(self))
            .map(VoterAddress::address)
            .findFirst();
    Optional<NodeAddress> given = settings.optional(ADDRESS).flatMap(NodeAddress::read);
    if (listed.isPresent() && given.isPresent() && !listed.equals(given)) {
      throw new SettingsException(
          ("%s is %s (%s), but %s lists node %s at %s: if this is node %s, use that address;"
                  + " otherwise set a unique node.id")
              .formatted(
                  ADDRESS,
                  given.get(),
                  settings.source(ADDRESS).orElse(""),
                  VOTERS,
                  self,
                  listed.get(),
                  self));
    }
    NodeAddress address =
        given
            .or(() -> listed)
            .orElseGet(() ->
                NodeAddresses.ofOther(
                    settings, self, voters.stream().map(VoterAddress::address).toList()));
    voters.stream()
        .filter(voter -> voter.address().equals(address) && !voter.id().equals(self))
        .findFirst()
        .ifPresent(other -> {
          throw new SettingsException(
              "%s is %s, but %s assigns that address to node %s, and this is node %s"
                  .formatted(ADDRESS, address, VOTERS, other.id(), self));
        });
    return new ClusterSettings(
        self,
        address,
        NodeAddresses.toBind(settings, address),
        voters,
        QuorumRoles.controls(settings, listed.isPresent()),
        isBroker(settings)
            ? null
            : (Integer) SocketServerSettings.of(settings).listeners().get(0).port());
  }

  /**
   * The settings of a node that does not know the voters yet, for {@link VoterDiscovery}.
   *
   * @param toAsk the addresses at which it asks for them
   */
  static ClusterSettings withoutVoters(Settings settings, BrokerId self, List<NodeAddress> toAsk) {
    NodeAddress address =
        settings
            .optional(ADDRESS)
            .flatMap(NodeAddress::read)
            .or(() -> QuorumRoles.ownServer(settings))
            .orElseGet(() -> NodeAddresses.ofOther(settings, self, toAsk));
    return new ClusterSettings(self, address, NodeAddresses.toBind(settings, address), List.of());
  }

  /**
   * The listener at which followers on other nodes fetch.
   *
   * @param listeners those for clients and brokers
   */
  public static Listener interBrokerListener(Settings settings, List<Listener> listeners) {
    String name = interBrokerName(settings);
    return name.isEmpty() ? listeners.get(0) : named(INTER_BROKER_LISTENER, name, listeners);
  }

  /** The name of the listener for brokers; empty for the first one. */
  private static String interBrokerName(Settings settings) {
    String protocol = settings.get(INTER_BROKER_PROTOCOL);
    return settings
        .optional(INTER_BROKER_LISTENER)
        .orElse(protocol.equals(INTER_BROKER_PROTOCOL.defaultValue()) ? "" : protocol);
  }

  /** All listeners at which this node takes connections of other brokers. */
  static List<Listener> listenersForBrokers(Settings settings, List<Listener> listeners) {
    Set<String> ofControllers = SocketServerSettings.controllerProtocols(settings).keySet();
    return Stream.concat(
            Stream.of(interBrokerListener(settings, listeners)),
            settings.get(INTER_BROKER_ACCEPTED).stream()
                .filter(name -> !ofControllers.contains(LetterCase.upper(name)))
                .map(name -> named(INTER_BROKER_ACCEPTED, name, listeners)))
        .distinct()
        .toList();
  }

  private static Listener named(Setting<?> setting, String name, List<Listener> listeners) {
    return listeners.stream()
        .filter(listener -> listener.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            new SettingsException(
                "%s is %s, which is not a client or inter-broker listener"
                    .formatted(setting, name)));
  }

  /** The same settings with other voters. */
  ClusterSettings withVoters(List<VoterAddress> named) {
    return new ClusterSettings(self, address, bindAddress, named, controls, heartbeatPort);
  }

  /**
   * The current voters.
   *
   * @param configured those in the settings, which are meant until others are named
   */
  static List<VoterAddress> votersIn(ClusterImage image, List<VoterAddress> configured) {
    List<dev.ritsem.broker.metadata.quorum.Voter> named = image.get(VotersImage.PART).voters();
    return named.isEmpty() ? configured : named.stream().map(VoterAddress::of).toList();
  }

  /** Whether this node is a metadata voter. */
  public boolean voter() {
    return voters.stream().anyMatch(voter -> voter.id().equals(self));
  }

  /** The voters in the form that the quorum journal uses. */
  public List<dev.ritsem.broker.metadata.quorum.Voter> quorum() {
    return voters.stream()
        .map(voter ->
            new dev.ritsem.broker.metadata.quorum.Voter(
                voter.id(), voter.address().hostInUri(), voter.address().port()))
        .toList();
  }

  /** The size of a majority of the voters. */
  public int majority() {
    return voters.size() / 2 + 1;
  }
}
