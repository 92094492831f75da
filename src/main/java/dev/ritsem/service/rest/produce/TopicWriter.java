package dev.ritsem.service.rest.produce;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.wire.routing.KeyPartitioner;
import dev.ritsem.wire.routing.TopicLeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Writes the records of a request, each once and in their order. Thread-safe; does not block. */
public final class TopicWriter {
  private static final WrittenRecord NO_PARTITION =
      new WrittenRecord(
          -1, -1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic has no such partition");

  private final ProducerPool producers;

  /** Spreads the records without a key: those of a request go to one partition. */
  private final AtomicInteger roundRobin = new AtomicInteger();

  public TopicWriter(ProducerPool producers) {
    this.producers = producers;
  }

  /**
   * Writes records.
   *
   * @param user the account for the memory that this takes
   * @return what became of each, in their order
   */
  public CompletionStage<List<WrittenRecord>> write(
      String user, TopicLeaders topic, List<RecordToWrite> records) {
    int[] partitions = partitions(topic, records);
    WrittenRecord[] results = new WrittenRecord[records.size()];
    // A failure ends the producer, and with it the results of later partitions, so those without a
    // leader go last.
    Map<Integer, List<Integer>> byPartition =
        new TreeMap<>(
            Comparator.comparing((Integer partition) -> topic.leader(partition) == null)
                .thenComparing(partition -> partition));
    for (int i = 0; i < partitions.length; i++) {
      if (partitions[i] < 0) {
        results[i] = NO_PARTITION;
      } else {
        byPartition.computeIfAbsent(partitions[i], first -> new ArrayList<>()).add(i);
      }
    }
    if (byPartition.isEmpty()) {
      return CompletableFuture.completedFuture(Arrays.asList(results));
    }
    return producers
        .lend(
            user,
            topic,
            byPartition.keySet(),
            producer -> {
              List<CompletableFuture<?>> sent = new ArrayList<>();
              byPartition.forEach((partition, numbers) -> {
                List<ProducerRecord<ByteBuffer, ByteBuffer>> own =
                    numbers.stream()
                        .map(number -> record(topic, partition, records.get(number)))
                        .toList();
                sent.add(
                    producer
                        .sendEnvelope(ProducerEnvelope.multi(own, numbers))
                        .whenComplete((stored, failure) -> {
                          for (int i = 0; i < numbers.size(); i++) {
                            results[numbers.get(i)] =
                                stored == null
                                    ? unconfirmed(partition, failure)
                                    : written(stored.results().get(i));
                          }
                        })
                        .toCompletableFuture());
              });
              return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
            })
        // The results have the failures.
        .handle((done, failure) -> Arrays.asList(results));
  }

  private int[] partitions(TopicLeaders topic, List<RecordToWrite> records) {
    int count = topic.partitions();
    int[] led =
        IntStream.range(0, count).filter(partition -> topic.leader(partition) != null).toArray();
    int next = Math.floorMod(roundRobin.getAndIncrement(), Math.max(1, led.length));
    int withoutKey = led.length == 0 ? 0 : led[next];
    return records.stream()
        .mapToInt(record -> {
          Integer wanted = record.partition();
          if (wanted != null) {
            return wanted >= 0 && wanted < count ? wanted : -1;
          }
          ByteBuffer key = record.key();
          return key == null ? withoutKey : KeyPartitioner.partitionOf(Utils.toArray(key), count);
        })
        .toArray();
  }

  private static ProducerRecord<ByteBuffer, ByteBuffer> record(
      TopicLeaders topic, int partition, RecordToWrite record) {
    return new ProducerRecord<>(
        topic.name(),
        partition,
        record.timestampMs(),
        record.key(),
        record.value(),
        headers(record));
  }

  public static List<Header> headers(RecordToWrite record) {
    return record.headers().stream()
        .<Header>map(header -> new HttpHeader(header.key(), Utils.toNullableArray(header.value())))
        .toList();
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record HttpHeader(String key, byte @Nullable [] value) implements Header {}

  private static WrittenRecord written(ProducerResult<?, ?, ?> result) {
    RuntimeException rejection = result.rejection().orElse(null);
    if (rejection == null) {
      return new WrittenRecord(result.partition(), result.offset(), ErrorCode.NONE, "");
    }
    ErrorCode error = ErrorCode.of(Errors.forException(rejection).code());
    return new WrittenRecord(
        result.partition(),
        -1,
        error,
        error == ErrorCode.MESSAGE_TOO_LARGE
            ? "the record is larger than the topic's max.message.bytes"
            : String.valueOf(rejection.getMessage()));
  }

  private static WrittenRecord unconfirmed(int partition, Throwable failure) {
    return new WrittenRecord(
        partition,
        -1,
        ErrorCode.REQUEST_TIMED_OUT,
        "not acknowledged, but possibly stored: %s; try again later"
            .formatted(CompletionCause.of(failure).getMessage()));
  }
}
