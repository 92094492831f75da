package dev.ritsem.broker.server;

import dev.ritsem.base.limit.ClientNames;
import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What the client of a connection has sent and received. Written on the event loop, and read by
 * other threads without order.
 */
final class ConnectionUsage {
  private @Nullable String clientId;
  private long requests;
  private long bytesIn;
  private long bytesOut;

  void received(@Nullable String namedClientId, int bytes) {
    requests++;
    bytesIn += bytes;
    clientId = namedClientId == null ? null : ClientNames.kept(namedClientId);
  }

  void sent(long bytes) {
    bytesOut += bytes;
  }

  ClientConnection describe(KafkaPrincipal user, @Nullable InetAddress address, String software) {
    return new ClientConnection(
        user.toString(),
        clientId,
        address == null ? "" : address.getHostAddress(),
        software,
        requests,
        bytesIn,
        bytesOut);
  }
}
