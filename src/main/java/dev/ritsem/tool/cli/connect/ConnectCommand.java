package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** Kafka Connect beside the cluster. */
@Command(
    name = "connect",
    description = "Run Kafka Connect to stream data between the cluster and external systems.",
    subcommands = {
      ConnectStartCommand.class,
      ConnectStopCommand.class,
      ConnectInstallCommand.class,
      ConnectorCommands.Plugins.class,
      ConnectApplyCommand.class,
      ConnectListCommand.class,
      ConnectorCommands.Pause.class,
      ConnectorCommands.Resume.class,
      ConnectorCommands.Restart.class,
      ConnectorCommands.Delete.class
    },
    footer = {
      "",
      "Example: stream a PostgreSQL table to a topic (see docs/guides/integrate/kafka-connect.md):",
      "  ritsem connect install io.debezium:debezium-connector-postgres",
      "  ritsem connect start --daemon",
      "  ritsem connect apply shop.json",
      "",
      "The ./connect directory contains everything a worker needs, so a copy of it works offline."
    })
public final class ConnectCommand extends RitsemCommand {}
