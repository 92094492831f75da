package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** Prepares secured nodes. */
@Command(
    name = "secure",
    description = "Set up TLS and authentication, and manage certificates.",
    subcommands = {SecureInitCommand.class, SecureRenewCommand.class, SecureStatusCommand.class},
    footer = {
      "",
      "Examples:",
      "  ritsem secure init",
      "  ritsem start --secure --daemon",
      "  ritsem topics --create --topic rides"
    })
public final class SecureCommand extends RitsemCommand {}
