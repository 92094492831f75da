package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.client.internal.transport.PropertiesConnector;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.internal.transport.TransportConnector;
import dev.ritsem.testkit.Link;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.TransportEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two instances of one entity write on both sides of a network partition, while leaders are killed.
 */
@Tag("nightly")
@RitsemTest(nodes = 3)
class SplitEntityTest {
  private static final String TOPIC = "akka-journal";
  private static final String ENTITY = "Account|1";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String CONFIG =
      """
      ritsem.persistence.partitions = 1
      ritsem.persistence.client.producer { request.timeout.ms = 1000, delivery.timeout.ms = 3000 }
      """;

  private record Acknowledged(long lastSequenceNr, String write) {}

  private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
  private final Set<String> conflicted = ConcurrentHashMap.newKeySet();

  @Test
  void noSequenceNumberIsStoredTwiceAndNoAcknowledgedEventIsLost(RitsemCluster cluster) {
    try (Side left = new Side("left", cluster);
        Side right = new Side("right", cluster)) {
      awaitProgress(acknowledged::size);
      assertThat(get(cluster.admin().describeTopic(TOPIC)).partitions().get(0).replicas())
          .hasSize(3);
      split(cluster, left, right);
      split(cluster, right, left);
    }

    List<String> stored = readWithKafkaConsumer(cluster);
    assertThat(stored).doesNotHaveDuplicates();
    for (Acknowledged one : acknowledged) {
      int end = Math.toIntExact(one.lastSequenceNr());
      assertThat(stored.subList(end - 2, end)).containsExactly(one.write(), one.write() + "+");
    }
    for (int i = 0; i < stored.size(); i += 2) {
      assertThat(stored.get(i + 1))
          .as("the second half of an atomic write")
          .isEqualTo(stored.get(i) + "+");
    }
    assertThat(conflicted).isNotEmpty().doesNotContainAnyElementsOf(stored);
    ActorTestKit kit = ActorTestKit.create(Diary.config(cluster, ""));
    try {
      assertThat(Diary.recover(kit, ENTITY).recovered()).startsWith(stored.toArray());
    } finally {
      kit.shutdownTestKit();
    }
  }

  private void split(RitsemCluster cluster, Side minority, Side majority) {
    awaitInSync(cluster);
    int leader = cluster.leader(TOPIC, 0);
    String address = cluster.bootstrapServers().split(",", -1)[leader - 1];
    minority.reaches = broker -> address.endsWith(":" + broker.port());
    majority.reaches = minority.reaches.negate();
    cluster.link(leader, Link.Kind.REPLICATION).cut();
    cluster.link(leader, Link.Kind.CONTROL).cut();
    awaitProgress(majority.writes::get);

    cluster.killNode(leader);
    minority.reaches = broker -> true;
    majority.reaches = broker -> true;
    cluster.restore();
    awaitInSync(cluster);

    cluster.killLeader(TOPIC, 0);
    awaitProgress(acknowledged::size);
    cluster.restore();
  }

  private static void awaitProgress(IntSupplier writes) {
    int goal = writes.getAsInt() + 50;
    await().atMost(TIMEOUT).until(() -> writes.getAsInt() >= goal);
  }

  private static void awaitInSync(RitsemCluster cluster) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> get(cluster.admin().describeTopic(TOPIC)).partitions().get(0).isr().size() == 3);
  }

  /** Reads the log itself, so that the check does not rely on the key index. */
  private static List<String> readWithKafkaConsumer(RitsemCluster cluster) {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    List<String> events = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long end = consumer.endOffsets(List.of(partition)).values().iterator().next();
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          assertThat(record.headers().lastHeader(KeySequences.EXPECTED_HEADER).value())
              .asString(UTF_8)
              .isEqualTo(Integer.toString(events.size()));
          events.add(record.value());
        }
      }
    }
    return events;
  }

  /** An application that keeps writing to the entity, and restarts it after each failure. */
  private final class Side implements AutoCloseable {
    private final AtomicInteger writes = new AtomicInteger();
    private final ActorTestKit kit;
    private final CompletableFuture<Void> writer;
    private volatile Predicate<BrokerAddress> reaches = broker -> true;
    private volatile boolean running = true;

    Side(String name, RitsemCluster cluster) {
      kit = ActorTestKit.create(name, Diary.config(cluster, CONFIG));
      TransportConnector tcp = new PropertiesConnector(cluster.bootstrapServers(), Map.of());
      RitsemPersistence.useConnector(
          kit.system(),
          (TransportConnector)
              options -> new PartialNetwork(tcp.open(options), broker -> reaches.test(broker)));
      writer =
          CompletableFuture.runAsync(() -> write(name), task -> new Thread(task, name).start());
    }

    private void write(String name) {
      Diary.Instance instance = null;
      for (int i = 0; running; i++) {
        String write = name + "-" + i;
        try {
          instance = instance == null ? Diary.recover(kit, ENTITY) : instance;
          acknowledged.add(new Acknowledged(instance.write(write, write + "+"), write));
          writes.incrementAndGet();
        } catch (CompletionException failure) {
          assertThat(failure.getCause())
              .isInstanceOfAny(
                  SequenceConflictException.class,
                  UnknownOutcomeException.class,
                  org.apache.kafka.common.errors.TimeoutException.class);
          if (failure.getCause() instanceof SequenceConflictException) {
            conflicted.add(write);
          }
          instance = null;
        }
      }
    }

    @Override
    public void close() {
      running = false;
      try {
        get(writer);
      } finally {
        kit.shutdownTestKit();
      }
    }
  }

  private record PartialNetwork(Transport whole, Predicate<BrokerAddress> reaches)
      implements Transport {
    @Override
    public CompletionStage<ApiMessage> send(
        BrokerAddress broker,
        ConnectionPurpose purpose,
        ApiKeys api,
        ApiMessage request,
        short highestVersion) {
      return pass(broker, request)
          .thenCompose(passed -> whole.send(broker, purpose, api, passed, highestVersion))
          .thenCompose(response -> pass(broker, response));
    }

    private CompletionStage<ApiMessage> pass(BrokerAddress broker, ApiMessage message) {
      return reaches.test(broker)
          ? completedFuture(message)
          : failedFuture(new DisconnectException("on the other side of the partition"));
    }

    @Override
    public List<BrokerAddress> bootstrap() {
      return whole.bootstrap();
    }

    @Override
    public void listen(Consumer<TransportEvent> listener) {
      whole.listen(listener);
    }

    @Override
    public CompletionStage<Void> close() {
      return whole.close();
    }
  }
}
