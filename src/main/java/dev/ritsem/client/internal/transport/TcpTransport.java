package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnection;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One connection per broker and purpose, made when it is first needed. */
final class TcpTransport implements Transport {
  private final List<BrokerAddress> bootstrap;
  private final BrokerConnector dialler;
  private final TransportOptions options;
  private final List<Runnable> afterClose;
  private final Map<Key, BrokerConnection> connections = new ConcurrentHashMap<>();
  private final List<Consumer<TransportEvent>> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  private record Key(String host, int port, ConnectionPurpose purpose) {}

  TcpTransport(
      List<BrokerAddress> bootstrap, ConnectionSecurity security, TransportOptions options) {
    this(bootstrap, security, options, List.of());
  }

  /**
   * @param afterClose what the transport leaves behind, to be run when its connections have ended
   */
  TcpTransport(
      List<BrokerAddress> bootstrap,
      ConnectionSecurity security,
      TransportOptions options,
      List<Runnable> afterClose) {
    this.bootstrap = bootstrap;
    this.afterClose = List.copyOf(afterClose);
    this.dialler = options.dialler(security);
    this.options = options;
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
    return connections
        .computeIfAbsent(
            new Key(broker.host(), broker.port(), purpose),
            key -> new BrokerConnection(broker, dialler, options, this::tell))
        .send(api, request, highestVersion);
  }

  @Override
  public List<BrokerAddress> bootstrap() {
    return bootstrap;
  }

  @Override
  public void listen(Consumer<TransportEvent> listener) {
    listeners.add(listener);
  }

  private void tell(TransportEvent event) {
    listeners.forEach(listener -> listener.accept(event));
  }

  @Override
  public CompletionStage<Void> close() {
    closed = true;
    return CompletableFuture.allOf(
            connections.values().stream()
                .map(BrokerConnection::close)
                .toArray(CompletableFuture<?>[]::new))
        .whenComplete((done, failure) -> afterClose.forEach(Runnable::run));
  }
}
