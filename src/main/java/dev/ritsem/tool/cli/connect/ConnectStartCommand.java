package dev.ritsem.tool.cli.connect;

import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.BootstrapCheck;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.ToolLog;
import dev.ritsem.tool.connect.ClientLogin;
import dev.ritsem.tool.connect.ConnectDirectory;
import dev.ritsem.tool.connect.WorkerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a worker of Kafka Connect. */
@Command(
    name = "start",
    description = {
      "Start a Kafka Connect worker.",
      "The first start downloads Kafka Connect (36 MB)."
    },
    footer = {
      "",
      "The workers of a cluster share their connectors and take over from a failed worker. Each needs",
      "its own directory, an address that other workers can reach, and the same credentials.properties,",
      "which contains the passwords of the REST API and, in a secured cluster, of the worker's user.",
      "",
      "Failed connectors and tasks are restarted after 5 s, and then with increasing backoff.",
      "",
      "Examples:",
      "  ritsem connect start --daemon",
      "  ritsem connect start --listen 10.0.0.5:8083 --set offset.flush.interval.ms=1000",
      "",
      "Set the worker's JVM options in $RITSEM_CONNECT_OPTS (default: -Xmx1g).",
      "Exit codes: 0 started with --daemon; 4 the worker could not start."
    })
final class ConnectStartCommand extends ActionCommand {
  private static final int FIRST_PORT = 8083;
  private static final int PORTS = 20;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private DirectoryOption directory = new DirectoryOption();
  @Mixin private RepositoryOption repository = new RepositoryOption();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "Listen address of the REST API (default: 127.0.0.1:8083, or the next free port).")
  private @Nullable String address;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A worker properties file, in the same format as for Kafka's scripts.")
  private @Nullable Path config;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A worker setting that overrides the file. May be repeated.")
  private Map<String, String> assignments = new HashMap<>();

  @Option(
      names = {"-d", "--daemon"},
      description = "Start in the background; return once the worker responds.")
  private boolean daemon;

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOutput(daemon);
    URI url = url();
    ConnectDirectory place = directory.directory();
    repository.prepare(place, err());
    // The settings have passwords.
    PrivateFiles.closeToOthers(place.root());
    if (daemon) {
      long pid = new BackgroundWorker(place, url, out()).start(foreground(url));
      result(new JsonObject().with("pid", pid).with("url", url).with("directory", place.root()));
      return ExitCode.OK;
    }
    ToolLog.reduce();
    BootstrapCheck.run(connection);
    place.prepareWorker();
    // At the first start this creates the credentials, which the worker's watcher needs.
    Map<String, String> settings = settings(place, url);
    return new ConnectWorker(place, url, out()).run(settings);
  }

  private Map<String, String> settings(ConnectDirectory place, URI url) throws IOException {
    ClientLogin given = ClientLogin.of(connection.adminProperties());
    int nodes = ClusterSize.of(connection);
    Map<String, String> own = ClientSettingsFile.read(config);
    own.putAll(assignments);
    Function<ClientLogin, Map<String, String>> settingsWith =
        login -> {
          Map<String, String> settings =
              WorkerSettings.of(login, nodes, url.getHost(), url.getPort(), place);
          settings.putAll(own);
          return settings;
        };
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      WorkerUser user = new WorkerUser(cluster, place, out());
      WorkerCredentials credentials = user.credentials(given);
      Map<String, String> settings =
          settingsWith.apply(
              given.overriddenBy(
                  own, () -> user.login(given, credentials, settingsWith.apply(given))));
      WorkerSettings.requirePassword(settings, credentials);
      return settings;
    }
  }

  private URI url() {
    String chosen = address == null ? freeAddress() : address;
    URI url = URI.create("http://" + chosen);
    if (url.getHost() == null || url.getPort() < 1) {
      throw new ToolException(ExitCode.USAGE, "--listen must be HOST:PORT, not " + chosen);
    }
    return url;
  }

  /** The consoles of other nodes may have the usual port. */
  private static String freeAddress() {
    InetAddress host = InetAddress.getLoopbackAddress();
    for (int port = FIRST_PORT; port < FIRST_PORT + PORTS; port++) {
      try (ServerSocket free = new ServerSocket(port, 1, host)) {
        return "127.0.0.1:" + free.getLocalPort();
      } catch (IOException e) {
        // In use: the next one may be free.
      }
    }
    throw new ToolException(
        ExitCode.NODE,
        "the ports %s to %s are in use: choose another one with --listen 127.0.0.1:PORT"
            .formatted(FIRST_PORT, FIRST_PORT + PORTS - 1));
  }

  /** The command line for a start in the foreground with this address. */
  private List<String> foreground(URI url) {
    List<String> command = OutputOption.removeFrom(commandLine().getParseResult().originalArgs());
    command.removeIf(one -> one.equals("-d") || one.equals("--daemon"));
    command.add(0, Launcher.script());
    if (address == null) {
      command.addAll(List.of("--listen", url.getAuthority()));
    }
    return command;
  }
}
