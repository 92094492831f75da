package dev.ritsem.tool.cli.backup;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** The parent of the commands for backups. */
@Command(
    name = "backup",
    description = {
      "Back up a running cluster continuously, to S3 or a directory.",
      "The cluster can be Ritsem, or Apache Kafka 3.1 or later. 'ritsem restore' brings a backup back."
    },
    subcommands = {
      BackupRunCommand.class,
      BackupListCommand.class,
      BackupVerifyCommand.class,
      BackupForgetCommand.class
    },
    footer = {
      "",
      "Examples:",
      "  ritsem backup run --to s3://bucket/prod --keep 14d",
      "  ritsem backup list --from s3://bucket/prod",
      "  ritsem backup verify --from s3://bucket/prod",
      "",
      "See docs/guides/operate/backup-and-restore.md."
    })
public final class BackupCommand extends RitsemCommand {}
