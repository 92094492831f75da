package dev.ritsem.client.projection;

import akka.NotUsed;
import akka.projection.javadsl.SourceProvider;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A source provider that feeds one partition to an Akka projection. Run one projection per
 * partition, for example with {@code ShardedDaemonProcess}. The projection stores the offset of the
 * last processed record; no consumer group is involved.
 *
 * <p>The provider reads only committed records, and a new projection starts at the earliest record.
 * If the next offset is no longer in the log, the projection fails instead of skipping records.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class PartitionSourceProvider<K, V>
    extends SourceProvider<Long, ConsumerRecord<K, V>> {
  private final ConsumerSettings<K, V> settings;
  private final Subscription subscription;

  private PartitionSourceProvider(ConsumerSettings<K, V> settings, TopicPartition partition) {
    this.settings =
        settings
            .withProperty(ConsumerKeys.ISOLATION_LEVEL.name(), "read_committed")
            .withAutoOffsetReset("none");
    this.subscription = Subscriptions.assignment(partition);
  }

  /**
   * Creates a provider, which connects each time its projection starts.
   *
   * @param settings {@code group.id}, {@code isolation.level} and {@code auto.offset.reset} are
   *     ignored
   */
  public static <K, V> PartitionSourceProvider<K, V> create(
      ConsumerSettings<K, V> settings, TopicPartition partition) {
    return new PartitionSourceProvider<>(settings, partition);
  }

  /** Returns the records after the stored offset. */
  @Override
  public CompletionStage<Source<ConsumerRecord<K, V>, NotUsed>> source(
      Supplier<CompletionStage<Optional<Long>>> storedOffset) {
    return storedOffset
        .get()
        .thenApply(
            last -> last.map(offset -> StartAt.offset(offset + 1)).orElse(StartAt.earliest()))
        .thenApply(start ->
            Consumer.plainSource(settings, subscription.startingAt(start))
                .mapMaterializedValue(control -> NotUsed.getInstance()));
  }

  /** Returns the record's offset. */
  @Override
  public Long extractOffset(ConsumerRecord<K, V> record) {
    return record.offset();
  }

  /** Returns the record's timestamp, in milliseconds since the epoch. */
  @Override
  public long extractCreationTime(ConsumerRecord<K, V> record) {
    return record.timestamp();
  }
}
