package dev.ritsem.simulation;

import dev.ritsem.metadata.controller.Controller;
import dev.ritsem.metadata.controller.ControllerRequest;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A broker's client of the controller: {@code ControllerProxy} on the simulated network. */
final class ControllerProcess implements Controller {
  private static final Duration IMAGE_LIMIT = Duration.ofSeconds(5);

  private final Cluster cluster;
  private final Machine machine;
  private final ImagePublisher images;

  /** Responses that wait until the broker has the image of their decision. */
  private final List<Delayed> delayed = new ArrayList<>();

  private record Delayed(long version, Runnable respond) {}

  ControllerProcess(Cluster cluster, Machine machine, ImagePublisher images) {
    this.cluster = cluster;
    this.machine = machine;
    this.images = images;
    images.subscribe(image -> respondUpTo(image.version()));
  }

  @Override
  public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
    CompletableFuture<R> response = new CompletableFuture<>();
    attempt(request, timeout, request.retries(), response);
    return response;
  }

  private <R> void attempt(
      ControllerRequest<R> request, Duration timeout, int retries, CompletableFuture<R> response) {
    boolean[] over = {false};
    cluster.<ControllerHost.Reply<R>>askController(
        machine,
        (controller, answer) -> controller.ask(request, answer),
        reply -> {
          if (!over[0]) {
            over[0] = true;
            onReply(reply, response);
          }
        });
    machine.afterMs(
        timeout.toMillis(),
        () -> {
          if (!over[0] && retries > 0) {
            attempt(request, timeout, retries - 1, response);
          } else if (!over[0]) {
            response.completeExceptionally(
                new WireException(ErrorCode.REQUEST_TIMED_OUT, "The controller did not respond."));
          }
          over[0] = true;
        });
  }

  private <R> void onReply(ControllerHost.Reply<R> reply, CompletableFuture<R> response) {
    R value = reply.value();
    if (value == null) {
      response.completeExceptionally(new WireException(reply.error(), "The controller refused."));
      return;
    }
    delayed.add(new Delayed(reply.imageVersion(), () -> response.complete(value)));
    respondUpTo(images.current().version());
    machine.afterMs(IMAGE_LIMIT.toMillis(), () -> response.complete(value));
  }

  private void respondUpTo(long version) {
    List<Delayed> due = delayed.stream().filter(one -> one.version() <= version).toList();
    delayed.removeAll(due);
    due.forEach(one -> one.respond().run());
  }
}
