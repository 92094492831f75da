package dev.ritsem.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors of the tools when no broker responds, and their timing. */
@Tag("pre-merge")
class UnreachableBrokerTest {
  /** Less than the time for which a tool waits for a response. */
  private static final long AT_ONCE_SECONDS = 25;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topics --list",
        "produce --topic rides",
        "consume --topic rides",
        "configs --describe --topic rides",
        "groups --list",
        "transactions list",
        "bench"
      })
  @Timeout(AT_ONCE_SECONDS)
  void aRefusedConnectionEndsEveryToolAtOnceWithAddressAndReason(String commandLine)
      throws Exception {
    int port = FreePorts.next();

    ToolRun run = run(commandLine, "--bootstrap-server", "127.0.0.1:" + port);

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err())
        .contains("127.0.0.1:" + port + " (Connection refused)", "start --daemon")
        .doesNotContain("\tat ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"topics --list", "consume --topic rides", "produce --topic rides --file LINES"})
  @Timeout(60)
  void aToolWaitsForABrokerWithoutResponseUntilItsTimeout(String commandLine) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String server = "127.0.0.1:" + silent.getLocalPort();

      String lines = Files.writeString(directory.resolve("lines"), "one\n").toString();

      ToolRun run =
          run(commandLine.replace("LINES", lines), "--timeout", "2", "--bootstrap-server", server);

      assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.err()).contains(server).doesNotContain("\tat ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"export", "acls list"})
  @Timeout(60)
  void administrativeCommandsSayWhatTheyWaitFor(String commandLine) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String server = "127.0.0.1:" + silent.getLocalPort();

      ToolRun run = run(commandLine, "--timeout", "2", "--bootstrap-server", server);

      assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.err())
          .contains(
              "waiting for a response from " + server, "within 2 s", "majority of the voters");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"topics --list --bootstrap-server", "join"})
  @Timeout(AT_ONCE_SECONDS)
  void anHttpPortIsNoBroker(String commandLine) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread http = new Thread(() -> refuse(server));
      http.start();
      ToolRun run = run(commandLine, "127.0.0.1:" + server.getLocalPort());
      http.join();

      assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.err()).contains("(it speaks HTTP; use the port of a Kafka listener)");
    }
  }

  private static void refuse(ServerSocket server) {
    try (Socket client = server.accept()) {
      client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
      // Until the client closes: an unread request would reset the connection.
      client.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ToolRun run(String commandLine, String... more) {
    List<String> arguments = new ArrayList<>(List.of(commandLine.split(" ", -1)));
    arguments.addAll(List.of(more));
    return ToolRun.of(arguments.toArray(String[]::new));
  }
}
