package dev.ritsem.service.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectWorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final MemoryBudget budget = new MemoryBudget(4_000_000);

  @Test
  @Tag("pre-merge")
  void aResponseWithoutAnEndIsGivenUp() throws IOException {
    try (ServerSocket worker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Settings settings =
          NodeSettings.of(Map.of("ritsem.connect.workers", "127.0.0.1:" + worker.getLocalPort()));
      var response =
          new ConnectWorkers(() -> settings, new UserMemory(budget), Duration.ofSeconds(2))
              .send("ada", HttpMethod.GET, "/", new byte[0])
              .toCompletableFuture();
      try (Socket accepted = worker.accept()) {
        accepted.setSoTimeout((int) LIMIT.toMillis());
        accepted
            .getOutputStream()
            .write(
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{"
                    .getBytes(StandardCharsets.US_ASCII));

        assertThat(response)
            .failsWithin(LIMIT)
            .withThrowableThat()
            .havingRootCause()
            .isInstanceOf(HttpException.class);
        // The connection ends, too.
        assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"GET,429", "PUT,503"})
  void anUnfinishedResponseEndsWhenItsUserHasNoMemory(HttpMethod method, int status)
      throws IOException {
    try (ServerSocket worker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Settings settings =
          NodeSettings.of(Map.of("ritsem.connect.workers", "127.0.0.1:" + worker.getLocalPort()));
      var response =
          new ConnectWorkers(() -> settings, new UserMemory(budget))
              .send("ada", method, "/", new byte[0])
              .toCompletableFuture();
      try (Socket accepted = worker.accept()) {
        try {
          accepted
              .getOutputStream()
              .write(
                  "HTTP/1.1 200 OK\r\nContent-Length: 9000001\r\n\r\n"
                      .getBytes(StandardCharsets.US_ASCII));
          accepted.getOutputStream().write(new byte[9_000_000]);
        } catch (SocketException e) {
          // The node has closed the connection before the rest fitted into its buffers.
        }

        assertThat(response)
            .failsWithin(LIMIT)
            .withThrowableThat()
            .havingRootCause()
            .isInstanceOfSatisfying(
                HttpException.class,
                refusal -> assertThat(refusal.document().status()).isEqualTo(status))
            .withMessageContaining("no memory");
        assertThat(budget.transients().used()).isZero();
      }
    }
  }

  static Stream<Arguments> responses() {
    String ok = "HTTP/1.1 200 OK\r\n";
    String chunked = ok + "Transfer-Encoding: chunked\r\n\r\n";
    String whole = ok + "Content-Length: 2\r\n\r\n{}";
    String interim = "HTTP/1.1 102 Processing\r\n\r\n";
    return Stream.of(
        arguments("keep-alive", whole, 200),
        arguments("bytes after the response", whole + ok + "x".repeat(1_000), 200),
        arguments("chunks", chunked + "1\r\n{\r\n1\r\n}\r\n0\r\na: b\r\n\r\n", 200),
        arguments("an interim response", interim + whole, 200),
        arguments("no content", "HTTP/1.1 204 No Content\r\n\r\n", 204),
        arguments("bad length", ok + "Content-Length: x\r\n\r\n", 503),
        arguments("negative length", ok + "Content-Length: -7\r\n\r\n", 503),
        arguments("bad status", "HTTP/1.1 abc x\r\n\r\n", 503),
        arguments("unknown status", "HTTP/1.1 999 x\r\n\r\n", 503),
        arguments("bad header name", ok + "a(b: c\r\n\r\n", 503),
        arguments("long status line", ok.strip() + "x".repeat(5_000), 503),
        arguments("long header", ok + "a: " + "x".repeat(20_000), 503),
        arguments("many headers", ok + "a:\r\n".repeat(300), 503),
        arguments("many trailers", chunked + "0\r\n" + "a:\r\n".repeat(300), 503),
        arguments("many interim responses", interim.repeat(100), 503),
        arguments("upgrade", "HTTP/1.1 101 x\r\nUpgrade: h2c\r\n\r\n", 503),
        arguments("bad chunk", chunked + "zz\r\n", 503));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("responses")
  void theConnectionIsClosedAfterAnyResponse(String kind, String text, int status)
      throws IOException {
    try (ServerSocket worker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Integer> response = statusFrom("127.0.0.1:" + worker.getLocalPort());
      try (Socket accepted = worker.accept()) {
        accepted.setSoTimeout((int) LIMIT.toMillis());
        accepted.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));

        try {
          assertThat(accepted.getInputStream().readAllBytes()).as(kind).isNotEmpty();
        } catch (SocketException e) {
          // A socket that is closed with unread bytes resets its connection.
        }
        assertThat(response).succeedsWithin(LIMIT).isEqualTo(status);
        assertThat(budget.transients().used()).isZero();
      }
    }
  }

  @Test
  void anUnreachableWorkerIsSkipped() throws IOException {
    try (ServerSocket worker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Integer> response =
          statusFrom("127.0.0.1:1,no_host:1,localhost:" + worker.getLocalPort());
      worker.setSoTimeout((int) LIMIT.toMillis());
      try (Socket accepted = worker.accept()) {
        accepted
            .getOutputStream()
            .write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

        assertThat(response).succeedsWithin(LIMIT).isEqualTo(204);
      }
    }
  }

  private CompletableFuture<Integer> statusFrom(String workers) {
    Settings settings = NodeSettings.of(Map.of("ritsem.connect.workers", workers));
    return new ConnectWorkers(() -> settings, new UserMemory(budget))
        .send("ada", HttpMethod.GET, "/", new byte[0])
        .exceptionally(failure -> ((HttpException) CompletionCause.of(failure)).document())
        .thenApply(document -> document.status())
        .toCompletableFuture();
  }

  @Test
  void theSettingTakesFewAndShortAddresses() {
    for (String text : List.of("a:1,".repeat(20) + "a:1", "a".repeat(256) + ":1")) {
      assertThatExceptionOfType(SettingsException.class)
          .isThrownBy(() -> NodeSettings.of(Map.of("ritsem.connect.workers", text)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "localhost:0", "localhost:65536", "http://localhost:8083"})
  void theSettingTakesOnlyAddresses(String text) {
    assertThatExceptionOfType(SettingsException.class)
        .isThrownBy(() -> NodeSettings.of(Map.of("ritsem.connect.workers", text)));
  }
}
