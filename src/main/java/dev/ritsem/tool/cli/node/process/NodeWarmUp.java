package dev.ritsem.tool.cli.node.process;

import ch.qos.logback.classic.Level;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.akka.AkkaDefaults;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.LogOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;

/**
 * The training run for a node's class archive: it starts nodes, serves a client, and restarts them.
 * The whole archive counts as resident memory of each node, so the client runs in another process
 * and no HTTP service is used. It also prepares {@link AkkaDefaults}.
 */
public final class NodeWarmUp {
  /** For each step. The run has the lowest priority, so a busy machine makes it slow. */
  private static final long TIMEOUT_MINUTES = 5;

  private NodeWarmUp() {}

  /**
   * Called by the launcher.
   *
   * @param arguments the number of nodes, a directory for their data, and the client's command, to
   *     which the address of a node is appended
   */
  public static void main(String[] arguments) {
    LogOutput.toConsole(Level.INFO);
    try {
      AkkaDefaults.prepare();
      List<StartRequest> starts = starts(Integer.parseInt(arguments[0]), Path.of(arguments[1]));
      List<String> client = List.of(arguments).subList(2, arguments.length);
      serve(starts, client);
      // A start with existing data loads other classes.
      serve(starts, client);
      System.exit(ExitCode.OK);
    } catch (Exception failure) {
      LoggerFactory.getLogger("Node").error("The warm-up failed", failure);
      System.exit(ExitCode.FAILED);
    }
  }

  private static List<StartRequest> starts(int nodes, Path data) throws IOException {
    List<String> addresses = new ArrayList<>();
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= nodes; id++) {
      addresses.add(freeAddress());
      voters.add(id + "@" + addresses.get(id - 1));
    }
    List<StartRequest> starts = new ArrayList<>();
    for (int id = 1; id <= nodes; id++) {
      List<String> settings =
          new ArrayList<>(
              List.of(
                  "node.id=" + id,
                  "listeners=PLAINTEXT://127.0.0.1:0",
                  "ritsem.http.address=127.0.0.1:0",
                  "log.dirs=" + data.resolve("node-" + id),
                  "default.replication.factor=" + nodes,
                  "group.initial.rebalance.delay.ms=0",
                  "offsets.topic.num.partitions=1"));
      if (nodes > 1) {
        settings.add("ritsem.cluster.address=" + addresses.get(id - 1));
        settings.add("controller.quorum.voters=" + String.join(",", voters));
      }
      starts.add(new StartRequest(null, null, settings, false, null));
    }
    return starts;
  }

  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  private static void serve(List<StartRequest> starts, List<String> client)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    List<RitsemNode> nodes =
        await(
            starts.stream()
                .map(start -> RunningNode.start(start.load().settings()).toCompletableFuture())
                .toList());
    List<String> command = new ArrayList<>(client);
    command.add(nodes.get(0).bootstrapServers());
    Process process = new ProcessBuilder(command).inheritIO().start();
    try {
      if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new IOException("the client failed or timed out");
      }
    } finally {
      process.destroyForcibly();
    }
    await(nodes.stream().map(node -> node.stop().toCompletableFuture()).toList());
  }

  private static <T> List<T> await(List<CompletableFuture<T>> futures)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
    return futures.stream().map(CompletableFuture::join).toList();
  }
}
