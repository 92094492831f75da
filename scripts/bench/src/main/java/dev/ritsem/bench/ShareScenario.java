package dev.ritsem.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The members of a share group read a full topic together. Each poll acknowledges the records of
 * the one before, so every record that counts was acquired, and nearly every one acknowledged.
 * Before that, a group of its own shows how long a new group waits for its first record.
 *
 * <p>With {@code keys=N} the records have keys, and the group of a Ritsem node is ordered by them.
 * Apache Kafka has no such order and is measured without.
 */
final class ShareScenario {
  private static final int FIRST_LIMIT_S = 60;

  private ShareScenario() {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int consumers = parameters.number("consumers", 4);
    int partitions = parameters.number("partitions", 6);
    int size = parameters.number("size", 100);
    int megabytes = parameters.number("fill_mb", 300);
    int warmup = parameters.number("warmup", 3);
    int duration = parameters.number("duration", 8);
    int keys = parameters.number("keys", 0);
    int replicas = parameters.replicationFactor();
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    String topic = Topics.fresh("share");
    Topics.create(topic, partitions, replicas);
    try {
      Topics.fill(producer, topic, size, megabytes, keys);
      // The first group of a cluster waits for the topics of the coordinators.
      firstRecord(topic, topic + "-before");
      measurement.put("first_record_s", firstRecord(topic, topic + "-first"));
      if (keys > 0) {
        orderByKey(topic + "-drain");
      }
      drain(topic, consumers, megabytes * 1_000_000L / size, warmup, duration, measurement);
    } finally {
      Topics.delete(topic);
    }
  }

  private static double firstRecord(String topic, String group) throws Exception {
    startAtTheBeginning(group);
    try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group)) {
      long start = System.nanoTime();
      consumer.subscribe(List.of(topic));
      while (consumer.poll(Duration.ofMillis(50)).isEmpty()) {
        if ((System.nanoTime() - start) / 1e9 > FIRST_LIMIT_S) {
          throw new IllegalStateException("no record within " + FIRST_LIMIT_S + " s");
        }
      }
      return (System.nanoTime() - start) / 1e9;
    }
  }

  private static void drain(
      String topic, int consumers, long total, int warmup, int duration, Measurement measurement)
      throws Exception {
    String group = topic + "-drain";
    startAtTheBeginning(group);
    AtomicLong seen = new AtomicLong();
    AtomicBoolean isStopping = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(consumers);
    List<Future<?>> members = new ArrayList<>();
    for (int i = 0; i < consumers; i++) {
      members.add(
          threads.submit(() -> {
            try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group)) {
              consumer.subscribe(List.of(topic));
              while (!isStopping.get()) {
                seen.addAndGet(consumer.poll(Duration.ofMillis(100)).count());
              }
            }
          }));
    }
    // Members of Apache Kafka wait for their partitions for the time of a heartbeat.
    for (int tenth = 0; tenth < FIRST_LIMIT_S * 10 && seen.get() == 0; tenth++) {
      Thread.sleep(100);
    }
    Thread.sleep(warmup * 1000L);
    MeasuredProcess.Window window = new MeasuredProcess.Window();
    long before = seen.get();
    // The end of the log would be counted as waiting.
    for (int tenth = 0; tenth < duration * 10 && seen.get() < total * 0.95; tenth++) {
      Thread.sleep(100);
    }
    long records = seen.get() - before;
    double wall = window.close(measurement);
    isStopping.set(true);
    threads.shutdown();
    for (Future<?> member : members) {
      member.get();
    }
    measurement.put("records_per_s", records / wall);
    measurement.put("broker_cpu_us_per_record", measurement.get("broker_cpu_s") * 1e6 / records);
  }

  static void startAtTheBeginning(String group) throws Exception {
    set(group, "share.auto.offset.reset", "earliest");
  }

  private static void orderByKey(String group) throws Exception {
    try {
      set(group, "ritsem.key.order.enable", "true");
    } catch (ExecutionException e) {
      System.err.println("    without order by key: " + e.getCause().getMessage());
    }
  }

  private static void set(String group, String name, String value) throws Exception {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", Parameters.bootstrap());
    try (Admin admin = Admin.create(properties)) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, group),
                  List.of(
                      new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
  }

  static KafkaShareConsumer<byte[], byte[]> consumer(String group) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", Parameters.bootstrap());
    properties.put("group.id", group);
    return new KafkaShareConsumer<>(
        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
