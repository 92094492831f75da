package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connect.WorkerOption;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.plan.ClusterServices;
import dev.ritsem.tool.plan.ConnectCluster;
import dev.ritsem.tool.plan.DocumentWriter;
import dev.ritsem.tool.plan.DocumentWriter.Documents;
import dev.ritsem.tool.plan.PresentClusterReader;
import dev.ritsem.tool.plan.SchemaSubjects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes what a cluster has into files. */
@Command(
    name = "export",
    description = {
      "Export the configuration of a cluster as files for 'plan' and 'apply'.",
      "The files describe topics, users, quotas, ACLs, schemas, connectors and links.",
      "They use Strimzi's KafkaTopic and KafkaUser formats and contain no passwords."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem export --to cluster/     one file per topic and user",
      "  ritsem export > cluster.yaml    a single file"
    })
public final class ExportCommand extends RitsemCommand {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private WorkerOption worker = new WorkerOption();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      description = "An empty or new directory to write to (default: standard output).")
  private @Nullable Path directory;

  @Override
  public Integer call() throws IOException {
    if (directory != null) {
      checkEmpty(directory);
    }
    Documents documents;
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      SchemaSubjects schemas = new SchemaSubjects(cluster.registry());
      ClusterServices services =
          new ClusterServices(cluster.admin(), schemas, new ConnectCluster(worker.rest()));
      documents =
          new AnnouncedWait(err(), "the cluster's configuration", connection.timeout())
              .during(() ->
                  DocumentWriter.write(new PresentClusterReader(services).all(), specs(schemas)));
    }
    if (directory == null) {
      documents.documents().values().forEach(text -> out().print("---\n" + text));
    } else {
      Files.createDirectories(directory);
      for (Map.Entry<String, String> document : documents.documents().entrySet()) {
        Path file = directory.resolve(document.getKey());
        Files.createDirectories(file.getParent());
        Files.writeString(file, document.getValue(), StandardOpenOption.CREATE_NEW);
      }
      out().printf("Wrote %s to %s.%n", Plural.of(documents.documents().size(), "file"), directory);
    }
    documents.notices().forEach(err()::println);
    return ExitCode.OK;
  }

  /** Apache Kafka has no registry. */
  private Map<String, Map<String, Object>> specs(SchemaSubjects schemas) {
    try {
      schemas
          .globalConfig()
          .ifPresent(config ->
              err()
                  .println(
                      "Not exported: the registry's global configuration. Set it with PUT /config: "
                          + config));
      return schemas.specs();
    } catch (UnsupportedVersionException e) {
      err().println("Not exported: schemas, because this cluster has no built-in registry");
      return Map.of();
    }
  }

  /** Files that are there already may be newer than the cluster. */
  private static void checkEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        throw new ToolException(
            ExitCode.USAGE,
            "%s is not empty: write into a new directory, and compare the two"
                .formatted(directory));
      }
    }
  }
}
