package dev.ritsem.tool.cli;

import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of tests of links between two nodes, on the command line and as Kafka's clients see
 * them.
 */
@Timeout(120)
abstract class LinkedNodes {
  static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final String[] SMALL = {
    "offsets.topic.num.partitions=1",
    "share.coordinator.state.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "ritsem.link.sync.interval.ms=100",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS"
  };

  @TempDir Path directory;
  StartedNode source;
  StartedNode target;

  @BeforeEach
  void start() {
    source = node("source");
    target = node("target");
    topics(source, "--create", "--topic", "orders", "--config", "segment.ms=9000000");
  }

  StartedNode node(String name) {
    return StartedNode.with(
        Stream.of(
                Stream.of(SMALL),
                Stream.of(
                    "log.dirs=" + directory.resolve(name), "ritsem.link.profiles.dir=" + directory),
                moreSettings(name))
            .flatMap(settings -> settings)
            .toArray(String[]::new));
  }

  Stream<String> moreSettings(String node) {
    return Stream.empty();
  }

  @AfterEach
  void stop() {
    StartedNode.closeAll(List.of(target, source));
  }

  ToolRun create() {
    return link("create", "east", "--from", source.bootstrapServers());
  }

  ToolRun link(String... arguments) {
    return link(target, arguments);
  }

  static ToolRun link(StartedNode node, String... arguments) {
    return linkAt(node.bootstrapServers(), arguments);
  }

  static ToolRun linkAt(String servers, String... arguments) {
    return ToolRun.of(
        Stream.of(List.of("link"), List.of(arguments), List.of("--bootstrap-server", servers))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  static ToolRun topics(StartedNode node, String... options) {
    return ToolRun.at(node.bootstrapServers(), "", "topics", options);
  }

  static Admin admin(StartedNode node) {
    return Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  static KafkaProducer<String, String> producer(StartedNode node, Map<String, Object> more) {
    Map<String, Object> properties = new HashMap<>(more);
    properties.put("bootstrap.servers", node.bootstrapServers());
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  static KafkaProducer<String, String> send(KafkaProducer<String, String> producer, String value)
      throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
    return producer;
  }

  static void write(StartedNode node, String value) throws Exception {
    try (KafkaProducer<String, String> producer = producer(node, Map.of())) {
      producer.send(new ProducerRecord<>("orders", 0, null, value)).get();
    }
  }

  /** The committed records, each with its offset. */
  static List<String> read(StartedNode node) {
    List<String> records = new ArrayList<>();
    Map<String, Object> properties =
        Map.of(
            "bootstrap.servers",
            node.bootstrapServers(),
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            "50",
            "allow.auto.create.topics",
            "false");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seekToBeginning(List.of(ORDERS));
      long end = Objects.requireNonNull(consumer.endOffsets(List.of(ORDERS)).get(ORDERS));
      while (consumer.position(ORDERS) < end) {
        consumer
            .poll(Duration.ofMillis(100))
            .forEach(record -> records.add(record.offset() + "=" + record.value()));
      }
    }
    return records;
  }
}
