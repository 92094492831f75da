package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ritsem.testkit.StartedNode;
import dev.ritsem.testkit.internal.ProxyDirection;
import dev.ritsem.testkit.internal.TcpProxy;
import dev.ritsem.wire.transport.BrokerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that keep running while their bootstrap address moves to the new cluster. */
@Tag("pre-merge")
class RunningClientsSwitchTest extends LinkedNodes {
  private static final int RECORDS = 400;

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void noRecordIsLostOrRepeated(String protocol) throws Exception {
    TcpProxy address =
        new TcpProxy(
            0,
            addressOf(source),
            accepted ->
                Optional.of(new TcpProxy.Directions(new ProxyDirection(), new ProxyDirection())));
    String bootstrap = "127.0.0.1:" + address.port();
    create();
    List<String> consumed = new ArrayList<>();
    try (address;
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(common(bootstrap), new StringSerializer(), new StringSerializer());
        KafkaConsumer<String, String> consumer = consumer(bootstrap, protocol)) {
      send(producer, 0, RECORDS / 2).getLast().get();
      consume(consumer, consumed, RECORDS / 2);
      consumer.commitSync();

      assertThat(link("switch", "east").exitCode()).isZero();
      List<Future<RecordMetadata>> behindFence = send(producer, RECORDS / 2, RECORDS);
      address.forwardTo(addressOf(target));
      source.close();

      for (Future<RecordMetadata> sent : behindFence) {
        sent.get();
      }
      consume(consumer, consumed, RECORDS);
      await()
          .atMost(Duration.ofSeconds(60))
          .pollInSameThread()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> consumed.add(record.value()));
            return committedAt(target) == RECORDS;
          });
    }

    assertThat(read(target))
        .isEqualTo(IntStream.range(0, RECORDS).mapToObj(number -> number + "=" + number).toList());
    assertThat(consumed)
        .containsAll(IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList());
    assertThat(consumed.subList(RECORDS / 2, consumed.size()))
        .as("a consumer that joins again starts at its committed offset")
        .allMatch(value -> Integer.parseInt(value) >= RECORDS / 2);
  }

  private static InetSocketAddress addressOf(StartedNode node) {
    BrokerAddress address = BrokerAddress.parseList(node.bootstrapServers()).getFirst();
    return new InetSocketAddress(address.host(), address.port());
  }

  private static Map<String, Object> common(String bootstrap) {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrap, "reconnect.backoff.max.ms", 100));
  }

  private static KafkaConsumer<String, String> consumer(String bootstrap, String protocol) {
    Map<String, Object> properties = common(bootstrap);
    properties.putAll(
        Map.of(
            "group.id",
            "g",
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "auto.commit.interval.ms",
            100));
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    return consumer;
  }

  private static List<Future<RecordMetadata>> send(
      KafkaProducer<String, String> producer, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(number ->
            producer.send(new ProducerRecord<>("orders", 0, null, Integer.toString(number))))
        .toList();
  }

  private static void consume(
      KafkaConsumer<String, String> consumer, List<String> consumed, int count) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .until(() -> {
          consumer.poll(Duration.ofMillis(100)).forEach(record -> consumed.add(record.value()));
          return consumed.contains(Integer.toString(count - 1));
        });
  }

  private static long committedAt(StartedNode node) throws Exception {
    try (Admin admin = admin(node)) {
      return Objects.requireNonNull(
              admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get().get(ORDERS))
          .offset();
    }
  }
}
