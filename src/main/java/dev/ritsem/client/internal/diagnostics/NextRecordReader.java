package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.client.internal.diagnostics.NextRecord.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next record of groups. Each reading looks into a limited number of logs, the most
 * important ones first, and keeps what it has found for the next reading. Used by one reading after
 * the other.
 */
final class NextRecordReader {
  /** Logs in one reading. */
  private static final int SEARCHES_MAX = 200;

  /** No further search begins after this time: a batch can be slow to decompress. */
  private static final long READING_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /** A record that was found may have expired or been deleted since. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The bytes of each fetch request of a search. Most end with the first batch. */
  private static final List<Integer> STEP_BYTES = List.of(1, 64_000, 1_000_000, 1_000_000);

  private final ClusterReader reader;
  private final Clock clock;

  /** By position: what the last readings found. */
  private volatile Map<Position, Known> known = Map.of();

  /** By topic: a number that grows when the topic is first seen, and when it is searched. */
  private final Map<String, Long> turns = new ConcurrentHashMap<>();

  private final AtomicLong lastTurn = new AtomicLong();

  /**
   * Where a group continues.
   *
   * @param committedOnly whether its members get only committed records
   */
  record Position(TopicPartition partition, long offset, boolean committedOnly)
      implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
        Comparator.comparing((Position position) -> position.partition().topic())
            .thenComparingInt(position -> position.partition().partition())
            .thenComparingLong(Position::offset)
            .thenComparing(Position::committedOnly);

    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }
  }

  private record Known(NextRecord unread, long nanos) {
    boolean isFresh(long end, long now) {
      return switch (unread.kind()) {
        case RECORD -> now - nanos < FRESH_NANOS;
        case NONE -> end <= unread.offset();
        case TRANSACTION, SEARCHING -> false;
      };
    }

    /** Whether it says something, also if newer records were not looked at. */
    boolean isValid(long end) {
      return unread.kind() != Kind.SEARCHING
          && (unread.kind() != Kind.NONE || end <= unread.offset());
    }
  }

  NextRecordReader(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
  }

  /**
   * The next record at each position.
   *
   * @param positions with the end of their partition, the most important ones first
   * @return those that are not known are missing
   */
  CompletionStage<Map<Position, NextRecord>> read(
      ClusterState state, Map<Position, Long> positions) {
    Map<Position, Known> before = known;
    long now = clock.nanoTime();
    Map<Position, Known> kept = new HashMap<>();
    List<Position> searched = new ArrayList<>();
    positions.forEach((position, end) -> {
      Known found = before.get(position);
      if (found != null) {
        kept.put(position, found);
      }
      if (found == null || !found.isFresh(end, now)) {
        searched.add(position);
      }
    });
    // The order of equal ones stays.
    searched.sort(
        Comparator.comparingLong(position -> {
          Known found = kept.get(position);
          return found == null ? Long.MIN_VALUE : found.nanos() - now;
        }));
    return search(state, chosen(state, searched), kept)
        .thenApply(found -> {
          found.forEach((position, unread) -> kept.put(position, new Known(unread, now)));
          known = HashedCopy.of(kept);
          Map<Position, NextRecord> valid = new HashMap<>();
          positions.forEach((position, end) -> {
            Known one = kept.get(position);
            if (one != null && one.isValid(end)) {
              valid.put(position, one.unread());
            }
          });
          return valid;
        });
  }

  /**
   * Alternately the most important position, and the most important one of the topic that has
   * waited longest. So a user who keeps moving many positions does not get all searches.
   */
  private Collection<Position> chosen(ClusterState state, List<Position> positions) {
    turns.keySet().retainAll(state.topics().keySet());
    Map<String, Position> firstOfTopic = new HashMap<>();
    for (Position position : positions) {
      firstOfTopic.putIfAbsent(position.partition().topic(), position);
      turns.computeIfAbsent(position.partition().topic(), added -> lastTurn.incrementAndGet());
    }
    Map<String, Long> order = new HashMap<>(turns);
    Iterator<Position> waiting =
        firstOfTopic.values().stream()
            .sorted(Comparator.comparing(one -> order.getOrDefault(one.partition().topic(), 0L)))
            .iterator();
    Set<Position> chosen = new LinkedHashSet<>();
    Iterator<Position> important = positions.iterator();
    while (important.hasNext() && chosen.size() < SEARCHES_MAX) {
      chosen.add(important.next());
      if (waiting.hasNext() && chosen.size() < SEARCHES_MAX) {
        chosen.add(waiting.next());
      }
    }
    return chosen;
  }

  private CompletionStage<Map<Position, NextRecord>> search(
      ClusterState state, Collection<Position> positions, Map<Position, Known> before) {
    return reader
        .offsets(
            state,
            positions.stream().map(Position::partition).collect(Collectors.toSet()),
            ClusterReader.START)
        .thenCompose(starts ->
            inTurn(
                state,
                positions,
                position -> {
                  turns.put(position.partition().topic(), lastTurn.incrementAndGet());
                  Known found = before.get(position);
                  long from =
                      Math.max(
                          found == null ? position.offset() : found.unread().offset(),
                          starts.getOrDefault(position.partition(), 0L));
                  return search(state, position, from, 0);
                }));
  }

  /** One search at a time at each leader, because a batch comes whole, however large it is. */
  private CompletionStage<Map<Position, NextRecord>> inTurn(
      ClusterState state,
      Collection<Position> positions,
      Function<Position, CompletionStage<NextRecord>> search) {
    long begin = clock.nanoTime();
    Map<Integer, CompletionStage<Map<Position, NextRecord>>> byLeader = new HashMap<>();
    for (Position position : positions) {
      int leader = state.leaderOf(position.partition());
      byLeader.put(
          leader,
          byLeader
              .getOrDefault(leader, CompletableFuture.completedFuture(new HashMap<>()))
              .thenCompose(found ->
                  clock.nanoTime() - begin > READING_NANOS_MAX
                      ? CompletableFuture.completedFuture(found)
                      : search
                          .apply(position)
                          .thenAccept(unread -> found.put(position, unread))
                          .handle((done, failure) -> found)));
    }
    return ClusterReader.merged(byLeader.values());
  }

  private CompletionStage<NextRecord> search(
      ClusterState state, Position position, long offset, int step) {
    return fetch(state, position.partition(), offset, step, position.committedOnly())
        .thenCompose(found -> {
          if (found.kind() == Kind.SEARCHING
              && found.offset() > offset
              && step + 1 < STEP_BYTES.size()) {
            return search(state, position, found.offset(), step + 1);
          }
          return found.kind() == Kind.TRANSACTION
              ? waiting(state, position.partition(), found.offset())
              : CompletableFuture.completedFuture(found);
        });
  }

  /** The open transaction's first record, which waits for its end as long as the group does. */
  private CompletionStage<NextRecord> waiting(
      ClusterState state, TopicPartition partition, long offset) {
    return fetch(state, partition, offset, 0, false)
        .thenApply(first -> new NextRecord(Kind.TRANSACTION, offset, first.timeMs()));
  }

  private CompletionStage<NextRecord> fetch(
      ClusterState state, TopicPartition partition, long offset, int step, boolean committedOnly) {
    @Nullable Topic topic = state.topics().get(partition.topic());
    int leader = state.leaderOf(partition);
    if (topic == null || leader == ClusterState.NONE) {
      return CompletableFuture.completedFuture(new NextRecord(Kind.SEARCHING, offset, null));
    }
    return RecordFetch.inspect(
            reader,
            new RecordFetch.Source(topic.name(), topic.id(), partition.partition(), leader),
            offset,
            STEP_BYTES.get(step),
            committedOnly ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED,
            fetched ->
                // A group behind the start of an open transaction reads uncommitted records.
                committedOnly && offset > fetched.lastStableOffset()
                    ? fetch(state, partition, offset, step, false)
                    : CompletableFuture.completedFuture(NextRecord.of(offset, fetched)))
        .thenCompose(found -> found);
  }
}
