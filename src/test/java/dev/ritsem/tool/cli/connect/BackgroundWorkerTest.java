package dev.ritsem.tool.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundWorkerTest {
  private static final byte[] HEALTHY = "{\"status\":\"healthy\"}".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;

  @Test
  void aWorkerThatAlreadyRespondsAtTheAddressIsNotTheStartedOne() throws Exception {
    HttpServer earlier =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    earlier.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(200, HEALTHY.length);
          exchange.getResponseBody().write(HEALTHY);
          exchange.close();
        });
    earlier.start();
    StringWriter out = new StringWriter();
    try {
      URI url = URI.create("http://127.0.0.1:" + earlier.getAddress().getPort());
      BackgroundWorker worker =
          new BackgroundWorker(new ConnectDirectory(directory), url, new PrintWriter(out));

      assertThatExceptionOfType(ToolException.class)
          .isThrownBy(() ->
              worker.start(
                  List.of("sh", "-c", "echo 'ritsem connect start: it already runs'; exit 4")))
          .withMessage("it already runs")
          .satisfies(failure -> assertThat(failure.exitCode()).isEqualTo(4));
      assertThat(out.toString()).doesNotContain("running in the background");
    } finally {
      earlier.stop(0);
    }
  }
}
