package dev.ritsem.client.internal.commit;

import akka.Done;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import akka.stream.stage.TimerGraphStageLogic;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.ConsumerMessage.Committable;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.LateCommitException;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.group.DeliveredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stage of {@link dev.ritsem.client.Committer}. It collects offsets, and sends them to their
 * sources when the batch is full, the interval is over, a source asks for them, or the stream ends.
 * Results are emitted after their commit, in the order of the batches.
 *
 * @param <I> type of the elements
 * @param <O> type of the results
 */
public final class CommittingStage<I, O> extends GraphStage<FlowShape<I, O>> {
  private static final Object INTERVAL = "interval";

  private final Inlet<I> in = Inlet.create("offsets");
  private final Outlet<O> out = Outlet.create("commits");
  private final FlowShape<I, O> shape = FlowShape.of(in, out);
  private final CommitterSettings settings;
  private final Function<? super I, ? extends Committable> offsets;
  private final Function<List<I>, List<O>> results;

  /**
   * A committing stage.
   *
   * @param offsets the offset of an element
   * @param results the elements to emit after the commit of these
   */
  public CommittingStage(
      CommitterSettings settings,
      Function<? super I, ? extends Committable> offsets,
      Function<List<I>, List<O>> results) {
    this.settings = settings;
    this.offsets = offsets;
    this.results = results;
  }

  @Override
  public FlowShape<I, O> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic implements InHandler, OutHandler {
    /** A source that has ended is not kept: a stream can outlive many that are restarted. */
    private final Set<OffsetCommitter> sources = Collections.newSetFromMap(new WeakHashMap<>());

    private final AsyncCallback<Done> flushes = StageCallbacks.create(this, flush -> commit());
    private final AsyncCallback<Settled<O>> settled = StageCallbacks.create(this, this::onSettled);
    private final OffsetCommitter.Flusher flusher = new Flusher();

    /** Commits without a response, and those whose results are not emitted, oldest first. */
    private final Deque<Flight<O>> flights = new ArrayDeque<>();

    private List<I> batch = new ArrayList<>();
    private List<DeliveredOffset> batchOffsets = new ArrayList<>();
    private long batchBytes;
    private boolean overdue;
    private @Nullable Throwable upstreamFailure;

    Logic() {
      super(shape);
      setHandler(in, this);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      // The end of the upstream does not end the stage while commits are under way.
      setKeepGoing(true);
      pull(in);
    }

    @Override
    public void onPush() {
      if (batch.isEmpty()) {
        scheduleOnce(INTERVAL, settings.maxInterval());
      }
      I element = grab(in);
      batch.add(element);
      for (CommittableOffset committable : offsets.apply(element).offsets()) {
        DeliveredOffset offset = DeliveredOffset.of(committable);
        if (sources.add(offset.committer())) {
          offset.committer().addFlusher(flusher);
        }
        batchOffsets.add(offset);
        batchBytes += offset.sizeInBytes();
      }
      if (isFull()) {
        commit();
      }
      pullIfRoom();
    }

    private boolean isFull() {
      return Math.max(batch.size(), batchOffsets.size()) >= settings.maxBatch()
          || batchBytes >= settings.maxBatchBytes();
    }

    @Override
    public void onTimer(Object timerKey) {
      commit();
    }

    /** Sends the batch, or defers that while too many commits are in flight. */
    private void commit() {
      overdue = flights.size() >= settings.parallelism();
      if (overdue || batch.isEmpty()) {
        return;
      }
      cancelTimer(INTERVAL);
      Map<OffsetCommitter, List<DeliveredRecord>> bySource = new HashMap<>();
      batchOffsets.forEach(offset ->
          bySource
              .computeIfAbsent(offset.committer(), source -> new ArrayList<>())
              .add(offset.delivered()));
      Flight<O> flight = new Flight<>(new ArrayDeque<>(results.apply(batch)));
      flights.add(flight);
      batch = new ArrayList<>();
      batchOffsets = new ArrayList<>();
      batchBytes = 0;
      List<CompletableFuture<Done>> commits = new ArrayList<>();
      bySource.forEach((source, records) ->
          commits.add(source.commit(records, settings.order()).toCompletableFuture()));
      CompletionStage<Void> all =
          CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
      Callbacks.onComplete(all, (done, failure) -> settled.invoke(new Settled<>(flight, failure)));
    }

    private void onSettled(Settled<O> commit) {
      if (commit.failure() != null) {
        Throwable failure = CompletionCause.of(commit.failure());
        settings.failureListener().accept(failure);
        if (isFatal(failure)) {
          failStage(upstreamFailure != null ? upstreamFailure : failure);
          return;
        }
      }
      commit.flight().settled = true;
      proceed();
    }

    private boolean isFatal(Throwable failure) {
      return switch (settings.failurePolicy()) {
        case FAIL -> true;
        case FAIL_UNLESS_LATE -> !(failure instanceof LateCommitException);
        case CONTINUE -> false;
      };
    }

    @Override
    public void onPull() {
      proceed();
    }

    private void proceed() {
      emit();
      if (overdue) {
        commit();
      }
      pullIfRoom();
      finishIfDone();
    }

    private void emit() {
      Flight<O> first = flights.peek();
      while (first != null && first.settled && first.results.isEmpty()) {
        flights.remove();
        first = flights.peek();
      }
      if (first != null && first.settled && isAvailable(out)) {
        push(out, first.results.remove());
        if (first.results.isEmpty()) {
          flights.remove();
        }
      }
    }

    private void pullIfRoom() {
      if (!isFull() && !isClosed(in) && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    @Override
    public void onUpstreamFinish() {
      commit();
      finishIfDone();
    }

    /** Commits what was processed before the failure. */
    @Override
    public void onUpstreamFailure(Throwable failure) {
      upstreamFailure = failure;
      commit();
      finishIfDone();
    }

    private void finishIfDone() {
      if (!isClosed(in) || !batch.isEmpty()) {
        return;
      }
      boolean underWay = flights.stream().anyMatch(flight -> !flight.settled);
      if (upstreamFailure != null && !underWay) {
        failStage(upstreamFailure);
      } else if (flights.isEmpty()) {
        completeStage();
      }
    }

    /** A single object, so that the sources can remove it at the end. */
    private final class Flusher implements OffsetCommitter.Flusher {
      @Override
      public void flush(Runnable sent) {
        StageCallbacks.invoke(flushes, Done.getInstance(), sent);
      }
    }

    @Override
    public void postStop() {
      sources.forEach(source -> source.removeFlusher(flusher));
    }
  }

  /** A commit, with the elements to emit after it. */
  private static final class Flight<O> {
    final Queue<O> results;
    boolean settled;

    Flight(Queue<O> results) {
      this.results = results;
    }
  }

  /** The end of a commit; without failure if it succeeded. */
  private record Settled<O>(Flight<O> flight, @Nullable Throwable failure) {}
}
