package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.dispatch.Futures;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/**
 * Runs a plugin's calls for each entity in order. A restarted entity therefore recovers after its
 * last write, and a deletion never overtakes the snapshot that it deletes.
 */
final class EntityCalls {
  static final int OPEN_PER_ENTITY_MAX = 100;

  /**
   * Only entities with open calls. Concurrent, because calls complete outside of the plugin's
   * actor.
   */
  private final Map<String, Open> entities = new ConcurrentHashMap<>();

  private record Open(int count, CompletableFuture<Done> last) {}

  /** Must only be called by the plugin's actor. */
  <R> Future<R> run(String persistenceId, Supplier<CompletionStage<R>> call) {
    Open before = entities.get(persistenceId);
    if (before != null && before.count() >= OPEN_PER_ENTITY_MAX) {
      return Futures.failed(
          new IllegalStateException(
              "%s already has %s open calls".formatted(persistenceId, OPEN_PER_ENTITY_MAX)));
    }
    CompletableFuture<Done> ended = new CompletableFuture<>();
    entities.merge(
        persistenceId, new Open(1, ended), (open, added) -> new Open(open.count() + 1, ended));
    CompletionStage<Done> turn =
        before == null ? completedFuture(Done.getInstance()) : before.last();
    return toScala(
        turn.thenCompose(done -> call.get())
            .whenComplete((result, failure) -> {
              entities.computeIfPresent(
                  persistenceId,
                  (id, open) -> open.count() == 1 ? null : new Open(open.count() - 1, open.last()));
              ended.complete(Done.getInstance());
            }));
  }

  /** Converts a stage, so that Akka reports the cause of a failure and not its wrapper. */
  static <R> Future<R> toScala(CompletionStage<R> stage) {
    Promise<R> promise = Futures.promise();
    Callbacks.logFailure(
        stage.handle((result, failure) ->
            failure == null
                ? promise.success(result)
                : promise.failure(CompletionCause.of(failure))));
    return promise.future();
  }
}
