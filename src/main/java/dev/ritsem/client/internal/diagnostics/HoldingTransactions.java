package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.internals.AllBrokersStrategy.BrokerKey;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.clients.admin.internals.DescribeProducersHandler;
import org.apache.kafka.clients.admin.internals.DescribeTransactionsHandler;
import org.apache.kafka.clients.admin.internals.ListTransactionsHandler;
import org.apache.kafka.common.TopicPartition;

/** Finds out which transactions hold the readers of partitions. Thread-safe. */
final class HoldingTransactions {
  /** Partitions of one reading: a transaction holds many of them, and a few name it. */
  private static final int PARTITIONS_MAX = 50;

  /** No further partition or transaction of a broker is read after this time. */
  private static final long READING_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final ClusterReader reader;
  private final Clock clock;

  private record Transaction(String id, long startMs, long timeoutMs) {}

  HoldingTransactions(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
  }

  /** The first open transaction of each partition; missing if its leader does not name one. */
  CompletionStage<Map<TopicPartition, HoldingTransaction>> read(
      ClusterState state, Collection<TopicPartition> partitions) {
    return producers(state, partitions.stream().limit(PARTITIONS_MAX).toList())
        .thenCompose(first ->
            transactions(
                    state,
                    first.values().stream()
                        .map(ProducerState::producerId)
                        .collect(Collectors.toSet()))
                .thenApply(known -> joined(first, known)));
  }

  private Map<TopicPartition, HoldingTransaction> joined(
      Map<TopicPartition, ProducerState> first, Map<Long, Transaction> known) {
    long now = clock.nowMs();
    Map<TopicPartition, HoldingTransaction> open = new HashMap<>();
    first.forEach((partition, producer) -> {
      Transaction transaction = known.get(producer.producerId());
      // What the producer wrote last is no start, but the transaction is at least that old.
      long startMs = transaction == null ? producer.lastTimestamp() : transaction.startMs();
      long ageMs = Math.max(0, now - startMs);
      open.put(
          partition,
          new HoldingTransaction(
              partition.topic(),
              partition.partition(),
              producer.currentTransactionStartOffset().orElse(0),
              producer.producerId(),
              transaction == null ? null : transaction.id(),
              startMs <= 0 ? null : TimeUnit.MILLISECONDS.toSeconds(ageMs),
              transaction == null || startMs <= 0
                  ? null
                  : TimeUnit.MILLISECONDS.toSeconds(Math.max(0, transaction.timeoutMs() - ageMs))));
    });
    return open;
  }

  private CompletionStage<Map<TopicPartition, ProducerState>> producers(
      ClusterState state, Collection<TopicPartition> partitions) {
    return ClusterReader.merged(
        state.byLeader(partitions).entrySet().stream()
            .map(led -> producers(led.getKey().value(), led.getValue()))
            .toList());
  }

  /** One partition at a time, because a response has all of its producers. */
  private CompletionStage<Map<TopicPartition, ProducerState>> producers(
      int leader, List<TopicPartition> partitions) {
    return oneByOne(
        partitions,
        partition ->
            reader
                .askOne(
                    leader,
                    List.of(partition),
                    new DescribeProducersHandler(new DescribeProducersOptions(), ClusterReader.LOG))
                .thenApply(HoldingTransactions::first));
  }

  /** Reads each key after the one before, for a limited time, and merges the results. */
  private <T, K, V> CompletionStage<Map<K, V>> oneByOne(
      List<T> keys, Function<T, CompletionStage<Map<K, V>>> read) {
    long begin = clock.nanoTime();
    Map<K, V> found = new HashMap<>();
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (T key : keys) {
      all =
          all.thenCompose(before ->
              clock.nanoTime() - begin > READING_NANOS_MAX
                  ? CompletableFuture.completedFuture(null)
                  : read.apply(key).thenAccept(found::putAll));
    }
    return all.thenApply(done -> found);
  }

  private static Map<TopicPartition, ProducerState> first(
      Map<TopicPartition, PartitionProducerState> producers) {
    Map<TopicPartition, ProducerState> first = new HashMap<>();
    producers.forEach((partition, all) ->
        all.activeProducers().stream()
            .filter(one -> one.currentTransactionStartOffset().isPresent())
            .min(Comparator.comparingLong(one -> one.currentTransactionStartOffset().orElse(0)))
            .ifPresent(one -> first.put(partition, one)));
    return first;
  }

  /** What the coordinators know about the transactions of producers, by the producers' ids. */
  private CompletionStage<Map<Long, Transaction>> transactions(
      ClusterState state, Set<Long> producers) {
    List<CompletionStage<Map<Long, Transaction>>> found = new ArrayList<>();
    for (Broker broker : producers.isEmpty() ? List.<Broker>of() : state.brokers().values()) {
      if (broker.up()) {
        found.add(transactions(broker.id(), producers));
      }
    }
    return ClusterReader.merged(found);
  }

  private CompletionStage<Map<Long, Transaction>> transactions(int broker, Set<Long> producers) {
    return reader
        .askOne(
            broker,
            List.of(new BrokerKey(OptionalInt.of(broker))),
            new ListTransactionsHandler(
                new ListTransactionsOptions().filterProducerIds(producers), ClusterReader.LOG))
        .thenCompose(listed ->
            oneByOne(
                listed.values().stream().flatMap(Collection::stream).toList(),
                one -> describe(broker, one.transactionalId())));
  }

  /** One transaction at a time, because a response has all of its partitions. */
  private CompletionStage<Map<Long, Transaction>> describe(int broker, String transactionalId) {
    return reader
        .askOne(
            broker,
            List.of(CoordinatorKey.byTransactionalId(transactionalId)),
            new DescribeTransactionsHandler(ClusterReader.LOG))
        .thenApply(described -> {
          Map<Long, Transaction> open = new HashMap<>();
          described.forEach((key, one) ->
              one.transactionStartTimeMs()
                  .ifPresent(startMs ->
                      open.put(
                          one.producerId(),
                          new Transaction(key.idValue, startMs, one.transactionTimeoutMs()))));
          return open;
        });
  }
}
