package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.SlowClients;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TransactionVerification;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.transport.LoopShares;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.jspecify.annotations.Nullable;

/**
 * Appends records. Versions 3 to 13: from 8 on errors name single records (KIP-467), from 10 on
 * they name the leader (KIP-951), from 11 on transactions may get an abortable error, from 12 on
 * the broker adds partitions to transactions (KIP-890), from 13 on topics have ids (KIP-516).
 *
 * <p>Batches are checked on the connection's event loop and passed to the partitions; the response
 * is sent when the last of them is done. Only the batches of {@link SlowClients}, and those whose
 * schemas have to be looked up or read, wait before that, and those behind them. With acks=0 there
 * is none, and an error closes the connection, because the client would not notice it otherwise.
 */
public final class ProduceHandler implements RequestHandler<ProduceRequestData> {
  private final PartitionLookup partitions;
  private final TransactionVerification verification;
  private final TopicSchemas schemas;
  private final LeaderConfirmation confirmation;
  private final Supplier<Settings> settings;
  private final MemoryBudget memory;
  private final Clock clock;
  private final CompressionTime compression;
  private final SlowClients slow;
  private final ProduceOrder order = new ProduceOrder();

  /**
   * @param brokers confirm the leadership before a sequence conflict is reported
   * @param schemas for topics that demand them of their records
   */
  public ProduceHandler(
      PartitionLookup partitions,
      BrokerClient brokers,
      TransactionVerifier verifier,
      TopicSchemas schemas,
      Supplier<Settings> settings,
      MemoryBudget memory,
      Clock clock) {
    this.partitions = partitions;
    this.verification = new TransactionVerification(verifier);
    this.schemas = schemas;
    this.confirmation = new LeaderConfirmation(partitions, brokers);
    this.settings = settings;
    this.memory = memory;
    this.clock = clock;
    this.compression = CompressionTime.onEventLoop(clock);
    this.slow = new SlowClients(clock);
  }

  @Override
  public void handle(ProduceRequestData request, RequestContext context, Reply reply) {
    ProduceOperation operation =
        new ProduceOperation(
            request, context, reply, partitions, confirmation, verification, schemas, settings);
    Turns turns = new Turns(operation, context);
    order.run(
        new ProduceOrder.Task(
            context, reply, turns::next, operation.mayBeDropped() ? turns::drop : null));
  }

  /** The work on one request. */
  private final class Turns {
    private final ProduceOperation operation;
    private final RequestContext context;
    private final String account;
    private boolean hasWaited;

    Turns(ProduceOperation operation, RequestContext context) {
      this.operation = operation;
      this.context = context;
      this.account = operation.payer();
    }

    /** Rejects all batches of a request that is given up, which needs no turn. */
    void drop() {
      var _ = operation.run(clock.nowMs(), compression, PeakMemory.uncharged(), () -> false);
    }

    @Nullable CompletionStage<?> next() {
      ScheduledExecutorService loop = context.connection().eventLoop();
      if (!hasWaited && slow.contain(loop, account)) {
        hasWaited = true;
        return slow.nextTurn(context.connection(), account);
      }
      hasWaited = false;
      long start = clock.nanoTime();
      long sharedBefore = LoopShares.totalNanos(loop);
      try (PeakMemory peak = new PeakMemory(memory.transients(), account)) {
        CompletionStage<?> awaited =
            operation.run(
                clock.nowMs(),
                compression,
                peak,
                () -> clock.nanoTime() - start > SlowClients.TURN_NANOS);
        long now = clock.nanoTime();
        slow.worked(account, start, now);
        long shared = LoopShares.totalNanos(loop) - sharedBefore;
        LoopShares.worked(loop, account, now - start - shared, now);
        return awaited;
      }
    }
  }
}
