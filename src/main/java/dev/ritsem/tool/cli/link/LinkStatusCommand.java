package dev.ritsem.tool.cli.link;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.tool.cli.cluster.DiagnosticCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the lag and the problems of links. */
@Command(
    name = "status",
    aliases = "list",
    description = "Show the lag of each mirror topic, and why a partition does not advance.",
    footer = {
      "",
      "Examples:",
      "  ritsem link status",
      "  ritsem link status east -o json",
      "",
      "Exit codes: 0 success; 1 a link has a problem."
    })
final class LinkStatusCommand extends DiagnosticCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "The name of a link (default: all).")
  private @Nullable String name;

  @Override
  protected int run(ClusterSession cluster) {
    List<LinkDescription> links =
        name == null
            ? cluster.request(Admin::describeLinks)
            : List.of(LinkStatus.require(cluster, name));
    if (!printsTable()) {
      print(links.stream().map(LinkStatus::json).toList());
    } else if (links.isEmpty()) {
      cluster.notice("There are no links.");
    } else {
      links.forEach(link -> LinkStatus.print(cluster, link, out()));
    }
    return links.stream().allMatch(LinkDescription::isHealthy) ? ExitCode.OK : ExitCode.FAILED;
  }
}
