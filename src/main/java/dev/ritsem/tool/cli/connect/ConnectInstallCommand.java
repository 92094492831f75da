package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Installs plugins of Kafka Connect. */
@Command(
    name = "install",
    description = {
      "Install connectors, converters or transformations and their dependencies.",
      "A running worker restarts to load them."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem connect install io.debezium:debezium-connector-postgres          the latest version",
      "  ritsem connect install io.debezium:debezium-connector-jdbc:3.5.0.Final",
      "  ritsem connect install          only Kafka Connect itself, to prepare for offline use",
      "",
      "If a plugin is not in a Maven repository, put its jars in a new directory in connect/plugins."
    })
final class ConnectInstallCommand extends ActionCommand {
  @Mixin private DirectoryOption directory = new DirectoryOption();
  @Mixin private RepositoryOption repository = new RepositoryOption();

  @Parameters(
      arity = "0..*",
      paramLabel = "GROUP:ARTIFACT[:VERSION]",
      description = "The plugin's Maven coordinates.")
  private List<String> plugins = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ConnectDirectory place = directory.directory();
    Optional<ProgramFile> worker = ProgramFile.read(place, ConnectWorker.NAME);
    repository.prepare(place, err());
    List<String> installed = new ArrayList<>();
    for (String plugin : plugins) {
      String name =
          repository.install(
              place, plugin, err(), resolver -> place.installPlugin(plugin, resolver));
      installed.add(name);
      out().printf("%s is installed.%n", name);
      out().flush();
    }
    if (!plugins.isEmpty()) {
      WorkerReload.await(place, worker, err());
    }
    result(new JsonObject().with("directory", place.root()).with("installed", installed));
    return ExitCode.OK;
  }
}
