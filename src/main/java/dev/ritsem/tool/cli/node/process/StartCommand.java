package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.SecureFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a node until it is stopped. */
@Command(
    name = StartRequest.COMMAND,
    description =
        "Start a node. By default, it runs standalone on localhost:9092 with its data in data/single.",
    footer = {
      "",
      "In the foreground, the node logs to standard error and shuts down cleanly on SIGTERM or",
      "Ctrl-C. With --daemon, the command returns once the node is ready.",
      "",
      "Examples:",
      "  ritsem start",
      "  ritsem start --daemon --port 9192 --data /srv/ritsem",
      "  ritsem start --set listeners=PLAINTEXT://0.0.0.0:9092 --set num.partitions=3",
      "  ritsem start --config conf/single-node.properties",
      "  ritsem secure init && ritsem start --secure",
      "",
      "Exit codes: 0 started with --daemon; 3 invalid setting; 4 the node could not start or",
      "terminated unexpectedly; 143 or 130 stopped cleanly by SIGTERM or Ctrl-C."
    })
public final class StartCommand extends ActionCommand {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description =
          "A HOCON configuration file, or a .properties file such as Kafka's "
              + "server.properties (default: the installation's conf/ritsem.conf).")
  private @Nullable Path config;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A setting that overrides the configuration file. May be repeated.")
  private List<String> assignments = new ArrayList<>();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Listen on localhost:PORT; short for --set listeners=PLAINTEXT://localhost:PORT.")
  private @Nullable Integer port;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory; short for --set log.dirs=DIR.")
  private @Nullable Path data;

  @Option(
      names = "--tier",
      paramLabel = "STORAGE",
      description =
          "Tiered storage location for topics with remote.storage.enable=true: a directory "
              + "shared by all nodes, or s3://BUCKET/PREFIX. Short for --set ritsem.tier=STORAGE.")
  private @Nullable String tier;

  @Option(
      names = "--secure",
      arity = "0..1",
      paramLabel = "DIR",
      fallbackValue = SecureFiles.DEFAULT_DIRECTORY,
      description =
          "Enable TLS and authentication with the keys from 'secure init' (default directory: ./secure).")
  private @Nullable Path secure;

  @Option(
      names = {"-d", "--daemon"},
      description = "Start in the background and return once the node is ready.")
  private boolean daemon;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description =
          "Log to this file, rolled by size, instead of standard error (default with --daemon:"
              + " ritsem.log in the first data directory).")
  private @Nullable Path logFile;

  // Kafka's own start script takes the file as its only argument.
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      hidden = true,
      description = "The configuration file; an alternative to --config.")
  private @Nullable Path configArgument;

  @Override
  public Integer call() throws Exception {
    checkOutput(daemon);
    Path file = configArgument == null ? config : configArgument;
    List<String> settings = new ArrayList<>();
    if (port != null) {
      settings.add(StartRequest.listenOn(port.toString()));
    }
    if (data != null) {
      settings.add(StartRequest.keepDataIn(data.toString()));
    }
    if (tier != null) {
      settings.add(StartRequest.tierIn(tier));
    }
    settings.addAll(assignments);
    StartRequest request = new StartRequest(file, secure, settings, daemon, logFile);
    if (!daemon) {
      return NodeProcess.run(request, out());
    }
    result(NodeProcess.startInBackground(request, out()));
    return ExitCode.OK;
  }
}
