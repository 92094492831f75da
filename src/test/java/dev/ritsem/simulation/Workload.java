package dev.ritsem.simulation;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.simulation.invariant.CommittedLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The clients: producers, a consumer and perhaps a group for each partition that exists. */
final class Workload {
  /** Clients' addresses begin here; brokers' are their ids. */
  static final int FIRST_ADDRESS = 100;

  static final int CLIENTS_PER_PARTITION = 5;

  private final Cluster cluster;
  private final Map<TopicIdPartition, Clients> byPartition = new LinkedHashMap<>();

  /** Above the producer ids that transaction coordinators assign. */
  private long lastProducerId = 1_000_000;

  /** How many sets of clients were started. Each has its own group, since it counts from 1. */
  private int generations;

  private final Set<TopicIdPartition> suspended = new LinkedHashSet<>();
  private final List<Client> open = new ArrayList<>();
  private boolean ending;

  private record Clients(List<SimulatedProducer> producers, PollingConsumer consumer) {
    void end() {
      producers.forEach(SimulatedProducer::stop);
      consumer.settle();
    }
  }

  Workload(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Starts the clients of new partitions. In the end, has consumers with a wrong map read again.
   */
  void update() {
    cluster
        .observer()
        .clientPartitions()
        .forEach(partition -> byPartition.computeIfAbsent(partition.id(), this::start));
    if (ending) {
      cluster.observer().clientPartitions().forEach(partition -> readAgainIfWrong(partition.log()));
    }
  }

  /** As with Kafka, a consumer may get a value whose tombstone expires before it gets there. */
  private void readAgainIfWrong(CommittedLog log) {
    PollingConsumer consumer = Objects.requireNonNull(byPartition.get(log.partition())).consumer();
    if (consumer.offset() >= log.endOffset() && consumer.wrongState(log) != null) {
      consumer.settle();
    }
  }

  private Clients start(TopicIdPartition partition) {
    int generation = generations++;
    ClusterObserver observer = cluster.observer();
    List<SimulatedProducer> producers = new ArrayList<>();
    if (cluster.scenario().keyIndex()) {
      Map<String, Long> seen = new TreeMap<>();
      for (int number = 0; number < 3; number++) {
        producers.add(new KeyedWriter(client(partition, number), ++lastProducerId, seen, observer));
      }
    } else {
      producers.add(new IdempotentProducer(client(partition, 0), ++lastProducerId, observer));
      producers.add(new PipeliningProducer(client(partition, 1), ++lastProducerId, observer));
    }
    if (cluster.scenario().transactions()) {
      producers.add(
          new CommittingProducer(
              client(partition, 2),
              "transactions-" + generation,
              cluster.scenario().groups(),
              observer));
    }
    if (cluster.scenario().groups()) {
      producers.add(new CommittingConsumer(client(partition, 4), "group-" + generation, observer));
    }
    producers.addAll(
        cluster
            .mutation()
            .moreProducers(cluster, () -> client(partition, 2), () -> ++lastProducerId));
    Clients clients = new Clients(producers, new PollingConsumer(client(partition, 3), observer));
    clients.producers().forEach(SimulatedProducer::start);
    clients.consumer().start();
    if (ending) {
      clients.end();
    }
    return clients;
  }

  private Client client(TopicIdPartition partition, int number) {
    Client client =
        new Client(
            FIRST_ADDRESS + CLIENTS_PER_PARTITION * partition.partition() + number,
            cluster,
            partition);
    open.add(client);
    return client;
  }

  /** Closes the clients of a partition, whatever they have in flight. */
  void suspend(TopicIdPartition partition) {
    suspended.add(partition);
    open.stream().filter(client -> client.partition().equals(partition)).forEach(Client::close);
  }

  boolean isSuspended(TopicIdPartition partition) {
    return suspended.contains(partition);
  }

  /** Replaces the closed clients of a partition by new ones. */
  void resume(TopicIdPartition partition) {
    if (suspended.remove(partition)) {
      byPartition.put(partition, start(partition));
    }
  }

  /** The producers send no new records, and the consumers read everything once more. */
  void end() {
    List.copyOf(suspended).forEach(this::resume);
    ending = true;
    byPartition.values().forEach(Clients::end);
  }

  int acknowledged() {
    return byPartition.values().stream()
        .flatMap(clients -> clients.producers().stream())
        .mapToInt(SimulatedProducer::acknowledged)
        .sum();
  }

  /** What the clients of all partitions still have to do. */
  List<String> unfinished() {
    return cluster.observer().clientPartitions().stream()
        .map(partition -> unfinished(partition.log()))
        .filter(Objects::nonNull)
        .toList();
  }

  /** What the clients of a partition still have to do; null if nothing. */
  @Nullable String unfinished(CommittedLog log) {
    Clients clients = Objects.requireNonNull(byPartition.get(log.partition()));
    for (SimulatedProducer producer : clients.producers()) {
      if (!producer.isDone()) {
        return producer.describe();
      }
    }
    if (log.hasOpenTransaction()) {
      return "a transaction has no marker";
    }
    long read = clients.consumer().offset();
    return read < log.endOffset()
        ? "the consumer is at offset " + read
        : clients.consumer().wrongState(log);
  }
}
