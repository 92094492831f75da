package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartRequestTest {
  @Test
  void aPlainCommandLineIsReadWithoutTheLibrary() {
    assertThat(
            StartRequest.readPlain(
                "start", "--set", "node.id=2", "--config", "a.conf", "--set", "log.dirs=/x=y"))
        .contains(
            new StartRequest(
                Path.of("a.conf"), null, List.of("node.id=2", "log.dirs=/x=y"), false, null));
    assertThat(StartRequest.readPlain("start"))
        .contains(new StartRequest(null, null, List.of(), false, null));
  }

  @Test
  void someOptionsAreShortForSettings() {
    assertThat(
            StartRequest.readPlain(
                "start", "--port", "9192", "--data", "/x y", "--tier", "s3://bucket/a"))
        .contains(
            new StartRequest(
                null,
                null,
                List.of(
                    "listeners=PLAINTEXT://localhost:9192",
                    "log.dirs=/x y",
                    "ritsem.tier=s3://bucket/a"),
                false,
                null));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "health",
        "start --daemon",
        "start --help",
        "start --set",
        "start --set=node.id=1",
        "start server.properties",
        "start --set node.id=1 --verbose",
        "help start"
      })
  void everythingElseIsLeftToTheLibrary(String commandLine) {
    String[] arguments = commandLine.isEmpty() ? new String[0] : commandLine.split(" ", -1);

    assertThat(StartRequest.readPlain(arguments)).isEmpty();
  }

  @Test
  void theForegroundCommandLineHasTheSameOptions() {
    StartRequest request =
        new StartRequest(
            Path.of("a.conf"), null, List.of("node.id=2", "log.dirs=/x y"), true, null);

    String[] foreground = request.foreground(Path.of("/log")).toArray(String[]::new);

    assertThat(StartRequest.readPlain(foreground))
        .contains(
            new StartRequest(
                request.config(), request.secure(), request.assignments(), false, Path.of("/log")));
  }

  @Test
  void aSecureStartChangesListenersToSaslSsl(@TempDir Path keys) throws IOException {
    Files.writeString(keys.resolve("node.properties"), "ssl.keystore.type=PEM\n");
    Files.writeString(keys.resolve("node.pem"), "");
    List<String> given = List.of("listeners=PLAINTEXT://localhost:9192", "log.dirs=/x");

    Settings settings = new StartRequest(null, keys, given, false, null).load().settings();

    assertThat(SocketServerSettings.of(settings).listeners())
        .extracting(Listener::name, Listener::securityProtocol, Listener::port)
        .containsExactly(tuple("SASL_SSL", "SASL_SSL", 9192));
    assertThatThrownBy(() -> new StartRequest(null, keys.resolve("no"), given, false, null).load())
        .hasMessageContaining("secure init");
  }
}
