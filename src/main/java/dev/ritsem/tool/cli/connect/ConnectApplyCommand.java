package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import dev.ritsem.client.internal.diagnostics.ConnectorStatus.Part;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.plan.ClusterFiles;
import dev.ritsem.tool.plan.WantedConnector;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates connectors, or gives them other settings. */
@Command(
    name = "apply",
    description = {
      "Create or update connectors from files, and wait until they are running.",
      "The files contain Kafka Connect JSON or Strimzi KafkaConnector resources."
    },
    footer = {
      "",
      "To keep passwords out of the files, use $${env:NAME} for an environment variable of the worker,",
      "or $${file:PATH:KEY} for a value in a properties file.",
      "",
      "Exit codes: 0 the connectors are running; 1 a file is invalid or a connector failed."
    })
final class ConnectApplyCommand extends ConnectorSubcommand {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int POLLS_MAX = 100;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "A file or directory.")
  private List<String> files = new ArrayList<>();

  @Override
  int run(ConnectRest rest) throws IOException, InterruptedException {
    Collection<WantedConnector> wanted =
        ClusterFiles.read(files, InputStream.nullInputStream()).connectors().values();
    if (wanted.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED, "there is no connector in " + String.join(", ", files));
    }
    check(rest, wanted);
    for (WantedConnector connector : wanted) {
      rest.put(connector.name(), connector.config());
      change(rest, connector);
    }
    boolean failed = false;
    for (WantedConnector connector : wanted) {
      ConnectorStatus status = awaitStart(rest, connector.name());
      out().println(describe(status));
      out().flush();
      result(
          new JsonObject()
              .with("connector", status.name())
              .with("result", state(status))
              .with("errors", status.failed().stream().map(Part::error).toList()));
      failed |= !status.failed().isEmpty();
    }
    return failed ? ExitCode.FAILED : ExitCode.OK;
  }

  /** Checks all before the first change. */
  private static void check(ConnectRest rest, Collection<WantedConnector> wanted)
      throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    for (WantedConnector connector : wanted) {
      rest.problems(connector.config())
          .forEach(problem -> problems.add(connector.place() + ": " + problem));
    }
    if (!problems.isEmpty()) {
      throw new ToolException(ExitCode.FAILED, String.join("\n", problems));
    }
  }

  private static void change(ConnectRest rest, WantedConnector connector)
      throws IOException, InterruptedException {
    switch (connector.state()) {
      case PAUSED -> rest.pause(connector.name());
      case STOPPED -> rest.stop(connector.name());
      case RUNNING -> rest.resume(connector.name());
      case null -> {}
    }
  }

  /** Waits until the connector has tasks that run, or does not start. */
  private static ConnectorStatus awaitStart(ConnectRest rest, String name)
      throws IOException, InterruptedException {
    ConnectorStatus status = new ConnectorStatus(name, "", List.of());
    for (int i = 0; i < POLLS_MAX && isStarting(status); i++) {
      AnnouncedWait.pause(POLL);
      for (ConnectorStatus one : rest.connectors()) {
        status = one.name().equals(name) ? one : status;
      }
    }
    return status;
  }

  private static boolean isStarting(ConnectorStatus status) {
    return status.failed().isEmpty()
        && (status.parts().isEmpty()
            || status.parts().stream().anyMatch(Part::starts)
            || (status.connector().runs() && status.tasks().isEmpty()));
  }

  private static String state(ConnectorStatus status) {
    if (!status.failed().isEmpty()) {
      return "failed";
    }
    return isStarting(status) ? "starting" : status.connector().state().toLowerCase(Locale.ROOT);
  }

  private static String describe(ConnectorStatus status) {
    if (!status.failed().isEmpty()) {
      return "%s has failed: %s".formatted(status.name(), status.failed().get(0).error());
    }
    if (isStarting(status)) {
      return "%s was created but has no running task yet; see 'ritsem connect list'"
          .formatted(status.name());
    }
    int tasks = status.tasks().size();
    return "%s is %s with %s."
        .formatted(status.name(), state(status), tasks == 1 ? "1 task" : tasks + " tasks");
  }
}
