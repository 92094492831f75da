package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PatternThread;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transaction coordinators of this broker, for request handlers. Thread-safe; does not block.
 * Each request is a {@link TransactionRequest} with its own callback: {@link InitTransaction},
 * {@link AddPartitions}, {@link EndTransaction}, {@link DescribeTransaction}, {@link
 * MarkersWritten}.
 */
public final class TransactionCoordinator {
  private final Coordinators<TransactionRequest, TransactionStateMachine> coordinators;
  private final Supplier<CompletionStage<Long>> producerIds;
  private final LongSupplier lowestUsableId;
  private final Clock clock;
  private final PatternThread patterns;
  private final CommitGate commits;

  /**
   * @param producerIds allocates an unused producer id; fails with a {@link WireException} if none
   *     is available
   * @param lowestUsableId see {@link InitTransaction}
   * @param patterns matches the patterns of filters
   */
  public TransactionCoordinator(
      Coordinators<TransactionRequest, TransactionStateMachine> coordinators,
      Supplier<CompletionStage<Long>> producerIds,
      LongSupplier lowestUsableId,
      Clock clock,
      Timers timers,
      PatternThread patterns) {
    this.coordinators = coordinators;
    this.producerIds = producerIds;
    this.lowestUsableId = lowestUsableId;
    this.clock = clock;
    this.patterns = patterns;
    this.commits =
        new CommitGate(
            timers,
            () ->
                coordinators
                    .<Boolean>collect(TransactionCoordinator::ifCommitting)
                    .thenApply(found -> !found.isEmpty()));
  }

  private static @Nullable Boolean ifCommitting(TransactionStateMachine machine) {
    return machine.isCommitting() ? true : null;
  }

  public CommitGate commits() {
    return commits;
  }

  /**
   * Sends a request to its transactional id. It fails with INVALID_REQUEST if the id is empty, and
   * with NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS or COORDINATOR_NOT_AVAILABLE if this broker
   * cannot serve it now.
   */
  public void tell(TransactionRequest request) {
    if (request.transactionalId().isEmpty()) {
      request.refuse(ErrorCode.INVALID_REQUEST, "The transactional id is empty");
    } else if (request instanceof InitTransaction init) {
      initialize(init, init.freshProducerId());
    } else if (request instanceof EndTransaction end) {
      end(end, end.freshProducerId());
    } else {
      coordinators.tell(request);
    }
  }

  private void initialize(InitTransaction request, long offeredProducerId) {
    ResponseCallback<InitTransactionResult> reply = request.reply();
    coordinators.tell(
        request.with(
            offeredProducerId,
            lowestUsableId.getAsLong(),
            offering(
                reply,
                InitTransactionResult.PRODUCER_ID_NEEDED,
                () -> fetch(reply, fresh -> initialize(request, fresh)))));
  }

  private void end(EndTransaction request, long offeredProducerId) {
    ResponseCallback<EndTransactionResult> reply =
        offering(
            request.reply(),
            EndTransactionResult.PRODUCER_ID_NEEDED,
            () -> fetch(request.reply(), fresh -> end(request, fresh)));
    if (request.committed()) {
      commits.pass(reply, counted -> coordinators.tell(request.with(offeredProducerId, counted)));
    } else {
      coordinators.tell(request.with(offeredProducerId, reply));
    }
  }

  /** A callback that passes responses on, and retries the request if it needs a new producer id. */
  private static <R> ResponseCallback<R> offering(
      ResponseCallback<R> reply, R needed, Runnable again) {
    return new ResponseCallback<>() {
      @Override
      public String account() {
        return reply.account();
      }

      @Override
      public void send(R response) {
        if (response.equals(needed)) {
          again.run();
        } else {
          reply.send(response);
        }
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        reply.refuse(error, message);
      }
    };
  }

  private void fetch(ResponseCallback<?> reply, LongConsumer fetched) {
    Callbacks.onComplete(
        producerIds.get(),
        (id, failure) -> {
          if (id != null) {
            fetched.accept(id);
          } else {
            refuse(reply, failure);
          }
        });
  }

  private static void refuse(ResponseCallback<?> reply, @Nullable Throwable failure) {
    if (CompletionCause.ofNullable(failure) instanceof WireException refusal) {
      reply.refuse(refusal.error(), refusal.getMessage());
    } else {
      reply.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "No producer id is available");
    }
  }

  /**
   * The transactional ids that this broker coordinates, in no particular order.
   *
   * @param mayDescribe the ids that the client may see; its pattern is matched with no others
   * @return fails with a {@link WireException} as {@link Coordinators#collect} does, and as {@link
   *     PatternThread#select} does
   */
  public CompletionStage<List<TransactionListing>> list(
      String account, TransactionFilter filter, Predicate<String> mayDescribe) {
    CompletionStage<List<TransactionListing>> visible =
        coordinators
            .<TransactionListing>collect(TransactionStateMachine::listing)
            .thenApply(listings ->
                filter.select(listings, clock.nowMs()).stream()
                    .filter(one -> mayDescribe.test(one.transactionalId()))
                    .toList());
    String pattern = filter.idPattern();
    return pattern == null || pattern.isEmpty()
        ? visible
        : visible.thenCompose(listings ->
            patterns.select(account, pattern, listings, TransactionListing::transactionalId));
  }
}
