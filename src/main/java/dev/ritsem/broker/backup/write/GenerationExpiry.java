package dev.ritsem.broker.backup.write;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.DamagedObject;
import dev.ritsem.broker.backup.restore.DamagedPoint;
import dev.ritsem.broker.backup.restore.PointContent;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Deletes the generations before the newest one that reaches back far enough by itself. It verifies
 * the full copy of that one first. For one thread.
 */
final class GenerationExpiry {
  private static final Duration PAUSE_MAX = Duration.ofHours(1);

  private final BackupParts parts;
  private final BackupArchive archive;
  private final Set<Integer> damaged = new HashSet<>();

  GenerationExpiry(BackupParts parts) {
    this.parts = parts;
    this.archive = parts.archive();
  }

  void runUntil(CompletableFuture<?> end) {
    Duration pause =
        Duration.ofMillis(
            Math.clamp(parts.options().keep().toMillis() / 2, 1, PAUSE_MAX.toMillis()));
    do {
      try {
        deleteExpired();
      } catch (BackupException e) {
        parts.log().accept("Cannot delete expired generations yet: " + e.getMessage());
      }
    } while (!parts.threads().endsWithin(end, pause));
  }

  private void deleteExpired() {
    long limitMs = parts.threads().nowMs() - parts.options().keep().toMillis();
    List<Integer> all = archive.generations();
    int oldestKept =
        all.reversed().stream()
            .filter(number -> number > all.getFirst() && reaches(number, limitMs))
            .findFirst()
            .orElse(0);
    for (int number : all) {
      if (number < oldestKept) {
        archive.delete(number);
        parts.log().accept("Generation %s: expired and deleted".formatted(number));
      }
    }
  }

  private boolean reaches(int number, long timeMs) {
    BackupArchive.Generation generation = archive.generation(number);
    long firstMs =
        generation
            .newestFirst()
            .findFirst()
            .map(entry -> entry.totals().firstCompleteMs())
            .orElse(0L);
    if (firstMs == 0 || firstMs > timeMs || damaged.contains(number)) {
      return false;
    }
    try {
      BackupEntry first =
          LongStream.rangeClosed(1, generation.lastEntry())
              .mapToObj(generation::entry)
              .filter(entry -> entry.kind() == BackupEntry.Kind.COMPLETE)
              .findFirst()
              .orElseThrow();
      PointContent.of(archive, parts.threads(), first).verify(bytes -> {});
      return true;
    } catch (DamagedObject | DamagedPoint e) {
      damaged.add(number);
      parts
          .log()
          .accept(
              "Generation %s: older ones are kept, because %s".formatted(number, e.getMessage()));
      return false;
    }
  }
}
