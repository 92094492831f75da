package dev.ritsem.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Retries;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterTopicsTest {
  private static final BrokerId ONE = new BrokerId(1);

  private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

  /** The partitions that the broker knows of, in one Metadata response after the other. */
  private final Deque<Integer> known = new ArrayDeque<>(List.of(3, 3, 5));

  @AfterEach
  void stop() {
    timers.shutdownNow();
  }

  @Test
  void newPartitionsAreVisibleWhenTheyHaveBeenCreated() throws Exception {
    ClusterTopics topics =
        new ClusterTopics(
            AdminConnection.over(
                new ClusterClient(
                    (broker, api, request, version) ->
                        CompletableFuture.completedFuture(respond(request)),
                    ONE),
                new Retries(
                    timers,
                    SystemClock.INSTANCE,
                    10_000,
                    new Backoff(1, 1, new SplittableRandom(1))),
                1_000));

    TopicDescription described =
        topics
            .createPartitions("rides", 5, List.of(), false)
            .thenCompose(done -> topics.describe("rides"))
            .toCompletableFuture()
            .get();

    assertThat(described.partitions()).hasSize(5);
  }

  private ApiMessage respond(ApiMessage request) {
    if (!(request instanceof MetadataRequestData metadata)) {
      return new CreatePartitionsResponseData()
          .setResults(List.of(new CreatePartitionsTopicResult().setName("rides")));
    }
    MetadataResponseData response = new MetadataResponseData();
    if (!metadata.topics().isEmpty()) {
      int count = known.size() > 1 ? known.remove() : known.element();
      response
          .topics()
          .add(
              new MetadataResponseTopic()
                  .setName("rides")
                  .setPartitions(
                      IntStream.range(0, count)
                          .mapToObj(
                              index -> new MetadataResponsePartition().setPartitionIndex(index))
                          .toList()));
    }
    return response;
  }
}
