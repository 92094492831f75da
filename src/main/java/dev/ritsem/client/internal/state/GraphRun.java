package dev.ritsem.client.internal.state;

import akka.NotUsed;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.javadsl.RunnableGraph;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.state.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One materialization of an application's graphs, for one batch. The stages find it in their
 * attributes. When all of them have completed, no record is left inside the graphs, and the result
 * can be committed.
 */
public final class GraphRun implements Attributes.Attribute {
  private final Blueprint application;
  private final TaskBatch batch;
  private final Map<String, Store> globalTables;
  private final CompletableFuture<BatchResult> result = new CompletableFuture<>();

  /** The only thread that may change the fields below; null once materialization is over. */
  private volatile @Nullable Thread materializing = Thread.currentThread();

  private final List<CompletableFuture<BatchResult>> outcomes = new ArrayList<>();
  private int sinks;
  private boolean lastStageIsDiverted;

  GraphRun(Blueprint application, TaskBatch batch, Map<String, Store> globalTables) {
    this.application = application;
    this.batch = batch;
    this.globalTables = globalTables;
  }

  CompletionStage<BatchResult> start(Attributes attributes, Materializer materializer) {
    try {
      application
          .graphs()
          .forEach(graph -> start(graph.addAttributes(attributes.and(this)), materializer));

      Callbacks.onSuccess(
          CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new)),
          () ->
              result.complete(
                  BatchResult.merge(outcomes.stream().map(CompletableFuture::join).toList())));
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
    materializing = null;
    return result;
  }

  private void start(RunnableGraph<?> graph, Materializer materializer) {
    sinks = 0;
    Object materialized = graph.run(materializer);
    if (sinks == 0 && !(materialized instanceof CompletionStage)) {
      throw new ApplicationDefect(
          "A transaction cannot tell when this graph has finished. End it in Topology.sink, or keep the CompletionStage of its sink with toMat(sink, Keep.right()).");
    }
    alsoAwait(materialized);
  }

  /** Delays the result until a materialized value has completed, if it is a future. */
  public NotUsed alsoAwait(Object materialized) {
    if (materialized instanceof CompletionStage<?> done) {
      await(done.toCompletableFuture().thenApply(any -> BatchResult.of(List.of())));
    }
    return NotUsed.notUsed();
  }

  /** Returns the future that a stage completes with its outcome. */
  CompletableFuture<BatchResult> register(GraphPartStage<?, ?, ?> stage, boolean isDiverted) {
    if (!Thread.currentThread().equals(materializing)) {
      ApplicationDefect misplaced = new ApplicationDefect(stage.misplaced());
      result.completeExceptionally(misplaced);
      throw misplaced;
    }
    lastStageIsDiverted = isDiverted;
    CompletableFuture<BatchResult> outcome = new CompletableFuture<>();
    await(outcome);
    return outcome;
  }

  private void await(CompletableFuture<BatchResult> outcome) {
    outcomes.add(outcome);
    Callbacks.onComplete(
        outcome,
        (done, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          }
        });
  }

  <K, V> SinkPart<K, V> open(Topic<K, V> sink) {
    // A sink for late or unreadable records says nothing about the rest of its graph.
    sinks += lastStageIsDiverted ? 0 : 1;
    return new SinkPart<>(sink);
  }

  TaskBatch batch() {
    return batch;
  }

  Store globalTable(String topic) {
    return Objects.requireNonNull(globalTables.get(topic));
  }
}
