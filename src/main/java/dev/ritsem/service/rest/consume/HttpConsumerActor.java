package dev.ritsem.service.rest.consume;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.japi.function.Function2;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.client.internal.browse.PolledGroupMember.Next;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One HTTP consumer: runs its requests and heartbeats one after the other, until it is closed. */
final class HttpConsumerActor extends AbstractBehavior<HttpConsumerActor.Command> {
  private static final int WAITING_MAX = 20;
  private static final int RETRY_S = 1;
  private static final Duration HEARTBEAT = Duration.ofSeconds(3);
  private static final Duration HEARTBEAT_RETRY = Duration.ofMillis(500);

  sealed interface Command {}

  /** A request of the consumer's owner. */
  record Request(ConsumerCall call, RequestAccess user, ActorRef<Reply> replyTo)
      implements Command {}

  /** Ends the consumer after the requests that wait. */
  record Close(ActorRef<Reply> replyTo) implements Command {}

  private record Beat() implements Command {}

  private record Answered(Reply reply, ActorRef<Reply> replyTo, boolean isLast)
      implements Command {}

  /**
   * @param next null if the heartbeat has failed
   */
  private record Beaten(@Nullable Next next) implements Command {}

  private final ConsumerRequests requests;
  private final TimerScheduler<Command> timers;
  private final Executor threads;

  /** The operations in their order; the first one is running. */
  private final Deque<Runnable> operations = new ArrayDeque<>();

  /**
   * @param threads run the operations, which decode records and ask the authorizer
   */
  static Behavior<Command> create(ConsumerRequests requests, Executor threads) {
    return Supervised.replaceable(
        "http-consumer",
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new HttpConsumerActor(context, timers, requests, threads))));
  }

  private HttpConsumerActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ConsumerRequests requests,
      Executor threads) {
    super(context);
    this.timers = timers;
    this.requests = requests;
    this.threads = threads;
    timers.startSingleTimer(new Beat(), HEARTBEAT);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Request.class, this::onRequest)
        .onMessage(Close.class, this::onClose)
        .onMessage(Beat.class, this::onBeat)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Beaten.class, this::onBeaten)
        .build();
  }

  private Behavior<Command> onRequest(Request request) {
    if (operations.size() >= WAITING_MAX) {
      request
          .replyTo()
          .tell(
              Reply.of(
                  HttpException.tooManyRequests(
                      "this consumer already has %d pending requests".formatted(WAITING_MAX),
                      RETRY_S)));
      return this;
    }
    return enqueue(
        () -> requests.run(request.call(), request.user()),
        (reply, failure) ->
            new Answered(
                reply == null ? Reply.of(failure) : reply, request.replyTo(), /* isLast= */ false));
  }

  private Behavior<Command> onClose(Close close) {
    return enqueue(
        requests::close,
        (reply, failure) ->
            new Answered(
                reply == null ? Reply.of(failure) : reply, close.replyTo(), /* isLast= */ true));
  }

  private Behavior<Command> onBeat(Beat beat) {
    return enqueue(requests::beat, (next, failure) -> new Beaten(next));
  }

  private Behavior<Command> onAnswered(Answered answered) {
    answered.replyTo().tell(answered.reply());
    return answered.isLast() ? Behaviors.stopped() : startNext();
  }

  private Behavior<Command> onBeaten(Beaten beaten) {
    Next next = beaten.next();
    timers.startSingleTimer(
        new Beat(),
        next == Next.WAIT ? HEARTBEAT : next == Next.SEND_NOW ? Duration.ZERO : HEARTBEAT_RETRY);
    return startNext();
  }

  private <T> Behavior<Command> enqueue(
      Supplier<CompletionStage<T>> operation, Function2<T, Throwable, Command> ended) {
    operations.add(
        () ->
            getContext()
                .pipeToSelf(
                    CompletableFuture.completedFuture(operation)
                        .thenComposeAsync(Supplier::get, threads),
                    ended));
    if (operations.size() == 1) {
      operations.element().run();
    }
    return this;
  }

  private Behavior<Command> startNext() {
    operations.remove();
    if (!operations.isEmpty()) {
      operations.element().run();
    }
    return this;
  }
}
