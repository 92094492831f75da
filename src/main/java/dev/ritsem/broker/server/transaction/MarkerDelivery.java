package dev.ritsem.broker.server.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ConfirmVersion;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.MarkerOfPartition;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.RecordMarkers;
import dev.ritsem.broker.server.transaction.BrokerBatches.Batch;
import dev.ritsem.broker.server.transaction.MarkerCore.Marker;
import dev.ritsem.broker.server.transaction.MarkerCore.Steps;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.wire.routing.BrokerClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The actor around {@link MarkerCore}. */
final class MarkerDelivery extends AbstractBehavior<MarkerDelivery.Command> {
  private static final long TIMER_MIN_MS = 1;
  private static final long NANOS_PER_MS = 1_000_000L;

  sealed interface Command {}

  record Send(PendingMarkers markers) implements Command {}

  record Forget(String transactionalId, int coordinatorEpoch) implements Command {}

  private record Answered(Batch<Marker> request, Map<Long, Map<TopicPartition, ErrorCode>> errors)
      implements Command {}

  private record Notified(PendingMarkers markers, ErrorCode error) implements Command {}

  private record VersionAnswered(@Nullable Long version) implements Command {}

  private record RecordingEnded() implements Command {}

  private record ImageChanged() implements Command {}

  private record TimeReached() implements Command {}

  private static final ImageChanged IMAGE_CHANGED = new ImageChanged();
  private static final TimeReached TIME_REACHED = new TimeReached();

  /**
   * @param written notifies the coordinator that all markers are written; its response is passed to
   *     the consumer, on any thread
   */
  record Parts(
      ImagePublisher images,
      BrokerClient brokers,
      BiConsumer<PendingMarkers, Consumer<ErrorCode>> written,
      Controller controller,
      Clock clock) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final MarkerCore core = new MarkerCore();
  private final ImagePublisher.Subscription subscription;
  private long armedForMs = Long.MAX_VALUE;

  private MarkerDelivery(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.parts = parts;
    this.timers = timers;
    ActorRef<Command> self = context.getSelf();
    this.subscription = parts.images().subscribe(image -> self.tell(IMAGE_CHANGED));
  }

  /** Resumes after a fault: markers that wait must not be lost. */
  static Behavior<Command> create(Parts parts) {
    return Supervised.resuming(
        "transaction-markers",
        Behaviors.setup(
            context -> Behaviors.withTimers(timers -> new MarkerDelivery(context, timers, parts))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Send.class, this::onSend)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Notified.class, this::onNotified)
        .onMessage(Forget.class, this::onForget)
        .onMessage(VersionAnswered.class, this::onVersionAnswered)
        .onMessage(RecordingEnded.class, message -> onRecordingEnded())
        .onMessage(ImageChanged.class, this::onImageChanged)
        .onMessage(TimeReached.class, message -> onTimeReached())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onImageChanged(ImageChanged message) {
    return core.isIdle() ? this : takeSteps();
  }

  private Behavior<Command> onSend(Send message) {
    core.imageChanged(parts.images().current());
    core.send(message.markers(), nowMs());
    return takeSteps();
  }

  private Behavior<Command> onForget(Forget message) {
    core.forget(message.transactionalId(), message.coordinatorEpoch());
    return this;
  }

  private Behavior<Command> onAnswered(Answered answer) {
    core.answered(answer.request(), answer.errors(), nowMs());
    return takeSteps();
  }

  private Behavior<Command> onNotified(Notified notified) {
    core.notified(notified.markers(), notified.error(), nowMs());
    return takeSteps();
  }

  private Behavior<Command> onVersionAnswered(VersionAnswered answer) {
    Long version = answer.version();
    if (version == null) {
      core.versionNotKnown();
    } else {
      core.versionKnown(version);
    }
    return takeSteps();
  }

  private Behavior<Command> onRecordingEnded() {
    core.recordingEnded();
    return takeSteps();
  }

  private Behavior<Command> onTimeReached() {
    armedForMs = Long.MAX_VALUE;
    return takeSteps();
  }

  private Behavior<Command> onPostStop() {
    subscription.cancel();
    return this;
  }

  private Behavior<Command> takeSteps() {
    core.imageChanged(parts.images().current());
    Steps steps = core.steps(nowMs());
    steps.requests().forEach(this::send);
    steps.done().forEach(this::notifyCoordinator);
    if (steps.asksVersion()) {
      askVersion();
    }
    recordForDeleted(core.takeUnrecorded());
    armTimer();
    return this;
  }

  private void recordForDeleted(List<MarkerOfPartition> markers) {
    if (!markers.isEmpty()) {
      ActorRef<Command> self = getContext().getSelf();
      Callbacks.onComplete(
          parts.controller().ask(new RecordMarkers(markers)),
          (changed, failure) -> self.tell(new RecordingEnded()));
    }
  }

  private void send(Batch<Marker> batch) {
    ActorRef<Command> self = getContext().getSelf();
    Callbacks.onComplete(
        parts.brokers().send(batch.to(), ApiKeys.WRITE_TXN_MARKERS, request(batch.items())),
        (response, failure) -> self.tell(new Answered(batch, errors(response))));
  }

  private static WriteTxnMarkersRequestData request(List<Marker> markers) {
    WriteTxnMarkersRequestData request = new WriteTxnMarkersRequestData();
    for (Marker marker : markers) {
      Map<String, WritableTxnMarkerTopic> topics = new HashMap<>();
      for (TopicPartition partition : marker.partitions()) {
        topics
            .computeIfAbsent(partition.topic(), name -> new WritableTxnMarkerTopic().setName(name))
            .partitionIndexes()
            .add(partition.partition());
      }
      request
          .markers()
          .add(
              new WritableTxnMarker()
                  .setProducerId(marker.end().producerId())
                  .setProducerEpoch(marker.end().producerEpoch())
                  .setCoordinatorEpoch(marker.end().coordinatorEpoch())
                  .setTransactionResult(marker.end().committed())
                  .setTransactionVersion((byte) marker.end().transactionVersion())
                  .setTopics(List.copyOf(topics.values())));
    }
    return request;
  }

  /** By producer id; empty if there is no response. */
  private static Map<Long, Map<TopicPartition, ErrorCode>> errors(@Nullable ApiMessage response) {
    Map<Long, Map<TopicPartition, ErrorCode>> errors = new HashMap<>();
    if (response instanceof WriteTxnMarkersResponseData answered) {
      for (var marker : answered.markers()) {
        Map<TopicPartition, ErrorCode> ofProducer =
            errors.computeIfAbsent(marker.producerId(), id -> new HashMap<>());
        for (var topic : marker.topics()) {
          for (var partition : topic.partitions()) {
            ofProducer.put(
                new TopicPartition(topic.name(), partition.partitionIndex()),
                ErrorCode.of(partition.errorCode()));
          }
        }
      }
    }
    return errors;
  }

  private void notifyCoordinator(PendingMarkers markers) {
    ActorRef<Command> self = getContext().getSelf();
    parts.written().accept(markers, error -> self.tell(new Notified(markers, error)));
  }

  private void askVersion() {
    ActorRef<Command> self = getContext().getSelf();
    Callbacks.onComplete(
        parts.controller().ask(new ConfirmVersion()),
        (version, failure) -> self.tell(new VersionAnswered(version)));
  }

  private void armTimer() {
    long nextMs = core.nextDeadlineMs();
    if (nextMs < armedForMs) {
      armedForMs = nextMs;
      timers.startSingleTimer(
          TIME_REACHED, TIME_REACHED, Duration.ofMillis(Math.max(TIMER_MIN_MS, nextMs - nowMs())));
    }
  }

  private long nowMs() {
    return parts.clock().nanoTime() / NANOS_PER_MS;
  }
}
