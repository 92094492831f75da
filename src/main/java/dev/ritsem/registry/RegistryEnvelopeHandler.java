package dev.ritsem.registry;

import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import dev.ritsem.registryclient.RegistryReply;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.Reply;
import dev.ritsem.server.RequestContext;
import dev.ritsem.server.RequestHandler;
import dev.ritsem.server.forwarding.EnvelopeUser;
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

    boolean isPassedOn = request.requestPrincipal() != null;
    CompletionStage<RegistryReply> answer =
        isPassedOn ? registry.answerHere(call, user) : registry.answer(call, user);
    var unused =
        answer.whenComplete((answered, failure) -> reply.send(response(answered, failure)));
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
