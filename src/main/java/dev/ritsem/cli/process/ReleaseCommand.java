package dev.ritsem.cli.process;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.config.Settings;
import dev.ritsem.log.directory.LogDirectoryException;
import dev.ritsem.node.SystemResources;
import dev.ritsem.node.cluster.MissingNodes;
import dev.ritsem.node.takeover.KafkaRelease;
import dev.ritsem.node.takeover.KafkaRelease.Released;
import dev.ritsem.node.takeover.ReleaseRefusedException;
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
    description = "Give the data of a stopped node to Apache Kafka, without copying a record.",
    footer = {
      "",
      "Afterwards Apache Kafka 4.3 or later starts on the same log.dirs, with everything that the"
          + " node",
      "had: topics, records, groups, transactions, users, ACLs and quotas. What Kafka cannot keep"
          + " is",
      "listed, and so is what its settings lack.",
      "",
      "In a cluster, stop all nodes first, and run this on each. If several of them keep the",
      "metadata, the first one writes a file for the others: copy it there, and name it with",
      "--metadata.",
      "",
      "Examples:",
      "  ritsem stop",
      "  ritsem release-to-kafka --config /opt/kafka/config/server.properties",
      "  bin/kafka-server-start.sh config/server.properties",
      "",
      "Exit codes: 0 done; 1 it is not possible; 3 a setting is unknown or not allowed."
    })
public final class ReleaseCommand extends RitsemCommand {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The settings of the node (default: conf/ritsem.conf beside the launcher).")
  private @Nullable Path config;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "One setting; overrides the file. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = {"-m", "--metadata"},
      paramLabel = "FILE",
      description =
          "The file that this command has written on the first of several nodes that keep the"
              + " cluster's metadata.")
  private @Nullable Path metadata;

  @Override
  public Integer call() throws IOException {
    Settings settings = new StartRequest(config, null, assignments, false, null).load().settings();
    KafkaRelease release = new KafkaRelease(SystemResources.REAL, settings);
    Released released;
    try {
      released = release.run(metadata);
    } catch (LogDirectoryException | ReleaseRefusedException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    }
    Path forOthers = released.forOthers();
    if (forOthers != null) {
      out()
          .printf(
              "Before you start Apache Kafka, copy this file to %s, and run there%n"
                  + "'ritsem release-to-kafka' with --metadata FILE:%n  %s%n%n",
              MissingNodes.named(release.otherVoters()), forOthers);
    }
    List<String> missing = release.missingSettings();
    if (missing.isEmpty()) {
      out().println("Apache Kafka can now start on the same directories.");
    } else {
      out()
          .println(
              "Apache Kafka can start on the same directories when its settings also have this:");
      missing.forEach(line -> out().println("  " + line));
    }
    if (!released.findings().isEmpty()) {
      out().println("\nWhat will be different:");
      Findings.lines(released.findings()).forEach(out()::println);
    }
    return ExitCode.OK;
  }
}
