package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.directory.LogDirectoryException;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.cluster.MissingNodes;
import dev.ritsem.node.internal.takeover.KafkaRelease;
import dev.ritsem.node.internal.takeover.KafkaRelease.Released;
import dev.ritsem.node.internal.takeover.ReleaseRefusedException;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Gives the disks of a node to Apache Kafka, the rollback from {@link TakeoverCommand}. */
@Command(
    name = "release-to-kafka",
    description = "Hand the data of a stopped node over to Apache Kafka, without copying records.",
    footer = {
      "",
      "Apache Kafka 4.3 or later can then start on the same log.dirs with the node's topics, records,",
      "groups, transactions, users, ACLs and quotas. The command lists anything that Kafka cannot",
      "preserve, and any settings that you must add to Kafka's configuration.",
      "",
      "In a cluster, stop all nodes first and then run this command on each. If there are several",
      "voters, the first run writes a metadata file. Copy it to the other voters and pass it with",
      "--metadata.",
      "",
      "Examples:",
      "  ritsem stop",
      "  ritsem release-to-kafka --config /opt/kafka/config/server.properties",
      "  bin/kafka-server-start.sh config/server.properties",
      "",
      "Exit codes: 0 success; 1 the data cannot be handed over; 3 invalid setting."
    })
public final class ReleaseCommand extends ActionCommand {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The node's configuration file (default: the installation's conf/ritsem.conf).")
  private @Nullable Path config;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A setting that overrides the configuration file. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = {"-m", "--metadata"},
      paramLabel = "FILE",
      description = "The metadata file that this command wrote on the first voter.")
  private @Nullable Path metadata;

  @Option(
      names = "--force",
      description =
          "Continue although the node was not shut down cleanly, or has files of deleted topics. After a power loss, Kafka can lose records.")
  private boolean force;

  @Override
  public Integer call() throws IOException {
    Settings settings = new StartRequest(config, null, assignments, false, null).load().settings();
    KafkaRelease release = new KafkaRelease(SystemResources.REAL, settings);
    Released released;
    try {
      released = release.run(metadata, force);
    } catch (LogDirectoryException | ReleaseRefusedException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    }
    Path forOthers = released.forOthers();
    if (forOthers != null) {
      out()
          .printf(
              "Before you start Apache Kafka, copy this file to %s, and run%n'ritsem "
                  + "release-to-kafka' there with --metadata FILE:%n  %s%n%n",
              MissingNodes.named(release.otherVoters()), forOthers);
    }
    List<String> missing = release.missingSettings();
    if (missing.isEmpty()) {
      out().println("Apache Kafka can now start on the same directories.");
    } else {
      out().println("Apache Kafka can start on the same directories once you add these settings:");
      missing.forEach(line -> out().println("  " + line));
    }
    if (!released.findings().isEmpty()) {
      out().println("\nWhat will be different:");
      Findings.lines(released.findings()).forEach(out()::println);
    }
    result(
        new JsonObject()
            .with("result", "released")
            .with("metadataFile", forOthers)
            .with("missingSettings", missing)
            .with("findings", Findings.json(released.findings())));
    return ExitCode.OK;
  }
}
