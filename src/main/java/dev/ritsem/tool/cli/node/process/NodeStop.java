package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.ProcessEnd;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Has running nodes stop in order. */
final class NodeStop {
  private NodeStop() {}

  /**
   * Signals all nodes first, so that they stop at the same time.
   *
   * @throws ToolException if one does not stop in time
   */
  static void all(List<PidFile.Entry> running, int timeoutSeconds, PrintWriter out, PrintWriter err)
      throws InterruptedException {
    running.forEach(entry -> entry.process().ifPresent(ProcessHandle::destroy));
    for (PidFile.Entry entry : running) {
      await(entry, timeoutSeconds, out, err);
    }
  }

  private static void await(
      PidFile.Entry entry, int timeoutSeconds, PrintWriter out, PrintWriter err)
      throws InterruptedException {
    try {
      if (entry.process().isPresent()) {
        new AnnouncedWait(
                err,
                "node %s (pid %s) to stop".formatted(entry.nodeId(), entry.pid()),
                Duration.ofSeconds(timeoutSeconds))
            .get(ProcessEnd.of(entry.process().get()));
      }
      out.printf("Node %s (pid %s) has stopped.%n", entry.nodeId(), entry.pid());
      out.flush();
    } catch (TimeoutException | ExecutionException e) {
      throw new ToolException(
          ExitCode.FAILED,
          ("node %s (pid %s) did not stop within %s s. If its log shows no progress, "
                  + "terminate it with 'kill -9 %s'. The next start recovers the logs and preserves "
                  + "acknowledged records")
              .formatted(entry.nodeId(), entry.pid(), timeoutSeconds, entry.pid()),
          e);
    }
  }
}
