package dev.ritsem.tool.cli.node.process;

import dev.ritsem.client.admin.Health;
import dev.ritsem.tool.cli.cluster.HealthReport;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.connection.PidFile;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Asks the nodes of this machine for the health of their cluster. */
final class ClusterHealth {
  private final CommandSpec command;
  private final int timeoutSeconds;

  ClusterHealth(CommandSpec command, Duration timeout) {
    this.command = command;
    this.timeoutSeconds = Math.toIntExact(timeout.toSeconds());
  }

  /**
   * The health as these nodes know it. Those that stand still are asked, too: they may only be
   * slow.
   *
   * @return null if it is not known; the reason goes to standard error
   */
  @Nullable Health read(Collection<PidFile.Entry> nodes) {
    List<PidFile.Entry> running = nodes.stream().filter(PidFile.Entry::runs).toList();
    String servers =
        running.stream()
            .map(PidFile.Entry::address)
            .flatMap(Optional::stream)
            .collect(Collectors.joining(","));
    if (servers.isEmpty()) {
      return null;
    }
    try {
      return HealthReport.read(
          ConnectionOptions.of(
              command,
              servers,
              running.stream()
                  .map(PidFile.Entry::clientSettings)
                  .filter(Objects::nonNull)
                  .findFirst()
                  .orElse(null),
              timeoutSeconds));
    } catch (ApiException | ToolException e) {
      command.commandLine().getErr().println("Cluster health is unknown: " + e.getMessage());
      return null;
    }
  }
}
