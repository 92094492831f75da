package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that one reader of records may read in the registry. A record can name any id, and
 * its JSON shows the names and symbols of that schema. Thread-safe.
 */
final class ReaderPermissions {
  private static final int IDS_MAX = 1_000;
  private static final int NOT_FOUND = 404;

  /** How long a reader waits for the registry's responses. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private final RemoteRegistry registry;
  private final Clock clock;

  private final LruCache<Integer, Answer> answers = new LruCache<>(IDS_MAX);

  /** A refusal counts until its time. */
  private record Answer(boolean isAllowed, long untilNanos) {}

  /**
   * @param registry checks the permissions of the reader
   */
  ReaderPermissions(RemoteRegistry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /** Whether the reader may read a schema; null if that has to be requested. */
  @Nullable Boolean mayRead(int id) {
    Answer answer = answers.find(id);
    if (answer == null) {
      return null;
    }
    boolean isOver = !answer.isAllowed() && clock.nanoTime() - answer.untilNanos() >= 0;
    return isOver ? null : answer.isAllowed();
  }

  /** Requests what is not known, one id after the other. The stage does not fail. */
  CompletionStage<Void> request(List<Integer> ids) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (int id : ids) {
      all =
          all.thenCompose(
              before ->
                  done.isDone() || mayRead(id) != null
                      ? CompletableFuture.completedFuture(null)
                      : request(id));
    }
    Callbacks.onSuccess(all, done::complete);
    return done.completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Void> request(int id) {
    return registry
        .call(
            "GET /schemas/ids/{id}/subjects",
            Map.of("id", Integer.toString(id)),
            Map.of("deleted", "true", "limit", "1"),
            NullNode.instance)
        .handle(
            (subjects, failure) -> {
              // Other failures say nothing about the permission, so it is requested again.
              if (failure == null || isRefusal(failure)) {
                keep(id, failure == null && !subjects.isEmpty());
              }
              return null;
            });
  }

  /** The registry responds to a missing permission as if it did not have the schema. */
  private static boolean isRefusal(Throwable failure) {
    return CompletionCause.of(failure) instanceof RegistryException fault
        && fault.status() == NOT_FOUND;
  }

  private void keep(int id, boolean isAllowed) {
    answers.put(id, new Answer(isAllowed, clock.nanoTime() + KnownSchemas.RETRY_NANOS));
  }
}
