package dev.ritsem.client.internal.source;

import akka.Done;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.source.PartitionSource.Batch;
import dev.ritsem.client.internal.source.PartitionSource.Cut;
import dev.ritsem.client.internal.source.PartitionSource.Ended;
import dev.ritsem.client.internal.source.PartitionSource.Fail;
import dev.ritsem.client.internal.source.PartitionSource.Finish;
import dev.ritsem.client.internal.source.PartitionSource.Handed;
import dev.ritsem.client.internal.source.PartitionSource.Hold;
import dev.ritsem.client.internal.source.PartitionSource.Order;
import dev.ritsem.client.internal.source.PartitionSource.Requested;
import dev.ritsem.client.internal.source.PartitionSource.Started;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * The stage of a partition's source, in the stream that runs it. It requests elements when it has
 * demand and none left, and reports in the end which ones it did not emit.
 *
 * @param <E> type of the elements
 */
final class PartitionSourceStage<E> extends GraphStage<SourceShape<E>> {
  private final Outlet<E> out = Outlet.create("partition");
  private final SourceShape<E> shape = SourceShape.of(out);
  private final PartitionSource<E> source;
  private final AtomicBoolean used = new AtomicBoolean();

  PartitionSourceStage(PartitionSource<E> source) {
    this.source = source;
  }

  @Override
  public SourceShape<E> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic implements OutHandler {
    private final Queue<Handed<E>> elements = new ArrayDeque<>();
    private final AsyncCallback<Order<E>> orders = StageCallbacks.create(this, this::onOrder);
    private final AsyncCallback<Done> detached = StageCallbacks.create(this, ended -> onDetached());
    private boolean started;
    private boolean requesting;
    private boolean holding;
    private boolean finishing;
    private int batches;
    private @Nullable Throwable cause;

    Logic() {
      super(shape);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      if (!used.compareAndSet(false, true)) {
        failStage(
            new IllegalStateException(
                "a partition source can be materialized only once: " + source.assignment));
        return;
      }
      started = true;
      source
          .reports
          .invokeWithFeedback(new Started<>(source, orders))
          .onComplete(
              delivered -> {
                if (delivered.isFailure()) {
                  detached.invoke(Done.getInstance());
                }
                return delivered;
              },
              ExecutionContext.parasitic$.MODULE$);
    }

    /** The partitioned stage ended before this one started. */
    private void onDetached() {
      if (source.failure != null) {
        failStage(source.failure);
      } else {
        completeStage();
      }
    }

    @Override
    public void onPull() {
      emit();
    }

    private void emit() {
      Handed<E> next = holding || !isAvailable(out) ? null : elements.poll();
      if (next != null) {
        push(out, next.element());
      }
      if (elements.isEmpty() && finishing) {
        completeStage();
      } else if (elements.isEmpty() && !requesting && isAvailable(out)) {
        requesting = true;
        source.reports.invoke(new Requested<>(source));
      }
    }

    private void onOrder(Order<E> order) {
      switch (order) {
        case Batch<E> batch -> {
          requesting = false;
          batches++;
          elements.addAll(batch.elements());
          emit();
        }
        case Hold<E> hold -> {
          holding = hold.on();
          emit();
        }
        case Finish<E> _ -> {
          finishing = true;
          emit();
        }
        case Cut<E> _ -> completeStage();
        case Fail<E> fail -> failStage(fail.cause());
      }
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      this.cause = cause;
      completeStage();
    }

    @Override
    public void postStop() {
      if (started) {
        Handed<E> unseen = elements.peek();
        source.reports.invoke(
            new Ended<>(source, unseen == null ? -1 : unseen.offset(), batches, cause));
      }
    }
  }
}
