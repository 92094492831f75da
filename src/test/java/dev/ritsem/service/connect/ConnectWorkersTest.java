package dev.ritsem.service.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectWorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final MemoryBudget budget = new MemoryBudget(4_000_000);

  @Test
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
