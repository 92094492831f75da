package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Starts a worker that outlives the terminal, and waits until it responds. */
final class BackgroundWorker {
  private static final Duration POLL = Duration.ofMillis(200);

  /** Begins the error of the process, and will begin that of this command. */
  private static final String ERROR = "ritsem connect start: ";

  private final ConnectDirectory directory;
  private final URI url;
  private final PrintWriter out;

  BackgroundWorker(ConnectDirectory directory, URI url, PrintWriter out) {
    this.directory = directory;
    this.url = url;
    this.out = out;
  }

  /**
   * Starts the worker and returns its process ID.
   *
   * @param command that starts it in the foreground
   * @throws ToolException if it ends, with what it has written
   */
  long start(List<String> command) throws IOException, InterruptedException {
    Path output = directory.root().resolve("start.out");
    Optional<ProgramFile> before = ProgramFile.read(directory, ConnectWorker.NAME);
    List<String> detached = new ArrayList<>(List.of("nohup"));
    detached.addAll(command);
    Process process =
        new ProcessBuilder(detached)
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    out.println("Starting Kafka Connect. This takes about ten seconds.");
    out.flush();

    // Until the file is new, an earlier worker can respond at this address.
    while (ProgramFile.read(directory, ConnectWorker.NAME).equals(before)
        || !WorkerOption.rest(url, directory).isReady()) {
      if (process.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
        String error = Files.readString(output).strip();
        throw new ToolException(
            process.exitValue(), error.startsWith(ERROR) ? error.substring(ERROR.length()) : error);
      }
    }
    out.printf(
        "The worker is running in the background (pid %s) at %s.%nLog: %s%nStop it with: %s%n",
        process.pid(),
        url,
        directory.root().resolve("worker.log"),
        Launcher.commandLine("connect", "stop", "--dir", directory.root().toString()));
    return process.pid();
  }
}
