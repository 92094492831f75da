package dev.ritsem.tool.cli.node.dump;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** Commands that read the files of a log, without a node. */
@Command(
    name = "log",
    description = "Inspect the files in a partition directory.",
    subcommands = LogDumpCommand.class)
public final class LogCommand extends RitsemCommand {}
