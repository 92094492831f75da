package dev.ritsem.service.rest;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.routing.Retries;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a user's call to the {@link ForwardedConsumerCalls} of another node, and does the waiting.
 */
record ConsumerForwarder(ServiceContext node, BrokerId to, RequestAccess user) {
  private static final Logger logger = LoggerFactory.getLogger(ConsumerForwarder.class);

  private static final long PAUSE_MS_MIN = 5;
  private static final long PAUSE_MS_MAX = 1_000;

  /** A pause lasts this part of the wait so far, so slow calls cause few requests. */
  private static final int PAUSE_PART = 4;

  /** For a lost connection. Well below the silence after which the other node ends a call. */
  private static final long RETRY_MS_MAX = 3_000;

  private static final Backoff BACKOFF = new Backoff(50, 400, null);

  /**
   * @param isDelivered whether a reply is a success that goes to the client
   */
  CompletionStage<Reply> send(ConsumerCall call, Predicate<Reply> isDelivered) {
    return node.forward(to, ConsumerCall.CALL, call, user)
        .thenCompose(ticket ->
            replyFor(ticket)
                .whenComplete(
                    (reply, failure) -> end(ticket, reply != null && isDelivered.test(reply))));
  }

  private CompletionStage<Reply> replyFor(Ticket ticket) {
    long beganNanos = node.clock().nanoTime();
    return new Polling<>(
            node.timers(),
            () -> retried(ForwardedConsumerCalls.REPLY, ticket),
            progress -> progress.reply() != null,
            () -> pauseMs(node.clock().nanoTime() - beganNanos))
        .run()
        .thenApply(progress -> Objects.requireNonNull(progress.reply()));
  }

  private static long pauseMs(long waitedNanos) {
    long partMs = TimeUnit.NANOSECONDS.toMillis(waitedNanos) / PAUSE_PART;
    return Math.max(PAUSE_MS_MIN, Math.min(PAUSE_MS_MAX, partMs));
  }

  /** If the receipt is lost, the call expires, and its records are delivered again. */
  private void end(Ticket ticket, boolean delivered) {
    Callbacks.onComplete(
        retried(ForwardedConsumerCalls.RECEIPT, new Receipt(ticket, delivered)),
        (empty, failure) -> {
          if (failure != null && delivered) {
            logger.warn(
                "Node {} may not know that its HTTP consumer's response was delivered, so the client may get records twice: {}",
                to,
                CompletionCause.of(failure).getMessage());
          }
        });
  }

  private <Q, R> CompletionStage<R> retried(RitsemCall<Q, R> idempotent, Q request) {
    return new Retries(node.timers(), node.clock(), RETRY_MS_MAX, BACKOFF)
        .run("Asking the consumer's node", () -> node.forward(to, idempotent, request, user));
  }
}
