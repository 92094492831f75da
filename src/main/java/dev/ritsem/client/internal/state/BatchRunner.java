package dev.ritsem.client.internal.state;

import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.time.InputRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the graphs for a batch, or for as much of it as succeeds. Nothing is changed until the
 * caller commits the result, so a failed run can be repeated with other input:
 *
 * <ul>
 *   <li>If a stage of Ritsem's has failed, it knows the records. They are diverted, or the batch
 *       ends before the first of them, so that the error comes when all earlier ones are committed.
 *   <li>If one of Akka's stages has failed, the batch is halved until one record remains. That one
 *       is to blame if the batch succeeds without it.
 * </ul>
 */
public record BatchRunner(
    Blueprint blueprint,
    Map<String, Store> globalTables,
    Attributes attributes,
    Materializer materializer) {
  private static final Logger LOG = LoggerFactory.getLogger(BatchRunner.class);
  private static final int KEY_CHARACTERS_MAX = 100;

  public CompletionStage<ProcessedBatch> run(TaskBatch batch) {
    CompletableFuture<ProcessedBatch> outcome = new CompletableFuture<>();
    run(batch, outcome);
    return outcome;
  }

  private void run(TaskBatch batch, CompletableFuture<ProcessedBatch> outcome) {
    CompletionStage<BatchResult> attempt =
        SchemaRetries.of(
            () -> new GraphRun(blueprint, batch, globalTables).start(attributes, materializer),
            materializer.executionContext());
    Callbacks.onComplete(
        attempt.handleAsync(
            (result, failure) -> {
              if (failure == null) {
                checkFailed(batch);
                outcome.complete(new ProcessedBatch(batch, result));
              } else {
                run(retry(batch, CompletionCause.of(failure)), outcome);
              }
              return batch;
            },
            materializer.executionContext()),
        (same, failure) -> {
          if (failure != null) {
            outcome.completeExceptionally(CompletionCause.of(failure));
          }
        });
  }

  /** Each retry has less input than the last, so they end. */
  private TaskBatch retry(TaskBatch batch, Throwable failure) {
    int size = batch.cut().records().size();
    if (failure instanceof TooManyTimers timers) {
      return batch.with(timers.shorter);
    } else if (failure instanceof RecordFailures records) {
      int first = records.causes.firstKey();
      if (blueprint.divertsFailures()) {
        return batch.without(records.causes);
      } else if (first > 0) {
        return batch.with(batch.cut().first(first));
      }
      throw failedOn(batch, 0, Objects.requireNonNull(records.causes.get(0)));
    } else if (RecordFailures.canBeBlamed(failure) && size > 1) {
      LOG.debug("Task {} repeats half of a failed batch", batch.partition(), failure);
      return batch.with(batch.cut().first(size / 2));
    } else if (RecordFailures.canBeBlamed(failure) && size > batch.failed().size()) {
      return batch.without(Map.of(0, failure));
    }
    throw new KafkaException(
        "The graph of partition %s failed: %s".formatted(batch.partition(), failure), failure);
  }

  private void checkFailed(TaskBatch batch) {
    if (!blueprint.divertsFailures() && !batch.failed().isEmpty()) {
      throw failedOn(batch, 0, Objects.requireNonNull(batch.failed().get(0)));
    }
  }

  private static KafkaException failedOn(TaskBatch batch, int index, Throwable cause) {
    InputRecord input = batch.cut().records().get(index);
    ByteBuffer key = input.record().key();
    String text = key == null ? "null" : Utils.utf8(key).replaceAll("\\p{Cntrl}", "?");
    return new KafkaException(
        "The record at offset %s of %s-%s with the key %s failed: %s. All earlier records are committed. Fix the application, or let it continue with Topology.divertFailures."
            .formatted(
                input.record().offset(),
                input.topic(),
                batch.partition(),
                text.substring(0, Math.min(text.length(), KEY_CHARACTERS_MAX)),
                cause),
        cause);
  }
}
