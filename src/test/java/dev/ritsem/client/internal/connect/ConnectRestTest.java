package dev.ritsem.client.internal.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ConnectRestTest {
  @Test
  void onlyAWorkerIsReady() throws Exception {
    assertThat(isReady("{\"status\":\"healthy\",\"message\":\"Worker has completed startup\"}"))
        .isTrue();
    assertThat(isReady("<!doctype html>")).as("a node's console").isFalse();
    assertThat(isReady("{\"status\":\"UP\"}")).as("another program").isFalse();
  }

  private static boolean isReady(String health) throws IOException, InterruptedException {
    byte[] body = health.getBytes(StandardCharsets.UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      return new ConnectRest(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), null)
          .isReady();
    } finally {
      server.stop(0);
    }
  }
}
