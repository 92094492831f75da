package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.console.ConsoleRoutes;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's list of 10,000 topics, of which every hundredth has two partitions. */
@Tag("pre-merge")
class ManyTopicsInConsoleTest {
  private static final int TOPICS = 10_000;

  private final BrokerClient brokers = (broker, api, request, version) -> respond(api);
  private final List<HttpRoute> paths =
      ConsoleRoutes.of(
          new BrokerId(1),
          () -> "shop",
          new ClusterMonitor(
              new ClusterReader(brokers, new BrokerId(1), Runnable::run), new ManualClock(0)),
          new RecordBrowser(brokers, new BrokerId(1), Runnable::run, new ManualClock(0)),
          MemoryBudget.unlimited(),
          List::of,
          user -> null,
          new ManualClock(0),
          Runnable::run,
          task -> {});

  /** Offsets and sizes never come. */
  private static CompletionStage<ApiMessage> respond(ApiKeys api) {
    return switch (api) {
      case METADATA -> CompletableFuture.completedFuture(metadata());
      case DESCRIBE_CLUSTER ->
          CompletableFuture.completedFuture(new DescribeClusterResponseData().setClusterId("c"));
      case DESCRIBE_QUORUM -> CompletableFuture.completedFuture(new DescribeQuorumResponseData());
      default -> new CompletableFuture<>();
    };
  }

  private static MetadataResponseData metadata() {
    List<Integer> numbers = new ArrayList<>(IntStream.range(0, TOPICS).boxed().toList());
    Collections.shuffle(numbers, new Random(1));
    MetadataResponseData metadata = new MetadataResponseData();
    for (int number : numbers) {
      metadata
          .topics()
          .add(
              new MetadataResponseTopic()
                  .setName(name(number))
                  .setPartitions(
                      IntStream.range(0, number % 100 == 0 ? 2 : 1)
                          .mapToObj(
                              index -> new MetadataResponsePartition().setPartitionIndex(index))
                          .toList()));
    }
    return metadata;
  }

  private static String name(int number) {
    return "topic-%05d".formatted(number);
  }

  @Test
  void theFirstRowsWaitForTheMetadataOnly() throws IOException {
    JsonNode page = page("/api/topics");

    assertThat(page.get("total").asInt()).isEqualTo(TOPICS);
    assertThat(names(page)).isEqualTo(names(0, 50, 1));
  }

  @Test
  void pagesFollowEachOther() throws IOException {
    assertThat(names(page("/api/topics?from=50&limit=500"))).isEqualTo(names(50, 500, 1));
    assertThat(names(page("/api/topics?from=9990"))).isEqualTo(names(9_990, 10, 1));
    assertThat(names(page("/api/topics?from=10000"))).isEmpty();
  }

  @Test
  void theLargestComeFirstAndEqualOnesByName() throws IOException {
    assertThat(names(page("/api/topics?sort=partitions&limit=100"))).isEqualTo(names(0, 100, 100));
    assertThat(names(page("/api/topics?sort=partitions&from=100&limit=2")))
        .containsExactly(name(1), name(2));
  }

  @Test
  void aSearchCountsOnlyWhatItFinds() throws IOException {
    JsonNode page = page("/api/topics?search=TOPIC-0123&from=8");

    assertThat(page.get("total").asInt()).isEqualTo(10);
    assertThat(names(page)).containsExactly(name(1_238), name(1_239));
  }

  private static List<String> names(int from, int count, int step) {
    return IntStream.range(0, count).mapToObj(i -> name(from + i * step)).toList();
  }

  private static List<String> names(JsonNode page) {
    return StreamSupport.stream(page.get("rows").spliterator(), false)
        .map(row -> row.get("name").asText())
        .toList();
  }

  private JsonNode page(String uri) throws IOException {
    QueryStringDecoder query = new QueryStringDecoder(uri);
    HttpRoutes.Found found = new HttpRoutes(paths).find("GET", query.rawPath());
    RequestAccess access =
        new RequestAccess(
            new HttpClient(KafkaPrincipal.ANONYMOUS, InetAddress.getLoopbackAddress(), false),
            null);
    CompletionStage<? extends HttpReply> reply =
        found
            .path()
            .answer()
            .apply(
                new HttpCall(
                    found.values(), query.parameters(), EmptyHttpHeaders.INSTANCE, access, false));
    assertThat(reply.toCompletableFuture()).isCompleted();
    return new ObjectMapper()
        .readTree(((HttpReply.Document) reply.toCompletableFuture().join()).body().array());
  }
}
