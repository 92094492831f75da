package dev.ritsem.client.internal.transport;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.BlockingBrokerConnection;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Blocking sockets without TLS, with one request at a time per broker. For programs that send a few
 * requests and exit, because event loops would start more slowly than such a program runs. Others
 * use {@link TcpTransport}.
 */
public final class SocketTransport implements Transport {
  private final List<BrokerAddress> bootstrap;
  private final BlockingBrokerConnection.Limits limits;
  private final Clock clock;
  private final Executor executor;
  private final Map<String, BlockingBrokerConnection> connections = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * A transport that has not connected yet.
   *
   * @param executor runs the requests, each of which keeps one thread until it is answered; it
   *     stays the caller's
   */
  public SocketTransport(
      List<BrokerAddress> bootstrap,
      BlockingBrokerConnection.Limits limits,
      Clock clock,
      Executor executor) {
    this.bootstrap = List.copyOf(bootstrap);
    this.limits = limits;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerAddress broker,
      ConnectionPurpose purpose,
      ApiKeys api,
      ApiMessage request,
      short highestVersion) {
    if (closed) {
      return CompletableFuture.failedFuture(new DisconnectException("The client is closed."));
    }
    BlockingBrokerConnection connection =
        connections.computeIfAbsent(
            broker.host() + ":" + broker.port(),
            place -> new BlockingBrokerConnection(broker, limits, clock));
    try {
      return CompletableFuture.supplyAsync(
          () -> connection.exchange(api, request, highestVersion), executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new DisconnectException("The client's threads have terminated."));
    }
  }

  @Override
  public List<BrokerAddress> bootstrap() {
    return bootstrap;
  }

  /** Reports no events: a connection is used for a few requests only. */
  @Override
  public void listen(Consumer<TransportEvent> listener) {}

  @Override
  public CompletionStage<Void> close() {
    closed = true;
    connections.values().forEach(BlockingBrokerConnection::close);
    return CompletableFuture.completedFuture(null);
  }
}
