package dev.ritsem.client.internal.browse;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The source of record searches in one cluster. Thread-safe. */
public final class RecordBrowser {
  /** Shared by all searches, because it remembers which brokers do not respond. */
  private final ClusterReader reader;

  private final Function<String, Executor> decoders;
  private final Clock clock;

  /**
   * @param any the broker to ask for metadata
   * @param threads decode and filter the records
   */
  public RecordBrowser(BrokerClient brokers, BrokerId any, Executor threads, Clock clock) {
    this(brokers, any, threads, user -> threads, clock);
  }

  /**
   * The same within a node.
   *
   * @param threads receive the responses of brokers, so they should not be those of the decoders
   * @param decoders decode and filter the records of a user's pages
   */
  public RecordBrowser(
      BrokerClient brokers,
      BrokerId any,
      Executor threads,
      Function<String, Executor> decoders,
      Clock clock) {
    this.reader = new ClusterReader(brokers, any, threads);
    this.decoders = decoders;
    this.clock = clock;
  }

  /**
   * Creates a search without starting it.
   *
   * @param schemas decodes keys and values; null without a schema registry
   */
  public RecordSearch search(
      RecordSearch.Query query, @Nullable SchemaDecoder schemas, Timers timers) {
    return new RecordSearch(reader, query, schemas, clock, timers);
  }

  /** The threads that decode and filter the records of a user's pages. */
  public Executor threadsOf(String user) {
    return decoders.apply(user);
  }

  /**
   * Creates the search for one page without starting it.
   *
   * @param user of the node, in whose turn the leaders read and search by time
   * @param threads pass their tasks to {@link #threadsOf} that user
   */
  public RecordPager pager(
      String user,
      ClusterState state,
      PageQuery query,
      @Nullable SchemaDecoder schemas,
      Timers timers,
      Executor threads) {
    return new RecordPager(
        reader.forUser(user).continuingOn(threads), state, query, schemas, clock, timers, threads);
  }
}
