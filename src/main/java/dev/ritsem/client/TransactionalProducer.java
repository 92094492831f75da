package dev.ritsem.client;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.stream.javadsl.Flow;
import dev.ritsem.client.internal.sink.AtomicWriteStage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A producer that writes several records atomically, like Kafka's producer with a {@code
 * transactional.id}. Use it for writes that start at a request or a timer. For writes that result
 * from consumed records, use {@link Transactional}.
 *
 * <p>The producer is thread-safe, and stores the writes of one thread in the order of its calls.
 * Concurrent writes can share a transaction, but a record that is rejected, for example because it
 * is too large, fails only the write that contains it. A {@link RejectionPolicy} does not apply.
 * Any other failure {@linkplain #whenTerminated terminates} the producer.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class TransactionalProducer<K, V> implements AutoCloseable {
  private final SendProducer<K, V> calls;

  private TransactionalProducer(SendProducer<K, V> calls) {
    this.calls = calls;
  }

  /**
   * Starts a producer, which fences any earlier producer with the same id. Close it after use.
   *
   * @param transactionalId unique among running producers, and stable across restarts
   * @throws IllegalArgumentException if the id is blank, or the settings disable idempotence
   */
  public static <K, V> TransactionalProducer<K, V> create(
      ProducerSettings<K, V> settings, String transactionalId, ClassicActorSystemProvider system) {
    return new TransactionalProducer<>(
        new SendProducer<K, V>(
            settings,
            Flow.fromGraph(new AtomicWriteStage<>(settings.config(), transactionalId)),
            system));
  }

  /**
   * Writes records to any topics and partitions. Consumers with {@code
   * isolation.level=read_committed} receive either all of the records or none.
   *
   * @return completes when the transaction has committed, with one result per record, in order.
   *     Fails without committing anything if a record is rejected, or if too many writes are
   *     waiting. If it fails because the producer terminates, the write may or may not have
   *     committed
   */
  public CompletionStage<List<ProducerResult<K, V, Done>>> send(
      List<ProducerRecord<K, V>> records) {
    return calls
        .sendEnvelope(ProducerEnvelope.multi(records, Done.getInstance()))
        .thenApply(sent -> sent.results().stream().map(SendProducer::acknowledged).toList());
  }

  /**
   * Completes when the producer has closed. Fails when the producer cannot continue, for example
   * because it was fenced or a commit timed out; all later writes then fail too.
   */
  public CompletionStage<Done> whenTerminated() {
    return calls.whenTerminated();
  }

  /** Stops accepting writes, and completes when all earlier writes have finished. */
  public CompletionStage<Done> closeAsync() {
    return calls.closeAsync();
  }

  /** Like {@link #closeAsync}, without waiting. */
  @Override
  public void close() {
    calls.close();
  }
}
