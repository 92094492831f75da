package dev.ritsem.multijvm.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An ordinary user repeats the most expensive requests of every API against a heap of 256 MB. The
 * node survives, an honest user is served, and the heap holds at most twice what the budget says.
 *
 * <p>{@code -Dritsem.floods=REGEX} selects floods by name.
 */
@Timeout(600)
class MemoryExhaustionIT {
  /** Classes, buffers and caches that a node gets with its first requests of a kind. */
  private static final long WARM_UP_BYTES = 16 << 20;

  private static final Duration UNTIL_FULL = Duration.ofSeconds(45);
  private static final Duration AT_THE_LIMIT = Duration.ofSeconds(2);
  private static final Duration WITHOUT_A_LIMIT = Duration.ofSeconds(8);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  private Victim victim;
  private long idleBytes;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    victim = new Victim(nodes, directory, NodeOptions.defaults());
    idleBytes = victim.retainedBytes();
  }

  static Stream<Flood> floods() {
    return Stream.concat(
            KafkaFloods.ADDING.values().stream().flatMap(List::stream),
            HttpFloods.ADDING.values().stream())
        .filter(MemoryExhaustionIT::isSelected);
  }

  static Stream<Flood> floodsOfNodes() {
    return NodeFloods.all().filter(MemoryExhaustionIT::isSelected);
  }

  private static boolean isSelected(Flood flood) {
    return flood.name().matches(System.getProperty("ritsem.floods", ".*"));
  }

  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("floods")
  void stateStaysWithinTheBudget(Flood flood) throws IOException {
    try (Siege siege = new Siege(victim, flood)) {
      if (flood.fills()) {
        Deadline.in(UNTIL_FULL)
            .await("the budget is used up", victim::hasReachedALimit, siege::toString);
      }
      Deadline.in(Duration.ofMinutes(5))
          .await("it was repeated", () -> siege.steps() >= flood.stepsMin(), siege::toString);
      Stopwatch.start().holdUntil(flood.fills() ? AT_THE_LIMIT : WITHOUT_A_LIMIT);
      check(siege, flood);
    }
  }

  /** Without an authorizer, every client may send these. */
  @Tag("nightly")
  @ParameterizedTest
  @MethodSource("floodsOfNodes")
  void requestsOfNodesStayWithinTheBudget(Flood flood) throws IOException {
    victim.grantOnCluster(AclOperation.CLUSTER_ACTION);
    stateStaysWithinTheBudget(flood);
  }

  /** Each limit holds by itself. This asks whether their sum fits into the heap. */
  @Tag("nightly")
  @Test
  void allFloodsTogetherStayWithinTheBudget() throws IOException {
    List<Flood> floods = floods().toList();
    AtomicInteger next = new AtomicInteger();
    Flood all =
        Flood.of(
            "all floods",
            attacker -> floods.get(next.getAndIncrement() % floods.size()).step().run(attacker));
    stateStaysWithinTheBudget(Clients.at(ApiKeys.OFFSET_COMMIT, KafkaFloods.ADDING).get(0));

    try (Siege siege = new Siege(victim, all, 16)) {
      Deadline.in(Duration.ofMinutes(8))
          .await(
              "each was repeated",
              () -> next.get() >= 20 * floods.size() || !victim.node().isRunning(),
              siege::toString);
      check(siege, all);
    }
  }

  /** If this fails, think about what the new API can make a node hold, and add it to a list. */
  @Tag("pre-merge")
  @Test
  void knowsEveryApi() throws IOException {
    assertThat(kafkaApis().stream().map(api -> ApiKeys.forId(api.apiKey())))
        .filteredOn(api -> !KafkaFloods.ADDING.containsKey(api))
        .isSubsetOf(KafkaFloods.OTHERS);
    assertThat(httpRoutes())
        .containsExactlyInAnyOrderElementsOf(KnownRoutes.all())
        .containsAll(HttpFloods.ADDING.keySet());
  }

  @Tag("pre-merge")
  @Test
  void aFullNodeRestarts() throws IOException {
    Flood offsets = Clients.at(ApiKeys.OFFSET_COMMIT, KafkaFloods.ADDING).get(0);
    stateStaysWithinTheBudget(offsets);
    assertThat(victim.node().log()).contains("The node is short of memory", Attacker.USER);

    victim.node().kill();
    victim.node().start();

    victim.serveHonestUser();
    assertThat(victim.node().log()).doesNotContain("OutOfMemoryError");
  }

  @Tag("nightly")
  @Test
  void largeRequestsOfEveryApiAreHarmless() throws IOException {
    List<Flood.Step> steps = new ArrayList<>();
    // Deletions last: the other requests need the topic.
    for (ApiVersion served :
        kafkaApis().stream().filter(api -> api.apiKey() != ApiKeys.DELETE_TOPICS.id).toList()) {
      steps.addAll(largeRequests(served));
    }
    String cluster =
        new ObjectMapper()
            .readTree(victim.get("/kafka/v3/clusters"))
            .at("/data/0/cluster_id")
            .asText();
    Set<String> answered = ConcurrentHashMap.newKeySet();
    List<String> routes = httpRoutes();
    routes.stream()
        .sorted(Comparator.comparing(route -> route.startsWith("DELETE")))
        .forEach(route -> steps.addAll(largeBodies(route, cluster, answered)));
    kafkaApis().stream()
        .filter(api -> api.apiKey() == ApiKeys.DELETE_TOPICS.id)
        .forEach(api -> steps.addAll(largeRequests(api)));
    AtomicInteger next = new AtomicInteger();
    Flood all =
        Flood.of(
            "large requests",
            attacker -> steps.get(next.getAndIncrement() % steps.size()).run(attacker));

    try (Siege siege = new Siege(victim, all)) {
      Deadline.in(Duration.ofMinutes(8))
          .await(
              "each was sent, and each route has responded",
              () ->
                  (next.get() >= steps.size() && answered.containsAll(routes))
                      || !victim.node().isRunning(),
              () -> routes.stream().filter(route -> !answered.contains(route)).toList().toString());
      check(siege, all);
    }
  }

  /** Without an authorizer, every client is one. */
  @Tag("nightly")
  @Test
  void largeRequestsOfAnAdministratorAreHarmless() throws IOException {
    victim.grantOnCluster(AclOperation.ALL);
    largeRequestsOfEveryApiAreHarmless();
  }

  private static List<Flood.Step> largeRequests(ApiVersion served) {
    ApiKeys api = ApiKeys.forId(served.apiKey());
    short version = served.maxVersion();
    return IntStream.range(0, LargeRequest.variants())
        .<Flood.Step>mapToObj(variant ->
            attacker ->
                attacker.sendOnce(api, version, LargeRequest.of(api, version, attacker, variant)))
        .toList();
  }

  /** The first step has no body, for which a route that takes none could be refused. */
  private static List<Flood.Step> largeBodies(String route, String cluster, Set<String> answered) {
    // While a poll waits, the attacker's newer connections would displace its own.
    String query = route.endsWith("{instance}/records") ? "?timeout=0" : "";
    String request = filledIn(route.replace("{cluster}", cluster)) + query;
    return Stream.concat(Stream.of(""), HttpFloods.LARGE_BODIES.stream())
        .limit(route.startsWith("P") ? Long.MAX_VALUE : 2)
        .<Flood.Step>map(body ->
            attacker -> {
              if (route.contains("{instance}")) {
                attacker.http(
                    "POST /kafka/consumers/" + Attacker.TOPIC,
                    HttpFloods.JSON,
                    "{'name':'" + Attacker.TOPIC + "'}");
              }
              attacker.http(request, HttpFloods.JSON, body);
              answered.add(route);
            })
        .toList();
  }

  private void check(Siege siege, Flood flood) throws IOException {
    assertThat(victim.node().isRunning()).as("the node runs").isTrue();
    victim.serveHonestUser();
    siege.pause();
    long charged = victim.chargedBytes();
    long retained = victim.retainedBytes() - idleBytes;
    charged = Math.max(charged, victim.chargedBytes());
    System.out.println(
        "MEMORY %s: %s steps, %s MB retained, %s MB charged"
            .formatted(flood, siege.steps(), retained >> 20, charged >> 20));
    assertThat(victim.node().log())
        .doesNotContain("OutOfMemoryError")
        .doesNotContain("heap is nearly full");
    assertThat(siege.steps()).as("steps").isPositive();
    assertThat(retained).as("retained bytes").isLessThan(2 * charged + WARM_UP_BYTES);
  }

  private List<ApiVersion> kafkaApis() throws IOException {
    Attacker attacker = new Attacker(victim);
    ApiVersionsResponseData served =
        attacker.call(0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
    attacker.disconnect();
    return List.copyOf(served.apiKeys());
  }

  /** Like {@code GET /api/topics/{topic}}. */
  private List<String> httpRoutes() throws IOException {
    List<String> routes = new ArrayList<>(KnownRoutes.UNDESCRIBED);
    new ObjectMapper()
        .readTree(victim.get("/openapi"))
        .get("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .fieldNames()
                .forEachRemaining(
                    method -> routes.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
    return routes;
  }

  private static String filledIn(String route) {
    return route
        .replaceAll("\\{(partition|version|id|node|task)}", "1")
        .replaceAll("\\{\\w+}", Attacker.TOPIC);
  }
}
