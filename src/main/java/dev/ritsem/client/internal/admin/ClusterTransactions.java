package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Responses;
import dev.ritsem.wire.routing.Retries;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.internals.AbortTransactionHandler;
import org.apache.kafka.clients.admin.internals.AllBrokersStrategy.BrokerKey;
import org.apache.kafka.clients.admin.internals.DescribeProducersHandler;
import org.apache.kafka.clients.admin.internals.DescribeTransactionsHandler;
import org.apache.kafka.clients.admin.internals.FenceProducersHandler;
import org.apache.kafka.clients.admin.internals.ListTransactionsHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.utils.internals.LogContext;

/** The admin operations on transactions, at coordinators and leaders. */
public final class ClusterTransactions {
  private static final LogContext LOG = new LogContext();

  /** The time-out of the transactional id until its next producer sets its own. */
  private static final int FENCING_TIMEOUT_MS = 60_000;

  private final ClusterClient cluster;
  private final Retries retries;

  public ClusterTransactions(AdminConnection connection) {
    this.cluster = connection.cluster();
    this.retries = connection.retries();
  }

  /** Each broker knows the transactional ids that it coordinates. */
  public CompletionStage<Map<Integer, List<TransactionListing>>> list(
      ListTransactionsOptions options) {
    return retries.run(
        "Listing transactions", () -> cluster.atAll(broker -> listAt(broker, options)));
  }

  /** Retries each broker alone. */
  public CompletionStage<Map<Integer, CompletionStage<List<TransactionListing>>>> listByBroker(
      ListTransactionsOptions options) {
    return retries.run(
        "Listing brokers",
        () ->
            cluster.atEach(broker ->
                retries.run(
                    "Listing the transactions of broker " + broker,
                    () -> listAt(broker, options))));
  }

  private CompletionStage<List<TransactionListing>> listAt(
      BrokerId broker, ListTransactionsOptions options) {
    BrokerKey key = new BrokerKey(OptionalInt.of(broker.value()));
    return cluster
        .at(broker, List.of(key), new ListTransactionsHandler(options, LOG))
        .thenApply(listed ->
            listed.all().values().stream()
                .flatMap(own -> own.stream())
                .sorted(Comparator.comparing(TransactionListing::transactionalId))
                .toList());
  }

  public CompletionStage<TransactionDescription> describe(String transactionalId) {
    return retries.run(
        "Describing transactional id " + transactionalId,
        () ->
            cluster.atTransactionCoordinator(
                transactionalId, new DescribeTransactionsHandler(LOG)));
  }

  /** The producers that a replica knows; without a broker that of the leader. */
  public CompletionStage<List<ProducerState>> describeProducers(
      TopicPartition partition, OptionalInt brokerId) {
    DescribeProducersOptions options = new DescribeProducersOptions();
    brokerId.ifPresent(options::brokerId);
    return retries.run(
        "Describing the producers of " + partition,
        () ->
            replica(partition, brokerId)
                .thenCompose(broker ->
                    cluster.at(
                        broker, List.of(partition), new DescribeProducersHandler(options, LOG)))
                .thenApply(ClusterTransactions::sorted));
  }

  private static List<ProducerState> sorted(
      Responses<TopicPartition, PartitionProducerState> producers) {
    return producers.all().values().stream()
        .flatMap(own -> own.activeProducers().stream())
        .sorted(Comparator.comparingLong(ProducerState::producerId))
        .toList();
  }

  private CompletionStage<BrokerId> replica(TopicPartition partition, OptionalInt brokerId) {
    return cluster
        .metadata(List.of(partition.topic()))
        .thenApply(metadata -> {
          BrokerId leader = ClusterClient.leader(metadata, partition);
          if (brokerId.isPresent() && metadata.brokers().find(brokerId.getAsInt()) == null) {
            throw new BrokerNotAvailableException("there is no broker " + brokerId.getAsInt());
          }
          return brokerId.isPresent() ? new BrokerId(brokerId.getAsInt()) : leader;
        });
  }

  /** A producer that initialises the same id ends what the one before has begun. */
  public CompletionStage<Done> terminate(String transactionalId) {
    return retries.run(
        "Terminating the transaction of " + transactionalId,
        () ->
            cluster
                .atTransactionCoordinator(
                    transactionalId,
                    new FenceProducersHandler(new FenceProducersOptions(), LOG, FENCING_TIMEOUT_MS))
                .thenApply(fenced -> Done.getInstance()));
  }

  public CompletionStage<Done> abort(AbortTransactionSpec transaction) {
    TopicPartition partition = transaction.topicPartition();
    return retries.run(
        "Aborting a transaction in " + partition,
        () ->
            cluster
                .atLeader(partition, new AbortTransactionHandler(transaction, LOG))
                .thenApply(aborted -> Done.getInstance()));
  }
}
