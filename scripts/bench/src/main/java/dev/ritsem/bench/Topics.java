package dev.ritsem.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Topics of the scenarios, and what is written to them. */
final class Topics {
  /** Power of two: payloads are taken in turn. */
  static final int PAYLOADS = 2048;

  private static final int LEADERS_LIMIT_S = 120;

  /** Both brokers are told to remove deleted files after half a second. */
  private static final int REMOVED_MS = 2_000;

  private Topics() {}

  static String fresh(String purpose) {
    return "bench-" + purpose + "-" + Long.toString(System.currentTimeMillis() % 100_000_000L, 36);
  }

  /** Creates the topic and waits until every partition has a leader and all of its replicas. */
  static void create(String topic, int partitions, int replicationFactor) throws Exception {
    begin(topic, partitions, replicationFactor);
    awaitLeaders(topic, partitions, replicationFactor);
    awaitServed(topic, partitions);
  }

  /**
   * Kafka lists a leader before it serves. If it then rejects a producer's first batch and accepts
   * the second, the first is retried as out of order until the delivery timeout.
   */
  private static void awaitServed(String topic, int partitions) {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(topic, index)).toList();
    // Unlike the admin client, a consumer retries if a broker does not know the topic yet.
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Parameters.consumer(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.endOffsets(all, Duration.ofSeconds(LEADERS_LIMIT_S));
    }
  }

  /**
   * Creates the topic and returns with the broker's answer. Of three replicas two must have a
   * record before it is acknowledged.
   *
   * @return {@link System#nanoTime} when the request went out, to a broker that was connected
   */
  static long begin(String topic, int partitions, int replicationFactor) throws Exception {
    NewTopic wanted = new NewTopic(topic, partitions, (short) replicationFactor);
    if (replicationFactor > 2) {
      wanted.configs(Map.of("min.insync.replicas", "2"));
    }
    try (Admin admin = admin()) {
      admin.describeCluster().nodes().get(30, TimeUnit.SECONDS);
      long start = System.nanoTime();
      admin.createTopics(List.of(wanted)).all().get(120, TimeUnit.SECONDS);
      return start;
    }
  }

  /** Id of the node that is the controller at the moment. */
  static int controller() throws Exception {
    try (Admin admin = admin()) {
      return admin.describeMetadataQuorum().quorumInfo().get(30, TimeUnit.SECONDS).leaderId();
    }
  }

  static void awaitLeaders(String topic, int partitions, int replicationFactor)
      throws InterruptedException {
    long start = System.nanoTime();
    while ((System.nanoTime() - start) / 1e9 < LEADERS_LIMIT_S) {
      WireClient.Metadata metadata = WireClient.anyMetadata(topic);
      if (metadata != null && metadata.isComplete(partitions, replicationFactor)) {
        return;
      }
      Thread.sleep(10);
    }
    throw new IllegalStateException("no full set of leaders for " + topic);
  }

  /** Deletes the topic, and gives its files time to go: what comes next then gets their memory. */
  static void delete(String topic) {
    try (Admin admin = admin()) {
      admin.deleteTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
      if (Parameters.environment("LABEL", "").startsWith("ritsem")) {
        command("--purge", "--if-exists", "--topic", topic);
      }
      Thread.sleep(REMOVED_MS);
    } catch (Exception e) {
      System.err.println("could not delete " + topic + ": " + e);
    }
  }

  /** Runs {@code ritsem topics}, for what Kafka's clients cannot do. */
  static void command(String... options) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Parameters.environment("BENCH_LAUNCHER", "scripts/ritsem"),
                "topics",
                "--bootstrap-server",
                Parameters.environment("BOOTSTRAP", "")));
    command.addAll(List.of(options));
    ManyTopicsScenario.run(command);
  }

  /** Writes about so many megabytes of values, without keys. */
  static void fill(Properties producer, String topic, int size, int megabytes) {
    fill(producer, topic, size, megabytes, 0);
  }

  /** Writes about so many megabytes of values, with so many different keys in turn. */
  static void fill(Properties producer, String topic, int size, int megabytes, int keys) {
    byte[][] payloads = payloads(size, PAYLOADS);
    long count = megabytes * 1_000_000L / size;
    try (KafkaProducer<byte[], byte[]> to =
        new KafkaProducer<>(producer, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (long i = 0; i < count; i++) {
        byte[] key = keys == 0 ? null : Long.toString(i % keys).getBytes(ISO_8859_1);
        to.send(new ProducerRecord<>(topic, key, payloads[(int) (i & (PAYLOADS - 1))]));
      }
      to.flush();
    }
  }

  /** Text like log lines with random fields: lz4 takes it to about half. */
  static byte[][] payloads(int size, int count) {
    Random random = new Random(7);
    String[] words = {
      "level", "INFO", "service", "checkout", "user", "trace", "status", "200", "region", "cart"
    };
    byte[][] all = new byte[count][];
    for (int i = 0; i < count; i++) {
      StringBuilder line = new StringBuilder("{");
      while (line.length() < size) {
        line.append('"').append(words[random.nextInt(words.length)]).append("\":\"");
        line.append(Long.toString(random.nextLong() >>> 20, 36)).append("\",");
      }
      line.setLength(size);
      all[i] = line.toString().getBytes(ISO_8859_1);
    }
    return all;
  }

  static Admin admin() {
    Properties properties = new Properties();
    properties.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, Parameters.bootstrap());
    return Admin.create(properties);
  }
}
