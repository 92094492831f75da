package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the engines of remoting. {@link RemotingTlsTest} has the connections. */
class UnfinishedHandshakesTest {
  private static final int BUFFER_BYTES = 65_536;

  @TempDir Path directory;

  private final ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);

  @Test
  void aNodeThatHasShownItsCertificateIsFinished() throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    Map<String, String> settings = new HashMap<>();
    settings.put("listeners", "SSL://127.0.0.1:0");
    settings.put("security.inter.broker.protocol", "SSL");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", certificate.certificateText());
    RemotingTls tls = RemotingTls.of(NodeSettings.of(settings)).orElseThrow();
    SSLEngine client = tls.createClientSSLEngine("127.0.0.1", 1);
    SSLEngine server = tls.createServerSSLEngine("127.0.0.1", 1);
    client.beginHandshake();
    server.beginHandshake();
    assertThat(UnfinishedHandshakes.isUnfinished(server)).isTrue();

    for (int i = 0; i < 20; i++) {
      step(client, toServer, toClient);
      step(server, toClient, toServer);
    }

    assertThat(server.getSession().getPeerPrincipal().getName()).isEqualTo("CN=node");
    assertThat(UnfinishedHandshakes.isUnfinished(server)).isFalse();
  }

  /** Sends what the engine has to say, and reads what came for it. */
  private static void step(SSLEngine engine, ByteBuffer out, ByteBuffer in) throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    in.flip();
    engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
    in.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}
