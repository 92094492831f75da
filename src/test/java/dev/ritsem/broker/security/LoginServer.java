package dev.ritsem.broker.security;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.SocketServer;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.server.handler.access.SaslAuthenticateHandler;
import dev.ritsem.broker.server.handler.access.SaslHandshakeHandler;
import dev.ritsem.broker.server.quota.ClientQuotas;
import dev.ritsem.broker.server.quota.QuotaSettings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** A SASL_PLAINTEXT listener whose clients can log in and send Metadata requests. */
final class LoginServer implements AutoCloseable {
  static final String LISTENER = "INSIDE";
  private static final Duration STOP = Duration.ofSeconds(5);

  private final EventLoops loops;
  private final SocketServer server;

  /**
   * @param sasl the mechanisms and their users
   * @param checks verifies credentials
   * @param requests answers Metadata requests
   */
  LoginServer(
      Map<String, String> sasl,
      ScramCredentials credentials,
      Clock clock,
      int eventLoops,
      Executor checks,
      RequestHandler<MetadataRequestData> requests)
      throws IOException {
    Map<String, String> given = new HashMap<>(sasl);
    given.put("listeners", LISTENER + "://127.0.0.1:0");
    given.put("listener.security.protocol.map", LISTENER + ":SASL_PLAINTEXT");
    Settings settings = NodeSettings.of(given);
    loops = EventLoops.of(eventLoops);
    server =
        new SocketServer(SocketServerSettings.of(settings), loops, MemoryBudget.unlimited(), clock);
    server.secure(settings, credentials);
    server.bind();
    server.serve(
        new RequestDispatcher(
            Map.of(
                ApiKeys.SASL_HANDSHAKE,
                new SaslHandshakeHandler(),
                ApiKeys.SASL_AUTHENTICATE,
                new SaslAuthenticateHandler(new FairExecutor(checks, 4), 0),
                ApiKeys.METADATA,
                requests),
            RequestServices.NONE.with(
                new ClientQuotas(new QuotaSettings(11, 1), new Metrics(), clock, null))));
  }

  RawClient connect() throws IOException {
    return new RawClient(server.port(LISTENER));
  }

  @Override
  public void close() {
    server.stop(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    loops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
