package dev.ritsem.node.internal.feature;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.keyindex.ReadKeyHandler;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.record.DeleteRecordsHandler;
import dev.ritsem.broker.server.handler.record.FetchHandler;
import dev.ritsem.broker.server.handler.record.FetchSettings;
import dev.ritsem.broker.server.handler.record.ListOffsetsHandler;
import dev.ritsem.broker.server.handler.record.OffsetForLeaderEpochHandler;
import dev.ritsem.broker.server.handler.record.ProduceHandler;
import dev.ritsem.broker.server.handler.transaction.DescribeProducersHandler;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;

/** Producing, fetching and deleting records. */
public final class RecordFeature implements Feature {
  /** One can hold a batch, a decompressed record and an encoded page on the heap. */
  private static final int KEY_READER_BYTES = 16 << 20;

  private final TransactionFeature transactions;
  private final RegistryFeature registry;
  private final Function<NodeContext, Executor> keyReaders;

  /**
   * @param transactions verify transactional batches
   * @param registry has the schemas that topics demand
   * @param keyReaders provides the threads for reads by key
   */
  public RecordFeature(
      TransactionFeature transactions,
      RegistryFeature registry,
      Function<NodeContext, Executor> keyReaders) {
    this.transactions = transactions;
    this.registry = registry;
    this.keyReaders = keyReaders;
  }

  /** A bounded pool, so that reads by key cannot starve the threads that flush logs. */
  static Executor dedicatedKeyReaders(NodeContext node) {
    int threads = keyReaderCount(OperationLimit.KEY_PAGES.bytes());
    ExecutorService pool = IdleThreads.of("ritsem-key-reads", threads);
    node.shutdown().onEnd(pool::shutdown);
    return pool;
  }

  /** Two to four, as many as fit into so many bytes. */
  static int keyReaderCount(long bytes) {
    return (int) Math.max(2, Math.min(4, bytes / KEY_READER_BYTES));
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(FetchSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    node.handlers()
        .calls()
        .addAsync(
            RitsemCalls.VERIFY_REPLICAS,
            (request, caller) -> node.replicas().verify(request.topic(), request.start()));
    PartitionLookup partitions = new PartitionLookup(node.replicas(), node.images());
    BrokerClient followers = node.cluster().brokers().withOwnConnections();
    LeaderConfirmation confirmation = new LeaderConfirmation(partitions, followers);
    node.handlers()
        .calls()
        .add(RitsemCalls.CONFIRM_LEADER, confirmation::answer)
        .addRead(
            RitsemCalls.READ_KEY,
            KeyRead::topic,
            new ReadKeyHandler(
                    partitions,
                    confirmation,
                    keyReaders.apply(node),
                    keyReaderCount(OperationLimit.KEY_PAGES.bytes()),
                    OperationLimit.LOCATED_PAGES.bytes())
                ::read);
    FetchHandler fetch =
        new FetchHandler(
            partitions,
            FetchSettings.of(node.settings()),
            node.blockingReadsInTurn(),
            node.memory(),
            node.clock(),
            node.machine().sources().random());
    node.metrics().add(fetch.metrics());
    node.handlers()
        .add(
            ApiKeys.PRODUCE,
            new ProduceHandler(
                partitions,
                followers,
                transactions.verifier(),
                registry.schemas(),
                node.configuration().effective(),
                node.memory(),
                node.clock()))
        .add(ApiKeys.FETCH, fetch)
        .add(
            ApiKeys.LIST_OFFSETS,
            new ListOffsetsHandler(partitions, node.blockingReads(), node.clock()::nanoTime))
        .add(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(partitions))
        .add(ApiKeys.DELETE_RECORDS, new DeleteRecordsHandler(partitions))
        .add(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(partitions));
  }
}
