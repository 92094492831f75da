package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes the mirrors of a link writable without its source. */
@Command(
    name = "promote",
    description = {
      "Make the mirror topics writable, for good, when the source is gone.",
      "Whatever was not copied yet is missing. While the source runs, use 'ritsem link switch'."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem link promote east          show what may be missing",
      "  ritsem link promote east --yes"
    })
final class LinkPromoteCommand extends NamedLinkCommand {
  private static final String RISKS =
      """
      The source's newest records may be missing: those of the lag, or any number if that is unknown.
      Consumers repeat what they have read since the group offsets were copied. Open transactions are
      aborted, although the source may have committed them. The leaders log each of them.\
      """;

  @Option(
      names = {"-y", "--yes"},
      description = "Promote the link. Without it, the command only shows what may be missing.")
  private boolean agreed;

  @Override
  protected int run(ClusterSession cluster) {
    Optional<LinkDescription> before = LinkStatus.find(cluster, name());
    before.ifPresent(link -> LinkStatus.print(cluster, link, err()));
    cluster.notice(System.lineSeparator() + RISKS);
    boolean isRehearsal = before.filter(link -> !link.link().prefix().isEmpty()).isPresent();
    if (!isRehearsal && before.filter(LinkPromoteCommand::reachesSource).isPresent()) {
      cluster.notice(
          "The source still responds, so both clusters would take writes. '%s' loses nothing."
              .formatted(command("switch")));
    }
    if (!agreed) {
      throw new ToolException(
          ExitCode.FAILED, "nothing was changed. To promote the link, add --yes");
    }
    cluster.request(admin -> admin.promoteLink(name()));
    return report(
        "Promoted link %s.%s"
            .formatted(
                name(),
                isRehearsal ? "" : " Keep clients away from the source, whose records now differ."),
        new JsonObject()
            .with("link", name())
            .with("result", "promoted")
            .with("before", before.map(LinkStatus::json).orElse(null)));
  }

  private static boolean reachesSource(LinkDescription link) {
    return link.state() == LinkDescription.State.FOLLOWING && link.isHealthy();
  }
}
