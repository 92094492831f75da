package dev.ritsem.tool.cli;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.Health.Node;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.ClusterChecks.Finding;
import dev.ritsem.client.internal.diagnostics.ClusterChecks.Level;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.HealthRules;
import dev.ritsem.tool.cli.cluster.Diagnosis;
import dev.ritsem.tool.cli.cluster.HealthReport;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.node.process.LocalNodes;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.TextTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The single entry point for questions about the health of a cluster and its parts. */
@Command(
    name = "health",
    description = "Show whether the cluster is healthy and, if it is not, what to do next.",
    footer = {
      "",
      "Examples:",
      "  ritsem health             the cluster and its nodes",
      "  ritsem health orders-3    why a partition is offline, under-replicated or corrupted",
      "  ritsem health orders      the same for each affected partition of a topic",
      "  ritsem health billing     why a consumer group is lagging",
      "  ritsem health --checks    risks that have not caused a failure yet",
      "  ritsem health --local     the node processes on this machine",
      "  ritsem health --watch --exit-when-healthy",
      "",
      "Exit codes: 0 healthy; 1 unhealthy; 5 no broker responded. With NAME, 1 means not found.",
      "With --checks, 1 means that a check found an error. With --local, 0 means that all local",
      "nodes are running and accept connections, whatever the health of their cluster."
    })
final class HealthCommand extends RitsemCommand {
  private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOption output = new OutputOption();
  @Mixin private LocalNodes localNodes = new LocalNodes();

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "A partition, topic or group to diagnose.")
  private @Nullable String name;

  @Option(
      names = "--checks",
      description = "Check the settings, disks, clocks, ports and versions of all nodes.")
  private boolean checks;

  @Option(
      names = "--local",
      description =
          "Show the node processes on this machine, even if they do not respond. Select them with --data and --node-id. The default --timeout is 10 seconds.")
  private boolean local;

  @Option(
      names = "--watch",
      description =
          "Keep running and print every change. Exits if no node responds for --timeout seconds.")
  private boolean watch;

  @Option(
      names = "--exit-when-healthy",
      description =
          "With --watch: exit once all nodes are up and all replicas are in sync. Does not wait for consumer lag, connectors, tiered storage, failing actors, or additional voters and replicas, so the status can still be DEGRADED.")
  private boolean exitWhenHealthy;

  @Override
  public Integer call() {
    checkOptions();
    return report() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void checkOptions() {
    if (Stream.of(name != null, checks, local, watch).filter(given -> given).count() > 1) {
      throw new ToolException(
          ExitCode.USAGE, "use only one of NAME, --checks, --local and --watch");
    }
    if (!local && (isGiven("--data") || isGiven("--node-id"))) {
      throw new ToolException(ExitCode.USAGE, "--data and --node-id require --local");
    }
    if (local && connection.isGiven()) {
      throw new ToolException(
          ExitCode.USAGE, "--local cannot be combined with --bootstrap-server or --command-config");
    }
    if (exitWhenHealthy && !watch) {
      throw new ToolException(ExitCode.USAGE, "--exit-when-healthy requires --watch");
    }
  }

  private boolean isGiven(String option) {
    return commandLine().getParseResult().hasMatchedOption(option);
  }

  private boolean report() {
    if (local) {
      Duration timeout = isGiven("--timeout") ? connection.timeout() : LOCAL_TIMEOUT;
      return localNodes.report(commandLine().getCommandSpec(), timeout, output, out());
    }
    if (watch) {
      new HealthWatch(connection, SystemClock.INSTANCE, this::print)
          .runUntil(health -> exitWhenHealthy && HealthRules.isServing(health));
      return true;
    }
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      if (name != null) {
        new Diagnosis(name, output, out()).explain(cluster);
        return true;
      }
      return checks ? reportChecks(cluster) : reportCluster(cluster);
    }
  }

  private boolean reportChecks(ClusterSession cluster) {
    List<Finding> findings = cluster.await(cluster.monitor().inspect());
    if (output.isTable()) {
      findings.forEach(one -> out().printf("%-8s %-9s %s%n", one.level(), one.area(), one.text()));
    } else {
      output.print(findings);
    }
    return findings.stream().noneMatch(one -> one.level() == Level.ERROR);
  }

  private boolean reportCluster(ClusterSession cluster) {
    Health health = cluster.await(cluster.monitor().health(cluster.state()));
    print(health);
    return health.status() == Status.HEALTHY;
  }

  private void print(Health health) {
    if (output.isTable()) {
      table(health);
    } else if (watch) {
      output.printEach(health);
    } else {
      output.print(health);
    }
  }

  private void table(Health health) {
    HealthReport.print(health, out());
    TextTable nodes =
        new TextTable(List.of("NODE", "ADDRESS", "STATE", "LEADS", "REPLICAS", "RESTART"));
    // Only a controller notices that a node has gone.
    String up = health.controller() == ClusterState.NONE ? "unknown" : "up";
    for (Node node : health.nodes()) {
      nodes.add(
          List.of(
              node.controller() ? node.id() + " (controller)" : node.id(),
              node.address(),
              node.up() ? up : "down",
              node.leads(),
              node.replicas(),
              (node.restart().allowed() ? "yes: " : "no: ") + node.restart().reason()));
    }
    nodes.print(out());
    out().flush();
  }
}
