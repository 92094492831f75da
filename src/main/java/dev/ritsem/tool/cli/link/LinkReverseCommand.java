package dev.ritsem.tool.cli.link;

import akka.Done;
import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;

/** Makes the former source of a link the standby. */
@Command(
    name = "reverse",
    description = {
      "Make this cluster the standby of the one that took over its service.",
      "Run it against the old cluster, after a switch or a promotion. Its topics become read-only mirrors and keep their records.",
      "A partition with records that the other cluster lacks stops until 'ritsem link resync'."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem link reverse west --from west-1:9092 --bootstrap-server east-1:9092"
    })
final class LinkReverseCommand extends NewLinkCommand {
  @Override
  CompletionStage<Done> create(Admin admin, NewLink link) {
    return admin.reverseLink(link);
  }

  /** On the wrong cluster, the link would wait to make it read-only. */
  @Override
  void refused(ClusterSession cluster, LinkBacklog backlog) {
    if (backlog.partitions() > 0) {
      super.refused(cluster, backlog);
    } else {
      cluster.request(admin -> admin.deleteLink(name()));
      cluster.notice("The link is deleted again, because it has no mirror.");
    }
  }
}
