package dev.ritsem.tool.cli.link;

import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replaces stopped mirrors with new copies. */
@Command(
    name = "resync",
    description = {
      "Copy the mirror topics with stopped partitions again from the beginning.",
      "They are deleted, and may have the last copy of some records: save those first."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem link resync west                       show the stopped partitions",
      "  ritsem link resync west --topic orders --yes"
    })
final class LinkResyncCommand extends NamedLinkCommand {
  private static final AlterConfigOp UNPROTECT =
      new AlterConfigOp(
          new ConfigEntry("ritsem.deletion.protection.enable", null), AlterConfigOp.OpType.DELETE);

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "Only this mirror. May be repeated.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = {"-y", "--yes"},
      description = "Replace the mirrors. Without it, the command only shows them.")
  private boolean agreed;

  @Override
  protected int run(ClusterSession cluster) {
    List<MirrorPartition> stopped =
        LinkStatus.require(cluster, name()).partitions().stream()
            .filter(one ->
                one.isStopped() && (topics.isEmpty() || topics.contains(one.partition().topic())))
            .toList();
    List<String> names = stopped.stream().map(one -> one.partition().topic()).distinct().toList();
    for (String topic : topics) {
      if (!names.contains(topic)) {
        throw new ToolException(
            ExitCode.FAILED,
            "%s is no mirror of link %s with a stopped partition".formatted(topic, name()));
      }
    }
    if (stopped.isEmpty()) {
      return report("Link %s has no stopped partition.".formatted(name()), "unchanged");
    }
    stopped.forEach(one ->
        cluster.notice("%s: %s".formatted(one.partition(), one.problem().orElse("stopped"))));
    if (!agreed) {
      throw new ToolException(
          ExitCode.FAILED,
          "nothing was changed. To delete %s and copy %s again, add --yes"
              .formatted(String.join(", ", names), names.size() == 1 ? "it" : "them"));
    }
    // This reads no records, but fails unless the source still has the topic.
    names.forEach(topic ->
        cluster.request(admin -> admin.verifyMirror(new TopicPartition(topic, 0), Long.MAX_VALUE)));
    names.forEach(topic -> delete(cluster, topic));
    return report(
        "Link %s copies %s again. To undelete an old mirror, pause the link and delete the new one first."
            .formatted(name(), String.join(", ", names)),
        new JsonObject().with("link", name()).with("result", "resynced").with("topics", names));
  }

  /** The protection is the source's, and returns with the new copy. */
  private static void delete(ClusterSession cluster, String topic) {
    cluster.request(admin ->
        admin.incrementalAlterConfig(
            new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(UNPROTECT)));
    cluster.request(admin -> admin.deleteTopic(topic));
  }
}
