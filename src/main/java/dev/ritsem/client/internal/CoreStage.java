package dev.ritsem.client.internal;

import akka.Done;
import akka.stream.AbruptStageTerminationException;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The shell of a core: a stream without elements that runs the core with a transport of its own.
 * Like an actor, it is started once and handles one message at a time. An exception ends it.
 */
public abstract class CoreStage<C extends ClientCore> {
  private final ClientConfig config;

  private final SourceShape<Void> shape = SourceShape.of(Outlet.create("CoreStage.out"));
  private volatile @Nullable Logic logic;
  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  protected CoreStage(ClientConfig config) {
    this.config = config;
  }

  protected abstract C createCore(List<BrokerAddress> bootstrap);

  /** Reacts to the core's new state. */
  protected void afterPoll(C core) {}

  /** Cleans up, and returns the last requests to send. */
  protected List<OutgoingRequest> onStop(C core) {
    return List.of();
  }

  public final void start(Materializer materializer, Attributes attributes) {
    Source.fromGraph(new Stage()).to(Sink.ignore()).addAttributes(attributes).run(materializer);
  }

  /** Completes when the stage has stopped and its connections are closed. */
  public final CompletionStage<Done> ended() {
    return ended;
  }

  /** Runs a message in the stage, unless it has stopped. Thread-safe. */
  public final void tell(Consumer<C> message) {
    logic().mailbox.invoke(message);
  }

  /**
   * Like {@link #tell(Consumer)}, with a callback for when the message has run or has been dropped.
   */
  public final void tell(Consumer<C> message, Runnable afterwards) {
    StageCallbacks.invoke(logic().mailbox, message, afterwards);
  }

  /**
   * The way for calls with a result. The core is polled after a burst of them, so that they share
   * requests.
   */
  public final StageCalls<C> calls() {
    return logic().calls;
  }

  /** Ends the stage, with a failure or normally. Only from within the stage. */
  protected final void stop(@Nullable Throwable failure) {
    logic().stop(failure);
  }

  private Logic logic() {
    return Objects.requireNonNull(logic, "The stage has not been started");
  }

  protected final long nowMs() {
    return config.nowMs();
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
    private final StageCalls<C> calls = new StageCalls<>(StageCallbacks.create(this, this::onCall));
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
                config,
                materializer().system(),
                CoreStage.this::createCore,
                StageCallbacks.create(
                    this, signal -> handle(core -> Objects.requireNonNull(pump).accept(signal))));
        pump.requestPoll();
      } catch (RuntimeException e) {
        stop(e);
      }
    }

    private void onCall(Consumer<C> call) {
      CorePump<C> running = Objects.requireNonNull(pump);
      try {
        call.accept(running.core());
        running.requestPoll();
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
      Callbacks.logFailure(
          closed.handle((none, closing) ->
              cause == null ? ended.complete(Done.done()) : ended.completeExceptionally(cause)));
    }
  }
}
