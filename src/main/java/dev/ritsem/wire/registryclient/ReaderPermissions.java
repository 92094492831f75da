package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that one reader of records may read in the registry. A record can name any id, and
 * its JSON shows the names and symbols of that schema. Thread-safe.
 *
 * <p>Readers share nothing, so a new reader sees the current ACLs and cannot evict the answers of
 * another. A node has many readers, so the answers are in arrays: a map takes nine times as much.
 */
final class ReaderPermissions {
  private static final int IDS_MAX = 1_000;

  /** The heap for the answers of one reader. */
  static final int BYTES_MAX = IDS_MAX * (Integer.BYTES + Long.BYTES);

  private static final long ALLOWED = -1;
  private static final int NOT_FOUND = 404;

  /** How long a reader waits for the registry's responses. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private final RemoteRegistry registry;
  private final Clock clock;
  private final long startNanos;

  /** The ids that have an answer, the least recently used first. Guarded by this. */
  private int[] answeredIds = new int[0];

  /**
   * For each of them {@link #ALLOWED}, or the reader's age in nanoseconds when its refusal expires.
   */
  private long[] answers = new long[0];

  /**
   * @param registry checks the permissions of the reader
   */
  ReaderPermissions(RemoteRegistry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
    this.startNanos = clock.nanoTime();
  }

  /** Whether the reader may read a schema; null if that has to be requested. */
  synchronized @Nullable Boolean mayRead(int id) {
    int index = indexOf(id);
    if (index < 0) {
      return null;
    }
    long answer = answers[index];
    replaceWithNewest(index, id, answer);
    boolean isAllowed = answer == ALLOWED;
    return (!isAllowed && ageNanos() >= answer) ? null : isAllowed;
  }

  /** Requests what is not known, one id after the other. The stage does not fail. */
  CompletionStage<Void> request(List<Integer> ids) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (int id : ids) {
      all =
          all.thenCompose(before ->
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
        .handle((subjects, failure) -> {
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

  private synchronized void keep(int id, boolean isAllowed) {
    int index = indexOf(id);
    if (index < 0 && answeredIds.length < IDS_MAX) {
      index = answeredIds.length;
      answeredIds = Arrays.copyOf(answeredIds, index + 1);
      answers = Arrays.copyOf(answers, index + 1);
    }
    // Without room, the least recently used answer is evicted.
    replaceWithNewest(
        Math.max(0, index), id, isAllowed ? ALLOWED : ageNanos() + KnownSchemas.RETRY_NANOS);
  }

  /** Returns -1 if the id has no answer. */
  private int indexOf(int id) {
    int index = answeredIds.length - 1;
    while (index >= 0 && answeredIds[index] != id) {
      index--;
    }
    return index;
  }

  /** Removes the answer at an index, and adds one as the most recently used. */
  private void replaceWithNewest(int index, int id, long answer) {
    int last = answeredIds.length - 1;
    System.arraycopy(answeredIds, index + 1, answeredIds, index, last - index);
    System.arraycopy(answers, index + 1, answers, index, last - index);
    answeredIds[last] = id;
    answers[last] = answer;
  }

  private long ageNanos() {
    return clock.nanoTime() - startNanos;
  }
}
