package dev.ritsem.tool.cli.backup;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupArchive.Generation;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.DamagedObject;
import dev.ritsem.broker.backup.restore.PointFinder;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the generations of a backup, and its newest restore points. */
@Command(
    name = "list",
    description = "Show the generations of a backup, and its newest restore points.",
    footer = {"", "Example:", "  ritsem backup list --from s3://bucket/prod --points 100"})
final class BackupListCommand extends RitsemCommand {
  @Option(
      names = "--from",
      paramLabel = "LOCATION",
      required = true,
      description = "The backup: s3://BUCKET/PREFIX, or a directory.")
  private String location = "";

  @Option(
      names = "--points",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many restore points to show (default: ${DEFAULT-VALUE}).")
  private int pointsMax;

  @Mixin private StorageOptions storage = new StorageOptions();
  @Mixin private OutputOption output = new OutputOption();

  /** A point without its index. */
  private record Row(
      int generation, long timeMs, String state, String transactions, List<String> problems) {
    static Row of(BackupEntry point) {
      return new Row(
          point.generation(),
          point.timeMs(),
          point.kind().name().toLowerCase(Locale.ROOT),
          point.isAtomic() ? "whole" : "may be torn",
          point.problems());
    }
  }

  @Override
  public Integer call() {
    if (pointsMax < 1) {
      throw new ToolException(ExitCode.USAGE, "--points must be at least 1");
    }
    BackupThreads threads = BackupThreads.ofProcess();
    try (BackupArchive archive = storage.open(location, threads)) {
      List<Generation> generations = new PointFinder(archive, threads).generations().reversed();
      List<BackupEntry> summaries =
          generations.stream().flatMap(one -> one.newestFirst().findFirst().stream()).toList();
      List<Row> points =
          generations.stream()
              .flatMap(this::newestPoints)
              .sorted(Comparator.comparingLong(Row::timeMs).reversed())
              .limit(pointsMax)
              .toList()
              .reversed();
      if (output.isTable()) {
        printTables(summaries, points, threads.nowMs());
      } else {
        output.print(
            new JsonObject()
                .with("generations", summaries.stream().map(BackupListCommand::json).toList())
                .with("points", points.stream().map(BackupListCommand::json).toList()));
      }
    }
    return ExitCode.OK;
  }

  private Stream<Row> newestPoints(Generation generation) {
    List<Row> rows = new ArrayList<>();
    for (long number = generation.lastEntry(); number > 0 && rows.size() < pointsMax; number--) {
      try {
        BackupEntry entry = generation.entry(number);
        if (entry.kind() != BackupEntry.Kind.CHECKPOINT) {
          rows.add(Row.of(entry));
        }
      } catch (DamagedObject e) {
        err().printf("Warning: %s. Run 'ritsem backup verify'.%n", e.getMessage());
      }
    }
    return rows.stream();
  }

  private void printTables(List<BackupEntry> summaries, List<Row> points, long nowMs) {
    PrintWriter out = out();
    TextTable generations =
        new TextTable(List.of("GENERATION", "FIRST-COMPLETE-POINT", "LAST-COMPLETE-POINT", "SIZE"));
    for (BackupEntry last : summaries) {
      BackupEntry.Totals totals = last.totals();
      generations.add(
          List.of(
              last.generation(),
              time(totals.firstCompleteMs()).orElse("-"),
              time(totals.lastCompleteMs()).orElse("-"),
              Quantities.bytes(totals.sizeInBytes())));
    }
    generations.print(out);
    out.println();
    TextTable table =
        new TextTable(
            List.of("RESTORE-POINT", "AGE", "GENERATION", "STATE", "TRANSACTIONS", "PROBLEMS"));
    for (Row one : points) {
      table.add(
          List.of(
              Instant.ofEpochMilli(one.timeMs()),
              Quantities.duration(Math.max(0, nowMs - one.timeMs()) / 1000),
              one.generation(),
              one.state(),
              one.transactions(),
              String.join("; ", one.problems())));
    }
    if (table.isEmpty()) {
      out.println("There is no restore point yet: the first full copy has not finished.");
    } else {
      table.print(out);
    }
    out.flush();
  }

  private static Optional<String> time(long ms) {
    return ms == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(ms).toString());
  }

  private static JsonObject json(BackupEntry last) {
    return new JsonObject()
        .with("generation", last.generation())
        .with("clusterId", last.clusterId())
        .with("firstCompletePoint", time(last.totals().firstCompleteMs()).orElse(null))
        .with("lastCompletePoint", time(last.totals().lastCompleteMs()).orElse(null))
        .with("bytes", last.totals().sizeInBytes());
  }

  private static JsonObject json(Row point) {
    return new JsonObject()
        .with("time", Instant.ofEpochMilli(point.timeMs()).toString())
        .with("generation", point.generation())
        .with("state", point.state())
        .with("transactions", point.transactions())
        .with("problems", point.problems());
  }
}
