package dev.ritsem.client.internal.source;

import akka.Done;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.ConsumerMetrics;
import dev.ritsem.client.Control;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.internal.SourceEndedException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** The control of one source: it sends commands to the stage. */
final class SourceControl implements Control {
  /** A command for the stage. */
  sealed interface Command {}

  /**
   * Stops the delivery; the source ends when delivered records are committed or the drain timeout
   * is over.
   */
  record Stop() implements Command {}

  /** Stops the delivery; a {@link Shutdown} follows. */
  record Drain() implements Command {}

  /** Ends the source when done records are committed. */
  record Shutdown() implements Command {}

  record Pause(Set<TopicPartition> partitions, CompletableFuture<Done> answer) implements Command {}

  record Resume(Set<TopicPartition> partitions, CompletableFuture<Done> answer)
      implements Command {}

  record Seek(TopicPartition partition, StartAt start, CompletableFuture<Done> answer)
      implements Command {}

  record AskPositions(CompletableFuture<Map<TopicPartition, Long>> answer) implements Command {}

  record AskMetrics(CompletableFuture<ConsumerMetrics> answer) implements Command {}

  private final CompletableFuture<Done> shutdown = new CompletableFuture<>();
  private final Consumer<Command> stage;

  /** Commands without an answer. */
  private final Map<Object, CompletableFuture<?>> open = new ConcurrentHashMap<>();

  /**
   * A control.
   *
   * @param stage takes commands from any thread, and drops them after its end
   */
  SourceControl(Consumer<Command> stage) {
    this.stage = stage;
  }

  /** The stage has ended and its connections are closed. */
  void onShutdown() {
    shutdown.complete(Done.getInstance());
    open.values().forEach(answer -> answer.completeExceptionally(new SourceEndedException()));
  }

  @Override
  public CompletionStage<Done> stop() {
    stage.accept(new Stop());
    return isShutdown();
  }

  @Override
  public CompletionStage<Done> shutdown() {
    stage.accept(new Shutdown());
    return isShutdown();
  }

  @Override
  public <T> CompletionStage<T> drainAndShutdown(
      CompletionStage<T> streamCompletion, Executor executor) {
    stage.accept(new Drain());
    return streamCompletion
        .handleAsync(
            (result, failure) ->
                shutdown()
                    .thenApply(done -> {
                      if (failure != null) {
                        throw failure instanceof CompletionException wrapped
                            ? wrapped
                            : new CompletionException(failure);
                      }
                      return result;
                    }),
            executor)
        .thenCompose(Function.identity());
  }

  @Override
  public CompletionStage<Done> isShutdown() {
    return shutdown.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Done> pause(Set<TopicPartition> partitions) {
    CompletableFuture<Done> answer = new CompletableFuture<>();
    return ask(new Pause(Set.copyOf(partitions), answer), answer);
  }

  @Override
  public CompletionStage<Done> resume(Set<TopicPartition> partitions) {
    CompletableFuture<Done> answer = new CompletableFuture<>();
    return ask(new Resume(Set.copyOf(partitions), answer), answer);
  }

  @Override
  public CompletionStage<Done> seek(TopicPartition partition, StartAt start) {
    CompletableFuture<Done> answer = new CompletableFuture<>();
    return ask(new Seek(partition, start, answer), answer);
  }

  @Override
  public CompletionStage<Map<TopicPartition, Long>> positions() {
    CompletableFuture<Map<TopicPartition, Long>> answer = new CompletableFuture<>();
    return ask(new AskPositions(answer), answer);
  }

  @Override
  public CompletionStage<ConsumerMetrics> metrics() {
    CompletableFuture<ConsumerMetrics> answer = new CompletableFuture<>();
    return ask(new AskMetrics(answer), answer);
  }

  private <T> CompletionStage<T> ask(Command command, CompletableFuture<T> answer) {
    Object key = new Object();
    open.put(key, answer);
    Callbacks.onComplete(answer, (result, failure) -> open.remove(key));
    stage.accept(command);
    if (shutdown.isDone()) {
      answer.completeExceptionally(new SourceEndedException());
    }
    return answer.minimalCompletionStage();
  }
}
