package dev.ritsem.broker.server.handler;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestTask;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends the response to a request once its result is known. */
public final class ResponseSender {
  private ResponseSender() {}

  /**
   * Replies when the stage completes, in any way: a request without a reply would block all later
   * ones of its connection.
   *
   * @param answer converts the result into a response
   * @param refused makes the response if the whole request failed
   */
  public static <T> void sendWhenDone(
      CompletionStage<T> result,
      Function<T, ApiMessage> answer,
      Function<Refusal, ApiMessage> refused,
      Reply reply) {
    Callbacks.onComplete(
        result.handle((value, failure) ->
            value == null ? refused.apply(Refusal.of(failure)) : answer.apply(value)),
        (response, fault) -> {
          if (response == null) {
            reply.closeConnection("the request failed: " + fault);
          } else {
            reply.send(response);
          }
        });
  }

  /**
   * The same for a response that can be slow to make, which must not hold up the thread that
   * completes the stage: see {@link Reply#sendLazily}. The result is not charged while it waits, so
   * its size should follow from that of the request.
   */
  public static <T> void sendLazilyWhenDone(
      CompletionStage<T> result,
      Function<T, ApiMessage> answer,
      Function<Refusal, ApiMessage> refused,
      Reply reply) {
    RequestTask.onComplete(
        reply,
        result,
        (value, failure) ->
            reply.sendLazily(() ->
                value == null
                    ? refused.apply(Refusal.of(Objects.requireNonNull(failure)))
                    : answer.apply(value)));
  }
}
