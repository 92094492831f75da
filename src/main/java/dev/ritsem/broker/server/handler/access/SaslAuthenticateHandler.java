package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.security.SaslExchange;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.wire.transport.ClientNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a client. Versions 0 to 2; from 1 on the response has the lifetime of the session.
 * The response to a failure is delayed, and the connection then closed.
 */
public final class SaslAuthenticateHandler implements RequestHandler<SaslAuthenticateRequestData> {
  private final FairExecutor checks;
  private final int failureDelayMs;

  /**
   * @param checks verifies credentials, which may call another system
   */
  public SaslAuthenticateHandler(FairExecutor checks, int failureDelayMs) {
    this.checks = checks;
    this.failureDelayMs = failureDelayMs;
  }

  @Override
  public void handle(SaslAuthenticateRequestData request, RequestContext context, Reply reply) {
    Connection connection = context.connection();
    SaslExchange exchange = connection.sasl();
    if (exchange == null || exchange.isAuthenticated()) {
      reply.send(
          new SaslAuthenticateResponseData()
              .setErrorCode(ErrorCode.ILLEGAL_SASL_STATE.code())
              .setErrorMessage(
                  "SaslAuthenticate request received after successful authentication"));
      return;
    }
    SaslExchange.Check check = exchange.check(request.authBytes().clone());
    FairExecutor.Place place = checks.place(ownerOf(connection, exchange));
    Runnable giveUp =
        () -> {
          if (place.leave()) {
            reply.sendNothing();
          }
        };
    // Else those of clients that have gone would hold memory, and time that others need.
    connection.onClose(giveUp);
    RequestTask.run(
        place,
        context,
        reply,
        () -> {
          SaslExchange.Checked checked = check.run();
          connection
              .eventLoop()
              .execute(() -> {
                connection.forgetOnClose(giveUp);
                RequestTask.guard(
                    reply, () -> answer(exchange.complete(checked), connection, reply));
              });
        });
  }

  /**
   * Mechanisms take turns, too: to check a message of SCRAM costs much less than a password, and
   * all clients behind a gateway have the same address.
   */
  private static Object ownerOf(Connection connection, SaslExchange exchange) {
    InetAddress client = connection.remoteAddress();
    return List.of(client == null ? "" : ClientNetwork.of(client), exchange.mechanism());
  }

  private void answer(
      @Nullable SaslAuthenticateResponseData response, Connection connection, Reply reply) {
    if (response == null) {
      reply.closeConnection("its Kerberos ticket cannot be verified right now");
      return;
    }
    if (response.errorCode() == ErrorCode.NONE.code()) {
      connection.onSaslProgress();
      reply.send(response);
      return;
    }
    ScheduledFuture<?> _ =
        connection
            .eventLoop()
            .schedule(
                () -> {
                  reply.send(response);
                  reply.closeConnection("authentication failed: " + response.errorMessage());
                },
                failureDelayMs,
                TimeUnit.MILLISECONDS);
  }
}
