package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.AbruptStageTerminationException;
import akka.stream.Attributes;
import akka.stream.FanOutShape2;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.GraphDSL;
import akka.stream.javadsl.Sink;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.serde.SchemaPendingException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The stage that runs a {@link GraphPart}. It reports its outcome directly to the {@link GraphRun},
 * so neither {@code recover} nor a supervision strategy can make a half-processed batch commit.
 */
final class GraphPartStage<I, O, D>
    extends AbstractGraphStageWithMaterializedValue<FanOutShape2<I, O, D>, GraphRun> {
  private final FanOutShape2<I, O, D> shape = new FanOutShape2<>("GraphPart");
  private final String description;
  private final StageRole role;
  private final Function<GraphRun, GraphPart<I, O, D>> create;

  /** Marks the stages behind a second outlet. */
  private record Diverted() implements Attributes.Attribute {}

  GraphPartStage(
      String description, StageRole role, Function<GraphRun, GraphPart<I, O, D>> create) {
    this.description = description;
    this.role = role;
    this.create = create;
  }

  StageRole role() {
    return role;
  }

  String misplaced() {
    return "The %s must be part of a graph passed to Topology.add, outside of substreams and of lazy or restarting operators."
        .formatted(description);
  }

  /** This stage with a sink attached to its second outlet. */
  <M> Flow<I, O, NotUsed> divertingTo(Sink<D, M> sink) {
    return Flow.fromGraph(
        GraphDSL.create(
            this,
            sink.addAttributes(Attributes.apply(new Diverted())),
            GraphRun::alsoAwait,
            (graph, part, diverted) -> {
              graph.from(part.out1()).to(diverted);
              return FlowShape.of(part.in(), part.out0());
            }));
  }

  @Override
  public FanOutShape2<I, O, D> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, GraphRun> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    GraphRun run =
        attributes
            .getAttribute(GraphRun.class)
            .orElseThrow(() ->
                new IllegalStateException(
                    "The %s cannot run on its own. Pass its graph to Topology.add."
                        .formatted(description)));
    CompletableFuture<BatchResult> outcome =
        run.register(this, attributes.getAttribute(Diverted.class).isPresent());
    return Pair.create(new Logic(create.apply(run), outcome), run);
  }

  @Override
  public String toString() {
    return description;
  }

  private final class Logic extends GraphStageLogic {
    private final Inlet<I> in = shape.in();
    private final SchemaWait schemaWait = new SchemaWait(this, this::advance);
    private final GraphPart<I, O, D> part;
    private final CompletableFuture<BatchResult> outcome;

    Logic(GraphPart<I, O, D> part, CompletableFuture<BatchResult> outcome) {
      super(shape);
      this.part = part;
      this.outcome = outcome;
      Handler handler = new Handler();
      setHandlers(in, shape.out0(), handler);
      setHandler(shape.out1(), handler);
    }

    private void advance() {
      try {
        while (!schemaWait.isPending()
            && drain(part.diverted, shape.out1())
            && drain(part.output, shape.out0())) {
          if (isAvailable(in)) {
            part.onElement(grab(in));
          } else if (!isClosed(in)) {
            if (!hasBeenPulled(in)) {
              pull(in);
            }
            return;
          } else if (!part.emitMore()) {
            outcome.complete(part.finish());
            completeStage();
            return;
          }
        }
      } catch (SchemaPendingException pending) {
        if (part.resumesAfterSchema()) {
          schemaWait.begin(pending);
        } else {
          abort(pending);
        }
      } catch (RuntimeException | AssertionError e) {
        abort(e);
      }
    }

    private <T> boolean drain(Queue<T> queue, Outlet<T> out) {
      if (!queue.isEmpty() && isAvailable(out)) {
        push(out, queue.remove());
      }
      return queue.isEmpty();
    }

    private void abort(Throwable cause) {
      outcome.completeExceptionally(cause);
      failStage(cause);
    }

    @Override
    public void postStop() {
      if (!outcome.isDone()) {
        outcome.completeExceptionally(new AbruptStageTerminationException(this));
      }
    }

    private final class Handler extends AbstractInOutHandler {
      @Override
      public void onPush() {
        advance();
      }

      @Override
      public void onPull() {
        advance();
      }

      @Override
      public void onUpstreamFinish() {
        advance();
      }

      @Override
      public void onUpstreamFailure(Throwable cause) {
        abort(cause);
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        abort(
            cause instanceof SubscriptionWithCancelException.NonFailureCancellation
                ? new ApplicationDefect(
                    "The %s was cancelled, which would drop records. Remove operators such as take from the graph."
                        .formatted(description))
                : cause);
      }
    }
  }
}
