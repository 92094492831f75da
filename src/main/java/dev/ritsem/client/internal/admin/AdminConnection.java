package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.transport.ConnectedBrokers;
import dev.ritsem.client.internal.transport.SocketTransport;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import dev.ritsem.wire.transport.BlockingBrokerConnection;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The connections and the retry policy of administration. As a {@link Connector} it lends them to
 * an {@link Admin}, for commands and services that also run diagnostics.
 */
public final class AdminConnection implements Connector {
  private static final Duration SHUTDOWN = Duration.ofSeconds(1);

  /** Brokers that a short-lived client waits for at the same time. */
  private static final int REQUESTS_AT_A_TIME = 8;

  private final ClusterClient cluster;
  private final Retries retries;
  private final int requestTimeoutMs;
  private final Supplier<CompletionStage<Done>> end;

  private AdminConnection(
      ClusterClient cluster,
      Retries retries,
      int requestTimeoutMs,
      Supplier<CompletionStage<Done>> end) {
    this.cluster = cluster;
    this.retries = retries;
    this.requestTimeoutMs = requestTimeoutMs;
    this.end = end;
  }

  /**
   * @param endThreads ends the threads that are this client's own
   */
  private AdminConnection(
      ClientConfig settings,
      Transport transport,
      ScheduledExecutorService timers,
      Supplier<CompletionStage<Done>> endThreads) {
    this(
        new ClusterClient(new ConnectedBrokers(transport), ConnectedBrokers.ANY),
        new Retries(
            timers,
            settings.clock(),
            settings.get(AdminKeys.DEFAULT_API_TIMEOUT_MS),
            new Backoff(
                settings.get(ConnectionKeys.RETRY_BACKOFF_MS),
                settings.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
                new SplittableRandom())),
        settings.get(ConnectionKeys.REQUEST_TIMEOUT_MS),
        () -> transport.close().thenCompose(closed -> endThreads.get()));
  }

  /** Over connections that belong to others. */
  public static AdminConnection over(ClusterClient cluster, Retries retries, int requestTimeoutMs) {
    return new AdminConnection(cluster, retries, requestTimeoutMs, AdminConnection::done);
  }

  public static AdminConnection on(EventLoops eventLoops, ClientConfig settings) {
    return new AdminConnection(
        settings, settings.open(eventLoops), eventLoops.timers(), AdminConnection::done);
  }

  /** The connection that the settings lend, or else a new one with a thread of its own. */
  public static AdminConnection of(ClientConfig settings) {
    return settings.connector() instanceof AdminConnection lent ? lent : withOwnThread(settings);
  }

  /** A connection with a thread of its own, from the properties of an admin client. */
  public static AdminConnection open(Map<String, String> properties) {
    return withOwnThread(ClientConfig.of(AdminKeys.ALL, properties));
  }

  private static AdminConnection withOwnThread(ClientConfig settings) {
    EventLoops own = EventLoops.ofClients(1);
    return new AdminConnection(
        settings,
        settings.open(own),
        own.timers(),
        () -> own.close(SHUTDOWN).thenApply(closed -> Done.getInstance()));
  }

  private static CompletionStage<Done> done() {
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /**
   * A connection for a program that sends a few requests and exits. Without TLS it uses blocking
   * sockets, which start faster, but send each broker one request at a time.
   */
  public static AdminConnection openShortLived(Map<String, String> properties) {
    ClientConfig settings = ClientConfig.of(AdminKeys.ALL, properties);
    if (settings.isSecured()) {
      return withOwnThread(settings);
    }
    ScheduledThreadPoolExecutor threads = IdleThreads.scheduled("ritsem-admin", REQUESTS_AT_A_TIME);
    SocketTransport transport =
        new SocketTransport(
            BrokerAddress.parseList(settings.get(ConnectionKeys.BOOTSTRAP_SERVERS)),
            new BlockingBrokerConnection.Limits(
                settings.get(ConnectionKeys.CLIENT_ID),
                settings.get(ConnectionKeys.REQUEST_TIMEOUT_MS),
                settings.get(ConnectionKeys.SOCKET_CONNECTION_SETUP_TIMEOUT_MS),
                ClientConfig.FRAME_BYTES_MAX),
            settings.clock(),
            threads);
    return new AdminConnection(
        settings,
        transport,
        threads,
        () -> {
          threads.shutdownNow();
          return done();
        });
  }

  /**
   * Sends a request to any broker and reads the response, again after a retriable error of either.
   */
  <T extends ApiMessage, R> CompletionStage<R> atAny(
      String what, ApiKeys api, ApiMessage request, Class<T> response, Function<T, R> read) {
    return retries.run(what, () -> cluster.atAny(api, request, response).thenApply(read));
  }

  /** An admin client on this connection. Closing it closes the connection. */
  public Admin admin() {
    return Admin.create(AdminSettings.create().withConnector(this));
  }

  /** Finds a broker that responds, for the requests that any broker can answer. */
  public CompletionStage<Void> findRespondingBroker() {
    return cluster.brokers() instanceof ConnectedBrokers connected
        ? connected.findResponding()
        : CompletableFuture.completedFuture(null);
  }

  public ClusterClient cluster() {
    return cluster;
  }

  public BrokerClient brokers() {
    return cluster.brokers();
  }

  public Retries retries() {
    return retries;
  }

  /** How long a broker may take for an operation. */
  int requestTimeoutMs() {
    return requestTimeoutMs;
  }

  /** Closes the connections and ends all retries. */
  public CompletionStage<Done> close() {
    retries.close();
    return end.get();
  }
}
