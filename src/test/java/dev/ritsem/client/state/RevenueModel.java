package dev.ritsem.client.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ritsem.client.state.RevenueService.Customer;
import dev.ritsem.client.state.RevenueService.Invoice;
import dev.ritsem.client.state.RevenueService.Order;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes the input of a {@link RevenueService} and checks its output, both with Apache Kafka's
 * clients.
 */
public final class RevenueModel implements AutoCloseable {
  private static final int CUSTOMERS = 12;
  private static final long WINDOW_MS = RevenueService.WINDOW.toMillis();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final RevenueService service;
  private final Topic<String, Order> orders;
  private final String bootstrap;
  private final Random random;
  private final KafkaProducer<String, byte[]> producer;
  private final List<Future<?>> sent = new ArrayList<>();
  private final List<Invoice> invoices = new ArrayList<>();
  private final Map<Minute, Long> sums = new HashMap<>();
  private long eventTimeMs = Duration.ofDays(1).toMillis();

  private record Minute(String customer, long number) {}

  /** Writes the table of customers. */
  public RevenueModel(RevenueService service, String bootstrap, long seed) {
    this.service = service;
    this.orders = service.orders();
    this.bootstrap = bootstrap;
    this.random = Seeds.random(seed);
    this.producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", bootstrap),
            new StringSerializer(),
            new ByteArraySerializer());
    Topic<String, Customer> customers = service.customers();
    for (int customer = 0; customer < CUSTOMERS; customer++) {
      send(customers, name(customer), new Customer(price(customer)), 0);
    }
    flush();
  }

  private static String name(int customer) {
    return "customer-" + customer;
  }

  private static long price(int customer) {
    return 100L + customer;
  }

  /** Sends a few orders, which are up to a minute out of order. */
  public void sendOrders() {
    for (int left = 1 + random.nextInt(8); left > 0; left--) {
      eventTimeMs += random.nextInt(20_000);
      long atMs = eventTimeMs - random.nextLong(WINDOW_MS);
      int customer = random.nextInt(CUSTOMERS);
      sums.merge(new Minute(name(customer), atMs / WINDOW_MS), order(customer, atMs), Long::sum);
    }
  }

  private long order(int customer, long atMs) {
    Order order = new Order(invoices.size(), name(customer), 1L + random.nextInt(1_000));
    send(orders, service.rekeyed() ? "order-" + order.id() : order.customer(), order, atMs);
    long cents = order.units() * price(customer);
    invoices.add(new Invoice(order.id(), cents));
    return cents;
  }

  private <V> void send(Topic<String, V> topic, String key, V value, long atMs) {
    sent.add(
        producer.send(
            new ProducerRecord<>(
                topic.name(),
                null,
                atMs,
                key,
                topic.values().serializer().serialize(topic.name(), value))));
  }

  private void flush() {
    sent.forEach(record -> assertThat(record).succeedsWithin(TIMEOUT));
    sent.clear();
  }

  /**
   * Waits until all orders are processed, closes their windows with much later orders, and waits
   * for the sums.
   */
  public void closeWindows() {
    flush();
    read(service.invoices(), "read_committed", invoices.size());
    for (int customer = 0; customer < CUSTOMERS; customer++) {
      order(customer, eventTimeMs + RevenueService.GRACE.toMillis() + 2 * WINDOW_MS);
    }
    flush();
    read(service.invoices(), "read_committed", invoices.size());
    read(service.revenue(), "read_committed", sums.size());
  }

  /**
   * Checks that each sum and each invoice was committed exactly once. All instances must have
   * stopped.
   */
  public void verify() {
    assertThat(read(service.revenue(), "read_committed", 0))
        .as("the sums")
        .map(sum -> Map.entry(new Minute(sum.key(), sum.timestamp() / WINDOW_MS), sum.value()))
        .containsExactlyInAnyOrderElementsOf(sums.entrySet());
    assertThat(read(service.invoices(), "read_committed", 0))
        .as("the invoices")
        .map(ConsumerRecord::value)
        .containsExactlyInAnyOrderElementsOf(invoices);
  }

  /** The number of invoices in aborted transactions, after {@link #verify}. */
  int abortedInvoices() {
    return read(service.invoices(), "read_uncommitted", 0).size() - invoices.size();
  }

  /** Whether compaction has removed the first record of each changelog partition. */
  boolean isChangelogCompacted() {
    return read(Topic.ofBytes(service.changelog()), "read_uncommitted", 1).stream()
        .noneMatch(record -> record.offset() == 0);
  }

  /** Reads to the current end, and on until there are enough records. */
  private <K, V> List<ConsumerRecord<K, V>> read(Topic<K, V> topic, String isolation, int atLeast) {
    try (KafkaConsumer<K, V> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                bootstrap,
                "isolation.level",
                isolation,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                50,
                "enable.metrics.push",
                false),
            topic.keys().deserializer(),
            topic.values().deserializer())) {
      consumer.assign(
          IntStream.range(0, RevenueService.PARTITIONS)
              .mapToObj(partition -> new TopicPartition(topic.name(), partition))
              .toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      List<ConsumerRecord<K, V>> records = new ArrayList<>();
      await()
          .dontCatchUncaughtExceptions()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            assertThat(records.size())
                .as("records in " + topic.name())
                .isGreaterThanOrEqualTo(atLeast);
            ends.forEach((partition, end) ->
                assertThat(consumer.position(partition)).isGreaterThanOrEqualTo(end));
          });
      return records;
    }
  }

  @Override
  public void close() {
    producer.close(TIMEOUT);
  }
}
