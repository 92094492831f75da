package dev.ritsem.tool.cli.connect;

import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Waits for a worker that starts again: it loads plugins, or has ended. */
final class WorkerReload {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final int POLLS_MAX = 300;
  private static final Duration START = Duration.ofSeconds(90);

  private WorkerReload() {}

  /**
   * Waits until the worker responds with its new plugins; returns at once if none runs.
   *
   * @param before the worker's file before they were installed
   */
  static void await(ConnectDirectory directory, Optional<ProgramFile> before, PrintWriter err)
      throws IOException, InterruptedException {
    if (before.isEmpty() || before.get().command().running().isEmpty()) {
      return;
    }
    err.println("Restarting the worker to load the plugin");
    err.flush();
    ConnectRest rest = WorkerOption.rest(URI.create(before.get().address()), directory);
    for (int i = 0; i < POLLS_MAX; i++) {
      AnnouncedWait.pause(POLL);
      if (!ProgramFile.read(directory, ConnectWorker.NAME).equals(before) && rest.isReady()) {
        return;
      }
    }
    err.println("The worker is not responding yet; see " + directory.root().resolve("worker.log"));
  }

  /**
   * Waits until the worker of this directory is ready, if its command runs. Until then it rejects
   * most requests.
   *
   * @throws ToolException if it takes too long
   */
  static void awaitStart(ConnectDirectory directory, URI url, PrintWriter err)
      throws IOException, InterruptedException {
    ConnectRest rest = WorkerOption.rest(url, directory);
    Path log = directory.root().resolve("worker.log");
    boolean announced = false;
    long begin = System.nanoTime();
    while (starts(directory, url) && !rest.isReady()) {
      long waited = System.nanoTime() - begin;
      if (waited > START.toNanos()) {
        throw new ToolException(
            ExitCode.UNREACHABLE,
            "the worker at %s is not ready: check that the cluster is running ('%s'). Log: %s"
                .formatted(url, Launcher.commandLine("health"), log));
      }
      if (!announced) {
        err.printf(
            "Waiting for the worker, up to %s s; see %s for progress%n", START.toSeconds(), log);
        err.flush();
        announced = true;
      }
      AnnouncedWait.pause(POLL);
    }
  }

  private static boolean starts(ConnectDirectory directory, URI url) throws IOException {
    return ProgramFile.read(directory, ConnectWorker.NAME)
        .filter(worker -> worker.address().equals(url.toString()))
        .flatMap(worker -> worker.command().running())
        .isPresent();
  }
}
