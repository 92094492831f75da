package dev.ritsem.node.internal.cluster;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.akkainternal.RemotingInternals;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import dev.ritsem.broker.security.NodeCertificates;
import dev.ritsem.broker.security.ServerOnlyCertificates;
import dev.ritsem.broker.security.TlsKeys;
import dev.ritsem.broker.server.FirstBytes;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.wire.transport.BoundedLog;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * TLS for Akka's remoting, which carries membership and control messages: both nodes show a
 * certificate. Keys and protocol are those of the listener for controllers, or without one those of
 * the listener for brokers.
 */
public final class RemotingTls implements SSLEngineProvider {
  /** To be used with {@link #setup}. */
  public static final Config TRANSPORT =
      ConfigFactory.parseString(
          """
          akka.remote.artery.transport = tls-tcp
          # Each connection reads 16 of these ahead, also before it has shown a certificate.
          akka.io.tcp.direct-buffer-size = 16 KiB
          """);

  /**
   * Protocols of listeners whose nodes authenticate. Remoting has no SASL, so nodes then need
   * certificates, also where the listener itself does not encrypt.
   */
  private static final Set<String> AUTHENTICATED = Set.of("SSL", "SASL_SSL", "SASL_PLAINTEXT");

  /** Longer than remoting needs to send its last messages. */
  private static final Duration CONNECTIONS_LIMIT = Duration.ofSeconds(2);

  /** What an engine reports before or without a handshake. */
  private static final String WITHOUT_TLS = "SSL_NULL_WITH_NULL_NULL";

  private final TlsKeys dialling;
  private final TlsKeys accepting;
  private final NodeCertificates nodes;
  private final ServerOnlyCertificates serverOnly;

  /** Whether this node must connect to nodes without TLS. */
  private final boolean dialsPlaintext;

  /** Whether nodes that do not use TLS yet may connect. */
  private final boolean acceptsPlaintext;

  /** Set before the first connection. */
  private volatile @Nullable UnfinishedHandshakes handshakes;

  /** Set before the first connection. */
  private volatile @Nullable BoundedLog failures;

  private RemotingTls(
      Settings settings, String listener, String protocol, boolean dials, boolean accepts) {
    this.accepting = TlsKeys.toAcceptRemoting(settings, listener);
    this.nodes =
        new NodeCertificates(
            settings,
            listener,
            protocol.equals("SSL") || clientsHoldCertificates(settings),
            accepting.ownName());
    this.serverOnly = new ServerOnlyCertificates(voterHosts(settings), nodes::isSuperUser);
    this.dialling = TlsKeys.toDialRemoting(settings, listener, serverOnly);
    this.dialsPlaintext = dials;
    this.acceptsPlaintext = accepts;
  }

  /**
   * Loads the keys; empty if control messages are not encrypted.
   *
   * @throws SettingsException if the keys cannot be used
   */
  public static Optional<RemotingTls> of(Settings settings) {
    Map<String, String> protocols = protocols(settings);
    return protocols.entrySet().stream()
        .filter(listener -> AUTHENTICATED.contains(listener.getValue()))
        .findFirst()
        .map(listener ->
            new RemotingTls(
                settings,
                listener.getKey(),
                listener.getValue(),
                !AUTHENTICATED.contains(protocols.values().iterator().next()),
                !AUTHENTICATED.containsAll(protocols.values())));
  }

  private static List<String> voterHosts(Settings settings) {
    return Stream.of(ClusterSettings.VOTERS, QuorumRoles.BOOTSTRAP_SERVERS)
        .flatMap(setting -> settings.optional(setting).stream().flatMap(List::stream))
        .flatMap(
            voter -> NodeAddress.read(voter.substring(voter.indexOf('@') + 1).strip()).stream())
        .map(NodeAddress::host)
        .distinct()
        .toList();
  }

  /** Admin clients also use the controller listener. */
  static boolean clientsHoldCertificates(Settings settings) {
    Map<String, String> protocols =
        new LinkedHashMap<>(SocketServerSettings.controllerProtocols(settings));
    if (ClusterSettings.isBroker(settings)) {
      SocketServerSettings.of(settings)
          .listeners()
          .forEach(one -> protocols.put(one.name(), one.securityProtocol()));
    }
    return protocols.entrySet().stream()
        .anyMatch(one -> NodeCertificates.areRequestedAt(settings, one.getKey(), one.getValue()));
  }

  /** By the listener's name; this node connects to others with the first. */
  static Map<String, String> protocols(Settings settings) {
    Map<String, String> protocols = SocketServerSettings.controllerProtocols(settings);
    if (!protocols.isEmpty()) {
      // All controller listeners share one port, so a later one must not weaken the first by
      // accident.
      String first = protocols.keySet().iterator().next();
      List<String> accepted = settings.get(ClusterSettings.INTER_BROKER_ACCEPTED);
      protocols
          .entrySet()
          .removeIf(listener ->
              !listener.getKey().equals(first)
                  && !AUTHENTICATED.contains(listener.getValue())
                  && accepted.stream().noneMatch(listener.getKey()::equalsIgnoreCase));
      return protocols;
    }
    Map<String, String> ofBrokers = new LinkedHashMap<>();
    for (Listener listener :
        ClusterSettings.listenersForBrokers(
            settings, SocketServerSettings.of(settings).listeners())) {
      ofBrokers.put(listener.name(), listener.securityProtocol());
    }
    return ofBrokers;
  }

  /** Gives the keys to an actor system, which uses them until it ends. */
  public SSLEngineProviderSetup setup(Clock clock) {
    return SSLEngineProviderSetup.create(system -> {
      InterBrokerSecurity.watch(dialling, system);
      InterBrokerSecurity.watch(accepting, system);
      handshakes = new UnfinishedHandshakes(system, clock);
      failures = new BoundedLog(LoggerFactory.getLogger(RemotingTls.class), clock);
      return this;
    });
  }

  /**
   * Closes connections that are still open some time after the actor system began to terminate.
   * While remoting shuts down, Akka may complete its outbound control stream instead of failing it.
   * Then the connection stays open until the other node closes it, and the actor system would wait
   * for that without limit.
   */
  public static void closeAtEnd(ActorSystem<?> system) {
    akka.actor.ActorSystem classic = system.classicSystem();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "close TLS connections",
            () -> {
              Cancellable _ =
                  classic
                      .scheduler()
                      .scheduleWithFixedDelay(
                          CONNECTIONS_LIMIT,
                          CONNECTIONS_LIMIT,
                          PeriodicTask.of(
                              "close the TLS connections",
                              () ->
                                  RemotingInternals.tlsConnections(classic)
                                      .tell(PoisonPill.getInstance(), ActorRef.noSender())),
                          classic.dispatcher());
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostForAkka, int port) {
    String hostname = AkkaHosts.plain(hostForAkka);
    SSLEngine engine = dialling.engine(hostname, port);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {FirstBytes.NODE_PROTOCOL});
    engine.setSSLParameters(parameters);
    return dialsPlaintext
        ? OptionalTlsEngine.withoutTls(engine)
        : OptionalTlsEngine.withTls(engine, failure -> report(hostname, port, failure));
  }

  private void report(String hostname, int port, SSLException failure) {
    if (failures != null) {
      failures.info(
          "TLS connection to the node at %s:%s failed: %s. Check the certificates of both nodes"
              .formatted(hostname, port, failure.getMessage()));
    }
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    SSLEngine engine = accepting.engine(hostname, port);
    UnfinishedHandshakes unfinished = handshakes;
    return unfinished == null
        ? OptionalTlsEngine.accepting(engine, acceptsPlaintext, OptionalTlsEngine.Limits.NONE)
        : unfinished.begin(engine, acceptsPlaintext);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    if (acceptsPlaintext && session.getCipherSuite().equals(WITHOUT_TLS)) {
      return Option.empty();
    }
    try {
      serverOnly.requireNode((X509Certificate) session.getPeerCertificates()[0]);
      String name = session.getPeerPrincipal().getName();
      return nodes.include(name)
          ? Option.empty()
          : Option.apply(
              new SSLPeerUnverifiedException(
                  ("%s is not a node of this cluster: the name is neither this node's"
                              + " nor listed in")
                          .formatted(name)
                      + " super.users"));
    } catch (SSLPeerUnverifiedException | ConfigException e) {
      return Option.apply(e);
    }
  }
}
