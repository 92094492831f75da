package dev.ritsem.client;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.ConsumerMessage.Committable;
import dev.ritsem.client.internal.sink.EnvelopeFlowStage;
import dev.ritsem.client.internal.sink.ProducerSinkStage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Sinks and flows that write records. Each running stream is a producer with its own connections.
 * By default it is idempotent: every record is stored once, and in order within its partition, even
 * after retries.
 *
 * <p>A record that can never be stored fails the stream, unless {@link
 * ProducerSettings#withRejectionPolicy} decides otherwise. A stream also fails if a record is not
 * acknowledged within {@code delivery.timeout.ms}.
 *
 * <p>If a pass-through value is a consumed record or its offset, the produced records inherit its
 * W3C trace headers; set {@code ritsem.client.trace.propagation.enable} to {@code false} to disable
 * this.
 *
 * @see SendProducer for writing without a stream
 */
public final class Producer {
  private Producer() {}

  /**
   * A sink that sends records. It applies backpressure while {@code buffer.memory} is full of
   * unacknowledged records.
   *
   * @return the materialized value completes when all records are acknowledged and the connections
   *     are closed, and fails with the first failure
   */
  public static <K, V> Sink<ProducerRecord<K, V>, CompletionStage<Done>> sink(
      ProducerSettings<K, V> settings) {
    return Sink.fromGraph(new ProducerSinkStage<>(settings.config()));
  }

  /**
   * A flow that sends records, and emits the partition and offset of each when it is acknowledged,
   * in the order of the records.
   */
  public static <K, V, P> Flow<ProducerMessage<K, V, P>, ProducerResult<K, V, P>, NotUsed> flow(
      ProducerSettings<K, V> settings) {
    return Flow.<ProducerMessage<K, V, P>>create()
        .map(message -> ProducerEnvelope.single(message.record(), message.passThrough()))
        .via(Producer.<K, V, P>flexiFlow(settings))
        .map(results -> results.results().get(0));
  }

  /**
   * A flow that sends any number of records for each element, and emits their results when all of
   * them are acknowledged, in the order of the elements.
   */
  public static <K, V, P>
      Flow<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>, NotUsed> flexiFlow(
          ProducerSettings<K, V> settings) {
    return TracePropagation.<K, V, P>flow(settings).via(new EnvelopeFlowStage<>(settings.config()));
  }

  /** A {@link #flow} for records with a context. */
  public static <K, V, C>
      FlowWithContext<ProducerRecord<K, V>, C, ProducerResult<K, V, C>, C, NotUsed> flowWithContext(
          ProducerSettings<K, V> settings) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<ProducerRecord<K, V>, C>>create()
            .map(pair -> ProducerMessage.of(pair.first(), pair.second()))
            .via(Producer.<K, V, C>flow(settings))
            .map(result -> Pair.create(result, result.passThrough())));
  }

  /** A {@link #flexiFlow} for lists of records with a context. */
  public static <K, V, C>
      FlowWithContext<List<ProducerRecord<K, V>>, C, ProducerResults<K, V, C>, C, NotUsed>
          flexiFlowWithContext(ProducerSettings<K, V> settings) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<List<ProducerRecord<K, V>>, C>>create()
            .map(pair -> ProducerEnvelope.multi(pair.first(), pair.second()))
            .via(Producer.<K, V, C>flexiFlow(settings))
            .map(results -> Pair.create(results, results.passThrough())));
  }

  /**
   * A sink that sends records and commits the offset of each envelope when its records are
   * acknowledged, or skipped by the rejection policy (at-least-once delivery).
   *
   * @return the materialized value completes when everything is sent and committed
   */
  public static <K, V, C extends Committable>
      Sink<ProducerEnvelope<K, V, C>, CompletionStage<Done>> committableSink(
          ProducerSettings<K, V> settings, CommitterSettings committing) {
    return Producer.<K, V, C>flexiFlow(settings)
        .map(ProducerResults::passThrough)
        .toMat(Committer.sink(committing), Keep.right());
  }

  /** A {@link #committableSink} for records with the offset as context. */
  public static <K, V, C extends Committable>
      Sink<Pair<ProducerRecord<K, V>, C>, CompletionStage<Done>> committableSinkWithOffsetContext(
          ProducerSettings<K, V> settings, CommitterSettings committing) {
    return Flow.<Pair<ProducerRecord<K, V>, C>>create()
        .map(pair -> ProducerMessage.of(pair.first(), pair.second()))
        .via(Producer.<K, V, C>flow(settings))
        .map(ProducerResult::passThrough)
        .toMat(Committer.sink(committing), Keep.right());
  }
}
