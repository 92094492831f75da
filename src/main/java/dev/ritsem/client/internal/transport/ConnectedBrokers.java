package dev.ritsem.client.internal.transport;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The brokers of a cluster by their ids, over a transport. Their addresses come from the responses
 * that pass. Thread-safe.
 */
public final class ConnectedBrokers implements BrokerClient {
  /** Stands for any broker, if possible for one that has responded before. */
  public static final BrokerId ANY = new BrokerId(Integer.MAX_VALUE);

  private static final MetadataRequestData BROKERS =
      new MetadataRequestData().setAllowAutoTopicCreation(false);

  private final Transport transport;

  /** By id; also of brokers that have left, because they may come back. */
  private final Map<Integer, BrokerAddress> addresses = new ConcurrentHashMap<>();

  /** Where requests to any broker go in turn; the bootstrap servers come after them. */
  private volatile List<BrokerAddress> live = List.of();

  private final AtomicInteger roundRobin = new AtomicInteger();

  /** The last one that {@link #ANY} stood for; null if it has not responded. */
  private volatile @Nullable BrokerAddress responding;

  public ConnectedBrokers(Transport transport) {
    this.transport = transport;
  }

  /**
   * Sends a request to all known servers, because some may stand still. {@link #ANY} stands for the
   * first that responds.
   *
   * @return fails if all do
   */
  public CompletionStage<Void> findResponding() {
    List<BrokerAddress> servers = candidates();
    AtomicInteger left = new AtomicInteger(servers.size());
    CompletableFuture<Void> found = new CompletableFuture<>();
    for (BrokerAddress server : servers) {
      Callbacks.onComplete(
          send(server, ApiKeys.METADATA, BROKERS, ApiKeys.METADATA.latestVersion(false)),
          (response, failure) -> {
            if (failure == null && !live.isEmpty()) {
              if (!found.isDone()) {
                responding = server;
              }
              found.complete(null);
            } else if (left.decrementAndGet() == 0) {
              found.completeExceptionally(
                  failure == null
                      ? new BrokerNotAvailableException("the cluster has no broker")
                      : CompletionCause.of(failure));
            }
          });
    }
    return found;
  }

  private List<BrokerAddress> candidates() {
    List<BrokerAddress> candidates = new ArrayList<>(live);
    candidates.addAll(transport.bootstrap());
    return candidates;
  }

  @Override
  public CompletionStage<ApiMessage> send(
      BrokerId broker, ApiKeys api, ApiMessage request, short highestVersion) {
    if (broker.equals(ANY)) {
      return sendToAny(api, request, highestVersion);
    }
    BrokerAddress address = addresses.get(broker.value());
    return address == null
        ? CompletableFuture.failedFuture(
            new DisconnectException("the address of node %s is unknown".formatted(broker)))
        : send(address, api, request, highestVersion);
  }

  private CompletionStage<ApiMessage> sendToAny(
      ApiKeys api, ApiMessage request, short highestVersion) {
    List<BrokerAddress> candidates = candidates();
    BrokerAddress next =
        Objects.requireNonNullElseGet(
            responding, () -> candidates.get(Math.floorMod(roundRobin.get(), candidates.size())));
    return send(next, api, request, highestVersion)
        .whenComplete((response, failure) -> {
          if (failure == null) {
            responding = next;
          } else {
            responding = null;
            roundRobin.incrementAndGet();
          }
        });
  }

  private CompletionStage<ApiMessage> send(
      BrokerAddress address, ApiKeys api, ApiMessage request, short highestVersion) {
    return transport
        .send(address, ConnectionPurpose.REQUESTS, api, request, highestVersion)
        .thenApply(response -> {
          learn(response);
          return response;
        });
  }

  private void learn(ApiMessage response) {
    if (response instanceof MetadataResponseData metadata) {
      live =
          metadata.brokers().stream()
              .map(one -> new BrokerAddress(one.nodeId(), one.host(), one.port()))
              .toList();
      live.forEach(one -> addresses.put(one.brokerId(), one));
    } else if (response instanceof FindCoordinatorResponseData found) {
      found.coordinators().stream()
          .filter(one -> one.errorCode() == 0)
          .map(one -> new BrokerAddress(one.nodeId(), one.host(), one.port()))
          .forEach(one -> addresses.put(one.brokerId(), one));
    }
  }

  @Override
  public Node node(BrokerId broker) {
    BrokerAddress address = addresses.get(broker.value());
    return address == null
        ? BrokerClient.super.node(broker)
        : new Node(broker.value(), address.host(), address.port());
  }
}
