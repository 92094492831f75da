package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorRequest;
import dev.ritsem.broker.coordinator.Coordinators;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Coordinators that record requests and have scripted responses. */
public abstract class RecordedCoordinators<R extends CoordinatorRequest, M>
    implements Coordinators<R, M> {
  private final List<R> requests = new ArrayList<>();
  private final Map<Class<?>, Consumer<R>> answers = new HashMap<>();
  private List<?> collected = List.of();
  private @Nullable WireException refusal;

  /** How requests of a kind are answered. */
  public <Q extends R> void on(Class<Q> kind, Consumer<Q> answer) {
    answers.put(kind, request -> answer.accept(kind.cast(request)));
  }

  /** From now on refuses everything. */
  public void refuseAll(ErrorCode error, String message) {
    refusal = new WireException(error, message);
  }

  /** What there is to collect. */
  public void collected(List<?> views) {
    collected = views;
  }

  public List<R> requests() {
    return requests;
  }

  /** The last request, which is of this kind. */
  public <Q extends R> Q last(Class<Q> kind) {
    return kind.cast(requests.getLast());
  }

  @Override
  public void tell(R request) {
    requests.add(request);
    if (refusal != null) {
      request.refuse(refusal.error(), refusal.getMessage());
      return;
    }
    Consumer<R> answer = answers.get(request.getClass());
    if (answer != null) {
      answer.accept(request);
    }
  }

  @Override
  public int partitionFor(String entityId) {
    return 0;
  }

  @Override
  @SuppressWarnings("unchecked") // The test says what the views are.
  public <T> CompletionStage<List<T>> collect(Function<? super M, ? extends @Nullable T> view) {
    return refusal == null
        ? CompletableFuture.completedFuture((List<T>) collected)
        : CompletableFuture.failedFuture(refusal);
  }

  @Override
  public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
    throw new UnsupportedOperationException("no transaction ends here");
  }
}
