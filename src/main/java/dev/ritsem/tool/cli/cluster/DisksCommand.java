package dev.ritsem.tool.cli.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.TextTable;
import dev.ritsem.wire.calls.LogDirectoryDetails.Stray;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the log directories of the nodes. */
@Command(
    name = "disks",
    description = "Show the usage, replicas and state of each log directory.",
    footer = {
      "",
      "Examples:",
      "  ritsem disks",
      "  ritsem disks 2 3                                  only these nodes",
      "  ritsem configs --alter --broker 2 --add-config cordoned.log.dirs=/disk-1",
      "                                                    place no new replicas on this disk",
      "  ritsem move rides:0 --disk 2:/disk-2              move a replica to another disk",
      "",
      "Exit codes: 0 all directories are usable; 1 some are failed, full, nearly full or unknown."
    })
public final class DisksCommand extends DiagnosticCommand {
  private static final String FULL = "full";
  private static final String NEARLY_FULL = "nearly full";

  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      description = "Node IDs (default: all running nodes).")
  private List<Integer> nodes = new ArrayList<>();

  /**
   * A log directory.
   *
   * @param state usable, nearly full, full, cordoned, failed or unknown
   * @param strays partitions that the cluster's metadata do not know
   */
  record Disk(
      int node,
      String path,
      String state,
      int replicas,
      long usedBytes,
      long usableBytes,
      List<Stray> strays) {
    /** The disk of a node that does not report it. */
    static Disk unknown(int node) {
      return new Disk(node, "-", "unknown", 0, 0, 0, List.of());
    }

    @JsonIgnore
    boolean isKnown() {
      return !state.equals("failed") && !state.equals("unknown");
    }

    static Disk of(LogDirectory one) {
      return new Disk(
          one.broker(),
          one.path(),
          stateOf(one),
          one.partitions().size(),
          one.usedBytes(),
          one.usableBytes(),
          one.strays());
    }

    private static String stateOf(LogDirectory one) {
      if (one.failed()) {
        return "failed";
      } else if (one.details().resources().fullDirectories().contains(one.path())) {
        return FULL;
      }
      return one.isNearlyFull() ? NEARLY_FULL : one.cordoned() ? "cordoned" : "usable";
    }
  }

  @Override
  protected int run(ClusterSession cluster) {
    LogDirectories found = cluster.await(cluster.monitor().logDirectories(cluster.state()));
    SortedMap<Integer, String> missing = new TreeMap<>(found.missing());
    missing.keySet().removeIf(node -> !isWanted(node));
    List<Disk> disks =
        Stream.concat(
                found.known().stream().filter(one -> isWanted(one.broker())).map(Disk::of),
                missing.keySet().stream().map(Disk::unknown))
            .sorted(Comparator.comparingInt(Disk::node).thenComparing(Disk::path))
            .toList();
    if (disks.isEmpty()) {
      throw new ToolException(ExitCode.FAILED, "none of these nodes is running");
    }
    if (printsTable()) {
      table(disks);
      missing.forEach((node, reason) -> out().printf("Node %s: %s%n", node, reason));
      out().flush();
    } else {
      print(disks);
    }
    return disks.stream()
            .allMatch(disk -> disk.isKnown() && !List.of(FULL, NEARLY_FULL).contains(disk.state()))
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private boolean isWanted(int node) {
    return nodes.isEmpty() || nodes.contains(node);
  }

  private void table(List<Disk> disks) {
    TextTable table =
        new TextTable(List.of("NODE", "DIRECTORY", "STATE", "REPLICAS", "RECORDS", "FREE"));
    for (Disk disk : disks) {
      table.add(
          List.of(
              disk.node(),
              disk.path(),
              disk.state(),
              disk.isKnown() ? disk.replicas() : "-",
              disk.isKnown() ? Quantities.bytes(disk.usedBytes()) : "-",
              disk.isKnown() ? Quantities.bytes(disk.usableBytes()) : "-"));
    }
    table.print(out());
    for (Disk disk : disks) {
      for (Stray stray : disk.strays()) {
        out()
            .printf(
                "Node %s: %s/%s contains %s unknown to the cluster metadata.%n",
                disk.node(), disk.path(), stray.name(), Quantities.bytes(stray.sizeInBytes()));
      }
    }
  }
}
