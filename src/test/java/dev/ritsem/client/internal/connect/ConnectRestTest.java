package dev.ritsem.client.internal.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class ConnectRestTest {
  private static final String HEALTHY = "{\"status\":\"healthy\"}";

  @Test
  void onlyAWorkerIsReady() throws Exception {
    assertThat(isReady("{\"status\":\"healthy\",\"message\":\"Worker has completed startup\"}"))
        .isTrue();
    assertThat(isReady("<!doctype html>")).as("a node's console").isFalse();
    assertThat(isReady("{\"status\":\"UP\"}")).as("another program").isFalse();
  }

  @Test
  void aNodeIsChargedWithAResponse() throws Exception {
    AtomicLong charged = new AtomicLong();

    assertThat(isReady(HEALTHY + " ".repeat(1_000_000), charged::addAndGet)).isTrue();
    assertThat(charged).hasValueGreaterThan(1_000_000);
  }

  @Test
  void aNodeDoesNotReadALongResponse() throws Exception {
    assertThat(isReady(HEALTHY + " ".repeat(2_000_000))).isFalse();
  }

  @Test
  void theProblemsOfSettingsDoNotMultiplyAResponse() throws Exception {
    String result =
        "{\"configs\":[{\"value\":{\"name\":\"%s\",\"errors\":[%s\"\"]}}]}"
            .formatted("n".repeat(2_000), "\"\",".repeat(1_000));

    List<String> problems =
        ask(result, bytes -> {}, worker -> worker.problems(Map.of("connector.class", "Any")));

    assertThat(problems).hasSize(101).endsWith("and 901 more");
    assertThat(problems).allMatch(problem -> problem.length() < 300);
  }

  @Test
  void clientsHaveNoThreadsOfTheirOwn() {
    List<ConnectRest> clients = new ArrayList<>();
    long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    for (int i = 0; i < 200; i++) {
      clients.add(new ConnectRest(URI.create("http://127.0.0.1:1"), null));
    }

    assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
        .isLessThan(clients.size());
  }

  private static boolean isReady(String health) throws IOException, InterruptedException {
    return isReady(health, bytes -> {});
  }

  private static boolean isReady(String health, LongConsumer memory)
      throws IOException, InterruptedException {
    return ask(health, memory, ConnectRest::isReady);
  }

  private interface Question<T> {
    T to(ConnectRest worker) throws IOException, InterruptedException;
  }

  private static <T> T ask(String response, LongConsumer memory, Question<T> question)
      throws IOException, InterruptedException {
    byte[] body = response.getBytes(StandardCharsets.UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      return question.to(
          new ConnectRest(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), null)
              .charging(memory));
    } finally {
      server.stop(0);
    }
  }
}
