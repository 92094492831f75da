package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;

class FirstBytesTest {
  @Test
  void aHelloIsCheckedWhenItIsComplete() throws Exception {
    byte[] node = hello(FirstBytes.NODE_PROTOCOL);

    for (int length = 0; length < node.length; length++) {
      assertThat(FirstBytes.of(Unpooled.wrappedBuffer(node, 0, length)))
          .isEqualTo(FirstBytes.INCOMPLETE);
    }
    assertThat(of(node)).isEqualTo(FirstBytes.NODE);
    assertThat(of(hello())).isEqualTo(FirstBytes.CLIENT);
  }

  @Test
  void remotingBeginsWithItsMagic() {
    assertThat(of(new byte[] {'A', 'K', 'K', 'A', 1})).isEqualTo(FirstBytes.NODE);
    assertThat(of(new byte[] {0, 'A', 'K', 'K', 'A'})).isEqualTo(FirstBytes.CLIENT);
  }

  @Test
  void anOversizedRecordIsNotAwaited() {
    byte[] bytes = new byte[FirstBytes.BYTES_MAX];
    ByteBuffer.wrap(bytes).put(new byte[] {22, 3, 3, -1, -1});

    assertThat(of(bytes)).isEqualTo(FirstBytes.CLIENT);
  }

  private static FirstBytes of(byte[] bytes) {
    return FirstBytes.of(Unpooled.wrappedBuffer(bytes));
  }

  private static byte[] hello(String... protocols) throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(protocols);
    engine.setSSLParameters(parameters);
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    byte[] hello = new byte[engine.wrap(ByteBuffer.allocate(0), out).bytesProduced()];
    out.get(0, hello);
    return hello;
  }
}
