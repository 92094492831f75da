package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.wire.transport.OneShotHttp.Incoming;
import dev.ritsem.wire.transport.OneShotHttp.Outgoing;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OneShotHttpTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String OK = "HTTP/1.1 200 OK\r\n";
  private static final String CHUNKED = OK + "Transfer-Encoding: chunked\r\n\r\n";

  private final OneShotHttp http = new OneShotHttp(LIMIT.multipliedBy(2), 1_000, bytes -> {});
  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Outgoing request =
      new Outgoing(
          "PUT",
          URI.create("http://127.0.0.1:" + server.getLocalPort() + "/a%20b?c=d"),
          Map.of(),
          StandardCharsets.UTF_8.encode("{}"));

  OneShotHttpTest() throws IOException {}

  @AfterEach
  void closeServer() throws IOException {
    server.close();
  }

  @Test
  void aBodyWithoutALengthEndsWithItsConnection() throws IOException {
    CompletableFuture<Incoming> response = http.send(request);
    try (Socket accepted = accept()) {
      write(accepted, OK + "\r\nabc");
      accepted.shutdownOutput();

      assertThat(new String(accepted.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("PUT /a%20b?c=d HTTP/1.1\r\n")
          .contains("connection: close\r\n")
          .endsWith("\r\n\r\n{}");
      assertThat(response)
          .succeedsWithin(LIMIT)
          .isEqualTo(new Incoming(200, ByteBuffer.wrap(new byte[] {'a', 'b', 'c'})));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        OK,
        "HTTP/1.1 100 Continue\r\n\r\n",
        OK + "Content-Length: 3\r\n\r\nab",
        CHUNKED + "2\r\nab\r\n",
        CHUNKED + "2\r\nab\r\n0\r\n",
        OK + "secret(header: x\r\n\r\n"
      })
  void anIncompleteResponseFailsWithoutBeingQuoted(String text) throws IOException {
    CompletableFuture<Incoming> response = http.send(request);
    try (Socket accepted = accept()) {
      write(accepted, text);
      accepted.shutdownOutput();

      assertThat(response)
          .failsWithin(LIMIT)
          .withThrowableThat()
          .havingCause()
          .isExactlyInstanceOf(IOException.class)
          .withMessageNotContaining("secret");
    }
  }

  @Test
  void framingIsBounded() throws IOException {
    CompletableFuture<Incoming> response = http.send(request);
    try (Socket accepted = accept()) {
      try {
        write(accepted, CHUNKED + ("1;" + "x".repeat(900) + "\r\na\r\n").repeat(900));
      } catch (IOException e) {
        // The client has closed the connection already.
      }

      assertThat(response).failsWithin(LIMIT).withThrowableThat().withMessageContaining("framing");
    }
  }

  @Test
  void anInterruptClosesTheConnection() throws IOException {
    FutureTask<Incoming> call = new FutureTask<>(() -> http.call(request));
    new Thread(call).start();
    try (Socket accepted = accept()) {
      assertThat(accepted.getInputStream().read()).isEqualTo('P');
      call.cancel(true);

      assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty();
    }
  }

  @Test
  void aRequestThatWasNotSentFailsToConnect() throws IOException {
    server.close();

    assertThat(http.send(request))
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(ConnectException.class);
  }

  private Socket accept() throws IOException {
    server.setSoTimeout((int) LIMIT.toMillis());
    Socket accepted = server.accept();
    accepted.setSoTimeout((int) LIMIT.toMillis());
    return accepted;
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }
}
