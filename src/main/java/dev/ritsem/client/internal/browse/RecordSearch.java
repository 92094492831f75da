package dev.ritsem.client.internal.browse;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.GroupReader;
import dev.ritsem.client.internal.diagnostics.RecordFetch;
import dev.ritsem.wire.protocol.PartitionOrder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Searches a topic in steps of at most a megabyte. The caller decides when the next step runs, and
 * ends the search by not asking for one. Batches outside of the time range are not decoded. Records
 * of aborted transactions are found, too. One step at a time.
 */
public final class RecordSearch {
  private static final int STEP_BYTES = 1_000_000;

  /** What is searched of a value: a small batch can inflate to more than a node's heap. */
  private static final int VALUE_BYTES_MAX = 4 * 1024 * 1024;

  /** The most characters shown of each value; a single record can be requested whole. */
  private static final int TEXT_MAX = 20_000;

  /** The limit for the matches of one step; a megabyte of compressed records can hold far more. */
  private static final int STEP_CHARACTERS = 4_000_000;

  /** A step ends after so many bytes of records, matching or not, so that others get their turn. */
  private static final int STEP_DECODED_BYTES = 8_000_000;

  /** How long a search waits for the new leader of a partition. */
  private static final long LEADER_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private static final long LEADER_PAUSE_MS = 500;

  private final ClusterReader reader;
  private final Query query;
  private final @Nullable SchemaDecoder schemas;
  private final Clock clock;
  private final Timers timers;
  private final long startNanos;
  private final Map<TopicPartition, Range> ranges = PartitionOrder.newMap();
  private final List<String> missing = new ArrayList<>();
  private @Nullable ClusterState state;

  /** The last time when a leader responded. */
  private long readNanos;

  private boolean reportedTooLarge;
  private int roundRobin;
  private long found;
  private long bytes;

  /**
   * What to search.
   *
   * @param partition null for all
   * @param latest how many of the newest records of each partition to look at; 0 for a search by
   *     time
   * @param offset where to begin, or null; only with a partition
   * @param fromMs time of the first record, 0 for the beginning
   * @param toMs time of the last record
   * @param max the search ends after so many matches
   * @param follow whether to wait for new records at the end
   */
  public record Query(
      String topic,
      @Nullable Integer partition,
      RecordFilter filter,
      long latest,
      @Nullable Long offset,
      long fromMs,
      long toMs,
      int max,
      boolean follow) {}

  /**
   * How far a search is.
   *
   * @param secondsLeft an estimate; null while there is none
   * @param missing why some records are not searched
   */
  public record Progress(
      long found,
      long searched,
      long total,
      long bytes,
      @Nullable Long secondsLeft,
      List<String> missing,
      boolean done) {}

  /** The matches of one step, in the order of the log. */
  public record Step(List<FoundRecord> records, Progress progress) {}

  /** Offsets that are searched: from start, next comes position, up to end. */
  private record Range(long start, long position, long end) {
    boolean isDone() {
      return position >= end;
    }

    Range at(long next) {
      return new Range(start, next, end);
    }
  }

  /**
   * A search that has not begun.
   *
   * @param schemas decodes keys and values; null without a schema registry
   */
  RecordSearch(
      ClusterReader reader,
      Query query,
      @Nullable SchemaDecoder schemas,
      Clock clock,
      Timers timers) {
    this.reader = reader;
    this.schemas = schemas;
    this.query = query;
    this.clock = clock;
    this.timers = timers;
    this.startNanos = clock.nanoTime();
    this.readNanos = startNanos;
  }

  /** Searches a little further. Without anything left to search it looks for new records. */
  public CompletionStage<Step> next() {
    ClusterState known = state;
    if (known == null) {
      return reader.state().thenCompose(this::start);
    }
    List<TopicPartition> open =
        ranges.entrySet().stream()
            .filter(entry -> !entry.getValue().isDone())
            .map(Map.Entry::getKey)
            .toList();
    if (open.isEmpty()) {
      return query.follow()
          ? reader.offsets(known, ranges.keySet(), -1).thenCompose(this::extend)
          : CompletableFuture.completedFuture(step(List.of()));
    }
    TopicPartition partition = open.get(Math.floorMod(roundRobin++, open.size()));
    return read(known, partition)
        .handle((step, failure) -> {
          long now = clock.nanoTime();
          if (failure == null) {
            readNanos = now;
            return CompletableFuture.completedStage(step);
          }
          Throwable cause = CompletionCause.of(failure);
          if (cause instanceof OffsetOutOfRangeException) {
            return skipDeleted(known, partition);
          }
          return cause instanceof RetriableException && now - readNanos < LEADER_NANOS_MAX
              ? findLeaders()
              : CompletableFuture.<Step>failedStage(failure);
        })
        .thenCompose(step -> step);
  }

  /** Retention deletes records while a search goes on. */
  private CompletionStage<Step> skipDeleted(ClusterState known, TopicPartition partition) {
    return reader
        .offsets(known, List.of(partition), ClusterReader.START)
        .thenCompose(starts -> {
          Long start = starts.get(partition);
          if (start == null) {
            return findLeaders();
          }
          ranges.computeIfPresent(
              partition, (key, range) -> range.at(start > range.position() ? start : range.end()));
          return CompletableFuture.completedFuture(step(List.of()));
        });
  }

  /** Leaders move while a search goes on. */
  private CompletionStage<Step> findLeaders() {
    return timers
        .pauseMs(LEADER_PAUSE_MS)
        .thenCompose(over -> reader.state())
        .thenApply(current -> {
          var _ = topic(current);
          state = current;
          return step(List.of());
        });
  }

  private CompletionStage<Step> start(ClusterState current) {
    Topic topic = topic(current);
    List<TopicPartition> partitions =
        ClusterState.partitionsOf(List.of(topic)).stream()
            .filter(one -> query.partition() == null || query.partition() == one.partition())
            .toList();
    CompletionStage<Map<TopicPartition, Long>> begins =
        reader.offsets(current, partitions, ClusterReader.START);
    CompletionStage<Map<TopicPartition, Long>> ends = reader.offsets(current, partitions, -1);
    CompletionStage<Map<TopicPartition, Long>> byTime =
        query.fromMs() > 0 ? reader.offsets(current, partitions, query.fromMs()) : begins;
    return begins
        .thenCombine(ends, (first, last) -> Map.entry(first, last))
        .thenCombine(
            byTime,
            (whole, from) -> {
              for (TopicPartition partition : partitions) {
                Long begin = whole.getKey().get(partition);
                Long end = whole.getValue().get(partition);
                if (begin != null && end != null) {
                  long start = begin(begin, end, from.get(partition));
                  ranges.put(partition, new Range(start, start, end));
                } else {
                  missing.add(GroupReader.unknownEnd(current, partition));
                }
              }
              state = current;
              return step(List.of());
            });
  }

  /**
   * Where to begin.
   *
   * @param byTime of the first record in the time range; null if it cannot be looked up: then all
   *     are read, or the reading fails and says why
   */
  private long begin(long begin, long end, @Nullable Long byTime) {
    if (query.offset() != null) {
      return Math.min(end, Math.max(begin, query.offset()));
    }
    if (query.latest() > 0) {
      return Math.max(begin, end - query.latest());
    }
    if (byTime == null) {
      return begin;
    }
    return byTime == ClusterReader.NONE ? end : Math.max(begin, byTime);
  }

  private Topic topic(ClusterState current) {
    Topic topic = current.topics().get(query.topic());
    if (topic == null) {
      throw new UnknownTopicOrPartitionException(
          "Topic %s does not exist, or you may not see it".formatted(query.topic()));
    }
    return topic;
  }

  private CompletionStage<Step> extend(Map<TopicPartition, Long> ends) {
    ends.forEach((partition, end) ->
        ranges.computeIfPresent(
            partition,
            (key, range) ->
                new Range(range.start(), range.position(), Math.max(range.end(), end))));
    readNanos = clock.nanoTime();
    return ends.size() < ranges.size()
        ? findLeaders()
        : CompletableFuture.completedFuture(step(List.of()));
  }

  private CompletionStage<Step> read(ClusterState known, TopicPartition partition) {
    int leader = known.leaderOf(partition);
    Range range = ranges.get(partition);
    if (leader == ClusterState.NONE || range == null) {
      return CompletableFuture.failedFuture(
          new LeaderNotAvailableException(partition + " has no leader"));
    }
    return RecordFetch.read(
            reader,
            new RecordFetch.Source(
                topic(known).name(), topic(known).id(), partition.partition(), leader),
            range.position(),
            STEP_BYTES,
            IsolationLevel.READ_UNCOMMITTED,
            PeakMemory.uncharged())
        .thenCompose(
            fetched -> search(partition, range, MemoryRecords.readableRecords(fetched.batches())));
  }

  /** The matches in some batches, and where the next batch begins. */
  private record Matches(List<FoundRecord> records, long next, long bytes) {}

  private CompletionStage<Step> search(
      TopicPartition partition, Range range, MemoryRecords records) {
    Set<Integer> unread = new HashSet<>();
    Matches matches = match(partition, range, records, unread);
    return schemas == null || unread.isEmpty()
        ? CompletableFuture.completedFuture(accept(partition, range, matches))
        : schemas
            .read(unread)
            .thenApply(read -> accept(partition, range, matchAgain(partition, range, records)));
  }

  private Matches matchAgain(TopicPartition partition, Range range, MemoryRecords records) {
    Set<Integer> unread = new HashSet<>();
    Matches matches = match(partition, range, records, unread);
    String warning = query.filter().undecoded(partition, unread);
    if (warning != null && !missing.contains(warning)) {
      missing.add(warning);
    }
    return matches;
  }

  private Matches match(
      TopicPartition partition, Range range, MemoryRecords records, Set<Integer> unread) {
    List<FoundRecord> matches = new ArrayList<>();
    // Records without a time have a negative one.
    long fromMs = query.fromMs() == 0 ? Long.MIN_VALUE : query.fromMs();
    long position = range.position();
    long size = 0;
    long characters = 0;
    long decodedBytes = 0;
    for (RecordBatch batch : BatchIterator.over(records.buffer())) {
      if (position >= range.end() || found + matches.size() >= query.max()) {
        break;
      }
      size += batch.sizeInBytes();
      if (!batch.isControl() && batch.maxTimestamp() >= fromMs) {
        try (RecordIterator all = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
          while (all.hasNext() && found + matches.size() < query.max()) {
            LogRecord record = all.next();
            if (record.offset() >= position
                && record.offset() < range.end()
                && record.timestamp() >= fromMs
                && record.timestamp() <= query.toMs()) {
              FoundRecord one = FoundRecord.of(partition, record, schemas, unread);
              // A schema can turn a few bytes into a long text.
              decodedBytes += Math.max(record.bytesInMemory(), one.characters());
              if (query.filter().accepts(one)) {
                FoundRecord shown = one.cut(TEXT_MAX);
                matches.add(shown);
                characters += shown.characters();
              } else if (all.isCut() && !reportedTooLarge) {
                reportedTooLarge = true;
                missing.add(RecordFilter.tooLarge(one));
              }
            } else if (record.offset() >= position) {
              decodedBytes += record.bytesInMemory();
            }
            if (characters >= STEP_CHARACTERS || decodedBytes >= STEP_DECODED_BYTES) {
              return new Matches(matches, record.offset() + 1, size);
            }
          }
        }
      }
      position = batch.nextOffset();
    }
    return new Matches(matches, position, size);
  }

  private Step accept(TopicPartition partition, Range range, Matches matches) {
    found += matches.records().size();
    bytes += matches.bytes();
    // Compaction and deletion leave gaps without a batch at the end.
    ranges.put(
        partition, range.at(matches.next() == range.position() ? range.end() : matches.next()));
    return step(matches.records());
  }

  private Step step(List<FoundRecord> records) {
    long total = sum(range -> range.end() - range.start());
    long searched = Math.min(total, sum(range -> range.position() - range.start()));
    boolean full = found >= query.max();
    boolean done = !query.follow() && state != null && (full || searched >= total);
    double seconds = (clock.nanoTime() - startNanos) / (double) TimeUnit.SECONDS.toNanos(1);
    Long left = searched == 0 || done ? null : Math.round(seconds * (total - searched) / searched);
    return new Step(
        records,
        new Progress(found, searched, total, bytes, left, List.copyOf(missing), done || full));
  }

  private long sum(ToLongFunction<Range> part) {
    return ranges.values().stream().mapToLong(part).sum();
  }
}
