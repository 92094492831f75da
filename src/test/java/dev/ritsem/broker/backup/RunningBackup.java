package dev.ritsem.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.backup.write.BackupOptions;
import dev.ritsem.broker.backup.write.BackupParts;
import dev.ritsem.broker.backup.write.BackupProcess;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.testing.Patience;
import dev.ritsem.tool.cli.ToolRun;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A backup process in the test's JVM. */
public final class RunningBackup implements AutoCloseable {
  /** Frequent points, in one generation. */
  public static final BackupOptions FAST =
      new BackupOptions(
          Duration.ofMillis(100),
          Duration.ofDays(1),
          Duration.ofDays(1),
          false,
          Duration.ofSeconds(5));

  private static final Pattern COMPLETE = Pattern.compile("complete restore point (\\S+)");

  private final ExecutorService pool = Executors.newCachedThreadPool();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final AdminConnection connection;
  private final CompletableFuture<Void> end;

  public RunningBackup(String servers, Path directory) {
    this(servers, directory, FAST);
  }

  public RunningBackup(String servers, Path directory, BackupOptions options) {
    this(servers, directory, options, SystemClock.INSTANCE);
  }

  public RunningBackup(String servers, Path directory, BackupOptions options, Clock clock) {
    this.connection = AdminConnection.open(Map.of("bootstrap.servers", servers));
    BackupThreads threads =
        new BackupThreads(
            ClockAndRandomness.of(clock, new SecureRandom()), pool, BlockingWaits.BLOCKING);
    BackupArchive archive =
        new BackupArchive(
            TierStorages.at(directory.toString(), Settings.defaults(), threads.sources()),
            directory.toString());
    try {
      this.end =
          new BackupProcess(
                  new BackupParts(
                      connection.cluster(),
                      archive,
                      threads,
                      options,
                      threads.sources().ids().nextUuid().toString(),
                      log::add))
              .start();
    } catch (RuntimeException e) {
      release();
      throw e;
    }
  }

  /** Backs one cluster up into a directory, and restores it into another. */
  public static void move(String from, Path directory, String to) {
    try (RunningBackup running = new RunningBackup(from, directory)) {
      var _ = running.nextPoint();
    }
    ToolRun restore =
        ToolRun.of(
            "restore",
            "--bootstrap-server",
            to,
            "--from",
            directory.toString(),
            "--allow-expiry",
            "--yes");
    assertThat(restore.err()).contains("Restored ");
  }

  public List<String> log() {
    return log;
  }

  public CompletableFuture<Void> end() {
    return end;
  }

  /** The times of the complete points so far. */
  public List<String> points() {
    return log.stream()
        .map(COMPLETE::matcher)
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .toList();
  }

  /** Waits for a complete point whose reading begins after this call. */
  public String nextPoint() {
    int wanted = points().size() + 2;
    Patience.awaitAsserted(
        () -> assertThat(points()).as("%s", log).hasSizeGreaterThanOrEqualTo(wanted));
    return points().getLast();
  }

  /** Ends it wherever it is. */
  @Override
  public void close() {
    end.complete(null);
    release();
  }

  private void release() {
    pool.shutdownNow();
    pool.close();
    connection.close().toCompletableFuture().join();
  }
}
