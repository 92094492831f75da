package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node with users, in Chromium; the user may see one topic only. */
@Tag("pre-merge")
class ConsoleLoginTest {
  private static final long LIMIT_S = 180;
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");

  private StartedNode node;
  private Browser browser;
  private String url;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    int port = FreePorts.next();
    url = "http://localhost:" + port;
    node =
        StartedNode.withLogin(
            Map.of("ada", "ada secret"),
            "log.dirs=" + directory.resolve("data"),
            "ritsem.http.address=localhost:" + port);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .createTopics(
              List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:ada", "*", AclOperation.READ, AclPermissionType.ALLOW))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
    browser = Browser.start(program.orElseThrow(), directory.resolve("browser"));
    browser.resize(1_280, 860, false);
  }

  @AfterEach
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (node != null) {
      node.close();
    }
  }

  private void logIn(String password) {
    browser.evaluate("document.querySelector('input[name=user]').value = 'ada'");
    browser.evaluate("document.querySelector('input[name=password]').value = '" + password + "'");
    browser.evaluate("document.querySelector('form.login button').click()");
  }

  /** As a page does that another node has served so far. */
  @Test
  void aPageThatContinuesHereAsksForTheLoginAndSaysWhy() {
    browser.open(url + "/topics/orders#instead=7");
    browser.awaitText("Node 7 did not respond, so this page continues here");

    logIn("ada secret");

    browser.awaitText("Node 7 did not respond, so this page continues with node 1");
    browser.awaitText("orders");
    assertThat(browser.evaluate("location.pathname + location.hash")).isEqualTo("/topics/orders");
  }

  @Test
  void aUserLogsInSeesWhatItMayAndLogsOut() throws Exception {
    browser.open(url);
    browser.awaitText("Log in");
    browser.screenshot(SCREENSHOTS.resolve("login.png"));
    logIn("wrong");
    browser.awaitText("invalid username or password");

    logIn("ada secret");
    browser.awaitText("orders");
    browser.screenshot(SCREENSHOTS.resolve("user.png"));
    assertThat(browser.text()).doesNotContain("salaries").contains("ada", node.node().clusterId());
    assertThat(browser.evaluate("location.pathname")).isEqualTo("/topics");
    assertThat(browser.evaluate("document.cookie")).as("not for scripts").isEmpty();

    browser.open(url + "/");
    browser.awaitText("orders");
    browser.evaluate("document.querySelector('nav a[href=\"/\"].view').click()");
    browser.awaitText(
        "ada is not authorized: this requires the Describe permission on the cluster");
    browser.screenshot(SCREENSHOTS.resolve("refused.png"));

    browser.evaluate("document.querySelector('nav .me button').click()");
    browser.awaitText("Password");
    browser.open(url + "/topics/orders");
    browser.awaitText("Password");
  }
}
