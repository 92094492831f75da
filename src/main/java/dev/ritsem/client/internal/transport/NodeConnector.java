package dev.ritsem.client.internal.transport;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Reaches a cluster from inside one of its nodes, over the node's own connections. These may have
 * the node's permissions, so it never has a topic created automatically.
 */
public record NodeConnector(BrokerClient brokers, BrokerId self, Clock nodeClock)
    implements TransportConnector {
  @Override
  public Optional<Clock> clock() {
    return Optional.of(nodeClock);
  }

  @Override
  public Transport open(TransportOptions options) {
    return new NodeTransport(brokers, self, ConcurrentHashMap.newKeySet());
  }

  /** The same for producers that write for users: the leaders charge the payer, not this node. */
  public NodeConnector paidBy(Supplier<String> payer) {
    return new NodeConnector(PayerTag.on(brokers, payer), self, nodeClock);
  }

  /**
   * The transport of one client.
   *
   * @param open the results of the requests that have no response yet
   */
  private record NodeTransport(
      BrokerClient brokers, BrokerId self, Set<CompletableFuture<ApiMessage>> open)
      implements Transport {
    // Futures are equal only to themselves.
    @SuppressWarnings("CollectionUndefinedEquality")
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      BrokerId to = broker.isBootstrap() ? self : new BrokerId(broker.brokerId());
      CompletionStage<ApiMessage> sent = brokers.send(to, api, adapted(request), highestVersion);
      CompletableFuture<ApiMessage> result = new CompletableFuture<>();
      open.add(result);
      Callbacks.onComplete(
          sent,
          (response, failure) -> {
            open.remove(result);
            if (failure != null) {
              result.completeExceptionally(new DisconnectException(CompletionCause.of(failure)));
            } else if (!result.complete(response)) {
              WireRecords.releaseAll(response);
            }
          });
      return result;
    }

    /** This node writes offsets into batches, which the producer may have to send again. */
    private static ApiMessage adapted(ApiMessage request) {
      if (request instanceof MetadataRequestData metadata) {
        return metadata.duplicate().setAllowAutoTopicCreation(false);
      }
      return request instanceof ProduceRequestData produce
          ? InProcessTransport.copy(produce)
          : request;
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return BrokerAddress.parseList("localhost:1");
    }

    /** Reports no events: the connections are the node's. */
    @Override
    public void listen(Consumer<TransportEvent> listener) {}

    /** Fails the open requests, whose callbacks would keep the closed client in memory. */
    @Override
    public CompletionStage<Void> close() {
      for (CompletableFuture<ApiMessage> result : open) {
        result.completeExceptionally(DisconnectException.INSTANCE);
      }
      return CompletableFuture.completedFuture(null);
    }
  }
}
