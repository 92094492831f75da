package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.PartitionReport;
import dev.ritsem.client.internal.diagnostics.PartitionReport.Replica;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The explanation of one partition, topic or group, for {@code ritsem health NAME}. */
public final class Diagnosis {
  private static final int PARTITIONS_SHOWN = 20;
  private static final String UNKNOWN = "unknown";

  /** Between two readings, which show whether a group catches up. */
  private static final Duration PACE = Duration.ofSeconds(1);

  private final String name;
  private final OutputOption output;
  private final PrintWriter out;

  public Diagnosis(String name, OutputOption output, PrintWriter out) {
    this.name = name;
    this.output = output;
    this.out = out;
  }

  /** Prints the explanation; fails if nothing has this name. */
  public void explain(ClusterSession cluster) {
    ClusterState state = cluster.state();
    List<PartitionReport> reports = cluster.await(cluster.monitor().explainPartitions(state, name));
    if (!reports.isEmpty()) {
      partitions(reports);
      return;
    }
    if (state.topics().containsKey(name)) {
      if (output.isTable()) {
        out.printf("All replicas of topic %s are in sync.%n", name);
      } else {
        output.print(reports);
      }
      return;
    }
    GroupLag group = group(cluster, state);
    if (group.isBehind()) {
      AnnouncedWait.pause(PACE);
      group = group(cluster, state);
    }
    show(group);
  }

  private GroupLag group(ClusterSession cluster, ClusterState state) {
    GroupLags found = cluster.await(cluster.monitor().groupLag(state, name));
    if (found.groups().isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          found.missing().isEmpty()
              ? "there is no partition, topic or group named '%s', or you are not authorized to see it"
                  .formatted(name)
              : "no partition, topic or group named '%s' was found, but some groups could not be listed: %s"
                  .formatted(name, String.join("; ", found.missing())));
    }
    return found.groups().get(0);
  }

  private void partitions(List<PartitionReport> reports) {
    if (!output.isTable()) {
      output.print(reports);
      return;
    }
    for (PartitionReport report : reports) {
      out.printf("%s-%s: %s.%n", report.topic(), report.partition(), report.verdict());
      if (report.remote() != null) {
        out.printf("  %s.%n", report.remote());
      }
      if (report.next() != null) {
        out.printf("  %s.%n", report.next());
      }
      for (Replica replica : report.replicas()) {
        out.printf(
            "  node %s  %s%s%n",
            replica.broker(),
            replica.state(),
            replica.bytes() == null ? "" : "  (" + Quantities.bytes(replica.bytes()) + ")");
      }
    }
  }

  private void show(GroupLag group) {
    if (!output.isTable()) {
      output.print(group);
      return;
    }
    out.printf("%s (%s): %s.%n", group.group(), group.state(), group.verdict());
    TextTable table = new TextTable(List.of("TOPIC", "PARTITION", "BEHIND", "RECORDS"));
    group.partitions().stream()
        .filter(PartitionLag::isBehind)
        .limit(PARTITIONS_SHOWN)
        .forEach(one ->
            table.add(List.of(one.topic(), one.partition(), behind(one), orUnknown(one.lag()))));
    if (!table.isEmpty()) {
      table.print(out);
    }
  }

  private static String behind(PartitionLag lag) {
    return lag.seconds() == null ? UNKNOWN : Quantities.duration(lag.seconds());
  }

  private static String orUnknown(@Nullable Long number) {
    return number == null ? UNKNOWN : number.toString();
  }
}
