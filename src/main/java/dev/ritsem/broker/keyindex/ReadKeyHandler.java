package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.RequestDeadline;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The handler of {@code ReadKey}: returns a page of a key's committed records. Thread-safe. */
public final class ReadKeyHandler {
  /** The client's connection serves no other request meanwhile. */
  private static final long TIMEOUT_MS = 5_000;

  /** What a waiting call takes beside its located page. */
  static final long CALL_BYTES = 4_000;

  /** So many calls may wait for a reader in each log directory. */
  private static final int WAITING_MAX = 1_000;

  /** What a record or a header takes beside its bytes. */
  private static final long OBJECT_BYTES = 64;

  /** No page is read for an account with so many unsent bytes. Their JSON is larger. */
  private static final long UNSENT_BYTES_MAX = LocatedPage.PAGE_BYTES;

  private final PartitionLookup partitions;
  private final LeaderConfirmation confirmation;
  private final Executor pool;
  private final int threads;
  private final Map<DirectoryThreads, FairExecutor> turns = new ConcurrentHashMap<>();
  private final long locatedBytesMax;

  /** By account, the calls that wait for their confirmation or a reader, also too late. */
  private final Limiter<String> locatedBytes = new Limiter<>();

  /** By account, the pages that wait for their event loop. From there on, connections pay. */
  private final Limiter<String> unsentBytes = new Limiter<>();

  /**
   * @param pool reads and encodes pages
   * @param threads of the pool, at least two
   * @param locatedBytesMax for the calls of one account that wait for them
   */
  public ReadKeyHandler(
      PartitionLookup partitions,
      LeaderConfirmation confirmation,
      Executor pool,
      int threads,
      long locatedBytesMax) {
    this.partitions = partitions;
    this.confirmation = confirmation;
    this.pool = pool;
    this.threads = threads;
    this.locatedBytesMax = locatedBytesMax;
  }

  /**
   * The caller has checked the ACL.
   *
   * @param owner accounts take turns
   */
  public CompletionStage<KeyPage> read(
      KeyRead read, RequestContext context, String owner, BooleanSupplier isAbandoned) {
    if (read.key().length > KeySequences.KEY_BYTES_MAX) {
      throw WireException.invalidRequest(
          "The key must not be longer than %s bytes.".formatted(KeySequences.KEY_BYTES_MAX));
    }
    Partition partition = partitions.byName(read.topic(), read.partition());
    if (!partition.view().config().hasKeyIndex()) {
      throw new WireException(
          ErrorCode.INVALID_TOPIC_EXCEPTION,
          "Topic %s has no key index. Create a topic with %s=true."
              .formatted(read.topic(), KeySequences.TOPIC_CONFIG));
    }
    CompletionStage<KeyLookup> lookup = KeyIndexExtension.find(partition, read, owner);
    Call call = new Call(context, owner, readersOf(partition), isAbandoned);
    Callbacks.onComplete(
        lookup.thenCompose(call::answer),
        (answered, failure) -> {
          if (failure != null) {
            call.page.completeExceptionally(failure);
          }
        });
    return call.inTime.thenApply(page ->
        counted(partition, page.orElseThrow(() -> new WireException(ErrorCode.REQUEST_TIMED_OUT))));
  }

  private FairExecutor readersOf(Partition partition) {
    return turns.computeIfAbsent(
        partition.threads(),
        directory ->
            FairExecutor.inOrder(directory.allButOneOf(pool, threads), threads, WAITING_MAX));
  }

  /** The way of one page from its index to the event loop. */
  private final class Call {
    private final String owner;
    private final FairExecutor readers;
    private final BooleanSupplier isAbandoned;
    private final Executor loop;
    private final CompletableFuture<Optional<KeyPage>> page = new CompletableFuture<>();

    /** The page, or nothing at the deadline. */
    private final CompletableFuture<Optional<KeyPage>> inTime;

    Call(RequestContext context, String owner, FairExecutor readers, BooleanSupplier isAbandoned) {
      this.isAbandoned = isAbandoned;
      this.readers = readers;
      this.owner = owner;
      this.loop = context.connection().eventLoop();
      this.inTime = RequestDeadline.within(TIMEOUT_MS, context, page, Optional.empty());
    }

    /** Completes when nothing holds the located page any more. */
    CompletionStage<Void> answer(KeyLookup found) {
      long bytes = CALL_BYTES + found.page().bytesInMemory();
      if (!locatedBytes.tryAcquire(owner, bytes, Long.MAX_VALUE, locatedBytesMax)) {
        throw tooManyReads();
      }
      return CompletableFuture.completedFuture(found.claim())
          .thenCompose(confirmation::confirm)
          .thenCompose(confirmed -> readInTurn(found.page()))
          .whenComplete((read, failure) -> locatedBytes.release(owner, bytes));
    }

    private CompletionStage<Void> readInTurn(LocatedPage located) {
      CompletableFuture<CompletionStage<Void>> turn = new CompletableFuture<>();
      Runnable refuse = () -> turn.completeExceptionally(tooManyReads());
      return turn.completeAsync(
              () -> readOrWait(located), task -> readers.executeOrShed(owner, task, refuse))
          .thenCompose(rest -> rest);
    }

    private CompletionStage<Void> readOrWait(LocatedPage located) {
      if (isAbandoned.getAsBoolean()) {
        page.complete(Optional.empty());
      }
      if (inTime.isDone()) {
        return CompletableFuture.completedFuture(null);
      }
      if (unsentBytes.heldBy(owner) >= UNSENT_BYTES_MAX) {
        return unsentBytes
            .acquireWhenFree(owner, UNSENT_BYTES_MAX, loop)
            .thenRun(() -> unsentBytes.release(owner, 1))
            .thenCompose(free -> readInTurn(located));
      }
      KeyPage read = located.read();
      long bytes = bytesInMemory(read);
      unsentBytes.acquire(owner, bytes);
      // This encodes the response and queues it for the loop, ahead of the release.
      page.complete(Optional.of(read));
      loop.execute(() -> unsentBytes.release(owner, bytes));
      return CompletableFuture.completedFuture(null);
    }
  }

  private static WireException tooManyReads() {
    return new WireException(ErrorCode.REQUEST_TIMED_OUT, "Too many reads by key are pending");
  }

  private static long bytesInMemory(KeyPage page) {
    long bytes = 0;
    for (KeyPage.KeyRecord record : page.records()) {
      bytes += OBJECT_BYTES + lengthOf(record.value());
      for (KeyPage.KeyHeader header : record.headers()) {
        bytes += OBJECT_BYTES + header.key().length() + lengthOf(header.value());
      }
    }
    return bytes;
  }

  private static long lengthOf(byte @Nullable [] value) {
    return value == null ? 0 : value.length;
  }

  private static KeyPage counted(Partition partition, KeyPage page) {
    long bytes = page.records().stream().mapToLong(record -> lengthOf(record.value())).sum();
    partition.metrics().count(BrokerTopicMetrics.Event.BYTES_OUT, bytes);
    partition.readBytes().add(bytes);
    return page;
  }
}
