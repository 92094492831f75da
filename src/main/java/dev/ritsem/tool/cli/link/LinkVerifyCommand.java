package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** Compares a link's mirrors with their sources. */
@Command(
    name = "verify",
    description = {
      "Read the mirrors and their sources, and compare them byte for byte. Exits with 1 if they differ.",
      "Records that one side has deleted or compacted are not compared."
    },
    footer = {"", "Examples:", "  ritsem link verify east"})
final class LinkVerifyCommand extends NamedLinkCommand {
  @Override
  protected int run(ClusterSession cluster) {
    LinkDescription link = LinkStatus.require(cluster, name());
    if (link.state() != LinkDescription.State.FOLLOWING || link.partitions().isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          "link %s copies no topic now; see '%s'".formatted(name(), command("status")));
    }
    LinkVerification verification = new LinkVerification(cluster, name());
    verification.proceed();
    List<String> lines = new ArrayList<>(verification.differences());
    lines.add(verification.summary());
    report(String.join(System.lineSeparator(), lines), verification.json());
    return verification.differences().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
