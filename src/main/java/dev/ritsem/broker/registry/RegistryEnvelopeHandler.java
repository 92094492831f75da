package dev.ritsem.broker.registry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.routing.PayerTag;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Answers calls of the registry from tools, and those that other brokers pass on with their users.
 * Version 0 of Envelope, which Apache Kafka's controllers use for other requests.
 */
public final class RegistryEnvelopeHandler implements RequestHandler<EnvelopeRequestData> {
  private final NodeRegistry registry;

  public RegistryEnvelopeHandler(NodeRegistry registry) {
    this.registry = registry;
  }

  @Override
  public void handle(EnvelopeRequestData request, RequestContext context, Reply reply) {
    RegistryCall call = RegistryEnvelope.call(request);
    RequestAccess user = EnvelopeUser.access(request, context.access());
    String payer =
        PayerTag.in(request).isPresent() ? context.payerOf(request, reply) : user.account();

    boolean isPassedOn = request.requestPrincipal() != null;
    CompletionStage<RegistryReply> answer =
        isPassedOn
            ? registry.answerHere(call, user, payer, reply::isAbandoned)
            : registry.answer(call, user, payer, reply::isAbandoned);
    Callbacks.onComplete(
        answer,
        (answered, failure) ->
            reply.send(response(reply.isAbandoned() ? null : answered, failure)));
  }

  private static EnvelopeResponseData response(
      @Nullable RegistryReply answered, @Nullable Throwable failure) {
    if (answered != null) {
      return answered.toEnvelope();
    }
    ErrorCode error =
        CompletionCause.ofNullable(failure) instanceof WireException refusal
            ? refusal.error()
            : ErrorCode.UNKNOWN_SERVER_ERROR;
    return new EnvelopeResponseData().setErrorCode(error.code());
  }
}
