package dev.ritsem.broker.http;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.security.access.ResponseMemory;
import dev.ritsem.node.internal.NodeSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpServerTest {
  private static final int LIMIT_MS = 60_000;
  private static final int BODY_BYTES_MAX = 100_000;
  private static final HttpReply OK = HttpReply.text("text/plain", "ok");

  private final AtomicInteger state = new AtomicInteger(1);
  private final List<HttpServer> servers = new ArrayList<>();
  private int port;

  @BeforeAll
  void start() {
    port =
        start(
            new HttpAddress("localhost", 0),
            HttpRoute.get("/{rest*}", "All else.")
                .forEveryone()
                .answer(call -> HttpReply.text("text/plain", "all " + call.part("rest"))),
            HttpRoute.get("/api/number", "A number.")
                .option("n", "The number.")
                .answer(call -> HttpReply.json(Map.of("number", call.number("n", 7, 10)))),
            HttpRoute.get("/api/topics/{topic}", "A topic.")
                .answer(call -> HttpReply.json(Map.of("topic", call.part("topic")))),
            HttpRoute.change(HttpMethod.PUT, "/api/topics/{topic}", "Sets it.", BODY_BYTES_MAX)
                .needs(AclOperation.ALTER)
                .answer(call ->
                    HttpReply.json(Map.of(call.part("topic"), call.json().path("size").asInt()))),
            HttpRoute.change(HttpMethod.DELETE, "/api/topics/{topic}", "Removes it.", 0)
                .answer(call -> HttpReply.json(call.part("topic"))),
            HttpRoute.get("/text", "A text.")
                .option("n", "Its length.")
                .answer(call ->
                    HttpReply.text("text/plain", "x".repeat((int) call.number("n", 0, 1_000_000)))),
            HttpRoute.get("/page", "A page.").forEveryone().answer(call -> HttpReply.json("page")),
            HttpRoute.unsafeGet("/api/next", "Moves on.").answer(call -> HttpReply.json("moved")),
            HttpRoute.get("/long", "A long text.")
                .answer(call ->
                    new HttpReply.LongText(
                        "text/plain",
                        IntStream.range(0, 3).mapToObj(HttpServerTest::part).iterator(),
                        0)),
            HttpRoute.get("/api/unknown", "Nothing.")
                .answer(call -> {
                  throw new WireException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no such topic");
                }),
            HttpRoute.get("/api/state", "A state.")
                .live(call -> CompletableFuture.completedFuture(Map.of("state", state.get()))));
  }

  private int start(HttpAddress address, HttpRoute... paths) {
    return start(NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")), address, paths);
  }

  private int start(Settings settings, HttpAddress address, HttpRoute... paths) {
    return URI.create(create(settings, address, paths).start().orElseThrow()).getPort();
  }

  private HttpServer create(Settings settings, HttpAddress address, HttpRoute... paths) {
    return create(settings, address, SystemClock.INSTANCE, paths);
  }

  private HttpServer create(
      Settings settings, HttpAddress address, Clock clock, HttpRoute... paths) {
    HttpServer server =
        new HttpServer(
            address,
            List.of(paths),
            HttpLogin.of(settings, (user, mechanism) -> null, SystemClock.INSTANCE),
            new HttpSites(Set.of("Broker-1.Example.com"), Set.of("https://shop.example.com")),
            0,
            null,
            new MemoryBudget(Runtime.getRuntime().maxMemory() / 16),
            clock,
            new SecureRandom());
    servers.add(server);
    return server;
  }

  @AfterAll
  void stop() {
    servers.forEach(server -> server.stop().toCompletableFuture().join());
  }

  @Test
  void theResponsesOfBrokersAreChargedUntilTheRequestEnds() throws Exception {
    CompletableFuture<HttpReply> slow = new CompletableFuture<>();
    CompletableFuture<ResponseMemory> waiting = new CompletableFuture<>();
    long most = Runtime.getRuntime().maxMemory() / 24;
    int own =
        start(
            new HttpAddress("localhost", 0),
            HttpRoute.get("/slow", "Waits with a response.")
                .answerLater(call -> {
                  call.access().responses().keep(most, /* isOfChange= */ false);
                  waiting.complete(call.access().responses());
                  return slow;
                }),
            HttpRoute.get("/keep", "Gets two responses.")
                .answer(call -> {
                  call.access().responses().keep(1, call.parameter("change").isPresent());
                  call.access().responses().keep(1 << 20, /* isOfChange= */ false);
                  return OK;
                }));
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Function<String, CompletableFuture<Integer>> status =
        path ->
            client
                .sendAsync(
                    HttpRequest.newBuilder(URI.create("http://localhost:" + own + path)).build(),
                    HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);

    CompletableFuture<Integer> first = status.apply("/slow");
    ResponseMemory ofFirst = waiting.get();
    assertThat(status.apply("/keep").get()).isEqualTo(429);
    assertThat(status.apply("/keep?change=1").get()).isEqualTo(200);
    slow.complete(OK);
    assertThat(first.get()).isEqualTo(200);
    ofFirst.keep(most, /* isOfChange= */ false);
    assertThat(status.apply("/keep").get()).isEqualTo(200);
  }

  @Test
  void aServiceThatFailsToLoadIsAnInternalErrorAndIsTriedAgain() throws IOException {
    HttpServer server =
        create(
            NodeSettings.of(Map.of("listeners", "PLAINTEXT://localhost:0")),
            new HttpAddress("localhost", 0));
    AtomicInteger attempts = new AtomicInteger();
    server.mount(
        "/late",
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IllegalStateException("cannot load");
          }
          return List.of(HttpRoute.get("/late", "A text.").answer(call -> OK));
        });
    int own = URI.create(server.start().orElseThrow()).getPort();
    String request = "GET /late HTTP/1.1\r\nHost: localhost\r\n";

    assertThat(exchange(own, request)).startsWith("HTTP/1.1 500");
    assertThat(exchange(own, request)).endsWith("ok");
  }

  @Test
  void manyLinesThatArriveTogetherAreAllServed() throws Exception {
    String chunks = "1\r\n \r\n".repeat(900) + "a\r\n{\"size\":3}\r\n0\r\n\r\n";
    String put =
        "PUT /api/topics/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
            + chunks;

    String responses = exchange(put.repeat(30) + "GET /page HTTP/1.1\r\nHost: localhost\r\n");

    assertThat(responses.split("\\{\"a\":3}", -1)).hasSize(31);
    assertThat(responses).endsWith("\"page\"");
  }

  @Test
  void aQueryWithTooManyParametersIsRefused() throws Exception {
    String request = "GET /page?%s HTTP/1.1\r\nHost: localhost\r\n";

    assertThat(exchange(request.formatted("a=1&".repeat(200)))).startsWith("HTTP/1.1 200");
    assertThat(exchange(request.formatted("a=1&".repeat(201)))).startsWith("HTTP/1.1 400");
  }

  @Test
  void aRequestHasALimitedNumberOfHeaders() throws Exception {
    String request = "GET /page HTTP/1.1\r\nHost: localhost\r\n";

    assertThat(exchange(request + "a:\r\n".repeat(150))).startsWith("HTTP/1.1 200");
    assertThat(exchange(request + "a:\r\n".repeat(300))).startsWith("HTTP/1.1 400");
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "text/event-stream"})
  void requestsCountUntilTheyEndEvenIfTheirClientsHaveLeft(String type) throws Exception {
    Semaphore begun = new Semaphore(0);
    CompletableFuture<String> state = new CompletableFuture<>();
    int own =
        start(
            new HttpAddress("localhost", 0),
            HttpRoute.get("/slow", "A state.")
                .live(call -> {
                  begun.release();
                  return state;
                }),
            HttpRoute.get("/fast", "A text.").answer(call -> OK));
    for (int i = 0; i < 256; i++) {
      try (Socket socket = connect(own)) {
        send(socket, "GET /slow HTTP/1.1\r\nHost: localhost\r\nAccept: " + type + "\r\n\r\n");
        assertThat(begun.tryAcquire(LIMIT_MS, TimeUnit.MILLISECONDS)).isTrue();
      }
    }
    String request = "GET /fast HTTP/1.1\r\nHost: localhost\r\n";

    assertThat(exchange(own, request)).startsWith("HTTP/1.1 429");
    state.complete("done");
    awaitAsserted(() -> assertThat(exchange(own, request)).endsWith("ok"));
  }

  @Test
  void aPathServesItselfAndItsSubpaths() throws Exception {
    assertThat(get("/api/number")).startsWith("HTTP/1.1 200").endsWith("{\"number\":7}");
    assertThat(get("/api/topics/a%20b%2Fc+")).endsWith("{\"topic\":\"a b/c+\"}");
    assertThat(get("/somewhere/else")).endsWith("all somewhere/else");
  }

  @Test
  void faultsBecomeStatusesWithTheirReason() throws Exception {
    assertThat(get("/api/number?n=11"))
        .startsWith("HTTP/1.1 400")
        .contains("n must be a number from 0 to 10");
    assertThat(get("/api/unknown")).startsWith("HTTP/1.1 404").contains("no such topic");
    assertThat(get("/api/topics/%zz"))
        .startsWith("HTTP/1.1 400")
        .contains("%zz is not a valid URL-encoded");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a\177b", "/api/number?n=%zz", "/?%", "?n=1", "*", "api/number"})
  void badTargetsAreTheFaultOfTheClient(String target) throws Exception {
    assertThat(get(target)).startsWith("HTTP/1.1 400").contains("\"message\":");
  }

  @Test
  void aPathServesItsMethodsOnly() throws Exception {
    assertThat(exchange("DELETE /api/topics/a HTTP/1.1\r\nHost: localhost\r\n")).endsWith("\"a\"");
    assertThat(exchange("POST /api/topics/a HTTP/1.1\r\nHost: localhost\r\n"))
        .startsWith("HTTP/1.1 405")
        .containsIgnoringCase("Allow: GET, PUT, DELETE")
        .contains("method not allowed; this path supports GET, PUT, DELETE");
    assertThat(exchange("BREW / HTTP/1.1\r\nHost: localhost\r\n")).startsWith("HTTP/1.1 405");
  }

  @Test
  void aBodyIsReceivedUpToItsLimit() throws Exception {
    assertThat(put("{\"size\": 3}")).endsWith("{\"a\":3}");
    assertThat(put("{\"size\": 4, \"x\": \"" + "x".repeat(BODY_BYTES_MAX - 30) + "\"}"))
        .endsWith("{\"a\":4}");
    assertThat(put("x".repeat(BODY_BYTES_MAX + 1)))
        .startsWith("HTTP/1.1 413")
        .contains("must not be longer than 100000 bytes");
    assertThat(put("{\"size\": }"))
        .startsWith("HTTP/1.1 400")
        .contains("not JSON", "line 1, column 10");
    assertThat(put("")).startsWith("HTTP/1.1 400").contains("empty");
  }

  @Test
  void pagesOfAllowedSitesMayCallItAndOthersMayNot() throws Exception {
    String call = " HTTP/1.1\r\nHost: localhost\r\nSec-Fetch-Site: cross-site\r\nOrigin: ";
    String asked = "Access-Control-Request-Headers: authorization,ce-id\r\n";
    assertThat(exchange("OPTIONS /api/topics/a" + call + "https://shop.example.com\r\n" + asked))
        .startsWith("HTTP/1.1 204")
        .containsIgnoringCase("access-control-allow-origin: https://shop.example.com")
        .containsIgnoringCase("access-control-allow-headers: authorization,ce-id")
        .containsIgnoringCase("access-control-allow-methods: GET, POST, PUT, PATCH, DELETE")
        .doesNotContainIgnoringCase("allow-credentials");
    assertThat(exchange("DELETE /api/topics/a" + call + "https://shop.example.com\r\n"))
        .startsWith("HTTP/1.1 200")
        .containsIgnoringCase("access-control-allow-origin: https://shop.example.com");
    assertThat(exchange("POST /api/topics/a" + call + "https://shop.example.com\r\n"))
        .as("an error that the page can read")
        .startsWith("HTTP/1.1 405")
        .containsIgnoringCase("access-control-allow-origin");
    for (String method : List.of("OPTIONS", "DELETE")) {
      assertThat(exchange(method + " /api/topics/a" + call + "https://shop.example.org\r\n"))
          .startsWith("HTTP/1.1 403")
          .doesNotContainIgnoringCase("access-control");
    }
  }

  /** Also one whose length is known only at its end. */
  @Test
  void theConnectionStaysAfterABodyThatIsTooLong() throws Exception {
    String part = "x".repeat(0x8000);
    String chunk = "8000\r\n" + part + "\r\n";
    assertThat(
            exchange(
                "PUT /api/topics/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + chunk.repeat(5)
                    + "0\r\n\r\nGET /api/number HTTP/1.1\r\nHost: localhost\r\n"))
        .startsWith("HTTP/1.1 413")
        .endsWith("{\"number\":7}");
  }

  @Test
  void aLargeResponseIsNotCompressedOnTheEventLoop() throws Exception {
    String request = "GET /text?n=%s HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\n";

    assertThat(exchange(request.formatted(100_000))).containsIgnoringCase("content-encoding: gzip");
    assertThat(exchange(request.formatted(900_000))).doesNotContainIgnoringCase("content-encoding");
  }

  /** Each entry may be slow to parse. */
  @Test
  void aHugeListOfEncodingsIsIgnored() throws Exception {
    String request = "GET /text?n=100000 HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: %s\r\n";

    assertThat(exchange(request.formatted("=,".repeat(8_000) + "gzip")).contains("gzip")).isFalse();
    assertThat(exchange(request.formatted("br, gzip;q=0.0")).contains("gzip")).isFalse();
    assertThat(exchange(request.formatted("br, GZIP; q=0.5")).contains("gzip")).isTrue();
  }

  /** As curl does with long bodies. */
  @Test
  void aClientIsToldToSendItsBody() throws Exception {
    try (Socket socket = connect(port)) {
      send(
          socket,
          "PUT /api/topics/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\nExpect: 100-continue\r\nConnection: close\r\n\r\n");
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      assertThat(lines.readLine()).isEqualTo("HTTP/1.1 100 Continue");
      send(socket, "{\"size\":5}");
      assertThat(lines.lines().toList()).contains("HTTP/1.1 200 OK", "{\"a\":5}");
    }
  }

  /** The client may or may not send the body now, so the next bytes would be ambiguous. */
  @Test
  void aRefusalInsteadOfContinueClosesTheConnection() throws Exception {
    try (Socket socket = connect(port)) {
      send(
          socket,
          "PUT /api/topics/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20000000\r\nExpect: 100-continue\r\n\r\n");
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));

      assertThat(lines.readLine()).startsWith("HTTP/1.1 413");
      assertThat(lines.lines().takeWhile(line -> !line.isEmpty())).contains("connection: close");
    }
  }

  private String put(String body) throws IOException {
    try (Socket socket = connect(port)) {
      send(
          socket,
          "PUT /api/topics/a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n"
              + body);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void theTableOfPathsIsTheDescriptionOfTheApi() throws Exception {
    JsonNode api =
        HttpReply.parse(
            HttpClient.newHttpClient()
                .send(
                    HttpRequest.newBuilder(
                            URI.create("http://localhost:%d/openapi".formatted(port)))
                        .build(),
                    HttpResponse.BodyHandlers.ofByteArray())
                .body());
    JsonNode topic = api.at("/paths/~1api~1topics~1{topic}");
    assertThat(topic.fieldNames()).toIterable().containsExactly("get", "put", "delete");
    assertThat(topic.at("/put/description").asText()).contains("ALTER");
    assertThat(topic.at("/put/parameters/0/name").asText()).isEqualTo("topic");
    assertThat(topic.at("/put/requestBody/content").fieldNames())
        .toIterable()
        .containsExactly("application/json");
    assertThat(api.at("/paths/~1api~1number/get/parameters/0/in").asText()).isEqualTo("query");
  }

  @Test
  void pagesOfOtherSitesCannotRead() throws Exception {
    assertThat(exchange("GET / HTTP/1.1\r\nHost: evil.example\r\n"))
        .startsWith("HTTP/1.1 403")
        .contains("unknown host name evil.example");
    assertThat(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nOrigin: http://evil.example\r\n"))
        .startsWith("HTTP/1.1 403");
    for (String foreign :
        List.of(
            "Origin: null",
            "Origin: http://localhost.evil.example",
            "Origin: http://localhost@evil.example",
            "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors",
            "Sec-Fetch-Site: same-site\r\nSec-Fetch-Mode: no-cors")) {
      assertThat(exchange("GET / HTTP/1.1\r\nHost: localhost\r\n" + foreign + "\r\n"))
          .as(foreign)
          .startsWith("HTTP/1.1 403");
    }
    // A link to the console is harmless; a form that is sent here is not.
    String form = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate\r\n";
    assertThat(exchange("GET /page HTTP/1.1\r\nHost: localhost\r\n" + form))
        .startsWith("HTTP/1.1 200");
    assertThat(exchange("GET /api/number HTTP/1.1\r\nHost: localhost\r\n" + form))
        .startsWith("HTTP/1.1 403");
    assertThat(exchange("DELETE /api/topics/a HTTP/1.1\r\nHost: localhost\r\n" + form))
        .startsWith("HTTP/1.1 403");
    for (String host :
        List.of("localhost.evil.example", "127.0.0.1.evil.example", "evil.example:80", "")) {
      assertThat(exchange("GET / HTTP/1.1\r\nHost: " + host + "\r\n"))
          .as(host)
          .startsWith("HTTP/1.1 403");
    }
    assertThat(exchange("GET / HTTP/1.1\r\nHost: broker-1.example.com:8080\r\n"))
        .startsWith("HTTP/1.1 200")
        .contains("Content-Security-Policy: default-src 'none'");
  }

  @Test
  void aBrowserWithoutFetchMetadataMustProveThatAnUnsafeGetIsDeliberate() throws Exception {
    String request = "GET /api/next HTTP/1.1\r\nHost: 10.0.0.5\r\n";
    String browser = "User-Agent: Mozilla/5.0\r\n";

    assertThat(exchange(request)).startsWith("HTTP/1.1 200");
    assertThat(exchange(request + browser)).startsWith("HTTP/1.1 403").contains("X-Requested-With");
    assertThat(exchange(request + browser + "X-Requested-With: app\r\n"))
        .startsWith("HTTP/1.1 200");
  }

  @Test
  void browsersCannotUseNamesThatAnyMachineOfTheNetworkCanClaim() throws Exception {
    for (String host : List.of("evil", "evil.local")) {
      String request = "GET /page HTTP/1.1\r\nHost: " + host + "\r\n";
      assertThat(exchange(request)).as("a container").startsWith("HTTP/1.1 200");
      assertThat(exchange(request + "User-Agent: Mozilla/5.0\r\n")).startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void invalidRequestsAreRejected() throws Exception {
    assertThat(exchange("\u0000\u0001\u0002\r\n")).startsWith("HTTP/1.1 400");
    assertThat(exchange("GET / HTTP/1.1\r\nHost: localhost\r\nX: " + "x".repeat(20_000) + "\r\n"))
        .startsWith("HTTP/1.1 400");
    assertThat(exchange("GET /" + "x".repeat(10_000) + " HTTP/1.1\r\nHost: localhost\r\n"))
        .startsWith("HTTP/1.1 400");
  }

  @Test
  void aConnectionCarriesSeveralRequests() throws Exception {
    String request = "GET /api/number HTTP/1.1\r\nHost: localhost\r\n";
    assertThat(exchange(request + "\r\n" + request).split("HTTP/1.1 200", -1)).hasSize(3);
  }

  private static String part(int number) {
    return "part %d of ümlauts;".formatted(number).repeat(1_000);
  }

  @Test
  void aLongTextIsSentInPartsAndTheConnectionStays() throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    for (int i = 0; i < 2; i++) {
      assertThat(
              client
                  .send(
                      HttpRequest.newBuilder(URI.create("http://localhost:%d/long".formatted(port)))
                          .build(),
                      HttpResponse.BodyHandlers.ofString())
                  .body())
          .isEqualTo(part(0) + part(1) + part(2));
    }
    String request = "GET /long HTTP/1.1\r\nHost: localhost\r\n";
    assertThat(exchange(request + "\r\n" + request).split("HTTP/1.1 200", -1)).hasSize(3);
  }

  /** It does not know parts: the text ends with the connection. */
  @Test
  void aClientOfHttp10GetsALongTextAsItIs() throws Exception {
    try (Socket socket = connect(port)) {
      send(socket, "GET /long HTTP/1.0\r\nHost: localhost\r\nConnection: keep-alive\r\n\r\n");
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .doesNotContainIgnoringCase("transfer-encoding")
          .endsWith("\r\n\r\n" + part(0) + part(1) + part(2));
    }
  }

  @Test
  void onlyTheHeadersOfALongTextAnswerHead() throws Exception {
    String head = exchange("HEAD /long HTTP/1.1\r\nHost: localhost\r\n");
    assertThat(head).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n").doesNotContain("part");
  }

  @Test
  @Tag("pre-merge")
  void aClientThatStaysGetsEachChangeOfAState() throws Exception {
    try (Socket socket = connect(port)) {
      send(
          socket,
          "GET /api/state HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n");
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      assertThat(nextData(lines)).isEqualTo("data: {\"state\":1}");
      state.set(2);
      assertThat(nextData(lines)).isEqualTo("data: {\"state\":2}");
    }
  }

  private static String nextData(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    while (line != null && (!line.startsWith("data:") || line.equals("data: {}"))) {
      line = lines.readLine();
    }
    return String.valueOf(line);
  }

  @Test
  void theNextFreePortIsUsedIfTheFirstIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
      int next = start(new HttpAddress("localhost", taken.getLocalPort()));

      assertThat(next).isGreaterThan(taken.getLocalPort()).isLessThan(taken.getLocalPort() + 100);
    }
  }

  @Test
  void aClientThatKeepsAllConnectionsDoesNotLockOutOthers() throws Exception {
    int own = start(new HttpAddress("localhost", 0), HttpRoute.get("/", "").answer(call -> OK));
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < 700; i++) {
        open.add(new Socket("localhost", own));
      }
      assertThat(exchange(own, "GET / HTTP/1.1\r\nHost: localhost\r\n")).endsWith("ok");
      open.get(0).setSoTimeout(LIMIT_MS);
      assertThat(open.get(0).getInputStream().read()).as("the oldest is closed").isEqualTo(-1);
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  @Test
  void passwordsTravelOnlyEncryptedAndProbesNeedNone() throws Exception {
    Optional<InetAddress> outside =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
            .findFirst();
    assumeTrue(outside.isPresent(), "this machine has no address but localhost");
    int own =
        start(
            NodeSettings.of(
                Map.of(
                    "listeners", "SASL_PLAINTEXT://localhost:0",
                    "security.inter.broker.protocol", "SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms", "SCRAM-SHA-256")),
            new HttpAddress("", 0),
            HttpRoute.get("/health", "").forEveryone().answer(call -> OK),
            HttpRoute.get("/users", "").needs(AclOperation.DESCRIBE).answer(call -> OK));

    try (Socket probe = new Socket(outside.orElseThrow(), own);
        Socket user = new Socket(outside.orElseThrow(), own)) {
      String end = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
      send(probe, "GET /health" + end);
      send(user, "GET /users" + end);
      assertThat(new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 200");
      assertThat(new String(user.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 403")
          .contains("passwords are accepted only over TLS");
    }
  }

  @Test
  void aProbeDoesNotWaitForRequestsThatTakeLong() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    int own =
        start(
            new HttpAddress("localhost", 0),
            HttpRoute.get("/health", "").forEveryone().answer(call -> OK),
            HttpRoute.get("/slow", "")
                .answer(call -> {
                  await(end);
                  return OK;
                }));
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < 5; i++) {
        open.add(new Socket("localhost", own));
        send(open.get(i), "GET /slow HTTP/1.1\r\nHost: localhost\r\n\r\n");
      }
      assertThat(exchange(own, "GET /health HTTP/1.1\r\nHost: localhost\r\n")).endsWith("ok");
    } finally {
      end.countDown();
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String get(String uri) throws IOException {
    return exchange("GET " + uri + " HTTP/1.1\r\nHost: localhost:" + port + "\r\n");
  }

  private String exchange(String begin) throws IOException {
    return exchange(port, begin);
  }

  /** Sends the beginning of a request; returns everything until the end of the connection. */
  private static String exchange(int port, String begin) throws IOException {
    try (Socket socket = connect(port)) {
      send(socket, begin + "Connection: close\r\n\r\n");
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket("localhost", port);
    socket.setSoTimeout(LIMIT_MS);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    socket.getOutputStream().flush();
  }
}
