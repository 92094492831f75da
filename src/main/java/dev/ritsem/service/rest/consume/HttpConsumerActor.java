package dev.ritsem.service.rest.consume;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** One HTTP consumer: runs its requests one after the other, until it is closed. */
final class HttpConsumerActor {
  private static final int WAITING_MAX = 20;
  private static final int RETRY_S = 1;

  sealed interface Command {}

  sealed interface Operation extends Command {}

  /** A request of the consumer's owner; see {@link LocalConsumers#answer}. */
  record Request(
      ConsumerCall call,
      RequestAccess user,
      CompletionStage<Boolean> delivered,
      ActorRef<Reply> replyTo)
      implements Operation {}

  /** Ends the consumer after the requests that wait. */
  record Close() implements Operation {}

  private record Answered(Reply reply) implements Command {}

  /** It is known whether the reply was delivered. */
  private record Settled() implements Command {}

  private final ActorContext<Command> context;
  private final ConsumerRequests requests;
  private final Executor threads;

  /** The first one is running. */
  private final Queue<Operation> operations = new ArrayDeque<>();

  private HttpConsumerActor(
      ActorContext<Command> context, ConsumerRequests requests, Executor threads) {
    this.context = context;
    this.requests = requests;
    this.threads = threads;
  }

  /**
   * @param threads run the requests, which decode records and ask the authorizer
   */
  static Behavior<Command> create(ConsumerRequests requests, Executor threads) {
    return Supervised.replaceable(
        "http-consumer",
        Behaviors.setup(context -> new HttpConsumerActor(context, requests, threads).running()));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Request.class, this::onRequest)
        .onMessage(Close.class, this::enqueue)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Settled.class, settled -> onSettled())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onRequest(Request request) {
    if (operations.size() < WAITING_MAX) {
      return enqueue(request);
    }
    String reason = "this consumer already has %s pending requests".formatted(WAITING_MAX);
    request.replyTo().tell(Reply.of(HttpException.tooManyRequests(reason, RETRY_S)));
    return Behaviors.same();
  }

  private Behavior<Command> enqueue(Operation operation) {
    operations.add(operation);
    if (operations.size() == 1) {
      begin(operation);
    }
    return Behaviors.same();
  }

  private void begin(Operation operation) {
    context.pipeToSelf(
        CompletableFuture.completedFuture(operation)
            .thenComposeAsync(
                next ->
                    next instanceof Request request
                        ? requests.run(request.call(), request.user())
                        : requests.close(),
                threads),
        (reply, failure) -> new Answered(reply == null ? Reply.of(failure) : reply));
  }

  private Behavior<Command> onAnswered(Answered answered) {
    if (!(operations.element() instanceof Request ended)) {
      return Behaviors.stopped();
    }
    ended.replyTo().tell(answered.reply());
    // After a failure, the records are read again.
    context.pipeToSelf(
        requests.settle(ended.call(), answered.reply(), ended.delivered()),
        (done, failure) -> new Settled());
    return Behaviors.same();
  }

  private Behavior<Command> onSettled() {
    operations.remove();
    if (!operations.isEmpty()) {
      begin(operations.element());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onPostStop() {
    requests.abort();
    return Behaviors.same();
  }
}
