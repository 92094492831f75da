package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.admin.ElectionResult;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.SuspectLogs;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Plural;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Elects leaders of partitions. */
@Command(
    name = "elect",
    description = {
      "Elect the preferred leader of each partition, which is its first replica.",
      "The cluster also does this automatically every few minutes.",
      "With --accept-data-loss, give up records that no available replica can serve."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem elect               all partitions, for example after restarting nodes",
      "  ritsem elect rides:0,2",
      "  ritsem elect rides:0 --accept-data-loss",
      "                             a last resort; 'ritsem health rides-0' shows what is lost",
      "",
      "Exit codes: 0 success or nothing to do; 1 some partitions have no eligible replica."
    })
public final class ElectCommand extends DiagnosticCommand {
  @Parameters(
      paramLabel = "TOPIC[:P,P]",
      arity = "0..*",
      description = "Topics or individual partitions (default: all).")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--unclean",
      description =
          "Kafka's name for an election that can lose records; requires --accept-data-loss.")
  private boolean unclean;

  @Option(
      names = "--accept-data-loss",
      description =
          "Give up acknowledged records. A leaderless partition elects the best available "
              + "replica, even if it is missing records. A partition with a leader skips damaged "
              + "offsets that have no intact copy, aborts the transactions that were open there, "
              + "lets followers set aside records that the "
              + "leader is missing, and stops reporting a lost log tail.")
  private boolean lossAccepted;

  /**
   * The result.
   *
   * @param elected partitions with another leader
   * @param accepted partitions that have kept their leader, with the losses that were accepted
   * @param refused why others have none
   */
  record Result(
      List<String> elected, Map<String, List<String>> accepted, Map<String, String> refused) {}

  @Override
  protected int run(ClusterSession cluster) {
    checkOptions();
    ClusterState state = cluster.state();
    Set<TopicPartition> partitions = names.isEmpty() ? null : PartitionNames.find(state, names);
    Map<TopicPartition, SuspectLogs> suspects =
        lossAccepted ? cluster.await(cluster.monitor().suspectLogs(state)) : Map.of();
    ElectionResult elected =
        cluster.await(
            cluster
                .admin()
                .electLeaders(
                    lossAccepted ? ElectionType.UNCLEAN : ElectionType.PREFERRED, partitions));
    Result result = new Result(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
    for (TopicPartition partition : elected.elected()) {
      if (lossAccepted && state.leaderOf(partition) != ClusterState.NONE) {
        SuspectLogs logs = suspects.get(partition);
        result.accepted().put(partition.toString(), logs == null ? List.of() : logs.losses());
      } else {
        result.elected().add(partition.toString());
      }
    }
    Collections.sort(result.elected());
    elected
        .refused()
        .forEach((partition, error) -> result.refused().put(partition.toString(), error));
    show(result);
    return result.refused().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void checkOptions() {
    if (unclean && !lossAccepted) {
      throw new ToolException(
          ExitCode.USAGE,
          "--unclean gives up the records that no available replica can serve. Start a node that has them if you can ('ritsem health PARTITION' has the details); if not, add --accept-data-loss");
    }
    if (lossAccepted && names.isEmpty()) {
      throw new ToolException(
          ExitCode.USAGE, "--accept-data-loss requires explicit topics or partitions");
    }
  }

  private void show(Result result) {
    if (!printsTable()) {
      print(result);
      return;
    }
    if (lossAccepted && result.equals(new Result(List.of(), Map.of(), Map.of()))) {
      out().println("There is no loss to accept.");
    } else if (!lossAccepted || !result.elected().isEmpty()) {
      out()
          .printf(
              "Elected a new leader for %s.%n", Plural.of(result.elected().size(), "partition"));
    }
    result
        .accepted()
        .forEach((partition, losses) ->
            out()
                .printf(
                    "%s: accepted the loss%s.%n",
                    partition,
                    losses.isEmpty()
                        ? " of any damaged records that cannot be repaired"
                        : ": " + String.join("; ", losses)));
    if (!result.accepted().isEmpty()) {
      out()
          .println(
              "Transactions that were open at damaged offsets are aborted, and keys whose tombstones were there may return.");
    }
    result.refused().forEach((partition, error) -> out().printf("%s: %s%n", partition, error));
    out().flush();
  }
}
