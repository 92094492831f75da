package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.wire.transport.ListenerProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** The state of a node of this machine, without a request that would need a login. */
enum NodeState {
  /** The process was killed: a node that stops deletes its pid file. */
  DEAD,
  /** The process runs, but does not serve yet. */
  STARTING,
  /** It cannot go on before other nodes are there. */
  WAITING,
  /** The process runs, but has closed a listener. */
  CLOSED,
  /** The process exists, but does nothing. */
  SILENT,
  RUNNING;

  private static final int RESPONSE_MS_MAX = 2_000;

  /** Examines all nodes at once, because each may be waited for. */
  static Map<PidFile.Entry, NodeState> of(List<PidFile.Entry> nodes) {
    ExecutorService threads = IdleThreads.of("ritsem-status", Math.max(1, nodes.size()));
    try {
      Map<PidFile.Entry, CompletableFuture<NodeState>> states = new LinkedHashMap<>();
      for (PidFile.Entry node : nodes) {
        states.put(node, CompletableFuture.supplyAsync(() -> of(node), threads));
      }
      Map<PidFile.Entry, NodeState> known = new LinkedHashMap<>();
      states.forEach((node, state) -> known.put(node, state.join()));
      return known;
    } finally {
      threads.shutdown();
    }
  }

  private static NodeState of(PidFile.Entry node) {
    if (!node.runs()) {
      return DEAD;
    }
    if (!node.serves()) {
      return node.waitingFor().isEmpty() ? STARTING : WAITING;
    }
    return node.addresses().stream()
        .map(NodeState::ofListener)
        .filter(state -> state != RUNNING)
        .findFirst()
        .orElse(RUNNING);
  }

  private static NodeState ofListener(String address) {
    int colon = address.lastIndexOf(':');
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
          RESPONSE_MS_MAX);
      socket.setSoTimeout(RESPONSE_MS_MAX);
      ListenerProbe.awaitClose(socket);
      return RUNNING;
    } catch (SocketTimeoutException e) {
      return SILENT;
    } catch (IOException e) {
      return CLOSED;
    }
  }

  /** The state in a sentence about the node. */
  String text(PidFile.Entry node) {
    return switch (this) {
      case DEAD -> "not running (it was killed)";
      case STARTING -> "starting";
      case WAITING -> "waiting for " + node.waitingFor() + " to start";
      case CLOSED -> "running, but does not accept connections";
      case SILENT -> "not responding";
      case RUNNING -> "running";
    };
  }

  /** What to do; empty if there is nothing. */
  String next(PidFile.Entry node) {
    return switch (this) {
      case DEAD -> "start it again, and check the end of its log for the cause";
      case CLOSED -> "check its log; it is usually waiting for a majority of the voters";
      case SILENT ->
          ("retry if the machine is busy; 'kill -CONT %1$s' resumes a paused process; if it "
                  + "hangs, use 'kill -9 %1$s' and restart it, which preserves acknowledged records")
              .formatted(node.pid());
      case WAITING -> node.obstacle();
      case STARTING, RUNNING -> "";
    };
  }
}
