package dev.ritsem.client.internal.task;

import akka.Done;
import akka.stream.AbruptStageTerminationException;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The shell of a core: a stream without elements that runs the core with a transport of its own.
 * Like an actor, it is started once and handles one message at a time. An exception ends it.
 */
abstract class CoreStage<C extends ClientCore> {
  final InstanceContext instance;

  private final SourceShape<Void> shape = SourceShape.of(Outlet.create("CoreStage.out"));
  private volatile @Nullable Logic logic;
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  CoreStage(InstanceContext instance) {
    this.instance = instance;
  }

  abstract C createCore(CoreFactory cores);

  /** Reacts to the core's new state. */
  void afterPoll(C core) {}

  /** Cleans up, and returns the last requests to send. */
  List<OutgoingRequest> onStop(C core) {
    return List.of();
  }

  final void start(Attributes attributes) {
    Source.fromGraph(new Stage())
        .to(Sink.ignore())
        .addAttributes(attributes)
        .run(instance.materializer());
  }

  /** Completes when the stage has stopped and its connections are closed. */
  final CompletionStage<Done> ended() {
    return ended;
  }

  /** Runs a message in the stage, unless it has stopped. Thread-safe. */
  final void tell(Consumer<C> message) {
    logic().mailbox.invoke(message);
  }

  /**
   * Like {@link #tell(Consumer)}, with a callback for when the message has run or has been dropped.
   */
  final void tell(Consumer<C> message, Runnable afterwards) {
    StageCallbacks.invoke(logic().mailbox, message, afterwards);
  }

  /** Ends the stage, with a failure or normally. Only from within the stage. */
  final void stop(@Nullable Throwable failure) {
    logic().stop(failure);
  }

  private Logic logic() {
    return Objects.requireNonNull(logic, "The stage has not been started");
  }

  final long nowMs() {
    return instance.config().nowMs();
  }

  private final class Stage extends GraphStage<SourceShape<Void>> {
    @Override
    public SourceShape<Void> shape() {
      return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
      logic = new Logic();
      return logic();
    }
  }

  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Consumer<C>> mailbox = StageCallbacks.create(this, this::handle);
    private @Nullable CorePump<C> pump;
    private boolean stopped;
    private @Nullable Throwable failure;

    Logic() {
      super(shape);
      setHandler(shape.out(), eagerTerminateOutput());
    }

    @Override
    public void preStart() {
      try {
        pump =
            CorePump.open(
                instance.config(),
                materializer().system(),
                bootstrap ->
                    createCore(
                        new CoreFactory(
                            instance.config(),
                            instance.blueprint().topics(),
                            bootstrap,
                            new SplittableRandom())),
                StageCallbacks.create(
                    this, signal -> handle(core -> Objects.requireNonNull(pump).accept(signal))));
        pump.requestPoll();
      } catch (RuntimeException e) {
        stop(e);
      }
    }

    private void handle(Consumer<C> message) {
      CorePump<C> running = Objects.requireNonNull(pump);
      try {
        message.accept(running.core());
        if (!stopped) {
          running.poll();
          afterPoll(running.core());
        }
      } catch (RuntimeException e) {
        stop(e);
      }
    }

    private void stop(@Nullable Throwable cause) {
      stopped = true;
      failure = cause == null ? null : CompletionCause.of(cause);
      completeStage();
    }

    @Override
    public void postStop() {
      Throwable cause = stopped ? failure : new AbruptStageTerminationException(this);
      CompletionStage<Void> closed =
          pump == null ? CompletableFuture.allOf() : pump.close(onStop(pump.core()));
      var unused =
          closed.handle(
              (none, closing) ->
                  cause == null ? ended.complete(Done.done()) : ended.completeExceptionally(cause));
    }
  }
}
