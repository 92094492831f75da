package dev.ritsem.multijvm.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.testing.Background;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A client at the nodes' own address sends incomplete frames to a port without TLS. */
@Tag("pre-merge")
@Timeout(300)
class PlaintextNodePortIT {
  private static final int RECORDS_PER_SECOND = 100;
  private static final int FRAME_BYTES = 2 << 20;
  private static final int HELD_MAX = 300;
  private static final int CONNECT_MS = 1_000;

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean floods = true;

  @Test
  void theNodeSurvivesAndAnotherOneRejoins(@TempDir Path directory) throws Exception {
    cluster.start(directory);
    RealNode attacked = cluster.node(1);
    RealNode restarted = cluster.node(3);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "flooded", RECORDS_PER_SECOND)) {
      CompletableFuture<Void> attacker = Background.run(() -> flood(cluster.remotingOf(attacked)));
      try {
        Deadline.in(Duration.ofMinutes(1))
            .await("the flood has begun", () -> connections.get() >= HELD_MAX);
        restarted.kill();
        restarted.start();
        AuditedTopic.awaitAllInSync(cluster, topic.name());
        topic.awaitFlow();
        assertThat(attacker).isNotDone();
        assertThat(attacked.log()).doesNotContain("OutOfMemoryError", "short of memory");
        assertThat(cluster.nodes()).allMatch(RealNode::isRunning);
      } finally {
        floods = false;
      }
      attacker.join();
      topic.audit();
    }
  }

  private static boolean isOpen(Socket socket) {
    try {
      socket.setSoTimeout(1);
      return socket.getInputStream().read() >= 0;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  /** Holds its connections, and replaces those that the node closes. */
  private void flood(InetSocketAddress port) {
    byte[] incomplete =
        ByteBuffer.allocate(FRAME_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put("AKKA\2".getBytes(US_ASCII))
            .putInt(FRAME_BYTES)
            .array();
    Queue<Socket> held = new ArrayDeque<>();
    while (floods || !held.isEmpty()) {
      try {
        if (!floods || held.size() == HELD_MAX) {
          Socket oldest = held.remove();
          if (floods && isOpen(oldest)) {
            held.add(oldest);
          } else {
            oldest.close();
          }
        } else {
          Socket socket = new Socket();
          held.add(socket);
          socket.connect(port, CONNECT_MS);
          connections.incrementAndGet();
          socket.getOutputStream().write(incomplete);
        }
      } catch (IOException refused) {
        // The node defends itself.
      }
    }
  }
}
