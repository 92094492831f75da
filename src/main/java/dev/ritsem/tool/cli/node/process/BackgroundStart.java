package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Starts a node as a background process that outlives the terminal, and waits until its pid file
 * reports that it serves or waits for other nodes.
 */
final class BackgroundStart {
  private static final long POLL_MS = 20;
  private static final long LIMIT_MS = TimeUnit.MINUTES.toMillis(10);
  private static final long SILENT_MS = 50 * POLL_MS;
  private static final int OUTPUT_LINES_SHOWN = 20;

  /** The exit code of a process that a signal has ended is this and the signal's number. */
  private static final int SIGNALLED = 128;

  /** For users who start a node without settings, and then try it from another machine. */
  static final String LOCAL_ONLY =
      "It listens on localhost only. To accept remote clients, start it with: --set "
          + "listeners=PLAINTEXT://0.0.0.0:9092";

  /** The HTTP server starts when the node serves already. */
  private static final long CONSOLE_LIMIT_MS = 5_000;

  /** Nodes that start together miss each other for a moment; after this the user is informed. */
  private static final long WAITING_LIMIT_MS = 3_000;

  private final StartRequest request;
  private final PrintWriter out;
  private final Path directory;
  private final Path logFile;

  /** Whether the settings name no listener. */
  private final boolean listensByDefault;

  /** Where the process writes what does not go through the log: the JVM's own last words. */
  private final Path outputFile;

  BackgroundStart(StartRequest request, Settings settings, PrintWriter out) {
    this.request = request;
    this.out = out;
    this.directory = LogSettings.directories(settings).get(0);
    Path wanted = request.logFile();
    this.logFile = wanted == null ? directory.resolve("ritsem.log") : wanted;
    this.listensByDefault = SocketServerSettings.isByDefault(settings);
    this.outputFile = directory.resolve("ritsem.out");
  }

  /** Starts the node, waits until it serves or needs others, and prints how to reach it. */
  JsonObject run() throws IOException, InterruptedException {
    Begun begun = begin();
    PidFile.Entry node = await(begun);
    out.printf(
        "Node %s is running in the background (pid %s), %s.%n%s%nLog: %s%nStop it with: %s%n",
        node.nodeId(),
        node.pid(),
        node.serves()
            ? "listening on " + String.join(", ", node.endpoints())
            : "waiting for " + node.waitingFor() + " to respond",
        "Console: " + (node.console().isEmpty() ? "see the log" : node.console()),
        logFile,
        Launcher.commandLine("stop", "--data", directory.toString()));
    if (listensByDefault) {
      out.println(LOCAL_ONLY);
    }
    return new JsonObject()
        .with("nodeId", node.nodeId())
        .with("state", node.serves() ? NodeState.RUNNING : NodeState.WAITING)
        .with("pid", node.pid())
        .with("endpoints", node.endpoints())
        .with("console", node.console())
        .with("data", directory)
        .with("log", logFile);
  }

  /** Starts the process and does not wait. */
  Begun begin() {
    refuseSecondNode();
    try {
      if (!Files.exists(directory)) {
        NioDisk.INSTANCE.createDirectories(directory);
        PrivateFiles.closeToOthers(directory);
      }
      // Otherwise an error would name the program, not the file.
      Files.writeString(outputFile, "");
      Process process =
          new ProcessBuilder(command())
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectErrorStream(true)
              .redirectOutput(outputFile.toFile())
              .start();
      return new Begun(process, directory, outputFile, logFile);
    } catch (IOException e) {
      throw new ToolException(
          ExitCode.NODE,
          "Cannot use the log directory %s: %s"
              .formatted(directory, FileFaults.find(e).orElse(e.toString())),
          e);
    }
  }

  /** A node that was started and may not serve yet. */
  record Begun(Process process, Path directory, Path outputFile, Path logFile) {
    /**
     * The node's pid file, once it serves.
     *
     * @throws ToolException if the process has exited, with its last output
     */
    Optional<PidFile.Entry> serving() throws IOException {
      return entry().filter(PidFile.Entry::serves);
    }

    /** The same as soon as the node has its data directory. */
    private Optional<PidFile.Entry> entry() throws IOException {
      // A killed process leaves its pid file.
      if (!process.isAlive()) {
        throw failure();
      }
      return PidFile.read(directory).filter(entry -> entry.pid() == process.pid());
    }

    /** Lets some time pass, less if the process ends. */
    void pause() throws InterruptedException {
      process.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
    }

    private ToolException failure() throws IOException {
      int exitCode = process.exitValue();
      return exitCode > SIGNALLED
          ? new ToolException(
              ExitCode.NODE,
              ("signal %s terminated the node during startup; it was killed by a user or because"
                      + " the system ran out of memory")
                  .formatted(exitCode - SIGNALLED))
          : new ToolException(exitCode, "the node exited during startup:\n" + lastWords());
    }

    private String lastWords() throws IOException {
      List<String> lines = Files.readAllLines(outputFile);
      if (lines.isEmpty()) {
        return "Nothing was written to %s; is the disk full? Start without --daemon to see the error"
            .formatted(outputFile);
      }
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - OUTPUT_LINES_SHOWN), lines.size()));
    }
  }

  private void refuseSecondNode() {
    PidFile.read(directory)
        .filter(entry -> entry.process().isPresent())
        .ifPresent(entry -> {
          throw new ToolException(
              ExitCode.NODE,
              "node %s is already running with its data in %s (pid %s)"
                  .formatted(entry.nodeId(), directory, entry.pid()));
        });
  }

  private List<String> command() {
    // nohup, not setsid: it is there on every system, and keeps the pid.
    List<String> command = new ArrayList<>(List.of("nohup", Launcher.script()));
    command.addAll(request.foreground(logFile));
    return command;
  }

  private PidFile.Entry await(Begun begun) throws IOException, InterruptedException {
    long missed = 0;
    long served = 0;
    for (long waited = 0; waited < LIMIT_MS; waited += POLL_MS) {
      if (waited == SILENT_MS) {
        // After a crash with much data this takes minutes.
        out.printf("Waiting for the node to be ready; see %s for progress.%n", logFile);
        out.flush();
      }
      Optional<PidFile.Entry> node = begun.entry();
      boolean misses = node.filter(entry -> !entry.waitingFor().isEmpty()).isPresent();
      missed = misses ? missed + POLL_MS : 0;
      served = node.filter(PidFile.Entry::serves).isPresent() ? served + POLL_MS : 0;
      boolean complete =
          served >= CONSOLE_LIMIT_MS
              || (served > 0 && node.filter(entry -> !entry.console().isEmpty()).isPresent());
      if (node.isPresent() && (complete || missed >= WAITING_LIMIT_MS)) {
        return node.get();
      }
      begun.pause();
    }
    begun.process().destroy();
    throw new ToolException(
        ExitCode.NODE,
        "the node is not ready after %s s; see %s"
            .formatted(TimeUnit.MILLISECONDS.toSeconds(LIMIT_MS), begun.logFile()));
  }
}
