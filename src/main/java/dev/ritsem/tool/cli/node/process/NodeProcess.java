package dev.ritsem.tool.cli.node.process;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.broker.tier.storage.TierStorages;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.LogOutput;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This process as a node: logs, leaves a pid file, and stops with SIGTERM. */
public final class NodeProcess {
  /**
   * Start time of the launcher script in microseconds since the epoch, if its shell can read it.
   */
  private static final String LAUNCHED = "ritsem.launched";

  private NodeProcess() {}

  /**
   * Starts a node; in the foreground, returns when the node has ended.
   *
   * @param out for the user who starts a node in the background
   * @return one of {@link ExitCode}
   */
  public static int run(StartRequest request, PrintWriter out)
      throws IOException, InterruptedException {
    if (request.daemon()) {
      startInBackground(request, out);
      return ExitCode.OK;
    }
    RunningNode.prepare();
    SettingsLoader.Loaded loaded = request.load();
    Path logFile = request.logFile();
    LogOutput.Format format =
        LogOutput.Format.valueOf(
            loaded.settings().get(NodeSettings.LOG_FORMAT).toUpperCase(Locale.ROOT));
    if (logFile == null) {
      LogOutput.toConsole(Level.INFO, format);
    } else {
      LogOutput.toFile(logFile, format);
    }
    Logger logger = LoggerFactory.getLogger("Node");
    loaded.notes().forEach(logger::info);
    loaded.warnings().forEach(logger::warn);
    Thread.setDefaultUncaughtExceptionHandler(NodeProcess::onUncaught);
    HeapWatchdog.start(NodeProcess::exitOutOfMemory);
    NodeRecord record = new NodeRecord(request.clientSettings());
    CompletableFuture<RitsemNode> starting =
        RunningNode.start(loaded.settings(), loaded.akka(), SystemResources.REAL, record)
            .toCompletableFuture();
    AtomicBoolean ending = new AtomicBoolean();
    stopWithTheProcess(starting, record, ending);
    RitsemNode node = starting.join();
    record.serves(node);
    // Testcontainers and others wait for the words in brackets, which Kafka logs at this point.
    logger.info(
        "Started node {} of cluster {} in {} ms: listeners {}, data in {}"
            + " (Transitioning from RECOVERY to RUNNING)",
        node.nodeId(),
        node.clusterId(),
        System.currentTimeMillis() - processStartMs(),
        node.boundEndpoints().stream()
            .map(BoundEndpoint::toString)
            .collect(Collectors.joining(", ")),
        node.logDirectories().stream().map(Path::toString).collect(Collectors.joining(", ")));
    if (logFile == null && SocketServerSettings.isByDefault(loaded.settings())) {
      logger.info(BackgroundStart.LOCAL_ONLY);
    }
    node.stopped().toCompletableFuture().join();
    if (ending.get()) {
      return ExitCode.OK;
    }
    // For example after an OutOfMemoryError. Service managers must see a failure to start it again.
    logger.error("The node terminated unexpectedly");
    return ExitCode.NODE;
  }

  /** Starts a node as a separate process, and returns its description for scripts. */
  static JsonObject startInBackground(StartRequest request, PrintWriter out)
      throws IOException, InterruptedException {
    SettingsLoader.Loaded loaded = request.load();
    JsonObject node = new BackgroundStart(request, loaded.settings(), out).run();
    // The log has them, too, but a user would not look there while all seems well.
    loaded.warnings().forEach(warning -> out.println("Warning: " + warning));
    TierStorages.missingDirectory(loaded.settings())
        .ifPresent(missing -> out.println("Warning: " + missing));
    return node;
  }

  /** A thread has ended, or a task has found the heap full, which concerns all others too. */
  private static void onUncaught(Thread thread, Throwable error) {
    if (HeapExhaustion.isCauseOf(error)) {
      exitOutOfMemory();
    }
    LoggerFactory.getLogger("Node").error("Thread {} has ended", thread.getName(), error);
  }

  private static void exitOutOfMemory() {
    try {
      LoggerFactory.getLogger("Node")
          .error(
              "Out of heap memory; terminating the node. Increase the heap, for example with "
                  + "RITSEM_HEAP_OPTS=-Xmx2g");
    } finally {
      Runtime.getRuntime().halt(ExitCode.NODE);
    }
  }

  /**
   * On SIGTERM and Ctrl-C. A node that does not serve yet has nothing to hand over or close.
   *
   * @param ending becomes true before the node stops
   */
  private static void stopWithTheProcess(
      CompletableFuture<RitsemNode> starting, NodeRecord record, AtomicBoolean ending) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  ending.set(true);
                  if (starting.isDone() && !starting.isCompletedExceptionally()) {
                    starting.join().stop().toCompletableFuture().join();
                  }
                  record.remove();
                  if (!starting.isCompletedExceptionally()) {
                    LoggerFactory.getLogger("Node").info("Stopped");
                  }
                  LogOutput.stop();
                },
                "stop"));
  }

  // The launcher's start time; the operating system may round the process's to seconds.
  private static long processStartMs() {
    String launched = System.getProperty(LAUNCHED, "");
    return !launched.isEmpty() && launched.chars().allMatch(Character::isDigit)
        ? Long.parseLong(launched) / 1000
        : ManagementFactory.getRuntimeMXBean().getStartTime();
  }

  /** Gives the failure of a node's start its exit code. Other failures are returned as they are. */
  public static Throwable withExitCode(Throwable thrown) {
    return CompletionCause.of(thrown) instanceof NodeStartException failure
        ? new ToolException(ExitCode.NODE, String.valueOf(failure.getMessage()), failure)
        : thrown;
  }
}
