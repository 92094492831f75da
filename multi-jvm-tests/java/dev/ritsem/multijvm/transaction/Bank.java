package dev.ritsem.multijvm.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.Reachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Transfers between accounts: an order is one record, and its result are two, a debit and a credit,
 * mostly in different partitions. With all faults, every order must be executed completely and
 * exactly once, and the total amount must stay the same.
 */
final class Bank {
  private static final int ACCOUNTS = 50;
  private static final int AMOUNT_MAX = 1_000;

  private final Reachable nodes;
  private final TransactionalTopic orders;
  private final TransactionalTopic entries;
  private final TransactionalTopic credits;
  private final CommittedWork work;
  private final Random random;
  private int ordered;

  /** An order, as the text of a record: who pays whom how much. */
  private record Order(int id, int from, int to, int amount) {
    static Order parse(byte[] text) {
      int[] fields =
          Arrays.stream(new String(text, UTF_8).split(" ", -1))
              .mapToInt(Integer::parseInt)
              .toArray();
      return new Order(fields[0], fields[1], fields[2], fields[3]);
    }

    String text() {
      return id + " " + from + " " + to + " " + amount;
    }

    String debit() {
      return id + " " + from + " " + -amount;
    }

    String credit() {
      return id + " " + to + " " + amount;
    }
  }

  private Bank(Reachable nodes, String name, int partitions, long seed, boolean splitsEntries) {
    this.nodes = nodes;
    this.orders = TransactionalTopic.createReplicated(nodes, name + "-orders", partitions);
    this.entries = TransactionalTopic.createReplicated(nodes, name + "-entries", partitions);
    this.credits =
        splitsEntries
            ? TransactionalTopic.createReplicated(nodes, name + "-credits", partitions)
            : entries;
    this.work = new CommittedWork(nodes, name, orders);
    this.random = new Random(seed);
  }

  static Bank open(Reachable nodes, String name, int partitions, long seed) {
    return new Bank(nodes, name, partitions, seed, /* splitsEntries= */ false);
  }

  /** One that books its credits in a topic of their own. */
  static Bank openWithTwoLedgers(Reachable nodes, String name, int partitions, long seed) {
    return new Bank(nodes, name, partitions, seed, /* splitsEntries= */ true);
  }

  /**
   * A restored cluster has a beginning of each partition, and has booked exactly the orders before
   * its group's offsets.
   *
   * @return how many those are
   */
  int auditRestored(Reachable restored, Map<TopicPartition, List<String>> originals) {
    Map<TopicPartition, OffsetAndMetadata> offsets;
    try (Admin admin = Clients.admin(restored)) {
      offsets =
          Clients.answer(
              admin.listConsumerGroupOffsets(work.group()).partitionsToOffsetAndMetadata());
    }
    Map<String, Integer> wanted = new HashMap<>();
    Map<String, Integer> booked = new HashMap<>();
    records(restored)
        .forEach((partition, records) -> {
          List<String> original = Clients.at(partition, originals);
          if (partition.topic().equals(orders.name())) {
            assertThat(records).as("%s", partition).isEqualTo(original.subList(0, records.size()));
          } else {
            // An open transaction may lie before a committed one. The books show that no other is
            // missing.
            assertThat(records).as("%s", partition).allMatch(Set.copyOf(original)::contains);
          }
          for (String record : records) {
            String[] offsetAndText = record.split("=", 2);
            if (!partition.topic().equals(orders.name())) {
              booked.merge(offsetAndText[1], 1, Integer::sum);
            } else if (Long.parseLong(offsetAndText[0])
                < offsets.getOrDefault(partition, new OffsetAndMetadata(0)).offset()) {
              Order order = Order.parse(offsetAndText[1].getBytes(UTF_8));
              wanted.put(order.debit(), 1);
              wanted.put(order.credit(), 1);
            }
          }
        });
    assertThat(differences(wanted, booked))
        .as("entries that do not match the offsets %s", offsets)
        .isEmpty();
    return wanted.size() / 2;
  }

  /** The committed records of all its partitions in a cluster, each with its offset. */
  Map<TopicPartition, List<String>> records(Reachable cluster) {
    Map<TopicPartition, List<String>> all = new HashMap<>();
    Stream.of(orders, entries, credits)
        .flatMap(topic -> topic.partitions().stream())
        .forEach(partition -> all.put(partition, new ArrayList<>()));
    try (KafkaConsumer<byte[], byte[]> consumer =
            Clients.consumer(
                cluster, Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 20));
        Admin admin = Clients.admin(cluster)) {
      consumer.assign(all.keySet());
      consumer.seekToBeginning(all.keySet());
      var ends =
          Clients.answer(
              admin
                  .listOffsets(
                      all.keySet().stream()
                          .collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest())))
                  .all());
      Deadline deadline = Deadline.in(Duration.ofMinutes(1));
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue().offset())) {
        assertThat(deadline.isOver()).as("a transaction stays open").isFalse();
        consumer
            .poll(Duration.ofMillis(20))
            .forEach(record ->
                Clients.at(new TopicPartition(record.topic(), record.partition()), all)
                    .add(record.offset() + "=" + new String(record.value(), UTF_8)));
      }
    }
    return all;
  }

  CommittedWork work() {
    return work;
  }

  TransactionalTopic entries() {
    return entries;
  }

  /** Gives orders; returns when all are acknowledged. */
  void order(int count) {
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(nodes, Map.of("reconnect.backoff.max.ms", 200))) {
      List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Order order = next();
        records.add(orders.record(order.id() % orders.partitions().size(), order.text()));
      }
      Clients.produce(producer, records);
    }
  }

  private Order next() {
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    return new Order(ordered++, from, to, 1 + random.nextInt(AMOUNT_MAX));
  }

  /** What a clerk of that name does: carry out orders, each with a debit and a credit. */
  Worker.Plan clerk(String transactionalId, Map<String, Object> consumerConfig, int pauseMs) {
    return new Worker.Plan(
        nodes,
        transactionalId,
        work.group(),
        consumerConfig,
        consumer -> consumer.subscribe(List.of(orders.name())),
        this::carryOut,
        pauseMs);
  }

  private List<ProducerRecord<byte[], byte[]>> carryOut(ConsumerRecord<byte[], byte[]> record) {
    Order order = Order.parse(record.value());
    int partitions = entries.partitions().size();
    return List.of(
        entries.record(order.from() % partitions, order.debit()),
        credits.record(order.to() % partitions, order.credit()));
  }

  /** Every order was carried out once, by one debit and one credit, and nothing else was booked. */
  void audit(Supplier<String> seen) {
    work.awaitAll(seen);
    entries.awaitQuiet(seen);
    Map<String, Integer> booked = new HashMap<>();
    long sum = 0;
    for (ConsumerRecord<byte[], byte[]> record : entries.committed()) {
      String entry = new String(record.value(), UTF_8);
      booked.merge(entry, 1, Integer::sum);
      sum += Long.parseLong(entry.substring(entry.lastIndexOf(' ') + 1));
    }
    Map<String, Integer> wanted = new HashMap<>();
    for (int p = 0; p < orders.partitions().size(); p++) {
      for (String text : orders.values(p, IsolationLevel.READ_COMMITTED)) {
        Order order = Order.parse(text.getBytes(UTF_8));
        wanted.put(order.debit(), 1);
        wanted.put(order.credit(), 1);
      }
    }
    assertThat(wanted).as("orders").hasSize(2 * ordered);
    assertThat(differences(wanted, booked)).as("entries that are not there once").isEmpty();
    assertThat(sum).as("money that came from nowhere").isZero();
  }

  private static List<String> differences(
      Map<String, Integer> wanted, Map<String, Integer> booked) {
    Map<String, Integer> all = new HashMap<>(booked);
    wanted.forEach((entry, times) -> all.merge(entry, -times, Integer::sum));
    return all.entrySet().stream()
        .filter(entry -> entry.getValue() != 0)
        .map(entry -> entry.getKey() + ": " + entry.getValue())
        .toList();
  }
}
