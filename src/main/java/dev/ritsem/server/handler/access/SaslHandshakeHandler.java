package dev.ritsem.server.handler.access;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.security.SaslExchange;
import dev.ritsem.server.Reply;
import dev.ritsem.server.RequestContext;
import dev.ritsem.server.RequestHandler;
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
    reply.send(response);
    if (response.errorCode() == ErrorCode.UNSUPPORTED_SASL_MECHANISM.code()) {
      reply.closeConnection("it requested a SASL mechanism that is not enabled");
    }
  }
}
