package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testing.Background;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leaders die while records are written and followed over HTTP. */
@Tag("nightly")
@Timeout(300)
class RestFailoverTest {
  private static final int REQUESTS = 300;
  private static final int RECORDS = 10;

  @Test
  void eachRecordIsStoredOnceAndInOrder() throws Exception {
    try (RestCluster rest = new RestCluster()) {
      rest.cluster().createTopic("money", 1, 3, Map.of("min.insync.replicas", "2"));
      int node = rest.follower("money", 0);
      try (RestCluster.Events events =
          RestCluster.events(rest.request(node, "/topics/money/records?from=start"))) {
        CompletableFuture<Integer> killed = new CompletableFuture<>();
        for (int request = 0; request < REQUESTS; request++) {
          if (request == REQUESTS / 3) {
            killed = Background.supply(() -> rest.cluster().killLeader("money", 0));
          }
          write(rest, node, request);
        }
        killed.get(60, TimeUnit.SECONDS);

        for (int i = 0; i < REQUESTS * RECORDS; i++) {
          JsonNode event = events.next();
          assertThat(event.path("value").asInt()).as(event.toString()).isEqualTo(i);
          assertThat(event.path("offset").asInt()).isEqualTo(i);
        }
      }
    }
  }

  @Test
  @Tag("nightly")
  void appendsAndReadsByKeyContinueWithTheNextLeader() throws Exception {
    try (RestCluster rest = new RestCluster()) {
      rest.cluster()
          .createTopic(
              "seats", 1, 3, Map.of("min.insync.replicas", "2", "ritsem.key.index", "true"));
      int node = rest.follower("seats", 0);
      String key = "/topics/seats/keys/14C";
      CompletableFuture<Integer> killed = new CompletableFuture<>();
      for (int i = 0; i < REQUESTS; i++) {
        if (i == REQUESTS / 3) {
          killed = Background.supply(() -> rest.cluster().killLeader("seats", 0));
        }
        HttpResponse<String> appended =
            rest.post(
                node,
                key + "?expected_sequence=" + i,
                "application/json",
                "{\"records\":[{\"value\":%d}]}".formatted(i));
        assertThat(appended.body()).contains("\"offset\":" + i + ",");
        assertThat(rest.get(node, key + "?from=last").body()).contains("\"value\":" + i + ",");
      }
      killed.get(60, TimeUnit.SECONDS);
    }
  }

  private static void write(RestCluster rest, int node, int request) throws Exception {
    String records =
        IntStream.range(request * RECORDS, (request + 1) * RECORDS)
            .mapToObj("{\"value\":%d}"::formatted)
            .collect(Collectors.joining(","));
    HttpResponse<String> response =
        rest.post(
            node,
            "/topics/money",
            "application/vnd.kafka.json.v2+json",
            "{\"records\":[" + records + "]}");
    JsonNode offsets = new ObjectMapper().readTree(response.body()).path("offsets");
    assertThat(offsets.path(0).path("offset").asInt(-1))
        .as("request %d: %s", request, response.body())
        .isEqualTo(request * RECORDS);
  }
}
