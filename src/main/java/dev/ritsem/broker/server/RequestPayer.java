package dev.ritsem.broker.server;

import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.wire.routing.PayerTag;
import java.util.Optional;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The account on whose connection a node sends a request, to itself or to another node. */
public final class RequestPayer {
  private RequestPayer() {}

  /** Empty for the node's own requests, and where no user can delay responses. */
  public static Optional<String> of(ApiKeys api, ApiMessage request) {
    if (!PayerTag.APIS_WITH_TURNS.contains(api)) {
      return Optional.empty();
    }
    return PayerTag.in(request)
        .or(() ->
            request instanceof EnvelopeRequestData envelope
                ? Optional.ofNullable(EnvelopeUser.namedIn(envelope)).map(EnvelopeUser::account)
                : Optional.empty());
  }
}
