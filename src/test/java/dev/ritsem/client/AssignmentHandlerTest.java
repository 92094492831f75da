package dev.ritsem.client;

import static dev.ritsem.client.StreamsTestCluster.get;
import static dev.ritsem.client.StreamsTestCluster.valuesOf;
import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.StreamsTestCluster.Way;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Assignment handlers of partitioned sources, on a real node, over each transport. */
@Timeout(120)
class AssignmentHandlerTest {
  private static StreamsTestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new StreamsTestCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  /** Returns start positions, and notes revocations. */
  private static final class Handler implements AssignmentHandler<String> {
    final Set<TopicPartition> revoked = ConcurrentHashMap.newKeySet();
    final CompletableFuture<Done> mayRevoke = new CompletableFuture<>();

    @Override
    public CompletionStage<Map<TopicPartition, AssignmentStart<String>>> onAssigned(
        Set<TopicPartition> partitions) {
      Map<TopicPartition, AssignmentStart<String>> starts = new HashMap<>();
      partitions.stream()
          .filter(partition -> partition.partition() < 2)
          .forEach(partition ->
              starts.put(
                  partition,
                  AssignmentStart.atOffset(
                      10 + partition.partition(), "state of " + partition.partition())));
      return CompletableFuture.supplyAsync(() -> starts);
    }

    @Override
    public CompletionStage<Done> onRevoked(Set<TopicPartition> partitions) {
      revoked.addAll(partitions);
      return mayRevoke;
    }
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aHandlerReturnsStartPositionsAndDelaysTheRevocation(Way way) throws Exception {
    String topic = cluster.createTopic(way, 3);
    cluster.produceEach(way, topic, 3, 20, "");
    Handler handler = new Handler();
    Map<Integer, List<String>> read = new ConcurrentHashMap<>();
    Map<Integer, String> attached = new ConcurrentHashMap<>();
    Control control =
        Consumer.plainPartitionedSource(
                cluster.member(way, "handler-" + way), Subscriptions.topics(topic), handler)
            .mapAsyncUnordered(
                10,
                partition -> {
                  int number = partition.partition().partition();
                  attached.put(number, partition.attachment().orElse("nothing"));
                  List<String> values = read.computeIfAbsent(number, any -> new ArrayList<>());
                  return partition
                      .source()
                      .runForeach(
                          record -> {
                            synchronized (values) {
                              values.add(record.value());
                            }
                          },
                          cluster.system());
                })
            .toMat(Sink.ignore(), Keep.left())
            .run(cluster.system());
    await(() ->
        read.values().stream()
                .mapToInt(values -> {
                  synchronized (values) {
                    return values.size();
                  }
                })
                .sum()
            == 39);

    assertThat(read.get(0)).containsExactlyElementsOf(valuesOf(0, 10, 10));
    assertThat(read.get(1)).containsExactlyElementsOf(valuesOf(1, 11, 9));
    assertThat(read.get(2)).containsExactlyElementsOf(valuesOf(2, 0, 20));
    assertThat(attached)
        .containsExactlyInAnyOrderEntriesOf(Map.of(0, "state of 0", 1, "state of 1", 2, "nothing"));
    CompletableFuture<Done> stopped = control.stop().toCompletableFuture();
    await(() -> handler.revoked.size() == 3);
    assertThat(stopped).isNotDone();
    handler.mayRevoke.complete(Done.getInstance());
    get(stopped);
  }

  @ParameterizedTest
  @EnumSource(value = Way.class, names = "NODE_.*", mode = EnumSource.Mode.MATCH_ALL)
  void aHandlerThatDoesNotRespondFailsTheSourceInTime(Way way) throws Exception {
    String topic = cluster.createTopic(way, 1);
    AssignmentHandler<NotUsed> silent = partitions -> new CompletableFuture<>();

    assertThatThrownBy(() ->
            get(
                Consumer.plainPartitionedSource(
                        cluster
                            .member(way, "silent-" + way)
                            .with(ConsumerKeys.ASSIGNMENT_TIMEOUT_MS, 100L),
                        Subscriptions.topics(topic),
                        silent)
                    .runWith(Sink.ignore(), cluster.system())))
        .cause()
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining(topic + "-0");
  }
}
