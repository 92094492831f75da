package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.cluster.QuorumRebuild;
import dev.ritsem.node.internal.cluster.QuorumRebuild.Survivor;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The way out when a majority of the voters has lost its disks. */
@Command(
    name = "rebuild-quorum",
    description =
        "Rebuild the metadata quorum from one stopped voter, after a majority of the voters has lost its data.",
    footer = {
      "",
      "Without --execute, it only shows what the voter has and what may be lost. Never start the",
      "lost voters on their old disks afterwards.",
      "",
      "Examples:",
      "  ritsem rebuild-quorum --config node.properties",
      "  ritsem rebuild-quorum --config node.properties --execute",
      "  ritsem rebuild-quorum --set node.id=2 --set log.dirs=data/node-2",
      "",
      "Exit codes: 0 done, or possible; 1 the node is running or has no metadata; 3 invalid setting."
    })
public final class RebuildQuorumCommand extends ActionCommand {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The node's configuration file.")
  private @Nullable Path config;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A setting that overrides the configuration file. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(names = "--execute", description = "Accept the possible loss, and rebuild the quorum.")
  private boolean execute;

  @Override
  public Integer call() throws IOException {
    Settings settings = new StartRequest(config, null, assignments, false, null).load().settings();
    Survivor survivor =
        QuorumRebuild.offline(SystemResources.REAL, settings, execute)
            .orElseThrow(() ->
                new ToolException(
                    ExitCode.FAILED,
                    "there is no metadata in %s. Run this on a voter that still has its data"
                        .formatted(LogSettings.directories(settings).get(0))));
    show(survivor);
    out()
        .println(
            execute
                ? "\nThe quorum is rebuilt from this node. Start it and all other voters; those that lost their data need empty disks."
                : "\nNothing was changed. If several voters still have data, choose the one with the highest version.\nTo continue with this one, add --execute.");
    result(
        new JsonObject()
            .with("node", survivor.id().value())
            .with("version", survivor.version())
            .with("missingChanges", survivor.missingChanges())
            .with("incomplete", survivor.isIncomplete())
            .with("result", execute ? "rebuilt" : "possible"));
    return ExitCode.OK;
  }

  private void show(Survivor survivor) {
    out()
        .printf(
            "Node %s has the metadata up to version %s. %s%n",
            survivor.id(),
            survivor.version(),
            survivor.voters().isEmpty()
                ? "Its quorum is already being rebuilt."
                : "The voters were %s.".formatted(survivor.voters()));
    if (!survivor.lastChanges().isEmpty()) {
      out().println("The last changes that it knows of:");
      survivor
          .lastChanges()
          .forEach(change ->
              out()
                  .printf(
                      "  %s  %s: %s%n",
                      Instant.ofEpochMilli(change.time()), change.subject(), change.text()));
    }
    out().println("\nWhat may be lost:");
    if (survivor.missingChanges() > 0) {
      out()
          .printf(
              "  - %s that this node has seen, but that its voter lacks.%n",
              Plural.of(survivor.missingChanges(), "change"));
    }
    if (survivor.isIncomplete()) {
      out().println("  - Entries that this voter had lost itself, and had not copied back yet.");
    }
    out()
        .println(
            "  - Later changes of topics, configs, users and ACLs, if the cluster ran without this node.");
    out()
        .println(
            "  - Records that only the lost disks had. A partition with a single replica there starts empty.");
  }
}
