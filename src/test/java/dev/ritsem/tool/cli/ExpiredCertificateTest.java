package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.node.process.PidFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators are told by a node whose certificate has expired. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpiredCertificateTest {
  private final ExecutorService connections = Executors.newCachedThreadPool();
  private ServerSocket server;
  private Path settings = Path.of("");

  @BeforeAll
  void listen(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.expired(directory, "ip:127.0.0.1");
    settings =
        Files.writeString(
            directory.resolve("client.properties"),
            """
            security.protocol=SSL
            ssl.truststore.type=PKCS12
            ssl.truststore.location=%s
            ssl.truststore.password=%s
            """
                .formatted(certificate.trustStore(), TestCertificate.PASSWORD));
    server =
        certificate
            .shown()
            .getServerSocketFactory()
            .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    connections.execute(this::accept);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        connections.execute(() -> shakeHands(client));
      } catch (IOException e) {
        // The test has ended.
        return;
      }
    }
  }

  /** The client ends the handshake when it sees the certificate. */
  private static void shakeHands(Socket client) {
    try (client) {
      while (client.getInputStream().read() >= 0) {
        // Nobody responds.
      }
    } catch (IOException e) {
      // As expected.
      return;
    }
  }

  @AfterAll
  void close() throws IOException {
    server.close();
    connections.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"health", "tail orders", "topics --list", "groups --list"})
  void everyCommandNamesTheCause(String command) {
    ToolRun run =
        ToolRun.of(
            ToolRun.with(
                command.split(" ", -1),
                "--timeout",
                "10",
                "--bootstrap-server",
                "127.0.0.1:" + server.getLocalPort(),
                "--command-config",
                settings.toString()));

    assertThat(run.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(run.err()).contains("expired").doesNotContain("\tat ");
  }

  @Test
  void theStateOfTheClusterIsNotKnown(@TempDir Path data) {
    PidFiles.write(data, 1, "cluster", "127.0.0.1:" + server.getLocalPort(), settings);

    ToolRun run = ToolRun.of("health", "--local", "--data", data.toString());

    assertThat(run.out()).contains("Node 1: running").doesNotContain("HEALTHY");
    assertThat(run.err()).contains("health is unknown", "expired").doesNotContain("\tat ");
  }
}
