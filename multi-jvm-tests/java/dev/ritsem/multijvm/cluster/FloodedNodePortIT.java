package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.FirstBytes;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.testing.Background;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An address without a certificate begins handshakes at the nodes' ports as fast as it can. */
@Tag("nightly")
@Timeout(600)
class FloodedNodePortIT {
  private static final int RECORDS_PER_SECOND = 100;
  private static final int CONNECTIONS_MIN = 5_000;
  private static final int HELD_MAX = 500;
  private static final int CONNECT_MS = 1_000;

  @RegisterExtension final RealCluster cluster = RealCluster.of(3).withTls();

  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean floods = true;

  @Test
  void aNodeRejoinsDuringTheFlood(@TempDir Path directory) throws Exception {
    cluster.start(directory);
    RealNode restarted = cluster.node(3);
    byte[] hello = helloOfANode();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "flooded", RECORDS_PER_SECOND)) {
      List<CompletableFuture<Void>> attackers =
          cluster.nodes().stream()
              .map(node -> Background.run(() -> flood(cluster.remotingOf(node), hello)))
              .toList();
      try {
        Deadline.in(Duration.ofMinutes(2))
            .await("the flood has begun", () -> connections.get() > CONNECTIONS_MIN);
        restarted.kill();
        restarted.start();
        AuditedTopic.awaitAllInSync(cluster, topic.name());
        topic.awaitFlow();
        assertThat(attackers).as("attackers").noneMatch(CompletableFuture::isDone);
      } finally {
        floods = false;
        attackers.forEach(CompletableFuture::join);
      }
      assertThat(cluster.nodes()).allMatch(RealNode::isRunning);
      topic.audit();
    }
  }

  private static byte[] helloOfANode() throws IOException, NoSuchAlgorithmException {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {FirstBytes.NODE_PROTOCOL});
    engine.setSSLParameters(parameters);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private void flood(InetSocketAddress port, byte[] hello) {
    Queue<Socket> held = new ArrayDeque<>();
    while (floods || !held.isEmpty()) {
      try {
        if (!floods || held.size() == HELD_MAX) {
          held.remove().close();
        } else {
          Socket socket = new Socket();
          held.add(socket);
          socket.setSoLinger(true, 0);
          socket.bind(new InetSocketAddress("127.0.0.2", 0));
          socket.connect(port, CONNECT_MS);
          socket.getOutputStream().write(hello);
          connections.incrementAndGet();
        }
      } catch (IOException refused) {
        // The node is down, or defends itself.
      }
    }
  }
}
