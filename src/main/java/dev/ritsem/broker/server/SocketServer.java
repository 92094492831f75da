package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.security.ScramCredentials;
import dev.ritsem.broker.server.ConnectionCounters.Event;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.wire.transport.BindFaults;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.ClientNetwork;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.EventLoops;
import dev.ritsem.wire.transport.HeldFiles;
import dev.ritsem.wire.transport.PendingBytes;
import dev.ritsem.wire.transport.RequestMemory;
import dev.ritsem.wire.transport.StartNotice;
import dev.ritsem.wire.transport.TimedReads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's listeners and connections. {@link #bind} accepts no connection yet, {@link #serve}
 * does, {@link #stop} ends all. A node binds early, because a client whose connection is refused
 * retries after up to ten seconds, and one that waits in the backlog is served at once. If the
 * start takes longer, waiting clients are disconnected: another node may serve them.
 *
 * <p>Other brokers need a node before it serves clients, because a cluster that starts can only
 * become ready with their heartbeats: {@link #serveBrokers}.
 */
public final class SocketServer {
  private static final Logger log = LoggerFactory.getLogger(SocketServer.class);

  /** Bytes that wait for a slow client before no more is read from it. */
  private static final WriteBufferWaterMark WRITE_MARK =
      new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  private static final long SWEEP_MS = 1_000;

  /** Clients that have yet to authenticate may take this part of what requests may. */
  private static final int UNAUTHENTICATED_PART = 8;

  /** With little memory for requests there is still some for connections. */
  private static final int CONNECTIONS_BYTES_MIN = 1_000_000;

  /** How long clients wait for a node that starts, before their connections are closed. */
  private static final long START_MS_MAX = 10_000;

  private final SocketServerSettings settings;
  private final EventLoops loops;
  private final ConnectionCount connectionCount;
  private final Set<SocketConnection> connections = ConcurrentHashMap.newKeySet();
  private final Evictions evictions = new Evictions();
  private final List<Channel> acceptors = new ArrayList<>();
  private final List<Endpoint> endpoints = new ArrayList<>();
  private final List<ScheduledFuture<?>> sweeps = new ArrayList<>();
  private final Map<String, List<ConnectionUpgrade>> upgrades = new ConcurrentHashMap<>();

  /** Listeners that do not serve yet, because the authorizer is not ready for them. */
  private final Set<String> unready = ConcurrentHashMap.newKeySet();

  private volatile boolean stopping;
  private volatile Phase phase = Phase.STARTING;
  private final ServerParts parts;

  /** Null if all listeners are PLAINTEXT. */
  private volatile @Nullable SecuredListeners secured;

  /** Takes the requests; null before {@link #serveBrokers} and {@link #serve}. */
  private volatile @Nullable RequestDispatcher dispatcher;

  private volatile Supplier<Optional<String>> whyNotReady = Optional::empty;

  /** Null if the node has none. Its port is a {@link ControllerPort}. */
  private volatile @Nullable Listener controllerListener;

  /** Null before {@link #serveControllerListener}. */
  private volatile @Nullable RequestDispatcher controllerDispatcher;

  /** What happens to the requests of clients, in this order. */
  enum Phase {
    /** They wait. */
    STARTING,
    /** The start takes long: their connections are closed. */
    STARTING_SLOWLY,
    SERVING
  }

  /**
   * @param loops carry the connections; they are not closed with the server
   * @param memory is charged with the connections of known clients
   */
  public SocketServer(
      SocketServerSettings settings, EventLoops loops, MemoryBudget memory, Clock clock) {
    this.settings = settings;
    this.loops = loops;
    this.parts =
        new ServerParts(
            new RequestMemory(settings.queuedRequestBytesMax()),
            new SharedBudget<>(
                Math.max(
                    CONNECTIONS_BYTES_MIN,
                    settings.queuedRequestBytesMax() / UNAUTHENTICATED_PART)),
            memory.transients(),
            new HeldFiles(ConnectionLimits.openFilesMax(), ConnectionLimits::openFiles),
            new ConnectionSlots(settings.limits()),
            new ServerCounters(),
            new RequestMetrics(clock),
            new BoundedLog(log, clock),
            clock,
            new SlowClients(clock),
            new LongRounds(clock));
    this.connectionCount = new ConnectionCount(settings.limits());
  }

  /**
   * Gives the listeners that speak TLS or SASL their keys and users. Called before {@link #bind}.
   *
   * @param credentials of users who authenticate by SCRAM
   * @throws dev.ritsem.base.config.SettingsException if they cannot be used
   */
  public void secure(Settings all, ScramCredentials credentials) {
    Optional<Listener> ofController = SocketServerSettings.controllerListener(all);
    controllerListener = ofController.orElse(null);
    secured =
        new SecuredListeners(
            all,
            Stream.concat(settings.listeners().stream(), ofController.stream()).toList(),
            credentials,
            parts.clock());
  }

  /** Changes how many connections there may be; open ones stay. */
  public void limit(ConnectionLimits limits) {
    connectionCount.limit(limits);
    parts.slots().limit(limits);
  }

  /**
   * Binds every listener. Connections are taken from now on, and wait.
   *
   * @throws IOException naming the listener, if an address cannot be bound; nothing stays bound
   */
  public void bind() throws IOException {
    for (Listener listener : settings.listeners()) {
      if (secured == null && !listener.isPlaintext()) {
        throw new IllegalStateException("listener " + listener.name() + " has no TLS keys");
      }
      ChannelFuture bound = bootstrap(listener).bind(address(listener)).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        acceptors.forEach(SocketServer::close);
        throw new IOException(
            "cannot listen on %s://%s:%s: %s"
                .formatted(
                    listener.name(),
                    listener.host(),
                    listener.port(),
                    BindFaults.explain(listener.host(), listener.port(), bound.cause())),
            bound.cause());
      }
      acceptors.add(bound.channel());
      endpoints.add(endpoint(listener, (InetSocketAddress) bound.channel().localAddress()));
    }
    ScheduledFuture<?> _ =
        acceptors
            .get(0)
            .eventLoop()
            .schedule(this::rejectUnlessServing, START_MS_MAX, TimeUnit.MILLISECONDS);
  }

  private void rejectUnlessServing() {
    if (!stopping && enter(Phase.STARTING_SLOWLY)) {
      log.info(
          "Not ready {} s after binding: closing client connections until the node is ready",
          START_MS_MAX / 1_000);
      takeUp();
    }
  }

  /** Accepts the waiting connections: to serve them, or to close them while the node starts. */
  void takeUp() {
    acceptors.forEach(acceptor -> acceptor.config().setAutoRead(true));
  }

  /**
   * Begins a phase, unless a later one has begun: the node may become ready at the moment when its
   * clients have waited for long enough.
   */
  synchronized boolean enter(Phase next) {
    if (next.compareTo(phase) <= 0) {
      return false;
    }
    phase = next;
    for (SocketConnection connection : connections) {
      connection.eventLoop().execute(connection::onPhase);
    }
    return true;
  }

  /** The endpoints of the listeners, with the ports that were bound. */
  public List<Endpoint> endpoints() {
    return List.copyOf(endpoints);
  }

  /** The port that a listener was bound to. */
  public int port(String listenerName) {
    for (int i = 0; i < acceptors.size(); i++) {
      if (settings.listeners().get(i).name().equals(listenerName)) {
        return ((InetSocketAddress) acceptors.get(i).localAddress()).getPort();
      }
    }
    throw new IllegalArgumentException("unknown listener " + listenerName);
  }

  /**
   * Lets the clients of a listener change to another protocol, beside those that were offered
   * already. Called before {@link #serveBrokers}.
   *
   * @throws IllegalArgumentException if there is no such listener
   */
  public void offer(String listenerName, ConnectionUpgrade upgrade) {
    if (settings.listeners().stream().noneMatch(known -> known.name().equals(listenerName))) {
      throw new IllegalArgumentException("unknown listener " + listenerName);
    }
    upgrades.computeIfAbsent(listenerName, name -> new CopyOnWriteArrayList<>()).add(upgrade);
  }

  /**
   * Accepts connections at the listeners that {@link #offer} another protocol. They can
   * authenticate and change their protocol; other requests wait for {@link #serve}.
   *
   * @param ready by listener: when it may serve; until then it closes connections. Others serve at
   *     once
   */
  public void serveBrokers(
      RequestDispatcher requests, Map<String, ? extends CompletionStage<?>> ready) {
    unready.addAll(ready.keySet());
    ready.forEach((listener, stage) -> stage.thenRun(() -> unready.remove(listener)));
    dispatcher = requests;
    for (int i = 0; i < acceptors.size(); i++) {
      if (upgrades.containsKey(settings.listeners().get(i).name())) {
        acceptors.get(i).config().setAutoRead(true);
      }
    }
  }

  /** Begins to accept and read at all listeners. */
  public void serve(RequestDispatcher requests) {
    dispatcher = requests;
    enter(Phase.SERVING);
    takeUp();
    sweeps.add(
        acceptors
            .get(0)
            .eventLoop()
            .scheduleWithFixedDelay(
                PeriodicTask.of("enforce fair shares", parts.memory()::enforceFairShares),
                SWEEP_MS,
                SWEEP_MS,
                TimeUnit.MILLISECONDS));
    for (EventLoop loop : loops.executors()) {
      sweeps.add(
          loop.scheduleWithFixedDelay(
              PeriodicTask.of("close idle connections", () -> sweep(loop)),
              SWEEP_MS,
              SWEEP_MS,
              TimeUnit.MILLISECONDS));
    }
    for (int i = 0; i < acceptors.size(); i++) {
      log.info(
          "Listening on {}: {}",
          settings.listeners().get(i).name(),
          acceptors.get(i).localAddress());
    }
  }

  /** Begins to serve admin clients at the controller listener; they are disconnected until now. */
  public void serveControllerListener(RequestDispatcher requests) {
    controllerDispatcher = requests;
  }

  public ServerCounters counters() {
    return parts.counters();
  }

  /** The metrics of requests, connections and event loops. */
  public List<MetricsSource> metrics() {
    List<MetricsSource> sources = new ArrayList<>();
    sources.add(parts.requests());
    sources.add(
        new SocketMetrics(
            loops.executors(),
            settings.listeners().stream().map(Listener::name).toList(),
            () -> connections.stream().map(SocketConnection::place).toList(),
            parts.counters(),
            parts.clock()));
    SecuredListeners listeners = secured;
    if (listeners != null) {
      sources.add(listeners.metrics());
    }
    return sources;
  }

  /** The connections of clients, with what they use. */
  public List<ClientConnection> clients() {
    return connections.stream().map(SocketConnection::describe).toList();
  }

  /**
   * Disconnects the clients of an event loop that is stuck. They would otherwise wait for their
   * request timeout before they look for new leaders. Called by any thread.
   */
  public void hangUp(Executor stuck) {
    connections.stream()
        .filter(connection -> stuck.equals(connection.eventLoop()))
        .forEach(SocketConnection::hangUp);
  }

  /** How many connections there are. */
  public int connectionCount() {
    return connectionCount.total();
  }

  /** Bytes of requests that have arrived, wholly or in part, and are not answered. */
  public long requestBytes() {
    return parts.memory().reservedBytes();
  }

  /**
   * Shuts down gracefully: accepts no more connections and requests, answers the received ones
   * until the timeout, then closes all connections.
   */
  public CompletionStage<Void> stop(Duration timeout) {
    stopping = true;
    sweeps.forEach(sweep -> sweep.cancel(false));
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (Channel acceptor : acceptors) {
      ends.add(end(acceptor.close()));
    }
    // A broker that loses its connection checks at once whether the port is still open.
    return allOf(ends)
        .thenCompose(closed -> closeConnections(timeout))
        .whenComplete((ended, failure) -> closeSecured());
  }

  private CompletableFuture<Void> closeConnections(Duration timeout) {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (SocketConnection connection : connections) {
      ends.add(end(connection.closeFuture()));
      connection.eventLoop().execute(connection::closeWhenAnswered);
      ScheduledFuture<?> _ =
          connection
              .eventLoop()
              .schedule(connection::closeNow, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
    return allOf(ends);
  }

  private static CompletableFuture<Void> allOf(List<CompletableFuture<Void>> ends) {
    return CompletableFuture.allOf(ends.toArray(new CompletableFuture<?>[0]));
  }

  /** Stops the threads that authenticate clients. {@link #stop} does this too. */
  public void closeSecured() {
    if (secured != null) {
      secured.close();
    }
  }

  private static void close(Channel channel) {
    var _ = channel.close();
  }

  private static CompletableFuture<Void> end(ChannelFuture closing) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    closing.addListener(done -> end.complete(null));
    return end;
  }

  private ServerBootstrap bootstrap(Listener listener) {
    ChannelFactory<ListenerChannel> socket =
        () ->
            new ListenerChannel(
                listener.name(),
                loops.executors().size(),
                () -> perSecond(listener),
                parts.clock());
    return bootstrap()
        .group(loops.acceptor(), loops.group())
        .channelFactory(socket)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                try {
                  accept(listener, dispatcher, channel);
                } finally {
                  ListenerChannel.arrived(channel);
                }
              }
            });
  }

  private int perSecond(Listener listener) {
    ConnectionLimits limits = connectionCount.limits();
    int own = limits.of(listener.name()).perSecond();
    return isOfBrokers(listener) ? own : Math.min(own, limits.perSecond());
  }

  /** With the options of all listeners; it accepts nothing before it is told to. */
  ServerBootstrap bootstrap() {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .option(ChannelOption.SO_BACKLOG, settings.backlog())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.ALLOCATOR, loops.allocator())
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, new TimedReads(parts.clock()))
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARK)
            .childOption(ChannelOption.MESSAGE_SIZE_ESTIMATOR, PendingBytes.ESTIMATOR);
    if (settings.receiveBufferBytes() > 0) {
      bootstrap.option(ChannelOption.SO_RCVBUF, settings.receiveBufferBytes());
    }
    return bootstrap;
  }

  void acceptAtControllerListener(SocketChannel channel) {
    accept(Objects.requireNonNull(controllerListener), controllerDispatcher, channel);
  }

  /** A connection has come, on its event loop. */
  private void accept(
      Listener listener, @Nullable RequestDispatcher serving, SocketChannel channel) {
    if (serving == null || unready.contains(listener.name())) {
      whyNotReady
          .get()
          .ifPresentOrElse(why -> StartNotice.offer(channel, why), () -> close(channel));
      return;
    }
    InetAddress client = channel.remoteAddress().getAddress();
    if (!connectionCount.enter(client, listener.name(), isOfBrokers(listener))) {
      parts.log().info("Rejecting a connection from %s: too many connections".formatted(client));
      close(channel);
      return;
    }
    channel.closeFuture().addListener(closed -> connectionCount.leave(client, listener.name()));
    ClientQuotas quotas = serving.services().quotas();
    if (quotas != null && isTooFast(quotas, listener, client, channel)) {
      return;
    }
    SocketConnection connection =
        new SocketConnection(
            settings,
            parts,
            evictions,
            serving,
            listener,
            upgrades.getOrDefault(listener.name(), List.of()),
            () -> phase,
            channel);
    connections.add(connection);
    connection.events().count(Event.CREATED);
    if (stopping) {
      // It came in while the connections to be closed were being counted.
      close(channel);
    }
    channel
        .closeFuture()
        .addListener(closed -> {
          connections.remove(connection);
          connection.events().count(Event.CLOSED);
        });
    if (!isOfBrokers(listener)) {
      parts.slots().add(channel, ClientNetwork.of(client), connection::evict);
    }
    if (secured == null) {
      connection.openPlaintext(address -> KafkaPrincipal.ANONYMOUS);
    } else {
      secured.open(listener, connection);
    }
  }

  /**
   * Holds the connection of an address that is over its quota, so that the client does not come
   * again at once, and then closes it. If the node or the listener is over its limit, the next ones
   * wait.
   */
  private boolean isTooFast(
      ClientQuotas quotas, Listener listener, InetAddress client, SocketChannel channel) {
    int holdMs = quotas.connections().holdMs(client);
    if (holdMs > 0) {
      channel.config().setAutoRead(false);
      ScheduledFuture<?> end =
          channel.eventLoop().schedule(() -> close(channel), holdMs, TimeUnit.MILLISECONDS);
      channel.closeFuture().addListener(closed -> end.cancel(false));
      if (!isOfBrokers(listener)) {
        parts.slots().add(channel, ClientNetwork.of(client), reason -> close(channel));
      }
      return true;
    }
    ConnectionLimits limits = connectionCount.limits();
    if (!isOfBrokers(listener)) {
      pause(
          settings.listeners().stream().filter(one -> !isOfBrokers(one)).toList(),
          quotas.connections().pauseMs("", limits.perSecond()),
          channel.eventLoop());
    }
    pause(
        List.of(listener),
        quotas.connections().pauseMs(listener.name(), limits.of(listener.name()).perSecond()),
        channel.eventLoop());
    return false;
  }

  /**
   * Whether other nodes connect here, and clients have another listener. What clients do to the
   * node's limits does not affect its replicas.
   */
  private boolean isOfBrokers(Listener listener) {
    return listener.equals(controllerListener)
        || (settings.listeners().size() > 1 && upgrades.containsKey(listener.name()));
  }

  private void pause(List<Listener> listeners, int pauseMs, EventLoop timer) {
    if (pauseMs > 0) {
      List<Channel> accepting =
          listeners.stream()
              .filter(settings.listeners()::contains)
              .map(listener -> acceptors.get(settings.listeners().indexOf(listener)))
              .toList();
      accepting.forEach(acceptor -> acceptor.config().setAutoRead(false));
      ScheduledFuture<?> _ =
          timer.schedule(
              () -> accepting.forEach(acceptor -> acceptor.config().setAutoRead(true)),
              pauseMs,
              TimeUnit.MILLISECONDS);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void sweep(EventLoop loop) {
    long now = parts.clock().nanoTime();
    for (SocketConnection connection : connections) {
      if (connection.eventLoop() == loop) {
        connection.checkTimeouts(now);
      }
    }
  }

  private static InetSocketAddress address(Listener listener) {
    return listener.host().isEmpty()
        ? new InetSocketAddress(listener.port())
        : new InetSocketAddress(listener.host(), listener.port());
  }

  private static Endpoint endpoint(Listener listener, InetSocketAddress bound) {
    Listener.HostPort advertised = listener.advertised();
    return advertised == null
        ? new Endpoint(
            listener.name(),
            listener.securityProtocol(),
            listener.defaultAdvertisedHost(),
            bound.getPort())
        : new Endpoint(
            listener.name(),
            listener.securityProtocol(),
            advertised.host(),
            advertised.port() == 0 ? bound.getPort() : advertised.port());
  }

  /** Gives commands a reason while the node does not serve; see {@link StartNotice}. */
  public void explainWith(Supplier<Optional<String>> reason) {
    whyNotReady = reason;
  }

  boolean hasControllerListener() {
    return controllerListener != null;
  }
}
