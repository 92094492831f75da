package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.http.HttpAddress;
import dev.ritsem.broker.http.HttpLogin;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.HttpServer;
import dev.ritsem.broker.http.HttpSites;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.internal.ProxyDirection;
import dev.ritsem.testkit.internal.TcpProxy;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * What each page of the console says when something is wrong. The pages are real, and shown by
 * Chromium; the responses of the cluster are made up. Screenshots are in target/screenshots.
 */
@Tag("pre-merge")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleFailuresTest {
  private static final Path SCREENSHOTS = Path.of("target", "screenshots", "failures");

  private static final String HEALTH = "/";
  private static final String TOPICS = "/topics";
  private static final String TOPIC = "/topics/" + FaultyCluster.TOPIC;
  private static final String GROUPS = "/groups";
  private static final String GROUP = "/groups/" + FaultyCluster.GROUP;
  private static final String CLIENTS = "/clients";
  private static final String PARTITIONS = "/partitions";
  private static final String CHANGES = "/changes";

  private static final String NO_PERMISSIONS = "the user has no permissions";

  private static final List<Failure> FAILURES =
      List.of(
          new Failure("nothing is wrong", cluster -> {})
              .shows(
                  HEALTH,
                  "All 3 nodes are up, and all replicas are in sync",
                  "3 of 3",
                  "2 replicas",
                  "2 KB/s",
                  "4 ms")
              .shows(TOPICS, "\t9 KB\t3")
              .shows(PARTITIONS, "All replicas are in sync", "orders-2\t"),
          new Failure("another node is dead", cluster -> cluster.down.add(3))
              .shows(
                  HEALTH,
                  "Node 3 is down",
                  "2 of 3",
                  "not in sync",
                  "The partitions recover automatically once node 3")
              .shows(TOPICS, "orders\t", "\t≥ 6 KB\t3")
              .shows(TOPIC + "?tab=partitions", "node 1\t1 2 3")
              .shows(GROUPS, "billing\tup to date")
              .shows(GROUP, "The group is caught up")
              .shows(PARTITIONS, "2 of 3 replicas are in sync: node 3 is down")
              .shows(CLIENTS, "The clients of node 3 are missing")
              .shows(CHANGES, "No changes"),
          new Failure("another node is paused", cluster -> cluster.paused.add(3))
              .shows(HEALTH, "State unknown: it does not respond", "2 of 3")
              .shows(TOPICS, "orders\t–\t–\t≥ 6 KB")
              .shows(TOPIC + "?tab=partitions", "node 3\t1 2 3", "\t–")
              .shows(
                  TOPIC, "Some records are missing: node 3, which leads orders-2, does not respond")
              .shows(GROUPS, "\tunknown\t–", "This list omits the groups of node 3")
              .shows(GROUP, "Lag is unknown: node 3, which leads orders-2, does not respond")
              .shows(CLIENTS, "The clients of node 3 are missing: it does not respond"),
          new Failure("the majority of the voters is lost", cluster -> cluster.lacksMajority = true)
              .shows(HEALTH, "No active controller", "Do not restart")
              .shows(TOPICS, "The controller is not responding, so")
              .shows(TOPIC, "The controller is not responding, so")
              .shows(GROUPS, "The controller is not responding, so")
              .shows(PARTITIONS, "It is not known whether replicas are missing")
              .shows(CHANGES, "The controller is not responding, so"),
          new Failure("a disk is full", cluster -> cluster.withFullDisk.add(2))
              .shows(HEALTH, "1 disk is nearly full", "node 2:/data/2", "0 B free"),
          new Failure("a log directory is offline", cluster -> cluster.withFailedDisk.add(2))
              .shows(HEALTH, "1 log directory offline", "Disk failed: /data/2"),
          new Failure("a certificate has expired", cluster -> cluster.expired.add(3))
              .shows(HEALTH, "State unknown: the certificate of node 3 has expired")
              .shows(GROUPS, "the certificate of node 3 has expired")
              .shows(CLIENTS, "The clients of node 3 are missing: the certificate"),
          new Failure("a transaction is open", cluster -> cluster.hasOpenTransaction = true)
              .shows(HEALTH, "1 group is blocked by the open transaction forgetful-1 for 8 min")
              .shows(TOPIC + "?tab=groups", "billing\tStable\t8 min")
              .shows(GROUPS, "blocked by the open transaction forgetful-1 for 8 min")
              .shows(GROUP, "ritsem transactions terminate --transactional-id forgetful-1"),
          new Failure("a share group is stuck", cluster -> cluster.hasStuckQueue = true)
              .shows(HEALTH, "1 group is lagging by more than 5 min", "workers")
              .shows(TOPIC + "?tab=groups", "workers\tStable\t2 h")
              .shows(GROUPS, "300 records left to process (2 h", "up to date"),
          new Failure(NO_PERMISSIONS, cluster -> {})
              .shows(TOPICS, "No topics found that you can access")
              .shows(TOPIC, "topic orders")
              .shows(GROUPS, "No groups found that you can access")
              .shows(GROUP, "group billing")
              .shows(PARTITIONS, "Describe permission on the cluster")
              .shows(CLIENTS, "DescribeConfigs permission on the cluster")
              .shows(CHANGES, "DescribeConfigs permission on the cluster"));

  /** Something that is wrong, and what pages say about it. */
  private record Failure(String name, Consumer<FaultyCluster> cause, Map<String, String[]> pages) {
    Failure(String name, Consumer<FaultyCluster> cause) {
      this(name, cause, new LinkedHashMap<>());
    }

    Failure shows(String page, String... texts) {
      pages.put(page, texts);
      return this;
    }
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private final List<HttpServer> servers = new ArrayList<>();
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    browser = Browser.start(program.orElseThrow(), directory.resolve("browser"));
    browser.resize(1_280, 860, false);
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    threads.shutdownNow();
  }

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop().toCompletableFuture().join());
    servers.clear();
  }

  /** Serves the console of a node, and returns its URL. */
  private String serve(int node, FaultyCluster cluster, @Nullable Authorizer authorizer) {
    List<HttpRoute> paths =
        new ArrayList<>(
            ConsoleRoutes.of(
                new BrokerId(node),
                () -> "shop",
                new ClusterMonitor(
                    new ClusterReader(cluster, new BrokerId(node), threads), SystemClock.INSTANCE),
                new RecordBrowser(cluster, new BrokerId(node), threads, SystemClock.INSTANCE),
                MemoryBudget.unlimited(),
                List::of,
                user -> null,
                SystemClock.INSTANCE,
                threads,
                task -> {}));
    paths.add(
        HttpRoute.get("/health/live", "")
            .forEveryone()
            .answer(call -> HttpReply.probe(200, Map.of())));
    // The pages ask which of their buttons the user may press, and who can be removed from a group.
    paths.add(HttpRoute.get("/api/permissions", "").answer(call -> HttpReply.json(Map.of())));
    paths.add(
        HttpRoute.get("/api/groups/{group}/members", "")
            .live(call -> CompletableFuture.completedFuture(List.of())));
    paths.add(
        HttpRoute.get("/api/deleted-topics", "")
            .option("search", "")
            .answer(call -> HttpReply.json(Map.of("rows", List.of(), "total", 0))));
    for (String column : List.of("/api/topic-retention", "/api/group-sizes")) {
      paths.add(
          HttpRoute.get(column, "").option("name", "").answer(call -> HttpReply.json(List.of())));
    }
    paths.add(HttpRoute.get("/api/links", "").answer(call -> HttpReply.json(List.of())));
    HttpServer server =
        new HttpServer(
            new HttpAddress("localhost", 0),
            paths,
            HttpLogin.of(
                NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")),
                (user, mechanism) -> null,
                SystemClock.INSTANCE),
            new HttpSites(Set.of(), Set.of()),
            0,
            authorizer,
            new MemoryBudget(Runtime.getRuntime().maxMemory() / 16),
            SystemClock.INSTANCE,
            new SecureRandom());
    servers.add(server);
    return server.start().orElseThrow();
  }

  private static Authorizer refusing() {
    return (Authorizer)
        Proxy.newProxyInstance(
            Authorizer.class.getClassLoader(),
            new Class<?>[] {Authorizer.class},
            (proxy, method, arguments) ->
                Collections.nCopies(((List<?>) arguments[1]).size(), AuthorizationResult.DENIED));
  }

  @Test
  void eachPageSaysWhatIsWrong() throws Exception {
    for (Failure failure : FAILURES) {
      FaultyCluster cluster = new FaultyCluster();
      failure.cause().accept(cluster);
      browser.forgetErrors();
      boolean refuses = failure.name().equals(NO_PERMISSIONS);
      String url = serve(1, cluster, refuses ? refusing() : null);
      for (var page : failure.pages().entrySet()) {
        browser.open(url + page.getKey());
        for (String text : page.getValue()) {
          awaitWithDetails(text);
        }
        assertThat(browser.errors()).allMatch(error -> refuses && error.contains("Failed to load"));
        browser.screenshot(
            SCREENSHOTS.resolve(
                (failure.name() + page.getKey()).replaceAll("[^a-z]+", "-") + ".png"));
      }
      stopServers();
    }
  }

  private void awaitWithDetails(String text) {
    browser.await(
        "document.querySelectorAll('.line').forEach(line => line.open = true); document.body.innerText.includes(%s) || document.body.innerText"
            .formatted(TextNode.valueOf(text)),
        "true");
  }

  @Test
  void aPageTurnsGreyWhenItsNodeStandsStillAndComesBack() {
    URI behind = URI.create(serve(1, new FaultyCluster(), null));
    ProxyDirection responses = new ProxyDirection();
    try (TcpProxy proxy =
        new TcpProxy(
            0,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), behind.getPort()),
            accepted -> Optional.of(new TcpProxy.Directions(new ProxyDirection(), responses)))) {
      browser.open("http://localhost:" + proxy.port() + GROUPS);
      browser.awaitText("up to date");
      // The page asks for its node's number in a request of its own.
      browser.await(
          "import('/nodes.js').then(nodes => window.serving = nodes.servingNode()); window.serving",
          "Node 1");

      responses.hold();
      browser.awaitText("Node 1 is not responding");
      assertThat(browser.text()).contains("Last updated at ");
      assertThat(greys()).contains("up to date");

      responses.open();
      browser.awaitNoText("is not responding");
      assertThat(greys()).isEmpty();
    }
  }

  /** The texts that are shown without colours. */
  private String greys() {
    return browser.evaluate("document.querySelector('.old')?.innerText || ''");
  }

  @Test
  void everyPageOfADeadNodeIsGrey() {
    URI behind = URI.create(serve(1, new FaultyCluster(), null));
    InetSocketAddress target =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), behind.getPort());
    TcpProxy.DirectionChoice open =
        accepted ->
            Optional.of(new TcpProxy.Directions(new ProxyDirection(), new ProxyDirection()));
    int port = 0;
    for (String page :
        List.of(HEALTH, TOPICS, TOPIC, GROUPS, GROUP, CLIENTS, PARTITIONS, CHANGES)) {
      try (TcpProxy proxy = new TcpProxy(port, target, open)) {
        port = proxy.port();
        browser.open("http://localhost:" + port + page);
        // Until the new page is there, the browser still answers for the one before.
        browser.await(
            "location.pathname === '%s' && !!document.querySelector('main .panel')".formatted(page),
            "true");
      }
      browser.awaitText("is not responding");
      assertThat(greys()).as(page).isNotEmpty();
    }
  }

  @Test
  void aPageContinuesWithAnotherNode() {
    FaultyCluster cluster = new FaultyCluster();
    String first = serve(1, cluster, null);
    String second = serve(2, cluster, null);
    cluster.consoles.put(2, second);
    browser.open(first + GROUP + "?range=all");
    browser.awaitText("up to date");

    browser.await("performance.getEntriesByName('" + first + "/api/probe.js').length", "1");
    servers.remove(0).stop().toCompletableFuture().join();

    browser.awaitText("Node 1 did not respond, so this page continues with node 2");
    browser.awaitText("up to date");
    assertThat(browser.evaluate("location.href")).isEqualTo(second + GROUP + "?range=all");
  }
}
