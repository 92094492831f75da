package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.BrokerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.LoggerFactory;

/** What an authorizer learns about its node when it starts. */
record AuthorizerStart(
    ClusterResource clusterResource,
    int brokerId,
    Collection<Endpoint> endpoints,
    Endpoint interBrokerEndpoint)
    implements AuthorizerServerInfo {

  /**
   * Starts an authorizer.
   *
   * @param bound the endpoints of all listeners
   * @param interBrokerListener the name of one of them
   * @return by listener: when the authorizer is ready for its clients
   */
  static Map<String, CompletableFuture<Void>> start(
      Authorizer authorizer,
      String clusterId,
      BrokerId self,
      List<dev.ritsem.broker.metadata.broker.Endpoint> bound,
      String interBrokerListener) {
    // Endpoint's accessor for the name differs between versions of kafka-clients.
    Map<Endpoint, String> names = new LinkedHashMap<>();
    bound.forEach(one -> names.put(endpoint(one), one.listenerName()));
    List<Endpoint> endpoints = List.copyOf(names.keySet());
    Endpoint interBroker =
        endpoints.stream()
            .filter(endpoint -> interBrokerListener.equals(names.get(endpoint)))
            .findFirst()
            .orElseThrow();
    Map<String, CompletableFuture<Void>> ready = new HashMap<>();
    authorizer
        .start(
            new AuthorizerStart(
                new ClusterResource(clusterId), self.value(), endpoints, interBroker))
        .forEach((endpoint, stage) -> ready.put(names.get(endpoint), stage.toCompletableFuture()));
    ready.forEach((listener, stage) -> {
      if (!stage.isDone()) {
        LoggerFactory.getLogger(AuthorizerStart.class)
            .info(
                "Listener {} is waiting for the authorizer {} to be ready",
                listener,
                authorizer.getClass().getName());
      }
    });
    return ready;
  }

  private static Endpoint endpoint(dev.ritsem.broker.metadata.broker.Endpoint bound) {
    return new Endpoint(
        bound.listenerName(),
        SecurityProtocol.forName(bound.securityProtocol()),
        bound.host(),
        bound.port());
  }

  /** There is no listener that must open before the metadata can be read. */
  @Override
  public Collection<String> earlyStartListeners() {
    return List.of();
  }
}
