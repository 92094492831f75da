package dev.ritsem.broker.server;

import dev.ritsem.wire.calls.ClientUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection and its traffic.
 *
 * @param user the principal, for example {@code User:billing}
 * @param clientId of its last request; null without one
 * @param software the name of its library; empty if unknown
 */
public record ClientConnection(
    String user,
    @Nullable String clientId,
    String address,
    String software,
    long requests,
    long bytesIn,
    long bytesOut) {

  /** Sums the connections of each client. */
  public static List<ClientUsage> usageOf(List<ClientConnection> connections) {
    Map<ClientUsage.Client, ClientUsage> clients = new HashMap<>();
    for (ClientConnection one : connections) {
      ClientUsage.Client client =
          new ClientUsage.Client(
              one.user(),
              Objects.requireNonNullElse(one.clientId(), ""),
              one.address(),
              one.software());
      clients.merge(
          client,
          new ClientUsage(client, 1, one.requests(), one.bytesIn(), one.bytesOut()),
          ClientUsage::plus);
    }
    return List.copyOf(clients.values());
  }
}
