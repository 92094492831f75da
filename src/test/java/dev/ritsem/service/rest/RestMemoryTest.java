package dev.ritsem.service.rest;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the node's own clients hold for HTTP users is in the memory budget. */
@Tag("pre-merge")
class RestMemoryTest {
  private static final int PARTITIONS = 200;

  /** As measured in a heap dump. */
  private static final long CONSUMER_BYTES = PARTITIONS * 1_800L;

  private final String address = "127.0.0.1:" + FreePorts.next();
  private final RitsemCluster cluster =
      RitsemCluster.start(
          ClusterPlan.of(1)
              .with("ritsem.http.address", address)
              .with("ritsem.memory.budget.bytes", "16000000")
              .with("ritsem.registry.port", "0")
              .with("ritsem.rest.port", "0"));

  @BeforeEach
  void createTopic() {
    cluster.createTopic("wide", PARTITIONS, 1, Map.of());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aConsumerIsChargedForThePartitionsThatItsGroupAssigns() throws Exception {
    String consumer = create("one");
    long before = used();

    call("POST", consumer + "/subscription", "{\"topic_pattern\":\"wi.*\"}");

    awaitAsserted(
        () -> assertThat(call("GET", consumer + "/assignments", "").body()).contains("199"));
    long subscribed = used();
    assertThat(subscribed - before).isGreaterThan(CONSUMER_BYTES);
    call("DELETE", consumer + "/subscription", "");
    awaitAsserted(() -> assertThat(subscribed - used()).isGreaterThan(CONSUMER_BYTES));
  }

  @Test
  void consumersEndWhenTheirPartitionsExceedTheBudget() throws Exception {
    String all =
        IntStream.range(0, PARTITIONS)
            .mapToObj("{\"topic\":\"wide\",\"partition\":%s}"::formatted)
            .collect(Collectors.joining(",", "{\"partitions\":[", "]}"));

    for (int i = 0; i < 30; i++) {
      String consumer = create("c" + i);
      call("POST", consumer + "/assignments", all);
      assertThat(call("GET", consumer + "/assignments", "").statusCode()).isEqualTo(200);
    }

    assertThat(call("GET", "/kafka/consumers/g/instances/c0/assignments", "").statusCode())
        .isEqualTo(404);
  }

  private String create(String name) throws Exception {
    assertThat(call("POST", "/kafka/consumers/g", "{\"name\":\"%s\"}".formatted(name)).statusCode())
        .isEqualTo(200);
    return "/kafka/consumers/g/instances/" + name;
  }

  private long used() throws Exception {
    return call("GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.contains("memorybudget_usedbytes") && !line.startsWith("#"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .max()
        .orElseThrow();
  }

  private HttpResponse<String> call(String method, String path, String body) throws Exception {
    return RestCluster.send(
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Content-Type", "application/vnd.kafka.v2+json")
            .method(method, BodyPublishers.ofString(body)));
  }
}
