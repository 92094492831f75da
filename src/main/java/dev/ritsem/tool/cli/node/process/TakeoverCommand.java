package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.http.HttpAddress;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.kraft.KraftFormatException;
import dev.ritsem.broker.metadata.kraft.KraftTakeover;
import dev.ritsem.broker.metadata.kraft.KraftTakeover.Finding;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ProcessEnd;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets a node continue on the disks of an Apache Kafka node. */
@Command(
    name = "takeover",
    description = "Take over the data of an Apache Kafka node in place, without copying records.",
    footer = {
      "",
      "With --check, nothing is changed and Kafka may keep running. Otherwise, the next 'ritsem start'",
      "with this configuration takes over topics, records, groups, transactions, users, ACLs and",
      "quotas. Until then, you can still restart Kafka on the same data.",
      "",
      "Examples:",
      "  ritsem takeover --check --config /opt/kafka/config/server.properties",
      "  bin/kafka-server-stop.sh",
      "  ritsem takeover --config /opt/kafka/config/server.properties",
      "  ritsem start --config /opt/kafka/config/server.properties",
      "",
      "Exit codes: 0 the node can be taken over; 1 it cannot; 3 invalid setting."
    })
public final class TakeoverCommand extends ActionCommand {
  @Option(
      names = {"-c", "--config"},
      required = true,
      paramLabel = "FILE",
      description = "The Kafka node's configuration file, such as server.properties.")
  private Path config = Path.of("");

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A setting that overrides the configuration file. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(names = "--check", description = "Only show what would be taken over.")
  private boolean checkOnly;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for Kafka to stop (default: 60).")
  private int timeoutSeconds = 60;

  @Override
  public Integer call() throws IOException, InterruptedException {
    SettingsLoader.Loaded loaded = new StartRequest(config, null, assignments, false, null).load();
    Settings settings = loaded.settings();
    KafkaTakeover takeover = new KafkaTakeover(NioDisk.INSTANCE, settings);
    if (!takeover.isKafkas() && takeover.isReleased()) {
      throw new ToolException(
          ExitCode.FAILED,
          "Apache Kafka has not run in %s since 'ritsem release-to-kafka'. Start it once and stop it,"
                  .formatted(takeover.metadataDirectory())
              + " and run this again");
    }
    if (!takeover.isKafkas()) {
      throw new ToolException(
          ExitCode.FAILED,
          "there is no Apache Kafka node in %s: log.dirs or metadata.log.dir must name the directory"
                  .formatted(takeover.metadataDirectory())
              + " that contains "
              + KraftTakeover.DIRECTORY);
    }
    // The long first search need not be part of the downtime.
    List<Finding> oldMessages = takeover.messageFormats().search(this::showProgress);
    if (!checkOnly && oldMessages.isEmpty()) {
      awaitStop(takeover);
      oldMessages = takeover.messageFormats().search(this::showProgress);
    }
    KraftTakeover kafka;
    try {
      kafka = takeover.read().with(oldMessages);
    } catch (KraftFormatException e) {
      throw new ToolException(
          ExitCode.FAILED, "Kafka's metadata cannot be read: " + e.getMessage(), e);
    }
    show(takeover, kafka);
    showSettings(loaded);
    JsonObject report =
        new JsonObject()
            .with("clusterId", takeover.clusterId())
            .with("findings", Findings.json(kafka.findings()))
            .with("notes", loaded.notes())
            .with("warnings", loaded.warnings());
    if (!kafka.possible()) {
      result(report.with("result", "blocked"));
      out().println("\nNothing was changed. Fix what prevents the takeover, and try again.");
      return ExitCode.FAILED;
    }
    if (checkOnly) {
      result(report.with("result", "possible"));
      out()
          .println(
              "\nThis node can be taken over. Nothing was changed: stop Kafka, then run this command"
                  + " without --check.");
      return ExitCode.OK;
    }
    takeover.approve();
    result(report.with("result", "approved"));
    out()
        .printf(
            "%nThe next start takes it over: %s%n",
            Launcher.commandLine("start", "--config", config.toString()));
    return ExitCode.OK;
  }

  private void showProgress(String line) {
    err().println(line);
    err().flush();
  }

  /** Kafka's own script for stopping returns before Kafka has stopped. */
  private void awaitStop(KafkaTakeover takeover) throws InterruptedException {
    CompletableFuture<Void> stopped = ProcessEnd.when(() -> !takeover.isRunning());
    try {
      new AnnouncedWait(err(), "Kafka to stop", Duration.ofSeconds(timeoutSeconds)).get(stopped);
    } catch (TimeoutException e) {
      throw new ToolException(
          ExitCode.FAILED,
          "the Kafka node is still running; stop it, and run this again. Nothing was changed",
          e);
    } catch (ExecutionException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getCause()), e);
    } finally {
      stopped.cancel(false);
    }
  }

  private void show(KafkaTakeover takeover, KraftTakeover kafka) throws IOException {
    ClusterImage image = kafka.image();
    TopicsImage topics = TopicsImage.of(image);
    int partitions = topics.all().stream().map(TopicImage::partitions).mapToInt(List::size).sum();
    out()
        .printf(
            "Kafka's cluster %s, by its metadata in %s up to offset %s:%n",
            takeover.clusterId(), takeover.metadataDirectory(), kafka.endOffset());
    line("brokers", kafka.brokers().size(), null);
    line("topics", topics.size(), "with " + partitions + " partitions");
    line("groups", takeover.groups().size(), "on this node");
    line("users", ScramImage.of(image).all().size(), "with their passwords");
    line("ACLs", AclsImage.of(image).all().size(), null);
    line("quotas", ClientQuotasImage.of(image).all().size(), null);
    line("delegation tokens", DelegationTokensImage.of(image).all().size(), null);
    out()
        .println(
            "Records, committed offsets, transactions and share groups stay as they are in the log"
                + " directories.");
    show(
        "What prevents the takeover:",
        kafka.findings().stream().filter(Finding::prevents).toList());
    show(
        "What will be different:",
        kafka.findings().stream().filter(one -> !one.prevents()).toList());
  }

  private void showSettings(SettingsLoader.Loaded loaded) {
    loaded.notes().forEach(note -> out().printf("%n%s%n", note));
    loaded.warnings().forEach(warning -> out().printf("%nWarning: %s%n", warning));
    HttpAddress.of(loaded.settings())
        .ifPresent(address ->
            out()
                .printf(
                    "%nRitsem opens HTTP ports that Kafka does not have:%n"
                        + "  %s:%s for metrics and the console, which can change the cluster%n"
                        + "  ritsem.registry.port (default 8081) and ritsem.rest.port (default 8082) on the same host%n"
                        + "They require authentication if a client listener does. An empty ritsem.http.address closes them.%n",
                    address.host(), address.port()));
  }

  private void line(String what, int count, @Nullable String more) {
    out().printf("  %-18s %6s%s%n", what, count, more == null ? "" : " " + more);
  }

  private void show(String title, List<Finding> findings) {
    if (!findings.isEmpty()) {
      out().printf("%n%s%n", title);
      Findings.lines(findings).forEach(out()::println);
    }
  }
}
