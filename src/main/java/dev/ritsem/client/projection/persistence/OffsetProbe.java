package dev.ritsem.client.projection.persistence;

import akka.NotUsed;
import akka.actor.Cancellable;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.projection.Projection;
import akka.projection.ProjectionBehavior;
import akka.projection.javadsl.SourceProvider;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** A source provider without elements, which reads the stored offset of a stopped projection. */
final class OffsetProbe<O, E> extends SourceProvider<O, E> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final CompletableFuture<Optional<O>> offset = new CompletableFuture<>();

  static <O, E> CompletionStage<Optional<O>> read(
      ActorSystem<?> system, Function<SourceProvider<O, E>, Projection<E>> factory) {
    OffsetProbe<O, E> probe = new OffsetProbe<>();
    Projection<E> projection = factory.apply(probe);
    ActorRef<ProjectionBehavior.Command> actor =
        system.systemActorOf(
            ProjectionBehavior.create(projection),
            "ritsem-offset-probe-"
                + ((ExtendedActorSystem) system.classicSystem()).provider().tempPath().name(),
            Props.empty());
    Runnable giveUp =
        () ->
            probe.offset.completeExceptionally(
                new TimeoutException(
                    "Cannot read the offset of %s. Check its offset store, and that it is not paused"
                        .formatted(projection.projectionId())));
    Cancellable timer = system.scheduler().scheduleOnce(TIMEOUT, giveUp, system.executionContext());
    return probe.offset.whenComplete((offset, failure) -> {
      timer.cancel();
      actor.tell(ProjectionBehavior.stopMessage());
    });
  }

  @Override
  public CompletionStage<Source<E, NotUsed>> source(Supplier<CompletionStage<Optional<O>>> stored) {
    return stored.get().thenApply(offset::complete).thenApply(completed -> Source.never());
  }

  @Override
  public O extractOffset(E envelope) {
    throw new IllegalStateException("a probe has no elements");
  }

  @Override
  public long extractCreationTime(E envelope) {
    throw new IllegalStateException("a probe has no elements");
  }
}
