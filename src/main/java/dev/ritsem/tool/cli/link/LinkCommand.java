package dev.ritsem.tool.cli.link;

import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.CommandLine.Command;

/** The parent of the commands for links. */
@Command(
    name = "link",
    description = {
      "Copy topics from another cluster with equal offsets, to migrate or to keep a standby.",
      "The source can be Apache Kafka 3.1 or later, or Ritsem. Run these commands against the cluster that gets the copies."
    },
    subcommands = {
      LinkCreateCommand.class,
      LinkStatusCommand.class,
      LinkVerifyCommand.class,
      LinkChangeCommands.Pause.class,
      LinkChangeCommands.Resume.class,
      LinkSwitchCommand.class,
      LinkPromoteCommand.class,
      LinkReverseCommand.class,
      LinkResyncCommand.class,
      LinkChangeCommands.Delete.class
    },
    footer = {
      "",
      "Examples:",
      "  ritsem link create east --from kafka-1:9092 --topics 'orders.*'",
      "  ritsem link status east",
      "  ritsem link switch east --fence ./close-client-port.sh",
      "  ritsem link promote east          if the source is gone",
      "",
      "See docs/guides/migrate/link.md and docs/guides/operate/standby-site.md."
    })
public final class LinkCommand extends RitsemCommand {}
