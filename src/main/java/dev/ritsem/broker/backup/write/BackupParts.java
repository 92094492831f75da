package dev.ritsem.broker.backup.write;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the parts of a backup process share.
 *
 * @param writer tells this run from others
 * @param log gets a line for operators, from any thread
 */
public record BackupParts(
    ClusterClient cluster,
    BackupArchive archive,
    BackupThreads threads,
    BackupOptions options,
    String writer,
    Consumer<String> log) {
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(200), Duration.ofSeconds(10));

  /** Uses the archive, and waits as long as its store is away. Nothing is fetched meanwhile. */
  <T> T persistently(Supplier<T> access) {
    for (int failures = 1; ; failures++) {
      try {
        return access.get();
      } catch (BackupArchive.Unavailable e) {
        log.accept("Retrying: " + e.getMessage());
        threads.pauseMs(BACKOFF.pauseMs(failures));
      }
    }
  }

  /** The end of a process that is not the only writer. */
  BackupException fenced() {
    return new BackupException("another backup process has taken over " + archive.location());
  }
}
