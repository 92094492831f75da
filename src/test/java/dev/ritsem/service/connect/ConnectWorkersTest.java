package dev.ritsem.service.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectWorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void aResponseWithoutAnEndIsGivenUp() throws IOException {
    try (ServerSocket worker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Settings settings =
          NodeSettings.of(Map.of("ritsem.connect.workers", "127.0.0.1:" + worker.getLocalPort()));
      var response =
          new ConnectWorkers(() -> settings, Duration.ofSeconds(2))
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
  @ValueSource(strings = {"localhost", "localhost:0", "localhost:65536", "http://localhost:8083"})
  void theSettingTakesOnlyAddresses(String text) {
    assertThatExceptionOfType(SettingsException.class)
        .isThrownBy(() -> NodeSettings.of(Map.of("ritsem.connect.workers", text)));
  }
}
