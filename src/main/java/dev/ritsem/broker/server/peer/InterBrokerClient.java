package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.broker.server.RequestPayer;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.BrokerConnection;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Sends Kafka requests from this broker to others. Each API has its own connection, opened with the
 * first request, because responses are in order and some wait for others: that to
 * AddPartitionsToTxn for the markers of the previous transaction. Where a user can make its
 * requests wait, it gets a connection to itself ({@link UserLanes}). Thread-safe. Must be closed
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

  private record Key(BrokerId broker, ApiKeys api, Object purpose) {}

  /** Its lanes are used only while {@link #peers} computes its key. */
  private record Peer(BrokerAddress address, UserLanes<BrokerConnection> lanes) {
    void close() {
      for (BrokerConnection connection : lanes.connections()) {
        var _ = connection.close();
      }
    }
  }

  private record Taken(Peer peer, BrokerConnection connection) {}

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
    Object purpose = new Object();
    return (broker, api, request, highestVersion) ->
        send(purpose, broker, api, request, highestVersion);
  }

  private CompletionStage<ApiMessage> send(
      Object purpose, BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    BrokerAddress address = addresses.find(broker);
    if (address == null) {
      return CompletableFuture.failedFuture(
          new NetworkException("the address of broker %s is unknown".formatted(broker)));
    }
    if (closed) {
      return CompletableFuture.failedFuture(new DisconnectException("this broker is stopping"));
    }
    Key key = new Key(broker, api, purpose);
    String user = RequestPayer.of(api, request).orElse("");
    Taken taken = begin(key, address, user);
    CompletableFuture<ApiMessage> response = taken.connection().send(api, request, highestVersion);
    Open added = new Open(broker, response);
    open.add(added);
    added.failIfFenced(images.current());
    return response.whenComplete((done, failure) -> {
      open.remove(added);
      end(key, taken.peer(), user);
    });
  }

  private Taken begin(Key key, BrokerAddress address, String user) {
    AtomicReference<Taken> taken = new AtomicReference<>();
    peers.compute(
        key,
        (same, known) -> {
          Peer peer = at(address, known);
          taken.set(new Taken(peer, peer.lanes().begin(user)));
          return peer;
        });
    return Objects.requireNonNull(taken.get());
  }

  private void end(Key key, Peer peer, String user) {
    peers.compute(
        key,
        (same, current) -> {
          peer.lanes().end(user);
          return current;
        });
  }

  private Peer at(BrokerAddress address, @Nullable Peer known) {
    if (known != null) {
      if (known.address().equals(address)) {
        return known;
      }
      known.close();
    }
    return new Peer(
        address,
        new UserLanes<>(() -> new BrokerConnection(address, dialler, options, event -> {})));
  }

  /** Ends all connections; requests without a response fail. */
  @Override
  public void close() {
    closed = true;
    subscription.cancel();
    for (Key key : peers.keySet()) {
      peers.computeIfPresent(
          key,
          (same, peer) -> {
            peer.close();
            return peer;
          });
    }
  }
}
