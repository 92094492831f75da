package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.ResponseTurns;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.broker.server.handler.TopicPermissions;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.wire.calls.RitsemCall;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;

/**
 * The handler of Ritsem's own API: checks a call's ACL, then runs the code that a feature has
 * registered for it. Thread-safe.
 */
public final class RitsemCallHandler implements RequestHandler<EnvelopeRequestData> {
  private final Map<String, RequestHandler<EnvelopeRequestData>> byHeader =
      new ConcurrentHashMap<>();
  private final ResponseTurns turns = new ResponseTurns();
  private final UserThreads threads;

  /** Answers a call that reads a topic. */
  @FunctionalInterface
  public interface TopicRead<Q, R> {
    /**
     * Reads for a caller whose ACL has been checked.
     *
     * @param account in whose turn it reads: the caller's, or the one that a node has named
     */
    CompletionStage<R> answer(
        Q request, RequestContext caller, String account, BooleanSupplier isAbandoned);
  }

  /**
   * @param threads decode, begin and encode the calls that are not answered from memory
   */
  public RitsemCallHandler(UserThreads threads) {
    this.threads = threads;
  }

  /** The threads on which an account's calls run, for their later steps. */
  public Executor threadsOf(String account) {
    return threads.of(account);
  }

  /**
   * Registers a call. A user has only a few of each kind in work; see {@link ResponseTurns}.
   *
   * @param answer gets the caller, or the user for whom a node has forwarded the call. It runs in
   *     that user's turn, and must not block. It fails with a {@link WireException} to refuse the
   *     call
   */
  public <Q, R> RitsemCallHandler addAsync(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer) {
    return addInTurn(
        call, decoding(call, answer), (envelope, caller) -> authorizedUser(call, envelope, caller));
  }

  /** Like {@link #addAsync}, for a call with an attachment, which is valid until it is answered. */
  public <Q, R> RitsemCallHandler addWithAttachment(
      RitsemCall<Q, R> call, BiFunction<Q, ByteBuffer, CompletionStage<R>> answer) {
    return addInTurn(
        call,
        (request, user) ->
            answer.apply(call.arguments(request.withoutAttachment()), request.attachment()),
        (envelope, caller) -> authorizedUser(call, envelope, caller));
  }

  private static <Q, R> BiFunction<RitsemCall.Received, RequestAccess, CompletionStage<R>> decoding(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer) {
    return (request, user) -> answer.apply(call.arguments(request), user);
  }

  /** Like {@link #addAsync}, for a call whose answer checks the ACL on each topic itself. */
  public <Q, R> RitsemCallHandler addForTopics(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer) {
    return addInTurn(
        call,
        decoding(call, answer),
        (envelope, caller) -> EnvelopeUser.access(envelope, caller.access()));
  }

  private <R> RitsemCallHandler addInTurn(
      RitsemCall<?, R> call,
      BiFunction<RitsemCall.Received, RequestAccess, CompletionStage<R>> answer,
      BiFunction<EnvelopeRequestData, RequestContext, RequestAccess> users) {
    return register(
        call,
        (envelope, caller, reply) -> {
          RequestAccess user = users.apply(envelope, caller);
          RequestHandler<EnvelopeRequestData> inTurn =
              (request, context, turn) -> send(onThreads(call, answer, request, user, turn), turn);
          turns.around(user.account(), call.name(), inTurn).handle(envelope, caller, reply);
        });
  }

  private <R> CompletionStage<EnvelopeResponseData> onThreads(
      RitsemCall<?, R> call,
      BiFunction<RitsemCall.Received, RequestAccess, CompletionStage<R>> answer,
      EnvelopeRequestData envelope,
      RequestAccess user,
      Reply reply) {
    Executor ofUser = threads.of(user.account());
    return CompletableFuture.completedFuture(envelope)
        .thenComposeAsync(
            request -> {
              requireClient(reply);
              return answer.apply(RitsemCall.receive(request), user);
            },
            ofUser)
        .thenApplyAsync(result -> response(call, result, reply), ofUser);
  }

  /**
   * Registers a call that reads records. Its ACL is on the topic, and the fetch quota applies.
   *
   * @param answer must bound the reads of an account, and complete in its turn
   */
  public <Q, R> RitsemCallHandler addRead(
      RitsemCall<Q, R> call, Function<Q, String> topic, TopicRead<Q, R> answer) {
    return register(
        call,
        (envelope, caller, reply) -> {
          RequestAccess user = EnvelopeUser.access(envelope, caller.access());
          Q arguments = arguments(call, envelope, reply);
          new TopicPermissions(user, call.permission()).require(topic.apply(arguments));
          send(
              answer
                  .answer(arguments, caller, caller.payerOf(envelope, reply), reply::isAbandoned)
                  .thenApply(result -> response(call, result, reply))
                  .thenApplyAsync(
                      response -> charged(response, caller), caller.connection().eventLoop()),
              reply);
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

  private RitsemCallHandler register(
      RitsemCall<?, ?> call, RequestHandler<EnvelopeRequestData> handler) {
    if (byHeader.putIfAbsent(call.header(), handler) != null) {
      throw new IllegalArgumentException("duplicate handler for " + call.header());
    }
    return this;
  }

  /** Registers a call that is answered from memory, within its request's time on the event loop. */
  public <Q, R> RitsemCallHandler add(RitsemCall<Q, R> call, Function<Q, R> answer) {
    return register(
        call,
        (envelope, caller, reply) -> {
          var _ = authorizedUser(call, envelope, caller);
          reply.send(response(call, answer.apply(arguments(call, envelope, reply)), reply));
        });
  }

  @Override
  public void handle(EnvelopeRequestData envelope, RequestContext context, Reply reply) {
    try {
      RequestHandler<EnvelopeRequestData> found =
          byHeader.get(RitsemCall.receive(envelope).header());
      if (found == null) {
        throw new WireException(
            ErrorCode.UNSUPPORTED_VERSION,
            "This node does not support the call, or this version of it.");
      }
      found.handle(envelope, context, reply);
    } catch (RuntimeException failure) {
      send(CompletableFuture.failedFuture(failure), reply);
    }
  }

  private static RequestAccess authorizedUser(
      RitsemCall<?, ?> call, EnvelopeRequestData envelope, RequestContext caller) {
    RequestAccess user = EnvelopeUser.access(envelope, caller.access());
    caller.access().requireOnCluster(call.permission());
    return user;
  }

  private static <Q> Q arguments(RitsemCall<Q, ?> call, EnvelopeRequestData envelope, Reply reply) {
    requireClient(reply);
    return call.arguments(RitsemCall.receive(envelope));
  }

  private static <R> EnvelopeResponseData response(RitsemCall<?, R> call, R result, Reply reply) {
    requireClient(reply);
    return call.response(result);
  }

  private static void requireClient(Reply reply) {
    if (reply.isAbandoned()) {
      throw new WireException(ErrorCode.REQUEST_TIMED_OUT, "The connection has closed");
    }
  }

  private static void send(CompletionStage<EnvelopeResponseData> response, Reply reply) {
    ResponseSender.sendWhenDone(
        response,
        done -> done,
        refusal -> RitsemCall.error(refusal.error(), refusal.message()),
        reply);
  }
}
