package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.tool.cli.ToolRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A page of a cluster with TLS and a login continues with another node when its own one dies. The
 * files with keys are those that {@code ritsem secure init} makes.
 */
@Tag("nightly")
@Timeout(600)
class ConsoleMoveIT {
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");
  private static final long LIMIT_S = 180;

  private static void logIn(Browser browser, String password) {
    browser.awaitText("Password");
    browser.evaluate("document.querySelector('input[name=user]').value = 'admin'");
    browser.evaluate("document.querySelector('input[name=password]').value = '" + password + "'");
    browser.evaluate("document.querySelector('form.login button').click()");
  }

  /** The second node does not keep the metadata, so the first one goes on without it. */
  private static CompletableFuture<RitsemNode> startNode(
      int id, Path directory, List<Integer> ports) {
    Path keys = directory.resolve("secure");
    return RunningNode.start(
            new SettingsLoader(NodeSettings.catalogue())
                .file(keys.resolve("node.properties"))
                .assignment("ssl.keystore.location=" + keys.resolve("node.pem"))
                .assignment("ssl.truststore.location=" + keys.resolve("ca.pem"))
                .assignment("node.id=" + id)
                .assignment("log.dirs=" + directory.resolve("node-" + id))
                .assignment("listeners=SASL_SSL://localhost:" + ports.get(id))
                .assignment("ritsem.http.address=localhost:" + ports.get(2 + id))
                .assignment("ritsem.cluster.address=127.0.0.1:" + ports.get(4 + id))
                .assignment("controller.quorum.voters=1@127.0.0.1:" + ports.get(5))
                .load()
                .settings())
        .toCompletableFuture();
  }

  @Test
  void thePageOfADeadNodeContinuesWithAnother(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    ToolRun keys =
        ToolRun.of("secure", "init", "--directory", directory.resolve("secure").toString());
    assertThat(keys.exitCode()).as(keys.err()).isZero();
    Matcher password =
        Pattern.compile("password=\"([^\"]+)\"")
            .matcher(Files.readString(directory.resolve("secure/admin.properties")));
    assertThat(password.find()).isTrue();
    List<Integer> ports = Stream.generate(FreePorts::next).limit(7).toList();
    CompletableFuture<RitsemNode> first = startNode(1, directory, ports);
    CompletableFuture<RitsemNode> second = startNode(2, directory, ports);
    try (Browser browser =
        Browser.start(
            program.orElseThrow(), directory.resolve("browser"), "--ignore-certificate-errors")) {
      RitsemNode lost = second.get(LIMIT_S, TimeUnit.SECONDS);
      String url = "https://localhost:" + ports.get(4);
      browser.resize(1_280, 860, false);
      browser.open(url + "/topics?search=none");
      logIn(browser, password.group(1));
      browser.awaitText("No topics found");
      browser.await("performance.getEntriesByName('" + url + "/api/probe.js').length", "1");

      lost.kill().toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
      browser.awaitText("Node 2 did not respond, so this page continues here");
      browser.screenshot(SCREENSHOTS.resolve("other-login.png"));
      logIn(browser, password.group(1));

      browser.awaitText("Node 2 did not respond, so this page continues with node 1");
      browser.awaitText("No topics found");
      browser.screenshot(SCREENSHOTS.resolve("other-node.png"));
      assertThat(browser.evaluate("location.href"))
          .isEqualTo("https://localhost:" + ports.get(3) + "/topics?search=none");
    } finally {
      for (CompletableFuture<RitsemNode> node : List.of(first, second)) {
        node.get(LIMIT_S, TimeUnit.SECONDS)
            .kill()
            .toCompletableFuture()
            .get(LIMIT_S, TimeUnit.SECONDS);
      }
    }
  }
}
