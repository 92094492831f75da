package dev.ritsem.tool.cli.link;

import dev.ritsem.tool.cli.connection.ClusterSession;
import picocli.CommandLine.Command;

/** The commands that need nothing but the name of a link. */
final class LinkChangeCommands {
  private LinkChangeCommands() {}

  @Command(
      name = "pause",
      description = "Stop copying until the link is resumed.",
      footer = {"", "Examples:", "  ritsem link pause east"})
  static final class Pause extends NamedLinkCommand {
    @Override
    protected int run(ClusterSession cluster) {
      cluster.request(admin -> admin.pauseLink(name()));
      return report(
          "Paused link %s. Resume it with '%s'.".formatted(name(), command("resume")), "paused");
    }
  }

  @Command(
      name = "resume",
      description = "Resume a paused link.",
      footer = {"", "Examples:", "  ritsem link resume east"})
  static final class Resume extends NamedLinkCommand {
    @Override
    protected int run(ClusterSession cluster) {
      cluster.request(admin -> admin.resumeLink(name()));
      return report("Resumed link %s.".formatted(name()), "resumed");
    }
  }

  @Command(
      name = "delete",
      description = "Delete a link that is promoted, or has no mirror topics.",
      footer = {"", "Examples:", "  ritsem link delete east"})
  static final class Delete extends NamedLinkCommand {
    @Override
    protected int run(ClusterSession cluster) {
      cluster.request(admin -> admin.deleteLink(name()));
      return report("Deleted link %s.".formatted(name()), "deleted");
    }
  }
}
