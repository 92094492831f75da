package dev.ritsem.multijvm.transaction;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Reachable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A program for exactly-once processing: it reads records, writes their results and commits its
 * offsets, in one transaction after the other. Sometimes it aborts. After an error it aborts and
 * continues from the committed offsets; if that fails too, it restarts.
 */
final class Worker implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);
  private static final Duration END_LIMIT = Duration.ofSeconds(150);
  private static final long RESTART_PAUSE_NANOS = Duration.ofMillis(200).toNanos();
  private static final int ABORTS_ONE_IN = 10;

  private final Plan plan;
  private final Random random;
  private final Thread thread;
  private final AtomicInteger committed = new AtomicInteger();
  private final AtomicInteger aborted = new AtomicInteger();
  private final AtomicInteger restarts = new AtomicInteger();
  private volatile boolean isEnding;
  private volatile boolean isCrashing;
  private volatile @Nullable RuntimeException injected;

  /**
   * The work of a worker.
   *
   * @param transactionalId also its name
   * @param group for which it commits offsets
   * @param subscription subscribes the consumer
   * @param work the records to write for a record
   * @param pauseMs after each transaction, so that the work lasts as long as the faults
   */
  record Plan(
      Reachable nodes,
      String transactionalId,
      String group,
      Map<String, Object> consumerConfig,
      Consumer<KafkaConsumer<byte[], byte[]>> subscription,
      Function<ConsumerRecord<byte[], byte[]>, List<ProducerRecord<byte[], byte[]>>> work,
      int pauseMs) {
    Plan {
      consumerConfig = Map.copyOf(consumerConfig);
    }
  }

  private Worker(Plan plan, long seed) {
    this.plan = plan;
    this.random = new Random(seed);
    this.thread = new Thread(this::run, plan.transactionalId());
    thread.start();
  }

  static Worker start(Plan plan, long seed) {
    return new Worker(plan, seed);
  }

  String transactionalId() {
    return plan.transactionalId();
  }

  /** Simulates the end of its process during a transaction, without an abort. */
  void crash() {
    isCrashing = true;
    join();
  }

  /** Shuts down gracefully. */
  @Override
  public void close() {
    isEnding = true;
    join();
  }

  private void join() {
    try {
      thread.join(END_LIMIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (thread.isAlive()) {
      throw new AssertionError(this + " does not end");
    }
  }

  /** The worker's process has ended. */
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Crash() {
      super("crash", null, false, false);
    }
  }

  private void run() {
    while (!isEnding && !isCrashing) {
      try {
        live();
      } catch (Crash crash) {
        return;
      } catch (RuntimeException e) {
        injected = e;
        restarts.incrementAndGet();
        LockSupport.parkNanos(RESTART_PAUSE_NANOS);
      }
    }
  }

  /** From the start of the program to its end. */
  private void live() {
    KafkaProducer<byte[], byte[]> producer = producer();
    try {
      KafkaConsumer<byte[], byte[]> consumer = consumer();
      try {
        producer.initTransactions();
        plan.subscription().accept(consumer);
        while (!isEnding && !isCrashing) {
          ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
          if (!records.isEmpty()) {
            handle(records, producer, consumer);
          }
        }
      } finally {
        closeQuietly(() ->
            consumer.close(
                CloseOptions.timeout(isCrashing ? Duration.ZERO : CLOSE_LIMIT)
                    .withGroupMembershipOperation(
                        isCrashing
                            ? GroupMembershipOperation.REMAIN_IN_GROUP
                            : GroupMembershipOperation.DEFAULT)));
      }
    } finally {
      // Without any time the producer does not even abort.
      closeQuietly(() -> producer.close(isCrashing ? Duration.ZERO : CLOSE_LIMIT));
    }
  }

  private void handle(
      ConsumerRecords<byte[], byte[]> records,
      KafkaProducer<byte[], byte[]> producer,
      KafkaConsumer<byte[], byte[]> consumer) {
    producer.beginTransaction();
    try {
      for (ConsumerRecord<byte[], byte[]> record : records) {
        for (ProducerRecord<byte[], byte[]> written : plan.work().apply(record)) {
          // The commit shows whether the group exists.
          var _ = producer.send(written);
        }
      }
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      if (isCrashing) {
        producer.flush();
        throw new Crash();
      }
      if (random.nextInt(ABORTS_ONE_IN) == 0) {
        abort(producer, consumer);
      } else {
        producer.commitTransaction();
        committed.incrementAndGet();
      }
    } catch (KafkaException e) {
      injected = e;
      abort(producer, consumer);
    }
    LockSupport.parkNanos(Duration.ofMillis(plan.pauseMs()).toNanos());
  }

  private void abort(
      KafkaProducer<byte[], byte[]> producer, KafkaConsumer<byte[], byte[]> consumer) {
    producer.abortTransaction();
    aborted.incrementAndGet();
    Set<TopicPartition> assigned = consumer.assignment();
    Map<TopicPartition, OffsetAndMetadata> offsets = consumer.committed(assigned);
    for (TopicPartition partition : assigned) {
      OffsetAndMetadata offset = offsets.get(partition);
      if (offset == null) {
        consumer.seekToBeginning(List.of(partition));
      } else {
        consumer.seek(partition, offset.offset());
      }
    }
  }

  private KafkaProducer<byte[], byte[]> producer() {
    return TransactionalTopic.producer(
        plan.nodes(),
        plan.transactionalId(),
        Map.of("transaction.timeout.ms", 10_000, "max.block.ms", 60_000, "linger.ms", 0));
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    Map<String, Object> config = new HashMap<>();
    config.put("group.id", plan.group());
    config.put("isolation.level", "read_committed");
    config.put("max.poll.records", 10);
    config.put("reconnect.backoff.max.ms", 200);
    config.putAll(plan.consumerConfig());
    return Clients.consumer(plan.nodes(), config);
  }

  private static void closeQuietly(Runnable close) {
    try {
      close.run();
    } catch (KafkaException e) {
      // Without a coordinator the transaction cannot be aborted.
    }
  }

  @Override
  public String toString() {
    return "%s: %d committed, %d aborted, %d restarts%s"
        .formatted(
            plan.transactionalId(),
            committed.get(),
            aborted.get(),
            restarts.get(),
            injected == null ? "" : ", last fault " + injected);
  }
}
