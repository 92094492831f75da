package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.wire.transport.TlsRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

/** SecuringRunningClusterIT shows it with Akka's remoting. */
class OptionalTlsEngineTest {
  private static final int BUFFER_BYTES = 32_768;

  private final ByteBuffer sent = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);

  @Test
  void aNodeWithoutTlsIsUnderstood() throws Exception {
    SSLEngine client = OptionalTlsEngine.withoutTls(tls(true));
    SSLEngine server =
        OptionalTlsEngine.accepting(
            tls(false), /* acceptsPlaintext= */ true, OptionalTlsEngine.Limits.NONE);
    client.beginHandshake();
    server.beginHandshake();

    assertThat(client.getHandshakeStatus()).isEqualTo(HandshakeStatus.NEED_WRAP);
    assertThat(client.wrap(text("AKKA"), sent).getHandshakeStatus())
        .isEqualTo(HandshakeStatus.FINISHED);
    assertThat(client.wrap(text("AKKA"), sent).bytesProduced()).isEqualTo(4);
    sent.flip();
    assertThat(server.unwrap(sent, received).getHandshakeStatus())
        .isEqualTo(HandshakeStatus.FINISHED);
    assertThat(server.unwrap(sent, received).bytesProduced()).isEqualTo(4);
    assertThat(server.unwrap(sent, received).getStatus()).isEqualTo(Status.BUFFER_UNDERFLOW);
    assertThat(received.flip()).isEqualTo(text("AKKA"));

    server.closeInbound();
    assertThat(server.isOutboundDone()).isTrue();
  }

  @Test
  void aNodeWithTlsGetsAHandshake() throws Exception {
    SSLEngine client = tls(true);
    SSLEngine server =
        OptionalTlsEngine.accepting(
            tls(false), /* acceptsPlaintext= */ true, OptionalTlsEngine.Limits.NONE);
    client.beginHandshake();
    server.beginHandshake();
    client.wrap(text(""), sent);
    sent.flip();

    SSLEngineResult result = server.unwrap(sent, received);

    assertThat(result.getHandshakeStatus()).isEqualTo(HandshakeStatus.NEED_TASK);
    assertThat(received.position()).isZero();
  }

  @Test
  void aHelloInTinyRecordsIsRefused() throws Exception {
    SSLEngine server =
        OptionalTlsEngine.accepting(
            tls(false), /* acceptsPlaintext= */ false, OptionalTlsEngine.Limits.NONE);
    server.beginHandshake();
    tls(true).wrap(text(""), sent);
    ByteBuffer records =
        ByteBuffer.wrap(TlsRecords.split(Arrays.copyOf(sent.array(), sent.position()), 1));
    for (int i = 0; i < 128; i++) {
      assertThat(server.unwrap(records, received).bytesConsumed()).isEqualTo(6);
    }

    assertThatThrownBy(() -> server.unwrap(records, received))
        .isInstanceOf(SSLException.class)
        .hasMessageContaining("short TLS records");
  }

  private static SSLEngine tls(boolean client) throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(client);
    return engine;
  }

  private static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }
}
