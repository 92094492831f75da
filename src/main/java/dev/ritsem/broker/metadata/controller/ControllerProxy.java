package dev.ritsem.broker.metadata.controller;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metadata.controller.ControllerActor.Ask;
import dev.ritsem.broker.metadata.controller.ControllerActor.Command;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImageArrivals;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The client of the controller actor, which may be on another node. It limits the number of pending
 * requests and their time. A response completes after this node's image has reached its version.
 */
public final class ControllerProxy implements Controller {
  /** The maximum number of pending requests, below the actor's stash capacity. */
  static final int IN_FLIGHT_MAX = 1_000;

  /** How long a response is delayed until this node's image has its version. */
  private static final Duration IMAGE_LIMIT = Duration.ofSeconds(5);

  private final ActorRef<Command> controller;
  private final ActorSystem<?> system;
  private final ImageArrivals arrivals;
  private final AtomicInteger inFlight;

  /** Null for the reports of a node. */
  private final @Nullable ClientRequests ofClients;

  private final @Nullable String client;

  /** Null for the requests of nodes. */
  private final @Nullable String account;

  /**
   * @param controller on this node or another one
   * @param images of this node
   */
  public ControllerProxy(
      ActorRef<Command> controller, ActorSystem<?> system, ImagePublisher images) {
    this(
        controller,
        system,
        new ImageArrivals(images),
        new AtomicInteger(),
        new ClientRequests(OperationLimit.CONTROLLER_REQUESTS.bytes()),
        null,
        null);
  }

  private ControllerProxy(
      ActorRef<Command> controller,
      ActorSystem<?> system,
      ImageArrivals arrivals,
      AtomicInteger inFlight,
      @Nullable ClientRequests ofClients,
      @Nullable String client,
      @Nullable String account) {
    this.controller = controller;
    this.system = system;
    this.arrivals = arrivals;
    this.inFlight = inFlight;
    this.ofClients = ofClients;
    this.client = client;
    this.account = account;
  }

  @Override
  public Controller onBehalfOf(String named, String payer) {
    return new ControllerProxy(controller, system, arrivals, inFlight, ofClients, named, payer);
  }

  @Override
  public Controller onBehalfOfNode(BrokerId node) {
    return new ControllerProxy(
        controller, system, arrivals, inFlight, null, Ask.NODE_PREFIX + node, null);
  }

  @Override
  public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
    if (account != null) {
      try {
        request.checkSize();
      } catch (WireException refusal) {
        return CompletableFuture.failedFuture(refusal);
      }
    }
    return ask(request, timeout, request.retries());
  }

  private <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout, int retries) {
    CompletionStage<R> response =
        account == null || ofClients == null
            ? askOnce(request, timeout, () -> {})
            : askForClient(request, timeout, ofClients.enter(account, HeapSize.of(request)));
    if (retries == 0) {
      return response;
    }
    return response
        .handle((value, failure) -> {
          boolean lost =
              failure instanceof WireException refusal
                  && refusal.error() == ErrorCode.REQUEST_TIMED_OUT;
          return lost ? ask(request, timeout, retries - 1) : response;
        })
        .thenCompose(stage -> stage);
  }

  /** A short timeout ends the client's wait, but the request stays pending. */
  private <R> CompletionStage<R> askForClient(
      ControllerRequest<R> request, Duration timeout, @Nullable Runnable ended) {
    if (ended == null) {
      return CompletableFuture.failedFuture(
          new WireException(
              ErrorCode.THROTTLING_QUOTA_EXCEEDED,
              "Too many requests of this node's clients wait for the controller; try again later."));
    }
    CompletableFuture<R> answered = new CompletableFuture<>();
    Cancellable patience =
        system
            .scheduler()
            .scheduleOnce(
                timeout, () -> complete(answered, null, timeout), system.executionContext());
    Callbacks.onComplete(
        askOnce(request, Collections.max(List.of(timeout, DEFAULT_TIMEOUT)), patience::cancel),
        (value, failure) -> {
          ended.run();
          patience.cancel();
          if (failure == null) {
            answered.complete(value);
          } else {
            answered.completeExceptionally(failure);
          }
        });
    return answered;
  }

  /**
   * @param onReply runs before the wait for the image
   */
  private <R> CompletionStage<R> askOnce(
      ControllerRequest<R> request, Duration timeout, Runnable onReply) {
    if (inFlight.incrementAndGet() > IN_FLIGHT_MAX) {
      inFlight.decrementAndGet();
      return CompletableFuture.failedFuture(
          new WireException(
              ErrorCode.THROTTLING_QUOTA_EXCEEDED,
              "The controller already has "
                  + IN_FLIGHT_MAX
                  + " pending requests; try again later."));
    }
    CompletableFuture<R> answered = new CompletableFuture<>();
    Callbacks.onComplete(
        AskPattern.<Command, ControllerReply<R>>ask(
            controller,
            replyTo -> new Ask<>(request, replyTo, client, account),
            timeout,
            system.scheduler()),
        (reply, failure) -> {
          inFlight.decrementAndGet();
          onReply.run();
          complete(answered, reply, timeout);
        },
        system.executionContext());
    return answered;
  }

  private <R> void complete(
      CompletableFuture<R> answered, @Nullable ControllerReply<R> reply, Duration timeout) {
    if (reply == null) {
      answered.completeExceptionally(
          new WireException(
              ErrorCode.REQUEST_TIMED_OUT,
              "The controller did not respond within %s ms.".formatted(timeout.toMillis())));
      return;
    }
    R value = reply.value();
    if (value == null) {
      String message = reply.message();
      answered.completeExceptionally(
          new WireException(reply.error(), message == null ? "" : message));
      return;
    }
    // The change is committed, so a late image only delays the response.
    Callbacks.onComplete(
        awaitImage(reply.imageVersion()), (image, late) -> answered.complete(value));
  }

  private CompletionStage<ClusterImage> awaitImage(long version) {
    CompletableFuture<ClusterImage> arrival = arrivals.reached(version).toCompletableFuture();
    if (arrival.isDone()) {
      return arrival;
    }
    Cancellable limit =
        system
            .scheduler()
            .scheduleOnce(IMAGE_LIMIT, () -> arrival.cancel(false), system.executionContext());
    return arrival.whenComplete((image, late) -> limit.cancel());
  }
}
