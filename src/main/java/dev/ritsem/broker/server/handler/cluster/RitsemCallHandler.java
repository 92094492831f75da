package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.wire.calls.RitsemCall;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;

/**
 * The handler of Ritsem's own API: checks a call's ACL, then runs the code that a feature has
 * registered for it. Thread-safe.
 */
public final class RitsemCallHandler implements RequestHandler<EnvelopeRequestData> {
  private final Map<String, Registered> byHeader = new ConcurrentHashMap<>();

  private interface Registered {
    CompletionStage<EnvelopeResponseData> run(
        RitsemCall.Received request, RequestContext caller, RequestAccess user, String account);
  }

  /** Answers a call that reads a topic. */
  @FunctionalInterface
  public interface TopicRead<Q, R> {
    /**
     * Reads for a caller whose ACL has been checked.
     *
     * @param account in whose turn it reads: the caller's, or the one that a node has named
     */
    CompletionStage<R> answer(Q request, RequestContext caller, String account);
  }

  /**
   * Registers a call.
   *
   * @param answer gets the caller, or the user for whom a node has forwarded the call. It runs on
   *     an event loop, and must not block. It fails with a {@link WireException} to refuse the call
   */
  public <Q, R> RitsemCallHandler addAsync(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer) {
    return register(
        call,
        (request, caller, user, account) -> {
          caller.access().requireOnCluster(call.permission());
          return answer.apply(call.arguments(request), user).thenApply(call::response);
        });
  }

  /** Registers a call that reads records. Its ACL is on the topic, and the fetch quota applies. */
  public <Q, R> RitsemCallHandler addRead(
      RitsemCall<Q, R> call, Function<Q, String> topic, TopicRead<Q, R> answer) {
    return register(
        call,
        (request, caller, user, account) -> {
          Q arguments = call.arguments(request);
          new TopicPermissions(user, call.permission()).require(topic.apply(arguments));
          return answer
              .answer(arguments, caller, account)
              .thenApply(call::response)
              .thenApplyAsync(
                  response -> charged(response, caller), caller.connection().eventLoop());
        });
  }

  private static EnvelopeResponseData charged(
      EnvelopeResponseData response, RequestContext caller) {
    ConnectionQuota quota = caller.connection().quota();
    if (quota != null) {
      quota.addFetchedByCall(caller.clientId(), response.responseData().remaining());
    }
    return response;
  }

  private RitsemCallHandler register(RitsemCall<?, ?> call, Registered handler) {
    if (byHeader.putIfAbsent(call.header(), handler) != null) {
      throw new IllegalArgumentException("duplicate handler for " + call.header());
    }
    return this;
  }

  /** Registers a call that is answered from memory. */
  public <Q, R> RitsemCallHandler add(RitsemCall<Q, R> call, Function<Q, R> answer) {
    return addAsync(
        call, (request, caller) -> CompletableFuture.completedFuture(answer.apply(request)));
  }

  @Override
  public void handle(EnvelopeRequestData envelope, RequestContext context, Reply reply) {
    ResponseSender.sendWhenDone(
        CompletableFuture.completedFuture(envelope)
            .thenCompose(request -> run(request, context, reply)),
        response -> response,
        refusal -> RitsemCall.error(refusal.error(), refusal.message()),
        reply);
  }

  private CompletionStage<EnvelopeResponseData> run(
      EnvelopeRequestData envelope, RequestContext caller, Reply reply) {
    RitsemCall.Received request = RitsemCall.receive(envelope);
    Registered found = byHeader.get(request.header());
    if (found == null) {
      throw new WireException(
          ErrorCode.UNSUPPORTED_VERSION,
          "This node does not support the call, or this version of it.");
    }
    return found.run(
        request,
        caller,
        EnvelopeUser.access(envelope, caller.access()),
        caller.payerOf(envelope, reply));
  }
}
