package dev.ritsem.tool.cli.link;

import akka.Done;
import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.NewLink;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Creates a link. */
@Command(
    name = "create",
    description =
        "Create a link. It copies the selected topics, also future ones, into read-only mirror topics.",
    footer = {
      "",
      "Examples:",
      "  ritsem link create east --from kafka-1:9092 --topics 'orders.*'",
      "  ritsem link create east --profile east"
    })
final class LinkCreateCommand extends NewLinkCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Put this before the names of topics and groups, for example for a rehearsal.")
  private String prefix = "";

  @Override
  CompletionStage<Done> create(Admin admin, NewLink link) {
    return admin.createLink(link.withPrefix(prefix));
  }
}
