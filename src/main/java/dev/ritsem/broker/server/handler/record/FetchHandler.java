package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.delivery.ExpiredRecords;
import dev.ritsem.broker.server.handler.ColdReads;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ReadingTurns;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.message.FetchRequestData;

/**
 * Reads committed records, and waits for them up to the client's maximum wait time. Versions 4 to
 * 18: sessions from 7 on (KIP-227), leader epochs from 9 (KIP-320), divergence from 12, topic ids
 * from 13 (KIP-516), endpoints of leaders from 16 (KIP-951).
 *
 * <p>Only committed records are returned, even if the request has a replica id: brokers replicate
 * over separate connections.
 */
public final class FetchHandler implements RequestHandler<FetchRequestData> {
  /** The part of the response and the waiter of a partition that only the session names. */
  private static final int WAITING_PARTITION_BYTES = 250;

  private final PartitionLookup partitions;
  private final FetchSettings settings;
  private final Clock clock;

  private final FetchSessions sessions;
  private final ExpiredRecords expired;
  private final Function<Partition, FairExecutor> readers;
  private final LongRounds rounds;

  /**
   * @param readers where old records are fetched from the disk, before the event loop sends them
   * @param memory is charged with the sessions
   * @param random where the ids of fetch sessions come from
   */
  public FetchHandler(
      PartitionLookup partitions,
      FetchSettings settings,
      Function<Partition, FairExecutor> readers,
      MemoryBudget memory,
      Clock clock,
      RandomGenerator random) {
    this.partitions = partitions;
    this.settings = settings;
    this.readers = readers;
    this.clock = clock;
    this.rounds = new LongRounds(clock);
    this.expired = new ExpiredRecords(memory.transients(), clock);
    this.sessions = new FetchSessions(settings.sessionsMax(), memory, random, clock);
  }

  /** The metrics of the fetch sessions. */
  public MetricsSource metrics() {
    return sessions;
  }

  @Override
  public void handle(FetchRequestData request, RequestContext context, Reply reply) {
    FetchContext fetch =
        FetchContext.of(request, context.version(), reply.account(), sessions, clock.nowMs());
    if (fetch.incremental()) {
      reply.hold((long) fetch.partitions().size() * WAITING_PARTITION_BYTES);
    }
    String payer = context.payerOf(request, reply);
    FetchOperation operation =
        new FetchOperation(
            request,
            context,
            reply,
            payer,
            partitions,
            expired,
            fetch,
            settings,
            new ColdReads(readers, context.connection(), payer, clock),
            new ReadingTurns(rounds, clock, context.connection(), payer));
    operation.start();
  }
}
