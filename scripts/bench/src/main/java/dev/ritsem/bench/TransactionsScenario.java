package dev.ritsem.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Transactions of a fixed number of records, spread evenly over the partitions of one topic, one
 * after the other by each producer at full speed. The time of a commit is from the last record to
 * the answer of {@code commitTransaction}, so the acknowledgements that it waits for are in it. In
 * the end a committed reader must get exactly to the end of what was committed.
 */
final class TransactionsScenario {
  private static final int AUDIT_LIMIT_S = 60;

  private final String topic;
  private final int partitions;
  private final int records;
  private final byte[][] payloads;
  private final AtomicBoolean isMeasuring = new AtomicBoolean();
  private final AtomicBoolean isStopping = new AtomicBoolean();

  private TransactionsScenario(String topic, int partitions, int records, int size) {
    this.topic = topic;
    this.partitions = partitions;
    this.records = records;
    this.payloads = Topics.payloads(size, Topics.PAYLOADS);
  }

  /** What one producer did: all of it, and the part that was measured. */
  private record Tally(long committed, long measured, LatencyHistogram commits) {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int producers = parameters.number("producers", 1);
    int records = parameters.number("records", 100);
    int partitions = parameters.number("partitions", 3);
    int size = parameters.number("size", 100);
    int warmup = parameters.number("warmup", 5);
    int duration = parameters.number("duration", 10);
    int replicas = parameters.replicationFactor();
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    if (records < partitions) {
      throw new IllegalArgumentException("every partition gets a record of every transaction");
    }
    String topic = Topics.fresh("transactions");
    Topics.create(topic, partitions, replicas);
    try {
      new TransactionsScenario(topic, partitions, records, size)
          .drive(producer, producers, warmup, duration, measurement);
    } finally {
      Topics.delete(topic);
    }
  }

  private void drive(
      Properties properties, int producers, int warmup, int duration, Measurement measurement)
      throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(producers);
    CountDownLatch ready = new CountDownLatch(producers);
    List<Future<Tally>> ends = new ArrayList<>();
    double wall;
    try {
      for (int i = 0; i < producers; i++) {
        ends.add(threads.submit(producer(properties, topic + "-" + i, ready)));
      }
      ready.await();
      Thread.sleep(warmup * 1000L);
      MeasuredProcess.Window window = new MeasuredProcess.Window();
      isMeasuring.set(true);
      Thread.sleep(duration * 1000L);
      isMeasuring.set(false);
      wall = window.close(measurement);
    } finally {
      isStopping.set(true);
      threads.shutdown();
    }
    long measured = 0;
    long committed = 0;
    LatencyHistogram commits = new LatencyHistogram();
    for (Future<Tally> end : ends) {
      Tally tally = end.get();
      committed += tally.committed();
      measured += tally.measured();
      commits.merge(tally.commits());
    }
    measurement.put("transactions_per_s", measured / wall);
    measurement.put(
        "broker_cpu_us_per_transaction", measurement.get("broker_cpu_s") * 1e6 / measured);
    commits.into(measurement, "commit_");
    audit(committed);
  }

  private Callable<Tally> producer(Properties common, String id, CountDownLatch ready) {
    Properties properties = new Properties();
    properties.putAll(common);
    properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
    return () -> {
      try (KafkaProducer<byte[], byte[]> producer =
          new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
        try {
          producer.initTransactions();
        } finally {
          ready.countDown();
        }
        return commitUntilStopped(producer);
      }
    };
  }

  private Tally commitUntilStopped(KafkaProducer<byte[], byte[]> producer) {
    LatencyHistogram commits = new LatencyHistogram();
    long committed = 0;
    long measured = 0;
    int next = 0;
    while (!isStopping.get()) {
      producer.beginTransaction();
      for (int i = 0; i < records; i++) {
        producer.send(
            new ProducerRecord<>(
                topic, i % partitions, null, payloads[next++ & (Topics.PAYLOADS - 1)]));
      }
      long start = System.nanoTime();
      // The client may otherwise ask to commit before it sends what a loop as tight as this wrote.
      producer.flush();
      producer.commitTransaction();
      committed++;
      if (isMeasuring.get()) {
        measured++;
        commits.add((System.nanoTime() - start) / 1000);
      }
    }
    return new Tally(committed, measured, commits);
  }

  /**
   * Each transaction is its records and one marker in every partition, and then all is readable.
   */
  private void audit(long committed) throws Exception {
    long wanted = committed * (records + partitions);
    long seen = -1;
    Properties properties = new Properties();
    properties.put("bootstrap.servers", Parameters.bootstrap());
    long start = System.nanoTime();
    try (Admin admin = Admin.create(properties)) {
      while (seen != wanted) {
        if ((System.nanoTime() - start) / 1e9 > AUDIT_LIMIT_S) {
          throw new IllegalStateException(
              "a committed reader gets to " + seen + " in place of " + wanted);
        }
        seen = 0;
        for (int p = 0; p < partitions; p++) {
          TopicPartition partition = new TopicPartition(topic, p);
          seen +=
              admin
                  .listOffsets(
                      Map.of(partition, OffsetSpec.latest()),
                      new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                  .partitionResult(partition)
                  .get()
                  .offset();
        }
      }
    }
  }
}
