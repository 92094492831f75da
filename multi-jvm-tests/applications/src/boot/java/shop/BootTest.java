package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;

/** The client and the test kit next to an application's own Netty and Jackson. */
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = "server.address=127.0.0.1")
@RitsemTest(
    nodes = 3,
    settings = {
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
      "group.streams.initial.rebalance.delay.ms=0",
      "super.users=User:ANONYMOUS"
    })
class BootTest {
  record Catalogue(List<String> codecs) {}

  @SpringBootApplication
  @RestController
  static class Shop {
    @GetMapping("/catalogue")
    Catalogue catalogue() {
      return new Catalogue(Orders.CODECS);
    }
  }

  @LocalServerPort int port;

  @Test
  void ordersAreShippedAndTheApplicationServesJson(RitsemCluster cluster) throws Exception {
    Orders orders =
        new Orders(cluster.system(), Map.of("bootstrap.servers", cluster.bootstrapServers()));
    assertThat(orders.createTopics()).isEqualTo("delete");
    orders.placeAndShip();

    Catalogue served =
        WebClient.create("http://127.0.0.1:" + port)
            .get()
            .uri("/catalogue")
            .retrieve()
            .bodyToMono(Catalogue.class)
            .block();

    assertThat(orders.shipped(new StringDeserializer())).isEqualTo(served.codecs());
    assertThat(orders.count()).isEqualTo(Orders.CODECS.size());
    assertThat(Ledger.exercise(Map.of("bootstrap.servers", cluster.bootstrapServers())))
        .containsExactly("a", "ab", List.of("a", "b"), "c");
  }
}
