package dev.ritsem.tool.cli.backup;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.restore.DamagedPoint;
import dev.ritsem.broker.backup.restore.PointContent;
import dev.ritsem.broker.backup.restore.PointFinder;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Progress;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Chooses a restore point, and explains its damage. */
final class PointOptions {
  @Option(
      names = "--from",
      paramLabel = "LOCATION",
      required = true,
      description = "The backup: s3://BUCKET/PREFIX, or a directory.")
  private String location = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = TimeValues.Moment.class,
      description =
          "Use the last restore point at or before this time, such as 2027-01-09T14:29Z (default: the newest).")
  private @Nullable Instant at;

  @Option(
      names = "--allow-partial",
      description = "Also consider points with problems, which 'ritsem backup list' shows.")
  private boolean allowsPartial;

  @Mixin private StorageOptions storage = new StorageOptions();

  /**
   * Runs a task on the content of the point.
   *
   * @param topics those that matter; empty for all
   */
  int use(
      BackupThreads threads,
      Set<String> topics,
      PrintWriter err,
      ToIntFunction<PointContent> task) {
    if (at != null && at.toEpochMilli() > threads.nowMs()) {
      err.printf(
          "Warning: %s is in the future, so the newest restore point is used. Check the date and the zone.%n",
          at);
    }
    try (BackupArchive archive = storage.open(location, threads)) {
      PointFinder finder = new PointFinder(archive, threads);
      try {
        BackupEntry point =
            finder.at(at == null ? Long.MAX_VALUE : at.toEpochMilli(), allowsPartial);
        return task.applyAsInt(PointContent.of(archive, threads, point));
      } catch (DamagedPoint damage) {
        throw explained(damage, finder, topics, err);
      }
    }
  }

  private static ToolException explained(
      DamagedPoint damage, PointFinder finder, Set<String> topics, PrintWriter err) {
    err.println(damage.getMessage());
    err.println("Looking for the last intact restore point...");
    Optional<BackupEntry> intact;
    try (Progress progress = Progress.of(err, "Verifying", 0)) {
      intact = finder.lastIntact(damage, topics, bytes -> progress.add(0, bytes));
    }
    return new ToolException(
        ExitCode.FAILED,
        "the backup is damaged, and %s. If its cluster still runs, make a new full copy with 'ritsem backup run --full'"
            .formatted(
                intact
                    .map(point -> "the last intact restore point is --at " + point.time())
                    .orElse("no earlier restore point is intact")),
        damage);
  }

  static JsonObject json(BackupEntry point) {
    return new JsonObject()
        .with("point", point.time().toString())
        .with("clusterId", point.clusterId())
        .with("wholeTransactions", point.isAtomic())
        .with("problems", point.problems());
  }

  /** What a point is, in a few lines. */
  static void describe(BackupEntry point, long nowMs, PrintWriter out) {
    out.printf(
        "Restore point %s (%s ago) of cluster %s%n",
        point.time(),
        Quantities.duration(Math.max(0, nowMs - point.timeMs()) / 1000),
        point.clusterId());
    point.problems().forEach(problem -> out.println("The point is partial: " + problem));
    if (point.isAtomic()) {
      out.println("It has every transaction whole or not at all, together with its group offsets.");
    } else if (point.problems().isEmpty()) {
      out.println("Transactions may be torn: the source is Apache Kafka, or has mirror topics.");
    }
  }
}
