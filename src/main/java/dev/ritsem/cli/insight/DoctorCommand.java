package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.insight.ClusterChecks.Finding;
import dev.ritsem.insight.ClusterChecks.Level;
import java.util.List;
import picocli.CommandLine.Command;

/** Looks for what will cause faults. */
@Command(
    name = "doctor",
    description = "Check settings, disks, clocks, ports and versions of all nodes.",
    footer = {"", "Exit codes: 0 no errors; 1 errors; 5 no broker answered."})
public final class DoctorCommand extends InsightCommand {
  @Override
  int run(ToolCluster cluster) {
    List<Finding> findings = cluster.await(cluster.monitor().inspect());
    if (printsTable()) {
      findings.forEach(one -> out().printf("%-8s %-9s %s%n", one.level(), one.area(), one.text()));
    } else {
      print(findings);
    }
    return findings.stream().anyMatch(one -> one.level() == Level.ERROR)
        ? ExitCode.FAILED
        : ExitCode.OK;
  }
}
