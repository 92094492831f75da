package dev.ritsem.service.rest;

import akka.pattern.Patterns;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.rest.consume.ConsumerCall;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Receipt;
import dev.ritsem.service.rest.consume.ForwardedConsumerCalls.Ticket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Sends a user's call to the {@link ForwardedConsumerCalls} of another node, and does the waiting.
 */
record ConsumerForwarder(ServiceContext node, BrokerId to, RequestAccess user) {
  private static final long PAUSE_MS_MIN = 5;
  private static final long PAUSE_MS_MAX = 100;

  /**
   * @param isDelivered whether a reply is a success that goes to the client
   */
  CompletionStage<Reply> send(ConsumerCall call, Predicate<Reply> isDelivered) {
    return node.forward(to, ConsumerCall.CALL, call, user)
        .thenCompose(
            ticket ->
                replyFor(ticket, PAUSE_MS_MIN)
                    .whenComplete(
                        (reply, failure) -> end(ticket, reply != null && isDelivered.test(reply))));
  }

  private CompletionStage<Reply> replyFor(Ticket ticket, long pauseMs) {
    return node.forward(to, ForwardedConsumerCalls.REPLY, ticket, user)
        .thenCompose(
            progress ->
                progress.reply() == null
                    ? Patterns.after(
                        Duration.ofMillis(pauseMs),
                        node.system(),
                        () -> replyFor(ticket, Math.min(PAUSE_MS_MAX, 2 * pauseMs)))
                    : CompletableFuture.completedFuture(progress.reply()));
  }

  /** If the receipt is lost, the call expires, and its records are delivered again. */
  private void end(Ticket ticket, boolean delivered) {
    var unused =
        node.forward(to, ForwardedConsumerCalls.RECEIPT, new Receipt(ticket, delivered), user);
  }
}
