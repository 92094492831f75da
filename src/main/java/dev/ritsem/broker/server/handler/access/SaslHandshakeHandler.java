package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.security.SaslExchange;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;

/**
 * Takes a client's choice of a SASL mechanism. Versions 0 and 1; after version 0 the mechanism's
 * messages come without the headers of requests.
 */
public final class SaslHandshakeHandler implements RequestHandler<SaslHandshakeRequestData> {
  private static final short FIRST_VERSION_WITH_HEADERS = 1;

  @Override
  public void handle(SaslHandshakeRequestData request, RequestContext context, Reply reply) {
    SaslExchange exchange = context.connection().sasl();
    if (exchange == null) {
      reply.send(new SaslHandshakeResponseData().setErrorCode(ErrorCode.ILLEGAL_SASL_STATE.code()));
      return;
    }
    SaslHandshakeResponseData response =
        exchange.handshake(request.mechanism(), context.version() < FIRST_VERSION_WITH_HEADERS);
    // Before the reply, which may let the connection read its next frame.
    context.connection().onSaslProgress();
    reply.send(response);
    if (response.errorCode() == ErrorCode.UNSUPPORTED_SASL_MECHANISM.code()) {
      reply.closeConnection("it requested a SASL mechanism that is not enabled");
    }
  }
}
