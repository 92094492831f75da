package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorRuntime;
import dev.ritsem.broker.coordinator.CoordinatorSettings;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.ProducerIds;
import dev.ritsem.broker.coordinator.TransactionEnds;
import dev.ritsem.broker.coordinator.transaction.CommitGate;
import dev.ritsem.broker.coordinator.transaction.MarkerSender;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.coordinator.transaction.TransactionMeters;
import dev.ritsem.broker.coordinator.transaction.TransactionRequest;
import dev.ritsem.broker.coordinator.transaction.TransactionSettings;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachine;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachineFactory;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.group.TxnOffsetCommitHandler;
import dev.ritsem.broker.server.handler.transaction.AddOffsetsToTxnHandler;
import dev.ritsem.broker.server.handler.transaction.AddPartitionsToTxnHandler;
import dev.ritsem.broker.server.handler.transaction.DescribeTransactionsHandler;
import dev.ritsem.broker.server.handler.transaction.EndTxnHandler;
import dev.ritsem.broker.server.handler.transaction.InitProducerIdHandler;
import dev.ritsem.broker.server.handler.transaction.ListTransactionsHandler;
import dev.ritsem.broker.server.handler.transaction.WriteTxnMarkersHandler;
import dev.ritsem.broker.server.transaction.AddPartitionsToTxnSender;
import dev.ritsem.broker.server.transaction.WriteTxnMarkersSender;
import dev.ritsem.wire.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/** Transactions and producer ids. */
public final class TransactionFeature implements Feature {
  /** How long a change of a transaction may wait for its replicas: as long as one of a group. */
  private static final int APPEND_TIMEOUT_MS = 5_000;

  /** As in Kafka: time for the coordinator to abort a transaction at its time-out. */
  private static final Duration LATE_GRACE = Duration.ofMinutes(5);

  private final GroupFeature groups;
  private @Nullable TransactionVerifier verifier;
  private @Nullable CommitGate commits;

  /**
   * @param groups commit offsets in transactions
   */
  public TransactionFeature(GroupFeature groups) {
    this.groups = groups;
  }

  /** Verifies partitions with a transaction's coordinator, on any broker. */
  TransactionVerifier verifier() {
    return Objects.requireNonNull(verifier, "the transaction coordinator has not started");
  }

  CommitGate commits() {
    return Objects.requireNonNull(commits, "the transaction coordinator has not started");
  }

  /**
   * The age from which an open transaction is late, because its coordinator should have ended it.
   */
  long lateAfterMs(Settings settings) {
    return settings.get(TransactionSettings.MAX_TIMEOUT_MS) + LATE_GRACE.toMillis();
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(TransactionSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    TransactionSettings settings = TransactionSettings.of(node.settings());
    CoordinatorTopic topic = topic(node.settings(), node.cluster().voters());
    TransactionEnds ends =
        new TransactionEnds(node.replicas(), groups.started().coordinators(), node.clock());
    WriteTxnMarkersSender markers =
        new WriteTxnMarkersSender(
            node.system(),
            node.images(),
            node.cluster().brokers(),
            node.controller(),
            node.clock(),
            ActorDispatchers.eventLoop(0));
    node.shutdown().onSystemLeft(() -> List.of(markers.actor()));
    CoordinatorRuntime<TransactionEvent, TransactionRequest, TransactionStateMachine> runtime =
        runtime(node, settings, topic, markers);
    node.shutdown().onUnbind("transactions", runtime::close);
    ProducerIds producerIds =
        new ProducerIds(
            node.controller(), () -> ProducerIdsImage.of(node.images().current()).lowestUsable());
    TransactionCoordinator transactions =
        new TransactionCoordinator(
            runtime,
            producerIds::next,
            producerIds::lowestUsable,
            node.clock(),
            node.timers(),
            groups.patterns());
    commits = transactions.commits();
    markers.reportTo(transactions);
    CoordinatorLocator locator = node.coordinatorLocator(topic);
    node.handlers().addCoordinators(CoordinatorType.TRANSACTION, locator);
    TransactionVerifier verifying = new AddPartitionsToTxnSender(locator, node.cluster().brokers());
    verifier = verifying;
    node.handlers()
        .add(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdHandler(producerIds, transactions))
        .add(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            new AddPartitionsToTxnHandler(transactions, node.images()))
        .add(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            new AddOffsetsToTxnHandler(
                transactions, groups.started().groups(), groups.started().locator()))
        .add(
            ApiKeys.TXN_OFFSET_COMMIT,
            new TxnOffsetCommitHandler(
                groups.started().groups(),
                node.images(),
                new PartitionLookup(node.replicas(), node.images()),
                verifying))
        .add(ApiKeys.END_TXN, new EndTxnHandler(transactions))
        .add(ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(ends))
        .add(ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(transactions))
        .add(ApiKeys.LIST_TRANSACTIONS, new ListTransactionsHandler(transactions));
  }

  private static CoordinatorRuntime<TransactionEvent, TransactionRequest, TransactionStateMachine>
      runtime(
          NodeContext node,
          TransactionSettings settings,
          CoordinatorTopic topic,
          MarkerSender markers) {
    TransactionMeters meters = new TransactionMeters(node.metrics());
    return CoordinatorRuntime.start(
        node.system(),
        "transactional ids",
        node.coordinatorParts(MemoryUse.TRANSACTIONS),
        new CoordinatorSettings(
            topic,
            Compression.NONE,
            TransactionSettings.TOPIC.loadBufferBytes(node.settings()),
            APPEND_TIMEOUT_MS),
        new TransactionRecordFormat(),
        epoch -> new TransactionStateMachineFactory(settings, markers, meters, epoch));
  }

  CoordinatorTopic topic(Settings settings, int voters) {
    return TransactionSettings.TOPIC.topic(settings, voters);
  }
}
