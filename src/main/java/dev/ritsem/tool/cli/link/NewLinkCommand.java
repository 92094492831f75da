package dev.ritsem.tool.cli.link;

import akka.Done;
import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Base of the commands that create a link, and say at once whether its source can be read. */
abstract class NewLinkCommand extends NamedLinkCommand {
  @ArgGroup(multiplicity = "1")
  private Source source = new Source();

  private static final class Source {
    @Option(
        names = "--from",
        paramLabel = "HOST:PORT",
        description = "Comma-separated bootstrap servers of a source without TLS and SASL.")
    private String servers = "";

    @Option(
        names = "--profile",
        paramLabel = "NAME",
        description =
            "Use the address and the credentials in the file NAME.properties in each broker's ritsem.link.profiles.dir.")
    private String profile = "";
  }

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description = "A regular expression for the topics to copy (default: all).")
  private String topics = ".*";

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description = "A regular expression for the groups whose offsets are copied (default: all).")
  private String groups = ".*";

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "The replicas of each mirror (default: those of its source, or all brokers if they are fewer).")
  private int replicationFactor;

  @Option(
      names = "--access",
      description =
          "Also copy all ACLs, client quotas and users. The source's administrators can then grant access to this cluster.")
  private boolean copiesAccess;

  abstract CompletionStage<Done> create(Admin admin, NewLink link);

  /** Called if the new link cannot follow all topics. */
  void refused(ClusterSession cluster, LinkBacklog backlog) {
    cluster.notice("The link keeps trying.");
  }

  @Override
  protected final int run(ClusterSession cluster) {
    NewLink link =
        new NewLink(
            name(),
            source.servers,
            source.profile,
            topics,
            groups,
            "",
            replicationFactor,
            copiesAccess);
    cluster.request(admin -> create(admin, link));
    report(
        "Created link %s. Follow its progress with '%s'.".formatted(name(), command("status")),
        "created");
    try {
      LinkBacklog backlog = cluster.request(admin -> admin.compareLink(name()));
      backlog.problems().forEach(cluster::notice);
      backlog.notices().forEach(cluster::notice);
      if (backlog.partitions() == 0 && backlog.problems().isEmpty()) {
        cluster.notice(
            "The source has no topic that matches '%s' and that the link may describe."
                .formatted(topics));
      }
      if (backlog.problems().isEmpty()) {
        return ExitCode.OK;
      }
      refused(cluster, backlog);
      return ExitCode.FAILED;
    } catch (KafkaException e) {
      cluster.notice(
          "It cannot read its source yet, and keeps trying: %s%nTo change it, run '%s' and create it again."
              .formatted(e.getMessage(), command("delete")));
      return ExitCode.FAILED;
    }
  }
}
