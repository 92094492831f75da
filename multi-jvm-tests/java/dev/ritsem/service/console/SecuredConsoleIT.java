package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.PortRow;
import dev.ritsem.multijvm.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an operator sees of a cluster with TLS and a login when a node stands still: in Chromium and
 * at the command line. The nodes are processes of their own; the other one keeps the metadata.
 */
@Tag("nightly")
@Timeout(600)
class SecuredConsoleIT {
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");
  private static final int PORTS = 6;
  private static final Duration START = Duration.ofMinutes(4);
  private static final String UP = "up";

  @TempDir private Path directory = Path.of("");

  @BeforeEach
  void start() throws IOException {
    assumeTrue(Browser.find().isPresent(), "there is no Chromium on this machine");
    int port = PortRow.first(PORTS);
    Files.createSymbolicLink(directory.resolve("scripts"), Checkout.root().resolve("scripts"));
    ritsem("secure init").mustSucceed();
    // Several JVMs at once take their time on a busy machine.
    ExternalProgram.start(
            "bash",
            "-c",
            "cd '%s' && scripts/ritsem cluster up --nodes 2 --secure --port %d --cluster-port %d --set ritsem.http.address=localhost:%d --timeout %d && echo %s"
                .formatted(directory, port, port + 2, port + 4, START.toSeconds(), UP))
        .awaitLine(UP, START);
  }

  @AfterEach
  void stop() {
    ritsem("cluster down");
  }

  private Verdict ritsem(String arguments) {
    return ExternalProgram.command(
        "", "bash", "-c", "cd '%s' && scripts/ritsem %s".formatted(directory, arguments));
  }

  private String recorded(int node, String pattern) throws IOException {
    Matcher found =
        Pattern.compile(pattern, Pattern.MULTILINE)
            .matcher(Files.readString(directory.resolve("data/node-" + node + "/ritsem.pid")));
    return found.results().map(MatchResult::group).findFirst().orElseThrow();
  }

  private static void logIn(Browser browser, String password) {
    browser.awaitText("Password");
    browser.evaluate("document.querySelector('input[name=user]').value = 'admin'");
    browser.evaluate("document.querySelector('input[name=password]').value = '" + password + "'");
    browser.evaluate("document.querySelector('form.login button').click()");
  }

  @Test
  void thePageOfANodeThatStandsStillContinuesWithAnother() throws Exception {
    ritsem("topics --create --topic orders").mustSucceed();
    String url = recorded(2, "https://\\S+");
    String password =
        Pattern.compile("password=\"([^\"]+)\"")
            .matcher(Files.readString(directory.resolve("secure/admin.properties")))
            .results()
            .map(found -> found.group(1))
            .findFirst()
            .orElseThrow();
    Optional<Path> program = Browser.find();
    try (Browser browser =
        Browser.start(
            program.orElseThrow(), directory.resolve("browser"), "--ignore-certificate-errors")) {
      browser.resize(1_280, 860, false);
      browser.open(url + "/topics?search=ord");
      logIn(browser, password);
      browser.awaitText("orders");
      browser.await("performance.getEntriesByName('" + url + "/api/probe.js').length", "1");

      String pid = recorded(2, "^\\d+$");
      ExternalProgram.command("", "kill", "-STOP", pid).mustSucceed();
      try {
        browser.awaitText("Node 2 did not respond, so this page continues here");
        browser.screenshot(SCREENSHOTS.resolve("other-login.png"));
        logIn(browser, password);
        browser.awaitText("Node 2 did not respond, so this page continues with node 1");
        browser.awaitText("orders");
        browser.screenshot(SCREENSHOTS.resolve("other-node.png"));
        assertThat(browser.evaluate("location.origin")).startsWith("https://").isNotEqualTo(url);
        assertThat(browser.evaluate("location.pathname + location.search"))
            .isEqualTo("/topics?search=ord");

        Verdict paused = ritsem("health --local");
        assertThat(paused.exitCode()).isEqualTo(1);
        assertThat(paused.out())
            .contains("Node 2: not responding", "kill -CONT " + pid)
            .doesNotContain("HEALTHY");
      } finally {
        ExternalProgram.command("", "kill", "-CONT", pid).mustSucceed();
      }
    }
  }
}
