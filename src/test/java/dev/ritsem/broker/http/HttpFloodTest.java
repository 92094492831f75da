package dev.ritsem.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import io.netty.util.NetUtil;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many connections become ready while the event loop of the server is occupied. */
@Tag("pre-merge")
@Timeout(60)
class HttpFloodTest {
  private static final String SLOW = "GET /slow HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String OK = "HTTP/1.1 200";

  private final ManualClock clock = new ManualClock(0);
  private final CompletableFuture<Void> occupied = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final AtomicLong longestRoundMs = new AtomicLong();
  private final List<Socket> clients = new ArrayList<>();
  private final HttpServer server =
      new HttpServer(
          new HttpAddress("localhost", 0),
          List.of(
              HttpRoute.get("/occupy", "Blocks the loop.").forEveryone().answer(call -> occupy()),
              HttpRoute.get("/slow", "Takes 15 ms.").forEveryone().answer(call -> work()),
              HttpRoute.get("/me", "Needs a login.").answer(call -> HttpReply.json("you"))),
          HttpLogin.of(
              NodeSettings.of(
                  Map.of(
                      "listeners", "SASL_PLAINTEXT://localhost:0",
                      "sasl.enabled.mechanisms", "PLAIN",
                      "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                          "org.apache.kafka.common.security.plain.PlainLoginModule required"
                              + " user_sam=secret;")),
              (user, mechanism) -> null,
              clock),
          new HttpSites(Set.of(), Set.of()),
          0,
          null,
          new MemoryBudget(16 << 20),
          clock,
          Seeds.random(1));

  private int port;

  @BeforeEach
  void start() {
    assumeTrue(NetUtil.SOMAXCONN >= 1_024, "the kernel must queue the connections");
    port = URI.create(server.start().orElseThrow()).getPort();
  }

  @AfterEach
  void stop() throws IOException {
    resumed.complete(null);
    for (Socket client : clients) {
      client.close();
    }
    server.stop().toCompletableFuture().join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsThatAreSlowOnTheLoopTakeTurns(boolean ofUser) throws Exception {
    List<Socket> slow = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      slow.add(connect(ofUser ? login("secret") : ""));
      if (ofUser) {
        readUntil(slow.get(i), "you");
      }
    }
    occupyLoop();
    for (Socket client : slow) {
      client.getOutputStream().write(SLOW.repeat(2).getBytes(UTF_8));
    }
    resumed.complete(null);

    for (Socket client : slow) {
      readUntil(client, "done");
      readUntil(client, "done");
    }
    assertThat(longestRoundMs.get()).isLessThan(150);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "GET /", SLOW})
  void aFirstLoginSurvivesAFloodFromItsAddress(String flood) throws Exception {
    assertThat(statusWithin(flood)).isEqualTo(OK);
  }

  @Test
  void aKnownPasswordSurvivesAFloodOfWrongOnes() throws Exception {
    readUntil(connect(login("secret")), "you");

    assertThat(statusWithin(login("wrong"))).isEqualTo(OK);
  }

  private String statusWithin(String flood) throws IOException {
    occupyLoop();
    Socket honest = connect(login("secret"));
    for (int i = 0; i < 700; i++) {
      connect(flood);
    }
    resumed.complete(null);
    return new String(honest.getInputStream().readNBytes(OK.length()), UTF_8);
  }

  private void occupyLoop() throws IOException {
    connect("GET /occupy HTTP/1.1\r\nHost: localhost\r\n\r\n");
    occupied.join();
  }

  private HttpReply occupy() {
    occupied.complete(null);
    resumed.join();
    return HttpReply.json("resumed");
  }

  private HttpReply work() {
    long start = clock.nowMs();
    var _ =
        ThreadExecutorMap.currentExecutor()
            .schedule(
                () -> longestRoundMs.accumulateAndGet(clock.nowMs() - start, Math::max),
                0,
                TimeUnit.NANOSECONDS);
    clock.advanceMs(15);
    return HttpReply.json("done");
  }

  private static String login(String password) {
    return "GET /me HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic %s\r\n\r\n"
        .formatted(Base64.getEncoder().encodeToString(("sam:" + password).getBytes(UTF_8)));
  }

  private Socket connect(String request) throws IOException {
    Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
    clients.add(client);
    client.setSoTimeout(30_000);
    client.getOutputStream().write(request.getBytes(UTF_8));
    return client;
  }

  private static void readUntil(Socket client, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = client.getInputStream().read();
      assertThat(next).as("after %s", text).isNotNegative();
      text.append((char) next);
    }
  }
}
