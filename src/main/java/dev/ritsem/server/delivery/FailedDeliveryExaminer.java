package dev.ritsem.server.delivery;

import dev.ritsem.coordinator.group.consumer.ConsumerGroupSettings;
import dev.ritsem.coordinator.group.offset.DeliveryExaminer;
import dev.ritsem.coordinator.group.offset.ExaminedDelivery;
import dev.ritsem.coordinator.group.share.ShareGroupSettings;
import dev.ritsem.coordinator.group.type.GroupConfigs;
import dev.ritsem.coordinator.group.type.GroupRequest;
import dev.ritsem.metadata.config.GroupConfigsImage;
import dev.ritsem.metadata.image.ImagePublisher;
import dev.ritsem.model.Clock;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.model.WireException;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.Compression;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordHeader;
import dev.ritsem.routing.BrokerClient;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the records that the consumers of a group cannot process: copies the next record after
 * the committed offset to the dead-letter topic of the group, and then lets the offset move past
 * it. If the broker fails in between, the record is copied again later, so none is lost.
 *
 * <p>Thread-safe; does not block.
 */
public final class FailedDeliveryExaminer implements DeliveryExaminer {
  private static final Logger log = LoggerFactory.getLogger(FailedDeliveryExaminer.class);

  private static final int READ_BYTES = 1 << 20;
  private static final long RETRY_MS = 250;

  /** Shorter than the time for which consumers wait. */
  private static final int ATTEMPTS_MAX = 30;

  private static final String REASON = "Consumers ended at this offset without progress.";

  private final ImagePublisher images;
  private final GroupConfigs configs;
  private final DeadLetterTopics letters;
  private final Function<TopicPartition, CommittedRecords> records;
  private final Consumer<GroupRequest> groups;
  private final BiConsumer<Long, Runnable> scheduler;
  private final Clock clock;

  /**
   * @param blocking decompresses records
   * @param groups sends a request to a group that this broker coordinates
   * @param scheduler runs a task after some ms
   */
  public FailedDeliveryExaminer(
      ImagePublisher images,
      GroupConfigs configs,
      DeadLetterTopics letters,
      BrokerClient brokers,
      Executor blocking,
      Consumer<GroupRequest> groups,
      BiConsumer<Long, Runnable> scheduler,
      Clock clock) {
    this.images = images;
    this.configs = configs;
    this.letters = letters;
    this.records = partition -> new CommittedRecords(partition, images, brokers, blocking);
    this.groups = groups;
    this.scheduler = scheduler;
    this.clock = clock;
  }

  private Map<String, String> configsOf(String groupId) {
    return GroupConfigsImage.of(images.current()).configs(groupId);
  }

  private int limit(String groupId) {
    return configs.number(ConsumerGroupSettings.DELIVERY_LIMIT, configsOf(groupId));
  }

  @Override
  public boolean isWanted(String groupId) {
    return limit(groupId) > 0;
  }

  @Override
  public void examine(String groupId, List<FailedDelivery> deliveries) {
    Deque<FailedDelivery> suspects = new ArrayDeque<>();
    deliveries.stream()
        .sorted(Comparator.comparingInt(FailedDelivery::count).reversed())
        .forEach(suspects::add);
    examineNext(groupId, suspects, true);
  }

  /**
   * Examines one delivery after the other. A consumer ends because of one record, although it makes
   * no progress in its other partitions either. So one record is given up at a time: that of the
   * partition without progress for the longest time.
   */
  private void examineNext(String groupId, Deque<FailedDelivery> left, boolean canGiveUp) {
    FailedDelivery delivery = left.poll();
    if (delivery != null) {
      attempt(
          groupId,
          delivery,
          canGiveUp,
          1,
          next -> {
            groups.accept(
                new ExaminedDelivery(groupId, delivery.partition(), delivery.offset(), next));
            examineNext(groupId, left, canGiveUp && next <= delivery.offset());
          });
    }
  }

  private void attempt(
      String groupId,
      FailedDelivery delivery,
      boolean canGiveUp,
      int number,
      LongConsumer examined) {
    var unused =
        CompletableFuture.completedFuture(delivery)
            .thenCompose(failed -> next(groupId, failed, canGiveUp))
            .whenComplete(
                (next, failure) -> {
                  if (failure == null) {
                    examined.accept(next);
                  } else if (number < ATTEMPTS_MAX && isTemporary(failure)) {
                    scheduler.accept(
                        RETRY_MS,
                        () -> attempt(groupId, delivery, canGiveUp, number + 1, examined));
                  } else {
                    log.warn(
                        "Group {}: the record at offset {} of {}, on which {} consumers ended, cannot"
                            + " be examined; it is delivered again",
                        groupId,
                        delivery.offset(),
                        delivery.partition(),
                        delivery.count(),
                        failure);
                    examined.accept(delivery.offset());
                  }
                });
  }

  private static boolean isTemporary(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    return cause instanceof RetriableException
        || (cause instanceof WireException refused && refused.error().retriable());
  }

  /** The offset at which the group continues. */
  private CompletionStage<Long> next(String groupId, FailedDelivery delivery, boolean canGiveUp) {
    return first(records.apply(delivery.partition()), delivery.offset())
        .thenCompose(
            record -> {
              if (record.isEmpty()) {
                return CompletableFuture.completedFuture(ExaminedDelivery.NO_RECORD);
              }
              return !canGiveUp || delivery.count() < limit(groupId)
                  ? CompletableFuture.completedFuture(delivery.offset())
                  : giveUp(groupId, delivery, record.get());
            });
  }

  /** The first committed record from an offset on. */
  private static CompletionStage<Optional<LogRecord>> first(CommittedRecords from, long offset) {
    return from.fetch(offset, READ_BYTES)
        .thenCompose(
            read -> {
              if (!read.records().isEmpty() || read.next() == offset) {
                return CompletableFuture.completedFuture(read.records().stream().findFirst());
              }
              return first(from, read.next());
            });
  }

  private CompletionStage<Long> giveUp(String groupId, FailedDelivery delivery, LogRecord record) {
    String topic = configs.value(ShareGroupSettings.GROUP_DEAD_LETTER_TOPIC, configsOf(groupId));
    String problem = letters.problem(topic);
    if (problem != null) {
      return CompletableFuture.completedFuture(keep(groupId, delivery, problem));
    }
    if (!letters.exists(topic)) {
      return letters
          .create(topic)
          .thenCompose(
              error ->
                  error == ErrorCode.NONE
                      ? append(groupId, topic, delivery, record, true)
                      : CompletableFuture.completedFuture(
                          keep(groupId, delivery, topic + " cannot be created: " + error)));
    }
    return append(groupId, topic, delivery, record, true);
  }

  private static long keep(String groupId, FailedDelivery delivery, String problem) {
    log.error(
        "Group {}: {} consumers ended at offset {} of {}, and the record cannot be given up: {}",
        groupId,
        delivery.count(),
        delivery.offset(),
        delivery.partition(),
        problem);
    return delivery.offset();
  }

  private CompletionStage<Long> append(
      String groupId, String topic, FailedDelivery delivery, LogRecord record, boolean isComplete) {
    return letters
        .append(
            topic, delivery.partition().partition(), batch(groupId, delivery, record, isComplete))
        .thenCompose(
            error -> {
              if (error == Errors.NONE) {
                log.warn(
                    "Group {}: {} consumers ended at offset {} of {}; the record at {} is moved to {}",
                    groupId,
                    delivery.count(),
                    delivery.offset(),
                    delivery.partition(),
                    record.offset(),
                    topic);
                return CompletableFuture.completedFuture(record.offset() + 1);
              }
              boolean isTooLarge =
                  error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE;
              if (isTooLarge && isComplete) {
                return append(groupId, topic, delivery, record, false);
              }
              if (error.exception() instanceof RetriableException) {
                throw error.exception();
              }
              return CompletableFuture.completedFuture(
                  keep(groupId, delivery, topic + " refuses it: " + error));
            });
  }

  /**
   * The dead letter.
   *
   * @param isComplete whether it has the content of the record
   */
  private ByteBuffer batch(
      String groupId, FailedDelivery delivery, LogRecord record, boolean isComplete) {
    List<RecordHeader> headers = new ArrayList<>(isComplete ? record.headers() : List.of());
    headers.addAll(
        DeadLetterTopics.headers(
            delivery.partition(), record.offset(), groupId, delivery.count(), REASON));
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(
          clock.nowMs(),
          isComplete ? record.key() : null,
          isComplete ? record.value() : null,
          headers);
      return batch.build();
    }
  }
}
