package dev.ritsem.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TcpProxyTest {

  @Test
  @Timeout(60)
  void aConnectionThatWasAcceptedWhileItClosedEnds() throws IOException {
    CompletableFuture<TcpProxy> itself = new CompletableFuture<>();
    try (ServerSocket behind = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      TcpProxy proxy =
          new TcpProxy(
              0,
              (InetSocketAddress) behind.getLocalSocketAddress(),
              accepted -> {
                itself.join().close();
                return Optional.of(
                    new TcpProxy.Directions(new ProxyDirection(), new ProxyDirection()));
              });
      try (Socket client = new Socket(InetAddress.getLoopbackAddress(), proxy.port())) {
        itself.complete(proxy);
        assertThat(readOne(client)).isEqualTo(-1);
      }
    }
  }

  private static int readOne(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read();
    } catch (SocketException reset) {
      return -1;
    }
  }
}
