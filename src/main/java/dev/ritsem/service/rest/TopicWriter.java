package dev.ritsem.service.rest;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.Clock;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.protocol.WireIds;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.Compression;
import dev.ritsem.record.CompressionLevels;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.routing.KeyPartitioner;
import dev.ritsem.routing.LocalMetadata;
import dev.ritsem.routing.RecordRequests;
import dev.ritsem.routing.TopicLeaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to the leaders of a topic's partitions, each once and in their order, also if
 * leaders change. Thread-safe; does not block.
 */
final class TopicWriter {
  /** How long a request waits for a partition that does not take records. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long PAUSE_MS = 100;
  private static final int TIMEOUT_MS = 3_000;

  private final LocalMetadata metadata;
  private final BrokerClient brokers;
  private final Clock clock;
  private final Executor threads;
  private final ProducerPool producers;

  /** Spreads the records without a key: those of a request go to one partition. */
  private final AtomicInteger roundRobin = new AtomicInteger();

  /**
   * @param self gives ids to producers
   * @param threads make batches, so that no event loop does
   */
  TopicWriter(
      BrokerId self, LocalMetadata metadata, BrokerClient brokers, Clock clock, Executor threads) {
    this.metadata = metadata;
    this.brokers = brokers;
    this.clock = clock;
    this.threads = threads;
    this.producers = new ProducerPool(brokers, self);
  }

  /**
   * Writes records.
   *
   * @return what became of each, in their order
   */
  CompletionStage<List<WrittenRecord>> write(TopicLeaders topic, List<RecordToWrite> records) {
    TopicWrite write = new TopicWrite(records, partitions(topic, records));
    return producers
        .take()
        .thenCompose(
            producer -> new Run(topic, write, producer, clock.nanoTime() + WAIT_NANOS).attempt());
  }

  private int[] partitions(TopicLeaders topic, List<RecordToWrite> records) {
    int count = topic.partitions();
    int[] led =
        IntStream.range(0, count).filter(partition -> topic.leader(partition) != null).toArray();
    int next = Math.floorMod(roundRobin.getAndIncrement(), Math.max(1, led.length));
    int withoutKey = led.length == 0 ? 0 : led[next];
    return records.stream()
        .mapToInt(
            record -> {
              Integer wanted = record.partition();
              if (wanted != null) {
                return wanted >= 0 && wanted < count ? wanted : -1;
              }
              ByteBuffer key = record.key();
              return key == null
                  ? withoutKey
                  : KeyPartitioner.partitionOf(Utils.toArray(key), count);
            })
        .toArray();
  }

  /** One request's records on their way. One step at a time. */
  private final class Run {
    private final TopicLeaders topic;
    private final TopicWrite write;
    private final PooledProducer producer;
    private final long untilNanos;

    private Run(TopicLeaders topic, TopicWrite write, PooledProducer producer, long untilNanos) {
      this.topic = topic;
      this.write = write;
      this.producer = producer;
      this.untilNanos = untilNanos;
    }

    /** The response to some batches; null if there was none. */
    private record Answer(
        Map<Integer, List<RecordToWrite>> batches, @Nullable ProduceResponseData response) {}

    private CompletionStage<List<WrittenRecord>> attempt() {
      if (write.isDone()) {
        producers.release(producer);
        return CompletableFuture.completedFuture(write.results());
      }
      TopicLeaders current = metadata.topic(topic.name());
      if (current == null
          || !current.id().equals(topic.id())
          || clock.nanoTime() - untilNanos >= 0) {
        // The producer's last batches may be stored or not, so its sequences are not known.
        write.giveUp();
        return CompletableFuture.completedFuture(write.results());
      }
      List<CompletableFuture<Answer>> answers = new ArrayList<>();
      byLeader(current)
          .forEach((leader, batches) -> answers.add(send(leader, batches).toCompletableFuture()));
      return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
          .thenCompose(
              done -> {
                boolean isAdvanced = false;
                for (CompletableFuture<Answer> answer : answers) {
                  isAdvanced |= accept(answer.join());
                }
                return write.isDone() ? attempt() : later(isAdvanced ? 0 : PAUSE_MS);
              });
    }

    /** Goes on where batches may be made: the last responses came on an event loop. */
    private CompletionStage<List<WrittenRecord>> later(long pauseMs) {
      Executor next =
          pauseMs == 0
              ? threads
              : CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS, threads);
      return CompletableFuture.supplyAsync(this::attempt, next).thenCompose(written -> written);
    }

    private Map<BrokerId, Map<Integer, List<RecordToWrite>>> byLeader(TopicLeaders current) {
      Map<BrokerId, Map<Integer, List<RecordToWrite>>> leaders = new HashMap<>();
      write
          .next()
          .forEach(
              (partition, batch) -> {
                BrokerId leader = current.leader(partition);
                if (leader == null) {
                  write.onMissingLeader(partition);
                } else {
                  leaders.computeIfAbsent(leader, first -> new HashMap<>()).put(partition, batch);
                }
              });
      return leaders;
    }

    private CompletionStage<Answer> send(
        BrokerId leader, Map<Integer, List<RecordToWrite>> batches) {
      Map<Integer, ByteBuffer> built = new HashMap<>();
      batches.forEach((partition, records) -> built.put(partition, batch(partition, records)));
      ProduceRequestData request =
          new RecordRequests(topic.name(), topic.id()).produce(built, TIMEOUT_MS);
      return brokers
          .send(leader, ApiKeys.PRODUCE, request)
          .handle((response, failure) -> new Answer(batches, (ProduceResponseData) response));
    }

    private ByteBuffer batch(int partition, List<RecordToWrite> records) {
      long bytes = 0;
      for (RecordToWrite record : records) {
        bytes += BatchBuilder.sizeInBytesMax(record.key(), record.value(), record.headers());
      }
      long nowMs = clock.nowMs();
      try (BatchBuilder batch =
          new BatchBuilder(
              Compression.NONE,
              CompressionLevels.DEFAULTS,
              Math.toIntExact(bytes + RecordBatch.HEADER_BYTES))) {
        producer.sign(batch, at(partition));
        for (RecordToWrite record : records) {
          Long timestampMs = record.timestampMs();
          batch.append(
              timestampMs == null ? nowMs : timestampMs,
              record.key(),
              record.value(),
              record.headers());
        }
        return batch.build();
      }
    }

    private TopicIdPartition at(int partition) {
      return new TopicIdPartition(WireIds.topicId(topic.id()), topic.name(), partition);
    }

    private boolean accept(Answer answer) {
      ProduceResponseData response = answer.response();
      if (response == null || response.responses().isEmpty()) {
        answer.batches().keySet().forEach(write::onSilence);
        return false;
      }
      boolean isAdvanced = false;
      for (PartitionProduceResponse one :
          response.responses().iterator().next().partitionResponses()) {
        List<RecordToWrite> batch = answer.batches().get(one.index());
        if (batch != null) {
          if (one.errorCode() == ErrorCode.NONE.code()) {
            producer.onStored(at(one.index()), batch.size());
          }
          isAdvanced |= write.onResponse(one.index(), one);
        }
      }
      return isAdvanced;
    }
  }
}
