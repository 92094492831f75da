package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The allocator of producer ids. Takes them from blocks that the controller reserves for this
 * broker (KIP-730). An id is used once in the life of the cluster; the rest of a block is lost at a
 * stop.
 *
 * <p>Thread-safe.
 */
public final class ProducerIds {
  /** Maximum number of callers that wait for a block; others receive a retriable error. */
  private static final int WAITING_MAX = 10_000;

  private final Controller controller;
  private final LongSupplier lowestUsable;

  /** The next free id; {@code end} is exclusive. */
  private long next;

  private long end;

  /** Callers in order; empty unless a block is requested. */
  private final ArrayDeque<CompletableFuture<Long>> waiting = new ArrayDeque<>();

  private boolean fetching;

  /**
   * @param lowestUsable see {@link ProducerIdsImage#lowestUsable}
   */
  public ProducerIds(Controller controller, LongSupplier lowestUsable) {
    this.controller = controller;
    this.lowestUsable = lowestUsable;
  }

  /** The ids below it are refused by topics that a link has copied. */
  public long lowestUsable() {
    return lowestUsable.getAsLong();
  }

  /**
   * Returns a new id.
   *
   * @return fails with a {@link WireException} COORDINATOR_LOAD_IN_PROGRESS if no block is
   *     available
   */
  public CompletionStage<Long> next() {
    CompletableFuture<Long> id = new CompletableFuture<>();
    synchronized (this) {
      if (next < end && next >= lowestUsable.getAsLong() && waiting.isEmpty()) {
        id.complete(next++);
        return id;
      }
      if (waiting.size() >= WAITING_MAX) {
        id.completeExceptionally(notNow());
        return id;
      }
      waiting.add(id);
      if (fetching) {
        return id;
      }
      fetching = true;
    }
    fetch();
    return id;
  }

  private void fetch() {
    Callbacks.onComplete(controller.ask(new ReserveProducerIds()), this::onBlock);
  }

  private void onBlock(@Nullable Long first, @Nullable Throwable failure) {
    ArrayDeque<Runnable> answers = new ArrayDeque<>();
    boolean more;
    synchronized (this) {
      if (first == null) {
        waiting.forEach(id -> answers.add(() -> id.completeExceptionally(notNow())));
        waiting.clear();
      } else {
        next = first;
        end = first + ProducerIdRequest.BLOCK_SIZE;
        while (next < end && !waiting.isEmpty()) {
          CompletableFuture<Long> id = waiting.remove();
          long value = next++;
          answers.add(() -> id.complete(value));
        }
      }
      more = !waiting.isEmpty();
      fetching = more;
    }
    answers.forEach(Runnable::run);
    if (more) {
      fetch();
    }
  }

  private static WireException notNow() {
    return new WireException(
        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "No producer ids available; try again");
  }
}
