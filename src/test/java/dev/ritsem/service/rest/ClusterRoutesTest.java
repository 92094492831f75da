package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What paths ask of brokers, and keep while they wait. */
class ClusterRoutesTest {
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private final List<ApiKeys> asked = new ArrayList<>();
  private final AdminConnection admin =
      AdminConnection.over(
          new ClusterClient(
              (broker, api, request, version) -> {
                asked.add(api);
                return response;
              },
              new BrokerId(1)),
          new Retries(
              (delayMs, task) -> {}, new ManualClock(0), 0, new Backoff(1, 1, Seeds.random(1))),
          1);
  private final ServiceContext node =
      (ServiceContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceContext.class},
              (self, method, arguments) -> method.getName().equals("clusterId") ? "c" : admin);

  @Test
  void theListOfTopicsTakesOneRequest() {
    MetadataResponseData metadata = new MetadataResponseData();
    metadata.topics().add(new MetadataResponseTopic().setName("rides"));
    metadata.topics().add(new MetadataResponseTopic().setName("fares"));
    response.complete(metadata);
    HttpRoute list =
        new ClusterRoutes(node)
            .below("").stream()
                .filter(route -> route.about().startsWith("Lists the topics"))
                .findFirst()
                .orElseThrow();

    HttpReply reply =
        list.answer()
            .apply(LimitedCalls.of("ada", Map.of("cluster", "c"), "", new byte[0]))
            .toCompletableFuture()
            .join();

    assertThat(UTF_8.decode(((HttpReply.Document) reply).body()).toString())
        .containsSubsequence("fares", "rides");
    assertThat(asked).containsExactly(ApiKeys.METADATA);
  }

  /** The tree of each body takes about 6 MB. */
  @Test
  @Tag("pre-merge")
  void aNewTopicDoesNotKeepTheTreeOfItsBody() {
    String body =
        "{\"topic_name\":\"t\",\"unknown\":[%s0]}".formatted("{\"a\":{}},".repeat(19_000));
    HttpCall call =
        LimitedCalls.of("ada", Map.of("cluster", "c"), "application/json", body.getBytes(UTF_8));
    HttpRoute create =
        new ClusterRoutes(node)
            .below("").stream()
                .filter(route -> route.method() == HttpMethod.POST)
                .findFirst()
                .orElseThrow();

    long bytes =
        RetainedHeap.growthBy(() ->
            IntStream.range(0, 30)
                .forEach(i -> assertThat(create.answer().apply(call)).isNotDone()));

    assertThat(bytes).isLessThan(60 << 20);
  }
}
