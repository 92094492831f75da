package dev.ritsem.client.internal;

import akka.Done;
import akka.NotUsed;
import akka.japi.function.Creator;
import akka.stream.KillSwitches;
import akka.stream.RestartSettings;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.RestartSource;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.ConsumerMetrics;
import dev.ritsem.client.Control;
import dev.ritsem.client.StartAt;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The control of a restarting source. Commands go to the running source, or wait for the next one
 * during a pause. Paused partitions are paused again after a restart.
 */
public final class RestartingControl implements Control {
  private final CompletableFuture<Done> shutdown = new CompletableFuture<>();

  /** Ends the pause before a restart. */
  private final SharedKillSwitch backoff = KillSwitches.shared("restarting source");

  private final Set<TopicPartition> paused = new HashSet<>();

  /** The control of the running source, or of the next one. */
  private CompletableFuture<Control> running = new CompletableFuture<>();

  private boolean stopped;

  private RestartingControl() {}

  /** A source that is made again whenever it fails, with one control for all of them. */
  public static <E> Source<E, Control> source(
      RestartSettings settings, Creator<Source<E, Control>> sources) {
    return Source.<RestartingControl>maybe()
        .mapMaterializedValue(only -> {
          RestartingControl control = new RestartingControl();
          only.complete(Optional.of(control));
          return (Control) control;
        })
        .flatMapConcat(control ->
            RestartSource.onFailuresWithBackoff(settings, () -> control.next(sources))
                .via(control.backoff.flow())
                .watchTermination(
                    (none, ended) -> ended.whenComplete((done, failure) -> control.onEnded())));
  }

  /** Creates the next source; an empty one after a stop. */
  <E> Source<E, NotUsed> next(Creator<Source<E, Control>> sources) throws Exception {
    synchronized (this) {
      if (stopped) {
        return Source.empty();
      }
    }
    return sources
        .create()
        .mapMaterializedValue(control -> {
          attach(control);
          return NotUsed.getInstance();
        });
  }

  private void attach(Control control) {
    Set<TopicPartition> left;
    CompletableFuture<Control> waited;
    synchronized (this) {
      left = Set.copyOf(paused);
      if (running.isDone()) {
        // The source before has failed, and its connections are still being closed.
        running = new CompletableFuture<>();
      }
      waited = running;
      if (stopped) {
        var _ = control.stop();
      }
    }
    if (!left.isEmpty()) {
      var _ = control.pause(left);
    }
    waited.complete(control);
    Callbacks.onSuccess(control.isShutdown(), () -> detach(control));
  }

  @SuppressWarnings("ReferenceEquality")
  private void detach(Control control) {
    synchronized (this) {
      if (running.isDone() && !running.isCompletedExceptionally() && running.join() == control) {
        running = new CompletableFuture<>();
      }
    }
  }

  /** The restarting source has ended. */
  void onEnded() {
    CompletableFuture<Control> waited;
    synchronized (this) {
      stopped = true;
      waited = running;
    }
    waited.completeExceptionally(new SourceEndedException());
    shutdown.complete(Done.getInstance());
  }

  /**
   * Prevents further restarts; returns the control of the running source, or null during a pause.
   */
  private @Nullable Control last() {
    CompletableFuture<Control> now;
    synchronized (this) {
      stopped = true;
      now = running;
    }
    if (!now.isDone() || now.isCompletedExceptionally()) {
      backoff.shutdown();
      return null;
    }
    return now.join();
  }

  @Override
  public CompletionStage<Done> stop() {
    Control last = last();
    if (last != null) {
      var _ = last.stop();
    }
    return isShutdown();
  }

  @Override
  public CompletionStage<Done> shutdown() {
    Control last = last();
    if (last != null) {
      var _ = last.shutdown();
    }
    return isShutdown();
  }

  @Override
  public <T> CompletionStage<T> drainAndShutdown(
      CompletionStage<T> streamCompletion, Executor executor) {
    Control last = last();
    return last != null ? last.drainAndShutdown(streamCompletion, executor) : streamCompletion;
  }

  @Override
  public CompletionStage<Done> isShutdown() {
    return shutdown.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Done> pause(Set<TopicPartition> partitions) {
    synchronized (this) {
      paused.addAll(partitions);
    }
    return ask(control -> control.pause(partitions));
  }

  @Override
  public CompletionStage<Done> resume(Set<TopicPartition> partitions) {
    synchronized (this) {
      paused.removeAll(partitions);
    }
    return ask(control -> control.resume(partitions));
  }

  @Override
  public CompletionStage<Done> seek(TopicPartition partition, StartAt start) {
    return ask(control -> control.seek(partition, start));
  }

  @Override
  public CompletionStage<Map<TopicPartition, Long>> positions() {
    return ask(Control::positions);
  }

  @Override
  public CompletionStage<ConsumerMetrics> metrics() {
    return ask(Control::metrics);
  }

  private <T> CompletionStage<T> ask(Function<Control, CompletionStage<T>> question) {
    CompletableFuture<Control> now;
    synchronized (this) {
      now = running;
    }
    return now.thenCompose(control ->
        question
            .apply(control)
            .exceptionallyCompose(failure -> askNext(control, question, failure)));
  }

  /** Repeats a command if its source failed before it answered. */
  private <T> CompletionStage<T> askNext(
      Control requested, Function<Control, CompletionStage<T>> question, Throwable failure) {
    boolean over;
    synchronized (this) {
      over = stopped;
    }
    Throwable cause = CompletionCause.of(failure);
    if (over || !(cause instanceof SourceEndedException)) {
      return CompletableFuture.failedFuture(cause);
    }
    detach(requested);
    return ask(question);
  }
}
