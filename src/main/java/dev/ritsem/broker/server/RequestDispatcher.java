package dev.ritsem.broker.server;

import dev.ritsem.base.WireException;
import dev.ritsem.wire.protocol.ApiVersionTable;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Passes each request to the handler of its API. Every request of every client, remote or in this
 * JVM, goes through {@link #dispatch}. The handler checks what the client may do, by {@link
 * RequestContext#access}.
 */
public final class RequestDispatcher {
  private final Map<ApiKeys, RequestHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
  private final ApiVersionTable versions;
  private final RequestServices services;

  /**
   * @param handlers by API; others are not served
   * @param services that the requests of remote clients pass through
   */
  public RequestDispatcher(
      Map<ApiKeys, ? extends RequestHandler<?>> handlers, RequestServices services) {
    this.handlers.putAll(handlers);
    this.versions = ApiVersionTable.of(handlers.keySet());
    this.services = services;
  }

  /** The served APIs. */
  public ApiVersionTable versions() {
    return versions;
  }

  RequestServices services() {
    return services;
  }

  /**
   * Has a request answered. Called on the connection's event loop. Never throws: a handler's fault
   * ends the connection.
   *
   * @param body of the API's request class
   */
  // A fault of one handler must not take the event loop and its other connections down.
  public void dispatch(RequestContext context, ApiMessage body, Reply reply) {
    RequestHandler<?> handler = handlers.get(context.api());
    if (handler == null) {
      reply.closeConnection("API " + context.api().name + " is not served here");
      return;
    }
    try {
      handle(handler, body, context, reply);
    } catch (InvalidRequestException e) {
      reply.closeConnection(
          "malformed %s request: %s".formatted(context.api().name, e.getMessage()));
    } catch (RuntimeException | Error e) {
      RequestTask.failed(context.api().name, reply, e);
    }
  }

  // The decoder made the body from the same API key, so it is of the handler's class.
  @SuppressWarnings("unchecked")
  private static <Q extends ApiMessage> void handle(
      RequestHandler<Q> handler, ApiMessage body, RequestContext context, Reply reply) {
    try {
      handler.handle((Q) body, context, reply);
    } catch (WireException refusal) {
      reply.send(KafkaRequests.refused(context, body, refusal));
    }
  }
}
