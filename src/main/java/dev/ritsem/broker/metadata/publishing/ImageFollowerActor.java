package dev.ritsem.broker.metadata.publishing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The actor of {@link ImageFollowerCore}. One fetch is always pending. It is repeated when another
 * node reports a newer version, and periodically, because the controller may have moved.
 */
final class ImageFollowerActor extends AbstractBehavior<ImageFollowerActor.Command> {
  /**
   * The minimum time between fetches when a newer version is known. It grows, because a slow
   * controller responds to each repetition, of each broker.
   */
  private static final Backoff REFETCH = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(2));

  /** The maximum retry interval. */
  private static final Duration RETRY_INTERVAL_MAX = Duration.ofSeconds(30);

  /** The minimum interval between writes of the image. */
  private static final Duration WRITE_EVERY = Duration.ofSeconds(1);

  sealed interface Command {}

  /** Another node has reported an image of this version. */
  record NewerVersion(long version) implements Command {}

  private record Arrived(ImageTransferPart part) implements Command {}

  /** The retry interval has passed. */
  private record Retry() implements Command {}

  private record Write() implements Command {}

  private record Written(@Nullable Throwable failure) implements Command {}

  private final ImageFollower.Parts parts;
  private final Backoff backoff;
  private final TimerScheduler<Command> timers;
  private final ImageFollowerCore core;
  private final ActorRef<ImageTransferPart> answers;
  private long fetchedAtNanos;

  /** The current retry interval; doubles while no response arrives. */
  private int retries;

  /** The fetches for a newer version since the last response. */
  private int refetches;

  private boolean writing;
  private long writtenVersion;

  static Behavior<Command> create(ImageFollower.Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ImageFollowerActor(context, timers, parts)));
  }

  private ImageFollowerActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, ImageFollower.Parts parts) {
    super(context);
    context.setLoggerName(ImageFollowerActor.class);
    this.parts = parts;
    this.timers = timers;
    // Starts empty, not from the saved image: without newer events the controller would not
    // respond, and the node's start waits for a response.
    this.core = new ImageFollowerCore(ClusterImage.EMPTY);
    this.writtenVersion = parts.savedVersion();
    this.answers = context.messageAdapter(ImageTransferPart.class, Arrived::new);
    this.backoff = Backoff.of(parts.retryInterval(), RETRY_INTERVAL_MAX);
    fetch();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(NewerVersion.class, this::onNewerVersion)
        .onMessage(Retry.class, this::onRetry)
        .onMessage(Write.class, this::onWrite)
        .onMessage(Written.class, this::onWritten)
        .build();
  }

  private Behavior<Command> onArrived(Arrived command) {
    ImageTransferPart part = command.part();
    if (!core.isExpected(part)) {
      return this;
    }
    retries = 0;
    refetches = 0;
    try {
      Optional<ClusterImage> next = core.take(part);
      next.ifPresent(parts.images()::publish);
      if (next.isPresent() && !timers.isTimerActive(Write.class)) {
        timers.startSingleTimer(Write.class, new Write(), WRITE_EVERY);
      }
      fetch();
    } catch (IOException e) {
      // The next retry fetches a whole image. Not immediately, because that may fail again.
      getContext().getLog().error("{}", e.getMessage());
      scheduleRetry();
    }
    return this;
  }

  private Behavior<Command> onNewerVersion(NewerVersion command) {
    if (command.version() > core.image().version()
        && parts.clock().nanoTime() - fetchedAtNanos > REFETCH.pause(refetches + 1).toNanos()) {
      refetches++;
      fetch();
    }
    return this;
  }

  private Behavior<Command> onRetry(Retry command) {
    // Without an image there is no broker session that reports newer versions.
    if (core.image().version() > 0) {
      retries++;
    }
    fetch();
    return this;
  }

  private Behavior<Command> onWrite(Write command) {
    ClusterImage image = core.image();
    if (writing || image.version() == writtenVersion) {
      return this;
    }
    writing = true;
    writtenVersion = image.version();
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(() -> write(image), parts.blocking()),
            (done, failure) -> new Written(failure));
    return this;
  }

  private Behavior<Command> onWritten(Written command) {
    writing = false;
    Throwable failure = command.failure();
    if (failure != null) {
      getContext()
          .getLog()
          .warn("Metadata image was not saved; retrying with the next change", failure);
    }
    if (core.image().version() != writtenVersion) {
      timers.startSingleTimer(Write.class, new Write(), WRITE_EVERY);
    }
    return this;
  }

  private void write(ClusterImage image) {
    try {
      parts.file().write(image);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void fetch() {
    ImageFollowerCore.Fetch fetch = core.fetch();
    fetchedAtNanos = parts.clock().nanoTime();
    scheduleRetry();
    parts
        .controller()
        .tell(
            new ImageFetchRequest(
                parts.self(),
                fetch.number(),
                fetch.version(),
                fetch.transfer(),
                fetch.offset(),
                answers));
  }

  private void scheduleRetry() {
    timers.startSingleTimer(new Retry(), backoff.pause(retries + 1));
  }
}
