package dev.ritsem.client.internal.browse;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.browse.RecordPage.PageRow;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupReader;
import dev.ritsem.client.internal.diagnostics.RecordFetch;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.FetchedBatches;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * A search for one page of records, which merges the partitions by timestamp. A page takes a
 * contiguous offset range from each partition, so adjacent pages have no gaps or repeats even if
 * timestamps are out of order. It holds one page and one fetch, whatever the number of partitions.
 *
 * <p>The caller runs one step at a time, and cancels the search by not running the next.
 */
public final class RecordPager {
  private static final int FETCH_BYTES = 1_000_000;

  /** A search without its partitions and its page. */
  private static final long SEARCH_BYTES = 8_000;

  private static final long PARTITION_BYTES = 150;

  /** Retries per page. After that, the page names the partitions that it could not read. */
  static final int RETRIES_MAX = 10;

  private static final long RETRY_PAUSE_MS = 500;

  private static final Comparator<Rank> ORDER =
      Comparator.comparingLong(Rank::time)
          .thenComparingInt(Rank::partition)
          .thenComparingLong(Rank::offset);

  private final ClusterReader reader;
  private final PageQuery query;
  private final @Nullable SchemaDecoder schemas;
  private final Clock clock;
  private final Timers timers;
  private final Executor threads;
  private final Topic topic;

  /** 1 when reading forward, -1 when reading backward. */
  private final int sign;

  private final List<Lane> lanes = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();

  /** All matches so far that rank before {@link #cutoff}. */
  private final TreeMap<Rank, Match> matches = new TreeMap<>(ORDER);

  /** The rank of the first match that does not fit on the page. */
  private @Nullable Rank cutoff;

  /** Without the other topics: each search may have a state of its own. */
  private ClusterState state;

  private long characters;
  private int retries;
  private @Nullable String warning;

  /** A place in the merged order. All components are multiplied by {@link #sign}. */
  private record Rank(long time, int partition, long offset) {}

  private record Match(Lane lane, PageRow row) {}

  /** The progress in one partition. */
  private final class Lane {
    final TopicPartition partition;
    final long origin;
    final long end;
    long start;
    long position;

    /** Never decreases, so that ranks follow the offsets within a partition. */
    long time = Long.MIN_VALUE;

    /** How many offsets the next backward fetch tries to cover. */
    long span = query.size() + 1L;

    /** Whether the lane has failed, or has reached a match that belongs to the next page. */
    boolean isClosed;

    Lane(TopicPartition partition, long start, long origin, long end) {
      this.partition = partition;
      this.start = start;
      this.origin = origin;
      this.position = origin;
      this.end = end;
    }

    Rank rank(long offset) {
      return new Rank(time, sign * partition.partition(), sign * offset);
    }

    long remaining() {
      return Math.max(0, query.backward() ? position - start : end - position);
    }
  }

  RecordPager(
      ClusterReader reader,
      ClusterState state,
      PageQuery query,
      @Nullable SchemaDecoder schemas,
      Clock clock,
      Timers timers,
      Executor threads) {
    Topic found = state.topics().get(query.topic());
    if (found == null) {
      throw new UnknownTopicOrPartitionException(
          "Topic %s does not exist".formatted(query.topic()));
    }
    if (query.partition() != null && query.partition() >= found.partitions().size()) {
      throw new UnknownTopicOrPartitionException(
          "Topic %s has no partition %s".formatted(query.topic(), query.partition()));
    }
    this.reader = reader;
    this.state = state.showing(query.topic()::equals);
    this.query = query;
    this.schemas = schemas;
    this.clock = clock;
    this.timers = timers;
    this.threads = threads;
    this.topic = found;
    this.sign = query.backward() ? -1 : 1;
  }

  /** Roughly what the search holds besides its {@linkplain RecordPage#bytesInMemory page}. */
  public long bytesInMemory() {
    return SEARCH_BYTES + PARTITION_BYTES * topic.partitions().size();
  }

  /**
   * Searches about one more megabyte, and returns the page as it is then.
   *
   * @param memory for large batches; a refusal is retried like a missing leader
   */
  public CompletionStage<RecordPage> next(PeakMemory memory) {
    CompletionStage<Void> step =
        lanes.isEmpty()
            ? start()
            : nextLane()
                .map(lane ->
                    read(lane, memory)
                        .exceptionallyCompose(
                            failure -> recover(lane, CompletionCause.of(failure))))
                .orElseGet(RecordPager::finished);
    return step.thenApply(_ -> page());
  }

  private Optional<Lane> nextLane() {
    return lanes.stream()
        .filter(lane -> !lane.isClosed && lane.remaining() > 0 && fits(lane.rank(lane.position)))
        .min(Comparator.comparing(lane -> lane.rank(lane.position), ORDER));
  }

  private boolean fits(Rank rank) {
    return cutoff == null || ORDER.compare(rank, cutoff) < 0;
  }

  private CompletionStage<Void> start() {
    List<TopicPartition> partitions =
        IntStream.range(0, topic.partitions().size())
            .filter(index -> query.partition() == null || query.partition() == index)
            .mapToObj(index -> new TopicPartition(topic.name(), index))
            .toList();
    var starts = reader.offsets(state, partitions, ClusterReader.START);
    var ends = reader.offsets(state, partitions, ClusterReader.END);
    Long timeMs = query.timeMs();
    var origins =
        timeMs != null
            ? reader.offsets(state, partitions, timeMs)
            : query.backward() ? ends : starts;
    return starts.thenCompose(start ->
        ends.thenAcceptBoth(
            origins,
            (end, origin) ->
                partitions.forEach(
                    one -> addLane(one, start.get(one), origin.get(one), end.get(one)))));
  }

  private void addLane(
      TopicPartition partition,
      @Nullable Long logStart,
      @Nullable Long defaultOrigin,
      @Nullable Long end) {
    long requested = offsetIn(query.cursor(), lanes.size());
    if (logStart == null || end == null || defaultOrigin == null) {
      missing.add(
          end == null
              ? GroupReader.unknownEnd(state, partition)
              : "the offset lookup in %s failed".formatted(partition));
      lanes.add(new Lane(partition, requested, requested, requested));
      return;
    }
    long start = Math.max(logStart, offsetIn(query.floor(), lanes.size()));
    long origin =
        requested != PageQuery.UNKNOWN
            ? requested
            : defaultOrigin == ClusterReader.NONE ? end : defaultOrigin;
    lanes.add(new Lane(partition, start, Math.min(end, Math.max(start, origin)), end));
  }

  /** All records of a partition that was added later are newer than the cursor. */
  private static long offsetIn(List<Long> cursor, int index) {
    return cursor.isEmpty() ? PageQuery.UNKNOWN : index < cursor.size() ? cursor.get(index) : 0;
  }

  /** Only a {@code read_committed} fetch lists aborted transactions, so it is tried first. */
  private CompletionStage<Void> read(Lane lane, PeakMemory memory) {
    long from = query.backward() ? Math.max(lane.start, lane.position - lane.span) : lane.position;
    return fetch(lane, from, IsolationLevel.READ_COMMITTED, memory)
        .thenCompose(stable ->
            stable.batches().hasRemaining() || stable.lastStableOffset() >= stable.highWatermark()
                ? scan(lane, from, stable, true, memory)
                : fetch(lane, from, IsolationLevel.READ_UNCOMMITTED, memory)
                    .thenCompose(pending -> scan(lane, from, pending, false, memory)));
  }

  private CompletionStage<FetchedBatches> fetch(
      Lane lane, long from, IsolationLevel isolation, PeakMemory memory) {
    int leader = state.leaderOf(lane.partition);
    return leader == ClusterState.NONE
        ? CompletableFuture.failedFuture(new LeaderNotAvailableException("it has no leader"))
        : RecordFetch.read(
            reader,
            new RecordFetch.Source(topic.name(), topic.id(), lane.partition.partition(), leader),
            from,
            FETCH_BYTES,
            isolation,
            memory);
  }

  private CompletionStage<Void> scan(
      Lane lane, long from, FetchedBatches fetched, boolean isStable, PeakMemory memory) {
    long reached = from;
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      reached = batch.nextOffset();
    }
    if (reached <= from) {
      // Not a gap: a fetch skips compacted offsets. Remote storage may be slow, for example.
      throw new OffsetNotAvailableException("the leader returned nothing at offset " + from);
    }
    if (query.backward() && reached < lane.position) {
      startCloser(lane, reached);
      return finished();
    }
    long to = query.backward() ? lane.position : Math.min(reached, lane.end);
    LongFunction<WindowScan> scan =
        end ->
            new WindowScan(query, lane.partition, schemas, clock, from, end)
                .scan(fetched, isStable, memory);
    WindowScan first = scan.apply(to);
    boolean isInVain = query.backward() && first.earlyEnd().isPresent();
    if (schemas != null && !first.missingSchemas().isEmpty() && !isInVain) {
      // Later records may need other schemas.
      long seen = first.earlyEnd().orElse(to);
      return schemas
          .read(first.missingSchemas())
          .thenRunAsync(() -> merge(lane, scan.apply(seen)), threads);
    }
    merge(lane, first);
    return finished();
  }

  /** Logs can only be read forward, and a backward step has ended too early. */
  private static void startCloser(Lane lane, long reached) {
    long covered = Math.min(lane.span, lane.position - lane.start);
    lane.span = Math.max(1, Math.min(covered / 2, lane.position - reached));
  }

  private void merge(Lane lane, WindowScan window) {
    if (query.backward() && window.earlyEnd().isPresent()) {
      startCloser(lane, window.earlyEnd().getAsLong());
      return;
    }
    lane.position = window.edge();
    if (warning == null) {
      warning = window.warning();
    }
    if (window.isSmall(FETCH_BYTES)) {
      lane.span = Math.max(1, Math.min(2 * lane.span, lane.remaining()));
    }
    for (PageRow row : window.rows()) {
      lane.time = Math.max(lane.time, sign * row.record().timestamp());
      matches.put(lane.rank(row.record().offset()), new Match(lane, row));
      characters += WindowScan.weight(row);
    }
    Long edgeTimestamp = window.edgeTimestamp();
    if (edgeTimestamp != null) {
      lane.time = Math.max(lane.time, sign * edgeTimestamp);
    }
    while (!matches.isEmpty()
        && (query.isExceededBy(matches.size(), characters) || !fits(matches.lastKey()))) {
      deferLastMatch();
    }
  }

  /** Leaves the last match to the next page, by moving its lane back in front of it. */
  private void deferLastMatch() {
    Map.Entry<Rank, Match> last = matches.pollLastEntry();
    Match match = last.getValue();
    if (fits(last.getKey())) {
      cutoff = last.getKey();
    }
    characters -= WindowScan.weight(match.row());
    match.lane().position = match.row().record().offset() + (query.backward() ? 1 : 0);
    match.lane().isClosed = true;
  }

  /** Leaders move and retention deletes records during a search. */
  private CompletionStage<Void> recover(Lane lane, Throwable cause) {
    if (cause instanceof OffsetOutOfRangeException) {
      return reader
          .offsets(state, List.of(lane.partition), ClusterReader.START)
          .thenCompose(starts -> {
            long start = starts.getOrDefault(lane.partition, lane.start);
            if (start <= lane.start) {
              return retry(lane, cause);
            }
            lane.start = start;
            lane.position = query.backward() ? lane.position : Math.max(start, lane.position);
            return finished();
          });
    }
    return cause instanceof RetriableException || cause instanceof PeakMemory.NoMemoryNow
        ? retry(lane, cause)
        : CompletableFuture.failedFuture(cause);
  }

  private CompletionStage<Void> retry(Lane lane, Throwable cause) {
    if (++retries > RETRIES_MAX) {
      missing.add("%s cannot be read: %s".formatted(lane.partition, cause.getMessage()));
      lane.isClosed = true;
      return finished();
    }
    return timers
        .pauseMs(RETRY_PAUSE_MS)
        .thenCompose(over -> reader.state())
        .thenAccept(current -> state = current.showing(query.topic()::equals));
  }

  private static CompletionStage<Void> finished() {
    return CompletableFuture.allOf();
  }

  private RecordPage page() {
    long searched = lanes.stream().mapToLong(lane -> Math.abs(lane.position - lane.origin)).sum();
    return new RecordPage(
        matches.values().stream().map(Match::row).toList(),
        lanes.stream().map(lane -> Math.min(lane.origin, lane.position)).toList(),
        lanes.stream().map(lane -> Math.max(lane.origin, lane.position)).toList(),
        lanes.stream().anyMatch(lane -> Math.min(lane.origin, lane.position) > lane.start),
        lanes.stream().anyMatch(lane -> Math.max(lane.origin, lane.position) < lane.end),
        searched,
        searched + lanes.stream().mapToLong(Lane::remaining).sum(),
        List.copyOf(missing),
        warning,
        nextLane().isEmpty());
  }
}
