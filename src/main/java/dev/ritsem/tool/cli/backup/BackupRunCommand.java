package dev.ritsem.tool.cli.backup;

import dev.ritsem.broker.backup.BackupArchive;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.write.BackupOptions;
import dev.ritsem.broker.backup.write.BackupParts;
import dev.ritsem.broker.backup.write.BackupProcess;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a backup process in the foreground. */
@Command(
    name = "run",
    description = {
      "Copy the cluster, and then add a restore point in each interval, until the process is stopped.",
      "It resumes an existing backup, and makes any other process that writes to it exit."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem backup run --to /mnt/backup/prod",
      "  ritsem backup run --to s3://bucket/prod --keep 30d --full-every 10d"
    })
final class BackupRunCommand extends RitsemCommand {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final int WRITER_CHARACTERS = 8;

  @Option(
      names = "--to",
      paramLabel = "LOCATION",
      required = true,
      description = "The backup: s3://BUCKET/PREFIX, or a directory that exists.")
  private String location = "";

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      converter = TimeValues.Span.class,
      defaultValue = "30s",
      description = "The time between two restore points (default: ${DEFAULT-VALUE}).")
  private Duration interval = Duration.ZERO;

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      converter = TimeValues.Span.class,
      defaultValue = "14d",
      description = "How far back restore points reach at least (default: ${DEFAULT-VALUE}).")
  private Duration keep = Duration.ZERO;

  @Option(
      names = "--full-every",
      paramLabel = "DURATION",
      converter = TimeValues.Span.class,
      defaultValue = "7d",
      description =
          "How often a new generation begins with a full copy (default: ${DEFAULT-VALUE}).")
  private Duration fullEvery = Duration.ZERO;

  @Option(names = "--full", description = "Begin a new generation now.")
  private boolean beginsFull;

  @Mixin private StorageOptions storage = new StorageOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Override
  public Integer call() {
    BackupThreads threads = BackupThreads.ofProcess();
    PrintWriter err = err();
    try (BackupArchive archive = storage.openPrivate(location, threads);
        ClusterSession session = ClusterSession.openForDiagnostics(connection)) {
      BackupParts parts =
          new BackupParts(
              session.cluster(),
              archive,
              threads,
              new BackupOptions(interval, fullEvery, keep, beginsFull, PATIENCE),
              threads.sources().ids().nextUuid().toString().substring(0, WRITER_CHARACTERS),
              line -> err.println(Instant.ofEpochSecond(threads.nowMs() / 1000) + " " + line));
      parts
          .log()
          .accept("Backing up %s to %s".formatted(connection.servers().list(), archive.location()));
      threads.join(new BackupProcess(parts).start());
    }
    return ExitCode.OK;
  }
}
