package dev.ritsem.node.internal.assembly;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.pattern.Patterns;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.replication.dispatch.EventLoopsSetup;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node in a program's actor system, in the phases of {@link OwnSystemShutdown}; the system
 * continues. If the system terminates, the node stops first.
 *
 * <p>Only the actors that use threads or files are stopped. A dozen others stay idle until the
 * system terminates.
 */
final class HostedShutdown implements NodeShutdown {
  private static final Logger logger = LoggerFactory.getLogger("Node");
  private static final Duration ACTOR_LIMIT = Duration.ofSeconds(10);
  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final EventLoops loops;
  private final LogDirectories locked;
  private final List<Step> handOver = new ArrayList<>();
  private final List<Step> unbind = new ArrayList<>();
  private final List<Step> serviceStop = new ArrayList<>();

  /** The last registered first. */
  private final Deque<Supplier<List<ActorRef<?>>>> systemLeft = new ArrayDeque<>();

  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<Done> finished = new CompletableFuture<>();
  private final List<Runnable> releases = new CopyOnWriteArrayList<>();

  private record Step(String what, Supplier<CompletionStage<Done>> stop) {}

  /**
   * @param locked unlocked last
   */
  HostedShutdown(ActorSystem<?> system, EventLoops loops, LogDirectories locked) {
    this.system = system;
    this.loops = loops;
    this.locked = locked;
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "ritsem-node", this::run);
    // If an actor would not leave its event loop: without the loop the system could not end.
    Callbacks.logFailure(system.getWhenTerminated().thenCompose(end -> loops.close(LOOPS_LIMIT)));
  }

  @Override
  public synchronized void onHandOver(String what, Supplier<CompletionStage<Done>> stop) {
    handOver.add(new Step(what, stop));
  }

  @Override
  public synchronized void onUnbind(String what, Supplier<CompletionStage<Done>> stop) {
    unbind.add(new Step(what, stop));
  }

  @Override
  public synchronized void onServiceStop(String what, Supplier<CompletionStage<Done>> stop) {
    serviceStop.add(new Step(what, stop));
  }

  @Override
  public synchronized void onSystemLeft(Supplier<List<ActorRef<?>>> actors) {
    systemLeft.push(actors);
  }

  @Override
  public void onEnd(Runnable release) {
    releases.add(release);
  }

  @Override
  public CompletionStage<Done> run() {
    return end(
        () -> all(handOver).thenCompose(done -> all(unbind)).thenCompose(done -> all(serviceStop)));
  }

  /**
   * Skips only the hand-over: sockets and logs have to be closed, or the program's actor system
   * could neither go on nor end.
   */
  @Override
  public CompletionStage<Done> kill() {
    return end(() -> forAWhile(unbind).thenCompose(done -> forAWhile(serviceStop)));
  }

  /** A step may wait for the very actor whose failure ends the node. */
  private CompletionStage<Void> forAWhile(List<Step> steps) {
    return all(steps)
        .toCompletableFuture()
        .completeOnTimeout(null, ACTOR_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Done> end(Supplier<CompletionStage<Void>> steps) {
    if (begun.compareAndSet(false, true)) {
      Callbacks.onComplete(
          steps
              .get()
              .thenCompose(done -> stopActors())
              .thenCompose(done -> endLoops())
              .thenRun(() -> releases.forEach(Runnable::run))
              .thenRun(locked::close),
          this::finish);
    }
    return finished.copy();
  }

  private synchronized CompletionStage<Done> stopActors() {
    CompletionStage<Done> stopped = CompletableFuture.completedFuture(Done.getInstance());
    for (Supplier<List<ActorRef<?>>> some : systemLeft) {
      for (ActorRef<?> actor : some.get()) {
        Step step = new Step(actor.path().name(), () -> stop(actor));
        stopped = stopped.thenCompose(done -> stop(step));
      }
    }
    return stopped;
  }

  private static CompletionStage<Done> stop(ActorRef<?> actor) {
    return Patterns.gracefulStop(Adapter.toClassic(actor), ACTOR_LIMIT)
        .thenApply(gone -> Done.getInstance());
  }

  /** Ends the event loops after the last actor on them. */
  private CompletionStage<Void> endLoops() {
    return EventLoopsSetup.of(system)
        .unused()
        .orTimeout(LOOPS_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ -> loops.close(LOOPS_LIMIT))
        .exceptionally(failure -> {
          logger.error(
              "Event loops are still in use; they will stop when the actor system terminates");
          return null;
        });
  }

  private void finish(@Nullable Void nothing, @Nullable Throwable failure) {
    if (failure == null) {
      finished.complete(Done.getInstance());
    } else {
      finished.completeExceptionally(failure);
    }
  }

  private synchronized CompletionStage<Void> all(List<Step> steps) {
    return CompletableFuture.allOf(
        steps.stream().map(HostedShutdown::stop).toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<Done> stop(Step step) {
    return step.stop()
        .get()
        .exceptionally(failure -> {
          logger.error("Failed to stop {}", step.what(), failure);
          return Done.getInstance();
        })
        .toCompletableFuture();
  }

  @Override
  public boolean hasBegun() {
    return begun.get();
  }

  @Override
  public CompletionStage<Done> finished() {
    return finished.copy();
  }
}
