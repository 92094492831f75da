package dev.ritsem.broker.backup.restore;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupArchive.Generation;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupEntry.Kind;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.DamagedObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds restore points by their times. Its methods throw a {@link BackupException}. */
public record PointFinder(BackupArchive archive, BackupThreads threads) {
  /**
   * The result in one generation.
   *
   * @param damaged an entry that cannot be read, and may be a later match
   */
  private record Match(
      int generation, @Nullable BackupEntry point, @Nullable DamagedObject damaged) {}

  /** The generations with entries, the newest first. */
  public List<Generation> generations() {
    List<Generation> all =
        archive.generations().reversed().stream()
            .map(archive::generation)
            .filter(one -> one.lastEntry() > 0)
            .toList();
    if (all.isEmpty()) {
      throw new BackupException(
          "%s has no backup: it contains no generation-NUMBER folder"
              .formatted(archive.location()));
    }
    return all;
  }

  /**
   * The last point at or before a time.
   *
   * @throws DamagedPoint if that may be one whose entry is damaged
   */
  public BackupEntry at(long timeMs, boolean allowsPartial) {
    Predicate<BackupEntry> isWanted =
        entry -> entry.kind() == Kind.COMPLETE || (allowsPartial && entry.kind() == Kind.PARTIAL);
    List<Match> matches = generations().stream().map(one -> search(one, timeMs, isWanted)).toList();
    BackupEntry best =
        best(matches.stream().flatMap(match -> Stream.ofNullable(match.point())).toList(), timeMs);
    for (Match match : matches) {
      DamagedObject damaged = match.damaged();
      if (damaged != null
          && (best == null
              || (best.timeMs() != timeMs && match.generation() >= best.generation()))) {
        throw new DamagedPoint(
            damaged.getMessage() + ", and may be the wanted restore point",
            best == null ? 0 : best.timeMs() + 1);
      }
    }
    if (best == null) {
      throw new BackupException(
          "%s has no %srestore point%s. 'ritsem backup list' shows the first and the last ones"
              .formatted(
                  archive.location(),
                  allowsPartial ? "" : "complete ",
                  timeMs == Long.MAX_VALUE ? "" : " at or before " + Instant.ofEpochMilli(timeMs)));
    }
    return best;
  }

  /**
   * A generation with a complete point supersedes the older ones, whose clock may have been ahead.
   *
   * @param points one of each generation, the newest first
   */
  private static @Nullable BackupEntry best(List<BackupEntry> points, long timeMs) {
    BackupEntry best = null;
    boolean isSuperseded = false;
    for (BackupEntry point : points) {
      if (best == null
          || (point.timeMs() > best.timeMs() && (!isSuperseded || point.timeMs() == timeMs))) {
        best = point;
      }
      isSuperseded |= point.kind() == Kind.COMPLETE;
    }
    return best;
  }

  private static Match search(Generation generation, long timeMs, Predicate<BackupEntry> isWanted) {
    DamagedObject damaged = null;
    for (long number = firstAfter(generation, timeMs) - 1; number > 0; number--) {
      try {
        BackupEntry entry = generation.entry(number);
        if (isWanted.test(entry)) {
          return new Match(generation.number(), entry, damaged);
        }
      } catch (DamagedObject e) {
        damaged = e;
      }
    }
    return new Match(generation.number(), null, damaged);
  }

  /** The number of the first readable entry after a time, or one more than the last. */
  private static long firstAfter(Generation generation, long timeMs) {
    long low = 1;
    long high = generation.lastEntry() + 1;
    while (low < high) {
      long middle = (low + high) >>> 1;
      Optional<BackupEntry> nearest =
          LongStream.iterate(middle, number -> number > 0, number -> number - 1)
              .mapToObj(generation::intactEntry)
              .flatMap(Optional::stream)
              .findFirst();
      if (nearest.filter(entry -> entry.timeMs() > timeMs).isPresent()) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /**
   * The last complete point before some damage that can be restored. It reads all of its objects.
   *
   * @param topics those that are wanted; empty for all
   */
  public Optional<BackupEntry> lastIntact(
      DamagedPoint damage, Set<String> topics, LongConsumer progress) {
    List<Generation> generations = generations();
    Map<Integer, Long> limits = new HashMap<>();
    damage.entry().ifPresent(first -> limits.put(first.generation(), first.number()));
    while (true) {
      Optional<BackupEntry> next =
          generations.stream()
              .map(one ->
                  lastBefore(
                      one, damage.beforeMs(), limits.getOrDefault(one.number(), Long.MAX_VALUE)))
              .flatMap(Optional::stream)
              .max(Comparator.comparingLong(BackupEntry::timeMs));
      try {
        next.ifPresent(
            point -> PointContent.of(archive, threads, point).only(topics).verify(progress));
        return next;
      } catch (DamagedPoint further) {
        further.entry().ifPresent(first -> limits.put(first.generation(), first.number()));
      }
    }
  }

  private static Optional<BackupEntry> lastBefore(Generation generation, long timeMs, long entry) {
    return LongStream.iterate(
            Math.min(entry, firstAfter(generation, timeMs - 1)) - 1,
            number -> number > 0,
            number -> number - 1)
        .mapToObj(generation::intactEntry)
        .flatMap(Optional::stream)
        .filter(one -> one.kind() == Kind.COMPLETE)
        .findFirst();
  }
}
