package dev.ritsem.client;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceWithContext;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.sink.TransactionalStage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Streams that read, transform and write exactly once: the produced records and the consumed
 * offsets are committed in the same transaction.
 *
 * <p>Elements may overtake each other between source and sink ({@code mapAsyncUnordered}); the sink
 * restores their order. When the group revokes a partition, the transaction with its records is
 * committed immediately, within {@code ritsem.client.drain.timeout.ms} and at most ten seconds
 * more; later records are dropped, since the new owner reads them. The group rejects the offsets of
 * a member that it has fenced (KIP-447).
 *
 * <p>Any other failure aborts the open transaction and fails the stream. When restarted, for
 * example by {@link akka.stream.javadsl.RestartSource}, it continues from the committed offsets.
 *
 * @see TransactionalProducer for transactions without an input record
 */
public final class Transactional {
  private Transactional() {}

  private static <K, V> ConsumerSettings<K, V> committed(ConsumerSettings<K, V> settings) {
    return settings.with(ConsumerKeys.ISOLATION_LEVEL, "read_committed");
  }

  /** A {@link Consumer#committableSource} that reads only committed records. */
  public static <K, V> Source<CommittableMessage<K, V>, Control> source(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return Consumer.committableSource(committed(settings), subscription);
  }

  /** A {@link Consumer#sourceWithOffsetContext} that reads only committed records. */
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings, Subscription subscription) {
    return Consumer.sourceWithOffsetContext(committed(settings), subscription);
  }

  /**
   * A {@link Consumer#committablePartitionedSource(ConsumerSettings, Subscription)
   * committablePartitionedSource} that reads only committed records. The partitions can share a
   * transactional sink, or each use a separate sink with its own transactional id.
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          partitionedSource(ConsumerSettings<K, V> settings, Subscription subscription) {
    return Consumer.committablePartitionedSource(committed(settings), subscription);
  }

  /**
   * A sink that sends the records of envelopes and commits them with the offsets of the envelopes.
   *
   * @param transactionalId identifies the stream's producer and must be stable across restarts;
   *     each running stream needs its own
   * @return the materialized value completes when everything is committed
   */
  public static <K, V> Sink<ProducerEnvelope<K, V, CommittableOffset>, CompletionStage<Done>> sink(
      ProducerSettings<K, V> settings, String transactionalId) {
    return sink(settings, TransactionalSourceSettings.create(transactionalId));
  }

  /** A {@link #sink(ProducerSettings, String) sink} with custom transaction settings. */
  public static <K, V> Sink<ProducerEnvelope<K, V, CommittableOffset>, CompletionStage<Done>> sink(
      ProducerSettings<K, V> settings, TransactionalSourceSettings transactions) {
    return flow(settings, transactions).toMat(Sink.ignore(), Keep.right());
  }

  /** A {@link #sink(ProducerSettings, String) sink} for records with the offset as context. */
  public static <K, V>
      Sink<Pair<ProducerRecord<K, V>, CommittableOffset>, CompletionStage<Done>>
          sinkWithOffsetContext(
              ProducerSettings<K, V> settings, TransactionalSourceSettings transactions) {
    return Flow.<Pair<ProducerRecord<K, V>, CommittableOffset>>create()
        .map(pair -> ProducerEnvelope.single(pair.first(), pair.second()))
        .toMat(sink(settings, transactions), Keep.right());
  }

  /**
   * A flow like {@link #sink(ProducerSettings, String) sink} that emits the results of each
   * envelope when its transaction is committed. Consumers can read the records a moment later, when
   * the markers are written.
   */
  public static <K, V>
      Flow<
              ProducerEnvelope<K, V, CommittableOffset>,
              ProducerResults<K, V, CommittableOffset>,
              NotUsed>
          flow(ProducerSettings<K, V> settings, String transactionalId) {
    return flow(settings, TransactionalSourceSettings.create(transactionalId));
  }

  /** A {@link #flow(ProducerSettings, String) flow} with custom transaction settings. */
  public static <K, V>
      Flow<
              ProducerEnvelope<K, V, CommittableOffset>,
              ProducerResults<K, V, CommittableOffset>,
              NotUsed>
          flow(ProducerSettings<K, V> settings, TransactionalSourceSettings transactions) {
    return TracePropagation.<K, V, CommittableOffset>flow(settings)
        .via(new TransactionalStage<>(settings.config(), transactions));
  }

  /**
   * A {@link #flow(ProducerSettings, String) flow} for lists of records with the offset as context.
   */
  public static <K, V>
      FlowWithContext<
              List<ProducerRecord<K, V>>,
              CommittableOffset,
              ProducerResults<K, V, CommittableOffset>,
              CommittableOffset,
              NotUsed>
          flowWithOffsetContext(
              ProducerSettings<K, V> settings, TransactionalSourceSettings transactions) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<List<ProducerRecord<K, V>>, CommittableOffset>>create()
            .map(pair -> ProducerEnvelope.multi(pair.first(), pair.second()))
            .via(flow(settings, transactions))
            .map(results -> Pair.create(results, results.passThrough())));
  }
}
