package dev.ritsem.wire.registryclient;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaCache;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The schemas of a registry that readers of records need. They are read one after the other, and
 * stay in a cache. A reader waits for the registry only as long as it responds quickly.
 * Thread-safe.
 */
final class KnownSchemas {
  private static final int WANTED_MAX = 1_000;

  /** After a wait was in vain, none follows for this time. */
  private static final long NO_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** When a schema that could not be read is requested again. */
  static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Reads one schema from the registry. */
  @FunctionalInterface
  interface Source {
    SchemaLookup.Parsed read(int id) throws IOException, InterruptedException;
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

  private final Source source;
  private final SchemaCache<Integer, Schema> schemas;
  private final Executor reading;
  private final Duration wait;
  private final Clock clock;

  /** Schemas to read, the oldest first. Guarded by this. */
  private final Map<Integer, CompletableFuture<Void>> wanted = new LinkedHashMap<>();

  /** Whether the first of them is being read. Guarded by this. */
  private boolean isReading;

  /** Guarded by this. */
  private long noWaitUntilNanos;

  /**
   * @param bytesMax of the cache
   * @param wait how long readers wait for schemas that they see for the first time
   */
  KnownSchemas(Source source, long bytesMax, Executor reading, Duration wait, Clock clock) {
    this.source = source;
    this.schemas = new SchemaCache<>(bytesMax);
    this.reading = reading;
    this.wait = wait;
    this.clock = clock;
    this.noWaitUntilNanos = clock.nanoTime();
  }

  /** Null if it has to be read. */
  @Nullable Schema find(int id) {
    Schema schema = schemas.find(id);
    boolean isOver =
        schema != null && schema.parsed() == null && clock.nanoTime() - schema.untilNanos() >= 0;
    return isOver ? null : schema;
  }

  /** Requests schemas. The stage completes, without failure, when it is worth to decode again. */
  synchronized CompletionStage<Void> read(Collection<Integer> ids) {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (int id : ids) {
      if (wanted.containsKey(id) || wanted.size() < WANTED_MAX) {
        awaited.add(wanted.computeIfAbsent(id, one -> new CompletableFuture<>()));
      }
    }
    readNext();
    if (clock.nanoTime() - noWaitUntilNanos < 0) {
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.allOf(awaited.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> true)
        .completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(inTime -> waited(inTime));
  }

  private synchronized void waited(boolean inTime) {
    if (!inTime) {
      noWaitUntilNanos = clock.nanoTime() + NO_WAIT_NANOS;
    }
  }

  private synchronized void readNext() {
    if (!isReading && !wanted.isEmpty()) {
      isReading = true;
      int id = wanted.keySet().iterator().next();
      reading.execute(() -> read(id));
    }
  }

  // A schema that is not valid makes the libraries throw many kinds of exceptions and errors.
  private void read(int id) {
    try {
      SchemaLookup.Parsed read = source.read(id);
      finish(List.of(id), new Schema(read.schema(), "", 0, read.length(), false));
    } catch (FileNotFoundException e) {
      finish(List.of(id), failed(reason(e), false));
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      finish(List.of(id), failed("the schema cannot be used: " + reason(e), false));
    } catch (IOException | InterruptedException e) {
      // The others would wait for the same.
      finish(null, failed(reason(e), true));
    }
  }

  private Schema failed(String problem, boolean isUnavailable) {
    return new Schema(
        null, problem, clock.nanoTime() + RETRY_NANOS, problem.length(), isUnavailable);
  }

  /**
   * Keeps what was read.
   *
   * @param ids null for all that are wanted
   */
  private void finish(@Nullable List<Integer> ids, Schema schema) {
    List<CompletableFuture<Void>> done = new ArrayList<>();
    synchronized (this) {
      for (int id : ids == null ? List.copyOf(wanted.keySet()) : ids) {
        schemas.add(id, schema, schema.length());
        done.add(Objects.requireNonNull(wanted.remove(id)));
      }
      isReading = false;
      readNext();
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
