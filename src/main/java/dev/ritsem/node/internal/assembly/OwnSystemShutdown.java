package dev.ritsem.node.internal.assembly;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a node with its own actor system. The phases are those of Akka's coordinated shutdown, so
 * the order is the same if the system terminates by itself. The event loops stop last, because
 * actors run on them.
 */
final class OwnSystemShutdown implements NodeShutdown {
  private static final Logger logger = LoggerFactory.getLogger("Node");
  private static final Duration LOOPS_LIMIT = Duration.ofSeconds(5);

  /** For the actors that are left in the last phase; the node then ends without them. */
  static final Duration SYSTEM_LIMIT = Duration.ofSeconds(30);

  private final CoordinatedShutdown phases;

  /** When the actor system has ended. */
  private final CompletableFuture<Done> terminated = new CompletableFuture<>();

  private final CompletableFuture<Done> finished = new CompletableFuture<>();

  private final List<Runnable> releases = new CopyOnWriteArrayList<>();

  /** Whether a stop was requested; false if the cluster has downed the node. */
  private volatile boolean requested;

  /**
   * @param locked unlocked last
   * @param systemLimit for the last phase
   */
  OwnSystemShutdown(
      ActorSystem<?> system, EventLoops loops, LogDirectories locked, Duration systemLimit) {
    this.phases = CoordinatedShutdown.get(system);
    Callbacks.logFailure(system.getWhenTerminated().thenAccept(terminated::complete));
    CompletableFuture<Done> ended = terminated.copy();
    // The cluster may begin the shutdown as well, so the time counts from the phase on.
    add(
        CoordinatedShutdown.PhaseActorSystemTerminate(),
        "time limit",
        () -> {
          ended.completeOnTimeout(
              Done.getInstance(), systemLimit.toMillis(), TimeUnit.MILLISECONDS);
          return CompletableFuture.completedFuture(Done.getInstance());
        });
    Callbacks.onComplete(
        ended
            .thenCompose(done -> loops.close(LOOPS_LIMIT))
            .thenRun(() -> releases.forEach(Runnable::run))
            .thenRun(() -> unlock(locked)),
        this::finish);
  }

  /** Actors that have not ended may still write, so the lock stays until then. */
  private void unlock(LogDirectories locked) {
    Callbacks.logFailure(terminated.thenRun(locked::close));
  }

  private void finish(@Nullable Void nothing, @Nullable Throwable failure) {
    if (failure == null) {
      finished.complete(Done.getInstance());
    } else {
      finished.completeExceptionally(failure);
    }
  }

  @Override
  public void onEnd(Runnable release) {
    releases.add(release);
  }

  /** Skipped when the cluster has downed the node: other brokers lead then. */
  @Override
  public void onHandOver(String what, Supplier<CompletionStage<Done>> stop) {
    add(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        what,
        () -> requested ? stop.get() : CompletableFuture.completedFuture(Done.getInstance()));
  }

  @Override
  public void onUnbind(String what, Supplier<CompletionStage<Done>> stop) {
    add(CoordinatedShutdown.PhaseServiceUnbind(), what, stop);
  }

  @Override
  public void onServiceStop(String what, Supplier<CompletionStage<Done>> stop) {
    add(CoordinatedShutdown.PhaseServiceStop(), what, stop);
  }

  @Override
  public void onSystemLeft(Supplier<List<ActorRef<?>>> actors) {
    // The actors end with the system.
  }

  private void add(String phase, String what, Supplier<CompletionStage<Done>> stop) {
    phases.addTask(
        phase,
        what,
        () ->
            stop.get()
                .whenComplete((done, failure) -> {
                  if (failure != null) {
                    logger.error("Failed to stop {}", what, failure);
                  }
                }));
  }

  @Override
  public CompletionStage<Done> run() {
    requested = true;
    phases.runAll(CoordinatedShutdown.unknownReason());
    return finished.copy();
  }

  /** Runs only the last phase. */
  @Override
  public CompletionStage<Done> kill() {
    phases.run(
        CoordinatedShutdown.unknownReason(),
        Optional.of(CoordinatedShutdown.PhaseActorSystemTerminate()));
    return finished.copy();
  }

  @Override
  public boolean hasBegun() {
    return phases.getShutdownReason().isPresent();
  }

  @Override
  public CompletionStage<Done> finished() {
    return finished.copy();
  }
}
