package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnection;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends Kafka requests from this broker to others. Each API has its own connection, opened with the
 * first request, because responses are in order and some wait for others: that to
 * AddPartitionsToTxn for the markers of the previous transaction. Thread-safe. Must be closed
 * before the event loops.
 */
public final class InterBrokerClient implements BrokerClient, AutoCloseable {
  private final ImagePublisher images;
  private final PeerAddresses addresses;
  private final BrokerConnector dialler;
  private final TransportOptions options;
  private final Map<Key, Peer> peers = new ConcurrentHashMap<>();
  private final Set<Open> open = ConcurrentHashMap.newKeySet();
  private final ImagePublisher.Subscription subscription;
  private volatile boolean closed;

  private record Key(BrokerId broker, ApiKeys api, Object user) {}

  private record Peer(BrokerAddress address, BrokerConnection connection) {}

  /** A request without a response. */
  private record Open(BrokerId to, CompletableFuture<ApiMessage> response) {
    void failIfFenced(ClusterImage image) {
      BrokerRegistration registration = BrokersImage.of(image).find(to);
      if (registration != null && registration.fenced()) {
        response.completeExceptionally(
            new DisconnectException("broker %s is fenced".formatted(to)));
      }
    }
  }

  /**
   * @param images a request fails as soon as its broker is fenced: one that stands still would keep
   *     it for the whole request timeout
   */
  public InterBrokerClient(
      ImagePublisher images,
      PeerAddresses addresses,
      BrokerConnector dialler,
      TransportOptions options) {
    this.images = images;
    this.subscription = images.subscribe(image -> open.forEach(one -> one.failIfFenced(image)));
    this.addresses = addresses;
    this.dialler = dialler;
    this.options = options;
  }

  /**
   * Sends a request at the highest version that both brokers know.
   *
   * <p>The stage completes on an event loop, within the request timeout: with the response, or with
   * a {@link org.apache.kafka.common.errors.RetriableException} if there is none, whether or not
   * the broker has got the request.
   */
  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    return send(this, broker, api, request, highestVersion);
  }

  @Override
  public BrokerClient withOwnConnections() {
    Object user = new Object();
    return (broker, api, request, highestVersion) ->
        send(user, broker, api, request, highestVersion);
  }

  private CompletionStage<ApiMessage> send(
      Object user, BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    BrokerAddress address = addresses.find(broker);
    if (address == null) {
      return CompletableFuture.failedFuture(
          new NetworkException("the address of broker %s is unknown".formatted(broker)));
    }
    if (closed) {
      return CompletableFuture.failedFuture(new DisconnectException("this broker is stopping"));
    }
    CompletableFuture<ApiMessage> response =
        peers
            .compute(new Key(broker, api, user), (key, known) -> at(address, known))
            .connection()
            .send(api, request, highestVersion);
    Open added = new Open(broker, response);
    open.add(added);
    added.failIfFenced(images.current());
    return response.whenComplete((done, failure) -> open.remove(added));
  }

  private Peer at(BrokerAddress address, @Nullable Peer known) {
    if (known != null) {
      if (known.address().equals(address)) {
        return known;
      }
      var unused = known.connection().close();
    }
    return new Peer(address, new BrokerConnection(address, dialler, options, event -> {}));
  }

  /** Ends all connections; requests without a response fail. */
  @Override
  public void close() {
    closed = true;
    subscription.cancel();
    for (Peer peer : peers.values()) {
      var unused = peer.connection().close();
    }
  }
}
