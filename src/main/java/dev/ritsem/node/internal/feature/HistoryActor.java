package dev.ritsem.node.internal.feature;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.history.HistoryRecorder;
import dev.ritsem.broker.metadata.history.HistoryRequest.RecordChanges;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.wire.calls.RecordedChange;
import java.time.Duration;
import java.util.List;

/** The actor that owns a node's {@link HistoryRecorder} and sends its changes to the controller. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
final class HistoryActor extends AbstractBehavior<HistoryActor.Command> {
  /** Changes that come together are compared once. */
  private static final Duration COMPARE_DELAY = Duration.ofMillis(500);

  /** After the controller has not responded. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  sealed interface Command {}

  record Published(ClusterImage image) implements Command {}

  record Stop() implements Command {}

  private record Compare() implements Command {}

  private record Recorded(boolean succeeded) implements Command {}

  private final TimerScheduler<Command> timers;
  private final HistoryRecorder recorder;
  private final ImagePublisher images;
  private final Controller controller;

  /** Whether a comparison is scheduled, or its changes are being recorded. */
  private boolean busy;

  private HistoryActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      HistoryRecorder recorder,
      ImagePublisher images,
      Controller controller) {
    super(context);
    this.timers = timers;
    this.recorder = recorder;
    this.images = images;
    this.controller = controller;
  }

  static Behavior<Command> create(
      HistoryRecorder recorder, ImagePublisher images, Controller controller) {
    Behavior<Command> actor =
        Behaviors.setup(context ->
            Behaviors.withTimers(
                timers -> new HistoryActor(context, timers, recorder, images, controller)));
    return Supervised.restarting("history", actor);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Published.class, this::onPublished)
        .onMessage(Compare.class, compare -> onCompare())
        .onMessage(Recorded.class, this::onRecorded)
        .onMessage(Stop.class, stop -> onStop())
        .build();
  }

  private Behavior<Command> onPublished(Published published) {
    recorder.begin(published.image());
    if (!busy) {
      busy = true;
      timers.startSingleTimer(new Compare(), COMPARE_DELAY);
    }
    return this;
  }

  private Behavior<Command> onCompare() {
    List<RecordedChange> changes = recorder.update(images.current());
    busy = !changes.isEmpty();
    if (busy) {
      getContext()
          .pipeToSelf(
              controller.ask(new RecordChanges(changes)),
              (added, failure) -> new Recorded(failure == null));
    }
    return this;
  }

  private Behavior<Command> onRecorded(Recorded recorded) {
    timers.startSingleTimer(new Compare(), recorded.succeeded() ? COMPARE_DELAY : RETRY_DELAY);
    return this;
  }

  private static Behavior<Command> onStop() {
    return Behaviors.stopped();
  }
}
