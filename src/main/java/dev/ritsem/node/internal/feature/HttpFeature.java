package dev.ritsem.node.internal.feature;

import akka.Done;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.http.HttpAddress;
import dev.ritsem.broker.http.HttpLogin;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.HttpServer;
import dev.ritsem.broker.http.HttpSites;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.security.SaslSettings;
import dev.ritsem.broker.security.StoredScramCredentials;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.node.internal.StartObserver;
import java.net.BindException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The HTTP server, with the paths that other features add before clients are served. */
public final class HttpFeature implements Feature {
  private static final Logger log = LoggerFactory.getLogger(HttpFeature.class);

  private final StartObserver observer;

  /** Hosts that stand for all interfaces. */
  private static final Set<String> EVERYWHERE = Set.of("", "0.0.0.0", "::");

  private final List<HttpRoute> paths = new ArrayList<>();
  private final List<Service> services = new ArrayList<>();

  /** Guarded by this; null if there is none. */
  private @Nullable HttpServer server;

  /** Guarded by this. */
  private boolean closed;

  /**
   * Paths with a prefix, which may have a port of their own, without it.
   *
   * @param name for the log
   * @param port 0 for none
   * @param wanted whether the settings name the port
   * @param paths makes the paths with a prefix
   */
  private record Service(
      String name,
      int port,
      boolean wanted,
      String prefix,
      Function<String, List<HttpRoute>> paths) {}

  /**
   * @param observer gets the address of the console
   */
  public HttpFeature(StartObserver observer) {
    this.observer = observer;
  }

  /** Empty while nothing is served. */
  private volatile String url = "";

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(HttpAddress.section());
  }

  /** Adds a path; called by {@link Feature#start} of another feature. */
  void add(HttpRoute path) {
    paths.add(path);
  }

  /** Serves paths below a prefix; the first request creates them. */
  void add(String prefix, Supplier<List<HttpRoute>> of) {
    services.add(new Service(prefix, 0, false, prefix, same -> of.get()));
  }

  /**
   * Serves paths below a prefix, and without it at a port of their own, where their clients expect
   * them.
   *
   * @param name for the log
   * @param port the setting of that port; 0 for none
   * @param of creates the paths with a prefix, for the first request
   */
  void add(
      NodeContext node,
      String name,
      Setting<Integer> port,
      String prefix,
      Function<String, List<HttpRoute>> of) {
    // Nodes that take any free port run beside others.
    boolean passing = HttpAddress.of(node.settings()).filter(one -> one.port() > 0).isEmpty();
    boolean wanted = node.settings().isGiven(port);
    services.add(
        new Service(name, wanted || !passing ? node.settings().get(port) : 0, wanted, prefix, of));
  }

  /** Whether the settings of the node ask for HTTP. */
  boolean isServed(NodeContext node) {
    return HttpAddress.of(node.settings()).isPresent();
  }

  @Override
  public void start(NodeContext node) {
    HttpLogin.checkSingleSignOn(node.settings());
    // The phases are skipped when a node is killed, and the port would stay in use.
    node.shutdown().onEnd(this::stop);
  }

  @Override
  public void startServed(NodeContext node) {
    if (paths.isEmpty()) {
      return;
    }
    HttpAddress.of(node.settings())
        .ifPresentOrElse(
            address -> node.blockingIo().execute(() -> tryToServe(node, address)),
            () -> observer.console("none (disabled in the settings)"));
    node.shutdown().onUnbind("http", () -> stop().thenApply(ended -> Done.getInstance()));
  }

  /** The node serves its clients also without HTTP. */
  private void tryToServe(NodeContext node, HttpAddress address) {
    try {
      serve(node, address);
    } catch (RuntimeException e) {
      log.error(
          "Failed to start the HTTP server at {}:{} (ritsem.http.address). Kafka clients are not"
              + " affected; fix the cause and restart the node",
          address.host(),
          address.port(),
          e);
      // The console may be served although the port of another service is not.
      if (url.isEmpty()) {
        observer.console("none (failed to start, see the log)");
      }
    }
  }

  private synchronized void serve(NodeContext node, HttpAddress address) {
    if (closed) {
      return;
    }
    HttpLogin login =
        HttpLogin.of(
            node.settings(),
            new StoredScramCredentials(
                node.images(), TokenPasswords.of(node.settings()).orElse(null), node.clock()),
            node.clock());
    server =
        new HttpServer(
            address,
            paths,
            login,
            HttpSites.of(node.settings(), names(node)),
            node.settings().get(SaslSettings.FAILED_AUTHENTICATION_DELAY_MS),
            node.handlers().services().authorizer(),
            node.memory(),
            node.clock(),
            node.machine().sources().random());
    for (Service service : services) {
      server.mount(service.prefix(), () -> service.paths().apply(service.prefix()));
    }
    url =
        server
            .start()
            .map(local ->
                EVERYWHERE.contains(address.host()) ? withHost(local, advertisedHost(node)) : local)
            .orElse("");
    observer.console(server.place());
    if (!url.isEmpty()) {
      services.stream().filter(one -> one.port() > 0).forEach(this::serveAtOwnPort);
    }
  }

  private synchronized void serveAtOwnPort(Service service) {
    try {
      String own =
          Objects.requireNonNull(server).serveAt(service.port(), () -> service.paths().apply(""));
      log.info("{}: {}", service.name(), own);
    } catch (BindException e) {
      // Several nodes of one machine have the same default.
      log.atLevel(service.wanted() ? Level.WARN : Level.INFO)
          .log("{}: {}{} ({})", service.name(), url, service.prefix(), e.getMessage());
    }
  }

  /** Where browsers find this node; empty while nothing is served. */
  String url() {
    return url;
  }

  private static String withHost(String url, String host) {
    URI local = URI.create(url);
    return "%s://%s:%s"
        .formatted(
            local.getScheme(), host.contains(":") ? "[" + host + "]" : host, local.getPort());
  }

  /** Clients of a broker that listens everywhere reach it by the host of its listeners. */
  private static String advertisedHost(NodeContext node) {
    BrokerRegistration self = BrokersImage.of(node.images().current()).find(node.nodeId());
    return self == null || self.endpoints().isEmpty()
        ? "localhost"
        : self.endpoints().get(0).host();
  }

  /** The host names under which clients know the node. */
  private static Set<String> names(NodeContext node) {
    Set<String> names = new HashSet<>();
    BrokerRegistration self = BrokersImage.of(node.images().current()).find(node.nodeId());
    if (self != null) {
      self.endpoints().forEach(endpoint -> names.add(endpoint.host()));
    }
    try {
      names.add(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      // A machine without a host name.
    }
    return names;
  }

  private synchronized CompletionStage<Void> stop() {
    closed = true;
    return server == null ? CompletableFuture.completedFuture(null) : server.stop();
  }
}
