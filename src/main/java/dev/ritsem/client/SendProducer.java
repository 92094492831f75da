package dev.ritsem.client;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.settings.ProducerKeys;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A producer without a stream, for actors and other code. Thread-safe: records that one thread
 * sends to one partition are stored in the order of its calls. A record that can never be stored
 * fails only its own call, unless the settings have a {@link RejectionPolicy}.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class SendProducer<K, V> implements AutoCloseable {
  /** Calls that wait because the producer's memory is full; further ones fail at once. */
  private static final int WAITING_MAX = 8_192;

  private final BoundedSourceQueue<ProducerEnvelope<K, V, Call<K, V>>> queue;
  private final CompletionStage<Done> ended;
  private final boolean propagatesTraces;

  /** Calls that are not answered, to be failed if the producer ends before. */
  private final Map<Call<K, V>, Boolean> open = new ConcurrentHashMap<>();

  private volatile @Nullable RuntimeException end;

  /** A call and its answer; equal to itself only. */
  static final class Call<K, V> {
    private final CompletableFuture<ProducerResults<K, V, Done>> answer = new CompletableFuture<>();
  }

  SendProducer(
      ProducerSettings<K, V> settings,
      Flow<ProducerEnvelope<K, V, Call<K, V>>, ProducerResults<K, V, Call<K, V>>, ?> flow,
      ClassicActorSystemProvider system) {
    var running =
        Source.<ProducerEnvelope<K, V, Call<K, V>>>queue(WAITING_MAX)
            .via(flow)
            .toMat(Sink.foreach(this::onResults), Keep.both())
            .run(system);
    this.propagatesTraces = settings.get(ProducerKeys.TRACE_PROPAGATION_ENABLE);
    this.queue = running.first();
    this.ended = running.second().whenComplete((done, failure) -> onEnd(failure));
  }

  /** Starts a producer with connections of its own. Close it after use. */
  public static <K, V> SendProducer<K, V> create(
      ProducerSettings<K, V> settings, ClassicActorSystemProvider system) {
    ProducerSettings<K, V> withPolicy =
        settings.config().rejectionPolicy() != null
            ? settings
            : settings.withRejectionPolicy(RejectionPolicy.skip());
    return new SendProducer<K, V>(settings, Producer.flexiFlow(withPolicy), system);
  }

  /**
   * Sends a record.
   *
   * @return completes with partition and offset when the record is acknowledged. Fails if it cannot
   *     be stored, and with a {@link TimeoutException} if the buffer is full and 8,192 calls wait
   */
  public CompletionStage<ProducerResult<K, V, Done>> send(ProducerRecord<K, V> record) {
    return sendEnvelope(ProducerEnvelope.single(record, Done.getInstance()))
        .thenApply(results -> acknowledged(results.results().get(0)));
  }

  static <K, V> ProducerResult<K, V, Done> acknowledged(ProducerResult<K, V, Done> result) {
    result
        .rejection()
        .ifPresent(cause -> {
          throw new CompletionException(cause);
        });
    return result;
  }

  /**
   * Sends several records.
   *
   * @return completes when each record is acknowledged or rejected, with the result of each
   */
  public <P> CompletionStage<ProducerResults<K, V, P>> sendEnvelope(
      ProducerEnvelope<K, V, P> envelope) {
    Call<K, V> call = new Call<>();
    open.put(call, true);
    RuntimeException over = end;
    if (over != null) {
      fail(call, over);
    } else {
      var traced = propagatesTraces ? TracePropagation.apply(envelope) : envelope;
      offer(new ProducerEnvelope<>(traced.records(), call), call);
    }
    return call.answer.thenApply(results -> withPassThrough(results, envelope.passThrough()));
  }

  @SuppressWarnings("ReferenceEquality")
  private void offer(ProducerEnvelope<K, V, Call<K, V>> envelope, Call<K, V> call) {
    QueueOfferResult offered = queue.offer(envelope);
    if (offered == QueueOfferResult.dropped()) {
      fail(
          call,
          new TimeoutException(
              "the producer's buffer is full, and %s calls are already waiting"
                  .formatted(WAITING_MAX)));
    } else if (!offered.isEnqueued()) {
      fail(call, ended());
    }
  }

  private RuntimeException ended() {
    RuntimeException over = end;
    return over != null ? over : new IllegalStateException("the producer is closed");
  }

  private void onResults(ProducerResults<K, V, Call<K, V>> results) {
    Call<K, V> call = results.passThrough();
    open.remove(call);
    call.answer.complete(withPassThrough(results, Done.getInstance()));
  }

  private static <K, V, P> ProducerResults<K, V, P> withPassThrough(
      ProducerResults<K, V, ?> results, P passThrough) {
    return new ProducerResults<>(
        results.results().stream()
            .map(result ->
                new ProducerResult<>(
                    result.record(),
                    result.partition(),
                    result.offset(),
                    result.timestampMs(),
                    passThrough,
                    result.rejection()))
            .toList(),
        passThrough);
  }

  private void onEnd(@Nullable Throwable failure) {
    RuntimeException over =
        failure == null
            ? new IllegalStateException("the producer is closed")
            : failure instanceof RuntimeException cause ? cause : new CompletionException(failure);
    end = over;
    open.keySet().forEach(call -> fail(call, over));
  }

  private void fail(Call<K, V> call, RuntimeException cause) {
    open.remove(call);
    call.answer.completeExceptionally(cause);
  }

  CompletionStage<Done> whenTerminated() {
    return ended;
  }

  /** Accepts no more calls; completes when all earlier ones are answered. */
  public CompletionStage<Done> closeAsync() {
    try {
      queue.complete();
    } catch (IllegalStateException e) {
      // The stream had ended, possibly just now: by a failure, or by an earlier call.
      return ended;
    }
    return ended;
  }

  /** Like {@link #closeAsync}, without waiting. */
  @Override
  public void close() {
    var _ = closeAsync();
  }
}
