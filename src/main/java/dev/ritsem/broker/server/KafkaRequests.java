package dev.ritsem.broker.server;

import dev.ritsem.base.WireException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/** Access to Kafka's request classes, which know properties of an API's messages. */
public final class KafkaRequests {
  private KafkaRequests() {}

  /**
   * The request as an object of Kafka's class for its API.
   *
   * @throws InvalidRequestException if that class rejects it; the connection is closed then
   */
  public static AbstractRequest parse(RequestContext context, ApiMessage request) {
    try {
      return AbstractRequest.parseRequest(
              context.api(),
              context.version(),
              MessageUtil.toByteBufferAccessor(request, context.version()))
          .request;
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The response to a request that is refused as a whole. */
  public static ApiMessage refused(
      RequestContext context, ApiMessage request, WireException refusal) {
    return parse(context, request)
        .getErrorResponse(Errors.forCode(refusal.error().code()).exception(refusal.getMessage()))
        .data();
  }
}
