package dev.ritsem.broker.server;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.security.SaslSettings;
import dev.ritsem.broker.security.TlsSettings;
import dev.ritsem.wire.transport.EventLoops;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * What an operator can choose about sockets, connections and the memory of requests.
 *
 * @param listeners for clients and other brokers
 * @param sendBufferBytes of each client's socket; -1 leaves it to the system
 * @param receiveBufferBytes of each socket; -1 leaves it to the system
 * @param backlog connections that wait to be accepted
 * @param requestBytesMax largest request frame
 * @param saslRequestBytesMax the same for a client that is not authenticated yet
 * @param queuedRequestBytesMax memory of all requests that have arrived, wholly or in part, and are
 *     not answered
 * @param connectionRequestBytesMax the same for one connection
 * @param connectionRequestsMax unanswered requests of one connection
 * @param idleMsMax after which a silent connection is closed
 * @param frameStallMsMax after which a connection is closed that began a frame and sends no more
 * @param limits how many connections there may be
 */
public record SocketServerSettings(
    List<Listener> listeners,
    int sendBufferBytes,
    int receiveBufferBytes,
    int backlog,
    int requestBytesMax,
    int saslRequestBytesMax,
    long queuedRequestBytesMax,
    long connectionRequestBytesMax,
    int connectionRequestsMax,
    long idleMsMax,
    long frameStallMsMax,
    ConnectionLimits limits) {
  static final Setting<List<String>> LISTENERS =
      Setting.ofList("listeners", List.of("PLAINTEXT://localhost:9092"))
          .rule("a list of name://host:port", Listener::areWellFormed)
          .documentation(
              "The addresses on which this node listens: name://host:port, separated by commas. An"
                  + " empty host or 0.0.0.0 means all interfaces, port 0 a free port. IPv6"
                  + " addresses need brackets.")
          .build();

  static final Setting<List<String>> ADVERTISED_LISTENERS =
      Setting.ofList("advertised.listeners", List.of())
          .rule("a list of name://host:port with a host", Listener::areAdvertisable)
          .documentation(
              "The addresses advertised to clients, per listener. A listener without an entry"
                  + " advertises its own host. If that host is a wildcard, or the listener is"
                  + " PLAINTEXT://localhost, it advertises the address that the client connected"
                  + " to.")
          .build();

  static final Setting<List<String>> SECURITY_PROTOCOL_MAP =
      Setting.ofList(
              "listener.security.protocol.map",
              List.of(
                  "SASL_SSL:SASL_SSL",
                  "PLAINTEXT:PLAINTEXT",
                  "SSL:SSL",
                  "SASL_PLAINTEXT:SASL_PLAINTEXT"))
          .rule("a list of name:protocol", Listener::isProtocolMap)
          .documentation("The security protocol of each listener: name:protocol.")
          .build();

  static final Setting<List<String>> CONTROLLER_LISTENER_NAMES =
      Setting.ofList("controller.listener.names", List.of())
          .documentation(
              "The listeners for the other nodes of the cluster, and for admin clients that use"
                  + " bootstrap.controllers. This node uses the first one; see ritsem.cluster.address.")
          .build();

  static final Setting<Integer> SEND_BUFFER_BYTES =
      Setting.ofInt("socket.send.buffer.bytes", 262_144)
          .atLeast(-1)
          .documentation(
              "SO_SNDBUF of each client connection. A larger buffer helps on high-latency networks; a"
                  + " smaller buffer uses the CPU cache better. -1: chosen by the operating"
                  + " system, as it always is for replication.")
          .build();

  static final Setting<Integer> RECEIVE_BUFFER_BYTES =
      Setting.ofInt("socket.receive.buffer.bytes", -1)
          .atLeast(-1)
          .documentation("SO_RCVBUF of each connection. -1: chosen by the operating system.")
          .build();

  static final Setting<Integer> BACKLOG =
      Setting.ofInt("socket.listen.backlog.size", 1024)
          .atLeast(1)
          .unit("connections")
          .documentation(
              "Maximum number of connections that wait to be accepted. The kernel drops further attempts,"
                  + " which clients repeat after a second or more. Linux limits it to net.core.somaxconn.")
          .build();

  static final Setting<Integer> REQUEST_MAX_BYTES =
      Setting.ofInt("socket.request.max.bytes", 104_857_600)
          .atLeast(1)
          .documentation("Maximum size of a request. A connection with a larger one is closed.")
          .build();

  static final Setting<Long> QUEUED_MAX_REQUEST_BYTES =
      Setting.ofLong("queued.max.request.bytes", -1L)
          .atLeast(-1L)
          .documentation(
              "Maximum memory for in-flight requests, including partially received requests. At"
                  + " the limit the node stops reading from sockets. A single user or"
                  + " unauthenticated address may use no more memory than remains free. A request"
                  + " above seven eighths of it, and above 8 MB, closes its connection. -1: half"
                  + " of the JVM's maximum heap.")
          .build();

  static final Setting<Long> CONNECTION_REQUEST_MAX_BYTES =
      Setting.ofLong("ritsem.connection.request.max.bytes", 33_554_432L)
          .atLeast(1L)
          .documentation(
              "Maximum bytes of unanswered requests per connection. At the limit the node stops"
                  + " reading from it.")
          .build();

  static final Setting<Integer> CONNECTION_REQUESTS_MAX =
      Setting.ofInt("ritsem.connection.requests.max", 100)
          .atLeast(1)
          .unit("requests")
          .documentation(
              "Maximum number of unanswered requests per connection. At the limit the node stops"
                  + " reading from it.")
          .build();

  static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
      Setting.ofLong("connections.max.idle.ms", 600_000L)
          .atLeast(-1L)
          .documentation("Time without a request after which a connection is closed. -1: never.")
          .build();

  static final Setting<Long> FRAME_STALL_MAX_MS =
      Setting.ofLong("ritsem.connection.frame.stall.max.ms", 30_000L)
          .atLeast(1L)
          .documentation(
              "How long a partially received request may stall, or arrive at less than 16 KB/s,"
                  + " before its connection is closed.")
          .build();

  static final Setting<Integer> MAX_CONNECTIONS =
      Setting.ofInt("max.connections", Integer.MAX_VALUE)
          .dynamic()
          .atLeast(0)
          .unit("connections")
          .documentation(
              "Maximum number of connections to the node or, with a listener prefix, to that"
                  + " listener. Excess connections are closed immediately. Capped at half of the"
                  + " process's open file limit; at that cap, the user with the most connections"
                  + " loses one to another user. Other nodes can always connect through a"
                  + " dedicated listener.")
          .perListener()
          .build();

  static final Setting<Integer> MAX_CONNECTION_CREATION_RATE =
      Setting.ofInt("max.connection.creation.rate", Integer.MAX_VALUE)
          .dynamic()
          .atLeast(1)
          .unit("connections per second")
          .documentation(
              "Maximum rate of new connections to the node or, with a listener prefix, to that"
                  + " listener. Excess connections wait to be accepted. For per-address limits,"
                  + " use kafka-configs --entity-type ips.")
          .perListener()
          .build();

  static final Setting<Integer> MAX_CONNECTIONS_PER_IP =
      Setting.ofInt("max.connections.per.ip", Integer.MAX_VALUE)
          .dynamic()
          .atLeast(0)
          .unit("connections")
          .documentation(
              "Maximum number of connections per client address. Excess connections are closed"
                  + " immediately. 0 takes effect only together with"
                  + " max.connections.per.ip.overrides.")
          .build();

  static final Setting<List<String>> MAX_CONNECTIONS_PER_IP_OVERRIDES =
      Setting.ofList("max.connections.per.ip.overrides", List.of())
          .dynamic()
          .rule("a list of address:count", ConnectionLimits::areOverrides)
          .documentation("Per-address overrides of max.connections.per.ip: address:count.")
          .build();

  /** Everything declared here, for the list of all settings. */
  public static Section section() {
    return new Section(
        "Sockets",
        "",
        List.of(
            LISTENERS,
            ADVERTISED_LISTENERS,
            SECURITY_PROTOCOL_MAP,
            CONTROLLER_LISTENER_NAMES,
            EventLoops.NUM_NETWORK_THREADS,
            SEND_BUFFER_BYTES,
            RECEIVE_BUFFER_BYTES,
            BACKLOG,
            REQUEST_MAX_BYTES,
            QUEUED_MAX_REQUEST_BYTES,
            CONNECTION_REQUEST_MAX_BYTES,
            CONNECTION_REQUESTS_MAX,
            CONNECTIONS_MAX_IDLE_MS,
            FRAME_STALL_MAX_MS,
            MAX_CONNECTIONS,
            MAX_CONNECTION_CREATION_RATE,
            MAX_CONNECTIONS_PER_IP,
            MAX_CONNECTIONS_PER_IP_OVERRIDES));
  }

  /**
   * The values in force.
   *
   * @throws dev.ritsem.base.config.SettingsException if listeners contradict each other
   */
  public static SocketServerSettings of(Settings settings) {
    long queued = settings.get(QUEUED_MAX_REQUEST_BYTES);
    return new SocketServerSettings(
        clientListeners(settings),
        settings.get(SEND_BUFFER_BYTES),
        settings.get(RECEIVE_BUFFER_BYTES),
        settings.get(BACKLOG),
        settings.get(REQUEST_MAX_BYTES),
        settings.get(SaslSettings.MAX_RECEIVE_SIZE),
        queued > 0 ? queued : Runtime.getRuntime().maxMemory() / 2,
        settings.get(CONNECTION_REQUEST_MAX_BYTES),
        settings.get(CONNECTION_REQUESTS_MAX),
        settings.get(CONNECTIONS_MAX_IDLE_MS),
        settings.get(FRAME_STALL_MAX_MS),
        ConnectionLimits.of(settings));
  }

  /** Whether the settings name no listener, so that only this machine reaches the node. */
  public static boolean isByDefault(Settings settings) {
    return !settings.isGiven(LISTENERS);
  }

  /**
   * Settings with one more listener, if all are for controllers. It demands certificates if theirs
   * does.
   *
   * @param name its name; empty for that of the controllers' security protocol
   * @param portBeside its port, given that of the listener for controllers
   */
  public static Settings withListenerForBrokers(
      Settings settings, String name, IntUnaryOperator portBeside) {
    List<String> controllers = settings.get(CONTROLLER_LISTENER_NAMES);
    Optional<Listener> own = controllerListener(settings);
    if (own.isEmpty()
        || !parse(settings).stream().allMatch(listener -> listener.isNamedIn(controllers))) {
      return settings;
    }
    String protocol = own.get().securityProtocol();
    String added = name.isEmpty() ? protocol : LetterCase.upper(name);
    List<String> protocols = new ArrayList<>(settings.get(SECURITY_PROTOCOL_MAP));
    if (!Listener.protocols(protocols, List.of()).containsKey(added)) {
      protocols.add(added + ":" + protocol);
    }
    List<String> listeners = new ArrayList<>(settings.get(LISTENERS));
    String host = own.get().host();
    listeners.add(
        "%s://%s:%s"
            .formatted(
                added,
                host.contains(":") ? "[" + host + "]" : host,
                portBeside.applyAsInt(own.get().port())));
    Map<Setting<?>, String> values = new HashMap<>();
    values.put(LISTENERS, String.join(",", listeners));
    values.put(SECURITY_PROTOCOL_MAP, String.join(",", protocols));
    Setting<String> clientAuth = TlsSettings.CLIENT_AUTH.forListener(added);
    if (!settings.isGiven(clientAuth)) {
      settings
          .optional(TlsSettings.CLIENT_AUTH.forListener(own.get().name()))
          .filter("required"::equalsIgnoreCase)
          .ifPresent(required -> values.put(clientAuth, required));
    }
    return settings.overriddenBy(values, "the listener " + own.get().name());
  }

  /** The listener for the other nodes of the cluster, if there is one. */
  public static Optional<Listener> controllerListener(Settings settings) {
    List<String> names = settings.get(CONTROLLER_LISTENER_NAMES);
    return parse(settings).stream().filter(listener -> listener.isNamedIn(names)).findFirst();
  }

  /**
   * The security protocol of each listener for controllers, in their order; also of those that
   * other nodes have and this one has not.
   */
  public static Map<String, String> controllerProtocols(Settings settings) {
    List<String> names = settings.get(CONTROLLER_LISTENER_NAMES);
    Map<String, String> all = Listener.protocols(settings.get(SECURITY_PROTOCOL_MAP), names);
    Map<String, String> protocols = new LinkedHashMap<>();
    for (String name : names) {
      String upper = LetterCase.upper(name);
      protocols.put(upper, Objects.requireNonNull(all.get(upper)));
    }
    return protocols;
  }

  static List<Listener> clientListeners(Settings settings) {
    List<String> controllers = settings.get(CONTROLLER_LISTENER_NAMES);
    List<Listener> listeners =
        parse(settings).stream().filter(listener -> !listener.isNamedIn(controllers)).toList();
    if (listeners.isEmpty()) {
      throw new SettingsException(
          "%s contains no client listener: all listeners are in %s"
              .formatted(LISTENERS, CONTROLLER_LISTENER_NAMES));
    }
    return listeners;
  }

  private static List<Listener> parse(Settings settings) {
    return Listener.parse(
        settings.get(LISTENERS),
        settings.get(ADVERTISED_LISTENERS),
        settings.get(SECURITY_PROTOCOL_MAP),
        settings.get(CONTROLLER_LISTENER_NAMES));
  }

  /**
   * The same with the ports that listeners of these names were bound to before, so that a node that
   * restarts in its process keeps its addresses.
   */
  public SocketServerSettings withPorts(Map<String, Integer> ports) {
    return new SocketServerSettings(
        listeners.stream()
            .map(
                listener -> listener.withPort(ports.getOrDefault(listener.name(), listener.port())))
            .toList(),
        sendBufferBytes,
        receiveBufferBytes,
        backlog,
        requestBytesMax,
        saslRequestBytesMax,
        queuedRequestBytesMax,
        connectionRequestBytesMax,
        connectionRequestsMax,
        idleMsMax,
        frameStallMsMax,
        limits);
  }
}
