package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.connect.ConnectRestException;
import dev.ritsem.client.internal.connect.FailedTaskRestarts;
import dev.ritsem.client.internal.connect.FailedTaskRestarts.Restart;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.connect.ConnectDirectory;
import dev.ritsem.wire.transport.BindFaults;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/**
 * Runs a worker of Kafka Connect until this process ends. It starts the worker again when plugins
 * were installed, and failed connectors and tasks after a pause.
 */
final class ConnectWorker {
  /** The base name of the files in the directory. */
  static final String NAME = "worker";

  private static final Duration READING_INTERVAL = Duration.ofSeconds(2);
  private static final Duration START_CHECK = Duration.ofMillis(200);

  private final ConnectDirectory directory;
  private final URI url;
  private final PrintWriter out;
  private final KafkaProgram program;
  private final ConnectRest rest;
  private final FailedTaskRestarts restarts = new FailedTaskRestarts();

  /**
   * @param url where the settings have the REST API
   * @param out for the user
   */
  ConnectWorker(ConnectDirectory directory, URI url, PrintWriter out) throws IOException {
    this.directory = directory;
    this.url = url;
    this.out = out;
    this.program = new KafkaProgram(directory, NAME, ConnectDirectory.WORKER_MAIN, url.toString());
    this.rest = WorkerOption.rest(url, directory);
  }

  /**
   * Runs until this process ends.
   *
   * @throws ToolException if the worker cannot start
   */
  int run(Map<String, String> settings) throws IOException, InterruptedException {
    program.claim();
    requireFreeAddress();
    say("Starting Kafka Connect. Log: " + program.log());
    Set<String> loaded = directory.installed();
    KeptProgram worker = new KeptProgram(program, settings, out);
    while (!rest.isReady()) {
      if (worker.ends(START_CHECK)) {
        throw new ToolException(
            ExitCode.NODE,
            "the worker could not start:%n%s%nLog: %s"
                .formatted(program.lastWords(), program.log()));
      }
    }
    say("The worker is listening at " + url);
    while (worker.watch(READING_INTERVAL)) {
      Set<String> installed = directory.installed();
      if (!installed.equals(loaded)) {
        say("Plugins changed; restarting the worker");
        loaded = installed;
        worker.restart();
      } else if (rest.isReady()) {
        restartFailed();
      }
    }
    return ExitCode.OK;
  }

  /** Kafka Connect itself would find out at the end of its start. */
  private void requireFreeAddress() {
    try (ServerSocket free = new ServerSocket()) {
      free.bind(new InetSocketAddress(url.getHost(), url.getPort()));
    } catch (IOException e) {
      throw new ToolException(
          ExitCode.NODE,
          "the worker cannot listen at %s: %s (--listen HOST:PORT)"
              .formatted(url.getAuthority(), BindFaults.explain(url.getHost(), url.getPort(), e)),
          e);
    }
  }

  private void restartFailed() throws InterruptedException {
    try {
      for (Restart failed : restarts.due(rest.connectors(), url.getAuthority(), Instant.now())) {
        say("Restarting %s, which failed: %s".formatted(failed.place(), failed.error()));
        rest.restart(failed.place());
      }
    } catch (IOException | ConnectRestException e) {
      // The next reading finds the same failures.
      say("Could not restart failed tasks: " + e.getMessage());
    }
  }

  private void say(String text) {
    out.println(text);
    out.flush();
  }
}
