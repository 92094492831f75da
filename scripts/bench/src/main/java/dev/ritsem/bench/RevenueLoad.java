package dev.ritsem.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.bench.Revenue.Order;
import dev.ritsem.bench.Revenue.Total;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * The input of a {@link Revenue} application, and the check that every result is correct and
 * arrives once.
 */
final class RevenueLoad implements AutoCloseable {
  private static final long WINDOW_MS = Revenue.WINDOW.toMillis();

  private final String input;
  private final KafkaProducer<String, Order> producer;
  private final KafkaConsumer<String, Total> consumer;
  private final SplittableRandom random = new SplittableRandom(7);
  private final String[] keys;
  private final int[] keyOfPartition;

  /** The totals of the current window, by key number. */
  private final Total[] open;

  /** The closed windows whose result has not arrived. */
  private final Map<Slot, Total> outstanding = new HashMap<>();

  private final Map<Integer, Long> lastOutputNanos = new HashMap<>();
  private final Map<Long, Long> closedNanos = new HashMap<>();
  private long longestGapNanos;
  private long longestDelayNanos;
  private long sent;

  /** Event time runs faster than the clock, so it starts in the past. */
  private long window = (System.currentTimeMillis() - Duration.ofHours(12).toMillis()) / WINDOW_MS;

  private record Slot(String key, long window) {}

  RevenueLoad(String application, int partitions, int keyCount) throws Exception {
    input = application + "-in";
    String output = application + "-out";
    Topics.create(input, partitions, 1);
    Topics.create(output, partitions, 1);
    keys = IntStream.range(0, keyCount).mapToObj(key -> "customer-" + key).toArray(String[]::new);
    keyOfPartition =
        IntStream.range(0, partitions).map(index -> keyIn(index, partitions)).toArray();
    open = new Total[keyCount];
    Arrays.fill(open, Revenue.NONE);
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                Parameters.bootstrap(),
                "transactional.id",
                input,
                "batch.size",
                65_536,
                "linger.ms",
                100),
            new StringSerializer(),
            Revenue.ORDERS.serializer());
    producer.initTransactions();
    producer.beginTransaction();
    Properties committed = Parameters.consumer();
    committed.put("isolation.level", "read_committed");
    consumer =
        new KafkaConsumer<>(committed, new StringDeserializer(), Revenue.TOTALS.deserializer());
    consumer.assign(
        IntStream.range(0, partitions)
            .mapToObj(index -> new TopicPartition(output, index))
            .toList());
  }

  private int keyIn(int partition, int partitions) {
    return IntStream.range(0, keys.length)
        .filter(key ->
            Utils.toPositive(Utils.murmur2(keys[key].getBytes(UTF_8))) % partitions == partition)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("too few keys for all partitions"));
  }

  /** Fills a window, and closes it with one record of the next window in each partition. */
  void writeWindow(int records) {
    for (int i = 0; i < records; i++) {
      send(random.nextInt(keys.length), i * WINDOW_MS / records);
    }
    for (int key = 0; key < keys.length; key++) {
      if (open[key].orders() > 0) {
        outstanding.put(new Slot(keys[key], window), open[key]);
      }
    }
    Arrays.fill(open, Revenue.NONE);
    window++;
    for (int key : keyOfPartition) {
      send(key, 0);
    }
    producer.flush();
  }

  private void send(int key, long offsetMs) {
    Order order = new Order(sent++, "product-" + random.nextInt(1000), random.nextInt(10_000));
    open[key] = open[key].plus(order);
    producer.send(
        new ProducerRecord<>(input, null, window * WINDOW_MS + offsetMs, keys[key], order));
  }

  /** Makes everything that was written visible at once. Fails if a record was not stored. */
  void commit() {
    closedNanos.put(window - 1, System.nanoTime());
    producer.commitTransaction();
    producer.beginTransaction();
  }

  /** Waits for some results and verifies them. */
  void poll(Duration limit) {
    for (ConsumerRecord<String, Total> result : consumer.poll(limit)) {
      Slot slot = new Slot(result.key(), result.timestamp() / WINDOW_MS);
      Total expected = outstanding.remove(slot);
      if (!result.value().equals(expected)) {
        throw new IllegalStateException(
            slot + ": expected " + expected + ", got " + result.value());
      }
      long now = System.nanoTime();
      longestDelayNanos =
          Math.max(longestDelayNanos, now - closedNanos.getOrDefault(slot.window(), now));
      Long last = lastOutputNanos.put(result.partition(), now);
      longestGapNanos = Math.max(longestGapNanos, last == null ? 0 : now - last);
    }
  }

  int outstanding() {
    return outstanding.size();
  }

  /** The longest time between two results of one partition, since the previous call. */
  double takeLongestGapSeconds() {
    double seconds = longestGapNanos / 1e9;
    longestGapNanos = 0;
    return seconds;
  }

  /** The longest time from a commit to a result of its last window, since the previous call. */
  double takeLongestDelaySeconds() {
    double seconds = longestDelayNanos / 1e9;
    longestDelayNanos = 0;
    return seconds;
  }

  @Override
  public void close() {
    // A graceful close would spend a request timeout on the last, empty transaction.
    producer.close(Duration.ZERO);
    consumer.close();
  }
}
