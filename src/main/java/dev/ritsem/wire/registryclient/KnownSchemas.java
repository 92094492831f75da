package dev.ritsem.wire.registryclient;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaCache;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of a registry that readers of records need. Those of an account are read one after
 * the other, accounts take turns, and all share a cache. An account waits for the registry only as
 * long as its schemas come quickly. Thread-safe.
 */
final class KnownSchemas {
  /** Schemas that wait to be read. An account may have an equal share, or the minimum. */
  private static final int WANTED_MAX = 1_000;

  private static final int WANTED_SHARE_MIN = 50;

  /** Twice what one account may want, so that its failure leaves room for those of others. */
  private static final int FAILURES_MAX = 2 * WANTED_MAX;

  /** After a wait was in vain, none follows for this time. */
  private static final long NO_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** When a schema that could not be read is requested again. */
  static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Reads one schema from the registry, like {@link SchemaLookup#read}. */
  @FunctionalInterface
  interface Source {
    CompletionStage<SchemaLookup.Parsed> read(int id, AttemptExecutor threads);
  }

  /**
   * A schema, or why there is none and until when this is true.
   *
   * @param length of its texts
   * @param isUnavailable whether the registry failed to say if the schema exists
   */
  record Schema(
      @Nullable ParsedSchema parsed,
      String problem,
      long untilNanos,
      long length,
      boolean isUnavailable) {}

  private record IdOfAccount(String account, int id) implements Comparable<IdOfAccount> {
    @Override
    public int compareTo(IdOfAccount other) {
      return id != other.id ? Integer.compare(id, other.id) : account.compareTo(other.account);
    }
  }

  /** What one account waits for. Guarded by the {@link KnownSchemas}. */
  private static final class Backlog {
    private final String account;

    /** Schemas to read, the oldest first. */
    private final Map<Integer, CompletableFuture<Void>> wanted = new LinkedHashMap<>();

    /** Whether the first of them is being read, or waits for its turn. */
    private boolean isReading;

    private long noWaitUntilNanos;

    private Backlog(String account, long nowNanos) {
      this.account = account;
      this.noWaitUntilNanos = nowNanos;
    }

    private boolean mayWait(long nowNanos) {
      return nowNanos - noWaitUntilNanos >= 0;
    }
  }

  private final Function<String, Source> sources;
  private final SchemaCache<Integer, Schema> schemas;

  /**
   * Apart from the schemas, which an outage of the registry must not evict. By account, because
   * anyone can ask for an id just before it is registered.
   */
  private final LruCache<IdOfAccount, Schema> failures = new LruCache<>(FAILURES_MAX);

  private final MemoryBudget budget;
  private final AttemptThreads reading;
  private final Duration wait;
  private final Clock clock;

  /** By account. Guarded by this. */
  private final Map<String, Backlog> backlogs = new HashMap<>();

  /**
   * @param sources by the account that pays for the reads
   * @param bytesMax of the cache
   * @param wait how long readers wait for schemas that they see for the first time
   */
  KnownSchemas(
      Function<String, Source> sources,
      long bytesMax,
      MemoryBudget budget,
      AttemptThreads reading,
      Duration wait,
      Clock clock) {
    this.sources = sources;
    this.schemas = new SchemaCache<>(bytesMax, budget, clock);
    this.budget = budget;
    this.reading = reading;
    this.wait = wait;
    this.clock = clock;
  }

  /** For an account's work with these schemas. */
  PeakMemory newPeakMemory(String account) {
    return budget.newPeakMemory(account);
  }

  /** Null if it has to be read. */
  @Nullable Schema find(String account, int id) {
    Schema forAll = schemas.find(id);
    if (forAll != null) {
      return forAll;
    }
    Schema failure = failures.find(new IdOfAccount(account, id));
    return failure != null && clock.nanoTime() - failure.untilNanos() < 0 ? failure : null;
  }

  /** Requests schemas. The stage completes, without failure, when it is worth to decode again. */
  synchronized CompletionStage<Void> read(String account, Collection<Integer> ids) {
    long now = clock.nanoTime();
    backlogs.values().removeIf(one -> one.wanted.isEmpty() && one.mayWait(now));
    Backlog backlog = backlogs.computeIfAbsent(account, first -> new Backlog(account, now));
    int share = Math.max(WANTED_SHARE_MIN, WANTED_MAX / backlogs.size());
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (int id : ids) {
      if (backlog.wanted.containsKey(id) || backlog.wanted.size() < share) {
        awaited.add(backlog.wanted.computeIfAbsent(id, one -> new CompletableFuture<>()));
      }
    }
    readNext(backlog);
    if (!backlog.mayWait(now)) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.allOf(awaited.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> true)
        .completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(inTime -> waited(backlog, inTime));
  }

  private synchronized void waited(Backlog backlog, boolean inTime) {
    if (!inTime) {
      backlog.noWaitUntilNanos = clock.nanoTime() + NO_WAIT_NANOS;
    }
  }

  private synchronized void readNext(Backlog backlog) {
    if (!backlog.isReading && !backlog.wanted.isEmpty()) {
      backlog.isReading = true;
      int id = backlog.wanted.keySet().iterator().next();
      AttemptExecutor turns = reading.of(backlog.account);
      turns.execute(() -> readAndFinish(backlog, id, turns));
    }
  }

  private void readAndFinish(Backlog backlog, int id, AttemptExecutor turns) {
    Schema readForAnother = find(backlog.account, id);
    if (readForAnother != null && !readForAnother.isUnavailable()) {
      finish(backlog, id, readForAnother, false);
      return;
    }
    Callbacks.onComplete(
        CompletableFuture.completedFuture(backlog.account)
            .thenCompose(account -> sources.apply(account).read(id, turns)),
        (read, failure) -> {
          if (failure == null) {
            finish(backlog, id, new Schema(read.schema(), "", 0, read.length(), false), false);
          } else {
            fail(backlog, id, CompletionCause.of(failure));
          }
        });
  }

  private void fail(Backlog backlog, int id, Throwable cause) {
    switch (cause) {
      case FileNotFoundException _ -> finish(backlog, id, failed(reason(cause), false), false);
      case PeakMemory.NoMemoryNow _ ->
          // Smaller ones may fit.
          finish(backlog, id, failed(reason(cause), true), false);
      case IOException _, RejectedExecutionException _ ->
          finish(backlog, id, failed(reason(cause), true), true);
      default -> {
        // A schema that is not valid makes the libraries throw many kinds of exceptions and errors.
        HeapExhaustion.report(cause);
        finish(backlog, id, failed("the schema cannot be used: " + reason(cause), false), false);
      }
    }
  }

  private Schema failed(String problem, boolean isUnavailable) {
    return new Schema(
        null, problem, clock.nanoTime() + RETRY_NANOS, problem.length(), isUnavailable);
  }

  /**
   * Keeps what was read. If the registry is unavailable, the account's other schemas would wait for
   * the same. All fail only for that account, because its schema or its other calls may be the
   * cause.
   */
  private void finish(Backlog backlog, int id, Schema schema, boolean concernsAll) {
    if (schema.parsed() != null) {
      // A schema that was read for another account meanwhile stays.
      schemas.addIfAbsent(backlog.account, id, schema, schema.length());
    }
    List<CompletableFuture<Void>> done = new ArrayList<>();
    synchronized (this) {
      for (int ended : concernsAll ? List.copyOf(backlog.wanted.keySet()) : List.of(id)) {
        if (schema.parsed() == null) {
          failures.put(new IdOfAccount(backlog.account, ended), schema);
        }
        done.add(Objects.requireNonNull(backlog.wanted.remove(ended)));
      }
      backlog.isReading = false;
      readNext(backlog);
    }
    done.forEach(one -> one.complete(null));
  }

  /** The start of what a library says, which can be megabytes. */
  static String reason(Throwable failure) {
    return failure.getMessage() == null
        ? failure.getClass().getSimpleName()
        : "%.500s".formatted(failure.getMessage()).lines().findFirst().orElse("");
  }
}
